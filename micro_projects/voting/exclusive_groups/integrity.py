"""Check invariant 5 for exclusive groups: at most one member is funded, and groups match what was frozen."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from sqlalchemy import func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.check_result import Finding
from micro_projects.voting.rounds.models import Allocation, Round, RoundProject

CHECK = "5 groups"


def one_of_each() -> Iterator[Finding]:
    query = (
        select(SubjectRow.code, RoundProject.exclusive_group, func.count())
        .join(SubjectRow, SubjectRow.id == RoundProject.round_id)
        .join(Allocation, Allocation.project_id == RoundProject.id)
        .where(RoundProject.exclusive_group != "", Allocation.funded)
        .group_by(SubjectRow.code, RoundProject.exclusive_group)
        .having(func.count() > 1)
    )
    for code, group, funded in db.session.execute(query):
        yield Finding(
            CHECK,
            f"round {code}: {funded} projects of exclusive group {group} are funded; at most one may be",
        )


def as_frozen() -> Iterator[Finding]:
    """Report rounds whose exclusive groups differ from those published before voting."""
    query = select(Round).where(Round.imported.is_(False)).order_by(Round.id)
    for round_ in db.session.scalars(query).all():
        groups_query = select(RoundProject.code, RoundProject.exclusive_group).where(
            RoundProject.round_id == round_.id
        )
        stored = {row[0]: row[1] for row in db.session.execute(groups_query)}
        frozen: Any = canonical.load(round_.frozen_json.encode())
        published = {project["code"]: project["group"] for project in frozen["projects"]}
        if stored != published:
            yield Finding(
                CHECK, f"round {round_.code}: its exclusive groups changed after the ballot was frozen"
            )


CHECKS = (one_of_each, as_frozen)
