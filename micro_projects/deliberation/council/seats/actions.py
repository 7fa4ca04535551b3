"""Commands to create council seats, and the scheduler's commands for vacancies and expiring terms."""

from __future__ import annotations

from datetime import date, datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.deliberation.council.seats import queries, rules
from micro_projects.deliberation.council.seats.change_records import disclose_about_seat, note_vacancy
from micro_projects.deliberation.council.seats.models import CouncilSeat, Vacancy
from micro_projects.disclosure.facts.redactable_parts import mark_person_name
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

MADE = N_("居民议事会设第%(number)d席：%(seat)s。")
OVERDUE = N_(
    "居民议事会第%(number)d席（%(seat)s）从%(since)s起空缺，补选期限%(due)s已过，尚无补选记录；由社区居委会负责。"
)
UNCERTIFIED = N_(
    "居民议事会第%(number)d席（%(seat)s）从%(since)s起空缺，补选期限%(due)s已过；"
    "补选已经举行，结果还没有确认，由居务监督委员会负责。"
)
HOLDS = ("committee", "worker")
"""Roles that organise by-elections and are named publicly when one is overdue."""
TERM_ENDS = N_("您的议事会成员任期将于%(until)s前届满，请提醒社区安排换届。")


def add_seat(
    by: Actor,
    place: Place,
    number: int,
    kind: str,
    name: str,
    grid: Place | None,
    from_on: date,
    now: datetime,
) -> CouncilSeat:
    permit(by, "council.add_seat", place.id, place.path)
    return make_seat(by, place, number, kind, name, grid, from_on, now)


def make_seat(
    by: Actor,
    place: Place,
    number: int,
    kind: str,
    name: str,
    grid: Place | None,
    from_on: date,
    now: datetime,
) -> CouncilSeat:
    """Create, publish and return a council seat. The caller must check the permission."""
    require(not queries.number_taken(place.id, number), rules.SEAT_NUMBER_TAKEN)
    require((kind == "grid") == (grid is not None), rules.SEAT_NEEDS_GRID)
    require(grid is None or grid.parent_id == place.id, rules.SEAT_NEEDS_GRID)
    row = CouncilSeat(
        place_id=place.id,
        number=number,
        kind=kind,
        name=name,
        grid_id=grid.id if grid else None,
        from_on=from_on,
    )
    db.session.add(row)
    db.session.flush()
    audit_trail.write_audit_entry(by, "council.add_seat", None, now, seat=number, place=place.id)
    disclose_about_seat(
        "seat.made",
        build_message(MADE, number=number, seat=name),
        place,
        row,
        now,
        from_on=from_on.isoformat(),
    )
    return row


def vacant(by: Actor, seat_id: int, since: date, now: datetime) -> None:
    """Record a vacancy for a seat whose term ran out or that was never filled, unless one is open."""
    seat = db.session.get_one(CouncilSeat, seat_id)
    place = db.session.get_one(Place, seat.place_id)
    permit(by, "seat.vacant", place.id, place.path)
    if queries.open_vacancy(seat_id) is None:
        note_vacancy(by, place, seat, since, now, early=False)


def overdue(by: Actor, vacancy: Vacancy, now: datetime) -> None:
    """Publish that a by-election is late, naming and notifying the people responsible."""
    seat = db.session.get_one(CouncilSeat, vacancy.seat_id)
    place = db.session.get_one(Place, seat.place_id)
    permit(by, "seat.overdue", place.id, place.path)
    vacancy.overdue_at = now
    db.session.flush()
    audit_trail.write_audit_entry(by, "seat.overdue", None, now, seat=seat.number, place=place.id)
    election = queries.running(vacancy.id)
    counted = election is not None and election.state == "counted"
    holders = people_queries.holders(place.path, now, ("affairs",) if counted else HOLDS)
    days = {"since": {"day": vacancy.since_on.isoformat()}, "due": {"day": vacancy.due_on.isoformat()}}
    message = build_message(UNCERTIFIED if counted else OVERDUE, number=seat.number, seat=seat.name, **days)
    disclose_about_seat(
        "seat.vacant_overdue",
        message,
        place,
        seat,
        now,
        due_on=vacancy.due_on.isoformat(),
        held_by=[
            mark_person_name(name)
            for name in sorted({holder.person_id: holder.name for holder in holders}.values())
        ],
        since_on=vacancy.since_on.isoformat(),
    )
    inbox.send_notification(
        (holder.person_id for holder in holders), message, f"/c/{place.code}/council/seats/{seat.number}", now
    )


def remind(by: Actor, person_id: int, until: date, place_code: str, now: datetime) -> None:
    """Notify a member that their term ends on `until`; run by the scheduler 30 days before."""
    place = place_queries.place(place_code)
    permit(by, "seat.remind", place.id, place.path)
    audit_trail.write_audit_entry(by, "seat.remind", None, now, place=place.id, person=person_id)
    message = build_message(TERM_ENDS, until={"day": until.isoformat()})
    inbox.send_notification([person_id], message, f"/c/{place_code}/council", now)
