"""What the front pages read: each a fixed number of statements, whatever the number of communities."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import replace
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import (
    ColumnElement,
    CompoundSelect,
    Select,
    and_,
    case,
    func,
    literal,
    select,
    union_all,
)
from sqlalchemy.exc import SQLAlchemyError
from sqlalchemy.orm import contains_eager

from micro_projects.community.journal.models import SubjectRow
from micro_projects.community.people.models import RollEntry
from micro_projects.community.places import queries as places
from micro_projects.compat.tuples import unpacks_until
from micro_projects.cycles.models import Cycle, Phase
from micro_projects.cycles.station_rules import Posted, Window
from micro_projects.db.expressions import starts_with
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.disclosure.objections.models import OPEN_STATES, Objection
from micro_projects.disclosure.periods.queries import seems_over_after, unaccounted
from micro_projects.disclosure.periods.uptime_models import Outage
from micro_projects.execution.project.machine import MACHINE as PROJECT
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.neighbourhood.service_requests.models import Matter
from micro_projects.neighbourhood.service_requests.rules import HOLDING
from micro_projects.proposals.listing.models import ProposalCount
from micro_projects.proposals.listing.queries import select_counts
from micro_projects.voting.rounds.models import Round

GATES = ("C1", "D1", "D2", "D3")
RUNNING = 20
"""How many running notices a page lists."""


class Year(NamedTuple):
    """A cycle with its phases."""

    cycle: Cycle
    phases: dict[str, Window]


def newest_cycles(place_ids: Sequence[int]) -> dict[int, Year]:
    """Each community's open cycle, else its newest: one statement. What is planned hides nothing that runs."""
    return {year.cycle.place_id: year for year in _years(*_newest(place_ids))}


@built_once
def _newest(place_ids: Sequence[int]) -> Select[Cycle, Phase]:
    rank = Cycle.year + case((Cycle.state == "open", 10_000), else_=0)
    newest = (
        select(SubjectRow.place_id, func.max(rank).label("rank"))
        .join(Cycle, Cycle.id == SubjectRow.id)
        .where(SubjectRow.place_id.in_(place_ids), SubjectRow.kind == Cycle.KIND)
        .group_by(SubjectRow.place_id)
        .subquery()
    )
    query = _with_phases().where(SubjectRow.place_id.in_(place_ids))
    return query.join(newest, and_(newest.c.place_id == SubjectRow.place_id, newest.c.rank == rank))


def begun() -> dict[int, bool]:
    """The communities that have a cycle, and whether one is open: one statement."""
    return {place_id: bool(is_open) for place_id, is_open in db.session.execute(*_begun())}


@built_once
def _begun() -> Select[int, int]:
    query = select(SubjectRow.place_id, func.max(case((Cycle.state == "open", 1), else_=0)))
    query = query.join(Cycle, Cycle.id == SubjectRow.id).where(SubjectRow.kind == Cycle.KIND)
    return query.group_by(SubjectRow.place_id)


def cycles_of(place_id: int) -> list[Year]:
    """A community's cycles, newest first: one statement."""
    return _years(*_all_years(place_id))


@built_once
def _all_years(place_id: int) -> Select[Cycle, Phase]:
    return _with_phases().where(SubjectRow.place_id == place_id)


def _with_phases() -> Select[Cycle, Phase]:
    query = select(Cycle, Phase).join(SubjectRow, SubjectRow.id == Cycle.id)
    query = query.where(SubjectRow.kind == Cycle.KIND).options(contains_eager(Cycle.subject))
    return query.join(Phase, Phase.cycle_id == Cycle.id).order_by(Cycle.year.desc(), Cycle.id)


def _years(query: Select[Cycle, Phase], given: dict[str, Any]) -> list[Year]:
    found: dict[int, Year] = {}
    for cycle, phase in db.session.execute(query, given):
        year = found.setdefault(cycle.id, Year(cycle, {}))
        year.phases[phase.name] = (phase.starts_at, phase.ends_at)
    return list(found.values())


class Shown(NamedTuple):
    """A notice with how much of it was let go and how many objections are open."""

    notice: Notice
    posted: Posted


def notices(cycle_ids: Sequence[int], path: str, now: datetime) -> list[Shown]:
    """The notices that gate these cycles, and the `RUNNING` below `path` that end next: one statement, oldest first."""
    found: dict[int, Shown] = {}
    for n, outage, *counted in db.session.execute(*_notices(cycle_ids, path, now)):
        posted = Posted(n.kind, n.posted_at, n.ends_at, *counted)
        posted = replace(posted, box_checked=n.letter_box_at is not None)
        if outage and not posted.passed and seems_over_after(n, [outage], now):
            found[n.id] = Shown(n, replace(posted, days_owed=True))
        found.setdefault(n.id, Shown(n, posted))
    return list(found.values())


@built_once
def _notices(cycle_ids: Sequence[int], path: str, now: datetime) -> Select[*tuple[Any, ...]]:
    subjects, released = (
        _of_notice(what, NoticeSubject.notice_id)
        for what in (func.count(), func.count(NoticeSubject.released_at))
    )
    objections = _of_notice(func.count(), Objection.notice_id).where(Objection.state.in_(OPEN_STATES))
    upheld = _of_notice(func.count(), Objection.notice_id).where(
        Objection.state == "upheld", Objection.subject_id.is_(None)
    )
    on_ballot = select(func.coalesce(func.max(ProposalCount.proposals), 0)).where(
        ProposalCount.cycle_id == Notice.cycle_id, ProposalCount.in_state == "on_ballot"
    )
    projects = select(func.count()).where(
        Notice.kind == "C1", SubjectRow.cycle_id == Notice.cycle_id, SubjectRow.kind == Project.KIND
    )
    each = (subjects, released, objections, upheld, on_ballot, projects)
    counted = (one.correlate(Notice).scalar_subquery() for one in each)
    gates = and_(Notice.cycle_id.in_(cycle_ids), Notice.kind.in_(GATES))
    running = and_(starts_with(Notice.path, path), Notice.ends_at > now)
    soonest = select(Notice.id).where(running).order_by(Notice.ends_at, Notice.id).limit(RUNNING).subquery()
    either = union_all(select(Notice.id).where(gates), select(soonest.c.id))  # each by its index
    query = select(Notice, Outage, *counted).outerjoin_from(Notice, Outage, unaccounted())
    return query.where(Notice.id.in_(either)).order_by(Notice.id)


def _of_notice(what: Any, of: Any) -> Select[int]:
    """Figured for each notice by itself: a district has thousands, a page shows some."""
    return select(what).where(of == Notice.id)


def meetings(
    path: str, now: datetime, cycle_ids: Sequence[int] | None = None, *, open_in: int = 0
) -> tuple[list[CouncilSession], list[Round]]:
    """Sessions to come or running below a path, soonest first, and every round that is not void: one statement.

    With `cycle_ids` the rounds of these cycles alone, and those that are open in the community `open_in`.
    """
    asked = _meetings(path) if cycle_ids is None else _meetings_of(path, cycle_ids, open_in)
    rows: Sequence[Any] = db.session.execute(*asked).all()
    return [row[0] for row in rows if row[0] is not None], [row[1] for row in rows if row[1] is not None]


@built_once
def _meetings(path: str) -> Select[CouncilSession, Round]:
    return _met(path, SubjectRow.place_id.in_(places.ids_below(path)))


@built_once
def _meetings_of(path: str, cycle_ids: Sequence[int], open_in: int) -> Select[CouncilSession, Round]:
    running = and_(SubjectRow.place_id == open_in, Round.state == "open")
    return _met(path, SubjectRow.cycle_id.in_(cycle_ids), running)


def _met(path: str, *counting: ColumnElement[bool]) -> Select[CouncilSession, Round]:
    live = CouncilSession.state.in_(("convened", "checking_in", "open"))
    of_rounds = select(Round.id).join(SubjectRow, SubjectRow.id == Round.id)
    of_rounds = of_rounds.where(
        SubjectRow.kind == Round.KIND, Round.state != "void", Round.imported.is_(False)
    )
    rounds = (of_rounds.where(counts).correlate(None) for counts in counting)  # each by its index
    either = union_all(select(CouncilSession.id).where(live).correlate(None), *rounds)
    return (
        select(CouncilSession, Round)
        .select_from(SubjectRow)
        .outerjoin(CouncilSession, CouncilSession.id == SubjectRow.id)
        .outerjoin(Round, Round.id == SubjectRow.id)
        .where(SubjectRow.id.in_(either), starts_with(SubjectRow.path, path))
        .order_by(CouncilSession.starts_at, SubjectRow.id)
        # A row is one or the other: the subject joined here is its own, never asked of the one that is missing.
        .options(contains_eager(CouncilSession.subject), contains_eager(Round.subject))
    )


@unpacks_until("matters")
class AtHand(NamedTuple):
    """What a community has at hand."""

    proposals: dict[str, int]
    """How many submitted ones of the cycle are in each state."""
    roll: int
    projects: int
    """Not ended, of any year."""
    matters: int
    """Not answered yet, or the answer not confirmed."""
    running_year: int = 0
    """The newest year with a project under way; 0 if there is none."""
    project_year: int = 0
    """The newest year with any project; 0 if there is none."""


def at_hand(cycle_id: int, place_id: int) -> AtHand:
    """All of it: one statement."""
    found = {row[0]: row[1] for row in db.session.execute(*_at_hand(cycle_id, place_id))}
    names = ("roll", "projects", "matters", "running_year", "project_year")
    others = [found.pop(f".{name}", 0) or 0 for name in names]
    return AtHand(found, *others)


@built_once
def _at_hand(cycle_id: int, place_id: int) -> CompoundSelect[Any]:
    here = SubjectRow.place_id == place_id
    roll = select(literal(".roll"), func.count()).where(
        RollEntry.place_id == place_id, RollEntry.removed_at.is_(None)
    )
    projects = select(literal(".projects"), func.count(Project.id)).join(
        SubjectRow, SubjectRow.id == Project.id
    )
    matters = select(literal(".matters"), func.count(Matter.id)).join(SubjectRow, SubjectRow.id == Matter.id)
    running = Project.state.not_in(PROJECT.finals)

    def select_year(name: str) -> Select[str, int]:
        query = select(literal(name), func.max(Cycle.year)).select_from(SubjectRow)
        query = query.join(Project, Project.id == SubjectRow.id).join(Cycle, Cycle.id == SubjectRow.cycle_id)
        return query.where(here, SubjectRow.kind == Project.KIND)

    return union_all(
        select_counts(cycle_id),
        roll,
        projects.where(here, SubjectRow.kind == Project.KIND, running),
        matters.where(here, SubjectRow.kind == Matter.KIND, Matter.state.in_(HOLDING)),
        select_year(".running_year").where(running),
        select_year(".project_year"),
    )


def by_state(cycle_id: int) -> dict[str, int]:
    """How many submitted proposals of a cycle are in each state."""
    return {row[0]: row[1] for row in db.session.execute(*_by_state(cycle_id))}


_by_state = built_once(select_counts)


def counts(cycle_id: int, place_id: int) -> tuple[dict[str, int], int]:
    """How many submitted proposals of a cycle are in each state, and the size of the roll: one statement."""
    found = at_hand(cycle_id, place_id)
    return found.proposals, found.roll


def ready(check: Callable[[], bool]) -> bool:
    """Whether the application's own check passes; a database that does not answer is not ready."""
    try:
        return check()
    except SQLAlchemyError:
        db.session.rollback()
        return False


def unready(check: Callable[[], str]) -> str:
    """Why people cannot be served, as the application's own check says; empty when they can."""
    why = "the database does not answer"

    def fine() -> bool:
        nonlocal why
        why = check()
        return not why

    return "" if ready(fine) else why
