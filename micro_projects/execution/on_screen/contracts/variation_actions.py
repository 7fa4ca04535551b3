"""Commands for variations of price, schedule or scope (X6).

Those over the threshold need the council's approval and notice E6. Increases come from the variation reserve.
"""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.community.inbox import actions as inbox
from micro_projects.deliberation.council.motions.queries import decided_in_office
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.notices import actions as notice_actions
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.money.funds.year.queries import find_available
from micro_projects.execution.on_screen.contracts.models import Variation
from micro_projects.execution.on_screen.milestones.models import Milestone
from micro_projects.execution.on_screen.settlement.queries import is_accepted
from micro_projects.execution.project import award_queries, parties, queries, refusals, rules, task_actions
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.disclosure_actions import disclose, is_latest_notice, post
from micro_projects.execution.project.machine import LAPSES, VARIATION
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.notifications import NOT_POSSIBLE, NOT_VARIED, VARIED, url
from micro_projects.execution.project.obstacle_queries import require_unblocked
from micro_projects.execution.project.on_screen import permit_step
from micro_projects.execution.project.recusal import require_unbarred
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, Refusal, Refused, require, require_found
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import Sentence, build_message
lazy from micro_projects.execution.money.funds import project_actions
lazy from micro_projects.execution.on_screen.contracts.queries import (
    find_unallocated_for,
    on_notice_elsewhere,
)
lazy from micro_projects.execution.on_screen.payments.conditions import payable
lazy from micro_projects.execution.project import procedure_actions

PROPOSED = N_(
    "项目%(code)s“%(title)s”提出第%(number)d号变更：金额变化%(amount)s，期限变化%(days)d天。理由：%(reason)s"
)
NOTICED = N_(
    "项目%(code)s“%(title)s”第%(number)d号变更公示：金额变化%(amount)s，期限变化%(days)d天，议事会已同意。"
    "理由：%(reason)s"
)
NOTICED_BY_OFFICE = N_(
    "项目%(code)s“%(title)s”第%(number)d号变更公示：金额变化%(amount)s，期限变化%(days)d天，"
    "议事会扣除回避后应到不足五人，由街道代为决定同意。理由：%(reason)s"
)
EFFECTIVE = N_("项目%(code)s“%(title)s”第%(number)d号变更生效：金额变化%(amount)s，期限变化%(days)d天。")
ENDED = N_("项目%(code)s“%(title)s”第%(number)d号变更没有生效。")
REFUSED = N_("项目%(code)s“%(title)s”第%(number)d号变更街道没有确认，不生效。理由：%(reason)s")
LAPSED = N_("项目%(code)s“%(title)s”第%(number)d号变更已无法生效：%(why)s")
OVER_UNALLOCATED = Refusal(
    "over_reserve",
    N_("未安排的年度资金和变更预备金合计仅余%(left)s，不足以追加%(amount)s。"),
    N_("请将追加金额调至%(left)s以内。如已提出变更，请先由街道作出不予确认的决定，再重新提出。"),
    422,
)
VARIABLE = ("contracted", "executing", "suspended", "rectifying")


def propose_variation(
    by: Actor,
    project: Project,
    milestone: Milestone,
    amount: Money,
    days: int,
    scope: bool,
    reason: str,
    now: datetime,
) -> Variation:
    """Propose and return a variation, as the contractor, a worker or the officer.

    The cycle rules determine whether the council must approve it. Raises `Refused` if another variation is open,
    nothing changes or a limit is exceeded.
    """
    permit_step(by, "project.propose_variation", project)
    require(project.state in VARIABLE, refusals.NOT_RUNNING)
    if by.holds(frozenset({"worker", "officer"}), project.path):
        # Lateness is penalised, so only the contractor may shorten its own schedule.
        require(days >= 0, refusals.SOONER_BY_FIRM)
    else:
        parties.require_contractor(by, project)
    contract = parties.contract_in_force(project)
    require(queries.open_variation(project.id) is None, refusals.VARIATION_OPEN)
    require(amount or days or scope, refusals.NOTHING_VARIED)
    require(not (days and is_accepted(project.id)), refusals.DAYS_FIXED)
    require(reason.strip(), refusals.REASON_NEEDED)
    earned = milestone.state == "verified" and amount < ZERO
    require(not earned, refusals.VERIFIED_ALREADY, milestone=milestone.title)
    require_within(project, milestone, amount)
    earlier_amounts = [earlier.amount for earlier in queries.effective_variations(contract.id)]
    council = rules.needs_council_approval(
        earlier_amounts, amount, contract.amount, get_ruleset(project).variation, scope
    )
    variation = Variation(
        project_id=project.id,
        contract_id=contract.id,
        milestone_id=milestone.id,
        number=queries.next_number(Variation, project.id),
        amount=amount,
        days=days,
        scope=scope,
        council=council,
        reason=reason,
        proposed_by=by.id,
        proposed_at=now,
        decided_by=None,
        decided_reason=None,
        effective_at=None,
        state=VARIATION.start,
        state_since=now,
    )
    return put_forward(by, project, variation, now)


def put_forward(by: Actor, project: Project, variation: Variation, now: datetime) -> Variation:
    """Store and publish a proposed variation, open a task for the council or officer, and return it."""
    db.session.add(variation)
    db.session.flush()
    number = variation.number
    fen = variation.amount.fen
    audit_trail.write_audit_entry(by, "project.propose_variation", project.ref, now, number=number, fen=fen)
    task, holder = ("vary_council", "council") if variation.council else ("vary_officer", "officer")
    task_actions.open_task(project, task, holder, now)
    message = build_message(PROPOSED, **_build_message_params(project, variation), reason=variation.reason)
    disclose(project, "variation_proposed", message, now, _build_log_facts(variation))
    return variation


def require_within(
    project: Project, milestone: Milestone | None, amount: Money, *, noticed: bool = False
) -> None:
    """Raise `Refused` if a price change exceeds the cap or reserve, adds to verified work or cuts requested money.

    `milestone` is None for a variation before the contract, which is never a reduction. A variation that is already
    on public notice (`noticed`) has first claim on the reserve.
    """
    if milestone is not None and amount > ZERO:  # It would be paid uninspected.
        require(milestone.state != "verified", refusals.VERIFIED_ALREADY, milestone=milestone.title)
    if amount > ZERO:
        total = project.approved + funds_queries.total(project.id, "supplement") + amount
        require(total <= project.cap, refusals.OVER_CAP, total=total, cap=project.cap)
        assert project.cycle_id is not None
        promised = ZERO if noticed else on_notice_elsewhere(project)
        unallocated = ZERO if milestone else find_unallocated_for(project)
        available = max(unallocated + find_available(project.cycle_id, "variation_reserve") - promised, ZERO)
        require(
            amount <= available,
            OVER_UNALLOCATED if unallocated else refusals.OVER_RESERVE,
            left=available,
            amount=amount,
        )
    if milestone is not None and amount < ZERO:
        limit = min(payable(milestone), funds_queries.balance(project.id, "contracted"))
        require(-amount <= limit, refusals.OVER_REDUCED, limit=limit)


def obstacle(project: Project, variation: Variation) -> Refused | None:
    """Return the error that currently prevents an open variation from taking effect, or None."""
    try:
        require(project.state != "terminated", refusals.TERMINATED)
        require_within(
            project, _get_varied_milestone(variation), variation.amount, noticed=variation.state == "noticed"
        )
    except Refused as refused:
        return refused
    return None


def _build_message_params(project: Project, variation: Variation) -> dict[str, object]:
    return {
        "code": project.code,
        "title": project.title,
        "number": variation.number,
        "amount": variation.amount,
        "days": variation.days,
    }


def _build_log_facts(variation: Variation) -> dict[str, object]:
    milestone = _get_varied_milestone(variation)
    return {
        **({"milestone": milestone.number} if milestone else {}),
        "council": variation.council,
        "days": variation.days,
        "fen": variation.amount.fen,
        "number": variation.number,
        "scope": variation.scope,
    }


def variation_decided(project: Project, carried: bool, by: Actor, now: datetime) -> None:
    """Apply the council's decision on the open variation; do nothing if the project has been terminated."""
    if project.state == "terminated":
        return
    variation = require_found(queries.open_variation(project.id), refusals.NO_VARIATION)
    apply_transition(variation, VARIATION, "carry" if carried else "lose", by=by, at=now, project=project.id)
    task_actions.complete_task(project, "vary_council", now)
    if carried:
        task_actions.open_task(project, "vary_officer", "officer", now)
    else:
        _announce_variation_ended(project, variation, now)


def confirm_variation(by: Actor, project: Project, now: datetime) -> None:
    """Confirm the open variation as the officer.

    A minor variation takes effect at once; one approved by the council goes on notice (E6).
    """
    permit(by, "project.decide_variation", project.place_id, project.path)
    variation = require_found(queries.open_variation(project.id), refusals.NO_VARIATION)
    require_unbarred(by, project, "vary_officer", variation)
    _require_decided(project, variation)
    require_unblocked(project, "vary_officer")
    if refused := obstacle(project, variation):
        raise refused
    variation.decided_by = by.id
    task_actions.complete_task(project, "vary_officer", now)
    if variation.council:
        apply_transition(variation, VARIATION, "post", by=by, at=now, project=project.id)
        message = _build_notice_text(project, variation)
        notice_actions.post_notice(
            by, "E6", project.subject, [project.ref], message, now, facts=_build_log_facts(variation)
        )
    else:
        variation.effective_at = now
        apply_transition(variation, VARIATION, "confirm", by=by, at=now, project=project.id)
        _apply_variation(by, project, variation, now)


def _build_notice_text(project: Project, variation: Variation) -> Sentence:
    """Build the text of a variation's public notice, which differs if the sub-district decided it."""
    by_office = decided_in_office("project.vary", [project.id], variation.proposed_at)
    return build_message(
        NOTICED_BY_OFFICE if by_office else NOTICED,
        **_build_message_params(project, variation),
        reason=variation.reason_told,
    )


def _get_varied_milestone(variation: Variation) -> Milestone | None:
    return db.session.get_one(Milestone, variation.milestone_id) if variation.milestone_id else None


def _require_decided(project: Project, variation: Variation) -> None:
    share = f"{get_ruleset(project).variation / 100:g}"
    require(not variation.waits_for_council, refusals.NEEDS_COUNCIL, share=share)


def refuse_variation(by: Actor, project: Project, reason: str, now: datetime) -> None:
    permit(by, "project.decide_variation", project.place_id, project.path)
    variation = require_found(queries.open_variation(project.id), refusals.NO_VARIATION)
    parties.require_no_conflict_of_interest(by, project)
    _require_decided(project, variation)
    require(reason.strip(), refusals.REASON_NEEDED)
    variation.decided_by = by.id
    variation.decided_reason = reason
    apply_transition(variation, VARIATION, "refuse", by=by, at=now, project=project.id)
    task_actions.complete_task(project, "vary_officer", now)
    _announce_variation_ended(project, variation, now)


def apply_after_notice(project: Project, by: Actor, now: datetime) -> None:
    """After notice E6, the variation takes effect, or lapses if it cannot; a freeze only delays it."""
    variation = queries.open_variation(project.id)
    if variation is None or variation.state != "noticed":
        return
    permit(by, "project.take_effect", project.place_id, project.path)
    notice_actions.require_gate(project.ref, "E6", now)
    if refused := obstacle(project, variation):
        lapse(by, project, variation, refused.refusal.code, now)
        return
    variation.effective_at = now
    apply_transition(variation, VARIATION, "take_effect", by=by, at=now, project=project.id)
    _apply_variation(by, project, variation, now)


def variation_upheld(by: Actor, project: Project, outcome: str, notice: Notice, now: datetime) -> None:
    """On an upheld objection to E6, outcome `fact` posts a correction; any other voids the variation."""
    variation = queries.open_variation(project.id)
    if variation is None or variation.state != "noticed" or not is_latest_notice(notice, project):
        return
    if outcome == "fact":
        post(
            by,
            "E6",
            project,
            _build_notice_text(project, variation),
            _build_log_facts(variation),
            now,
            notice,
        )
        return
    apply_transition(variation, VARIATION, "void", by=by, at=now, project=project.id, outcome=outcome)
    _announce_variation_ended(project, variation, now)


def lapse(by: Actor, project: Project, variation: Variation, why: str, now: datetime) -> None:
    """End a variation that can no longer take effect; `why` is a key of `LAPSES`."""
    variation.decided_reason = why
    apply_transition(variation, VARIATION, "lapse", by=by, at=now, project=project.id, why=why)
    params = {"title": project.title, "number": variation.number, "why": build_message(LAPSES[why])}
    recipients = parties.with_representative(project, variation.proposed_by) | {variation.decided_by}
    inbox.send_notification(recipients, build_message(NOT_POSSIBLE, **params), f"{url(project)}/plan", now)
    message = build_message(LAPSED, code=project.code, **params)
    disclose(
        project, "variation_ended", message, now, {**_build_log_facts(variation), "state": variation.state}
    )


def _announce_variation_ended(project: Project, variation: Variation, now: datetime) -> None:
    params = {"code": project.code, "title": project.title, "number": variation.number}
    reason = variation.decided_reason
    message = build_message(REFUSED, **params, reason=reason) if reason else build_message(ENDED, **params)
    _notify_parties(project, variation, NOT_VARIED, now)
    disclose(
        project, "variation_ended", message, now, {**_build_log_facts(variation), "state": variation.state}
    )


def _notify_parties(project: Project, variation: Variation, msgid: str, now: datetime) -> None:
    message = build_message(msgid, title=project.title, number=variation.number)
    inbox.send_notification(
        parties.with_representative(project, variation.proposed_by), message, f"{url(project)}/plan", now
    )


def _apply_variation(by: Actor, project: Project, variation: Variation, now: datetime) -> None:
    """Apply a variation to the project's scope, deadlines and ledger, send notifications and publish it."""
    message = build_message(EFFECTIVE, **_build_message_params(project, variation))
    _notify_parties(project, variation, VARIED, now)
    if variation.milestone_id is None:
        _void_invitation_if_rescoped(project, variation, now)
    elif variation.days:
        task_actions.postpone(project, variation.days, now, variation.milestone_id)
    if variation.amount and variation.contract_id is None:
        from_pool = min(variation.amount, find_unallocated_for(project))
        project_actions.add(
            by, project.subject, variation.amount, message, _build_log_facts(variation), now, from_pool
        )
    elif variation.amount:
        project_actions.vary(by, project.subject, variation.amount, message, _build_log_facts(variation), now)
    else:
        disclose(project, "variation", message, now, _build_log_facts(variation))
    procedure_actions.apply_limit(by, project.id, now)


def _void_invitation_if_rescoped(project: Project, variation: Variation, now: datetime) -> None:
    """Void the current invitation to quote if a pre-contract variation changed the scope."""
    invitation = award_queries.procurement(project.id)
    if variation.scope and not project.on_paper and invitation is not None and invitation.void_at is None:
        invitation.void_at = now
        invitation.void_why = "rescoped"
        db.session.flush()
