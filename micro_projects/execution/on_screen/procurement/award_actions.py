"""Commands to award a contract, post notice E1 and cancel awards (X3)."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.facts.redactable_parts import mark_user_text
from micro_projects.disclosure.log.models import Notice
from micro_projects.execution.contractors import queries as contractor_queries
from micro_projects.execution.contractors import tie_rules
from micro_projects.execution.contractors.log_names import mark_name, name_in_summary
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.contractors.tie_rules import Tie
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.on_screen.debts.queries import list_debts
from micro_projects.execution.on_screen.external_awards.rules import OWN_PROCEDURE
from micro_projects.execution.on_screen.procurement import queries as procurement_queries
from micro_projects.execution.on_screen.procurement import rules as procurement_rules
from micro_projects.execution.on_screen.procurement.actions import (
    require_not_suspended,
    was_quoting_period_cut_short,
)
from micro_projects.execution.on_screen.procurement.models import Award, Procurement, Quotation
from micro_projects.execution.on_screen.procurement.opening_actions import note_ties, tie_facts
from micro_projects.execution.project import (
    award_queries,
    hook_queries,
    queries,
    refusals,
    rules,
    task_actions,
)
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.disclosure_actions import disclose, is_latest_notice, post
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.notifications import AWARDED, NOT_AWARDED, url
from micro_projects.execution.project.obstacle_queries import require_unblocked
from micro_projects.execution.project.on_screen import permit_step
from micro_projects.execution.project.urgent import rules as urgent_rules
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

AWARD = N_(
    "项目%(code)s“%(title)s”拟由%(firm)s承接，报价%(amount)s。任何供应商或受影响的人都可以在公示期内提出异议。"
)
AWARD_ELSEWHERE = N_(
    "项目%(code)s“%(title)s”拟由%(firm)s承接，报价%(amount)s。采购在系统外进行，报价未经本系统密封。"
    "任何供应商或受影响的人都可以在公示期内提出异议。"
)
AWARD_URGENT = N_("%(award)s这是应急项目：可以先签合同开工，公示生效以后才付款。")
CANCELLED = N_("项目%(code)s“%(title)s”的中选结果已取消，将重新确定承接单位。")
CANCELLED_FOR_GOOD = N_("项目%(code)s“%(title)s”的中选结果已取消。项目已经终止，不再确定承接单位。")
DROPPED = N_("项目%(code)s“%(title)s”的中选单位%(firm)s在签合同前被暂停承接，中选取消，将重新确定承接单位。")
VOID = N_("项目%(code)s“%(title)s”第%(number)d次邀请的程序不合规定（异议成立），这次的报价全部作废。")


def award(by: Actor, project: Project, contractor_id: int, reason: str, now: datetime) -> Award:
    """Award the project to a bidder, post notice E1 with any conflicts of interest, and return the award.

    Raises `Refused` if there are too few independent quotations, the price exceeds the budget, the bidder is
    ineligible, `by` has a conflict of interest or a required reason is missing.
    """
    permit_step(by, "project.award", project)
    require(project.stopped_at is None, urgent_rules.STOPPED)
    require(project.state == "procuring", refusals.NOT_RUNNING)
    require(award_queries.award(project.id) is None, refusals.AWARD_STANDS)
    require_unblocked(project, "award")
    invitation = require_found(award_queries.procurement(project.id), refusals.NO_SUCH_PART)
    require(not invitation.awaits_opening, refusals.NOT_OPENED)
    require(invitation.void_at is None, refusals.INVITATION_VOID)
    quotations = award_queries.quotations(invitation.id)
    require(quotations, refusals.NO_QUOTATION)
    chosen = next((row for row in quotations if row[1].id == contractor_id), None)
    quotation, contractor = require_found(chosen, refusals.NO_QUOTATION)
    require(quotation.id not in procurement_queries.awarded_before(invitation.id), refusals.AWARD_FELL)
    require_not_suspended(contractor, now)
    require(contractor.person_id not in hook_queries.proposers(project), refusals.OWN_PROPOSAL)
    ties = note_ties(project, invitation, [bidder for _, bidder in quotations], now)
    require(by.id not in {tie.person for tie in ties if tie.firm == contractor.id}, refusals.TIED)
    independent_count = _require_enough_quotations(invitation, quotations, ties)
    amount = quotation.amount or ZERO
    limit = funds_queries.balance(project.id, "committed")
    require(amount <= limit, refusals.TOO_DEAR, amount=amount, limit=limit)
    is_single_source = invitation.method == "single"
    require(
        not is_single_source or rules.method(amount, get_ruleset(project).quotations_from) == "single",
        refusals.ASKED_ALONE,
    )
    is_lowest = amount == quotations[0][0].amount
    # Bidders compared elsewhere did compete, even if one quotation would have been enough.
    method = "several" if invitation.source and independent_count > 1 else invitation.method
    needs_reason = rules.reason_needed(method, independent_count, invitation.need, is_lowest)
    require(not needs_reason or reason.strip(), refusals.REASON_NEEDED)
    new_award = _store_award(by, project, quotation, amount, reason, now)
    task_actions.complete_task(project, "award", now)
    inbox.send_notification(
        [contractor.person_id], build_message(AWARDED, title=project.title), url(project), now
    )
    others = [bidder.person_id for _, bidder in quotations if bidder.person_id != contractor.person_id]
    message = build_message(NOT_AWARDED, title=project.title, firm=contractor.name)
    inbox.send_notification(others, message, f"{url(project)}/procurement", now, at_once=True)
    _post_award_notice(by, project, new_award, quotations, ties, now)
    _open_urgent_signing_task(project, now)
    return new_award


def _open_urgent_signing_task(project: Project, now: datetime) -> None:
    """Ask for an urgent project's contract at once: its award notice holds only the payments."""
    if project.urgent_start and project.state == "procuring" and project.stopped_at is None:
        task_actions.open_task(project, "contract", "officer", now, due=place_queries.due_after(now, 1))


def _require_enough_quotations(
    invitation: Procurement, quotations: Sequence[tuple[Quotation, Contractor]], ties: Sequence[Tie]
) -> int:
    """Return the number of independent quotations (related bidders count once); raise `Refused` if too few."""
    independent_count = tie_rules.independent([contractor.id for _, contractor in quotations], ties)
    require(
        independent_count >= invitation.need or not was_quoting_period_cut_short(invitation),
        refusals.CUT_SHORT,
    )
    enough = rules.has_enough_quotations(independent_count, invitation.need, invitation.attempt)
    refusal = refusals.TOO_FEW if independent_count == len(quotations) else refusals.TOO_FEW_TIED
    require(
        enough or invitation.source in OWN_PROCEDURE,
        refusal,
        have=independent_count,
        need=invitation.need,
        came=len(quotations),
    )
    return independent_count


def _store_award(
    by: Actor, project: Project, quotation: Quotation, amount: Money, reason: str, now: datetime
) -> Award:
    new_award = Award(
        project_id=project.id,
        quotation_id=quotation.id,
        contractor_id=quotation.contractor_id,
        amount=amount,
        reason=reason,
        by_id=by.id,
        at=now,
        cancelled_at=None,
        cancelled_reason=None,
    )
    db.session.add(new_award)
    db.session.flush()
    audit_trail.write_audit_entry(
        by, "project.award", project.ref, now, contractor=new_award.contractor_id, fen=amount.fen
    )
    return new_award


def _post_award_notice(
    by: Actor,
    project: Project,
    current_award: Award,
    quotations: Sequence[tuple[Quotation, Contractor]],
    ties: Sequence[Tie],
    now: datetime,
    corrects: Notice | None = None,
) -> None:
    bidders = [contractor for _, contractor in quotations]
    contractor = next(bidder for bidder in bidders if bidder.id == current_award.contractor_id)
    source = db.session.get_one(Procurement, quotations[0][0].procurement_id).source
    message = build_message(
        AWARD_ELSEWHERE if source else AWARD,
        code=project.code,
        title=project.title,
        firm=name_in_summary(contractor),
        amount=current_award.amount,
    )
    if project.urgent_start:
        message = build_message(AWARD_URGENT, award=message)
    written_off = Money.sum(debt.written_off for debt in list_debts(Contractor.id == contractor.id))
    facts = {
        "contractor": {"credit_code": contractor.credit_code, "name": mark_name(contractor)},
        "fen": current_award.amount.fen,
        "independent": tie_rules.independent([bidder.id for bidder in bidders], ties),
        **({"method": source} if source else {}),
        "quotations": len(quotations),
        "reason": current_award.reason_told if corrects else current_award.reason,
        "tied": tie_facts(ties, bidders),
        **({"winner_written_off": written_off.fen} if written_off else {}),
    }
    if withdrawn := _describe_withdrawn_awards(project, current_award):
        facts["withdrawn_awards"] = withdrawn
    post(by, "E1", project, message, facts, now, corrects)


def _describe_withdrawn_awards(project: Project, current_award: Award) -> list[dict[str, object]]:
    """Return every award withdrawn since the last contract, so that no chain of them hides the rise in price."""
    signed_id = max((contract.award_id or 0 for contract in queries.contracts(project.id)), default=0)
    return [
        {
            "name": mark_name(withdrawal.award.contractor),
            "fen": withdrawal.award.amount.fen,
            "price_change": (current_award.amount - withdrawal.award.amount).fen,
            "reason": mark_user_text(withdrawal.reason_told),
        }
        for withdrawal in procurement_queries.list_withdrawals(project.id)
        if withdrawal.award and withdrawal.state == "confirmed"
        if withdrawal.award.id > signed_id or signed_id == current_award.id
    ]


def award_upheld(by: Actor, project: Project, outcome: str, notice: Notice, now: datetime) -> None:
    """Apply an upheld objection to an award notice (E1), unless a contract has already been signed.

    Outcome `fact` posts a correction, `substance` cancels the award and `procedure` also voids all quotations. A
    terminated project gets no correction or new award. An objection to an earlier award affects the current one
    only if both came from the invitation whose procedure was faulty.
    """
    needs_correction = project.urgent_start and outcome == "fact"  # the notice still holds its payments
    if project.state != "terminated" and queries.contract(project.id) is not None and not needs_correction:
        return
    current_award = award_queries.award(project.id)
    is_terminated = project.state == "terminated"
    if current_award is None or not is_latest_notice(notice, project):
        invitation = _find_valid_invitation(project, notice)
        if outcome != "procedure" or invitation is None:
            return
        if current_award is None:
            _void_quotations(project, invitation, now)
    if current_award is None or (is_terminated and outcome == "fact"):
        return
    quotation = db.session.get_one(Quotation, current_award.quotation_id)
    invitation = db.session.get_one(Procurement, quotation.procurement_id)
    if outcome == "fact":
        quotations = award_queries.quotations(invitation.id)
        ties = note_ties(project, invitation, [contractor for _, contractor in quotations], now)
        task_actions.complete_task(project, "contract", now)
        _post_award_notice(by, project, current_award, quotations, ties, now, notice)
        _open_urgent_signing_task(project, now)
        return
    if outcome == "procedure":
        invitation.void_at = now
        invitation.void_why = outcome
    cancel_award(by, project, current_award, notice.code, now)
    message = build_message(
        CANCELLED_FOR_GOOD if is_terminated else CANCELLED, code=project.code, title=project.title
    )
    disclose(project, "award_cancelled", message, now, {"outcome": outcome})


def drop_if_suspended(by: Actor, project: Project, now: datetime) -> bool:
    """Cancel the pending award if its contractor is suspended, publish that, and return whether it was cancelled."""
    permit(by, "project.drop_award", project.place_id, project.path)
    current_award = award_queries.award(project.id) if project.state == "procuring" else None
    if current_award is None or contractor_queries.suspended_until(current_award.contractor_id, now) is None:
        return False
    contractor = db.session.get_one(Contractor, current_award.contractor_id)
    cancel_award(by, project, current_award, procurement_rules.FIRM_SUSPENDED, now)
    message = build_message(DROPPED, code=project.code, title=project.title, firm=name_in_summary(contractor))
    inbox.send_notification(
        [contractor.person_id, current_award.by_id], message, f"{url(project)}/procurement", now
    )
    disclose(project, "award_cancelled", message, now, {"outcome": procurement_rules.FIRM_SUSPENDED})
    return True


def _find_valid_invitation(project: Project, notice: Notice) -> Procurement | None:
    """Return the invitation to quote behind an award notice if awards can still be made from it, otherwise None."""
    invitation = award_queries.procurement(project.id)
    if project.state != "procuring" or invitation is None or invitation.void_at is not None:
        return None
    return (
        invitation if invitation.opened_at is not None and invitation.opened_at <= notice.posted_at else None
    )


def _void_quotations(project: Project, invitation: Procurement, now: datetime) -> None:
    invitation.void_at = now
    invitation.void_why = "procedure"
    db.session.flush()
    message = build_message(VOID, code=project.code, title=project.title, number=invitation.number)
    disclose(project, "quotations_void", message, now, {"number": invitation.number, "why": "procedure"})


def cancel_award(by: Actor, project: Project, made: Award, reason: str, now: datetime) -> None:
    if withdrawal := procurement_queries.find_open_withdrawal(project.id):
        audit_trail.apply_transition(
            withdrawal, procurement_rules.WITHDRAWAL, "lapse", by=by, at=now, project=project.id
        )
        task_actions.complete_task(project, "decide_withdrawal", now)
    made.cancelled_at = now
    made.cancelled_reason = reason
    db.session.flush()
    audit_trail.write_audit_entry(by, "project.cancel_award", project.ref, now, award=made.id)
    task_actions.complete_task(project, "contract", now)
    if project.state != "terminated":
        task_actions.open_task(
            project,
            "award",
            "officer",
            now,
            due=place_queries.due_after(now, get_ruleset(project).award_days),
        )
