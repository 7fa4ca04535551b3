"""Helpers shared by the seat commands: publish a log entry, and open or close a vacancy."""

from __future__ import annotations

from datetime import date, datetime
from typing import Any

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.places.models import Place
from micro_projects.cycles import queries as cycle_queries
from micro_projects.deliberation.council.seats import queries, rules
from micro_projects.deliberation.council.seats.models import CouncilSeat, Vacancy
from micro_projects.disclosure.log.writer import disclose, has_log
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.web.i18n.messages import Sentence, build_message

VACANT = N_("居民议事会第%(number)d席（%(seat)s）从%(since)s起空缺，补选应在%(due)s前完成。")


def disclose_about_seat(
    kind: str, sentence: Sentence, place: Place, seat: CouncilSeat, now: datetime, **facts: Any
) -> None:
    """Publish a log entry about a seat. Does nothing if the district's public log has not been started."""
    if not has_log():
        return
    seat_facts = {"name": seat.name, "number": seat.number, "seat_kind": seat.kind}
    disclose(kind, sentence, place_id=place.id, path=place.path, at=now, facts=seat_facts | facts)


def add_seat_subject(place: Place, seat: CouncilSeat) -> None:
    """Give a seat the public code under which its reasons are corrected, once it has one to correct."""
    if queries.find_seat_subject(place, seat) is None:
        audit_trail.new_subject("seat", rules.format_seat_code(place.code, seat.number), place.id, place.path)


def note_vacancy(
    by: Actor, place: Place, seat: CouncilSeat, since: date, now: datetime, *, early: bool
) -> Vacancy:
    """Record, publish and return a seat's vacancy from `since`, with the deadline set by the cycle rules."""
    until = rules.due(since, cycle_queries.ruleset_of(place.id).vacancy_days)
    row = Vacancy(seat_id=seat.id, since_on=since, due_on=until, early=early, noted_at=now)
    db.session.add(row)
    db.session.flush()
    audit_trail.write_audit_entry(by, "seat.vacant", None, now, seat=seat.number, place=place.id)
    days = {"since": {"day": since.isoformat()}, "due": {"day": until.isoformat()}}
    disclose_about_seat(
        "seat.vacant",
        build_message(VACANT, number=seat.number, seat=seat.name, **days),
        place,
        seat,
        now,
        due_on=until.isoformat(),
        since_on=since.isoformat(),
    )
    return row


def close_vacancy(seat: CouncilSeat, now: datetime) -> None:
    """Close the seat's open vacancy, if any, because a member was seated or an earlier vacancy replaces it."""
    vacancy = queries.open_vacancy(seat.id)
    if vacancy is not None:
        vacancy.filled_at = now
        db.session.flush()
