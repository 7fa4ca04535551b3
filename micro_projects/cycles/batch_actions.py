"""Opening a year's next batch under unchanged rules (C1)."""

from __future__ import annotations

from datetime import date, datetime, timedelta

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.cycles import actions, hookspecs, queries, rules
from micro_projects.cycles.models import Cycle
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.refusal import require
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE

LONGEST_WINDOW = timedelta(days=180)


def needs_notice(previous: Cycle) -> bool:
    """Return whether the rules of the batch after this one must go on notice before it collects proposals."""
    return previous.pack.for_new_batch() != previous.pack or hookspecs.find_reusable_notice(previous) is None


def find_first_day(previous: Cycle, now: datetime) -> date:
    """Return the day on which a batch opened now starts collecting: after any notice and the previous cut-off."""
    notice_ends = (
        place_queries.due_after(now, previous.pack.notice_days["C1"]) if needs_notice(previous) else now
    )
    return max(notice_ends, queries.phases(previous.id)["proposing"].ends_at or now).astimezone(ZONE).date()


def open_next_batch(by: Actor, place: Place, year: int, cut_off: date, now: datetime) -> Cycle:
    """Open and return the year's next batch, which takes proposals until the end of `cut_off`.

    It repeats the latest batch's rules and the spacing of its phases, so the council does not vote again. Rules and
    dates still enter the public log.
    """
    permit(by, "cycle.open_batch", place.id, place.path)
    previous = actions.get_latest_batch(place, year, now)
    starts = find_first_day(previous, now)
    first = starts + rules.LEAST_LEFT
    last = starts + LONGEST_WINDOW
    require(first <= cut_off <= last, rules.WRONG_CUT_OFF, first=first.isoformat(), last=last.isoformat())

    phases = queries.phases(previous.id)
    ends = midnight(cut_off, ZONE, 1)
    assert phases["proposing"].ends_at is not None
    shift = ends - phases["proposing"].ends_at
    dates: actions.Dates = {name: (phase.starts_at + shift, None) for name, phase in phases.items()}
    dates["proposing"] = (midnight(starts, ZONE), ends)

    number = queries.get_next_batch_number(place.id, year)
    pack_json = previous.pack.for_new_batch().frozen().decode()
    cycle = actions.save_plan(by, place, year, batch=number, pack_json=pack_json, dates=dates, now=now)
    audit_trail.apply_transition(cycle, rules.MACHINE, "repeat", by=by, at=now, rules_of=previous.code)
    audit_trail.apply_transition(cycle, rules.MACHINE, "open_batch", by=by, at=now)
    actions.start_cycle(by, cycle, now)
    return cycle
