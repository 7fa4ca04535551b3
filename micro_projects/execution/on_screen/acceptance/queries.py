"""Queries for acceptances, checklist items, their history and residents' feedback."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date
from typing import NamedTuple

from sqlalchemy import ColumnElement, Executable, Select, func, select
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files.models import File
from micro_projects.community.people.models import Person
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.deliberation.moderation import queries as moderation_queries
from micro_projects.deliberation.moderation.queries import ModerationStatus
from micro_projects.deliberation.moderation.rules import ContributionText
from micro_projects.execution.on_screen.acceptance.models import (
    Acceptance,
    CheckItem,
    CheckItemEvent,
    Impression,
    ImpressionAnswer,
)
from micro_projects.execution.on_screen.acceptance.rules import OPEN
from micro_projects.execution.project.refusals import NO_SUCH_PART
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found
from micro_projects.web.formatting import ZONE


class ItemHistoryEntry(NamedTuple):
    turn: CheckItemEvent
    by: str
    photo: File | None


class ChecklistLine(NamedTuple):
    """A checklist item with its history, oldest first."""

    item: CheckItem
    turns: Sequence[ItemHistoryEntry]

    @property
    def ever_failed(self) -> bool:
        return any(event.turn.kind == "failed" for event in self.turns)


class AcceptanceRound(NamedTuple):
    acceptance: Acceptance
    before: File | None
    after: File | None
    cosigned_by: str | None
    confirmed_by: str | None
    lines: Sequence[ChecklistLine]

    @property
    def open(self) -> list[ChecklistLine]:
        """The checklist items that await rectification or reinspection."""
        return [line for line in self.lines if line.item.state in OPEN]


def rounds(project_id: int) -> list[AcceptanceRound]:
    """Return a project's acceptances with their checklists, newest first (three queries)."""
    rows = [
        (row[0], row[1], row[2], row[3], row[4])
        for row in db.session.execute(*_select_acceptance_rounds(project_id))
    ]
    lines: dict[int, list[ChecklistLine]] = {row[0].id: [] for row in rows}
    items = db.session.scalars(*_select_checklist_items(project_id)).all()
    histories = _load_item_histories([item.id for item in items]) if items else {}
    for item in items:
        lines[item.acceptance_id].append(ChecklistLine(item, histories.get(item.id, ())))
    return [AcceptanceRound(*row, lines[row[0].id]) for row in rows]


@built_once
def _select_acceptance_rounds(project_id: int) -> Executable:
    before = aliased(File)
    after = aliased(File)
    supervisor = aliased(Person)
    officer = aliased(Person)
    return (
        select(Acceptance, before, after, supervisor.public_name, officer.public_name)
        .outerjoin(before, before.id == Acceptance.before_file_id)
        .outerjoin(after, after.id == Acceptance.after_file_id)
        .outerjoin(supervisor, supervisor.id == Acceptance.cosigned_by)
        .outerjoin(officer, officer.id == Acceptance.confirmed_by)
        .where(Acceptance.project_id == project_id)
        .order_by(Acceptance.number.desc())
    )


@built_once
def _select_checklist_items(project_id: int) -> Select[CheckItem]:
    query = select(CheckItem).join(Acceptance, Acceptance.id == CheckItem.acceptance_id)
    return query.where(Acceptance.project_id == project_id).order_by(CheckItem.number)


def _load_item_histories(item_ids: Sequence[int]) -> dict[int, list[ItemHistoryEntry]]:
    histories: dict[int, list[ItemHistoryEntry]] = {}
    for event, name, photo in db.session.execute(*_select_item_histories(item_ids)):
        histories.setdefault(event.item_id, []).append(ItemHistoryEntry(event, name, photo))
    return histories


@built_once
def _select_item_histories(items: Sequence[int]) -> Executable:
    return (
        select(CheckItemEvent, Person.public_name, File)
        .join(Person, Person.id == CheckItemEvent.by_id)
        .outerjoin(File, File.id == CheckItemEvent.file_id)
        .where(CheckItemEvent.item_id.in_(items))
        .order_by(CheckItemEvent.id)
    )


def item(acceptance_id: int, number: int) -> CheckItem:
    return require_found(db.session.scalar(*_select_item(acceptance_id, number)), NO_SUCH_PART)


@built_once
def _select_item(acceptance_id: int, number: int) -> Select[CheckItem]:
    return select(CheckItem).where(CheckItem.acceptance_id == acceptance_id, CheckItem.number == number)


def history(item_id: int) -> Sequence[ItemHistoryEntry]:
    return _load_item_histories([item_id]).get(item_id, ())


def newest_faults(items: Sequence[int]) -> dict[int, str]:
    """Return the latest fault description of each given checklist item, keyed by item id."""
    query = select(CheckItemEvent.item_id, CheckItemEvent.text).where(
        CheckItemEvent.item_id.in_(items), CheckItemEvent.kind == "failed"
    )
    return {row[0]: row[1] for row in db.session.execute(query.order_by(CheckItemEvent.id))}


def find_skip_reasons(items: Sequence[CheckItem]) -> dict[int, str]:
    """Return the reasons given for the items that do not apply, by item id."""
    skipped = [check_item.id for check_item in items if check_item.state == "not_applicable"]
    query = select(CheckItemEvent.item_id, CheckItemEvent.reason_told).where(
        CheckItemEvent.item_id.in_(skipped), CheckItemEvent.text != ""
    )
    return {row[0]: row[1] for row in db.session.execute(query)} if skipped else {}


# Residents' feedback


class FeedbackRow(NamedTuple):
    impression: Impression
    name: str
    photo: File | None
    answer: ImpressionAnswer | None
    standing: ModerationStatus
    is_replaced: bool = False
    """Whether a worker entered it and the resident has since written their own."""


def impressions(project_id: int, before: int, limit: int) -> list[FeedbackRow]:
    """Return a page of residents' feedback, newest first, with ids below `before` (0 for the first page)."""
    statement = _select_feedback_page(project_id, before, limit, paged=bool(before))
    rows = [(row[0], row[1], row[2], row[3]) for row in db.session.execute(*statement)]
    statuses = (
        moderation_queries.load_moderation_status({"impression": [row[0].id for row in rows]}) if rows else {}
    )
    replaced_ids = _find_replaced_ids(project_id) if any(row[0].by_staff for row in rows) else set()
    return [FeedbackRow(*row, statuses["impression", row[0].id], row[0].id in replaced_ids) for row in rows]


def _find_replaced_ids(project_id: int) -> set[int]:
    own = get_alias(Impression, "own")
    query = select(Impression.id).join(
        own, (own.project_id == project_id) & (own.author_id == Impression.author_id)
    )
    return set(
        db.session.scalars(
            query.where(
                Impression.project_id == project_id,
                Impression.by_staff,
                ~own.by_staff,
                own.id > Impression.id,
            )
        )
    )


@built_once
def _select_feedback_page(project_id: int, before: int, limit: int, *, paged: bool) -> Executable:
    query = (
        select(Impression, Person.public_name, File, ImpressionAnswer)
        .join(Person, Person.id == Impression.author_id)
        .outerjoin(File, File.id == Impression.file_id)
        .outerjoin(ImpressionAnswer, ImpressionAnswer.impression_id == Impression.id)
        .where(Impression.project_id == project_id)
        .order_by(Impression.id.desc())
        .limit(limit)
    )
    return query.where(Impression.id < before) if paged else query


def count_reported_faults(project_id: int) -> tuple[int, int]:
    """Return how many feedback entries report a fault, and how many of those have no reply."""
    query = (
        select(func.count(), func.count(ImpressionAnswer.impression_id))
        .select_from(Impression)
        .outerjoin(ImpressionAnswer, ImpressionAnswer.impression_id == Impression.id)
        .where(Impression.project_id == project_id, Impression.fault)
    )
    reported, answered_ = db.session.execute(query).one()
    return reported, reported - answered_


def impression(project_id: int, token: str) -> Impression:
    key = moderation_queries.find_contribution(token)
    row = db.session.get(Impression, key.said_id) if key is not None and key.kind == "impression" else None
    return require_found(row if row is not None and row.project_id == project_id else None, NO_SUCH_PART)


def answered(impression_id: int) -> bool:
    return db.session.get(ImpressionAnswer, impression_id) is not None


def photo_of(impression_id: int) -> File | None:
    query = select(File).join(Impression, Impression.file_id == File.id)
    return db.session.scalar(query.where(Impression.id == impression_id))


def photo_only_for() -> ColumnElement[int]:
    """Return a SQL expression that restricts a hidden feedback entry's photo to its author (hook implementation)."""
    conditions = (Impression.project_id == File.subject_id, Impression.file_id == File.id)
    return moderation_queries.author_if_hidden("impression", Impression.id, *conditions)


def load_feedback_texts(ids: Sequence[int]) -> dict[int, ContributionText]:
    query = (
        select(Impression, SubjectRow)
        .join(SubjectRow, SubjectRow.id == Impression.project_id)
        .where(Impression.id.in_(ids))
    )
    return {
        feedback.id: ContributionText(
            feedback.author_id,
            feedback.text,
            f"/projects/{subject.code}/acceptance",
            subject.place_id,
            subject.path,
        )
        for feedback, subject in db.session.execute(query)
    }


def find_last_check(acceptance_id: int) -> date | None:
    """Return the real day of the latest inspection of any item."""
    query = select(CheckItemEvent.checked_on, CheckItemEvent.at).join(
        CheckItem, CheckItem.id == CheckItemEvent.item_id
    )
    rows = db.session.execute(
        query.where(CheckItem.acceptance_id == acceptance_id, CheckItemEvent.kind != "answered")
    )
    return max((checked_on or at.astimezone(ZONE).date() for checked_on, at in rows), default=None)
