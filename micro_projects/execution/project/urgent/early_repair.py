"""A repair that was done just before its urgent order."""

from __future__ import annotations

from datetime import date, datetime, timedelta

from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.calendar_rules import take_working_days
from micro_projects.disclosure.departures.actions import disclose_departure
from micro_projects.execution.project.disclosure_actions import to_date_argument
from micro_projects.execution.project.models import Project
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

_REPAIRED_EARLY = N_("项目%(code)s于%(ordered)s应急立项，此前已于%(day)s抢修或支出。")
_DAYS_BEFORE_ORDER = 3
_BEFORE_ORDER = Refusal(
    "spent_before_order",
    N_("“%(title)s”的日期为%(day)s，应急项目最早只能计入%(first_day)s的抢修和开支。"),
    N_("请勿改动日期。更早的开支不得由本资金支付：请删除该项，另找物业费等其他来源；其余开支照常报销。"),
    422,
)
_REASON_NEEDED = Refusal(
    "early_spending_unexplained",
    N_("部分开支发生于%(day)s，早于立项日期（%(approved)s）。"),
    N_("请保留真实日期，并填写“立项前支出的原因”。"),
    422,
)
_NOT_EARLY = Refusal(
    "spending_not_early",
    N_("已填写立项前支出的原因，但所填内容中没有早于立项的日期。"),
    N_("请核对日期，或清空立项前支出的各栏。"),
    422,
)


def explain_repair(by: Actor, project: Project, day: date, reason: str, now: datetime) -> None:
    """Disclose with an urgent order that its repair was done on an earlier day."""
    ordered_on = project.born_at.astimezone(ZONE).date()
    day_end = take_working_days(project.born_at, _DAYS_BEFORE_ORDER, place_queries.calendar())
    first_day = day_end.astimezone(ZONE).date() - timedelta(days=1)
    require(first_day <= day, _BEFORE_ORDER, title=project.title, day=str(day), first_day=str(first_day))
    require(day < ordered_on, _NOT_EARLY)
    require(reason.strip(), _REASON_NEEDED, day=str(day), approved=str(ordered_on))
    summary = build_message(
        _REPAIRED_EARLY, code=project.code, ordered=to_date_argument(ordered_on), day=to_date_argument(day)
    )
    facts = {"approved_on": ordered_on.isoformat(), "spent_on": day.isoformat()}
    disclose_departure(by, project, "spending_before_order", summary, now, reason=reason, facts=facts)
