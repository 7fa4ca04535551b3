"""Consistency checks for invariant 5: published evaluation figures match the stored answers and invitees."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from sqlalchemy import exists, func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.execution.project.evaluation_models import Evaluation
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding
from micro_projects.supervision.evaluations import answer_box, queries
from micro_projects.supervision.evaluations.models import (
    EvaluationAnswer,
    EvaluationDraw,
    EvaluationInvitation,
    EvaluationMark,
)

RECOUNT = "5 recount"


def answers() -> Iterator[Finding]:
    """Report answers and respondents that differ in number, and figures that differ from a recount."""
    marks = _select_row_count(EvaluationMark)
    answers_query = _select_row_count(EvaluationAnswer)
    query = select(SubjectRow.code, Evaluation, marks, answers_query)
    query = query.join(SubjectRow, SubjectRow.id == Evaluation.project_id).order_by(Evaluation.id)
    for code, evaluation, respondent_count, answer_count in db.session.execute(query).all():
        label = f"project {code}: evaluation {evaluation.number}"
        if evaluation.closed_at is None:
            answer_count += len(answer_box.read_box(evaluation.id).answers)
        if respondent_count != answer_count:
            yield Finding(RECOUNT, f"{label} has {answer_count} answers, but {respondent_count} respondents")
        if evaluation.closed_at is None:
            continue
        tallies = queries.load_tallies(evaluation.id)
        volunteers = (evaluation.own_answers, evaluation.own_yes, evaluation.own_satisfaction)
        drawn = (evaluation.answers, evaluation.yes, evaluation.satisfaction)
        for figures, tally in ((drawn, tallies[True]), (volunteers, tallies[False])):
            expected = tuple(tally) if figures[1] is not None else (tally.answers, None, None)
            if figures != expected:
                yield Finding(RECOUNT, f"{label}: its published figures differ from its answers")
        if evaluation.selection == "open" and evaluation.staff_answers != queries.count_staff_answers(
            evaluation.id
        ):
            yield Finding(RECOUNT, f"{label}: its number of entries by staff differs from its respondents")


def _select_row_count(table: Any) -> Any:
    query = select(func.count()).where(table.evaluation_id == Evaluation.id)
    return query.correlate(Evaluation).scalar_subquery()


def asked() -> Iterator[Finding]:
    drawn = exists().where(
        EvaluationDraw.project_id == Evaluation.project_id, EvaluationDraw.number == Evaluation.number
    )
    query = (
        select(SubjectRow.code, Evaluation.number, Evaluation.asked, func.count(EvaluationInvitation.rank))
        .join(SubjectRow, SubjectRow.id == Evaluation.project_id)
        .outerjoin(EvaluationInvitation, EvaluationInvitation.evaluation_id == Evaluation.id)
        .where(drawn | (Evaluation.selection != ""))
        .group_by(SubjectRow.code, Evaluation.id, Evaluation.number, Evaluation.asked)
    )
    for code, number, recorded_count, rows in db.session.execute(query):
        if recorded_count != rows:
            yield Finding(
                RECOUNT,
                f"project {code}: evaluation {number} has {rows} invitations, but reports {recorded_count}",
            )


CHECKS = (answers, asked)
