"""Carry attendance and ratings into a service's delivery record, and warn where what is typed differs."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from datetime import date, datetime
from typing import Any

from flask_babel import gettext as _

from micro_projects.execution.activities import queries, rules
from micro_projects.execution.activities.models import Activity
from micro_projects.execution.on_screen.services_and_goods.queries import list_lines
from micro_projects.execution.on_screen.services_and_goods.rules import DeliveredItem, Feedback
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.disclosure_actions import to_date_argument
from micro_projects.execution.project.models import Project
from micro_projects.kernel.refusal import N_
from micro_projects.web import slips
from micro_projects.web.i18n.messages import build_message

OTHER_COUNT = N_("%(day)s签到%(counted)d人，此处填写%(typed)d人。两个数字均将公开，请核对。")
OTHER_FEEDBACK = N_("已有%(count)d条参加者自行提交的评价为“不满意”，多于此处填写的人数，请核对。")


def list_unrecorded(project: Project) -> list[Activity]:
    """Return the activities for which no submitted line stands. A line stands for one activity of its day."""
    activities = queries.list_scheduled(project)
    contract = project_queries.contract(project.id) if activities else None
    for line in list_lines(contract) if contract else ():
        if same_day := [activity for activity in activities if activity.day == line.delivered_on]:
            activities.remove(next((row for row in same_day if row.name == line.title), same_day[0]))
    return activities


def suggest_lines(project: Project, now: datetime) -> list[dict[str, Any]]:
    """Return a form row for each unrecorded activity that was held, under the present contract if there is one."""
    held = [row for row in list_unrecorded(project) if row.starts_at <= now and row.attendance != 0]
    contract = project_queries.contract(project.id) if held else None
    return [
        {"delivered_on": activity.day, "title": activity.name, "quantity": activity.attendance}
        for activity in held
        if contract is None or contract.signed_on <= activity.day
    ]


def summarise_attendance(lines: Sequence[dict[str, Any]]) -> str:
    """Return the total of `suggest_lines` in a sentence, for a record without lines; empty if nobody was counted."""
    counts = [line["quantity"] for line in lines if line["quantity"]]
    if not counts:
        return ""
    return str(
        _("截至目前，已有%(count)d场活动登记签到，共%(total)d人次。", count=len(counts), total=sum(counts))
    )


def suggest_feedback(project: Project, now: datetime) -> dict[str, int]:
    """Return the participants' ratings as the fields of `Feedback`; nothing if they are too few to show."""
    listings = queries.list_for_project(project, None, now)
    asked = sum(row.rated for row in listings)
    satisfied = sum(row.satisfied for row in listings)
    return {"asked": asked, "satisfied": satisfied} if asked >= rules.MIN_PUBLIC_RATINGS else {}


def check_lines(project: Project, lines: Sequence[DeliveredItem]) -> None:
    """Warn of each day whose typed attendance is neither one activity's count nor the day's total."""
    activities = queries.list_scheduled(project)
    typed = Counter[date]()
    for line in lines:
        typed[line.delivered_on] += line.quantity
    for day, total in typed.items():
        counts = [row.attendance for row in activities if row.day == day]
        counted = sum(count or 0 for count in counts)
        if counts and None not in counts and total not in (counted, *counts):
            slips.warn(build_message(OTHER_COUNT, day=to_date_argument(day), counted=counted, typed=total))


def check_feedback(project: Project, feedback: Feedback, now: datetime) -> None:
    """Warn if the typed feedback leaves out participants who said that they were not satisfied."""
    if ratings := suggest_feedback(project, now):
        dissatisfied = ratings["asked"] - ratings["satisfied"]
        if feedback.asked - feedback.satisfied < dissatisfied:
            slips.warn(build_message(OTHER_FEEDBACK, count=dissatisfied))
