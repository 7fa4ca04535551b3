"""Queries that compute indicators per community and year, in a fixed number of statements."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from datetime import date, datetime
from functools import lru_cache
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Executable, ScalarSelect, Select, and_, case, func, select
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import IsSubject, SubjectRow
from micro_projects.community.people.models import RollEntry
from micro_projects.community.places.models import Place
from micro_projects.cycles.models import Cycle
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.objections.models import Objection
from micro_projects.execution.money.funds.statement.total_queries import load_totals
from micro_projects.execution.money.funds.statement.totals import Totals
from micro_projects.execution.project.evaluation_models import Evaluation
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.neighbourhood.duty_lists.models import ServiceRating
from micro_projects.neighbourhood.indicators import timeliness
from micro_projects.neighbourhood.indicators.models import TurnoutCell
from micro_projects.neighbourhood.indicators.rules import Cell, Figures, drop_small_samples
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.neighbourhood.service_requests.queries import is_not_hidden
from micro_projects.proposals.listing.queries import IS_URGENT_ORDER
from micro_projects.proposals.proposal.machine import MACHINE as PROPOSAL
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.real_days import FIRST_ENTERED_AT
from micro_projects.voting.rounds.households import channel_of, match_round_community
from micro_projects.voting.rounds.models import Round, RoundVoter
from micro_projects.web.context import now
from micro_projects.web.formatting import ZONE

YEARS = range(2020, 2100)
"""The years whose start times are bound into the query."""

_PER_YEAR = ("matters_solved", "of_matters_solved", "services", "of_services")
"""Counts that already cover the whole year, whichever batch they are read with."""
DECIDED = frozenset(PROPOSAL.finals) - {"withdrawn", "merged", "ratified", "not_ratified"}
ACCEPTED = ("accepted", "settling", "settled", "evaluating", "closed", "closed_with_reservations")
"""Project states that count as in use. Earlier releases kept `in_use_on` after an acceptance was overturned."""


class YearFigures(NamedTuple):
    code: str
    name: str
    name_en: str
    year: int
    figures: Figures


def of_years(*conditions: ColumnElement[bool]) -> Sequence[YearFigures]:
    """Return the indicators matching `conditions`, by code, newest year first, in five queries."""
    return _build_year_figures(db.session.execute(_select_indicators(YEARS, *conditions)).all())


def of_year(year: int, also_before: str = "") -> Sequence[YearFigures]:
    """Return all communities' indicators for `year`.

    Also return the previous year's indicators for the community coded `also_before`.
    """
    return _build_year_figures(db.session.execute(*_select_year_indicators(also_before, year=year)).all())


@built_once
def _select_year_indicators(code: str, *, year: int) -> Executable:
    """Select all communities' indicators for `year`.

    Add the year before for `code`. Only adjacent years are bound, as each adds a dozen parameters.
    """
    nearby_years = range(year - 1, year + 2) if year in YEARS else YEARS
    return _select_indicators(
        nearby_years, (Cycle.year == year) | ((Cycle.year == year - 1) & (Place.code == code))
    )


def _select_indicators(years_: range, *conditions: ColumnElement[bool]) -> Executable:
    """Build the query for performance indicator counts, one row per cycle matching `conditions`.

    Selects cycle id, community code, both names, year and the counts; `years_` are the years whose date ranges are
    bound.
    """
    return (
        select(
            Cycle.id,
            Place.code,
            Place.name,
            Place.name_en,
            Cycle.year,
            *_build_count_subqueries(years_).values(),
        )
        .join(_CYCLE_SUBJECT, _CYCLE_SUBJECT.id == Cycle.id)
        .join(Place, Place.id == _CYCLE_SUBJECT.place_id)
        .where(Cycle.pack_hash.is_not(None), *conditions)
        .order_by(Place.code, Cycle.year.desc())
    )


def _build_year_figures(rows: Sequence[Any]) -> Sequence[YearFigures]:
    ids = [row[0] for row in rows]
    at = now()
    days = _load_days_to_use(ids)
    totals = load_totals(ids)
    postings = timeliness.check_postings(ids, at)
    milestones = timeliness.check_milestones(ids, at)
    sums: defaultdict[tuple[str, str, str, int], dict[str, int]] = defaultdict(dict)
    durations: defaultdict[tuple[str, str, str, int], list[int]] = defaultdict(list)
    for cycle_id, code, name, name_en, year, *values in rows:
        counts = dict(zip(_build_count_subqueries(YEARS), (int(value or 0) for value in values), strict=True))
        counts |= _name_totals(totals[cycle_id])
        for share, checked in (("notices_in_time", postings), ("milestones_in_time", milestones)):
            counts |= {share: sum(checked[cycle_id]), f"of_{share}": len(checked[cycle_id])}
        key = (code, name, name_en, year)
        for figure, count in counts.items():  # add up the year's batches
            sums[key][figure] = count + (0 if figure in _PER_YEAR else sums[key].get(figure, 0))
        durations[key].extend(days.get(cycle_id, []))
    return [
        YearFigures(*key, Figures(drop_small_samples(counts), durations[key])) for key, counts in sums.items()
    ]


def _name_totals(totals: Totals) -> dict[str, int]:
    """Return a budget cycle's financial totals in fen, keyed by performance indicator code."""
    amounts = {
        "granted": totals.public - totals.from_batches,
        "contributed": totals.contributed + totals.donated,
        "total": totals.total - totals.from_batches,
        "unallocated": totals.unallocated,
        "committed": totals.committed,
        "paid": totals.paid,
        "retention": totals.retention,
        "finished": totals.finished,
        "unspent": totals.unspent,
        "returned": totals.returned + totals.carried,
        "refunded": totals.refunded,
    }
    return {code: amount.fen for code, amount in amounts.items()}


def of_place(place_id: int) -> ColumnElement[bool]:
    return _CYCLE_SUBJECT.place_id == place_id


def years() -> Sequence[int]:
    query = select(Cycle.year).where(Cycle.pack_hash.is_not(None)).distinct().order_by(Cycle.year.desc())
    return db.session.scalars(query).all()


_CYCLE_SUBJECT = get_alias(SubjectRow, "of the cycle at hand")
"""The subject row of the cycle being counted."""


@lru_cache(maxsize=4)
def _build_count_subqueries(years_: range) -> dict[str, ScalarSelect[Any]]:
    """Return subqueries correlated to the cycle, by indicator code (`of_<code>` for a denominator)."""
    decided = and_(Notice.cycle_id == Cycle.id, Objection.state.in_(("upheld", "settled")))
    ordered = select(Proposal.id).where(Proposal.id == Project.proposal_id, IS_URGENT_ORDER)
    later = aliased(Proposal)
    carried = select(later.id).where(later.carried_from_id == Proposal.id).correlate(Proposal).exists()
    judged = and_(Evaluation.number == 1, Evaluation.solved.is_not(None))
    reported = and_(
        _is_in_cycle_year(ServiceRequest.reported_at, years_),
        ServiceRequest.joined_id.is_(None),
        is_not_hidden(),
    )
    rated = _is_latest_rating(years_)
    voted = (
        select(func.max(Round.id)).join(SubjectRow, SubjectRow.id == Round.id).where(Round.state != "void")
    )
    newest = voted.where(SubjectRow.cycle_id == Cycle.id, SubjectRow.kind == Round.KIND).correlate(Cycle)
    is_overall_cell = and_(TurnoutCell.round_id == newest.scalar_subquery(), TurnoutCell.part == "all")
    return {
        "turnout": _to_cycle_subquery(select(TurnoutCell.voted).where(is_overall_cell)),
        "of_turnout": _to_cycle_subquery(select(TurnoutCell.on_roll).where(is_overall_cell)),
        "approved": _count_in_cycle(Project, ~ordered.correlate(Project).exists()),
        "of_approved": _count_in_cycle(
            Proposal, Proposal.number.is_not(None), Proposal.state.in_(DECIDED), ~carried
        ),
        # An equality test would scan all upheld objections for each cycle.
        "objections_upheld": _to_cycle_subquery(
            _select_objection_count().where(decided, Objection.state != "settled")
        ),
        "of_objections_upheld": _to_cycle_subquery(_select_objection_count().where(decided)),
        "matters_solved": _count_in_place(
            ServiceRequest, reported, ServiceRequest.state.in_(("solved", "closed"))
        ),
        "of_matters_solved": _count_in_place(ServiceRequest, reported),
        "services": _count_in_place(ServiceRating, rated, ServiceRating.word == "good"),
        "of_services": _count_in_place(ServiceRating, rated),
        "solved": _count_in_projects(Evaluation, judged, Evaluation.solved.is_(True)),
        "of_solved": _count_in_projects(Evaluation, judged),
    }


def _to_cycle_subquery(query: Select[Any]) -> ScalarSelect[Any]:
    return query.correlate(Cycle).scalar_subquery()


def _select_objection_count() -> Select[int]:
    return select(func.count(Objection.id)).join(Notice, Notice.id == Objection.notice_id)


def _count_in_cycle(model: Any, *where: ColumnElement[bool]) -> ScalarSelect[Any]:
    query = select(func.count(model.id)).join(SubjectRow, SubjectRow.id == model.id)
    return _to_cycle_subquery(
        query.where(SubjectRow.cycle_id == Cycle.id, SubjectRow.kind == model.KIND, *where)
    )


def _count_in_projects(model: Any, *where: ColumnElement[bool]) -> ScalarSelect[Any]:
    query = select(func.count(model.id)).join(SubjectRow, SubjectRow.id == model.project_id)
    return _to_cycle_subquery(
        query.where(SubjectRow.cycle_id == Cycle.id, SubjectRow.kind == "project", *where)
    )


def _count_in_place(model: Any, *where: ColumnElement[bool]) -> ScalarSelect[Any]:
    query = select(func.count(model.id))
    place_model = model
    if issubclass(model, IsSubject):
        query = query.join(SubjectRow, SubjectRow.id == model.id).where(SubjectRow.kind == model.KIND)
        place_model = SubjectRow
    return (
        query.where(place_model.place_id == _CYCLE_SUBJECT.place_id, *where)
        .correlate(Cycle, _CYCLE_SUBJECT)
        .scalar_subquery()
    )


def _is_latest_rating(years_: range) -> ColumnElement[bool]:
    """Build the SQL condition that a rating is its author's latest for that service in the cycle's year."""
    later = aliased(ServiceRating)
    same = and_(later.code == ServiceRating.code, later.person_id == ServiceRating.person_id)
    newer = select(later.id).where(same, later.id > ServiceRating.id, _is_in_cycle_year(later.at, years_))
    return and_(_is_in_cycle_year(ServiceRating.at, years_), ~newer.correlate(ServiceRating, Cycle).exists())


def _is_in_cycle_year(at: Any, years_: range) -> ColumnElement[bool]:
    first = {year: datetime(year, 1, 1, tzinfo=ZONE) for year in years_}
    following = {year: first[year + 1] for year in years_[:-1]}
    return and_(at >= case(first, value=Cycle.year), at < case(following, value=Cycle.year))


def _load_days_to_use(cycle_ids: Sequence[int]) -> dict[int, list[int]]:
    """Return, by cycle id, the days from submission to first use of each project."""
    days_by_cycle: dict[int, list[int]] = {}
    rows: Any = db.session.execute(*_select_days(cycle_ids))
    for cycle_id, handed_in_on, entered_at, in_use_on in rows:
        proposed_on = handed_in_on or entered_at.astimezone(ZONE).date()
        days_by_cycle.setdefault(cycle_id, []).append((in_use_on - proposed_on).days)
    return days_by_cycle


@built_once
def _select_days(cycle_ids: Sequence[int]) -> Select[int | None, date | None, datetime | None, date | None]:
    """Build the query for the cycle id, proposal's day and entry, and first day of use of each accepted project."""
    return (
        select(SubjectRow.cycle_id, Proposal.handed_in_on, FIRST_ENTERED_AT, Project.in_use_on)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .join(Proposal, Proposal.id == Project.proposal_id)
        .where(
            SubjectRow.cycle_id.in_(cycle_ids),
            Project.in_use_on.is_not(None),
            Project.state.in_(ACCEPTED),
            Proposal.submitted_at.is_not(None),
            ~IS_URGENT_ORDER,
        )
        .order_by(Project.id)
    )


# Turnout


class TurnoutRow(NamedTuple):
    """One row of a turnout table; `voted` is None if suppressed for privacy."""

    part: str
    key: str
    grid: str | None
    on_roll: int
    voted: int | None


def cells(place_code: str, year: int) -> Sequence[TurnoutRow]:
    """Return the turnout by grid and age band of a community's latest round in `year`."""
    return [TurnoutRow(*row) for row in db.session.execute(*_select_turnout_cells(f"{place_code}-{year}"))]


@built_once
def _select_turnout_cells(code: str) -> Executable:
    """Select (breakdown, key, grid name, eligible voters, votes) for the cycle's latest valid round."""
    newest = select(func.max(Round.id)).join(SubjectRow, SubjectRow.id == Round.id)
    cycle = aliased(SubjectRow)
    newest = newest.join(cycle, cycle.id == SubjectRow.cycle_id)
    newest = newest.where(cycle.kind == "cycle", cycle.code == code, Round.state != "void")
    return (
        select(TurnoutCell.part, TurnoutCell.key, Place.name, TurnoutCell.on_roll, TurnoutCell.voted)
        .outerjoin(Place, and_(Place.code == TurnoutCell.key, TurnoutCell.part == "grid"))
        .where(TurnoutCell.round_id == newest.scalar_subquery(), TurnoutCell.part != "all")
        .order_by(TurnoutCell.part, TurnoutCell.key == "", TurnoutCell.key)
    )


def uncounted() -> Sequence[tuple[int, datetime]]:
    """Return (round id, closing time) for finished rounds with no stored turnout."""
    counted = select(TurnoutCell.round_id).where(TurnoutCell.round_id == Round.id).exists()
    query = (
        select(Round.id, Round.closes_at)
        .where(Round.mark_root.is_not(None), Round.state != "void", Round.imported.is_(False), ~counted)
        .order_by(Round.id)
    )
    return [(row[0], row[1]) for row in db.session.execute(query)]


def turnout(round_: Round) -> dict[str, dict[str, Cell]]:
    """Count eligible and actual voters of a round in total, by grid and (for per-resident voting) by age band."""
    channel = channel_of(RoundVoter.round_id, RoundVoter.entry_id)
    query = (
        select(Place.code, RollEntry.age_band, func.count(), func.count(channel))
        .select_from(RoundVoter)
        .join(RollEntry, RollEntry.id == RoundVoter.entry_id)
        .outerjoin(Place, Place.id == RollEntry.grid_id)
        .where(RoundVoter.round_id == round_.id, match_round_community(round_.id))
        .group_by(Place.code, RollEntry.age_band)
    )
    cells_by_part: dict[str, dict[str, Cell]] = {"all": {"": Cell(0, 0)}, "grid": {}, "age": {}}
    for grid, band, on_roll, voted in db.session.execute(query):
        parts = {"all": "", "grid": grid or ""} | ({"age": band or ""} if round_.unit == "resident" else {})
        for part, key in parts.items():
            previous = cells_by_part[part].get(key, Cell(0, 0))
            cells_by_part[part][key] = Cell(previous.on_roll + on_roll, previous.voted + voted)
    return cells_by_part
