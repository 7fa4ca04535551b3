"""Writing to people, marking read, following."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from datetime import datetime
from typing import Any, cast

from flask import current_app
from sqlalchemy import Table, insert, select, update

from micro_projects.community.journal import actions as journal
from micro_projects.community.journal.models import SubjectRow
from micro_projects.community.letters import queries, rules
from micro_projects.community.letters.models import Follow, Letter
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.subject import Subject
from micro_projects.web.access import permit
from micro_projects.web.sentence import Sentence
from micro_projects.web.show import ZONE


def send(
    people: Iterable[int | None], sentence: Sentence, url: str, now: datetime, *, at_once: bool = False
) -> None:
    """Put one message into each person's inbox, within the act that causes it.

    `at_once`: it weighs as much as one with a deadline, though it names no day.
    """
    _write(people, sentence, url, None, now, rules.DEADLINE if at_once else rules.ORDINARY)


def send_to_followers(ref: Subject, sentence: Sentence, now: datetime, *, told: Iterable[int] = ()) -> None:
    """One message to all who follow a subject, but not to those `told` already; it leads to the subject."""
    _write(queries.followers(ref.id) - set(told), sentence, "", ref.id, now)


def _write(
    people: Iterable[int | None],
    sentence: Sentence,
    url: str,
    subject_id: int | None,
    now: datetime,
    least: int = rules.ORDINARY,
) -> None:
    kept = canonical.dump(sentence.kept()).decode()
    weight = max(least, rules.weight(sentence.facts, now))
    put(people, sentence.msgid, kept, url, now, weight=weight, subject_id=subject_id)


def put(
    people: Iterable[int | None],
    msgid: str,
    facts: str,
    url: str,
    now: datetime,
    *,
    weight: int,
    subject_id: int | None = None,
) -> None:
    """The same for a sentence as it is kept; where this installation sends messages, it goes on from here."""
    outside = current_app.extensions["settings"].channels
    said = {"at": now, "msgid": msgid, "facts": facts, "url": url, "subject_id": subject_id, "weight": weight}
    tell_at = rules.tell_at(weight, now, ZONE) if outside else None
    rows = [
        {**said, "tell_at": tell_at, "person_id": one} for one in sorted({p for p in people if p is not None})
    ]
    if (gathered := _gathered.get()) is not None:
        gathered += rows
    elif rows:
        db.session.connection().execute(_PUT, rows)


_PUT = insert(cast(Table, Letter.__table__)).inline()
_gathered: ContextVar[list[dict[str, Any]] | None] = ContextVar("letters_together", default=None)


@contextmanager
def together() -> Iterator[None]:
    """Around a part of an act that writes to many, to each something else: one statement, at its end."""
    if _gathered.get() is not None:
        yield
        return
    rows: list[dict[str, Any]] = []
    token = _gathered.set(rows)
    try:
        yield
    finally:
        _gathered.reset(token)
    if rows:
        db.session.connection().execute(_PUT, rows)


def mark_read(by: Actor, letter: Letter, now: datetime) -> None:
    """One message was opened. Nothing of the procedure: no journal row."""
    permit(by, "letters.mark_read", 0, "")
    if letter.read_at is None:
        letter.read_at = now


def mark_all_read(by: Actor, up_to: int, now: datetime) -> None:
    """All messages up to the newest one seen; what came since stays unread."""
    permit(by, "letters.mark_read", 0, "")
    db.session.execute(
        update(Letter)
        .where(Letter.person_id == by.id, Letter.id <= up_to, Letter.read_at.is_(None))
        .values(read_at=now)
    )


def follow(by: Actor, subject: SubjectRow, now: datetime) -> None:
    """Hear of every disclosed step of a subject; once more is the same as once."""
    permit(by, "letters.follow", subject.place_id, subject.path)
    row = db.session.get(Follow, (by.id, subject.id))
    if row is None:
        db.session.add(Follow(person_id=by.id, subject_id=subject.id, since=now, stopped_at=None))
    elif row.stopped_at is None:
        return
    else:
        row.since, row.stopped_at = now, None
    journal.write(by, "letters.follow", Subject(subject.kind, subject.id), now)


def unfollow(by: Actor, subject: SubjectRow, now: datetime) -> None:
    """Hear of it no more."""
    permit(by, "letters.unfollow", subject.place_id, subject.path)
    row = db.session.get(Follow, (by.id, subject.id))
    if row is not None and row.stopped_at is None:
        row.stopped_at = now
        journal.write(by, "letters.unfollow", Subject(subject.kind, subject.id), now)


def let_follow(people: Iterable[int | None], ref: Subject, now: datetime) -> None:
    """Make those follow whom it concerns (author, seconders), except who once followed or stopped."""
    known = set(db.session.scalars(select(Follow.person_id).where(Follow.subject_id == ref.id)))
    db.session.add_all(
        Follow(person_id=person, subject_id=ref.id, since=now, stopped_at=None)
        for person in sorted({p for p in people if p is not None} - known)
    )
    db.session.flush()
