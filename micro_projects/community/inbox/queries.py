"""Queries for notifications and subscriptions."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from contextvars import ContextVar
from datetime import datetime
from functools import cache
from types import MappingProxyType
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Label, Select, case, func, select
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.inbox import hookspecs, rules
from micro_projects.community.inbox.models import Follow, Notification
from micro_projects.db.query_cache import built_once
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.refusal import require_found
from micro_projects.kernel.subject import Subject


def select_topic() -> ColumnElement[str]:
    """Return the SQL expression for what a `Notification` is about: a record's code, or else its URL."""
    followed = select(SubjectRow.code).where(SubjectRow.id == Notification.subject_id).correlate(Notification)
    return func.coalesce(Notification.topic, followed.scalar_subquery(), Notification.url)


def find_alerted_since(people: Collection[int], msgid: str, since: datetime) -> set[int]:
    """Return those of `people` who have an unread urgent notification with this message id from after `since`."""
    query = select(Notification.person_id).where(
        Notification.person_id.in_(people), Notification.read_at.is_(None)
    )
    conditions = (Notification.msgid == msgid, Notification.at > since, Notification.weight > rules.ORDINARY)
    return set(db.session.scalars(query.where(*conditions)))


@cache
def build_display_columns() -> dict[str, Label[str]]:
    """Return SQL expressions for a notification's displayed `msgid` and `facts`, resolving log references and
    redactions.

    Notifications from earlier releases hold a copy of the log entry's text instead of a reference.
    """
    logged_columns = hookspecs.select_logged_message(
        Notification.subject_id, Notification.at, Notification.facts
    )
    withheld = hookspecs.select_message_withheld(
        Notification.subject_id, Notification.at, Notification.msgid, Notification.facts
    )
    return {
        column.key: case(
            (Notification.msgid == rules.DISCLOSED, func.coalesce(logged, fallback)),
            (withheld, fallback),
            else_=column,
        ).label(column.key)
        for column, logged, fallback in zip(
            (Notification.msgid, Notification.facts), logged_columns, (rules.WITHHELD, "{}"), strict=True
        )
    }


def load_displayed_messages(ids: Collection[int]) -> dict[int, dict[str, Any]]:
    """Return `msgid` and `facts` by id, with public log references and redactions resolved."""
    rows = db.session.execute(*_select_displayed_messages(list(ids))) if ids else ()
    return {id_: {"facts": canonical.load(facts.encode()), "msgid": msgid} for id_, msgid, facts in rows}


@built_once
def _select_displayed_messages(ids: Sequence[int]) -> Select[int, str, str]:
    """Select the id, displayed message id and displayed values (JSON) of these notifications."""
    return select(Notification.id, build_display_columns()["msgid"], build_display_columns()["facts"]).where(
        Notification.id.in_(ids)
    )


class InboxRow(NamedTuple):
    """An inbox row; `kind` and `code` identify the followed subject, if any."""

    id: int
    at: datetime
    msgid: str
    facts: Any
    read_at: datetime | None
    kind: str | None
    code: str | None
    url: str = ""
    topic: str | None = None


def inbox(person_id: int, before: int, limit: int) -> Sequence[InboxRow]:
    """Return a person's notifications with ids below `before` (0: no limit), newest first."""
    query, parameters = _select_inbox(person_id, limit)
    return _load_inbox_rows(query.where(Notification.id < before) if before else query, parameters)


def _load_inbox_rows(query: Select[*tuple[Any, ...]], parameters: Mapping[str, Any]) -> list[InboxRow]:
    rows = db.session.execute(query, parameters)
    return [InboxRow(row[0], row[1], row[2], canonical.load(row[3].encode()), *row[4:]) for row in rows]


@built_once
def _select_inbox(person_id: int, limit: int) -> Select[*tuple[Any, ...]]:
    return (
        select(
            Notification.id,
            Notification.at,
            build_display_columns()["msgid"],
            build_display_columns()["facts"],
            Notification.read_at,
            SubjectRow.kind,
            SubjectRow.code,
            Notification.url,
            Notification.topic,
        )
        .outerjoin(SubjectRow, SubjectRow.id == Notification.subject_id)
        .where(Notification.person_id == person_id)
        .order_by(Notification.id.desc())
        .limit(limit)
    )


_IS_PUBLIC_NEWS = (Notification.url.like("/proposals/_%") & Notification.url.not_like("/proposals/%/%")) | (
    (Notification.url == "") & SubjectRow.kind.in_(("proposal", "project"))
)
"""Notifications that lead to a proposal's or project's public page, which the others on a phone may see."""


def list_public_rows(person_id: int, limit: int) -> list[InboxRow]:
    """Like `inbox`, for only the latest public news."""
    query, parameters = _select_inbox(person_id, limit)
    return _load_inbox_rows(query.where(_IS_PUBLIC_NEWS), parameters)


def find_unread_public_news(people: Collection[int]) -> dict[int, int]:
    """Return the recipient of each unread item of public news, by the notification's id."""
    query = (
        select(Notification.id, Notification.person_id)
        .outerjoin(SubjectRow, SubjectRow.id == Notification.subject_id)
        .where(Notification.person_id.in_(people), Notification.read_at.is_(None), _IS_PUBLIC_NEWS)
    )
    return {row.id: row.person_id for row in db.session.execute(query)}


def titles(subjects: Iterable[Subject]) -> dict[int, str]:
    """Return display names by subject id: the title of a proposal or project, otherwise the code."""
    refs = list(subjects)
    title_by_id: dict[int, str] = {}
    for kind in {ref.kind for ref in refs} & {"proposal", "project"}:
        descriptions = hookspecs.describe_subjects(kind, [ref.id for ref in refs if ref.kind == kind])
        title_by_id |= {id_: description.title for id_, description in descriptions.items()}
    if others := [ref.id for ref in refs if ref.id not in title_by_id]:
        rows = db.session.execute(select(SubjectRow.id, SubjectRow.code).where(SubjectRow.id.in_(others)))
        title_by_id |= {row[0]: row[1] for row in rows}
    return title_by_id


def pages(subject_ids: Collection[int]) -> dict[int, str]:
    if not subject_ids:
        return {}
    rows = db.session.execute(
        select(SubjectRow.id, SubjectRow.kind).where(SubjectRow.id.in_(subject_ids))
    ).all()
    return {
        id_: description.url
        for kind in sorted({row.kind for row in rows})
        if hookspecs.describe_subjects.is_implemented(kind)
        for id_, description in hookspecs.describe_subjects(
            kind, [row.id for row in rows if row.kind == kind]
        ).items()
    }


def get_notification(person_id: int, letter_id: int) -> Notification:
    query = select(Notification).where(Notification.id == letter_id, Notification.person_id == person_id)
    return require_found(db.session.scalar(query), rules.NO_LETTER)


_preloaded_followers: ContextVar[Mapping[int, set[int]]] = ContextVar(
    "followers_asked", default=MappingProxyType({})
)


@contextmanager
def preload_followers(subject_ids: Iterable[int]) -> Iterator[None]:
    """One query serves the `followers` calls in the block, which must not add followers."""
    token = _preloaded_followers.set(_load_followers(list(subject_ids)))
    try:
        yield
    finally:
        _preloaded_followers.reset(token)


@built_once
def _select_follows(subject_ids: Sequence[int]) -> Select[int, Follow]:
    """Select each subject's subscriptions, oldest decision first. A proposal and its project share theirs."""
    twin_subject = aliased(SubjectRow)
    other_kind = case({"proposal": "project", "project": "proposal"}, value=SubjectRow.kind)
    return (
        select(SubjectRow.id, Follow)
        .select_from(SubjectRow)
        .join(
            twin_subject,
            (twin_subject.code == SubjectRow.code) & twin_subject.kind.in_([SubjectRow.kind, other_kind]),
        )
        .join(Follow, Follow.subject_id == twin_subject.id)
        .where(SubjectRow.id.in_(subject_ids))
        .order_by(func.coalesce(Follow.stopped_at, Follow.since), Follow.subject_id)
    )


def _load_followers(subject_ids: Sequence[int]) -> dict[int, set[int]]:
    """Return the current followers by subject id. Where a person has two subscriptions, the later decision counts."""
    by_subject: dict[int, set[int]] = {id_: set() for id_ in subject_ids}
    for subject_id, row in db.session.execute(*_select_follows(subject_ids)):
        if row.stopped_at is None:
            by_subject[subject_id].add(row.person_id)
        else:
            by_subject[subject_id].discard(row.person_id)
    return by_subject


def followers(subject_id: int) -> set[int]:
    if (preloaded := _preloaded_followers.get().get(subject_id)) is not None:
        return preloaded
    return _load_followers([subject_id])[subject_id]


def list_follows(subject_id: int, person_id: int | None = None) -> list[Follow]:
    """Return everybody's or one person's subscriptions to a subject, including ended ones, oldest decision first."""
    query, values = _select_follows([subject_id])
    if person_id is not None:
        query = query.where(Follow.person_id == person_id)
    return [row for _subject_id, row in db.session.execute(query, values)]


def follows(person_id: int, subject_id: int) -> bool:
    rows = list_follows(subject_id, person_id)
    return bool(rows) and rows[-1].stopped_at is None


def followed_subject(kind: str, code: str) -> SubjectRow:
    query = select(SubjectRow).where(SubjectRow.kind == kind, SubjectRow.code == code)
    return require_found(db.session.scalar(query) if kind in rules.FOLLOWED else None, rules.NO_SUBJECT)


def subject(subject_id: int) -> SubjectRow:
    return db.session.get_one(SubjectRow, subject_id)
