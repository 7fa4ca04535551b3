"""One list of facts for any project: its confirmed papers, and the steps that it took on screen."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection
from dataclasses import fields

from sqlalchemy import Select, select
from sqlalchemy.orm import aliased

from micro_projects.execution.papers import rules
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.rules import ProjectFact, Standing
from micro_projects.extensions import db

_withdrawal = aliased(Paper)
STANDS = (
    Paper.confirmed_at.is_not(None)
    & Paper.withdraws_id.is_(None)
    & ~select(_withdrawal.id)
    .where(_withdrawal.withdraws_id == Paper.id, _withdrawal.confirmed_at.is_not(None))
    .exists()
)
"""The SQL condition that a paper counts."""


def load_facts(project_ids: Collection[int] | Select[int]) -> dict[int, list[ProjectFact]]:
    """Return each project's facts, in no order; an empty list for a project without any."""
    columns = [
        Paper.id if field.name == "paper_id" else getattr(Paper, field.name) for field in fields(ProjectFact)
    ]
    facts: dict[int, list[ProjectFact]] = defaultdict(list)
    for project_id, *values in db.session.execute(
        select(Paper.project_id, *columns).where(Paper.project_id.in_(project_ids), STANDS)
    ):
        facts[project_id].append(ProjectFact(*values))
    return facts


def load_standing(project_id: int) -> Standing:
    return rules.add_up(load_facts([project_id])[project_id])
