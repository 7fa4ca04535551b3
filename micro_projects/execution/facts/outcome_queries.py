"""The breaches and missing papers that the public log has given. Every reader takes them from here."""

from collections import defaultdict
from typing import NamedTuple

from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.execution.facts.outcomes import RULES, Outcome
from micro_projects.execution.facts.queries import ProjectIds
from micro_projects.execution.papers.models import Paper, PaperOutcome
from micro_projects.extensions import db

_ORDER = {code: position for position, code in enumerate(RULES)}


class Published(NamedTuple):
    """An outcome with its paper and project."""

    project_id: int
    project_code: str
    paper_id: int
    number: int
    outcome: Outcome


def list_published(project_ids: ProjectIds) -> list[Published]:
    """Return them by project and paper. A doubt that release 2.0.0 published is left out until it is lifted."""
    query = (
        select(Paper.project_id, SubjectRow.code, Paper.id, Paper.number)
        .add_columns(PaperOutcome.code, PaperOutcome.amount, PaperOutcome.is_breach, PaperOutcome.since)
        .join_from(PaperOutcome, Paper, Paper.id == PaperOutcome.paper_id)
        .join(SubjectRow, SubjectRow.id == Paper.project_id)
        .where(Paper.project_id.in_(project_ids), PaperOutcome.code.in_(RULES))
    )
    rows = (Published._make((*row[:4], Outcome._make(row[4:]))) for row in db.session.execute(query))
    return sorted(rows, key=lambda row: (row.project_code, row.number, _ORDER[row.outcome.code]))


def load_outcomes(project_ids: ProjectIds) -> dict[int, list[Outcome]]:
    """Return the published outcomes by paper id; an empty list for a paper without any."""
    outcomes = defaultdict(list)
    for row in list_published(project_ids):
        outcomes[row.paper_id].append(row.outcome)
    return outcomes
