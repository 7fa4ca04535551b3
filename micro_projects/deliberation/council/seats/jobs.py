"""Scheduled jobs for seats: record vacancies, flag late by-elections, remind members and close moot challenges."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date, datetime, time, timedelta

from micro_projects.community.audit_trail.time_placeholders import TODAY, any_of
from micro_projects.deliberation.council.recusals import actions as recusal_actions
from micro_projects.deliberation.council.recusals import queries as recusal_queries
from micro_projects.deliberation.council.recusals.models import Challenge
from micro_projects.deliberation.council.seats import actions, queries, rules
from micro_projects.deliberation.council.seats.models import CouncilSeat, Vacancy
from micro_projects.disclosure.log.queries import last_entry_position
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.jobs import Due, Job, require_due
from micro_projects.web.formatting import ZONE


def _to_local_date(now: datetime) -> date:
    return now.astimezone(ZONE).date()


def _to_local_midnight(on: date) -> datetime:
    return datetime.combine(on, time(), ZONE)


def empty(now: datetime) -> Iterator[Due]:
    for seat in queries.list_unrecorded_vacancies(_to_local_date(now)):
        yield Due(f"{seat.seat_id}:{seat.since_on}", _to_local_midnight(seat.since_on))


def record_vacancy(due: Due, now: datetime) -> None:
    seat_id, since = due.key.split(":")
    unnoted = queries.select_unnoted(_to_local_date(now)).where(CouncilSeat.id == int(seat_id))
    require_due(db.session.execute(unnoted).first())
    actions.vacant(CLOCK_ACTOR, int(seat_id), date.fromisoformat(since), now)


def late(now: datetime) -> Iterator[Due]:
    for vacancy in queries.overdue(_to_local_date(now)):
        yield Due(str(vacancy.id), _to_local_midnight(vacancy.due_on + timedelta(days=1)))


def disclose_late(due: Due, now: datetime) -> None:
    vacancy = db.session.get_one(Vacancy, int(due.key))
    require_due(vacancy.filled_at is None)
    actions.overdue(CLOCK_ACTOR, vacancy, now)


def ending(now: datetime) -> Iterator[Due]:
    """Yield a job for each council term that ends within 30 days."""
    today = _to_local_date(now)
    for holding_id, person_id, until, place in queries.terms_ending(today, today + rules.TERM_ENDING):
        yield Due(f"{holding_id}:{person_id}:{until}:{place}", _to_local_midnight(until - rules.TERM_ENDING))


def remind(due: Due, now: datetime) -> None:
    _, person_id, until, place = due.key.split(":")
    actions.remind(CLOCK_ACTOR, int(person_id), date.fromisoformat(until), place, now)


def unanswered(now: datetime) -> Iterator[Due]:
    """Yield a job for each recusal challenge left open after its item or session ended."""
    for challenge_id, since in recusal_queries.left_open():
        yield Due(str(challenge_id), since)


def settle(due: Due, now: datetime) -> None:
    recusal_actions.settle(CLOCK_ACTOR, recusal_queries.challenge(int(due.key)), now)


JOBS = (
    Job(
        "seat.vacant", empty, record_vacancy, among=CouncilSeat.from_on <= TODAY, turns_on=last_entry_position
    ),
    Job("seat.overdue", late, disclose_late, among=Vacancy.filled_at.is_(None)),
    Job(
        "seat.remind",
        ending,
        remind,
        among=any_of(queries.select_terms_ending(TODAY, TODAY + rules.TERM_ENDING)),
    ),
    Job("recusal.settle", unanswered, settle, among=Challenge.state == "open"),
)
