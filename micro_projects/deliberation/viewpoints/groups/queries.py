"""Load a survey's answers as a matrix, for the scheduler and the `doctor` command. Pages must not use it."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import TYPE_CHECKING, Any, NamedTuple

from sqlalchemy import func, select

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.community.people.models import RollEntry
from micro_projects.deliberation.moderation import queries as moderation_queries
from micro_projects.deliberation.viewpoints import sealed_answers
from micro_projects.deliberation.viewpoints.models import (
    AnonymisedStance,
    Conversation,
    OpinionResult,
    Statement,
)
from micro_projects.extensions import db

if TYPE_CHECKING:  # import NumPy only when groups are needed
    from micro_projects.deliberation.viewpoints.groups.grouping import Matrix


class Answers(NamedTuple):
    """An answer matrix with its row keys (roll entry ids, or random keys after closing) and its statement numbers."""

    who: list[int] | list[bytes]
    numbers: list[int]
    matrix: Matrix


def load_open_answers(conversation_id: int) -> Answers:
    """Return an open survey's answer matrix, with one row per roll entry."""
    rows = (
        (entry, number, value)
        for entry, sheet in sealed_answers.load_sheets(conversation_id).items()
        for number, value in sheet.values.items()
    )
    return _build_answer_matrix(conversation_id, rows)


def load_answers_except_latest(conversation_id: int, few: int) -> Answers:
    """Return an open survey's answer matrix.

    Omit the `few` latest participants, so that comparing with the final result exposes nobody.
    """
    answers = load_open_answers(conversation_id)  # read first, so that concurrent newcomers are left out too
    latest_people = (
        select(func.coalesce(AuditEntry.on_behalf_of, AuditEntry.person_id))
        .where(AuditEntry.subject_id == conversation_id, AuditEntry.act == "conversation.answer")
        .order_by(AuditEntry.id.desc())
        .limit(few)
    )
    latest_entries = set(
        db.session.scalars(select(RollEntry.id).where(RollEntry.person_id.in_(latest_people)))
    )
    lines = [index for index, entry in enumerate(answers.who) if entry not in latest_entries]
    return Answers([int(answers.who[index]) for index in lines], answers.numbers, answers.matrix[lines])


def load_closed_answers(conversation_id: int) -> Answers:
    """Return a closed survey's anonymised answer matrix, with one row per random key."""
    rows = db.session.execute(
        select(AnonymisedStance.key, Statement.number, AnonymisedStance.value)
        .join(Statement, Statement.id == AnonymisedStance.statement_id)
        .where(AnonymisedStance.conversation_id == conversation_id)
    )
    return _build_answer_matrix(conversation_id, rows)


def _build_answer_matrix(conversation_id: int, rows: Iterable[Sequence[Any]]) -> Answers:
    """Rows are participants and columns statements. Hidden statements are dropped, but not people."""
    import numpy as np

    from micro_projects.deliberation.viewpoints.groups.grouping import MISSING

    column = {number: index for index, number in enumerate(numbers(conversation_id))}
    answers = [(row[0], row[1], row[2]) for row in rows]
    participants = sorted({row[0] for row in answers})
    line = {participant: index for index, participant in enumerate(participants)}
    matrix = np.full((len(participants), len(column)), MISSING, dtype=np.int8)
    for participant, statement, value in answers:
        if statement in column:
            matrix[line[participant], column[statement]] = value
    return Answers(participants, list(column), matrix)


def numbers(conversation_id: int) -> tuple[int, ...]:
    """Return the numbers of a survey's statements that are not hidden, in order."""
    query = select(Statement.number).where(
        Statement.conversation_id == conversation_id,
        Statement.id.not_in(moderation_queries.hidden_ids("statement")),
    )
    return tuple(db.session.scalars(query.order_by(Statement.number)))


def version(conversation_id: int) -> int:
    """Return the current version of a survey's answers, which grows with every new or changed answer."""
    query = select(Conversation.answers).where(Conversation.id == conversation_id)
    return db.session.scalars(query).one()


def clusters(place_id: int) -> dict[int, int]:
    """Return each roll entry's opinion group in the community's latest open, grouped survey. Never display it."""
    grouped = (
        select(Conversation.id)
        .join(SubjectRow, SubjectRow.id == Conversation.id)
        .join(OpinionResult, OpinionResult.conversation_id == Conversation.id)
        .where(SubjectRow.place_id == place_id, Conversation.state == "open")
        .order_by(Conversation.id.desc())
    )
    return next(filter(None, map(sealed_answers.load_clusters, db.session.scalars(grouped).all())), {})
