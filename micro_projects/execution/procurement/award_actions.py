"""Commands to award a contract, post notice E1 and cancel awards (X3)."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from micro_projects.community.journal import actions as journal
from micro_projects.community.letters import actions as inbox
from micro_projects.community.places import queries as places
from micro_projects.disclosure.log.models import Notice
from micro_projects.execution.firms import queries as firm_queries
from micro_projects.execution.firms.models import Contractor
from micro_projects.execution.funds import queries as ledger
from micro_projects.execution.procurement import queries as procurement_queries
from micro_projects.execution.procurement import rules as procurement_rules
from micro_projects.execution.procurement.actions import cut_short, require_not_suspended
from micro_projects.execution.procurement.models import Award, Procurement, Quotation
from micro_projects.execution.procurement.opening_actions import note_ties, tie_facts
from micro_projects.execution.procurement.rules import Tie
from micro_projects.execution.project import asked_queries, award_queries, queries, refusals, rules, waiting
from micro_projects.execution.project.actions import pack_of
from micro_projects.execution.project.disclosing import disclose, is_of_the_last, post
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.notifications import AWARDED, NOT_AWARDED, url
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

AWARD = N_(
    "项目%(code)s“%(title)s”拟由%(firm)s承接，报价%(amount)s。任何供应商或受影响的人都可以在公示期内提出异议。"
)
CANCELLED = N_("项目%(code)s“%(title)s”的中选结果已取消，将重新确定承接单位。")
CANCELLED_FOR_GOOD = N_("项目%(code)s“%(title)s”的中选结果已取消。项目已经终止，不再确定承接单位。")
DROPPED = N_("项目%(code)s“%(title)s”的中选单位%(firm)s在签合同前被暂停承接，中选取消，将重新确定承接单位。")
VOID = N_("项目%(code)s“%(title)s”第%(number)d次邀请的程序不合规定（异议成立），这次的报价全部作废。")


def award(by: Actor, project: Project, contractor_id: int, reason: str, now: datetime) -> Award:
    """Award the project to a bidder, post notice E1 with any conflicts of interest, and return the award.

    Raises `Refused` if there are too few independent quotations, the price exceeds the budget, the bidder is
    ineligible, `by` has a conflict of interest or a required reason is missing.
    """
    permit(by, "project.award", project.place_id, project.path)
    require(project.state == "procuring", refusals.NOT_RUNNING)
    require(award_queries.award(project.id) is None, refusals.AWARD_STANDS)
    require(queries.open_variation(project.id) is None, refusals.VARIATION_OPEN)
    invitation = require_found(award_queries.procurement(project.id), refusals.NO_SUCH_PART)
    require(invitation.opened_at is not None, refusals.NOT_OPENED)
    require(invitation.void_at is None, refusals.INVITATION_VOID)
    quoted = award_queries.quotations(invitation.id)
    require(quoted, refusals.NO_QUOTATION)
    chosen = next((row for row in quoted if row[1].id == contractor_id), None)
    quotation, firm = require_found(chosen, refusals.NO_QUOTATION)
    require(quotation.id not in procurement_queries.awarded_before(invitation.id), refusals.AWARD_FELL)
    require_not_suspended(firm, now)
    require(firm.person_id not in asked_queries.proposers(project), refusals.OWN_PROPOSAL)
    ties = note_ties(project, invitation, [one for _, one in quoted], now)
    require(by.id not in {tie.person for tie in ties if tie.firm == firm.id}, refusals.TIED)
    have = _require_enough(invitation, quoted, ties)
    amount = quotation.amount or ZERO
    limit = ledger.balance(project.id, "committed")
    require(amount <= limit, refusals.TOO_DEAR, amount=amount, limit=limit)
    alone = invitation.method == "single"
    require(
        not alone or rules.method(amount, pack_of(project).quotations_from) == "single", refusals.ASKED_ALONE
    )
    lowest = amount == quoted[0][0].amount
    needed = rules.reason_needed(invitation.method, have, invitation.need, lowest)
    require(not needed or reason.strip(), refusals.REASON_NEEDED)
    made = _award(by, project, quotation, amount, reason, now)
    waiting.complete_task(project, "award", now)
    inbox.send_notification([firm.person_id], build_message(AWARDED, title=project.title), url(project), now)
    others = [one.person_id for _, one in quoted if one.person_id != firm.person_id]
    words = build_message(NOT_AWARDED, title=project.title, firm=firm.name)
    inbox.send_notification(others, words, f"{url(project)}/procurement", now, at_once=True)
    _post_award(by, project, made, quoted, ties, now)
    return made


def _require_enough(
    invitation: Procurement, quoted: Sequence[tuple[Quotation, Contractor]], ties: Sequence[Tie]
) -> int:
    """Return the number of independent quotations (related bidders count once); raise `Refused` if too few."""
    have = procurement_rules.independent([firm.id for _, firm in quoted], ties)
    require(have >= invitation.need or not cut_short(invitation), refusals.CUT_SHORT)
    enough = rules.enough(have, invitation.need, invitation.attempt)
    refusal = refusals.TOO_FEW if have == len(quoted) else refusals.TOO_FEW_TIED
    require(enough, refusal, have=have, need=invitation.need, came=len(quoted))
    return have


def _award(
    by: Actor, project: Project, quotation: Quotation, amount: Money, reason: str, now: datetime
) -> Award:
    """Store and return the award of a project to a quotation, with an audit trail entry."""
    made = Award(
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
    db.session.add(made)
    db.session.flush()
    journal.write_audit_entry(
        by, "project.award", project.ref, now, contractor=made.contractor_id, fen=amount.fen
    )
    return made


def _post_award(
    by: Actor,
    project: Project,
    made: Award,
    quoted: Sequence[tuple[Quotation, Contractor]],
    ties: Sequence[Tie],
    now: datetime,
    corrects: Notice | None = None,
) -> None:
    """Post the award notice E1, listing related bidders, optionally as a correction of an earlier one."""
    firms = [firm for _, firm in quoted]
    firm = next(one for one in firms if one.id == made.contractor_id)
    words = build_message(AWARD, code=project.code, title=project.title, firm=firm.name, amount=made.amount)
    facts = {
        "contractor": {"credit_code": firm.credit_code, "name": firm.name},
        "fen": made.amount.fen,
        "independent": procurement_rules.independent([one.id for one in firms], ties),
        "quotations": len(quoted),
        "reason": made.reason_told if corrects else made.reason,
        "tied": tie_facts(ties, firms),
    }
    post(by, "E1", project, words, facts, now, corrects)


def award_upheld(by: Actor, project: Project, outcome: str, notice: Notice, now: datetime) -> None:
    """Apply an upheld objection to an award notice (E1), unless a contract has already been signed.

    Outcome `fact` posts a correction, `substance` cancels the award and `procedure` also voids all quotations. A
    terminated project gets no correction or new award. An objection to an earlier award affects the current one
    only if both came from the invitation whose procedure was faulty.
    """
    if project.state != "terminated" and queries.contract(project.id) is not None:
        return
    made, over = award_queries.award(project.id), project.state == "terminated"
    if made is None or not is_of_the_last(notice, project):
        invitation = _standing_invitation(project, notice)
        if outcome != "procedure" or invitation is None:
            return
        if made is None:
            _void(project, invitation, now)
    if made is None or (over and outcome == "fact"):
        return
    quotation = db.session.get_one(Quotation, made.quotation_id)
    invitation = db.session.get_one(Procurement, quotation.procurement_id)
    if outcome == "fact":
        quoted = award_queries.quotations(invitation.id)
        ties = note_ties(project, invitation, [firm for _, firm in quoted], now)
        waiting.complete_task(project, "contract", now)
        _post_award(by, project, made, quoted, ties, now, notice)
        return
    if outcome == "procedure":
        invitation.void_at, invitation.void_why = now, outcome
    cancel_award(by, project, made, notice.code, now)
    words = build_message(CANCELLED_FOR_GOOD if over else CANCELLED, code=project.code, title=project.title)
    disclose(project, "award_cancelled", words, now, {"outcome": outcome})


def drop_if_suspended(by: Actor, project: Project, now: datetime) -> bool:
    """Cancel the pending award if its contractor is suspended, publish that, and return whether it was cancelled."""
    permit(by, "project.drop_award", project.place_id, project.path)
    made = award_queries.award(project.id) if project.state == "procuring" else None
    if made is None or firm_queries.suspended_until(made.contractor_id, now) is None:
        return False
    firm = db.session.get_one(Contractor, made.contractor_id)
    cancel_award(by, project, made, procurement_rules.FIRM_SUSPENDED, now)
    words = build_message(DROPPED, code=project.code, title=project.title, firm=firm.name)
    inbox.send_notification([firm.person_id, made.by_id], words, f"{url(project)}/procurement", now)
    disclose(project, "award_cancelled", words, now, {"outcome": procurement_rules.FIRM_SUSPENDED})
    return True


def _standing_invitation(project: Project, notice: Notice) -> Procurement | None:
    """Return the invitation to quote behind an award notice if awards can still be made from it, otherwise None."""
    last = award_queries.procurement(project.id)
    if project.state != "procuring" or last is None or last.void_at is not None:
        return None
    return last if last.opened_at is not None and last.opened_at <= notice.posted_at else None


def _void(project: Project, invitation: Procurement, now: datetime) -> None:
    """Void an invitation's quotations on procedural grounds and publish that."""
    invitation.void_at, invitation.void_why = now, "procedure"
    db.session.flush()
    words = build_message(VOID, code=project.code, title=project.title, number=invitation.number)
    disclose(project, "quotations_void", words, now, {"number": invitation.number, "why": "procedure"})


def cancel_award(by: Actor, project: Project, made: Award, reason: str, now: datetime) -> None:
    """Cancel an award and, unless the project is terminated, reopen the officer's task to award it."""
    made.cancelled_at, made.cancelled_reason = now, reason
    db.session.flush()
    journal.write_audit_entry(by, "project.cancel_award", project.ref, now, award=made.id)
    waiting.complete_task(project, "contract", now)
    if project.state != "terminated":
        waiting.open_task(
            project, "award", "officer", now, due=places.due_after(now, pack_of(project).award_days)
        )
