"""Integrity checks on surveys and arguments, run by the `doctor` command."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache

from sqlalchemy import func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.deliberation.viewpoints import sealed_answers
from micro_projects.deliberation.viewpoints.arguments import queries as argument_queries
from micro_projects.deliberation.viewpoints.arguments.bridging import Marks
from micro_projects.deliberation.viewpoints.arguments.models import Argument, ArgumentRank
from micro_projects.deliberation.viewpoints.groups import queries as group_queries
from micro_projects.deliberation.viewpoints.groups import results
from micro_projects.deliberation.viewpoints.models import (
    AnonymisedStance,
    Conversation,
    OpinionResult,
    Participant,
    Statement,
)
from micro_projects.deliberation.viewpoints.queries import BEING_CUT
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding

CHECK = "opinions"


def counters() -> Iterator[Finding]:
    """Yield a finding for each statement whose counters differ from its stored answers, in open and closed surveys."""
    wrong: list[tuple[str, int]] = []
    for survey in db.session.scalars(select(Conversation).filter_by(state="open")).all():
        stored = sealed_answers.read_totals(survey)
        counted = sealed_answers.count_answers(sealed_answers.load_sheets(survey.id).values())
        wrong += {(survey.code, number) for number, _value in (stored - counted) + (counted - stored)}
    cell = (AnonymisedStance.statement_id, AnonymisedStance.value)
    answer_counts = {
        row[:2]: row[2] for row in db.session.execute(select(*cell, func.count()).group_by(*cell))
    }
    query = (
        select(SubjectRow.code, Statement)
        .join(Conversation, Conversation.id == Statement.conversation_id)
        .join(SubjectRow, SubjectRow.id == Conversation.id)
        .where(Conversation.state == "closed", ~BEING_CUT)
    )
    for code, statement in db.session.execute(query):
        expected = tuple(answer_counts.get((statement.id, value), 0) for value in (1, -1, 0))
        if (statement.agree, statement.disagree, statement.passed) != expected:
            wrong.append((code, statement.number))
    for code, number in wrong:
        yield Finding(CHECK, f"survey {code}: the totals of statement {number} differ from its answers")


def links() -> Iterator[Finding]:
    """Report closed surveys still linked to roll entries, and open ones with a wrong head count."""
    query = (
        select(SubjectRow.code)
        .join(Conversation, Conversation.id == SubjectRow.id)
        .join(Participant, Participant.conversation_id == Conversation.id)
        .where(Conversation.state == "closed", ~BEING_CUT)
    )
    for code in db.session.scalars(query.distinct()):
        yield Finding(CHECK, f"survey {code} is closed, but still linked to its participants")
    count = select(func.count(Participant.sealed)).where(Participant.conversation_id == Conversation.id)
    open_ = select(SubjectRow.code).join(Conversation, Conversation.id == SubjectRow.id)
    open_ = open_.where(Conversation.state == "open")
    wrong = open_.where(Conversation.participants != count.correlate(Conversation).scalar_subquery())
    for code in db.session.scalars(wrong):
        yield Finding(CHECK, f"survey {code}: its participant count differs from its participants")


def results_again() -> Iterator[Finding]:
    """Recompute closed surveys' groups, except where a statement was since hidden or restored."""
    query = (
        select(OpinionResult, SubjectRow.code, Conversation.answers)
        .join(Conversation, Conversation.id == OpinionResult.conversation_id)
        .join(SubjectRow, SubjectRow.id == Conversation.id)
        .where(Conversation.state == "closed", ~BEING_CUT)
    )
    for row, code, version in db.session.execute(query).all():
        answers = group_queries.load_closed_answers(row.conversation_id)
        stored = results.read(row.content)
        if row.version != version:
            yield Finding(CHECK, f"survey {code}: its result was not computed from the final answers")
        elif tuple(answers.numbers) == stored.numbers:
            recomputed, _ = results.compute_result(answers.matrix, answers.numbers)
            if results.serialise(recomputed) != row.content:
                yield Finding(CHECK, f"survey {code}: recomputing gives different opinion groups")


def ranks() -> Iterator[Finding]:
    """Yield a finding for each argument whose rank row is missing or has wrong rating totals."""
    query = select(Argument, ArgumentRank.agree, ArgumentRank.disagree)
    query = query.outerjoin(ArgumentRank, ArgumentRank.argument_id == Argument.id)
    totals = cache(argument_queries.totals)
    for argument, agree, disagree in db.session.execute(query).all():
        total = totals(argument.proposal_id).get(argument.id, Marks())
        if (agree, disagree) != (total.right, total.wrong):
            yield Finding(CHECK, f"argument {argument.id}: its totals differ from its ratings")


CHECKS = (counters, links, results_again, ranks)
