"""Attempts at every action that affects a project's money, for tests that search for loopholes.

`ACTS` uses the names in `web.access.TABLE`. Each entry acts on the current project, and `n` selects among the
available records. An impossible attempt raises `Refused`.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from datetime import date, datetime, timedelta
from typing import Any

from builders.projects import Works, credit
from micro_projects.execution.contractors import actions as contractor_actions
from micro_projects.execution.contractors import queries as contractor_queries
from micro_projects.execution.contractors import representative_actions
from micro_projects.execution.money.budget_codes import actions as budget_code_actions
from micro_projects.execution.money.budget_codes.rules import Codes
from micro_projects.execution.money.funds.freezes import actions as freeze_actions
from micro_projects.execution.money.funds.freezes import queries as freeze_queries
from micro_projects.execution.money.funds.income_reversals import actions as income_reversal_actions
from micro_projects.execution.money.funds.income_reversals import queries as income_reversal_queries
from micro_projects.execution.money.funds.pledges import actions as pledge_actions
from micro_projects.execution.money.funds.pledges import queries as pledge_queries
from micro_projects.execution.money.funds.top_ups import actions as top_up_actions
from micro_projects.execution.money.funds.top_ups.models import TopUp
from micro_projects.execution.money.invoices import actions as invoice_actions
from micro_projects.execution.money.invoices.rules import InvoiceDetails
from micro_projects.execution.on_screen.acceptance import actions as acceptance_actions
from micro_projects.execution.on_screen.acceptance import checklist_actions
from micro_projects.execution.on_screen.contracts import actions as contract_actions
from micro_projects.execution.on_screen.contracts import pause_actions, variation_actions
from micro_projects.execution.on_screen.debts import actions as debt_actions
from micro_projects.execution.on_screen.milestones import actions as milestone_actions
from micro_projects.execution.on_screen.milestones.models import Milestone
from micro_projects.execution.on_screen.payments import actions as payment_actions
from micro_projects.execution.on_screen.payments import advance_actions, reversal_actions
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.procurement import actions as procurement_actions
from micro_projects.execution.on_screen.procurement import award_actions, rescope_actions, withdrawal_actions
from micro_projects.execution.on_screen.procurement import opening_actions as procurement_opening_actions
from micro_projects.execution.on_screen.sending import actions as sending_actions
from micro_projects.execution.on_screen.sending.rules import SendingDetails
from micro_projects.execution.on_screen.settlement import actions as settlement_actions
from micro_projects.execution.on_screen.settlement import reply_actions as settlement_reply_actions
from micro_projects.execution.project import actions, award_queries, parties, queries, refusals
from micro_projects.execution.project.termination import replacement_actions, termination_actions
from micro_projects.execution.project.warranty import actions as warranty_actions
from micro_projects.execution.project.warranty import queries as warranty_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import require_found

Attempt = Callable[[Works, Actor, datetime, int], Any]
WHY = "现场情况有变。"
YUAN = (3_000, 7_000, 1_000, 4_000)


def propose_representative(works: Works, by: Actor, now: datetime, n: int) -> None:
    """Propose the other colluder as the contractor's representative."""
    representative_actions.propose(by, award_queries.contractor(credit(1)), "council01", WHY, now)


def on_representative_change(do: Callable[..., Any]) -> Attempt:
    """Build an attempt at deciding on a proposed representative."""

    def attempt(works: Works, by: Actor, now: datetime, n: int) -> None:
        contractor = award_queries.contractor(credit(1))
        do(
            by,
            contractor,
            require_found(contractor_queries.open_change(contractor.id), refusals.NO_SUCH_PART).id,
            now,
        )

    return attempt


def pick[T](things: Sequence[T], n: int) -> T:
    """Select one of the records; raise `Refused` if there are none."""
    return require_found(things[n % len(things)] if things else None, refusals.NO_SUCH_PART)


def milestone(w: Works, n: int) -> Milestone:
    """Select a milestone of the newest contract."""
    contract = require_found(queries.newest_contract(w.project.id), refusals.NO_SUCH_PART)
    return pick(queries.milestones(contract.id), n)


def payment(w: Works, n: int) -> PaymentRequest:
    """Select one of the project's payments, newest first."""
    return pick(queries.payments(w.project.id)[::-1], n)


def request_payment(kind: str, *, invoiced: bool = True) -> Attempt:
    """Request a payment with a new invoice, or without one if it was already invoiced."""

    def request(w: Works, by: Actor, now: datetime, n: int) -> None:
        contractor, project = parties.get_represented_contractor(by), w.project
        part = milestone(w, n) if kind == "milestone" else None
        mending = (
            pick(warranty_queries.repairs_of_contractor(project.id, contractor.id), n)
            if kind == "mending"
            else None
        )
        if part is not None:
            amount = part.amount
        elif kind == "retention":
            amount = Money.yuan(90)
        else:
            amount = mending.amount if mending else Money.yuan(YUAN[n % 4])
        number = f"{kind}{project.id}{queries.next_number(PaymentRequest, project.id)}" if invoiced else ""
        invoice = (contractor.credit_code, number)
        payment_actions.request_payment(by, project, kind, part, amount, invoice, now, mending=mending)

    return request


def register(w: Works, by: Actor, now: datetime, n: int) -> None:
    """Register a company with unique details for the actor."""
    contractor_actions.register_contractor(by, w.firm(5 + by.id % 5), now)


def invite(again: bool) -> Attempt:
    """Invite quotations with the earliest permitted opening time."""
    action = procurement_actions.reinvite if again else procurement_actions.procure

    def attempt(w: Works, by: Actor, now: datetime, n: int) -> None:
        earliest = procurement_actions.get_earliest_opening(w.project, now)
        action(by, w.project, "只有一家能做。", max(earliest, now + timedelta(days=1)), now)

    return attempt


def award(w: Works, by: Actor, now: datetime, n: int) -> None:
    """Award the project to one of the bidders."""
    invitation = require_found(queries.procurement(w.project.id), refusals.NO_SUCH_PART)
    contractor = pick(award_queries.quotations(invitation.id), n)[1]
    award_actions.award(by, w.project, contractor.id, WHY, now)


def sign(w: Works, by: Actor, now: datetime, n: int) -> None:
    """Sign the default contract."""
    contract_actions.contract(by, w.project, w.terms(), w.parts(), now)


def vary(yuan: int) -> Attempt:
    """Propose a new price for a milestone."""

    def attempt(w: Works, by: Actor, now: datetime, n: int) -> None:
        args = (Money.yuan(yuan), 0, False, WHY)
        variation_actions.propose_variation(by, w.project, milestone(w, n), *args, now)

    return attempt


def acceptance_items(w: Works, *states: str) -> list[int]:
    """Return the acceptance's checklist items, if any."""
    return w.items(*states) if queries.acceptance(w.project.id) else []


def pass_acceptance_items(w: Works, by: Actor, now: datetime, n: int) -> None:
    """Pass every item on the acceptance's checklist."""
    checklist_actions.tick(by, w.project, dict.fromkeys(acceptance_items(w, "waiting"), "passed"), now)


def accept(w: Works, by: Actor, now: datetime, n: int) -> None:
    acceptance_actions.accept(by, w.project, w.hand_over(), now)


def rectify_item(w: Works, by: Actor, now: datetime, n: int) -> None:
    """Rectify a failed checklist item."""
    checklist_actions.report_rectified(by, w.project, pick(acceptance_items(w, "failed"), n), WHY, 0, now)


def order_repair(w: Works, by: Actor, now: datetime, n: int) -> None:
    """Order a repair from a company other than the contractor."""
    defect = pick(warranty_queries.defects(w.project, 0), n).defect.id
    contractor = pick(warranty_queries.eligible_repairers(w.project.id), n)
    warranty_actions.order_repair(by, w.project, defect, contractor, Money.yuan(50), WHY, now)


def agree_contribution(w: Works, by: Actor, now: datetime, n: int) -> None:
    """Record a contribution agreement."""
    terms = pledge_actions.Terms("organisation", "莲花商会", Money.yuan(2_000), "", "协议 1 号")
    pledge_actions.agree(by, w.project.subject, terms, now)


def record_contribution(w: Works, by: Actor, now: datetime, n: int) -> None:
    """Record receipt of part of a contribution."""
    pledge = pick(pledge_queries.of_project(w.project.id), n).pledge
    pledge_actions.contribute(by, w.project.subject, pledge.number, Money.yuan(500 + n), "到账", now)


def freeze(w: Works, by: Actor, now: datetime, n: int) -> None:
    """Freeze the project's money under a court order."""
    number = freeze_queries.next_number(w.cycle_id)
    freeze_actions.ask(by, w.cycle, w.project.subject, "court", f"裁定 {number} 号", now)


def on_freeze(do: Callable[..., None], *more: str) -> Attempt:
    """Decide on a freeze."""

    def attempt(w: Works, by: Actor, now: datetime, n: int) -> None:
        row = pick(freeze_queries.of_cycle(w.cycle_id), n).freeze
        do(by, w.cycle, row, *more, now)

    return attempt


def record_top_up(w: Works, by: Actor, now: datetime, n: int) -> None:
    """Record a further grant."""
    count = db.session.query(TopUp).count()
    top_up_actions.record(by, w.cycle, Money.yuan(1_000), f"拨款 {count} 号", WHY, now)


def on_top_up(do: Callable[..., None]) -> Attempt:
    """Decide on a further grant."""
    return lambda w, by, now, n: do(by, w.cycle, pick(db.session.query(TopUp).all(), n), now)


def on_recorded_income(do: Callable[..., None], *more: str) -> Attempt:
    """Build an attempt at an action on recorded income, newest first."""

    def attempt(w: Works, by: Actor, now: datetime, n: int) -> None:
        do(
            by,
            w.cycle,
            pick(income_reversal_queries.of_cycle(w.cycle_id)[::-1], n).first.posting.number,
            *more,
            now,
        )

    return attempt


def on_project(do: Callable[..., Any], *more: Any) -> Attempt:
    """Build an attempt at an action that needs only the project."""
    return lambda w, by, now, n: do(by, w.project, *more, now)


def on_milestone(do: Callable[..., Any], *more: Any) -> Attempt:
    """Build an attempt at an action on a milestone."""
    return lambda w, by, now, n: do(by, w.project, milestone(w, n), *more, now)


def on_payment(do: Callable[..., Any], *more: Any) -> Attempt:
    """Build an attempt at an action on a payment."""
    return lambda w, by, now, n: do(by, w.project, payment(w, n), *more, now)


def suspend(w: Works, by: Actor, now: datetime, n: int) -> None:
    """Pause the work for nine days."""
    pause_actions.suspend(by, w.project, WHY, w.today() + timedelta(days=9), now)


def record_sending(w: Works, by: Actor, now: datetime, n: int) -> None:
    """Record that a payment was made in cash today."""
    sending_actions.record_sending(by, w.project, payment(w, n), SendingDetails("cash", w.today()), now)


def on_contract(do: Callable[..., Any], *more: Any) -> Attempt:
    """Build an attempt at an action on a contract's debt."""
    return lambda w, by, now, n: do(by, w.project, pick(queries.contracts(w.project.id), n).id, *more, now)


POINTS = {"work": WHY}
ACTS: dict[str, tuple[Attempt, ...]] = {
    "project.register_contractor": (register,),
    "project.procure": (invite(again=False),),
    "project.reinvite": (invite(again=True),),
    "project.quote": (
        on_project(procurement_actions.quote, Money.yuan(16_000), 30, "含安装"),
        on_project(procurement_actions.withdraw_quotation),
    ),
    "project.open_quotations": (on_project(procurement_opening_actions.open_quotations),),
    "project.award": (award,),
    "project.rescope": (on_project(rescope_actions.rescope, Money.yuan(500), False, WHY),),
    "project.contract": (sign,),
    "project.start": (on_project(actions.start),),
    "project.resume": (on_project(pause_actions.resume, WHY),),
    "project.deliver": (on_milestone(milestone_actions.deliver, "已完成"),),
    "project.inspect": (on_milestone(milestone_actions.inspect, True, ""),),
    "project.verify": (on_milestone(milestone_actions.verify, True, ""),),
    "project.request_payment": (
        *(request_payment(kind) for kind in ("advance", "milestone", "retention", "mending")),
        request_payment("retention", invoiced=False),
    ),
    "project.verify_payment": (on_payment(payment_actions.verify_payment),),
    "project.complete_invoice": (
        on_payment(invoice_actions.complete, InvoiceDetails(date(2026, 3, 1), Money(1))),
    ),
    "project.classify": (
        on_payment(budget_code_actions.classify_payment, Codes("民生微实事", "2120399", "50502")),
    ),
    "project.release_payment": (on_payment(payment_actions.release_payment),),
    "project.propose_variation": (vary(900), vary(-900)),
    "project.decide_variation": (
        on_project(variation_actions.confirm_variation),
        on_project(variation_actions.refuse_variation, WHY),
    ),
    "project.request_acceptance": (on_project(acceptance_actions.request_acceptance, "全部完成"),),
    "project.cosign": (pass_acceptance_items,),
    "project.mend_item": (rectify_item,),
    "project.accept": (accept,),
    "project.reply_account": (
        on_project(settlement_reply_actions.agree),
        on_project(settlement_reply_actions.dispute, POINTS),
        on_project(settlement_reply_actions.insist, WHY),
    ),
    "project.answer_account": (on_project(settlement_reply_actions.answer, POINTS, None),),
    "project.decide_account": (on_project(settlement_reply_actions.decide, "decision", None, WHY, None),),
    "project.waive_penalty": (on_project(settlement_reply_actions.waive_penalty, Money(0), WHY),),
    "project.settle": (on_project(settlement_actions.settle, "账目核对一致"),),
    "project.order_mending": (order_repair,),
    "project.propose_reversal": (
        on_payment(reversal_actions.propose_reversal, "bank", WHY),
        on_payment(reversal_actions.propose_reversal, "mistake", WHY),
    ),
    "project.confirm_reversal": (
        on_payment(reversal_actions.confirm_reversal),
        on_payment(reversal_actions.decline_reversal, WHY),
    ),
    "project.return_payment": (on_payment(payment_actions.return_payment, WHY),),
    "project.propose_speaker": (propose_representative,),
    "project.confirm_speaker": (on_representative_change(representative_actions.confirm),),
    "project.decline_speaker": (on_representative_change(representative_actions.decline),),
    "project.request_withdrawal": (on_project(withdrawal_actions.request_withdrawal, WHY),),
    "project.decide_withdrawal": (
        on_project(withdrawal_actions.confirm_withdrawal),
        on_project(withdrawal_actions.decline_withdrawal, WHY),
    ),
    "project.suspend": (suspend,),
    "project.propose_termination": (on_project(termination_actions.propose_termination, WHY, "nobody"),),
    "project.say_its_side": (on_project(termination_actions.record_contractor_response, WHY),),
    "project.propose_replacement": (on_project(replacement_actions.propose_replacement, WHY, "nobody"),),
    "project.replace": (
        on_project(replacement_actions.replace),
        on_project(replacement_actions.keep_contractor, WHY),
    ),
    "project.terminate": (on_project(termination_actions.terminate),),
    "project.record_reclaim": (
        on_project(termination_actions.record_reclaim),
        on_project(advance_actions.record_advance),
    ),
    "project.record_sending": (record_sending,),
    "project.lift_payment_hold": (on_payment(sending_actions.lift_hold, WHY),),
    "project.propose_write_off": (on_contract(debt_actions.propose_write_off, WHY),),
    "project.confirm_write_off": (
        on_contract(debt_actions.confirm_write_off),
        on_contract(debt_actions.reject_write_off, WHY),
    ),
    "funds.agree": (agree_contribution,),
    "funds.contribute": (record_contribution,),
    "funds.ask_freeze": (freeze, on_freeze(freeze_actions.ask_thaw, "解冻 1 号")),
    "funds.confirm_freeze": (
        on_freeze(freeze_actions.confirm),
        on_freeze(freeze_actions.decline),
        on_freeze(freeze_actions.thaw),
        on_freeze(freeze_actions.reject_thaw),
    ),
    "funds.record_top_up": (record_top_up,),
    "funds.confirm_top_up": (on_top_up(top_up_actions.confirm), on_top_up(top_up_actions.decline)),
    "funds.propose_strike": (on_recorded_income(income_reversal_actions.propose, WHY),),
    "funds.confirm_strike": (
        on_recorded_income(income_reversal_actions.confirm),
        on_recorded_income(income_reversal_actions.decline, WHY),
    ),
}
"""The attempts by permission name, in lifecycle order. Those that only obstruct a payment come last."""
SPOIL = tuple(ACTS)[tuple(ACTS).index("project.propose_reversal") :]
"""Actions that reverse or stop something."""
WORDS = {
    "project.say_impression",
    "project.answer_impression",
    "project.answer_for_papers",
    "project.read_speaker",
    "project.answer_hearing",
    "project.decide_hearing",
    "project.review_suspension",
    "project.announce_date",
    "project.schedule_activity",
    "project.take_attendance",
    "project.remove_participant",
    "project.join_activity",
    "project.enter_paper",  # a provider's answer by phone: `providers.rules.STATEMENTS`
    "project.set_form_template",
    "project.mark_claim",
    "project.read_payables",
}
"""Informational actions, on which no payment depends."""
