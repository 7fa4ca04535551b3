"""Commands with which organisers schedule, change and cancel a service's activities."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import asdict, fields, replace
from datetime import datetime, timedelta

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.deliberation.discussion.contributions import clean_contribution
from micro_projects.disclosure.masks import actions as mask_actions
from micro_projects.disclosure.masks.cells import Record
from micro_projects.execution.activities import delivery_record, notifications, organisers, queries, rules
from micro_projects.execution.activities.models import Activity
from micro_projects.execution.activities.rules import Plan
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.disclosure_actions import to_date_argument
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.real_day import check_real_day
from micro_projects.kernel.refusal import N_, require
from micro_projects.web import slips
from micro_projects.web.access import NOT_ALLOWED, permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

AT_NIGHT = N_("活动时间%(at)s为夜间时段。如需填写下午三点，请输入15:00。")
IN_THE_PAST = N_("%(at)s早于当前时间。仅在补录已举办的活动时填写过去的时间，录入日期会一并公开。")
AFTER_CONTRACT = N_("合同于%(day)s到期，部分活动晚于该日期，请核对。")
OVERBOOKED = N_(
    "已有%(taken)d人报名，超过%(capacity)d个名额，已有报名仍然有效。如需减少人数，请与报名人协商后在名单中取消。"
)
_NOT_LOGGED = {"contact", "author_hosts", "takes_sign_ups"}


def can_schedule(project: Project) -> bool:
    """Return whether the project is a service that is approved and not yet over. It needs no paper."""
    return project.kind == "service" and project.stopped_at is None and project.state in rules.RUNNING


def require_organiser(by: Actor, project: Project) -> None:
    """Raise `Refused` unless `by` may arrange the project's activities now."""
    permit(by, "project.schedule_activity", project.place_id, project.path)
    require(organisers.is_organiser(by, project), NOT_ALLOWED)
    require(can_schedule(project), rules.NOT_RUNNING)


def schedule_activities(
    by: Actor, project: Project, plan: Plan, now: datetime, weeks: int = 1
) -> list[Activity]:
    """Announce an activity or record one that was held; or one a week for several `weeks`."""
    require_organiser(by, project)
    rules.validate_plan(plan, now)
    rules.require_between(weeks, 1, rules.MAX_WEEKS)
    _check_past(project, plan.starts_at, now)
    plans = [
        replace(plan, starts_at=plan.starts_at + shift, ends_at=plan.ends_at + shift)
        for shift in (timedelta(weeks=week) for week in range(weeks))
    ]
    _check_times(project, plans)
    first = len(queries.list_activities(project)) + 1
    series = first if weeks > 1 else None
    activities = [
        Activity(project=project, place_id=project.place_id, number=number, series=series, **asdict(weekly))
        for number, weekly in enumerate(plans, first)
    ]
    for activity in activities:
        activity.backdated_at = now if activity.starts_at <= now else None
    db.session.add_all(activities)
    db.session.flush()
    _update_planned_day(project)
    audit_trail.write_audit_entry(
        by, "project.schedule_activity", project.ref, now, number=activities[0].number, count=weeks
    )
    text = notifications.LOG_HELD if activities[0].backdated_at else notifications.LOG_SCHEDULED
    notifications.announce_activities(activities, text, now, edited=True)
    return activities


def change_activity(
    by: Actor, activity: Activity, plan: Plan, now: datetime, reason: str = "", *, as_series: bool = False
) -> None:
    """Correct, postpone or restore it; nobody loses their place. `as_series` includes later weeks."""
    project = activity.project
    was_cancelled = bool(activity.cancelled_at)
    require_organiser(by, project)
    plans = {activity: plan}
    for later in queries.list_later_weeks(activity, now) if as_series else ():
        plans[later] = rules.repeat_change(before=_read_plan(activity), after=plan, other=_read_plan(later))
    for new in plans.values():
        rules.validate_plan(new, now)
    reason = clean_contribution(reason, rules.MAX_REASON) if reason else ""
    earlier = {
        row: _read_plan(row) for row in plans if reason or was_cancelled or _read_plan(row) != plans[row]
    }
    if not earlier:
        return
    _check_times(project, list(plans.values()), plans)
    logged = []
    for row, old in earlier.items():
        _apply_plan(row, plans[row], now)
        audit_trail.write_audit_entry(by, "project.change_activity", project.ref, now, number=row.number)
        if reason or was_cancelled or rules.list_changes(old, plans[row]) - _NOT_LOGGED:
            row.reason = reason
            logged.append(row)
        mask_actions.reapply(Record.of(row))  # editing must not undo a hiding
    if logged:
        notifications.announce_activities(
            logged, notifications.LOG_CHANGED, now, logged[0].reason, edited=True
        )
    if was_cancelled or any(row.starts_at != old.starts_at for row, old in earlier.items()):
        _update_planned_day(project)
    for row, old in earlier.items():
        _notify_of_change(row, old, plans[row], now, was_cancelled=was_cancelled)


def _read_plan(activity: Activity) -> Plan:
    return Plan(**{field.name: getattr(activity, field.name) for field in fields(Plan)})


def _apply_plan(activity: Activity, plan: Plan, now: datetime) -> None:
    if plan.starts_at != activity.starts_at:
        _check_move(activity, plan.starts_at, now)
        activity.moved_from = activity.starts_at
        activity.backdated_at = now if plan.starts_at <= now else None
    if plan.capacity and plan.capacity < (taken := queries.count_participants(activity)):
        slips.warn(build_message(OVERBOOKED, taken=taken, capacity=plan.capacity))
    for name, value in asdict(plan).items():
        setattr(activity, name, value)
    activity.cancelled_at = None
    activity.cause = ""
    activity.ask_at = plan.ends_at if activity.ask_at or now < plan.ends_at else None
    activity.revision += 1


def _notify_of_change(
    activity: Activity, old: Plan, new: Plan, now: datetime, *, was_cancelled: bool
) -> None:
    changed = rules.list_changes(old, new)
    if was_cancelled:
        notifications.notify_participants(activity, notifications.RESTORED, now, venue=new.venue)
    elif "starts_at" in changed and now < max(old.starts_at, new.ends_at):
        notifications.notify_participants(
            activity, notifications.MOVED, now, was=old.starts_at, venue=new.venue
        )
    elif changed & {"venue", "ends_at"}:
        notifications.notify_participants(
            activity, notifications.CHANGED, now, venue=new.venue, end=new.ends_at
        )


def cancel_activity(
    by: Actor, activity: Activity, reason: str, now: datetime, *, as_series: bool = False
) -> None:
    """Cancel an activity that was not held.

    `as_series` cancels its later weeks too. Their lists are kept, in case they are put back.
    """
    project = activity.project
    require_organiser(by, project)
    require(activity.cancelled_at is None, rules.CANCELLED)
    reason = clean_contribution(reason, rules.MAX_REASON)
    rows = [activity, *(queries.list_later_weeks(activity, now) if as_series else ())]
    for row in rows:
        require(not _is_recorded(row) and not row.attendance, rules.HELD)
        row.reason = reason
        row.cancelled_at = now
        mask_actions.reapply(Record.of(row))
        row.revision += 1
        audit_trail.write_audit_entry(by, "project.cancel_activity", project.ref, now, number=row.number)
    _update_planned_day(project)
    notifications.announce_activities(rows, notifications.LOG_CANCELLED, now, activity.reason)
    for row in rows:
        notifications.notify_participants(row, notifications.CANCELLED, now)


def _is_recorded(activity: Activity) -> bool:
    return activity.cancelled_at is None and activity not in delivery_record.list_unrecorded(activity.project)


def _check_past(project: Project, starts_at: datetime, now: datetime) -> None:
    if starts_at <= now:
        day, today, earliest = (at.astimezone(ZONE).date() for at in (starts_at, now, project.born_at))
        check_real_day(day, today, earliest)
        slips.warn(build_message(IN_THE_PAST, at=starts_at))


def _check_move(activity: Activity, starts_at: datetime, now: datetime) -> None:
    """Refuse to postpone what was held. Moving into the past is allowed, to record when it was really held."""
    _check_past(activity.project, starts_at, now)
    require(starts_at.astimezone(ZONE).date() == activity.day or not _is_recorded(activity), rules.HELD)
    if now < starts_at - rules.DOORS_OPEN:
        require(not activity.attendance, rules.HELD)
        activity.attendance = None
        for participant in queries.list_participants(activity):
            participant.asked_to_rate = False
            participant.satisfied = None


def _check_times(project: Project, plans: list[Plan], changing: Collection[Activity] = ()) -> None:
    """Refuse a duplicate, and warn of a time that looks mistyped."""
    booked = {(row.starts_at, row.venue) for row in queries.list_scheduled(project) if row not in changing}
    require(booked.isdisjoint((plan.starts_at, plan.venue) for plan in plans), rules.DUPLICATE)
    if plans[0].starts_at.astimezone(ZONE).hour not in rules.USUAL_HOURS:
        slips.warn(build_message(AT_NIGHT, at=plans[0].starts_at))
    contract = None if project.purchase else project_queries.contract(project.id)
    if contract and contract.ends_on < plans[-1].starts_at.astimezone(ZONE).date():
        slips.warn(build_message(AFTER_CONTRACT, day=to_date_argument(contract.ends_on)))


def _update_planned_day(project: Project) -> None:
    """Let a self-run service's schedule stand for its announced date, which then needs no form of its own."""
    if project.state != "funded":
        return
    db.session.flush()
    project.planned_on = next((activity.day for activity in queries.list_scheduled(project)), None)
