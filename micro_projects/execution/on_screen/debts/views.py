"""Views to propose and decide the write-off of a debt."""

from __future__ import annotations

from datetime import datetime

from flask import request
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from wtforms.fields import SelectChoice

from micro_projects.execution.blueprint import bp
from micro_projects.execution.on_screen.debts import queries, rules
from micro_projects.execution.on_screen.debts.forms import WriteOffDecisionForm, WriteOffForm
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project import refusals
from micro_projects.execution.project.form_handling import handle_project_form, require_project_permission
from micro_projects.kernel.refusal import require, require_found
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.optimistic_lock import record_version, require_unchanged
lazy from micro_projects.execution.on_screen.debts import actions


def _describe_debt(debt: rules.Debt) -> str:
    facts = {"firm": debt.contractor, "amount": debt.owed, "number": debt.contract_number}
    return str(_("%(firm)s的%(amount)s（合同%(number)s）", **facts))


@bp.route("/projects/<code>/write-off", methods=["GET", "POST"])
@allow("project.propose_write_off")
def propose_write_off(code: str) -> ResponseReturnValue:
    project = project_queries.project(code)
    require_project_permission(project, "project.propose_write_off")
    debts = [debt for debt in queries.list_project_debts(project.id) if debt.owed]
    require(debts, refusals.NOTHING_TO_RECLAIM)
    if request.method != "POST":
        debts = [debt for debt in debts if debt.write_off_proposer_id is None]
        require(debts, rules.WRITE_OFF_OPEN)
    form = WriteOffForm(contract=debts[0].contract_id if len(debts) == 1 else None)
    form.contract.choices = [SelectChoice(debt.contract_id, _describe_debt(debt)) for debt in debts]
    return handle_project_form(
        project,
        "project.propose_write_off",
        form,
        lambda at: actions.propose_write_off(get_actor(), project, form.contract.data, form.reason.data, at),
        title=_("提请核销欠款"),
        lede=_("款项确实无法收回时方可提请核销，由区专员决定。核销的款项仍计入项目支出。")
        if debts[0].deciding_role == "district"
        else _("欠款确实无法收回时方可提请核销，由街道专员决定。核销金额仍计入本项目支出。"),
    )


@bp.route("/projects/<code>/write-off/decision", methods=["GET", "POST"])
@allow("project.confirm_write_off")
def decide_write_off(code: str) -> ResponseReturnValue:
    project = project_queries.project(code)
    form = WriteOffDecisionForm()
    require_project_permission(project, "project.confirm_write_off")
    pending = (debt for debt in queries.list_project_debts(project.id) if debt.write_off_proposer_id)
    debt = require_found(next(pending, None), rules.NO_WRITE_OFF)
    write_off = require_found(queries.find_pending_write_off(debt.contract_id), rules.NO_WRITE_OFF)
    actions.require_decider(get_actor(), project, debt)
    record_version(write_off.id)

    def decide(at: datetime) -> None:
        """Decide, unless the proposal was replaced after the page was loaded."""
        require_unchanged((queries.find_pending_write_off(debt.contract_id) or write_off).id)
        if form.write_off.data == "yes":
            actions.confirm_write_off(get_actor(), project, debt.contract_id, at)
        else:
            actions.reject_write_off(get_actor(), project, debt.contract_id, form.reason.data or "", at)

    return handle_project_form(
        project,
        "project.confirm_write_off",
        form,
        decide,
        title=_("决定是否核销欠款"),
        template="execution/payments/write_off.html",
        debt=debt,
        write_off=write_off,
        is_early=now() < debt.due_at,
        unpaid=queries.sum_unsent_payments(debt),
    )
