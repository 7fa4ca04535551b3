"""The papers that count, as facts."""

from collections import defaultdict
from collections.abc import Collection
from typing import Any

from sqlalchemy import ColumnElement, ScalarSelect, Select, case, func, select
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.db.expressions import inline_literal
from micro_projects.disclosure.redactions.redacted_columns import any_withheld, redact_column, select_by_id
from micro_projects.execution.facts.fact import Line, ProjectFact
from micro_projects.execution.facts.rules import KINDS
from micro_projects.execution.facts.sources import FIELDS, Source, select_row
from micro_projects.execution.papers.models import Paper, PaperLine
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db

_withdrawal = aliased(Paper)
IS_NO_WITHDRAWAL = func.coalesce(Paper.withdraws_id, inline_literal(0)) == inline_literal(0)
"""Given IS NULL, SQLite would read every paper through the column's unique index, expecting one row."""
STANDS = (
    Paper.confirmed_at.is_not(None)
    & IS_NO_WITHDRAWAL
    & ~select(_withdrawal.id)
    .where(_withdrawal.withdraws_id == Paper.id, _withdrawal.confirmed_at.is_not(None))
    .exists()
)
"""The SQL condition that a paper counts."""


def select_public(column: Any, part: str = "said") -> ColumnElement[str]:
    """Select a text of the outer `Paper` or of its line, unless it was redacted. A name's `part` is "person"."""
    may_be_redacted = any_withheld(select_by_id(SubjectRow.place_id, Paper.project_id), ["project.paper"])
    redacted = redact_column(column, "project", Paper.project_id, "project.paper", part)
    return case((may_be_redacted, redacted), else_=column)


PUBLIC_PARTY = select_public(Paper.party, "person")


def build_source() -> Source:
    values = FIELDS | {"party": PUBLIC_PARTY, "reference": Paper.document_number}
    return Source(KINDS, select_row(Paper.project_id, **values).where(STANDS))


def load_lines(
    project_ids: Collection[int] | Select[int], kinds: Collection[str]
) -> dict[int, tuple[Line, ...]]:
    """Return the lines of these projects' confirmed papers, by paper id. Their names may have been redacted since."""
    query = (
        select(PaperLine.paper_id, *(getattr(PaperLine, name) for name in Line._fields))
        .join(Paper, Paper.id == PaperLine.paper_id)
        .where(Paper.project_id.in_(project_ids), Paper.kind.in_(kinds), Paper.confirmed_at.is_not(None))
    )
    lines: dict[int, tuple[Line, ...]] = defaultdict(tuple)
    for paper_id, *values in db.session.execute(query.order_by(PaperLine.id)):
        lines[paper_id] += (Line._make(values),)
    return lines


def to_line(line: PaperLine) -> Line:
    texts = {name: getattr(line, name) or "" for name in ("invoice_number", "item", "quantity")}
    return Line(line.name, line.amount, line.day, share=line.share, deal=line.deal, **texts)


def to_fact(paper: Paper, *, with_lines: bool = True) -> ProjectFact:
    """Return what a stored paper says, whether or not it counts."""
    values = {name: getattr(paper, column.key) for name, column in FIELDS.items()}
    return ProjectFact(**values, lines=tuple(map(to_line, paper.lines)) if with_lines else ())


def select_latest(column: Any, *kinds: str) -> ScalarSelect[Any]:
    """Select a value from the outer `Project`'s latest paper of these kinds that has one."""
    query = select(column).where(Paper.project_id == Project.id, Paper.kind.in_(kinds), STANDS)
    query = query.where(column.is_not(None)).order_by(Paper.day.desc(), Paper.amount.desc())
    return query.limit(1).correlate(Project).scalar_subquery()
