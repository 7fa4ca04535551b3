"""Scheduled job that reminds authors of missing signed documents before the ballot is frozen (P10)."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.places.calendar_rules import add_working_days
from micro_projects.community.places.queries import calendar
from micro_projects.cycles.models import Cycle
from micro_projects.disclosure.log.models import Notice
from micro_projects.extensions import db
from micro_projects.kernel.jobs import Due, Job
from micro_projects.kernel.refusal import N_
from micro_projects.proposals.conditions import queries as condition_queries
from micro_projects.proposals.conditions.rules import LACKS, WRITTEN
from micro_projects.proposals.proposal import queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.i18n.messages import build_message

JOB_NAME = "proposal.remind_conditions"
DAYS_LEFT = (10, 3)
"""Working days before the freeze at which reminders are sent."""
REMIND = N_(
    "您的提案《%(title)s》%(why)s请在%(until)s前将签字盖章的原件交到社区窗口，逾期将无法列入本轮投票。"
    "需签字的表格可在此打印。"
)
GET_CONSENT = N_("您的提案《%(title)s》须取得场地产权方的书面同意，才能交付表决。需签字的表格可在此打印。")


def ask_for_consent(proposal: Proposal, now: datetime) -> None:
    if "consent" in condition_queries.unmet(proposal):
        message = build_message(GET_CONSENT, title=proposal.title)
        send_notification(
            [proposal.author_id], message, f"/proposals/{proposal.code}/conditions", now, at_once=True
        )


class _AwaitingBallot(NamedTuple):
    proposal_id: int
    since: datetime
    cycle: Cycle
    first_d2: datetime
    simplified: bool


def _list_awaiting_ballot() -> list[_AwaitingBallot]:
    """Return the advanced proposals of open cycles, once their procedure has a deliberation notice."""
    first = select(func.min(Notice.posted_at)).where(Notice.cycle_id == Cycle.id, Notice.kind == "D2")
    posted = (
        first.where(Notice.simplified == Proposal.simplified).correlate(Cycle, Proposal).scalar_subquery()
    )
    query = (
        select(Proposal.id, Proposal.state_since, Cycle, posted, Proposal.simplified)
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .where(Proposal.state == "advanced", Cycle.state == "open", posted.is_not(None))
        .order_by(Proposal.id)
    )
    return [_AwaitingBallot(*row) for row in db.session.execute(query)]


def find_due_reminders(now: datetime) -> Iterator[Due]:
    """Yield the reminders that are due.

    Authors are reminded of missing signed documents; of two missed days, only the later counts.
    """
    waiting = _list_awaiting_ballot()
    done_keys = queries.done_keys(JOB_NAME) if waiting else set()
    working_days = calendar()
    for candidate in waiting:
        days = candidate.cycle.pack.freeze_days
        if now >= add_working_days(candidate.first_d2, days, working_days):
            continue
        remind_at = {
            days_left: max(
                candidate.since, add_working_days(candidate.first_d2, days - days_left, working_days)
            )
            for days_left in DAYS_LEFT
            if days_left < days
        }
        if candidate.simplified:  # its short notice leaves time for only one reminder
            remind_at = {0: max(candidate.since, candidate.first_d2)}
        reached = [days_left for days_left, moment in remind_at.items() if moment <= now]
        if reached and f"{candidate.proposal_id}:{min(reached)}" not in done_keys:
            yield Due(f"{candidate.proposal_id}:{min(reached)}", remind_at[min(reached)])


def remind(due: Due, now: datetime) -> None:
    proposal = queries.by_id(int(due.key.partition(":")[0]))
    missing = [kind for kind in condition_queries.unmet(proposal) if kind in WRITTEN]
    until = condition_queries.find_deadline(queries.cycle_of(proposal), proposal.simplified)
    if missing and until and now < until:
        message = build_message(
            REMIND, title=proposal.title, why=[build_message(LACKS[kind]) for kind in missing], until=until
        )
        send_notification([proposal.author_id], message, f"/proposals/{proposal.code}/conditions", now)


JOB = Job(JOB_NAME, find_due_reminders, remind, among=Proposal.state == "advanced")
