"""Views to list, show, request, verify, release and return payments (X7, X11)."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, NamedTuple

from flask import redirect, render_template, url_for
from flask_babel import gettext as _
from wtforms.fields import SelectChoice

from micro_projects.community.files.rules import READERS
from micro_projects.execution import hookspecs as project_hooks
from micro_projects.execution.blueprint import bp
from micro_projects.execution.budget import queries as budget
from micro_projects.execution.contracts.models import Contract
from micro_projects.execution.ending import retention_queries
from micro_projects.execution.invoices import queries as invoices
from micro_projects.execution.invoices.rules import check_buyer
from micro_projects.execution.payments import actions as payment_actions
from micro_projects.execution.payments import conditions as payment_conditions
from micro_projects.execution.payments import queries as payment_queries
from micro_projects.execution.payments import rules as payment_rules
from micro_projects.execution.payments.models import PaymentRequest
from micro_projects.execution.project import (
    award_queries,
    page_queries,
    parties,
    queries,
    refusals,
    rules,
    waiting,
)
from micro_projects.execution.project.answering import attach_project_file, handle_project_form
from micro_projects.execution.project.forms import Reason, RequestPayment
from micro_projects.execution.project.machine import PAYMENT_KINDS, PAYMENT_STATES
from micro_projects.execution.project.models import Project
from micro_projects.execution.settlement.models import Mending
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import Refused, require
from micro_projects.web import paging
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.formatting import ZONE
from micro_projects.web.preview import publish


@bp.get("/projects/<code>/payments")
@allow("project.read")
def payments(code: str) -> Any:
    """List a project's payment requests in order."""
    whole, after = page_queries.load_project_page(code), paging.after_id()
    rows = page_queries.payments(whole.project.id, after, paging.SIZE + 1)
    page = paging.page(rows, key=lambda line: line.request.number)
    here = url_for("projects.payments", code=code)
    return render_template(
        "execution/payments/payments.html",
        whole=whole,
        project=whole.project,
        rows=page.rows,
        next_url=f"{here}?after={page.next_key}" if page.next_key else "",
        first_url=here if after else "",
        states=PAYMENT_STATES,
        kinds=PAYMENT_KINDS,
    )


@bp.get("/projects/<code>/payments/<int:number>")
@allow("project.read")
def payment(code: str, number: int) -> Any:
    """Show a payment request with its conditions, invoice and the actions open to the viewer."""
    by = get_actor_or_none()
    whole = page_queries.load_project_page(code, by.id if by else 0)
    line = page_queries.payment(whole.project.id, number)
    classify = may(by, "project.classify", whole.project.place_id, whole.project.path)
    reversal = payment_queries.reversal(line.request.id) if line.request.released_at else None
    known = invoices.of(line.request) if by else None
    buyer = invoices.read_buyer(known) if known else None
    return render_template(
        "execution/payments/payment.html",
        whole=whole,
        project=whole.project,
        line=line,
        request_=line.request,
        conditions=_conditions(whole.project, line.request, buyer),
        **_buttons(whole, line.request, by),
        classify=classify,
        known=known,
        buyer=buyer,
        may_open=by is not None and _may_open(whole, line.request, by),
        codes=budget.of_payment(whole.project, line.request) if classify else None,
        reversal=reversal,
        stands_aside=lambda: (
            "admin" in get_actor().roles
            or get_actor().id in waiting.apart_from(whole.project, "confirm_reversal", line.request.id, now())
        ),
        may=lambda name: may(by, name, whole.project.place_id, whole.project.path),
        states=PAYMENT_STATES,
        kinds=PAYMENT_KINDS,
        parts=project_hooks.render_payment_sections.emit(whole.project, line.request, by),
        causes=payment_rules.causes(line.request.kind),
    )


def _may_open(whole: page_queries.ProjectPage, request: PaymentRequest, by: Actor) -> bool:
    """Return whether `by` may open the invoice file: staff, or the payee's current representative."""
    if by.holds(READERS, whole.project.path):
        return True
    if "contractor" not in by.roles or request.file_id is None:
        return False
    firm = whole.contractor
    if firm and firm.credit_code == request.invoice_issuer:
        return by.id == firm.person_id
    return by.id == parties.payee(request)


def _buttons(whole: page_queries.ProjectPage, request: PaymentRequest, by: Actor | None) -> dict[str, Any]:
    """Return the template flags for a payment request's buttons: `returns` (`by` may send it back), `carries` (may
    verify or release it) and `aside` (why they are recused).

    The dict is empty if they have no action.
    """
    project = whole.project

    def can(name: str) -> bool:
        """Return whether the user has the permission `project.<name>_payment` in the project's area."""
        return may(by, f"project.{name}_payment", project.place_id, project.path)

    step = {"requested": "verify", "verified": "release"}.get(request.state)
    if by is None or step is None or not can("return"):
        return {}
    verifiers = payment_actions.get_verifying_roles(project)
    office = by.holds(verifiers | {"finance"}, project.path)
    if not office and by.id not in parties.supervisors(project):
        return {}
    returns = (step == "verify" or can("release")) and (office or not whole.stands_aside)
    if not can(step) or (step == "verify" and not by.holds(verifiers | {"supervisor"}, project.path)):
        return {"returns": returns}
    try:
        require(not whole.stands_aside, refusals.HAS_INTEREST)
        require(step != "verify" or by.id != request.requested_by, refusals.OWN_WORK)
        payment_actions.require_apart_from_payee(by, project, request, now())
    except Refused as refused:
        return {"returns": returns, "aside": format_refusal_lines(refused)}
    return {"returns": returns, "carries": True}


def _conditions(
    project: Project, request: PaymentRequest, buyer: invoices.Buyer | None
) -> list[dict[str, Any]]:
    """Return the conditions for releasing a payment request as display rows (`met`, `text`, `holder`); empty once
    the request is no longer open.
    """
    if request.state not in queries.OPEN_PAYMENTS:
        return []
    # The three-person rule is checked only for viewers who could release the payment.
    by = get_actor_or_none()
    finance = by if may(by, "project.release_payment", project.place_id, project.path) else None
    conditions = payment_conditions.to_release(project, request, finance, now(), buyer)
    return [
        {
            "met": one.met,
            "text": payment_conditions.shown(one),
            "holder": _(rules.HOLDERS[rules.held_by("", one.holder, project.purchase)]) if one.holder else "",
        }
        for one in conditions
    ]


@bp.route("/projects/<code>/payments/new", methods=["GET", "POST"])
@allow("project.request_payment")
def request_payment(code: str) -> Any:
    """Show and handle the contractor's payment request form."""
    project = queries.project(code)
    if project.purchase:
        return redirect(url_for("projects.claim_receipts", code=code), 303)
    firm = parties.find_paper_provider(get_actor(), project) or award_queries.contractor_of(get_actor().id)
    signed = [one for one in queries.contracts(project.id) if firm and one.contractor_id == firm.id]
    mendings = retention_queries.of_firm(project.id, firm.id) if firm else []
    payable = [*_under_each(project, signed), *_for_mending(project, mendings)]
    only = payable[0] if len(payable) == 1 else None
    form = RequestPayment(
        issuer=firm.credit_code if firm else "",
        what=only.what if only else None,
        amount=only.left if only else None,
    )
    form.what.choices = [SelectChoice(one.what, one.words) for one in payable]
    kept = [_under(signed, one.what) for one in payable if one.what.startswith("retention")]
    if kept:
        form.number.flags.required = False
        numbers = _("、").join(n for one in kept if one for n in payment_queries.kept_from(one.id))
        form.number.description = _(
            "请质保金不用另开发票，这一项不填：它扣自发票%(numbers)s。", numbers=numbers
        )

    def do(at: Any) -> None:
        """Store the invoice file and submit the payment request."""
        under = _under(signed, form.what.data)
        kind, _colon, number = form.what.data.partition("@")[0].partition(":")
        mending = next((row for row in mendings if kind == "mending" and str(row.id) == number), None)
        one = queries.milestone_of(under.id, int(number)) if under and kind == "milestone" else None
        file_id = attach_project_file(
            project, form.invoice.prepared, form.number.data or _("发票"), at, public=False
        )
        amount, invoice = form.amount.data or ZERO, (form.issuer.data, form.number.data or "")
        payment_actions.request_payment(
            get_actor(), project, kind, one, amount, invoice, at, file_id, mending, form.details(), under
        )

    return handle_project_form(
        project,
        "project.request_payment",
        form,
        do,
        title=_("请款"),
        lede=_("节点核实后才能请款；另外两个人核对、拨付，三步由三个不同的人办。"),
        label=_("提交请款"),
        template="execution/payments/request_payment.html",
        check_buyer=check_buyer,
        paying_bodies=lambda: invoices.find_paying_bodies(project.path),
        files=True,
        back=url_for("projects.payments", code=code),
    )


class Payable(NamedTuple):
    """An option in the payment request form: its key, label and the amount still available."""

    what: str
    words: str
    left: Money


def _under_each(project: Project, signed: Sequence[Contract]) -> list[Payable]:
    """Return the payment request form's options for all of a company's contracts with the project (`signed`),
    oldest first.

    Keys under earlier contracts end in the contract's position, as in `advance@1`.
    """
    earlier = [
        Payable(
            f"{one.what}@{n}",
            _("原合同%(number)s：%(what)s", number=contract.number, what=one.words),
            one.left,
        )
        for n, contract in enumerate(signed[:-1], 1)
        for one in _payable(project, contract)
    ]
    return [*earlier, *_payable(project, signed[-1])] if signed else []


def _under(signed: Sequence[Contract], what: str) -> Contract | None:
    """Return the contract among `signed` to which the payment request form's option `what` refers: the nth for a
    key ending in `@n`, else the latest; None if there are none.
    """
    n = what.partition("@")[2]
    return signed[int(n) - 1 if n else -1] if signed else None


def _payable(project: Project, contract: Contract) -> list[Payable]:
    """Return the advance, milestones and, after the warranty, retention still payable under one contract."""
    left = payment_conditions.advance_left(contract)
    found = [Payable("advance", _("预付款，还可请%(left)s", left=left), left)]
    milestones = [(one, unasked) for one, unasked in payment_queries.payables(contract.id) if unasked]
    variation = queries.open_variation(project.id) if milestones and not contract.ended_at else None
    for milestone, unasked in milestones:
        left = unasked - payment_conditions.taken_by(variation, milestone)
        words = _("节点“%(title)s”，还可请%(left)s", title=milestone.title, left=left)
        found.append(Payable(f"milestone:{milestone.number}", words, left))
    if project.retention_until and project.retention_until <= now().astimezone(ZONE).date():
        left = retention_queries.left(contract, now())
        found.append(Payable("retention", _("质保金，还可请%(left)s", left=left), left))
    return [one for one in found if one.left > ZERO]


def _for_mending(project: Project, mendings: Sequence[Mending]) -> list[Payable]:
    """Return the payable items for a company's repair orders."""
    stands = retention_queries.standings(project.id, now()) if mendings else {}
    left = [(row, stands[row.id].to_ask) for row in mendings]
    return [
        Payable(f"mending:{row.id}", _("代修费，最多%(amount)s", amount=rest), rest)
        for row, rest in left
        if rest > ZERO
    ]


@bp.post("/projects/<code>/payments/<int:number>/verify")
@allow("project.verify_payment")
def verify_payment(code: str, number: int) -> Any:
    """Mark a payment request as verified and redirect to its page."""
    project = queries.project(code)
    one = queries.payment(project.id, number)
    with publish() as at:
        payment_actions.verify_payment(get_actor(), project, one, at)
    return redirect(url_for("projects.payment", code=code, number=number), 303)


@bp.post("/projects/<code>/payments/<int:number>/release")
@allow("project.release_payment")
def release_payment(code: str, number: int) -> Any:
    """Release a verified payment and redirect to its page."""
    project = queries.project(code)
    one = queries.payment(project.id, number)
    with publish() as at:
        payment_actions.release_payment(get_actor(), project, one, at)
    return redirect(url_for("projects.payment", code=code, number=number), 303)


@bp.route("/projects/<code>/payments/<int:number>/return", methods=["GET", "POST"])
@allow("project.return_payment")
def return_payment(code: str, number: int) -> Any:
    """Show and handle the form for returning a payment request to the contractor."""
    project, form = queries.project(code), Reason()
    require(
        get_actor().roles & {*payment_actions.get_verifying_roles(project), "supervisor", "finance"},
        NOT_ALLOWED,
    )
    one = queries.payment(project.id, number)
    return handle_project_form(
        project,
        "project.return_payment",
        form,
        lambda at: payment_actions.return_payment(get_actor(), project, one, form.reason.data or "", at),
        title=_("退回第%(n)d号请款", n=number),
        lede=_("退回后承接单位可以改好重新提交，发票可以再用。"),
        label=_("退回"),
        back=url_for("projects.payment", code=code, number=number),
    )
