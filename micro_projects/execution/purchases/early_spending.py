"""Spending between the vote and the approval, or just before an urgent order.

It is at the buyer's risk: only an approved project takes a claim.
"""

from __future__ import annotations

import json
from collections.abc import Iterable
from datetime import date, datetime, timedelta

from sqlalchemy import func, select

from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.calendar_rules import take_working_days
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession, Motion
from micro_projects.disclosure.departures.actions import disclose_departure
from micro_projects.disclosure.departures.queries import list_departures
from micro_projects.execution.project.disclosure_actions import to_date_argument
from micro_projects.execution.project.models import Project
from micro_projects.execution.services_and_goods.models import DeliveryLine
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

_SPENT_EARLY = N_("项目%(code)s于%(approved)s立项，最早的开支发生在%(day)s，当时已表决通过。")
_REPAIRED_EARLY = N_("项目%(code)s于%(ordered)s应急立项，此前已于%(day)s抢修或支出。")
_DAYS_BEFORE_ORDER = 3
_BEFORE_ORDER = Refusal(
    "spent_before_order",
    N_("“%(title)s”的日期为%(day)s，应急项目最早只能计入%(first_day)s的抢修和开支。"),
    N_("请勿改动日期。更早的开支不得由本资金支付：请删除该项，另找物业费等其他来源；其余开支照常报销。"),
    422,
)
_BEFORE_VOTE = Refusal(
    "spent_before_vote",
    N_("“%(title)s”的日期为%(day)s，早于表决通过之日（%(first_day)s）。"),
    _BEFORE_ORDER.next,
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


def find_vote_time(project: Project) -> datetime | None:
    """Return when the council met to fund the project, if it did. Spending is accepted from then on."""
    if project.proposal_id is None:
        return None
    query = (
        select(func.max(CouncilSession.opened_at))
        .join_from(AgendaItem, CouncilSession, CouncilSession.id == AgendaItem.session_id)
        .join(Motion, Motion.item_id == AgendaItem.id)
        .where(AgendaItem.subject_id == project.proposal_id, AgendaItem.purpose == "proposal.resolve")
        .where(Motion.kind == "main", Motion.state == "carried")
    )
    return db.session.scalar(query)


def find_vote_day(project: Project) -> date | None:
    """Return the day of that vote, if there is one."""
    voted_at = find_vote_time(project)
    return voted_at.astimezone(ZONE).date() if voted_at else None


def find_earliest_day(project: Project) -> date | None:
    """Return the first day of accepted early spending, if there is one."""
    if not project.urgent_start:
        return find_vote_day(project)
    day_end = take_working_days(project.born_at, _DAYS_BEFORE_ORDER, place_queries.calendar())
    return day_end.astimezone(ZONE).date() - timedelta(days=1)


def allows_early(project: Project, day: date, title: str) -> bool:
    """Return whether a purchase's receipt or delivery is accepted although it precedes the approval.

    Raises `Refused` if such spending is accepted but this is too early.
    """
    first_day = find_earliest_day(project) if project.purchase and day < _get_approval_day(project) else None
    if first_day:
        refusal = _BEFORE_ORDER if project.urgent_start else _BEFORE_VOTE
        require(first_day <= day, refusal, title=title, day=day.isoformat(), first_day=first_day.isoformat())
    return first_day is not None


def explain_repair(by: Actor, project: Project, day: date, reason: str, now: datetime) -> None:
    """Disclose with an urgent order that its repair was done on an earlier day."""
    first_day = find_earliest_day(project) or _get_approval_day(project)
    require(
        first_day <= day,
        _BEFORE_ORDER,
        title=project.title,
        day=day.isoformat(),
        first_day=first_day.isoformat(),
    )
    require(disclose_early_spending(by, project, [day], reason, now), _NOT_EARLY)


def disclose_early_spending(
    by: Actor, project: Project, days: Iterable[date], reason: str, now: datetime
) -> bool:
    """Return whether one of these days or a delivery precedes the approval, and disclose that unless it is known."""
    delivered = select(DeliveryLine.delivered_on).where(DeliveryLine.project_id == project.id)
    approved_on = _get_approval_day(project)
    spent_on = min([approved_on, *days, *db.session.scalars(delivered)])
    first_day = find_earliest_day(project) if spent_on < approved_on else None
    if first_day is None:
        return False
    day = to_date_argument(spent_on)
    if any(json.loads(known.facts_json or "{}").get("day") == day for known in list_departures(project.ref)):
        return True
    require(reason.strip(), _REASON_NEEDED, day=spent_on.isoformat(), approved=approved_on.isoformat())
    approved = to_date_argument(approved_on)
    facts = {"approved_on": approved_on.isoformat(), "spent_on": spent_on.isoformat()}
    if project.urgent_start:
        summary = build_message(_REPAIRED_EARLY, code=project.code, ordered=approved, day=day)
        disclose_departure(by, project, "spending_before_order", summary, now, reason=reason, facts=facts)
    else:
        summary = build_message(_SPENT_EARLY, code=project.code, approved=approved, day=day)
        facts["voted_on"] = first_day.isoformat()
        disclose_departure(by, project, "early_spending", summary, now, reason=reason, facts=facts)
    return True


def explain_claim(by: Actor, project: Project, days: Iterable[date], reason: str, now: datetime) -> None:
    """Disclose a claim's early spending. Raises `Refused` if it lacks a reason, or has one but is not early."""
    require(disclose_early_spending(by, project, days, reason, now) or not reason, _NOT_EARLY)


def _get_approval_day(project: Project) -> date:
    return project.born_at.astimezone(ZONE).date()
