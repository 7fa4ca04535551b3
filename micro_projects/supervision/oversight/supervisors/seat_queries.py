"""Queries for seating supervisors: draw results, residence and workload."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import Select, func, select

from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.queries import vault
from micro_projects.community.places.models import Place
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.log.models import DrawEntrant, RandomDraw
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.proposals.locations import queries as location_queries
from micro_projects.supervision.oversight.models import Candidate, Supervisor
from micro_projects.supervision.oversight.panel.rules import FINISHED
from micro_projects.supervision.oversight.queries import PURPOSE, has_left
from micro_projects.supervision.oversight.supervisors.seat_rules import SeatCandidate
from micro_projects.web.formatting import ZONE


class Home(NamedTuple):
    """The residence facts used for seating: whether in the project's grid, and a household token."""

    near: bool
    household: str


def grid_of(project: Project) -> str:
    """Return the code of the project's grid; empty if its proposal is not on the map."""
    point = location_queries.newest(project.proposal_id or 0)
    return point.grid if point else ""


def homes(project: Project, grid: str, people: Collection[int]) -> Mapping[int, Home]:
    """Return (lives in `grid`, household token) by id; a token means nothing outside this project."""
    query = (
        select(RollEntry.person_id, Place.code, RollEntry.place_id, RollEntry.household)
        .outerjoin(Place, Place.id == RollEntry.grid_id)
        .where(RollEntry.person_id.in_(people), RollEntry.removed_at.is_(None))
    )
    listed = {
        person: (code, f"{place}:{household}" if household else f"person:{person}")
        for person, code, place, household in db.session.execute(query)
    }
    by_person = {}
    for person in people:
        code, household = listed.get(person, (None, f"person:{person}"))
        token = vault().index("household", f"{project.code}:{household}").hex()[:16]
        by_person[person] = Home(bool(grid) and code == grid, token)
    return by_person


class DrawnCandidate(NamedTuple):
    code: str
    standing: SeatCandidate
    """Its `who` is the person's id."""


def drawn(project_id: int) -> dict[int, DrawnCandidate]:
    """Return everyone in the completed draws by person id, in draw order, with their public code."""
    return {
        candidate.person_id: DrawnCandidate(
            code, SeatCandidate(candidate.person_id, candidate.tier, candidate.near, candidate.household)
        )
        for code, candidate in db.session.execute(*_select_drawn_candidates(project_id))
    }


@built_once
def _select_drawn_candidates(project_id: int) -> Select[str, Candidate]:
    return (
        select(DrawEntrant.code, Candidate)
        .join(RandomDraw, RandomDraw.id == DrawEntrant.lot_id)
        .join(Candidate, (Candidate.lot_id == RandomDraw.id) & (Candidate.person_id == DrawEntrant.member_id))
        .where(
            RandomDraw.subject_id == project_id,
            RandomDraw.purpose == PURPOSE,
            RandomDraw.drawn_at.is_not(None),
        )
        .order_by(RandomDraw.id, DrawEntrant.rank)
    )


def find_departed_reserves(project_id: int, now: datetime) -> set[int]:
    """Return the reserves who left the roll since their draw was prepared, or left their council."""
    query = (
        select(Supervisor.person_id)
        .join(RandomDraw, RandomDraw.id == Supervisor.lot_id)
        .where(Supervisor.project_id == project_id, Supervisor.state == "reserve")
        .where(has_left(now.astimezone(ZONE).date(), RandomDraw.prepared_at))
    )
    return set(db.session.scalars(query))


def find_at_capacity(people: Collection[int], most: int) -> set[int]:
    return set(db.session.scalars(*_select_at_capacity(list(people), most)))


@built_once
def _select_at_capacity(people: Sequence[int], most: int) -> Select[int]:
    return (
        select(Supervisor.person_id)
        .join(Project, Project.id == Supervisor.project_id)
        .where(
            Supervisor.person_id.in_(people),
            Supervisor.state == "serving",
            Project.state.not_in(FINISHED),
        )
        .group_by(Supervisor.person_id)
        .having(func.count() >= most)
    )
