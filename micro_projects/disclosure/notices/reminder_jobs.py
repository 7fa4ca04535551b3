"""Scheduled jobs that remind workers, interested people, objectors and handlers, once per deadline."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from datetime import datetime

from micro_projects.community.audit_trail.time_placeholders import NOW, any_of
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places import calendar_rules
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.notices import reminder_notifications, reminder_queries
from micro_projects.disclosure.objections import decision_actions
from micro_projects.disclosure.objections import queries as objection_queries
from micro_projects.disclosure.objections.models import OPEN_STATES, Objection
from micro_projects.extensions import db
from micro_projects.kernel.jobs import Due, Job, require_due

END = "notice.remind_end"
SHEET = "notice.remind_sheet"
BOX = "notice.remind_box"
CLOCK = "objection.remind"


def _filter_unsent(job: str, due_times: Mapping[str, datetime]) -> Iterator[Due]:
    """Yield a job item for each reminder in `due_times` (due times by key) that `job` has not yet sent."""
    sent = reminder_queries.processed_keys(job, due_times)
    return (Due(key, at) for key, at in due_times.items() if key not in sent)


def ending(now: datetime) -> Iterator[Due]:
    """Yield a reminder item for each notice about to end. An extended notice gets a new reminder."""
    due_times = {
        f"{notice.id}:{notice.ends_at.isoformat()}": notice.ends_at - reminder_queries.BEFORE
        for notice in reminder_queries.ending(now)
        if notice.ends_at
    }
    return _filter_unsent(END, due_times)


def remind_of_end(due: Due, now: datetime) -> None:
    """Remind interested people, objectors and, for decision-stage notices (D1–D3), the council."""
    reminder_notifications.ending(_load_notice(due), now)


def find_unposted_notices(now: datetime) -> Iterator[Due]:
    """Yield a reminder item for each notice still on no board at 09:00 on its first working day."""
    due_times = {}
    for notice in reminder_queries.unposted(now):
        calendar = place_queries.edition(notice.calendar_version)
        morning = calendar_rules.add_working_days(notice.posted_at, 1, calendar) - reminder_queries.MORNING
        if morning <= now:
            due_times[str(notice.id)] = morning
    return _filter_unsent(SHEET, due_times)


def remind_of_sheet(due: Due, now: datetime) -> None:
    reminder_notifications.remind_to_post(_load_notice(due), now)


def find_unchecked_letter_boxes(now: datetime) -> Iterator[Due]:
    """Yield a reminder item for each notice whose letter box must be checked by noon."""
    due_times = {
        f"{notice.id}:{notice.gate_confirmed_at.isoformat()}": notice.gate_confirmed_at
        - reminder_queries.BEFORE_NOON
        for notice in reminder_queries.unconfirmed(now)
        if notice.gate_confirmed_at
    }
    return _filter_unsent(BOX, due_times)


def remind_of_box(due: Due, now: datetime) -> None:
    reminder_notifications.remind_to_check_letter_box(_load_notice(due), now)


def find_near_objection_deadlines(now: datetime) -> Iterator[Due]:
    """Yield a reminder item for each objection whose handling or appeal deadline is near."""
    due_times = {
        f"{objection.id}:{objection.due_at.isoformat()}": objection.due_at - reminder_queries.BEFORE
        for objection in reminder_queries.running_out(now)
        if objection.due_at
    }
    return _filter_unsent(CLOCK, due_times)


def remind_of_objection_deadline(due: Due, now: datetime) -> None:
    """Remind whoever must act next on an objection: its handler, panel members yet to vote, or the objector."""
    objection = db.session.get_one(Objection, int(due.key.split(":")[0]))
    require_due(objection.state in OPEN_STATES and objection.due_at == due.due_at + reminder_queries.BEFORE)
    if objection.state == "rejected":
        reminder_notifications.appeal([objection.person_id], objection, now)
        return
    notice = objection_queries.notice_of(objection)
    if objection.office == "panel":
        waiting = [seat.person_id for seat in objection_queries.panel(objection) if seat.voted_at is None]
        reminder_notifications.handle(
            [person_id for person_id in waiting if _can_decide(person_id, objection, notice, now)],
            objection,
            now,
        )
    elif objection.handler_id is not None and _can_decide(objection.handler_id, objection, notice, now):
        reminder_notifications.handle([objection.handler_id], objection, now)
    else:  # no impartial handler, or they have left: alert the officers
        officers, districts = objection_queries.holders(notice.path, now)
        reminder_notifications.warn_no_handler([*officers, *districts], objection, now)


def _can_decide(person_id: int, objection: Objection, notice: Notice, now: datetime) -> bool:
    actor = people_queries.actor(person_id, now)
    return actor is not None and decision_actions.is_handler(actor, objection, notice)


def _load_notice(due: Due) -> Notice:
    return db.session.get_one(Notice, int(due.key.split(":")[0]))


JOBS = (
    Job(END, ending, remind_of_end, among=any_of(reminder_queries.select_ending(NOW))),
    Job(SHEET, find_unposted_notices, remind_of_sheet, among=any_of(reminder_queries.select_unposted(NOW))),
    Job(
        BOX,
        find_unchecked_letter_boxes,
        remind_of_box,
        among=any_of(reminder_queries.select_unconfirmed(NOW)),
    ),
    Job(
        CLOCK,
        find_near_objection_deadlines,
        remind_of_objection_deadline,
        among=Objection.state.in_(OPEN_STATES),
    ),
)
