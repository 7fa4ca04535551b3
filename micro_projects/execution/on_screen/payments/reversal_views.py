"""Views to propose, confirm and reject payment reversals (X7)."""

from __future__ import annotations

from flask import request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from wtforms import SelectChoice

from micro_projects.execution.blueprint import bp
from micro_projects.execution.on_screen.payments import queries as payment_queries
from micro_projects.execution.on_screen.payments.rules import causes
from micro_projects.execution.on_screen.sending import queries as sending_queries
from micro_projects.execution.project import queries, refusals
from micro_projects.execution.project.form_handling import handle_project_form, with_optimistic_lock
from micro_projects.execution.project.forms import Confirm, Reason, Reverse
from micro_projects.kernel.refusal import require
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor
lazy from micro_projects.execution.on_screen.payments import reversal_actions


@bp.route("/projects/<code>/payments/<int:number>/reverse", methods=["GET", "POST"])
@allow("project.propose_reversal")
def reverse(code: str, number: int) -> ResponseReturnValue:
    project = queries.project(code)
    form = Reverse()
    payment = queries.payment(project.id, number)
    require(payment.state == "released", refusals.NOT_RELEASED)
    labels = causes(payment.kind)
    form.cause.choices = [
        Reverse.BY_BANK,
        *(SelectChoice(key, _(labels[key])) for key in ("mistake", "amount")),
    ]
    status = sending_queries.load_statuses(project.id)[payment.id]
    if status.state != "sent" or request.form.get("cause") == "unsent":  # the action explains a refusal
        label = labels["unsent"]
        form.cause.choices.insert(0, SelectChoice("unsent", _(label)))
    if status.state == "unsent" and request.method != "POST":
        form.cause.data = "unsent"
    return handle_project_form(
        project,
        "project.propose_reversal",
        form,
        lambda at: reversal_actions.propose_reversal(
            get_actor(), project, payment, form.cause.data, form.reason.data or "", at, form.returned_on.data
        ),
        title=_("冲回第%(n)d号付款", n=number),
        lede=_("经另一人核对账户并确认后，方可冲回账目并公开。"),
        label=_("申请冲回"),
        back=url_for("projects.payment", code=code, number=number),
    )


@bp.route("/projects/<code>/payments/<int:number>/reverse/confirm", methods=["GET", "POST"])
@allow("project.confirm_reversal")
def confirm_reversal(code: str, number: int) -> ResponseReturnValue:
    project = queries.project(code)
    form = Confirm()
    payment = queries.payment(project.id, number)
    reversal = payment_queries.reversal(payment.id)
    return handle_project_form(
        project,
        "project.confirm_reversal",
        form,
        with_optimistic_lock(
            reversal,
            lambda: payment_queries.reversal(payment.id),
            lambda at: reversal_actions.confirm_reversal(get_actor(), project, payment, at),
        ),
        title=_("确认冲回第%(n)d号付款", n=number),
        template="execution/payments/reversal.html",
        payment=payment,
        reversal=reversal,
        causes=causes(payment.kind),
        back=url_for("projects.payment", code=code, number=number),
    )


@bp.route("/projects/<code>/payments/<int:number>/reverse/decline", methods=["GET", "POST"])
@allow("project.confirm_reversal")
def decline_reversal(code: str, number: int) -> ResponseReturnValue:
    project = queries.project(code)
    form = Reason()
    payment = queries.payment(project.id, number)
    reversal = payment_queries.reversal(payment.id)
    return handle_project_form(
        project,
        "project.confirm_reversal",
        form,
        with_optimistic_lock(
            reversal,
            lambda: payment_queries.reversal(payment.id),
            lambda at: reversal_actions.decline_reversal(
                get_actor(), project, payment, form.reason.data or "", at
            ),
        ),
        title=_("不同意撤回") if reversal and reversal.cause == "unsent" else _("不予冲回"),
        lede=_("该笔付款仍然有效，不予冲回。"),
        label=_("不予冲回"),
        back=url_for("projects.payment", code=code, number=number),
    )
