"""Views for settlement (X9), termination, contractor replacement and the warranty (X11)."""

from __future__ import annotations

from datetime import datetime

from flask import render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from wtforms.fields import SelectChoice

from micro_projects.execution.blueprint import bp
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.facts.case import find_last_retention_end
from micro_projects.execution.facts.queries import load_standing
from micro_projects.execution.on_screen.debts import queries as debt_queries
from micro_projects.execution.on_screen.debts.rules import Debt
from micro_projects.execution.on_screen.payments import queries as payment_queries
from micro_projects.execution.on_screen.settlement import actions as settlement_actions
from micro_projects.execution.on_screen.settlement import claims
from micro_projects.execution.on_screen.settlement import forms as settlement_forms
from micro_projects.execution.on_screen.settlement import queries as settlement_queries
from micro_projects.execution.on_screen.settlement import rules as settlement_rules
from micro_projects.execution.on_screen.settlement.models import Termination
from micro_projects.execution.project import hook_queries, page_queries, parties, queries
from micro_projects.execution.project.actions import get_ruleset, get_warranty_months
from micro_projects.execution.project.form_handling import handle_project_form, with_optimistic_lock
from micro_projects.execution.project.forms import Confirm
from micro_projects.execution.project.machine import MACHINE
from micro_projects.execution.project.warranty import queries as warranty_queries
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.formatting import ZONE
from micro_projects.web.optimistic_lock import record_version, require_unchanged
from micro_projects.web.preview import add_warning, label_preview
lazy from micro_projects.execution.on_screen.payments import advance_actions
lazy from micro_projects.execution.on_screen.settlement.page import account_of, describe_conditions
lazy from micro_projects.execution.project.termination import replacement_actions, termination_actions
lazy from micro_projects.execution.project.warranty import actions


@bp.route("/projects/<code>/settle", methods=["GET", "POST"])
@allow("project.settle")
def settle(code: str) -> ResponseReturnValue:
    page = page_queries.load_project_page(code)
    form = settlement_forms.Settle()
    account = account_of(page, now())
    draft = settlement_queries.draft(page.project.id)
    return handle_project_form(
        page.project,
        "project.settle",
        form,
        lambda at: settlement_actions.settle(get_actor(), page.project, form.text.data or "", at),
        title=_("办理决算"),
        step="settle",
        template="execution/settle.html",
        project_page=page,
        sums=account,
        conditions=describe_conditions(page.project, account, draft, now()),
    )


@bp.route("/projects/<code>/termination", methods=["GET", "POST"])
@allow("project.propose_termination")
def propose_termination(code: str) -> ResponseReturnValue:
    project = queries.project(code)
    form = settlement_forms.Terminate()
    others = [
        SelectChoice(fault, _(label))
        for fault, label in settlement_rules.FAULTS.items()
        if fault != "contractor"
    ]
    if contract := queries.newest_contract(project.id):
        name = db.session.get_one(Contractor, contract.contractor_id).name
        form.fault.choices = [SelectChoice("contractor", _("承接单位的责任（%(firm)s）", firm=name)), *others]
    elif request.method != "POST":  # the action explains why not
        form.fault.choices = others
    return handle_project_form(
        project,
        "project.propose_termination",
        form,
        lambda at: termination_actions.propose_termination(
            get_actor(), project, form.reason.data or "", form.fault.data, at
        ),
        title=_("提请终止"),
        step="terminate",
        lede=_("承接单位说明情况后，该事项将列入议事会议程。经议事会通过、街道确认，项目方可终止。"),
        label=label_preview(_("提请终止并公开理由")),
    )


@bp.route("/projects/<code>/termination/side", methods=["GET", "POST"])
@allow("project.say_its_side")
def say_its_side(code: str) -> ResponseReturnValue:
    project = queries.project(code)
    form = settlement_forms.ContractorResponseForm()
    termination = queries.termination(project.id)
    return handle_project_form(
        project,
        "project.say_its_side",
        form,
        with_optimistic_lock(
            termination,
            lambda: queries.termination(project.id),
            lambda at: termination_actions.record_contractor_response(
                get_actor(), project, form.text.data or "", at
            ),
        ),
        title=_("说明情况"),
        step="terminate",
        lede=_(
            "本项目已提请更换承接单位。您的说明将连同更换理由一并提交财务，由其作出决定；已核实的工作照常付款。"
        )
        if termination and termination.contract_id
        else _("本项目已提请终止。您的说明将连同终止理由一并提交议事会。"),
        termination=termination,
        faults=settlement_rules.FAULTS,
        template="execution/termination.html",
        label=label_preview(_("提交并公开")),
    )


@bp.route("/projects/<code>/replace", methods=["GET", "POST"])
@allow("project.propose_replacement")
def propose_replacement(code: str) -> ResponseReturnValue:
    project = queries.project(code)
    form = settlement_forms.Replace()
    return handle_project_form(
        project,
        "project.propose_replacement",
        form,
        lambda at: replacement_actions.propose_replacement(
            get_actor(), project, form.reason.data or "", form.fault.data, at
        ),
        title=_("提请更换承接单位"),
        step="replace",
        lede=_("承接单位先说明情况，再由财务决定。已核实的工作照常付款，剩余资金留在本项目。"),
        label=label_preview(_("提请终止并公开理由")),
    )


@bp.route("/projects/<code>/replace/decision", methods=["GET", "POST"])
@allow("project.replace")
def replace(code: str) -> ResponseReturnValue:
    project = queries.project(code)
    form = settlement_forms.DecideReplacement()
    termination = queries.termination(project.id)
    record_version(_build_form_version(termination))
    lede = _("街道专员已提请更换承接单位。更换后，已核实的工作照常付款，剩余资金和工作转交重新选定的单位。")
    if not MACHINE.can(project.state, "replace"):
        lede = _(
            "街道专员已提请更换承接单位，但工作已完成并进入验收，无法再更换。决定不更换后，验收继续进行。"
        )
        form.replace.choices = [SelectChoice("no", _("不更换：合同继续履行"))]

    def decide_replacement(at: datetime) -> None:
        require_unchanged(_build_form_version(queries.termination(project.id)))
        if form.replace.data == "yes":
            replacement_actions.replace(get_actor(), project, at)
        else:
            replacement_actions.keep_contractor(get_actor(), project, form.reason.data or "", at)

    return handle_project_form(
        project,
        "project.replace",
        form,
        decide_replacement,
        title=_("是否更换承接单位"),
        step="" if parties.is_being_replaced(termination) else "replace",
        template="execution/termination.html",
        termination=termination,
        faults=settlement_rules.FAULTS,
        lede=lede,
        label=label_preview(_("决定并公开")),
    )


def _build_form_version(termination: Termination | None) -> str:
    """The proposal's id and whether the contractor has responded serve to detect a stale form."""
    return f"{termination.id} {termination.heard_at is not None}" if termination else ""


@bp.route("/projects/<code>/terminate", methods=["GET", "POST"])
@allow("project.terminate")
def terminate(code: str) -> ResponseReturnValue:
    project = queries.project(code)
    form = Confirm()
    return handle_project_form(
        project,
        "project.terminate",
        form,
        lambda at: termination_actions.terminate(get_actor(), project, at),
        title=_("确认终止"),
        step="terminate",
        lede=_("已核实工作的款项须先付清；未抵扣的预付款须收回，余款退回各出资方。"),
        label=label_preview(_("确认终止")),
    )


@bp.route("/projects/<code>/reclaim", methods=["GET", "POST"])
@allow("project.record_reclaim")
def record_reclaim(code: str) -> ResponseReturnValue:
    project = queries.project(code)
    form = settlement_forms.RepaidAdvanceForm()
    debts = debt_queries.list_project_debts(project.id)
    owed = {
        debt.contract_id: _(
            "%(firm)s的%(amount)s（合同%(number)s）",
            firm=debt.contractor,
            amount=debt.owed or debt.remaining,
            number=debt.contract_number,
        )
        for debt in debts
    }
    record_version(_build_debts_version(debts))
    form.contract.choices = [SelectChoice(key, label) for key, label in owed.items()]
    advance = next(iter(owed.values())) if len(owed) == 1 else _("预付款")
    if claims.is_over(project):
        lede = _("请在%(advance)s到账后登记，款项将立即退回各出资方并公开。", advance=advance)
    else:
        lede = _("请在%(advance)s到账后登记，款项将退回本项目并公开。", advance=advance)
    if len(owed) < 2:
        del form.contract
    warning = ""
    if any(debt.unsent for debt in debts):
        warning = _("有一笔预付款尚未支付，无需退回，请直接撤回该笔付款。")

    def record_repayment(at: datetime) -> None:
        if warning:
            add_warning(warning)
        require_unchanged(_build_debts_version(debt_queries.list_project_debts(project.id)))
        contract_id = form.contract.data if len(owed) > 1 else next(iter(owed), 0)
        if payment_queries.advance_owed(project.id, contract_id):
            advance_actions.record_advance(
                get_actor(), project, at, contract_id, form.amount.data, form.received_on.data
            )
        else:
            termination_actions.record_reclaim(
                get_actor(), project, at, form.amount.data, form.received_on.data
            )

    return handle_project_form(
        project,
        "project.record_reclaim",
        form,
        record_repayment,
        title=_("登记收回的预付款"),
        states=() if owed else ("terminated",),
        lede=_("%(lede)s如属银行退回原付款，请勿在此登记，应冲回该笔付款。", lede=lede),
        label=_("登记到账"),
        template="execution/payments/repayment.html",
        debts=debts,
        warning=warning,
    )


def _build_debts_version(debts: list[Debt]) -> str:
    """Return a version that changes with each repayment, so that two people cannot record the same part."""
    return str([(debt.contract_id, debt.repaid.fen) for debt in debts])


@bp.get("/projects/<code>/warranty")
@allow("project.read")
def warranty(code: str) -> str:
    page = page_queries.load_project_page(code)
    by = get_actor_or_none()
    project = page.project
    ruleset = get_ruleset(page.project)
    repairs = warranty_queries.repair_orders(project.id)
    statuses = warranty_queries.repair_statuses(project.id, now()) if repairs else {}
    return render_template(
        "execution/warranty.html",
        project_page=page,
        project=project,
        ruleset=ruleset,
        today=now().astimezone(ZONE).date(),
        defects=warranty_queries.defects(project, ruleset.defect_days),
        warranty=warranty_queries.find_warranty(project, ruleset.defect_days),
        months=get_warranty_months(project),
        retention_due_on=page.standing and find_last_retention_end(page.standing),
        supplier=(load_standing(project.id).party if project.on_paper else "")
        or (page.contractor.name if page.contractor else ""),
        repairs=repairs,
        repair_statuses=statuses,
        repairers={
            row.defect_id: contractor.name for row, contractor in repairs if not statuses[row.id].lapsed
        },
        may=lambda name: may(by, name, project.place_id, project.path),
    )


@bp.route("/projects/<code>/warranty/mend", methods=["GET", "POST"])
@allow("project.order_mending")
def order_mending(code: str) -> ResponseReturnValue:
    project = queries.project(code)
    form = settlement_forms.RepairOrderForm()
    open_defects = warranty_queries.defects(project, get_ruleset(project).defect_days)
    proposer_ids = hook_queries.proposers(project)
    contractors = [
        contractor
        for contractor in warranty_queries.eligible_repairers(project.id)
        if contractor.person_id not in proposer_ids
    ]
    form.defect.choices = [
        SelectChoice(open_defect.defect.id, open_defect.defect.title)
        for open_defect in open_defects
        if open_defect.mend_until
    ]
    form.firm.choices = [SelectChoice(contractor.id, contractor.name) for contractor in contractors]

    def order_repair(at: datetime) -> None:
        contractor = next(contractor for contractor in contractors if contractor.id == form.firm.data)
        amount = form.amount.data or ZERO
        reason = form.reason.data or ""
        actions.order_repair(get_actor(), project, form.defect.data, contractor, amount, reason, at)

    return handle_project_form(
        project,
        "project.order_mending",
        form,
        order_repair,
        title=_("交由其他单位代修"),
        lede=_("承接单位逾期未修复的，可交由其他单位代修，费用从质保金中支付；余额在质保期满后照常退还。"),
        label=label_preview(_("决定代修并公开")),
        back=url_for("projects.warranty", code=code),
    )
