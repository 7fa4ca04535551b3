"""Commands that plan, approve, open, postpone and end a cycle (C1–C3)."""

from __future__ import annotations

import hashlib
from datetime import datetime, timedelta

from sqlalchemy import delete

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.places.models import Place
from micro_projects.cycles import hookspecs, queries, rules, schedule
from micro_projects.cycles.models import Cycle, Phase
from micro_projects.cycles.rules import MACHINE
from micro_projects.cycles.ruleset import validation
from micro_projects.cycles.ruleset.definition import LABELS, Ruleset
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.batch import make_slug
from micro_projects.kernel.refusal import require
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE

Dates = dict[str, tuple[datetime, datetime | None]]
"""Phase name -> (earliest start, end). Only the proposing phase has an end."""


def require_valid_plan(
    place: Place, year: int, pack: Ruleset, dates: Dates, now: datetime, *, batch: int = 1
) -> None:
    existing = queries.find(place.code, make_slug(year, batch))
    if existing is not None and existing.state != "dropped":
        require(queries.is_setup_plan(place, existing), rules.CYCLE_EXISTS)
        require(not hookspecs.check_on_agenda(existing.id), rules.ON_AGENDA)
    if batch > 1:
        approved = get_latest_batch(place, year, now).pack
        for name in rules.YEAR_RULES:
            require(
                getattr(pack, name) == getattr(approved, name), rules.YEAR_RULE_CHANGED, what=LABELS[name]
            )
        states = {cycle.state for cycle in queries.list_batches(place.id, year)}
        require(states.isdisjoint(("planned", "moved")), rules.BATCH_PLANNED)
    proposing_end = dates["proposing"][1]
    order = [
        dates["proposing"][0],
        proposing_end,
        *(dates[phase][0] for phase in ("deliberating", "voting", "executing")),
    ]
    require(all(order) and rules.in_order([moment for moment in order if moment]), rules.WRONG_PHASES)
    require(proposing_end and proposing_end > now, rules.WINDOW_PAST)
    faults = validation.faults(pack)
    require(not faults, validation.WRONG_PACK, what=LABELS[faults[0].rule] if faults else "")


def plan(
    by: Actor, place: Place, year: int, pack: Ruleset, dates: Dates, now: datetime, *, batch: int = 1
) -> Cycle:
    """Create and return a planned cycle with its rules and phase dates, ready for the council's motion (C1).

    A cycle of that year which the council rejected is reused and submitted again; so is the wizard's plan.
    """
    permit(by, "cycle.plan", place.id, place.path)
    require_valid_plan(place, year, pack, dates, now, batch=batch)
    return save_plan(by, place, year, batch, pack.frozen().decode(), dates, now)


def get_latest_batch(place: Place, year: int, now: datetime) -> Cycle:
    """Return the year's latest opened batch. Raises `Refused` if no further batch can follow it."""
    opened = [cycle for cycle in queries.list_batches(place.id, year) if cycle.pack_hash]
    require(opened, rules.NO_FIRST_BATCH)
    require(not queries.is_year_over(opened[-1], now), rules.YEAR_OVER, year=year)
    return opened[-1]


def save_plan(
    by: Actor, place: Place, year: int, batch: int, pack_json: str, dates: Dates, now: datetime
) -> Cycle:
    """Store a planned cycle. The caller has checked the permission and the plan."""
    existing = queries.find(place.code, make_slug(year, batch))
    if existing is not None:
        if existing.state == "planned":
            audit_trail.write_audit_entry(by, "cycle.plan", existing.ref, now, year=year)
        else:
            audit_trail.apply_transition(existing, MACHINE, "replan", by=by, at=now, year=year)
        existing.pack_json = pack_json
        db.session.execute(delete(Phase).where(Phase.cycle_id == existing.id))
        _insert_phases(existing, dates)
        return existing
    subject = audit_trail.new_subject("cycle", f"{place.code}-{make_slug(year, batch)}", place.id, place.path)
    cycle = Cycle(
        id=subject.id,
        subject=subject,
        year=year,
        batch=batch,
        pack_json=pack_json,
        pack_hash=None,
        state=MACHINE.start,
        state_since=now,
    )
    db.session.add(cycle)
    db.session.flush()
    subject.cycle_id = cycle.id  # the cycle row must exist first
    _insert_phases(cycle, dates)
    audit_trail.write_audit_entry(by, "cycle.plan", cycle.ref, now, year=year)
    return cycle


def _insert_phases(cycle: Cycle, dates: Dates) -> None:
    db.session.add_all(
        Phase(cycle_id=cycle.id, name=name, starts_at=starts, ends_at=ends)
        for name, (starts, ends) in dates.items()
    )
    db.session.flush()


def apply_council_decision(cycle_id: int, carried: bool, by: Actor, now: datetime) -> None:
    """Approve or drop a planned cycle according to the result of the council's motion (C1)."""
    cycle = queries.by_id(cycle_id)
    audit_trail.apply_transition(cycle, MACHINE, "carry" if carried else "drop", by=by, at=now)


def open_cycle(by: Actor, cycle: Cycle, now: datetime) -> None:
    """Open a cycle that the council approved: freeze and hash its rules and emit `cycle_opened` (C1)."""
    permit(by, "cycle.open", cycle.place_id, cycle.path)
    require(not queries.is_plan_expired(cycle, now), rules.YEAR_OVER, year=cycle.year)
    audit_trail.apply_transition(cycle, MACHINE, "open", by=by, at=now)
    start_cycle(by, cycle, now)


def start_cycle(by: Actor, cycle: Cycle, now: datetime) -> None:
    """Freeze the rules of a cycle that has just been opened, and announce it with the dates that it can keep."""
    cycle.pack_hash = hashlib.sha256(cycle.pack_json.encode()).digest()
    db.session.flush()
    effective_at = schedule.find_effective_time(cycle, now)
    _shift_phases(
        by, cycle, schedule.count_opening_delay(queries.phases(cycle.id)["proposing"], effective_at), now
    )
    hookspecs.cycle_opened.emit(cycle, by, now)


def postpone(by: Actor, cycle: Cycle, begins: datetime, now: datetime) -> None:
    """Shift all phases alike so that proposing starts on the day of `begins`, if that is later."""
    permit(by, "cycle.postpone", cycle.place_id, cycle.path)
    _shift_phases(
        by, cycle, rules.days_late(queries.phases(cycle.id)["proposing"].starts_at, begins, ZONE), now
    )


def _shift_phases(by: Actor, cycle: Cycle, days: int, now: datetime) -> None:
    if not days:
        return
    for phase in queries.phases(cycle.id).values():
        phase.starts_at += timedelta(days=days)
        phase.ends_at = phase.ends_at and phase.ends_at + timedelta(days=days)
    audit_trail.write_audit_entry(by, "cycle.postpone", cycle.ref, now, days=days)
    hookspecs.cycle_postponed.emit(cycle, days, now)


def end_cycle(by: Actor, cycle: Cycle, now: datetime) -> None:
    """End the cycle (C3). Raises `Refused` if any of its proposals or projects is not final."""
    permit(by, "cycle.end", cycle.place_id, cycle.path)
    require(not any(hookspecs.check_cycle_unfinished.emit(cycle.id)), rules.NOT_FINISHED)
    audit_trail.apply_transition(cycle, MACHINE, "end", by=by, at=now)
    hookspecs.cycle_ended.emit(cycle, by, now)
