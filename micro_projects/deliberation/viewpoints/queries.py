"""Queries on viewpoint surveys: statements and the latest result."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import ColumnElement, Executable, and_, exists, func, literal, or_, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people.models import RollEntry
from micro_projects.community.places.models import Place
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.deliberation.moderation import queries as moderation_queries
from micro_projects.deliberation.viewpoints import rules
from micro_projects.deliberation.viewpoints.models import (
    Conversation,
    OpinionResult,
    Participant,
    Statement,
)
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found
from micro_projects.proposals.proposal.endings import ENDED_STATES
from micro_projects.proposals.proposal.models import Proposal
lazy from micro_projects.deliberation.viewpoints.groups.results import Result, read


def _build_code_filter(code: str) -> ColumnElement[bool]:
    return and_(SubjectRow.kind == "conversation", SubjectRow.code == code)


def conversation(code: str) -> Conversation:
    query = (
        select(Conversation)
        .join(SubjectRow, SubjectRow.id == Conversation.id)
        .where(_build_code_filter(code))
    )
    return require_found(db.session.scalar(query), rules.NO_CONVERSATION)


def by_id(conversation_id: int) -> Conversation:
    return db.session.get_one(Conversation, conversation_id)


class SurveyPage(NamedTuple):
    conversation: Conversation
    place: Place
    title: str | None
    """Title of the proposal that the survey is about; `about` is its code."""
    about: str | None
    result: OpinionResult | None

    @property
    def read(self) -> Result | None:
        return read(self.result.content) if self.result else None


def load_survey_page(code: str) -> SurveyPage:
    proposal_subject = get_alias(SubjectRow, "of")
    query = (
        select(Conversation, Place, Proposal.title, proposal_subject.code, OpinionResult)
        .join(SubjectRow, SubjectRow.id == Conversation.id)
        .join(Place, Place.id == SubjectRow.place_id)
        .outerjoin(Proposal, Proposal.id == Conversation.proposal_id)
        .outerjoin(proposal_subject, proposal_subject.id == Conversation.proposal_id)
        .outerjoin(OpinionResult, OpinionResult.conversation_id == Conversation.id)
        .where(_build_code_filter(code))
    )
    row = require_found(db.session.execute(query).first(), rules.NO_CONVERSATION)
    return SurveyPage(*row)


def of_place(place_id: int, before: int, limit: int) -> list[Conversation]:
    """Return the surveys newest first; `before` is a cursor id, or 0 for the first page."""
    query = select(Conversation).join(SubjectRow, SubjectRow.id == Conversation.id)
    query = query.where(SubjectRow.place_id == place_id)
    if before:
        query = query.where(Conversation.id < before)
    return list(db.session.scalars(query.order_by(Conversation.id.desc()).limit(limit)))


def next_code(place_id: int, place_code: str) -> str:
    """Return the code for a community's next survey, such as ``FT-LH-V3``."""
    count = select(func.count()).where(SubjectRow.kind == "conversation", SubjectRow.place_id == place_id)
    return f"{place_code}-V{(db.session.scalar(count) or 0) + 1}"


def statements(conversation_id: int) -> list[Statement]:
    query = select(Statement).where(
        Statement.conversation_id == conversation_id,
        Statement.id.not_in(moderation_queries.hidden_ids("statement")),
    )
    return list(db.session.scalars(query.order_by(Statement.number)))


def ids_of(conversation_id: int, numbers: Sequence[int]) -> dict[int, int]:
    """Map those of the statement `numbers` that exist in a survey to their ids, including hidden statements."""
    query = select(Statement.number, Statement.id).where(Statement.conversation_id == conversation_id)
    return {row[0]: row[1] for row in db.session.execute(query.where(Statement.number.in_(numbers)))}


def all_words(conversation_id: int) -> list[str]:
    """Return the texts of all of a survey's statements in number order, including hidden ones."""
    query = select(Statement.text).where(Statement.conversation_id == conversation_id)
    return list(db.session.scalars(query.order_by(Statement.number)))


def written_by(conversation_id: int, person_id: int) -> int:
    """Count the statements that a person added to a survey, excluding the initial ones."""
    query = select(func.count()).where(
        Statement.conversation_id == conversation_id,
        Statement.author_id == person_id,
        Statement.seed.is_(False),
    )
    return db.session.scalar(query) or 0


def to_group(now: datetime) -> list[tuple[int, int, datetime | None]]:
    """Return (id, version of the answers, time last grouped) for open surveys with enough new participants to
    regroup.

    Results are public and can be compared, so one person's answers may appear only together with those of others.
    """
    query = (
        select(Conversation, OpinionResult)
        .outerjoin(OpinionResult, OpinionResult.conversation_id == Conversation.id)
        .where(Conversation.state == "open", Conversation.closes_at > now)
        .where(Conversation.participants >= rules.FEWEST + rules.MORE)
        .where(or_(OpinionResult.version.is_(None), OpinionResult.version != Conversation.answers))
        .order_by(Conversation.id)
    )
    waiting = []
    for row in db.session.execute(query):
        conversation: Conversation = row[0]
        last: OpinionResult | None = row[1]
        grouped_count = read(last.content).participants if last is not None else -rules.MORE
        if conversation.participants - rules.MORE >= grouped_count + rules.MORE:
            waiting.append((conversation.id, conversation.answers, last.at if last is not None else None))
    return waiting


_DISCLOSED = (
    select(LogEntry.kind)  # filtering by kind would scan every survey's entries
    .where(LogEntry.subject_kind == Conversation.KIND, LogEntry.subject_id == Conversation.id)
    .correlate(Conversation)
)
BEING_CUT = (Conversation.state == "closed") & literal("conversation.closed").not_in(_DISCLOSED)
"""SQL condition that a survey is closed but still being anonymised, so not yet published."""


def list_being_anonymised() -> list[tuple[int, datetime]]:
    """Return (id, time closed) for each closed survey whose anonymisation and publication are unfinished."""
    query = select(Conversation.id, Conversation.state_since).where(BEING_CUT).order_by(Conversation.id)
    return [(row[0], row[1]) for row in db.session.execute(query)]


_OF_ENDED_PROPOSAL = (
    exists()
    .where(Proposal.id == Conversation.proposal_id, Proposal.state.in_(ENDED_STATES))
    .correlate(Conversation)
)


def has_proposal_ended(conversation: Conversation) -> bool:
    proposal = db.session.get(Proposal, conversation.proposal_id) if conversation.proposal_id else None
    return proposal is not None and proposal.state in ENDED_STATES


def to_close(now: datetime) -> list[tuple[int, datetime]]:
    """Return (id, closing time) for each open survey whose period or proposal has ended."""
    query = select(Conversation.id, Conversation.closes_at)
    query = query.where(Conversation.state == "open", (Conversation.closes_at <= now) | _OF_ENDED_PROPOSAL)
    return [(row[0], min(row[1], now)) for row in db.session.execute(query.order_by(Conversation.id))]


def waiting_for(entries: Sequence[int], now: datetime) -> list[tuple[Conversation, bool]]:
    """Return the surveys now open to these roll entries, each with whether the entry has taken part."""
    return [(row[0], bool(row[1])) for row in db.session.execute(*_select_open_surveys(entries, now))]


@built_once
def _select_open_surveys(entries: Sequence[int], now: datetime) -> Executable:
    query = (
        select(Conversation, Participant.sealed.is_not(None))
        .join(SubjectRow, SubjectRow.id == Conversation.id)
        .join(RollEntry, RollEntry.place_id == SubjectRow.place_id)
        .outerjoin(
            Participant,
            (Participant.conversation_id == Conversation.id) & (Participant.entry_id == RollEntry.id),
        )
        .where(RollEntry.id.in_(entries), Conversation.state == "open", ~_OF_ENDED_PROPOSAL)
        .where(Conversation.opens_at <= now, Conversation.closes_at > now)
        .order_by(Conversation.closes_at, Conversation.id)
    )
    return query
