"""Views to record the sending of a payment or a refund, and to lift a payment's hold."""

from __future__ import annotations

from datetime import datetime

from flask import request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.execution.blueprint import bp
from micro_projects.execution.money.funds.pledges import queries as pledge_queries
from micro_projects.execution.on_screen.debts.warnings import warn_of_debts
from micro_projects.execution.on_screen.sending import queries
from micro_projects.execution.on_screen.sending.forms import SendingForm
from micro_projects.execution.on_screen.sending.rules import SendingDetails
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.form_handling import handle_project_form, require_project_permission
from micro_projects.execution.project.forms import Reason
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.formatting import ZONE
from micro_projects.web.optimistic_lock import (
    Values,
    guard_edit,
    record_values,
    record_version,
    require_unchanged,
)
from micro_projects.web.preview import label_preview
lazy from micro_projects.execution.on_screen.sending import actions, refund_actions


@bp.route("/projects/<code>/payments/<int:number>/sent", methods=["GET", "POST"])
@allow("project.record_sending")
def record_sending(code: str, number: int) -> ResponseReturnValue:
    project = project_queries.project(code)
    form = SendingForm()
    require_project_permission(project, "project.record_sending")
    payment = project_queries.payment(project.id, number)

    def read_sending() -> Values:
        status = queries.load_statuses(project.id).get(payment.id)
        return {"sent_via": status.method, "sent_on": status.sent_on} if status else {}

    record_values(read_sending())
    if request.method != "POST":
        status = actions.get_recordable_status(payment)
        likely_at = payment.state_since if status.is_held or status.state == "unrecorded" else now()
        form = SendingForm(
            sent_via=status.method, sent_on=status.sent_on or likely_at.astimezone(ZONE).date()
        )

    @guard_edit(form, read_sending)
    def save(at: datetime) -> None:
        actions.record_sending(
            get_actor(), project, payment, SendingDetails(form.sent_via.data, form.sent_on.data), at
        )

    return handle_project_form(
        project,
        "project.record_sending",
        form,
        save,
        title=_("登记第%(n)d号付款的支付情况", n=number),
        lede=_(
            "请确认%(amount)s已支付给收款方后再登记。登记后，无法再以未支付为由撤回该笔付款。",
            amount=payment.amount - payment.withheld,
        ),
        label=label_preview(_("登记并公开")),
        template="execution/payments/sending_form.html",
        payment=payment,
        warnings=warn_of_debts(payment),
        back=url_for("projects.payment", code=code, number=number),
    )


@bp.route("/projects/<code>/payments/<int:number>/lift-hold", methods=["GET", "POST"])
@allow("project.lift_payment_hold")
def lift_payment_hold(code: str, number: int) -> ResponseReturnValue:
    project = project_queries.project(code)
    form = Reason()
    require_project_permission(project, "project.lift_payment_hold")
    payment = project_queries.payment(project.id, number)
    if request.method != "POST":
        actions.require_liftable(payment)
    return handle_project_form(
        project,
        "project.lift_payment_hold",
        form,
        lambda at: actions.lift_hold(get_actor(), project, payment, form.reason.data, at),
        title=_("决定是否照常支付第%(n)d号付款", n=number),
        lede=_(
            "合同已提前结束，该笔款项（%(amount)s）为已核实工作的应付款。解除暂缓后由财务支付；如不应支付，"
            "请财务撤回。",
            amount=payment.amount - payment.withheld,
        ),
        label=label_preview(_("解除暂缓并公开")),
        template="execution/payments/sending_form.html",
        payment=payment,
        warnings=warn_of_debts(payment),
        back=url_for("projects.payment", code=code, number=number),
    )


@bp.route("/projects/<code>/sources/<int:number>/sent", methods=["GET", "POST"])
@allow("project.record_sending")
def record_refund_sending(code: str, number: int) -> ResponseReturnValue:
    project = project_queries.project(code)
    form = SendingForm(sent_on=now().astimezone(ZONE).date())
    require_project_permission(project, "project.record_sending")
    pledge = pledge_queries.by_number(project.id, number).pledge
    refund = refund_actions.get_unsent_refund(project, number)
    record_version(refund.id)

    def save(at: datetime) -> None:
        require_unchanged(refund_actions.get_unsent_refund(project, number).id)
        details = SendingDetails(form.sent_via.data, form.sent_on.data)
        refund_actions.record_refund_sending(get_actor(), project, number, details, at)

    return handle_project_form(
        project,
        "project.record_sending",
        form,
        save,
        title=_("登记退款支付情况"),
        lede=_(
            "请确认%(amount)s已退还%(firm)s后再登记。登记后无法撤回。",
            amount=refund.amount,
            firm=pledge.name_told,
        ),
        label=label_preview(_("登记并公开")),
        back=url_for("funds.sources", code=code),
    )
