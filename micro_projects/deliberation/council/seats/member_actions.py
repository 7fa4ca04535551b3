"""Commands that start and end council members' terms, publishing each change.

The ``council_member`` role holding is the source of truth for membership. Neither the council nor an administrator
can remove a member: a term ends only by expiry, re-election, resignation, leaving the roll or death.
"""

from __future__ import annotations

from datetime import date, datetime, timedelta

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import RoleHolding
from micro_projects.community.people.own_records import notify_of_ending
from micro_projects.community.people.rules import TERM_OF_NO_DAY
from micro_projects.community.places.models import Place
from micro_projects.deliberation.council import refusals
from micro_projects.deliberation.council.seats import member_queries, rules
from micro_projects.deliberation.council.seats import queries as seat_queries
from micro_projects.deliberation.council.seats.change_records import (
    add_seat_subject,
    close_vacancy,
    disclose_about_seat,
    note_vacancy,
)
from micro_projects.deliberation.council.seats.models import CouncilMember, CouncilSeat
from micro_projects.deliberation.council.sessions import queries
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.disclosure.facts.redactable_parts import mark_person_name
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.real_day import check_real_day
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

SEATED = N_("%(name)s担任居民议事会第%(number)d席（%(seat)s）成员，任期从%(since)s开始。")
LEFT = {
    "resigned": N_("居民议事会第%(number)d席（%(seat)s）成员%(name)s辞去席位。"),
    "off_roll": N_("居民议事会第%(number)d席（%(seat)s）成员%(name)s已不在本社区名册上，离任。"),
    "deceased": N_("居民议事会第%(number)d席（%(seat)s）成员%(name)s去世，席位空缺。"),
}
_TELL_LEFT = N_("%(name)s已登记您自%(day)s起不再担任议事会成员。登记的原因：%(reason)s")


def add_member(
    by: Actor,
    place: Place,
    person_id: int,
    seat: CouncilSeat,
    chosen: str,
    from_on: date,
    until_on: date | None,
    now: datetime,
) -> CouncilMember:
    """Seat the winner of a regular election; a seat vacated mid-term requires a by-election."""
    permit(by, "council.add_member", place.id, place.path)
    require(seat.place_id == place.id, rules.NO_SEAT)
    vacancy = seat_queries.open_vacancy(seat.id)
    require(vacancy is None or not vacancy.early, rules.BY_ELECTION_ONLY)
    require(vacancy is None or seat_queries.running(vacancy.id) is None, rules.BY_ELECTION_RUNS)
    return seat_member(by, place, person_id, seat, chosen, from_on, until_on, now)


def seat_member(
    by: Actor,
    place: Place,
    person_id: int,
    seat: CouncilSeat,
    chosen: str,
    from_on: date,
    until_on: date | None,
    now: datetime,
    *,
    confirmed_by: int | None = None,
) -> CouncilMember:
    """Grant a person the council member role on a seat for a term, publish it and return the membership.

    Raises `Refused` if the person or the seat has an overlapping term. The caller must check the permission.
    """
    require(until_on is None or until_on > from_on, TERM_OF_NO_DAY)
    people_actions.require_living([person_id])
    require(person_id not in seat_queries.in_office(place.id, from_on, until_on), refusals.ALREADY_MEMBER)
    require(not seat_queries.is_occupied(seat.id, from_on, until_on), rules.SEAT_TAKEN)
    holding = people_actions.add_role_holding(
        by, place.id, person_id, "council_member", from_on, until_on, now, confirmed_by=confirmed_by
    )
    db.session.flush()
    member = CouncilMember(
        holding_id=holding.id, person_id=person_id, place_id=place.id, seat_id=seat.id, chosen=chosen
    )
    db.session.add(member)
    db.session.flush()
    audit_trail.write_audit_entry(
        by, "council.add_member", None, now, person=person_id, place=place.id, seat=seat.number
    )
    close_vacancy(seat, now)
    name = people_actions.unmask_name(person_id)
    disclose_about_seat(
        "member.seated",
        build_message(
            SEATED, name=name, number=seat.number, seat=seat.name, since={"day": from_on.isoformat()}
        ),
        place,
        seat,
        now,
        chosen=chosen or None,
        from_on=from_on.isoformat(),
        person=mark_person_name(name),
        until_on=until_on.isoformat() if until_on else None,
    )
    return member


def end_member(
    by: Actor,
    place: Place,
    person_id: int,
    on: date,
    now: datetime,
    *,
    why: str = "resigned",
    letter_on: date | None = None,
) -> None:
    """End a member's term early, as of `on`, because they resigned in writing, left the roll or died.

    It is never backdated, which would change a past quorum: the day of a letter is only shown beside it. For a
    death, pages use `deaths`, which asks a second person and ends every role.
    """
    permit(by, "council.end_member", place.id, place.path)
    require(why in rules.LEFT, refusals.WRONG_CHOICE)
    today = now.astimezone(ZONE).date()
    require(on >= today, rules.LETTER_IN_PAST if why == "resigned" else rules.LEFT_IN_PAST)
    require(letter_on is None or why == "resigned", rules.LETTER_WITHOUT_RESIGNING)
    if why == "off_roll":
        entry = people_queries.entry_of(person_id)
        require(entry is None or entry.place_id != place.id, rules.NOT_OFF_ROLL)
    holding = require_found(queries.holding(place.id, person_id, on), refusals.NO_SUCH_MEMBER)
    term = {"holding_id": holding.id, "term_until": str(holding.until_on or "")}  # in case it is untrue
    if letter_on and (member := db.session.get(CouncilMember, holding.id)):
        member.letter_on = check_real_day(letter_on, today, holding.from_on)
    _end_term(by, place, person_id, on, why, now)
    reason = build_message(rules.LEFT[why])
    message = build_message(
        _TELL_LEFT, name=by.name, day={"day": on.isoformat()}, reason=reason, alert=True, **term
    )
    notify_of_ending(by, person_id, message, "seat", place.id, now)


def resign(by: Actor, place: Place, on: date, now: datetime) -> None:
    """Resign `by`'s own council seat as of `on`, which must not be in the past."""
    permit(by, "council.resign", place.id, place.path)
    require(on >= now.astimezone(ZONE).date(), rules.RESIGNED_IN_PAST)
    _end_term(by, place, by.id, on, "resigned", now)


def vacate_for_death(by: Actor, holding: RoleHolding, now: datetime) -> None:
    """End a member's present or future term as soon as it can be. Two people have already confirmed the death."""
    place = db.session.get_one(Place, holding.place_id)
    on = max(now.astimezone(ZONE).date(), holding.from_on)
    if last_session := member_queries.last_attended(place.id, holding.person_id):
        on = max(on, _compute_first_day_out(last_session))
    _vacate_seat(by, place, holding, min(on, holding.until_on or on), "deceased", now)


def _compute_first_day_out(last_session: CouncilSession) -> date:
    """Return the earliest end of a term that leaves the quorum of its holder's last session unchanged."""
    return queries.day_of(last_session) + timedelta(days=last_session.ended_at is not None)


def _end_term(by: Actor, place: Place, person_id: int, on: date, reason: str, now: datetime) -> None:
    holding = require_found(queries.holding(place.id, person_id, on), refusals.NO_SUCH_MEMBER)
    require(on > holding.from_on, TERM_OF_NO_DAY)
    if last_session := member_queries.last_attended(place.id, person_id):
        require(
            on >= _compute_first_day_out(last_session), rules.LEFT_BEFORE_SESSION, session=last_session.code
        )
    _vacate_seat(by, place, holding, on, reason, now)


def _vacate_seat(by: Actor, place: Place, holding: RoleHolding, on: date, reason: str, now: datetime) -> None:
    """End a member's term on `on`, cancel its renewals, publish the departure and record any vacancy."""
    person_id = holding.person_id
    holding.until_on = on
    audit_trail.write_audit_entry(
        by, "council.end_member", None, now, person=person_id, place=place.id, why=reason
    )
    people_hookspecs.role_ended.emit(holding, now)
    row = db.session.get(CouncilMember, holding.id)
    if row is None:
        return  # the role predates seats; its own log entry records the end
    # keep the first reason
    had_left = bool(row.left_why)
    row.left_why = row.left_why or reason
    for renewal in seat_queries.renewals(row.seat_id, person_id, on):
        if renewal.until_on != renewal.from_on:
            renewal.until_on = renewal.from_on
            people_hookspecs.role_ended.emit(renewal, now)
    db.session.flush()
    seat = db.session.get_one(CouncilSeat, row.seat_id)
    add_seat_subject(place, seat)
    name = people_queries.names([person_id])[person_id]
    disclose_about_seat(
        "member.left",
        build_message(LEFT[reason], name=name, number=seat.number, seat=seat.name),
        place,
        seat,
        now,
        last_on=on.isoformat(),
        person=mark_person_name(name),
        why=reason,
        **({"letter_on": row.letter_on.isoformat()} if row.letter_on and reason == "resigned" else {}),
    )
    has_successor = seat_queries.is_occupied(seat.id, on, None)
    if (had_left or has_successor) and seat_queries.open_vacancy(seat.id) is None:
        return  # a successor has already been chosen
    close_vacancy(seat, now)  # supersede any vacancy recorded for a later date
    note_vacancy(by, place, seat, on, now, early=True)
