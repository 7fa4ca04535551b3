"""Consistency checks for invariant 5: published evaluation figures match the stored answers and invitees."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from sqlalchemy import exists, func, select

from micro_projects.community.journal.models import SubjectRow
from micro_projects.execution.project.evaluation_models import Evaluation
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding
from micro_projects.supervision.evaluations import queries
from micro_projects.supervision.evaluations.models import (
    EvaluationAnswer,
    EvaluationAsked,
    EvaluationDraw,
    EvaluationMark,
)

RECOUNT = "5 recount"


def answers() -> Iterator[Finding]:
    """Yield a finding where an evaluation's answers and respondents differ in number, or its figures differ from a
    recount.
    """
    marks, said = _of(EvaluationMark), _of(EvaluationAnswer)
    query = select(SubjectRow.code, Evaluation, marks, said)
    query = query.join(SubjectRow, SubjectRow.id == Evaluation.project_id).order_by(Evaluation.id)
    for code, made, marked, written in db.session.execute(query).all():
        where = f"project {code}: evaluation {made.number}"
        if marked != written:
            yield Finding(RECOUNT, f"{where} has {written} answers of {marked} people")
        if made.closed_at is None:
            continue
        counted = queries.counted(made.id)
        own = (made.own_answers, made.own_yes, made.own_satisfaction)
        drawn = (made.answers, made.yes, made.satisfaction)
        for figures, tally in ((drawn, counted[True]), (own, counted[False])):
            shown = tuple(tally) if figures[1] is not None else (tally.answers, None, None)
            if figures != shown:
                yield Finding(RECOUNT, f"{where} does not count its answers")


def _of(table: Any) -> Any:
    """Return a subquery counting the rows of `table` for the outer `Evaluation`."""
    query = select(func.count()).where(table.evaluation_id == Evaluation.id)
    return query.correlate(Evaluation).scalar_subquery()


def asked() -> Iterator[Finding]:
    """Yield a finding where an evaluation's recorded number of invitees differs from its invitee rows."""
    drawn = exists().where(
        EvaluationDraw.project_id == Evaluation.project_id, EvaluationDraw.number == Evaluation.number
    )
    query = (
        select(SubjectRow.code, Evaluation.number, Evaluation.asked, func.count(EvaluationAsked.rank))
        .join(SubjectRow, SubjectRow.id == Evaluation.project_id)
        .outerjoin(EvaluationAsked, EvaluationAsked.evaluation_id == Evaluation.id)
        .where(drawn)
        .group_by(SubjectRow.code, Evaluation.id, Evaluation.number, Evaluation.asked)
    )
    for code, number, said, rows in db.session.execute(query):
        if said != rows:
            yield Finding(RECOUNT, f"project {code}: evaluation {number} asked {rows}, not {said}")


CHECKS = (answers, asked)
