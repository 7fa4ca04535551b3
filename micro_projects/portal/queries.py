"""Queries for the front pages. The number of queries does not grow with the number of communities."""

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

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people.models import RollEntry
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles.models import Cycle, Phase
from micro_projects.cycles.stage_rules import NoticeSummary, Window
from micro_projects.db.expressions import inline_literal, starts_with
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.disclosure.extensions.queries import seems_over_after, unaccounted
from micro_projects.disclosure.extensions.uptime_models import Outage
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.disclosure.objections.models import OPEN_STATES, Objection
from micro_projects.execution.project.card_queries import FINISHED
from micro_projects.execution.project.machine import MACHINE as PROJECT
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.batch import Slug, ordinal_to_slug
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.neighbourhood.service_requests.rules import HOLDING
from micro_projects.proposals.listing.models import ProposalCount
from micro_projects.proposals.listing.queries import select_counts
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.voting.rounds.models import Round

_OVER = (*FINISHED[FINISHED.index("settled") :], "terminated")
GATES = ("C1", "D1", "D2", "D3")
RUNNING = 20
"""How many running notices a page lists."""


class Year(NamedTuple):
    """A cycle with its phases."""

    cycle: Cycle
    phases: dict[str, Window]


def newest_cycles(place_ids: Sequence[int]) -> dict[int, Year]:
    """Return each community's open cycle, or else its newest, keyed by community id."""
    return {place_id: years[0] for place_id, years in load_current_cycles(place_ids).items()}


def load_current_cycles(place_ids: Sequence[int]) -> dict[int, list[Year]]:
    """Return each community's open cycles, newest first, or else its newest alone."""
    by_place: dict[int, list[Year]] = {}
    for year in _load_cycles_with_phases(*_select_newest_cycles(place_ids)):
        by_place.setdefault(year.cycle.place_id, []).append(year)
    return by_place


@built_once
def _select_newest_cycles(place_ids: Sequence[int]) -> Select[Cycle, Phase]:
    rank = Cycle.ordinal + case((Cycle.state == "open", 10**9), else_=0)
    newest = (
        select(SubjectRow.place_id, func.max(rank).label("rank"))
        .join(Cycle, Cycle.id == SubjectRow.id)
        .where(SubjectRow.place_id.in_(place_ids), SubjectRow.kind == Cycle.KIND)
        .group_by(SubjectRow.place_id)
        .subquery()
    )
    query = _select_cycles_with_phases().where(SubjectRow.place_id.in_(place_ids))
    is_current = (newest.c.rank == rank) | (Cycle.state == "open")
    return query.join(newest, and_(newest.c.place_id == SubjectRow.place_id, is_current))


def get_open_cycle_flags() -> dict[int, bool]:
    """Return community id -> whether it has an open cycle, for communities with any cycle."""
    return {place_id: bool(is_open) for place_id, is_open in db.session.execute(*_select_open_cycle_flags())}


@built_once
def _select_open_cycle_flags() -> Select[int, int]:
    query = select(SubjectRow.place_id, func.max(case((Cycle.state == "open", 1), else_=0)))
    query = query.join(Cycle, Cycle.id == SubjectRow.id).where(SubjectRow.kind == Cycle.KIND)
    return query.group_by(SubjectRow.place_id)


def cycles_of(place_id: int) -> list[Year]:
    return _load_cycles_with_phases(*_select_community_cycles(place_id))


@built_once
def _select_community_cycles(place_id: int) -> Select[Cycle, Phase]:
    return _select_cycles_with_phases().where(SubjectRow.place_id == place_id)


def _select_cycles_with_phases() -> Select[Cycle, Phase]:
    query = select(Cycle, Phase).join(SubjectRow, SubjectRow.id == Cycle.id)
    query = query.where(SubjectRow.kind == Cycle.KIND).options(contains_eager(Cycle.subject))
    return query.join(Phase, Phase.cycle_id == Cycle.id).order_by(Cycle.ordinal.desc(), Cycle.id)


def _load_cycles_with_phases(query: Select[Cycle, Phase], params: dict[str, Any]) -> list[Year]:
    years: dict[int, Year] = {}
    for cycle, phase in db.session.execute(query, params):
        year = years.setdefault(cycle.id, Year(cycle, {}))
        year.phases[phase.name] = (phase.starts_at, phase.ends_at)
    return list(years.values())


class NoticeListItem(NamedTuple):
    notice: Notice
    posted: NoticeSummary
    leaves_standard: bool = False
    """Whether it announces a result (D3) while standard proposals of its batch are still being deliberated."""


def notices(cycle_ids: Sequence[int], path: str, now: datetime, own_path: str = "") -> list[NoticeListItem]:
    """Return, oldest first, these cycles' notices of rules, proposals, deliberation and results, plus the 20
    running notices under the area `path` that end soonest and all those of the community `own_path`.

    Each comes with its subject and objection counts.
    """
    summaries: dict[int, NoticeListItem] = {}
    for notice, outage, leaves_standard, title, *counts in db.session.execute(
        *_select_notices(cycle_ids, path, now, own_path, with_own=bool(own_path))
    ):
        _subjects, _released, _open, upheld, *_others = counts
        # Nobody is invited to object to it. A void result stays, since its round gives the batch's stage.
        is_corrected_away = notice.is_void and notice.kind not in ("C1", "D3") and not upheld
        if is_corrected_away and notice.ends_at and notice.ends_at > now:
            continue
        posted = NoticeSummary(notice.kind, notice.posted_at, notice.ends_at, *counts)
        posted = replace(
            posted,
            box_checked=notice.letter_box_at is not None or not notice.has_box,
            project_title=title or "",
        )
        if outage and not posted.passed and seems_over_after(notice, [outage], now):
            summaries[notice.id] = NoticeListItem(notice, replace(posted, days_owed=True))
        summaries.setdefault(notice.id, NoticeListItem(notice, posted, bool(leaves_standard)))
    return list(summaries.values())


@built_once
def _select_notices(
    cycle_ids: Sequence[int], path: str, now: datetime, own_path: str, *, with_own: bool
) -> Select[*tuple[Any, ...]]:
    """Build the query for these cycles' main notices and the soonest-ending running notices under the area `path`.

    Rows are the notice, any outage it has not been extended for, `leaves_standard`, its project's title, and counts of
    subjects, released subjects, open objections, upheld procedural objections, proposals on the ballot, projects
    and unsettled work.
    """
    subjects, released = (
        _select_per_notice(aggregate, NoticeSubject.notice_id)
        for aggregate in (func.count(), func.count(NoticeSubject.released_at))
    )
    objections = _select_per_notice(func.count(), Objection.notice_id).where(Objection.state.in_(OPEN_STATES))
    upheld = _select_per_notice(func.count(), Objection.notice_id).where(
        Objection.state == "upheld", Objection.subject_id.is_(None)
    )
    on_ballot = select(func.coalesce(func.max(ProposalCount.proposals), 0)).where(
        ProposalCount.cycle_id == Notice.cycle_id, ProposalCount.in_state == "on_ballot"
    )
    projects = select(func.count()).where(
        Notice.kind == "C1", SubjectRow.cycle_id == Notice.cycle_id, SubjectRow.kind == Project.KIND
    )
    unsettled = projects.where(Project.id == SubjectRow.id, Project.state.not_in(_OVER))
    selected = select(func.coalesce(func.sum(ProposalCount.proposals), 0)).where(
        Notice.kind == "C1", ProposalCount.cycle_id == Notice.cycle_id, ProposalCount.in_state == "selected"
    )
    subqueries = (subjects, released, objections, upheld, on_ballot, projects, unsettled, selected)
    *others, running_count, selected_count = (
        subquery.correlate(Notice).scalar_subquery() for subquery in subqueries
    )
    counts = (*others, running_count + selected_count)
    gates = and_(Notice.cycle_id.in_(cycle_ids), Notice.kind.in_(GATES))
    running = and_(starts_with(Notice.path, path), Notice.ends_at > now)
    soonest = select(Notice.id).where(running).order_by(Notice.ends_at, Notice.id).limit(RUNNING).subquery()
    own = (
        [select(Notice.id).where(starts_with(Notice.path, own_path), Notice.ends_at > now)]
        if with_own
        else []
    )
    # a union lets each part use its index
    notice_ids = union_all(select(Notice.id).where(gates), select(soonest.c.id), *own)
    states = ("screened_in", "deliberating", "deferred", "advanced", "on_ballot")
    undecided = select(ProposalCount.cycle_id).where(
        Notice.kind == "D3",
        ProposalCount.cycle_id == Notice.cycle_id,
        ProposalCount.in_state.in_(states),
        ProposalCount.proposals > inline_literal(0),
    )
    standard = select(Proposal.id).where(
        SubjectRow.cycle_id == Notice.cycle_id,
        SubjectRow.id == Proposal.id,
        ~Proposal.simplified,
        Proposal.state.in_(states),
    )
    # the counts spare a decided batch the scan of its proposals
    leaves_standard = case((undecided.correlate(Notice).exists(), standard.correlate(Notice).exists()))
    title = (
        select(Project.title)
        .where(
            SubjectRow.kind == Project.KIND, SubjectRow.code == Notice.owner_code, SubjectRow.id == Project.id
        )
        .correlate(Notice)
        .scalar_subquery()
    )
    query = select(Notice, Outage, leaves_standard, title, *counts).outerjoin_from(
        Notice, Outage, unaccounted()
    )
    return query.where(Notice.id.in_(notice_ids)).order_by(Notice.id)


def _select_per_notice(aggregate: Any, notice_column: Any) -> Select[int]:
    """Correlate `aggregate` by `notice_column`, so that only the listed notices are counted."""
    return select(aggregate).where(notice_column == Notice.id)


def meetings(
    path: str,
    now: datetime,
    cycle_ids: Sequence[int] | None = None,
    *,
    open_in: int = 0,
    also_open_in: Sequence[int] = (),
) -> tuple[list[CouncilSession], list[Round]]:
    """Return (upcoming or running council sessions, non-void voting rounds) under `path`, in one query.

    With `cycle_ids`, rounds are limited to those cycles plus any open round in the communities `open_in` and
    `also_open_in`.
    """
    statement = (
        _select_area_meetings(path)
        if cycle_ids is None
        else _select_cycle_meetings(path, cycle_ids, [open_in, *also_open_in])
    )
    rows: Sequence[Any] = db.session.execute(*statement).all()
    return [row[0] for row in rows if row[0] is not None], [row[1] for row in rows if row[1] is not None]


@built_once
def _select_area_meetings(path: str) -> Select[CouncilSession, Round]:
    return _select_sessions_and_rounds(path, SubjectRow.place_id.in_(place_queries.ids_below(path)))


@built_once
def _select_cycle_meetings(
    path: str, cycle_ids: Sequence[int], open_in: Sequence[int]
) -> Select[CouncilSession, Round]:
    """Select upcoming or running sessions, these cycles' rounds and the open rounds in `open_in`."""
    running = and_(SubjectRow.place_id.in_(open_in), Round.state == "open")
    return _select_sessions_and_rounds(path, SubjectRow.cycle_id.in_(cycle_ids), running)


def _select_sessions_and_rounds(
    path: str, *round_filters: ColumnElement[bool]
) -> Select[CouncilSession, Round]:
    """Select the coming or running meetings and rounds.

    Each row is (session, None) or (None, round); a round must match a `counting` condition.
    """
    live = CouncilSession.state.in_(("convened", "checking_in", "open")) & CouncilSession.announced_on.is_(
        None
    )
    round_ids = select(Round.id).join(SubjectRow, SubjectRow.id == Round.id)
    round_ids = round_ids.where(
        SubjectRow.kind == Round.KIND, Round.state != "void", Round.imported.is_(False)
    )
    # a union lets each part use its index
    rounds = (round_ids.where(condition).correlate(None) for condition in round_filters)
    subject_ids = union_all(select(CouncilSession.id).where(live).correlate(None), *rounds)
    return (
        select(CouncilSession, Round)
        .select_from(SubjectRow)
        .outerjoin(CouncilSession, CouncilSession.id == SubjectRow.id)
        .outerjoin(Round, Round.id == SubjectRow.id)
        .where(SubjectRow.id.in_(subject_ids), starts_with(SubjectRow.path, path))
        .order_by(CouncilSession.starts_at, SubjectRow.id)
        # Each row is either a session or a round; the joined subject belongs to whichever is present.
        .options(contains_eager(CouncilSession.subject), contains_eager(Round.subject))
    )


class CommunityCounts(NamedTuple):
    proposals: dict[str, int]
    """The cycle's submitted proposals, counted by state."""
    roll: int
    projects: int
    """Unfinished projects of any year."""
    matters: int
    """Service requests that are unanswered or whose answer is unconfirmed."""
    running_year: Slug = 0
    """The newest cycle with a project under way; 0 if there is none."""
    project_year: Slug = 0
    """The newest cycle with any project; 0 if there is none."""
    running_years: int = 0
    """How many cycles have a project under way."""


def load_community_counts(cycle_id: int, place_id: int) -> CommunityCounts:
    totals = {row[0]: row[1] for row in db.session.execute(*_select_community_counts(cycle_id, place_id))}
    names = ("roll", "projects", "matters", "running_year", "project_year", "running_years")
    for name in (".running_year", ".project_year"):
        totals[name] = totals[name] and ordinal_to_slug(totals[name])
    others = [totals.pop(f".{name}", 0) or 0 for name in names]
    return CommunityCounts(totals, *others)


@built_once
def _select_community_counts(cycle_id: int, place_id: int) -> CompoundSelect[*tuple[Any, ...]]:
    """Build the union query of (name, number) rows for a community page's headline figures.

    A name is a proposal state with its count in the cycle, or starts with a dot: roll size, unfinished projects,
    open service requests and project years.
    """
    in_place = SubjectRow.place_id == place_id
    roll = select(literal(".roll"), func.count()).where(
        RollEntry.place_id == place_id, RollEntry.removed_at.is_(None)
    )
    projects = select(literal(".projects"), func.count(Project.id)).join(
        SubjectRow, SubjectRow.id == Project.id
    )
    service_requests = select(literal(".matters"), func.count(ServiceRequest.id)).join(
        SubjectRow, SubjectRow.id == ServiceRequest.id
    )
    is_settled_on_paper = Project.on_paper & Project.state.in_(("settled", "evaluating"))
    running = Project.state.not_in(PROJECT.finals) & ~is_settled_on_paper
    newest = func.max(Cycle.ordinal)

    def select_years(name: str, aggregate: ColumnElement[int]) -> Select[str, int]:
        """Build the query for an aggregate of the cycle years of the community's projects, labelled `name`."""
        query = select(literal(name), aggregate).select_from(SubjectRow)
        query = query.join(Project, Project.id == SubjectRow.id).join(Cycle, Cycle.id == SubjectRow.cycle_id)
        return query.where(in_place, SubjectRow.kind == Project.KIND)

    return union_all(
        select_counts(cycle_id),
        roll,
        projects.where(in_place, SubjectRow.kind == Project.KIND, running),
        service_requests.where(
            in_place, SubjectRow.kind == ServiceRequest.KIND, ServiceRequest.state.in_(HOLDING)
        ),
        select_years(".running_year", newest).where(running),
        select_years(".project_year", newest),
        select_years(".running_years", func.count(Cycle.id.distinct())).where(running),
    )


def by_state(cycle_id: int) -> dict[str, int]:
    return {row[0]: row[1] for row in db.session.execute(*_select_counts_by_state(cycle_id))}


_select_counts_by_state = built_once(select_counts)


def counts(cycle_id: int, place_id: int) -> tuple[dict[str, int], int]:
    """Return the cycle's submitted proposals counted by state, and the size of the community's roll."""
    totals = load_community_counts(cycle_id, place_id)
    return totals.proposals, totals.roll


def ready(check: Callable[[], bool]) -> bool:
    """Return the result of a readiness check, or False if it raises a database error."""
    try:
        return check()
    except SQLAlchemyError:
        db.session.rollback()
        return False


def unready(check: Callable[[], str]) -> str:
    """Return the reason `check` gives, or an empty string if ready. Database errors become a reason."""
    reason = "the database does not answer"

    def run_check() -> bool:
        nonlocal reason
        reason = check()
        return not reason

    return "" if ready(run_check) else reason
