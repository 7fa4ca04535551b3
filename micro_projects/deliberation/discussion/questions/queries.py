"""Queries on questions: by proposal, by cycle, awaiting an answer, and for moderation."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from functools import cache
from typing import Any

from sqlalchemy import Executable, Select, select
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people.models import Person
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.discussion.questions.models import IS_ANSWER_CORRECTED, Answer, Question
from micro_projects.deliberation.discussion.questions.rules import (
    NO_QUESTION,
    RECORD_KIND,
    days_late,
    days_since,
)
from micro_projects.deliberation.moderation import queries as moderation_queries
from micro_projects.deliberation.moderation.rules import ContributionText, Hidden
from micro_projects.disclosure.corrections.answers import load_corrected_answers
from micro_projects.disclosure.corrections.models import Correction
from micro_projects.disclosure.masks.rules import HIDDEN, has_placeholder
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found
from micro_projects.proposals.proposal.endings import ENDED_STATES
from micro_projects.proposals.proposal.models import Proposal

MOST = 100
"""Maximum questions on a proposal's page. The cycle's list shows all of them."""


@dataclass(frozen=True, slots=True)
class DisplayedQuestion:
    question: Question
    proposal: Proposal
    name: str
    answer: Answer | None
    answered_by: str | None
    is_corrected: bool
    answer_text: str = ""
    token: str = ""
    """Token for the URL at which the question can be reported."""
    hidden: Hidden | None = None
    readable: bool = True
    """Whether the viewer may read the text. Only its author may read a hidden question."""

    def waited(self, now: datetime) -> int:
        return days_since(self.question.at, now)

    @property
    def has_lapsed(self) -> bool:
        """Whether the proposal ended before the question was answered."""
        return self.answer is None and self.proposal.state in ENDED_STATES

    def late(self, now: datetime) -> int:
        """Return how many days late the answer is or was; 0 if on time."""
        if self.has_lapsed:
            return 0
        return days_late(self.question.answer_by, self.answer.at if self.answer else now)


def of_proposal(proposal_id: int, viewer: int | None, limit: int = MOST) -> list[DisplayedQuestion]:
    """Return a proposal's questions, unanswered first and then oldest first. `viewer` is the reader's person id."""
    return _add_moderation_status(
        [DisplayedQuestion(*row) for row in db.session.execute(*_select_for_proposal(proposal_id, limit))],
        viewer,
    )


@built_once
def _select_for_proposal(proposal_id: int, limit: int) -> Executable:
    query = _select_questions().where(Question.proposal_id == proposal_id)
    return query.order_by(Answer.at.is_not(None), Question.id).limit(limit)


def of_cycle(
    cycle_id: int, after: int, limit: int, viewer: int | None, *, unanswered: bool
) -> list[DisplayedQuestion]:
    """Return a page after the id `after`, oldest first; `unanswered` keeps only visible open ones."""
    query = _select_questions().where(SubjectRow.cycle_id == cycle_id, Question.id > after)
    if unanswered:
        query = query.where(
            Answer.question_id.is_(None),
            Question.id.not_in(moderation_queries.hidden_ids("question")),
            Proposal.state.not_in(ENDED_STATES),
        )
    rows = db.session.execute(query.order_by(Question.id).limit(limit))
    return _add_moderation_status([DisplayedQuestion(*row) for row in rows], viewer)


@cache
def _select_questions() -> Select[*tuple[Any, ...]]:
    asker = aliased(Person)
    answerer = aliased(Person)
    return (
        select(Question, Proposal, asker.public_name, Answer, answerer.public_name, IS_ANSWER_CORRECTED)
        .join(Proposal, Proposal.id == Question.proposal_id)
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .join(asker, asker.id == Question.author_id)
        .outerjoin(Answer, Answer.question_id == Question.id)
        .outerjoin(answerer, answerer.id == Answer.by_id)
    )


def _add_moderation_status(rows: Sequence[DisplayedQuestion], viewer: int | None) -> list[DisplayedQuestion]:
    """Return the questions with their moderation status and current answer. Only its author reads a hidden one."""
    if not rows:
        return []
    statuses = moderation_queries.load_moderation_status({"question": [row.question.id for row in rows]})
    ids = [row.question.id for row in rows if row.is_corrected]
    texts = (
        load_corrected_answers(Correction.kind == RECORD_KIND, Correction.record_id.in_(ids)) if ids else {}
    )
    corrected = {question_id: text for (question_id, _number), text in texts.items()}
    displayed = []
    for row in rows:
        status = statuses["question", row.question.id]
        readable = status.hidden is None or viewer == row.question.author_id
        text = row.answer.text if row.answer else ""
        if row.is_corrected:  # it may still say what was hidden in the original
            text = HIDDEN if has_placeholder(text) else corrected[row.question.id]
        displayed.append(
            replace(row, answer_text=text, token=status.token, hidden=status.hidden, readable=readable)
        )
    return displayed


def question(token: str) -> tuple[Question, Proposal]:
    row = require_found(db.session.execute(*_select_question(token)).first(), NO_QUESTION)
    return row[0], row[1]


@built_once
def _select_question(token: str) -> Select[Question, Proposal]:
    query = select(Question, Proposal).join(Proposal, Proposal.id == Question.proposal_id)
    return query.where(Question.token == token)


def by_id(question_id: int) -> tuple[Question, Proposal]:
    question = db.session.get_one(Question, question_id)
    return question, db.session.get_one(Proposal, question.proposal_id)


def is_answered(question_id: int) -> bool:
    return db.session.get(Answer, question_id) is not None


def is_hidden(question_id: int) -> bool:
    return bool(moderation_queries.hidden("question", [question_id]))


def waiting() -> list[tuple[int, datetime, datetime]]:
    """Return (id, time asked, deadline) for every question that awaits an answer, earliest deadline first."""
    return [(row[0], row[1], row[2]) for row in db.session.execute(*_select_unanswered())]


@built_once
def _select_unanswered() -> Executable:
    return (
        select(Question.id, Question.at, Question.answer_by)
        .join(Proposal, Proposal.id == Question.proposal_id)
        .outerjoin(Answer, Answer.question_id == Question.id)
        .where(Proposal.state.not_in(ENDED_STATES))
        .where(Answer.question_id.is_(None), Question.id.not_in(moderation_queries.hidden_ids("question")))
        .order_by(Question.answer_by, Question.id)
    )


def get_contribution_texts(ids: Sequence[int]) -> dict[int, ContributionText]:
    query = select(Question, SubjectRow).join(SubjectRow, SubjectRow.id == Question.proposal_id)
    return {
        row.id: ContributionText(
            row.author_id, row.text, f"/proposals/{subject.code}/discussion", subject.place_id, subject.path
        )
        for row, subject in db.session.execute(query.where(Question.id.in_(ids)))
    }
