"""Commands to replace a contractor (X3): an officer proposes, the contractor responds and finance decides."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.places import queries as place_queries
from micro_projects.execution.activities.project_changes import cancel_coming_activities
from micro_projects.execution.contractors.suspension_actions import suspend
from micro_projects.execution.money.funds import project_actions
from micro_projects.execution.on_screen.contracts import pause_actions
from micro_projects.execution.on_screen.payments import advance_actions
from micro_projects.execution.on_screen.procurement.award_actions import cancel_award
from micro_projects.execution.on_screen.sending import actions as sending_actions
from micro_projects.execution.on_screen.settlement import rules as settlement_rules
from micro_projects.execution.on_screen.settlement.actions import close_claim_tasks, open_claim_task, unpaid
from micro_projects.execution.on_screen.settlement.claims import kept_under_contract, owed
from micro_projects.execution.on_screen.settlement.models import Termination
from micro_projects.execution.project import award_queries, parties, queries, refusals, task_actions
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.disclosure_actions import disclose, transition_and_disclose
from micro_projects.execution.project.machine import MACHINE, MILESTONE
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.notifications import (
    CONTRACT_ENDED,
    FIRM_KEPT,
    TO_ASK_REST,
    TO_SAY_ITS_SIDE_FIRST,
    url,
)
from micro_projects.execution.project.obstacle_queries import require_unblocked
from micro_projects.execution.project.on_screen import permit_step
from micro_projects.execution.project.recusal import require_unbarred
from micro_projects.execution.project.termination.termination_actions import invite_contractor_response
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.web.i18n.messages import build_message

PROPOSED = N_("项目%(code)s“%(title)s”提请更换承接单位，理由：%(reason)s")
KEPT = N_("项目%(code)s“%(title)s”不更换承接单位，合同继续，理由：%(reason)s")
REPLACED = N_("项目%(code)s“%(title)s”更换承接单位，原合同终止，理由：%(reason)s")


def propose_replacement(by: Actor, project: Project, reason: str, fault: str, now: datetime) -> Termination:
    """Propose replacing the contractor. The contractor is invited to respond before finance decides."""
    permit_step(by, "project.propose_replacement", project)
    require(MACHINE.can(project.state, "replace"), refusals.NOT_RUNNING)
    contract = parties.contract_in_force(project)
    replacement = invite_contractor_response(
        by, project, contract, reason, fault, now, letter=TO_SAY_ITS_SIDE_FIRST, only_contract=True
    )
    due = place_queries.due_after(replacement.hear_until or now, get_ruleset(project).vary_days)
    task_actions.open_task(project, "replace_finance", "finance", now, due=due)
    message = build_message(PROPOSED, code=project.code, title=project.title, reason=reason)
    disclose(project, "termination_proposed", message, now, {"fault": fault, "reason": reason})
    return replacement


def _require_decidable_replacement(by: Actor, project: Project, now: datetime) -> Termination:
    """Return the pending replacement proposal after checking that `by` may decide it now.

    Raises `Refused` if `by` proposed it or has a conflict of interest, or the contractor still has time to respond.
    """
    permit_step(by, "project.replace", project)
    replacement = queries.termination(project.id)
    replacement = require_found(
        replacement if parties.is_being_replaced(replacement) else None, settlement_rules.NO_REPLACEMENT
    )
    require_unbarred(by, project, "replace_finance", replacement)
    hearing_over = (
        replacement.heard_at is not None or replacement.hear_until is None or replacement.hear_until <= now
    )
    require(hearing_over, settlement_rules.STILL_HEARING, at=replacement.hear_until)
    return replacement


def keep_contractor(by: Actor, project: Project, reason: str, now: datetime) -> None:
    replacement = _require_decidable_replacement(by, project, now)
    require(reason.strip(), refusals.REASON_NEEDED)
    replacement.carried = False
    replacement.carried_at = now
    replacement.closed_at = now
    db.session.flush()
    audit_trail.write_audit_entry(by, "project.keep_firm", project.ref, now)
    for task in ("hear_firm", "replace_finance"):
        task_actions.complete_task(project, task, now)
    notification = build_message(FIRM_KEPT, title=project.title, reason=reason)
    inbox.send_notification(
        parties.with_representative(project, replacement.proposed_by), notification, url(project), now
    )
    message = build_message(KEPT, code=project.code, title=project.title, reason=reason)
    disclose(project, "termination_lost", message, now)


def replace(by: Actor, project: Project, now: datetime) -> None:
    """Approve a proposed contractor replacement as finance staff, ending the contract.

    Verified work stays owed to its contractor; the remaining money is available for the next one. A contractor at
    fault is put up for suspension (notice E7).
    """
    replacement = _require_decidable_replacement(by, project, now)
    contract = parties.contract_in_force(project)
    require_unblocked(project, "replace_finance")
    pause_actions.end_with_contract(by, project, replacement.reason, now)
    transition_and_disclose(project, "replace", by=by, at=now)
    cancel_coming_activities(project, "procuring", now)
    replacement.carried = True
    replacement.carried_at = now
    replacement.confirmed_by = by.id
    replacement.confirmed_at = now
    replacement.closed_at = now
    db.session.flush()
    for milestone in queries.milestones(contract.id):
        if milestone.state != "verified":
            apply_transition(milestone, MILESTONE, "drop", by=by, at=now)
    contract.ended_at = now
    contract.ended_reason = replacement.reason
    task_actions.complete_all_tasks(project, now)
    representative_id = award_queries.get_representative_id(contract.contractor_id)
    inbox.send_notification(
        [representative_id],
        build_message(CONTRACT_ENDED, title=project.title),
        url(project),
        now,
        at_once=True,
    )
    advance_actions.ask_back(project, contract, now)
    close_claim_tasks(
        project, contract, now
    )  # Of a reversed advance, only the earned part may be requested again.
    open_claim_task(project, contract, owed(contract), now, TO_ASK_REST)
    if award := award_queries.award(project.id):
        cancel_award(by, project, award, replacement.reason, now)
    else:  # an imported contract
        due = place_queries.due_after(now, get_ruleset(project).procure_days)
        task_actions.open_task(project, "procure", "officer", now, due=due)
    message = build_message(REPLACED, code=project.code, title=project.title, reason=replacement.reason_told)
    project_actions.replace(by, project.subject, kept_under_contract(project, unpaid(project)), message, now)
    sending_actions.announce_holds(project, contract, now)
    if replacement.fault == "contractor":
        suspend(by, project, "replaced", replacement.reason, now, told=replacement.reason_told)
