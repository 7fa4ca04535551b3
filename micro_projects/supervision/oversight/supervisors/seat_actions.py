"""Commands that draw, seat and replace a project's supervisors (X2)."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import nullcontext
from datetime import datetime

from micro_projects.community.inbox.actions import batch_notifications, send_notification
from micro_projects.community.places import queries as place_queries
from micro_projects.db import bulk
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log import random_draws
from micro_projects.disclosure.log.models import RandomDraw
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.execution.contractors.conflict_queries import tied_to_winner
from micro_projects.execution.project.hook_queries import list_recused_people
from micro_projects.execution.project.machine import MACHINE as PROJECT
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.refusals import NOT_RUNNING
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.supervision.oversight import notifications, queries, rules
from micro_projects.supervision.oversight.findings import review_handover
from micro_projects.supervision.oversight.machine import SEAT
from micro_projects.supervision.oversight.models import Candidate, Supervisor
from micro_projects.supervision.oversight.panel import actions as panel_actions
from micro_projects.supervision.oversight.panel import assignment
from micro_projects.supervision.oversight.panel.rules import FINISHED
from micro_projects.supervision.oversight.supervisors import seat_queries, seat_rules, seating
from micro_projects.supervision.oversight.supervisors.seat_queries import DrawnCandidate
from micro_projects.supervision.oversight.supervisors.supervision_actions import (
    build_message_params,
    url,
)
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

POPULATION = N_(
    "项目%(code)s“%(title)s”的监督员抽签名单已定：报名居民%(residents)d人，议事会成员%(council)d人，相邻社区%(neighbours)d人。"
)
SEATED = N_("项目%(code)s“%(title)s”公开抽签产生居民监督员：在任%(serving)d人，候补%(reserve)d人。")
FILLED = N_("项目%(code)s“%(title)s”的监督员空缺由候补接任：在任%(serving)d人，候补%(reserve)d人。")
REOPENED = N_("项目%(code)s“%(title)s”缺少监督员，又没有可以抽签的人，重新接受本社区居民报名。")
REPLACED = N_(
    "项目%(code)s“%(title)s”有%(left)d名居民监督员卸任，由候补接替%(seated)d名：在任%(serving)d人，候补%(reserve)d人。"
)


def prepare_lot(
    by: Actor, project: Project, number_source: str, number_due_at: datetime, now: datetime
) -> RandomDraw:
    """Freeze and publish the candidates; the draw runs once two people enter the public number."""
    permit(by, "supervision.prepare_lot", project.place_id, project.path)
    call = queries.supervision(project.id)
    if call.panel:
        return panel_actions.prepare_draw(by, call.panel, project, number_source, number_due_at, now)
    require(project.state not in FINISHED, NOT_RUNNING)
    require(now >= call.consent_until, rules.CALL_RUNNING, until=call.consent_until)
    require(number_due_at > now, rules.NUMBER_KNOWN)
    require(all(draw.drawn_at for draw in queries.lots(project.id)), rules.LOT_WAITS)
    seats = queries.seats(project.id)
    require(count_wanted(project, now), rules.NO_SEAT)
    tiers = _collect_candidates(project, {seat.person_id for seat in seats}, call.load, now)
    require(tiers, rules.NOBODY)
    draw = random_draws.prepare(
        by, queries.PURPOSE, project.subject, sorted(tiers), number_source, number_due_at, now
    )
    grid = seat_queries.grid_of(project)
    lived = seat_queries.homes(project, grid, tiers)
    candidates = {
        person: Candidate(lot_id=draw.id, person_id=person, tier=tier, **lived[person]._asdict())
        for person, tier in tiers.items()
    }
    db.session.add_all(candidates.values())
    call.lot_due_at = call.overdue_at = call.vacant_since = None
    _disclose_population(project, draw, candidates, grid, now)
    return draw


def nobody_stands(project: Project, load: int, now: datetime) -> bool:
    """Return whether the project has no eligible candidate for a supervisor draw."""
    return not _collect_candidates(project, {seat.person_id for seat in queries.seats(project.id)}, load, now)


def _collect_candidates(project: Project, taken: set[int], load: int, now: datetime) -> dict[int, str]:
    """Return person id -> tier (volunteer, council or neighbouring council) of the candidates for a project's
    supervisor draw. Excludes `taken`, those barred from the project and those who already supervise `load`
    projects.
    """
    by_tier = {
        "resident": queries.consenting(project.id),
        "council": queries.council(project.path, now),
        "neighbour": queries.neighbouring_council(project.path, now),
    }
    everybody = set().union(*by_tier.values())
    barred = seating.find_barred_people(project, now) | seat_queries.find_at_capacity(everybody, load)
    free = {tier: sorted(people - barred) for tier, people in by_tier.items()}
    return seat_rules.population(free, taken, rules.POPULATION)


def _disclose_population(
    project: Project, draw: RandomDraw, candidates: Mapping[int, Candidate], grid: str, now: datetime
) -> None:
    """Publish a draw's candidates by anonymous code, and notify each of their own code."""
    tiers = [candidate.tier for candidate in candidates.values()]
    sentence = build_message(
        POPULATION,
        **build_message_params(project),
        residents=tiers.count("resident"),
        council=tiers.count("council"),
        neighbours=tiers.count("neighbour"),
    )
    # Codes are unique to this draw and known only to their owners.
    by_code = {place.code: candidates[place.member_id] for place in log_queries.draw_entrants(draw.id)}
    facts = {
        "grid": grid or None,
        "households": {code: candidate.household for code, candidate in by_code.items()},
        "in_grid": sorted(code for code, candidate in by_code.items() if candidate.near),
        "lot": draw.code,
        "places": rules.SEATS,
        "tiers": {code: candidate.tier for code, candidate in by_code.items()},
    }
    disclose_about(project, "supervision.population", sentence, at=now, facts=facts)
    which = build_message_params(project)
    where = url(project)
    with batch_notifications():
        for code, candidate in by_code.items():
            send_notification(
                [candidate.person_id], build_message(notifications.IN_LOT, **which, lot_code=code), where, now
            )


def seat_drawn_supervisors(lot: RandomDraw, members: Sequence[int], by: Actor, now: datetime) -> None:
    """Seat the first drawn and keep the rest as reserves, skipping those with a conflict of interest."""
    project = db.session.get_one(Project, lot.subject_id)
    if project.state in PROJECT.finals:
        return
    tiers = queries.candidates(lot.id)
    barred = seating.find_barred_people(project, now)
    first = len(queries.seats(project.id)) + 1
    order = [person for person in seat_rules.ranked(members, tiers) if person not in barred]
    since = SEAT.start, bulk.encode_instant(now)
    rows = [
        (project.id, person_id, lot.id, tiers[person_id], rank, *since)
        for rank, person_id in enumerate(order, first)
    ]
    bulk.insert_rows(Supervisor, "project_id person_id lot_id tier rank state state_since", rows)
    with review_handover.hand_over_reviews(project.id, now):
        _fill_vacant_seats(by, project, now)
    _disclose_seats(project, SEATED, now, lot=lot.code)
    _reopen_if_nobody_stands(project, now)
    others = set(members) - queries.serving(project.id)
    send_notification(
        others, build_message(notifications.NOT_SEATED, **build_message_params(project)), url(project), now
    )


def leave(by: Actor, project: Project, now: datetime) -> None:
    permit(by, "supervision.leave", project.place_id, project.path)
    _replace_supervisors(by, project, [queries.seat_of(project.id, by.id)], "resigned", now)


def replace(by: Actor, project_id: int, person_ids: Sequence[int], reason: str, now: datetime) -> None:
    """Replace these supervisors with reserves (X8), without checking permission."""
    project = db.session.get_one(Project, project_id)
    seats = [queries.seat_of(project_id, person) for person in person_ids]
    _replace_supervisors(by, project, seats, reason, now)


def replace_silent(by: Actor, project: Project, since: datetime, now: datetime) -> None:
    """Replace the recused, then those in office at `since` who missed the deadline, as reserves allow."""
    if panel := queries.supervision(project.id).panel:
        assignment.replace_unavailable(by, panel, project, now)
        return
    if aside := sorted(queries.serving(project.id) & list_recused_people(project.id)):
        replace(by, project.id, aside, "conflict", now)
    seats = queries.seats(project.id)
    ready = find_ready_reserves(project, now)
    silent = [seat.person_id for seat in seats if seat.state == "serving" and seat.state_since <= since]
    if silent and ready:
        replace(by, project.id, silent[: len(ready)], "silent", now)


def find_ready_reserves(project: Project, now: datetime) -> set[int]:
    """Return the reserves who could take a seat now."""
    ready = {seat.person_id for seat in queries.seats(project.id) if seat.state == "reserve"}
    if ready:
        ready -= seating.find_barred_people(project, now) | seat_queries.find_departed_reserves(
            project.id, now
        )
        ready -= tied_to_winner(project.id, ready, now)
        ready -= seat_queries.find_at_capacity(ready, queries.supervision(project.id).load)
    return ready


def count_wanted(project: Project, now: datetime) -> int:
    """Count a project's free seats or, if there are none, the supervisors who have left an inspection undone."""
    return max(rules.SEATS - len(queries.serving(project.id)), 0) or len(
        assignment.list_silent_seats(project, now)
    )


def seat_reserves(by: Actor, project: Project, now: datetime) -> None:
    """Seat reserves who have become free, in a free seat or else in place of a silent supervisor."""
    is_full = len(queries.serving(project.id)) >= rules.SEATS
    silent = assignment.list_silent_seats(project, now) if is_full else []
    _replace_supervisors(by, project, silent[: len(find_ready_reserves(project, now))], "silent", now)


def discharge(by: Actor, seat: Supervisor, now: datetime) -> None:
    """End a supervisor's term because the project is final."""
    project = db.session.get_one(Project, seat.project_id)
    permit(by, "supervision.discharge", project.place_id, project.path)
    last = queries.serving(project.id) == {seat.person_id}  # hand over only when the last one leaves
    with review_handover.hand_over_reviews(project.id, now) if last else nullcontext():
        seating.end_seat(by, seat, "finished", now)


def replace_ineligible(by: Actor, seat: Supervisor, now: datetime) -> None:
    project = db.session.get_one(Project, seat.project_id)
    permit(by, "supervision.discharge", project.place_id, project.path)
    _replace_supervisors(by, project, [seat], "office", now)


def _replace_supervisors(
    by: Actor, project: Project, seats: Sequence[Supervisor], reason: str, now: datetime
) -> None:
    """End these seats for `reason`, fill them from the reserve, hand over pending reviews and publish the change."""
    if panel := queries.supervision(project.id).panel:
        for seat in seats:
            assignment.replace_supervisor(by, panel, seat, reason, now)
        return
    with review_handover.hand_over_reviews(project.id, now):
        for seat in seats:
            seating.end_seat(by, seat, reason, now)
        seated = _fill_vacant_seats(by, project, now)
    _disclose_seats(project, REPLACED if seats else FILLED, now, left=len(seats), seated=seated)
    _reopen_if_nobody_stands(project, now)


def _reopen_if_nobody_stands(project: Project, now: datetime) -> None:
    """Ask for volunteers instead of offering staff a draw that would be refused."""
    call = queries.supervision(project.id)
    if call.lot_due_at and project.state not in FINISHED and nobody_stands(project, call.load, now):
        reopen_call(project, now)


def reopen_call(project: Project, now: datetime) -> None:
    """Drop the deadline for a draw and accept volunteers again. It does not check permission."""
    call = queries.supervision(project.id)
    call.lot_due_at = call.overdue_at = None
    if call.vacant_since is None:
        call.vacant_since = now
        sentence = build_message(REOPENED, **build_message_params(project))
        assignment.notify_organisers(project, sentence, now)
        disclose_about(project, "supervision.open", sentence, at=now)


def _fill_vacant_seats(by: Actor, project: Project, now: datetime) -> int:
    """Fill free supervisor seats from the reserves.

    Return how many reserves were seated. If a seat stays free, set the deadline for another draw.
    """
    seats = {seat.person_id: seat for seat in queries.seats(project.id)}
    reserve = [person_id for person_id, seat in seats.items() if _is_reserve(seat)]
    barred = seating.find_barred_people(project, now) | tied_to_winner(project.id, reserve, now)
    gone = seat_queries.find_departed_reserves(project.id, now)
    for person_id in reserve:
        if person_id in barred or person_id in gone:
            seating.end_seat(by, seats[person_id], "conflict" if person_id in barred else "office", now)
    drawn_by_person = seat_queries.drawn(project.id)
    call = queries.supervision(project.id)
    full = seat_queries.find_at_capacity(seats, call.load)
    serving = [
        drawn_by_person[person_id].standing for person_id, seat in seats.items() if seat.state == "serving"
    ]
    waiting = [
        candidate.standing
        for person_id, candidate in drawn_by_person.items()
        if _is_reserve(seats.get(person_id)) and person_id not in full
    ]
    chosen = seat_rules.seated(waiting, serving, max(0, rules.SEATS - len(serving)))
    for candidate in chosen:
        seating.seat_supervisor(by, project, seats[int(candidate.who)], now)
    if len(serving) + len(chosen) >= rules.SEATS:
        call.lot_due_at = call.overdue_at = call.vacant_since = None
    elif all(draw.drawn_at for draw in queries.lots(project.id)):
        call.lot_due_at = place_queries.due_after(now, rules.LOT_DAYS)
        call.overdue_at = None
    return len(chosen)


def _is_reserve(seat: Supervisor | None) -> bool:
    return seat is not None and seat.state == "reserve"


def _disclose_seats(project: Project, text: str, now: datetime, **facts: str | int) -> None:
    """Publish the numbers serving and in reserve, with the anonymous codes that verify the seating."""
    seats = {seat.person_id: seat for seat in queries.seats(project.id)}
    drawn_by_person = seat_queries.drawn(project.id)
    states = [seat.state for seat in seats.values()]
    counted = {"serving": states.count("serving"), "reserve": states.count("reserve")}
    numeric_facts = {key: value for key, value in facts.items() if isinstance(value, int)}
    full = seat_queries.find_at_capacity(seats, queries.supervision(project.id).load)
    code_facts = {
        "in_office": _list_draw_codes(
            drawn_by_person, {person_id for person_id, seat in seats.items() if seat.state == "serving"}
        ),
        "left_office": _list_draw_codes(
            drawn_by_person, {person_id for person_id, seat in seats.items() if _has_left_office(seat)}
        ),
        "passed_over": _list_draw_codes(
            drawn_by_person,
            {
                person_id
                for person_id in drawn_by_person
                if _was_passed_over(seats.get(person_id), person_id in full)
            },
        ),
    }
    sentence = build_message(text, **build_message_params(project), **counted, **numeric_facts)
    disclose_about(project, "supervision.seats", sentence, at=now, facts={**counted, **facts, **code_facts})


def _list_draw_codes(drawn_by_person: Mapping[int, DrawnCandidate], people: set[int]) -> list[str]:
    """Return the sorted anonymous codes under which these people appear in a project's supervisor draws."""
    return sorted(drawn_by_person[person_id].code for person_id in people)


def _has_left_office(seat: Supervisor) -> bool:
    """Return whether this project supervisor served and has left, as opposed to having only been a reserve."""
    return seat.state == "ended" and seat.holding_id is not None


def _was_passed_over(seat: Supervisor | None, full: bool) -> bool:
    """Return whether a drawn person was passed over.

    That means given no seat, dropped from the reserve, or a reserve at their limit (`full`).
    """
    if seat is None:
        return True
    return (seat.state == "ended" and seat.holding_id is None) or (seat.state == "reserve" and full)
