"""Why something on an agenda, or missing from it, cannot be voted on."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime, timedelta

from sqlalchemy import exists, select

from micro_projects.community.next_steps.collector import collect_steps
from micro_projects.community.next_steps.display import StepLine, describe_steps
from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.places.models import Place
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.deliberation.council.convening import upcoming_motions
from micro_projects.deliberation.council.convening.actions import DueMotion
from micro_projects.deliberation.council.minutes.sentence_templates import ENDED
from micro_projects.deliberation.council.motions.actions import is_among
from micro_projects.deliberation.council.paper_records.timing_queries import load_readiness
from micro_projects.deliberation.council.paper_records.timing_rules import (
    WAITS,
    MeetingTimes,
    Readiness,
    find_refusal,
)
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession
from micro_projects.deliberation.council.sessions.queries import LIVE, on_live_agendas
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_
from micro_projects.proposals.conditions import queries as condition_queries
from micro_projects.proposals.conditions import rules as condition_rules
from micro_projects.proposals.proposal.models import Proposal, Rerun
from micro_projects.proposals.proposal.rules import UNDER_WAY
from micro_projects.proposals.step_queries import is_objected, list_in_batches

OBJECTED = N_("尚有异议未办结，办结前不得表决。")
REWRITE = N_("异议成立，须先修改文本并重新商议。")
INCOMPLETE = N_("表决条件尚不齐备：议事会可以否决；即使表决通过也不予实施，须补齐条件后重新表决。")
CHANGED = N_("会议通知发出后，文本或价格有变动，须更新材料并重新通知。")
NOT_LISTED = N_("公示尚未生效或表决名单尚未确定，暂无法表决。")
NOT_READY = N_("该提案未能提交本次会议审议，待手续办结后另行通知。办理进展请查看提案页。")
NOT_DUE = N_("该事项情况有变，不再按原动议表决。")
DELAYS = (INCOMPLETE, *(refusal.why for refusal in WAITS))
"""The obstacles that leave a vote on paper possible."""
USUAL_LENGTH = timedelta(hours=3)
"""Stands for a meeting's end until its paper record states it."""


def find_item_obstacles(
    session: CouncilSession,
    items: Sequence[AgendaItem],
    now: datetime,
    *,
    agenda: Mapping[AgendaItem, Readiness] | None = None,
) -> dict[int, str]:
    """Return by item number why it cannot be voted on or will not return; `agenda` may be preloaded."""
    undecided = [item for item in items if item.subject_id and item.state in ("waiting", "put_off")]
    waiting = [item for item in undecided if item.state == "waiting" and session.state in LIVE]
    reasons = _explain_proposals([item.subject_id for item in undecided if item.subject_kind == "proposal"])
    obstacles = {
        item.number: reasons[item.subject_id]
        for item in undecided
        if reasons.get(item.subject_id) in ENDED.values()
    }
    hook = cycle_hookspecs.list_due_motions
    due = {
        purpose: hook(purpose, session.place_id, now) if hook.is_implemented(purpose) else []
        for purpose in {item.purpose for item in waiting}
    }
    stale = [item for item in waiting if not is_among(item, due[item.purpose])]
    upcoming = upcoming_motions.list_upcoming_motions(session.place_id) if stale else []
    for item in stale:
        expected = [*due[item.purpose], *(motion for purpose, motion in upcoming if purpose == item.purpose)]
        reason = reasons.get(item.subject_id, NOT_DUE)
        if reason in (NOT_READY, NOT_DUE, INCOMPLETE) and any(
            motion.subject.id == item.subject_id for motion in expected
        ):
            reason = NOT_LISTED if is_among(item, expected) else CHANGED
        elif reason == INCOMPLETE:  # that alone would leave the motion due
            reason = NOT_READY
        if reason != NOT_LISTED or now >= session.starts_at:  # until then, waiting for the notice is normal
            obstacles[item.number] = reason
    if session.opened_at is None and now >= session.starts_at:
        unexplained = [item for item in waiting if obstacles.get(item.number) in (None, NOT_LISTED)]
        agenda = load_readiness(unexplained) if agenda is None else agenda
        obstacles |= _explain_timing(
            session, {item: agenda[item] for item in unexplained if item in agenda}, now
        )
    return {
        item.number: INCOMPLETE for item in waiting if reasons.get(item.subject_id) == INCOMPLETE
    } | obstacles


def list_incomplete(items: Sequence[AgendaItem]) -> list[AgendaItem]:
    """Return the undecided items whose proposal lacks a condition, so that only a no would take effect."""
    deciding = [
        item for item in items if item.purpose == "proposal.resolve" and item.state in ("waiting", "open")
    ]
    reasons = _explain_proposals([item.subject_id for item in deciding])
    return [item for item in deciding if reasons.get(item.subject_id) == INCOMPLETE]


def _explain_timing(
    session: CouncilSession, agenda: Mapping[AgendaItem, Readiness], now: datetime
) -> dict[int, str]:
    """Return, by item number, what a paper record of the meeting as announced would be told."""
    starts_at = session.starts_at
    times = MeetingTimes(
        announced_at=session.recordable_from, started_at=starts_at, ended_at=starts_at + USUAL_LENGTH
    )
    return {
        item.number: refusal.why
        for item, readiness in agenda.items()
        if (refusal := find_refusal(readiness, times, now)) and (refusal in WAITS or now > times.ended_at)
    }


def find_motion_obstacles(motions: Sequence[DueMotion]) -> dict[str, str]:
    """Return, by key, what must be cleared up before the meeting for motions that can already be put on its agenda."""
    keys: dict[int | None, str] = {
        motion.due.subject.id: motion.key
        for motion in motions
        if motion.due.earliest or motion.purpose == "proposal.resolve"
    }
    return {
        keys[proposal_id]: reason
        for proposal_id, reason in _explain_proposals(list(keys)).items()
        if reason not in (NOT_READY, NOT_DUE)
    }


def _explain_proposals(proposal_ids: Sequence[int | None]) -> dict[int | None, str]:
    """Return the reason to give if a motion on each proposal is not due."""
    owes_text = exists().where(Rerun.proposal_id == Proposal.id, Rerun.settled_at.is_(None))
    query = select(Proposal, is_objected(), owes_text).where(Proposal.id.in_(proposal_ids))
    rows = db.session.execute(query).all() if proposal_ids else []
    conditions = condition_queries.load_conditions(row[0] for row in rows if row[0].state == "advanced")
    reasons: dict[int | None, str] = {}
    for proposal, objected, owed in rows:
        if proposal.state in ENDED:
            reasons[proposal.id] = ENDED[proposal.state]
        elif objected or owed:
            reasons[proposal.id] = OBJECTED if objected else REWRITE
        elif condition_rules.unmet(conditions.get(proposal.id, ())):
            reasons[proposal.id] = INCOMPLETE
        else:
            reasons[proposal.id] = NOT_READY if proposal.state in UNDER_WAY else NOT_DUE
    return reasons


def list_left_off(place: Place, motions: Sequence[DueMotion], now: datetime) -> list[StepLine]:
    """Return the first step of each screened proposal that no agenda can take yet."""
    scope = Scope({place.id: place.path}, now)
    offered_ids = {motion.due.subject.id for motion in motions}
    rows = [row for row, _batch in list_in_batches(scope, *UNDER_WAY) if row.proposal.id not in offered_ids]
    if not rows:
        return []
    scheduled_ids = {subject_id for _purpose, subject_id in on_live_agendas(place.id, now)}
    codes = {row.record.code for row in rows if row.proposal.id not in scheduled_ids}
    steps = collect_steps(scope, ("proposals", "deliberation", "council_summaries", "voting"))
    first_lines = {line.step.record.code: line for line in reversed(describe_steps(steps, None, now))}
    return [first_lines[code] for code in sorted(codes & first_lines.keys())]
