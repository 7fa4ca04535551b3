"""Unfinished batches in which nothing has reached a new stage for a month."""

from __future__ import annotations

from datetime import datetime, timedelta
from typing import Any, NamedTuple

from sqlalchemy import Select, case, exists, false, func, select, union_all

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles.models import Cycle, Phase
from micro_projects.db.query_cache import built_once
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.batch import Slug, make_slug
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.voting.rounds.models import Round

IDLE_AFTER = timedelta(days=30)


class IdleBatch(NamedTuple):
    """A batch and the days since it or any of its proposals, votes and projects changed stage."""

    id: int
    place_id: int
    slug: Slug
    days: int
    awaits_people: bool
    """Whether it is stalled, rather than waiting for a planned date or for work under contract."""


def list_idle_batches(path: str, now: datetime) -> list[IdleBatch]:
    """Return the idle batches in or below an area, longest idle first, in one query."""
    return [
        IdleBatch(cycle_id, place_id, make_slug(year, batch), (now - moved_at).days, bool(awaits_people))
        for cycle_id, place_id, year, batch, moved_at, awaits_people in db.session.execute(
            *_select_idle_batches(path, now - IDLE_AFTER)
        )
    ]


@built_once
def _select_idle_batches(path: str, since: datetime) -> Select[*tuple[Any, ...]]:
    is_unfinished = Cycle.state.in_(("planned", "moved", "open")) & Cycle.id.in_(
        place_queries.subjects_below("cycle", [path])
    )
    in_batches = SubjectRow.cycle_id.in_(select(Cycle.id).where(is_unfinished).correlate(None))
    is_on_schedule = exists().where(
        Phase.cycle_id == SubjectRow.cycle_id,
        case((Phase.name == "proposing", Phase.ends_at), (~Proposal.simplified, Phase.starts_at)) > since,
    )
    awaits_decision = Proposal.state.in_(("seconded", "selected", "reconsidering", "urgent")) | (
        Proposal.state.in_(("screened_in", "deliberating", "advanced", "on_ballot")) & ~is_on_schedule
    )
    awaits_staff = Project.state.in_(("funded", "procuring", "acceptance", "settling"))
    records = union_all(
        select(Cycle.id, Cycle.state_since, (Cycle.state != "open").label("awaits_people")).where(
            is_unfinished
        ),
        select(SubjectRow.cycle_id, Proposal.state_since, awaits_decision).where(
            SubjectRow.id == Proposal.id, in_batches, Proposal.number.is_not(None)
        ),
        select(SubjectRow.cycle_id, Project.state_since, awaits_staff).where(
            SubjectRow.id == Project.id, in_batches
        ),
        select(SubjectRow.cycle_id, Round.state_since, false()).where(SubjectRow.id == Round.id, in_batches),
    ).subquery()
    batch = (Cycle.id, SubjectRow.place_id, Cycle.year, Cycle.batch)
    moved_at = func.max(records.c.state_since)
    return (
        select(*batch, moved_at, func.max(case((records.c.awaits_people, 1), else_=0)))
        .where(records.c.id == Cycle.id, SubjectRow.id == Cycle.id)
        .group_by(*batch)
        .having(moved_at <= since)
        .order_by(moved_at, Cycle.id)
    )
