"""Views to list, show, request, verify, release and return payments (X7, X11)."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any, NamedTuple

from flask import redirect, render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from wtforms.fields import SelectChoice

from micro_projects.community.files.rules import READERS
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import second_person
from micro_projects.execution import hookspecs as execution_hookspecs
from micro_projects.execution.blueprint import bp
from micro_projects.execution.money.invoices.contents import load_contents
from micro_projects.execution.money.invoices.forms import RequestPayment
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.debts.warnings import warn_of_debts
from micro_projects.execution.on_screen.payments import queries as payment_queries
from micro_projects.execution.on_screen.payments import rules as payment_rules
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.sending import queries as sending_queries
from micro_projects.execution.on_screen.sending import rules as sending_rules
from micro_projects.execution.on_screen.sending.forms import ReleaseForm
from micro_projects.execution.on_screen.settlement import queries as settlement_queries
from micro_projects.execution.on_screen.settlement.models import RepairOrder
from micro_projects.execution.project import (
    award_queries,
    page_queries,
    parties,
    queries,
    refusals,
    rules,
)
from micro_projects.execution.project.form_handling import attach_project_file, handle_project_form
from micro_projects.execution.project.forms import Reason
from micro_projects.execution.project.machine import PAYMENT_KINDS, PAYMENT_STATES
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.recusal import find_barred, require_unbarred
from micro_projects.execution.project.warranty import queries as warranty_queries
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.payee_codes import get_official_code
from micro_projects.kernel.refusal import Refused, require
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.web import paging
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import ZONE
from micro_projects.web.preview import publish
lazy from micro_projects.execution.money.budget_codes import queries as budget_code_queries
lazy from micro_projects.execution.money.invoices import queries as invoice_queries
lazy from micro_projects.execution.on_screen.payments import actions
lazy from micro_projects.execution.on_screen.payments import conditions as payment_conditions
lazy from micro_projects.execution.on_screen.payments.signer_queries import load_signers


@bp.get("/projects/<code>/payments")
@allow("project.read")
def payments(code: str) -> ResponseReturnValue:
    project_page = page_queries.load_project_page(code)
    after = paging.after_id()
    rows = page_queries.payments(project_page.project.id, after, paging.SIZE + 1)
    if project_page.standing and not rows:
        return redirect(url_for("projects.project", code=code, _anchor="papers"))
    page = paging.page(rows, key=lambda line: line.request.number)
    list_url = url_for("projects.payments", code=code)
    return render_template(
        "execution/payments/payments.html",
        project_page=project_page,
        project=project_page.project,
        rows=page.rows,
        sending=sending_queries.load_statuses(project_page.project.id),
        sending_states=sending_rules.STATES,
        may_record_repayment=may(
            get_actor_or_none(),
            "project.record_reclaim",
            project_page.project.place_id,
            project_page.project.path,
        ),
        next_url=f"{list_url}?after={page.next_key}" if page.next_key else "",
        first_url=list_url if after else "",
        states=PAYMENT_STATES,
        kinds=PAYMENT_KINDS,
    )


@bp.get("/projects/<code>/payments/<int:number>")
@allow("project.read")
def payment(code: str, number: int) -> ResponseReturnValue:
    return _render_payment(code, number)


def _render_payment(
    code: str, number: int, form: ReleaseForm | None = None, refused: Refused | None = None
) -> str:
    by = get_actor_or_none()
    project_page = page_queries.load_project_page(code, by.id if by else 0)
    line = page_queries.payment(project_page.project.id, number)
    can_classify = may(by, "project.classify", project_page.project.place_id, project_page.project.path)
    reversal = payment_queries.reversal(line.request.id) if line.request.released_at else None
    invoice = invoice_queries.of_request(line.request) if by else None
    buyer = invoice_queries.read_buyer(invoice) if invoice else None
    can_release = (
        line.request.state == "verified"
        and not project_page.project.purchase
        and may(by, "project.release_payment", project_page.project.place_id, project_page.project.path)
    )
    form = (form or ReleaseForm()) if can_release and not project_page.place.uses("bank") else None
    return render_template(
        "execution/payments/payment.html",
        form=form,
        extra=format_refusal_lines(refused),
        warnings=warn_of_debts(line.request) if can_release else [],
        project_page=project_page,
        project=project_page.project,
        line=line,
        signers=load_signers(line.request, project_page.project.path),
        payment=line.request,
        conditions=_describe_release_conditions(project_page.project, line.request, buyer),
        **_get_button_flags(project_page, line.request, by),
        may_classify=can_classify,
        invoice_record=invoice,
        buyer=buyer,
        contents=load_contents(invoice.file.invoice_reading)
        if invoice and invoice.file and not invoice.file.is_withheld
        else None,
        may_open=by is not None and _can_open_invoice(project_page, line.request, by),
        codes=budget_code_queries.of_payment(project_page.project, line.request) if can_classify else None,
        reversal=reversal,
        is_recused=lambda: (
            second_person.find_obstacle(
                get_actor(), [reversal.proposed_by] if reversal else [], now(), refusals.REVERSAL_SAME_PERSON
            )
            or find_barred(
                project_page.project, "confirm_reversal", [get_actor().id], now(), line.request, reversal
            )
        ),
        may=lambda name: may(by, name, project_page.project.place_id, project_page.project.path),
        states=PAYMENT_STATES,
        kinds=PAYMENT_KINDS,
        parts=execution_hookspecs.render_payment_sections.emit(project_page.project, line.request, by),
        causes=payment_rules.causes(line.request.kind),
    )


def _can_open_invoice(project_page: page_queries.ProjectPage, request: PaymentRequest, by: Actor) -> bool:
    if by.holds(READERS, project_page.project.path):
        return True
    if "contractor" not in by.roles or request.file_id is None:
        return False
    contractor = project_page.contractor
    if contractor and contractor.credit_code == request.invoice_issuer:
        return by.id == contractor.person_id
    return by.id == parties.payee(request)


def _get_button_flags(
    project_page: page_queries.ProjectPage, request: PaymentRequest, by: Actor | None
) -> dict[str, Any]:
    """Return the template flags for a payment request's buttons: `returns` (`by` may send it back), `carries` (may
    verify or release it) and `aside` (why they are recused).

    The dict is empty if they have no action.
    """
    project = project_page.project

    def has_permission(name: str) -> bool:
        return may(by, f"project.{name}_payment", project.place_id, project.path)

    step = {"requested": "verify", "verified": "release"}.get(request.state)
    if by is None or step is None or not has_permission("return"):
        return {}
    verifiers = actions.VERIFIERS
    is_staff = by.holds(verifiers | {"finance"}, project.path)
    if not is_staff and by.id not in parties.supervisors(project):
        return {}
    can_return = (step == "verify" or has_permission("release")) and (
        is_staff or not project_page.stands_aside
    )
    if (
        project.purchase
        or not has_permission(step)
        or (step == "verify" and not by.holds(verifiers | {"supervisor"}, project.path))
    ):
        return {"returns": can_return}
    try:
        require_unbarred(by, project, f"{step}_payment", request)
        if step == "verify":  # for a release, it is among the conditions shown
            payment_conditions.refuse(refusals.PAYMENT_BLOCKED, payment_conditions.check_advance(request))
        people_actions.require_independent_signer(by, now())
    except Refused as refused:
        return {"returns": can_return, "aside": format_refusal_lines(refused)}
    return {"returns": can_return, "carries": True}


def _describe_release_conditions(
    project: Project, request: PaymentRequest, buyer: invoice_queries.Buyer | None
) -> list[dict[str, Any]]:
    if project.purchase or request.state not in queries.OPEN_PAYMENTS:
        return []
    # The three-person rule is checked only for viewers who could release the payment.
    by = get_actor_or_none()
    finance = by if may(by, "project.release_payment", project.place_id, project.path) else None
    conditions = payment_conditions.to_release(project, request, finance, now(), buyer)
    return [
        {
            "met": condition.met,
            "text": payment_conditions.format_condition(condition),
            "holder": _(rules.HOLDERS[rules.held_by("", condition.holder)]) if condition.holder else "",
        }
        for condition in conditions
    ]


@bp.route("/projects/<code>/payments/new", methods=["GET", "POST"])
@allow("project.request_payment")
def request_payment(code: str) -> ResponseReturnValue:
    project = queries.project(code)
    by = get_actor()
    signed = queries.contracts(project.id)
    contractor = award_queries.contractor_of(by.id)
    contracts = [contract for contract in signed if contractor and contract.contractor_id == contractor.id]
    repairs = warranty_queries.repairs_of_contractor(project.id, contractor.id) if contractor else []
    payable = [*_list_options_for_contracts(project, contracts), *_list_repair_options(project, repairs)]
    only_option = payable[0] if len(payable) == 1 else None
    payee_code = contractor.credit_code if contractor else ""
    form = RequestPayment(
        issuer=payee_code,
        what=only_option.what if only_option else None,
        amount=only_option.left if only_option else None,
    )
    if payee_code and not get_official_code(payee_code):  # our own code is on no invoice
        del form.issuer
    form.what.choices = [SelectChoice(option.what, option.words) for option in payable]
    retention_contracts = [
        _find_contract_for_option(contracts, option.what)
        for option in payable
        if option.what.startswith("retention")
    ]
    if retention_contracts:
        form.number.flags.required = False
        numbers = _("、").join(
            invoice_number
            for contract in retention_contracts
            if contract
            for invoice_number in payment_queries.retention_invoice_numbers(contract.id)
        )
        form.number.description = _(
            "申请退还质保金无需另开发票，此项请留空。质保金已含在发票%(numbers)s的金额中。", numbers=numbers
        )

    def submit_request(at: datetime) -> None:
        selected_contract = _find_contract_for_option(contracts, form.what.data)
        kind, _colon, number = form.what.data.partition("@")[0].partition(":")
        repair = next((row for row in repairs if kind == "mending" and str(row.id) == number), None)
        milestone = (
            queries.milestone_of(selected_contract.id, int(number))
            if selected_contract and kind == "milestone"
            else None
        )
        file_id = attach_project_file(
            project, form.invoice.prepared, form.number.data or _("发票"), at, public=False
        )
        issuer = form.issuer.data if "issuer" in form else payee_code
        amount = form.amount.data or ZERO
        invoice = (issuer, form.number.data or "")
        actions.request_payment(
            get_actor(),
            project,
            kind,
            milestone,
            amount,
            invoice,
            at,
            file_id,
            repair,
            form.details(),
            selected_contract,
        )

    return handle_project_form(
        project,
        "project.request_payment",
        form,
        submit_request,
        title=_("申请付款"),
        lede=_("节点核实后方可申请付款。申请、核对、拨付须由三人分别办理。"),
        label=_("提交付款申请"),
        previewed=False,  # at most one fixed sentence is published, and two more people check the claim
        template="execution/payments/request_payment.html",
        holdback=_explain_holdback(project, contracts[-1]) if contracts and not payable else "",
        files=True,
        back=url_for("projects.payments", code=code),
    )


def _explain_holdback(project: Project, contract: Contract) -> str:
    """Return why nothing can be requested, if all that is left is kept for a late penalty."""
    kept = settlement_queries.kept_for_penalty(project, contract, now())
    if not ZERO < settlement_queries.plan(contract.id).left <= kept:
        return ""
    return str(_(payment_rules.KEPT_FOR_PENALTY, kept=kept, left=ZERO))


class PayableOption(NamedTuple):
    what: str
    words: str
    left: Money


def _list_options_for_contracts(project: Project, contracts: Sequence[Contract]) -> list[PayableOption]:
    """Return the payment request form's options for all of a company's contracts with the project (`contracts`),
    oldest first.

    Keys under earlier contracts end in the contract's position, as in `advance@1`.
    """
    earlier = [
        PayableOption(
            f"{option.what}@{position}",
            _("原合同%(number)s：%(what)s", number=contract.number, what=option.words),
            option.left,
        )
        for position, contract in enumerate(contracts[:-1], 1)
        for option in _list_payable_options(project, contract)
    ]
    return [*earlier, *_list_payable_options(project, contracts[-1])] if contracts else []


def _find_contract_for_option(contracts: Sequence[Contract], option_key: str) -> Contract | None:
    """Return the contract that an option of the request form means.

    A key ending in `@n` means the nth contract, and any other the latest.
    """
    position = option_key.partition("@")[2]
    return contracts[int(position) - 1 if position else -1] if contracts else None


def _list_payable_options(project: Project, contract: Contract) -> list[PayableOption]:
    limit = payment_conditions.compute_request_limit(project, contract, now())
    remaining = min(payment_conditions.advance_left(contract), limit)
    options = [PayableOption("advance", _("预付款，尚可申请%(left)s", left=remaining), remaining)]
    milestones = [
        (milestone, unrequested)
        for milestone, unrequested in payment_queries.payables(contract.id)
        if unrequested
    ]
    variation = queries.open_variation(project.id) if milestones and not contract.ended_at else None
    for milestone, unrequested in milestones:
        remaining = min(unrequested - payment_conditions.taken_by(variation, milestone), limit)
        label = _("节点“%(title)s”，尚可申请%(left)s", title=milestone.title, left=remaining)
        options.append(PayableOption(f"milestone:{milestone.number}", label, remaining))
    if project.retention_until and project.retention_until <= now().astimezone(ZONE).date():
        remaining = warranty_queries.retention_requestable(contract, now())
        options.append(PayableOption("retention", _("质保金，尚可申请%(left)s", left=remaining), remaining))
    return [option for option in options if option.left > ZERO]


def _list_repair_options(project: Project, repairs: Sequence[RepairOrder]) -> list[PayableOption]:
    balances = warranty_queries.repair_statuses(project.id, now()) if repairs else {}
    remaining_amounts = [(row, balances[row.id].to_ask) for row in repairs]
    return [
        PayableOption(f"mending:{row.id}", _("代修费，最多%(amount)s", amount=remaining), remaining)
        for row, remaining in remaining_amounts
        if remaining > ZERO
    ]


@bp.post("/projects/<code>/payments/<int:number>/verify")
@allow("project.verify_payment")
def verify_payment(code: str, number: int) -> ResponseReturnValue:
    project = queries.project(code)
    payment_request = queries.payment(project.id, number)
    save_reason = proposal_hookspecs.prepare_lead_reason([], [code])
    with publish() as at:
        actions.verify_payment(get_actor(), project, payment_request, at)
        save_reason(at)
    return redirect(url_for("projects.payment", code=code, number=number), 303)


@bp.post("/projects/<code>/payments/<int:number>/release")
@allow("project.release_payment")
def release_payment(code: str, number: int) -> ResponseReturnValue:
    project = queries.project(code)
    payment_request = queries.payment(project.id, number)
    form = ReleaseForm()
    save_reason = proposal_hookspecs.prepare_lead_reason([], [code])

    def release(at: datetime) -> None:
        """Release the payment, heading its preview with the payee's debts."""
        warn_of_debts(payment_request)
        actions.release_payment(get_actor(), project, payment_request, at, form.read_sending())
        save_reason(at)

    return handle_form(
        form,
        release,
        lambda refused: _render_payment(code, number, form, refused),
        url_for("projects.payment", code=code, number=number),
        within=publish,
    )


@bp.route("/projects/<code>/payments/<int:number>/return", methods=["GET", "POST"])
@allow("project.return_payment")
def return_payment(code: str, number: int) -> ResponseReturnValue:
    project = queries.project(code)
    form = Reason()
    require(
        get_actor().roles & {*actions.VERIFIERS, "supervisor", "finance"},
        NOT_ALLOWED,
    )
    payment_request = queries.payment(project.id, number)
    return handle_project_form(
        project,
        "project.return_payment",
        form,
        lambda at: actions.return_payment(get_actor(), project, payment_request, form.reason.data or "", at),
        title=_("退回第%(n)d号付款申请", n=number),
        lede=_("退回后，申请人可修改并重新提交，原发票可继续使用。"),
        label=_("退回"),
        back=url_for("projects.payment", code=code, number=number),
    )
