"""Views for an area's bank overview and for creating, exporting, sending and cancelling payment orders."""

from __future__ import annotations

from datetime import datetime
from functools import partial
from typing import Any

from flask import Response, redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_babel import pgettext
from wtforms.fields import SelectChoice

from micro_projects.execution.money.bank import queries, refusals, rules
from micro_projects.execution.money.bank.blueprint import bp
from micro_projects.execution.money.bank.form_handling import get_permitted_place, handle_bank_form
from micro_projects.execution.money.bank.forms import ChoosePayments, NotPaid, Reason
from micro_projects.execution.money.bank.orders import actions
from micro_projects.execution.money.bank.orders.files import as_csv, as_xlsx, as_xml
from micro_projects.execution.money.bank.queries import UnorderedPayment
from micro_projects.execution.money.bank.statements import queries as statement_queries
from micro_projects.execution.on_screen.debts.warnings import describe_debts
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import require
from micro_projects.kernel.state_machine import WRONG_STATE
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.tables import LARGEST
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor
from micro_projects.web.downloads import save_as
from micro_projects.web.formatting import get_place_name
from micro_projects.web.optimistic_lock import hash_version
from micro_projects.web.paging import after_id, page
from micro_projects.web.transactions import begin_write
lazy from micro_projects.execution.money.bank import task_queries
lazy from micro_projects.execution.money.bank.orders import double_payment_queries, xlsx_template

FILES = {
    "xlsx": (as_xlsx, "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"),
    "csv": (as_csv, "text/csv; charset=gb18030"),
    "xml": (as_xml, "application/xml"),
}
"""Export format -> (writer, MIME type)."""
OWN = "bank"
"""The export format that fills in the bank's own template."""
AT_ONCE = 12
"""The page size of the order and statement lists."""


@bp.get("/c/<place>/bank")
@allow("bank.look")
def overview(place: str) -> str:
    area = get_permitted_place(place, "bank.look")
    by = get_actor()
    account = queries.account_over(area.path)
    has_own_account = account is not None and account[0].place_id == area.id
    unordered = (
        [payment for payment in queries.to_order(area.path) if not payment.is_held] if has_own_account else []
    )
    after = {name: after_id(name) for name in ("orders", "statements")}
    orders = queries.orders(area.id, after["orders"], AT_ONCE + 1)
    statements = statement_queries.statements(area.id, after["statements"], AT_ONCE + 1)
    return render_template(
        "execution/bank/overview.html",
        place=area,
        paying=account,
        has_own_account=has_own_account,
        unordered=unordered,
        sum=Money.sum(payment.amount for payment in unordered),
        checks=task_queries.to_check(by),
        workloads=(workloads := task_queries.accounts(area.id) if has_own_account else []),
        undecided=sum(workload.undecided for workload in workloads),
        orders=page(orders, lambda row: row[0].number, AT_ONCE),
        statements=page(statements, lambda row: row.number, AT_ONCE),
        after=after,
        build_page_url=partial(_build_page_url, area.code, after),
        states=rules.ORDER_STATES,
        tones=rules.ORDER_TONES,
        may=lambda name: may(by, name, area.id, area.path),
    )


def _build_page_url(place: str, after: dict[str, int], name: str, key: str = "") -> str:
    """Advance the list `name` (orders or statements) past `key`; `after` holds both lists' positions."""
    keys: dict[str, Any] = {list_name: cursor or None for list_name, cursor in {**after, name: key}.items()}
    return url_for("bank.overview", place=place, _anchor=name, **keys)


@bp.route("/c/<place>/bank/orders/new", methods=["GET", "POST"])
@allow("bank.order")
def new_order(place: str) -> ResponseReturnValue:
    area = get_permitted_place(place, "bank.order")
    require(queries.paying_account(area.id), refusals.NO_PAYING_ACCOUNT)
    unordered = queries.to_order(area.path)
    possibly_paid = double_payment_queries.not_to_order(
        area, [payment for payment in unordered if payment.is_ready]
    )
    payable = [payment for payment in unordered if payment.is_ready and payment.code not in possibly_paid]
    ready = {payment.code: payment for payment in payable[: queries.MOST_IN_ORDER]}
    debts = describe_debts({str(payment.payee_code) for payment in ready.values() if not payment.is_refund})
    form = ChoosePayments(
        payments=[code for code, payment in ready.items() if payment.payee_code not in debts]
    )
    form.payments.choices = [
        SelectChoice(code, _format_payment_label(payment)) for code, payment in ready.items()
    ]
    order_numbers: list[int] = []
    account_versions = request.form["accounts"].split() if "accounts" in request.form else None
    ticked = form.payments.data or []
    paid_codes = [row.project for row in ready.values() if row.code in ticked and not row.is_refund]
    save_reason = proposal_hookspecs.prepare_lead_reason([], paid_codes)

    def make_order(at: datetime) -> None:
        order_numbers.append(actions.make_order(get_actor(), area, ticked, at, account_versions).number)
        save_reason(at)

    return handle_bank_form(
        "execution/bank/new_order.html",
        form,
        make_order,
        lambda: url_for("bank.order", place=place, number=order_numbers[0]),
        place=area,
        ready=list(ready.values()),
        warnings=[warning for warnings in debts.values() for warning in warnings],
        accounts=" ".join(sorted({hash_version(payment.account_id or 0) for payment in ready.values()})),
        sum=Money.sum(payment.amount for payment in ready.values()),
        deferred_count=len(payable) - len(ready),
        blocked=[payment for payment in unordered if not payment.is_ready or payment.code in possibly_paid],
        possibly_paid=possibly_paid,
        confirmed=double_payment_queries.confirmed(
            [payment.id for payment in unordered if payment.code in possibly_paid and not payment.is_refund]
        ),
    )


def _format_payment_label(payment: UnorderedPayment) -> str:
    facts = {"amount": payment.amount, "firm": payment.payee, "tail": payment.tail, "title": payment.title}
    label = _(
        "%(amount)s，付给%(firm)s（尾号%(tail)s），%(title)s第%(n)d号付款申请", n=payment.number, **facts
    )
    if payment.is_refund:
        label = _("%(amount)s，退给%(firm)s（尾号%(tail)s），%(title)s的剩余出资", **facts)
    if payment.changing:
        label = _("%(payment)s。账户变更尚未核实，仍付至原账户", payment=label)
    return str(label)


@bp.get("/c/<place>/bank/orders/<int:number>")
@allow("bank.look")
def order(place: str, number: int) -> str:
    area = get_permitted_place(place, "bank.look")
    by = get_actor()
    payment_order = queries.order(area.id, number)
    lines = queries.in_order(payment_order.id)
    waiting = lines if payment_order.state == "made" else []
    received_codes = double_payment_queries.confirmed_in(waiting)
    return render_template(
        "execution/bank/order.html",
        place=area,
        order=payment_order,
        code=rules.order_code(area.code, number),
        lines=lines,
        changed_rows=[
            n for n, line in enumerate(waiting, 1) if not line.still_holds or line.code in received_codes
        ],
        account_closed=payment_order.state == "made" and queries.is_closed(payment_order.account_id),
        unpaid_lines=[
            line for line in lines if payment_order.state == "sent" and line.is_out and not line.is_shown
        ],
        states=rules.ORDER_STATES,
        tones=rules.ORDER_TONES,
        may=lambda name: may(by, name, area.id, area.path),
    )


@bp.post("/c/<place>/bank/orders/<int:number>/file")
@allow("bank.take_file")
def take_file(place: str, number: int) -> ResponseReturnValue:
    """Generate and send the order's bank file in the requested format. It is neither stored nor cached."""
    area = get_permitted_place(place, "bank.take_file")
    form = request.form.get("form", "")
    form = form if form in (*FILES, OWN) else "csv"
    write, media = FILES.get(form, FILES["xlsx"])
    if form == OWN:
        upload = request.files.get("template")
        write = xlsx_template.read(upload.stream.read(LARGEST + 1) if upload else b"").filled
    with begin_write() as now:
        order_data = actions.take_file(get_actor(), area, queries.order(area.id, number), form, now)
    response = Response(write(order_data), mimetype=media)
    save_as(response, f"{order_data.code}.{'xlsx' if form == OWN else form}")
    response.headers["Cache-Control"] = "no-store"
    return response


@bp.route("/c/<place>/bank/orders/<int:number>/sent", methods=["GET", "POST"])
@allow("bank.send_order")
def send_order(place: str, number: int) -> ResponseReturnValue:
    area = get_permitted_place(place, "bank.send_order")
    if request.method != "POST":
        payment_order = queries.order(area.id, number)
        require(payment_order.state == "made", WRONG_STATE)
        lines = queries.in_order(payment_order.id)
        return render_template("execution/bank/send_order.html", place=area, order=payment_order, lines=lines)
    with begin_write() as now:
        actions.send_order(get_actor(), area, queries.order(area.id, number), now)
    return redirect(url_for("bank.order", place=place, number=number), 303)


@bp.route("/c/<place>/bank/orders/<int:number>/not-paid", methods=["GET", "POST"])
@allow("bank.not_paid")
def not_paid(place: str, number: int) -> ResponseReturnValue:
    area = get_permitted_place(place, "bank.not_paid")
    form = NotPaid()
    payment_order = queries.order(area.id, number)
    back_url = url_for("bank.order", place=place, number=number)
    open_lines = [line for line in queries.in_order(payment_order.id) if line.is_out and not line.is_shown]
    form.payments.choices = [
        SelectChoice(
            line.code,
            _(
                "%(amount)s，付给%(firm)s，%(title)s",
                amount=line.ordered.amount,
                firm=line.account.holder,
                title=line.title,
            ),
        )
        for line in open_lines
    ]
    return handle_bank_form(
        "execution/bank/not_paid.html",
        form,
        lambda now: actions.not_paid(
            get_actor(), area, payment_order, form.payments.data or [], form.reason.data or "", now
        ),
        lambda: back_url,
        place=area,
        order=payment_order,
    )


@bp.route("/c/<place>/bank/orders/<int:number>/call-off", methods=["GET", "POST"])
@allow("bank.call_off_order")
def call_off(place: str, number: int) -> ResponseReturnValue:
    area = get_permitted_place(place, "bank.call_off_order")
    form = Reason()
    payment_order = queries.order(area.id, number)
    back_url = url_for("bank.order", place=place, number=number)
    return handle_bank_form(
        "execution/bank/reason.html",
        form,
        lambda now: actions.call_off(get_actor(), area, payment_order, form.reason.data or "", now),
        lambda: back_url,
        title=_("作废付款单"),
        lede=_("仅可作废尚未提交银行的付款单。作废后，所列款项可重新列入付款单。"),
        label=pgettext("button", "作废"),
        back=back_url,
        above=(_("%(place)s的银行账户", place=get_place_name(area)), url_for("bank.overview", place=place)),
    )
