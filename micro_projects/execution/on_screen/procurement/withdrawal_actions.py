"""Commands to withdraw an award or an invitation before a contract: an officer asks and finance decides (X3)."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail.actions import apply_transition, write_audit_entry
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.facts.redactable_parts import mark_user_text
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.execution.on_screen.procurement import queries, rules, sealing
from micro_projects.execution.on_screen.procurement.actions import get_budget
from micro_projects.execution.on_screen.procurement.award_actions import cancel_award
from micro_projects.execution.on_screen.procurement.models import Withdrawal
from micro_projects.execution.project import award_queries, refusals, task_actions
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.disclosure_actions import disclose
from micro_projects.execution.project.machine import MACHINE
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.notifications import url
from micro_projects.execution.project.on_screen import permit_step
from micro_projects.execution.project.recusal import require_unbarred
from micro_projects.execution.project.size_rules import may_purchase
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.web.i18n.messages import build_message

_AWARD = N_("中选结果")
_INVITATION = N_("本次报价邀请")
_REQUESTED = N_("项目%(code)s“%(title)s”申请撤回%(what)s，待财务确认。如有不同意见，请告知财务。")
_DECLINED = N_("项目%(code)s“%(title)s”的%(what)s不予撤回，继续有效。")
_CONFIRMED = N_("项目%(code)s“%(title)s”的%(what)s经财务确认已撤回，资金仍留在本项目。")


def request_withdrawal(by: Actor, project: Project, reason: str, now: datetime) -> Withdrawal:
    """Ask to withdraw the award or, if there is none, the latest invitation. Both then wait for the decision."""
    permit_step(by, "project.request_withdrawal", project)
    invitation = require_found(award_queries.procurement(project.id), rules.NOTHING_TO_WITHDRAW)
    require(project.state == "procuring" and invitation.void_at is None, rules.NOTHING_TO_WITHDRAW)
    require(queries.find_open_withdrawal(project.id) is None, refusals.WITHDRAWAL_OPEN)
    require(reason.strip(), refusals.REASON_NEEDED)
    award = award_queries.award(project.id)
    withdrawal = Withdrawal(
        project_id=project.id,
        procurement_id=invitation.id,
        award_id=award.id if award else None,
        reason=reason,
        proposed_by=by.id,
        state=rules.WITHDRAWAL.start,
        state_since=now,
    )
    db.session.add(withdrawal)
    db.session.flush()
    write_audit_entry(by, "project.request_withdrawal", project.ref, now, number=invitation.number)
    due = place_queries.due_after(now, get_ruleset(project).award_days)
    task_actions.open_task(project, "decide_withdrawal", "finance", now, due=due)
    _announce(project, withdrawal, "award_withdrawal", _REQUESTED, reason, now)
    return withdrawal


def decline_withdrawal(by: Actor, project: Project, reason: str, now: datetime) -> None:
    """Decline the open request with a public reason, so that the award or invitation stands."""
    withdrawal = _decide(by, project, "decline", now)
    require(reason.strip(), refusals.REASON_NEEDED)
    _announce(project, withdrawal, "award_withdrawal", _DECLINED, reason, now)


def confirm_withdrawal(by: Actor, project: Project, now: datetime) -> None:
    """Cancel the award or void the invitation. The money stays committed, and a notice E1 keeps its objections."""
    withdrawal = _decide(by, project, "confirm", now)
    reason = withdrawal.reason_told
    if withdrawal.award:
        notice, _hold = require_found(log_queries.newest(project.id, "E1"), refusals.NO_AWARD)
        withdrawal.notice_id = notice.id
        cancel_award(by, project, withdrawal.award, rules.WITHDRAWN, now)
        _announce(project, withdrawal, "award_cancelled", _CONFIRMED, reason, now, outcome=rules.WITHDRAWN)
        return
    invitation = withdrawal.invitation
    if invitation.void_at is None:  # an objection or a new scope may have voided it meanwhile
        invitation.void_at = now
        invitation.void_why = rules.WITHDRAWN
    sealing.destroy_once_opened(invitation.public_key)  # sealed prices stay secret for ever
    _open_next_task(by, project, now)
    facts = {"number": invitation.number, "why": rules.WITHDRAWN}
    _announce(project, withdrawal, "quotations_void", _CONFIRMED, reason, now, **facts)


def _decide(by: Actor, project: Project, act: str, now: datetime) -> Withdrawal:
    """Close and return the open request. Whoever is tied to any bidder has a stake in it."""
    permit_step(by, "project.decide_withdrawal", project)
    withdrawal = require_found(queries.find_open_withdrawal(project.id), rules.NO_WITHDRAWAL)
    require(by.id != withdrawal.proposed_by, refusals.OWN_WORK)
    require_unbarred(by, project, "decide_withdrawal")
    apply_transition(withdrawal, rules.WITHDRAWAL, act, by=by, at=now, project=project.id)
    withdrawal.decided_by = by.id
    task_actions.complete_task(project, "decide_withdrawal", now)
    return withdrawal


def _open_next_task(by: Actor, project: Project, now: datetime) -> None:
    """Ask for a new invitation. A small project starts afresh, so that it can also be bought on receipts."""
    task_actions.complete_task(project, "open", now)
    task_actions.complete_task(project, "award", now)
    ruleset = get_ruleset(project)
    is_small = may_purchase(project.paperwork, max(get_budget(project), project.procedure_amount), ruleset)
    # Receipts need no award notice, so they must not be a way round one, or round a pending change.
    is_held = queries.is_award_notice_holding(project.id) or project_queries.open_variation(project.id)
    if is_small and not (is_held or project_queries.contracts(project.id)):
        apply_transition(project, MACHINE, "withdraw_invitation", by=by, at=now)
    else:
        due = place_queries.due_after(now, ruleset.procure_days)
        task_actions.open_task(project, "award", "officer", now, due=due)


def _announce(
    project: Project,
    withdrawal: Withdrawal,
    kind: str,
    text: str,
    reason: str,
    now: datetime,
    **facts: object,
) -> None:
    """Publish a step, and tell the bidders: a winner who never pulled out can then say so."""
    what = build_message(_AWARD if withdrawal.award_id else _INVITATION)
    message = build_message(text, code=project.code, title=project.title, what=what)
    recipients = {withdrawal.proposed_by, *queries.list_bidder_ids(withdrawal.procurement_id)}
    inbox.send_notification(recipients, message, f"{url(project)}/procurement", now, at_once=True)
    disclose(project, kind, message, now, {**facts, "reason": mark_user_text(reason)})
