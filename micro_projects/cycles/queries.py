"""Queries for cycles, their phases and their rules."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime
from typing import NamedTuple

from sqlalchemy import (
    ColumnElement,
    Executable,
    ScalarSelect,
    Select,
    SQLColumnExpression,
    and_,
    case,
    exists,
    false,
    or_,
    select,
)

from micro_projects.community.audit_trail.models import IsSubject, SubjectRow
from micro_projects.community.audit_trail.time_placeholders import Moment
from micro_projects.community.people.models import Person, RoleHolding
from micro_projects.community.people.queries import list_ancestor_paths
from micro_projects.community.people.rules import WARNED
from micro_projects.community.places.models import Place
from micro_projects.cycles.hookspecs import check_year_closed
from micro_projects.cycles.models import Cycle, Phase
from micro_projects.cycles.rules import NEEDED, NO_CYCLE
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.db.expressions import in_or_below
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.extensions import db
from micro_projects.kernel.batch import Slug, parse_slug, slug_to_ordinal
from micro_projects.kernel.refusal import require_found
from micro_projects.web.formatting import ZONE


def cycle(community: str, year: Slug) -> Cycle:
    return require_found(find(community, year), NO_CYCLE)


def find(community: str, year: Slug) -> Cycle | None:
    return db.session.scalars(*_select_by_code(f"{community}-{year}")).first()


@built_once
def _select_by_code(code: str) -> Select[Cycle]:
    query = select(Cycle).join(SubjectRow, SubjectRow.id == Cycle.id)
    return query.where(SubjectRow.kind == "cycle", SubjectRow.code == code).limit(1)


def by_id(cycle_id: int) -> Cycle:
    return db.session.get_one(Cycle, cycle_id)


def of_place(place_id: int) -> Sequence[Cycle]:
    return db.session.scalars(*_select_newest_first(place_id)).all()


@built_once
def _select_newest_first(place_id: int) -> Select[Cycle]:
    return _select_cycles(place_id).order_by(Cycle.ordinal.desc())


def list_batches(place_id: int, year: int) -> Sequence[Cycle]:
    """Return the batches of a community's year in order, whatever their state."""
    return db.session.scalars(_select_cycles(place_id).where(Cycle.year == year).order_by(Cycle.batch)).all()


def is_year_over(cycle: Cycle, now: datetime) -> bool:
    """Return whether the cycle's year can have no further batch: it is past, or its accounts are closed."""
    return now.astimezone(ZONE).year > cycle.year or (cycle.state == "ended" and check_year_closed(cycle.id))


def is_plan_expired(cycle: Cycle, now: datetime) -> bool:
    """Return whether this is a further batch that was not opened before its year ended."""
    return cycle.pack_hash is None and cycle.batch > 1 and is_year_over(cycle, now)


def is_setup_plan(place: Place, cycle: Cycle) -> bool:
    """Return whether this is the plan that the setup wizard prepared, which can be edited until it is adopted."""
    return bool(place.preset) and cycle.state == "planned" and find_in_force(place.id) is None


def get_next_batch_number(place_id: int, year: int) -> int:
    """Return the number of the year's next batch. The number of a batch that the council rejected is reused."""
    return 1 + max(
        (candidate.batch for candidate in list_batches(place_id, year) if candidate.state != "dropped"),
        default=0,
    )


def select_year_ids(cycle_id: int | SQLColumnExpression[int]) -> Select[int]:
    """Build the query for the ids of all batches that share a cycle's budget, its own included."""
    own_batch = get_alias(Cycle, "own batch")
    own_subject = get_alias(SubjectRow, "own batch")
    other_batch = get_alias(Cycle, "any batch")
    subject = get_alias(SubjectRow, "any batch")
    return (
        select(other_batch.id)
        .select_from(own_batch)
        .join(own_subject, own_subject.id == own_batch.id)
        .join(subject, (subject.place_id == own_subject.place_id) & (subject.kind == Cycle.KIND))
        .join(other_batch, (other_batch.id == subject.id) & (other_batch.year == own_batch.year))
        .where(own_batch.id == cycle_id)
        .correlate_except(own_batch, own_subject, other_batch, subject)
    )


def newest(place_id: int) -> Cycle | None:
    return db.session.scalar(_select_cycles(place_id).order_by(Cycle.ordinal.desc()).limit(1))


def current(place_id: int) -> Cycle | None:
    """Return a community's open cycle, or else its newest; None if it has none."""
    query = _select_cycles(place_id).order_by((Cycle.state == "open").desc(), Cycle.ordinal.desc())
    return db.session.scalar(query.limit(1))


def find_paying_cycle(place_id: int, year: int) -> Cycle | None:
    """Choose whose reserve pays in `year`: prefer open cycles, then those not later, then the newest."""
    return db.session.scalar(select_paying(place_id, year))


def select_paying(place_id: int, year: int) -> Select[Cycle]:
    """Build the query for the cycle whose reserve pays in `year` (see `find_paying_cycle`)."""
    ordering = ((Cycle.state == "open").desc(), Cycle.year > year, Cycle.ordinal.desc())
    return _select_cycles(place_id).order_by(*ordering).limit(1)


def find_for_new_proposal(place_id: int, now: datetime) -> Cycle | None:
    """Return the open cycle that accepts proposals, else the current one; an unopened one comes last."""
    query = _select_cycles(place_id).join(Phase, (Phase.cycle_id == Cycle.id) & (Phase.name == "proposing"))
    query = query.order_by(
        Cycle.pack_hash.is_(None),
        (Cycle.state == "open").desc(),
        is_phase_running(now).desc(),
        Cycle.ordinal.desc(),
    )
    return db.session.scalar(query.limit(1))


def is_phase_running(now: datetime) -> ColumnElement[bool]:
    """Return the SQL condition that a phase is in progress.

    This covers phases with an end date, which only proposing has.
    """
    return (Phase.starts_at <= now) & (Phase.ends_at > now)


def find_in_force(place_id: int) -> Cycle | None:
    """Return the open or last opened cycle; the council votes on planned ones under existing rules."""
    return db.session.scalars(*_select_in_force(place_id)).first()


def before(place_id: int | ScalarSelect[int], year: Slug) -> Cycle | None:
    """Return the community's latest opened cycle before this year or batch, or None."""
    if isinstance(place_id, int):
        return db.session.scalars(*_select_last_before_cached(place_id, slug_to_ordinal(year))).first()
    return db.session.scalar(_select_last_before(place_id, slug_to_ordinal(year)))


def _select_last_before(place_id: int | ScalarSelect[int], ordinal: int) -> Select[Cycle]:
    query = _select_cycles(place_id).where(Cycle.pack_hash.is_not(None), Cycle.ordinal < ordinal)
    return query.order_by(Cycle.ordinal.desc()).limit(1)


_select_last_before_cached = built_once(_select_last_before)


def before_code(code: str) -> Cycle | None:
    """Return the latest opened cycle preceding the cycle with this code, or None."""
    subject = get_alias(SubjectRow, "own")
    community = select(subject.place_id).where(subject.kind == "cycle", subject.code == code)
    year = parse_slug(code.rpartition("-")[2])
    return before(community.scalar_subquery(), year) if year else None


def _select_cycles(place_id: int | ScalarSelect[int]) -> Select[Cycle]:
    query = select(Cycle).join(SubjectRow, SubjectRow.id == Cycle.id)
    return query.where(SubjectRow.place_id == place_id, SubjectRow.kind == Cycle.KIND)


@built_once
def _select_in_force(place_id: int) -> Select[Cycle]:
    """Build the query for the community's open cycle, or else the last one opened."""
    query = _select_cycles(place_id).where(Cycle.pack_hash.is_not(None))
    return query.order_by((Cycle.state == "open").desc(), Cycle.ordinal.desc()).limit(1)


def ruleset_of(place_id: int) -> Ruleset:
    """Return the rules in force in a community, or the default rules before its first cycle opens."""
    cycle = find_in_force(place_id)
    return cycle.pack if cycle else Ruleset()


def ruleset_for(subject: IsSubject) -> Ruleset:
    """Return the rules of the subject's own cycle if it has been opened, otherwise the community's current rules."""
    own_cycle = by_id(subject.cycle_id) if subject.cycle_id is not None else None
    return (
        own_cycle.pack
        if own_cycle is not None and own_cycle.pack_hash is not None
        else ruleset_of(subject.place_id)
    )


def of_subjects(ids: Sequence[int]) -> dict[int, Cycle]:
    """Return each subject's cycle by subject id, omitting subjects without an opened cycle."""
    return {row[0]: row[1] for row in db.session.execute(*_select_for_subjects(ids))} if ids else {}


@built_once
def _select_for_subjects(ids: Sequence[int]) -> Executable:
    query = select(SubjectRow.id, Cycle).select_from(SubjectRow).join(Cycle, Cycle.id == SubjectRow.cycle_id)
    return query.where(SubjectRow.id.in_(ids), Cycle.pack_hash.is_not(None))


def list_communities_without_cycle(place_ids: Sequence[int], year: int = 9999) -> Sequence[Place]:
    """Return those of the communities with no plan and no batch of `year` or later; without `year`, no open one."""
    return db.session.scalars(
        *_select_communities_without_cycle(place_ids, year, any_year=year == 9999)
    ).all()


@built_once
def _select_communities_without_cycle(place_ids: Sequence[int], year: int, *, any_year: bool) -> Executable:
    has_cycle = exists().where(
        SubjectRow.id == Cycle.id,
        SubjectRow.place_id == Place.id,
        ((Cycle.state == "open") if any_year else false())
        | (Cycle.state.in_(("planned", "moved")) & (Cycle.batch == 1))
        | ((Cycle.state != "dropped") & (Cycle.year >= year)),
    )
    query = select(Place).where(Place.id.in_(place_ids), Place.level == "community", ~has_cycle)
    return query.order_by(Place.code)


def past_proposing(now: datetime, waits: Sequence[ColumnElement[bool]]) -> Sequence[tuple[int, datetime]]:
    """Return (id, end of proposing) for open cycles that match none of the SQL conditions `waits`."""
    return [(row[0], row[1]) for row in db.session.execute(select_past_proposing(now, waits)) if row[1]]


def select_past_proposing(now: Moment, waits: Sequence[ColumnElement[bool]]) -> Select[int, datetime | None]:
    """Select (id, end of proposing) for open cycles that match none of the SQL conditions `waits`."""
    return (
        select(Cycle.id, Phase.ends_at)
        .join(Phase, (Phase.cycle_id == Cycle.id) & (Phase.name == "proposing"))
        .where(Cycle.state == "open", Phase.ends_at <= now, *(~wait for wait in waits))
        .order_by(Cycle.id)
    )


def phases(cycle_id: int) -> dict[str, Phase]:
    return {row.name: row for row in db.session.scalars(*_select_phases(cycle_id))}


@built_once
def _select_phases(cycle_id: int) -> Select[Phase]:
    return select(Phase).where(Phase.cycle_id == cycle_id).order_by(Phase.starts_at)


class StaffTerm(NamedTuple):
    """An area with one current or upcoming term of office in it; `role` is None if it has no such term."""

    path: str
    code: str
    name: str
    has_cycle: bool
    role: str | None
    from_on: date | None
    """None if the term has already begun."""
    until_on: date | None
    """None if the term does not end soon."""
    speaker_id: int | None
    """The person's id, for contractor representatives only: other holders of that role cannot replace them."""
    speaker: str | None


def list_staff_terms(paths: Sequence[str], today: date) -> list[StaffTerm]:
    """Return the current and upcoming terms of required roles in, above and below these areas, in one query.

    Includes administrators, and contractor representatives with a term that ends soon.
    """
    upper = sorted({ancestor for path in paths for ancestor in list_ancestor_paths(path)})
    return [
        StaffTerm(*row)
        for row in db.session.execute(*_select_staff_terms(paths, upper, today, today + WARNED))
    ]


@built_once
def _select_staff_terms(below: Sequence[str], upper: Sequence[str], today: date, soon: date) -> Executable:
    """Build the query listing areas with their staff terms of office active between `today` and `soon`, as
    `StaffTerm` rows. It covers the areas at or under the paths `below` and those listed in `upper`.
    """
    has_cycle = exists().where(SubjectRow.place_id == Place.id, SubjectRow.kind == Cycle.KIND)
    term = RoleHolding
    other = get_alias(RoleHolding, "ending")
    ending = select(other.person_id).where(other.until_on > today, other.until_on <= soon)
    is_representative = term.role == "contractor"
    held = and_(
        term.place_id == Place.id,
        term.role.in_((*NEEDED, "admin", "contractor")),
        or_(~is_representative, term.person_id.in_(ending)),
        term.from_on <= soon,
        or_(term.until_on.is_(None), and_(term.until_on > today, term.until_on > term.from_on)),
    )
    days = case((term.from_on > today, term.from_on)), case((term.until_on <= soon, term.until_on))
    return (
        select(Place.path, Place.code, Place.name, has_cycle, term.role, *days, Person.id, Person.public_name)
        .select_from(Place)
        .outerjoin(term, held)
        .outerjoin(Person, and_(is_representative, Person.id == term.person_id))
        .where(Place.level != "grid", or_(in_or_below(Place.path, below), Place.path.in_(upper)))
        .distinct()
        .order_by(Place.path, Person.id)
    )
