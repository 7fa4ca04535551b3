"""Views to record a contract and to start, pause and resume work (X4, X5)."""

from __future__ import annotations

from datetime import timedelta

from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.execution.blueprint import bp
from micro_projects.execution.on_screen.contracts.form import ContractForm
from micro_projects.execution.on_screen.services_and_goods.rules import has_light_contract
from micro_projects.execution.project import actions, award_queries, parties, queries, refusals
from micro_projects.execution.project.actions import get_contract_rules
from micro_projects.execution.project.description_queries import apply_description
from micro_projects.execution.project.form_handling import handle_project_form
from micro_projects.execution.project.forms import Resume, Start, Suspend
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.size_rules import is_small_repair
from micro_projects.kernel.refusal import require, require_found
from micro_projects.proposals.proposal.redacted_text import redact_version
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, now
from micro_projects.web.formatting import ZONE
from micro_projects.web.forms import between
from micro_projects.web.pdf import documents
from micro_projects.web.preview import label_preview
lazy from micro_projects.execution.on_screen.contracts import actions as contract_actions
lazy from micro_projects.execution.on_screen.contracts import pause_actions, printing, template
lazy from micro_projects.execution.on_screen.contracts import queries as contract_queries
lazy from micro_projects.execution.on_screen.contracts.queries import ContractBasis

FARTHEST = timedelta(days=5 * 366)
"""The furthest contract date allowed; a later one is a mistyped year under which work would never be late."""


@bp.route("/projects/<code>/contract", methods=["GET", "POST"])
@allow("project.contract")
def contract(code: str) -> ResponseReturnValue:
    project = queries.project(code)
    basis = contract_queries.basis(project)
    ruleset = get_contract_rules(project)
    form = _build_contract_form(project, basis)
    if basis is not None:
        advice = _(
            "如合同上的日期确实更早，请先填写允许的最早日期，登记后在项目页点击“更正”，经另一人确认改为实际日期。"
        )
        between(form.signed_on, basis.award.at, now(), advice)
        between(form.starts_on, basis.award.at, now() + FARTHEST, advice)
        between(form.ends_on, basis.award.at, now() + FARTHEST)
    return handle_project_form(
        project,
        "project.contract",
        form,
        lambda at: contract_actions.contract(get_actor(), project, form.terms(), form.parts(), at),
        title=_("签订合同"),
        step="contract",
        template="execution/contract.html",
        basis=basis,
        ruleset=ruleset,
    )


def _build_contract_form(project: Project, basis: ContractBasis | None) -> ContractForm:
    if basis is None:
        return ContractForm().with_room()
    today = now().astimezone(ZONE).date()
    ruleset = get_contract_rules(project)
    number = f"{project.code}-HT{len(queries.contracts(project.id)) + 1}"
    max_advance = ruleset.share(ruleset.advance, basis.award.amount)
    # A paper record gives only its first winner's days, which are the best guess for the runner-up too.
    rivals = award_queries.quotations(basis.quotation.procurement_id)
    days = basis.quotation.days or max(quotation.days or 0 for quotation, _firm in rivals)
    draft = template.drafted(project.kind, number, basis.award.amount, days, today, max_advance)
    cost = max(project.approved, basis.award.amount)
    is_repair = is_small_repair(project.paperwork, cost, ruleset)
    is_short = project.paperwork != "works" and days <= template.SHORT_DAYS
    if is_repair or is_short or has_light_contract(cost, ruleset):
        draft = template.draft_short(
            project.kind, number, basis.award.amount, days, today, is_repair=is_repair
        )
    form = ContractForm.drafted(*draft).with_room()
    form.is_copied = ruleset.small_council or basis.firm.on_paper
    if project.kind != "works":
        form.starts_on.label.text = _("开始日期")
        form.ends_on.label.text = _("结束日期")
    return form


@bp.post("/projects/<code>/contract/text")
@allow("project.contract")
def contract_text(code: str) -> ResponseReturnValue:
    """Return the submitted contract form as a draft PDF for signing; nothing is stored."""
    project = queries.project(code)
    require(may(get_actor(), "project.contract", project.place_id, project.path), NOT_ALLOWED)
    parties.require_no_conflict_of_interest(get_actor(), project)
    basis = require_found(contract_queries.basis(project), refusals.NO_AWARD)
    form = _build_contract_form(project, basis)
    parties.require_no_open_termination(project)
    contract_actions.require_may_sign(basis.award, now())
    require(form.validate(), refusals.NOT_FILLED_IN)
    contract_actions.require_terms(project, basis.award.amount, form.terms(), form.parts())
    office = contract_queries.office(project)
    wish = apply_description(project, redact_version(basis.resolved)).wish if basis.resolved else ""
    arguments = (
        form.terms(),
        form.parts(),
        contract_actions.apply_agreed_terms(project, form.terms()),
        now(),
    )
    return documents.send_pdf(
        lambda: printing.build_draft(project, office, basis.firm, wish, *arguments), f"{code}-draft"
    )


@bp.route("/projects/<code>/start", methods=["GET", "POST"])
@allow("project.start")
def start(code: str) -> ResponseReturnValue:
    project = queries.project(code)
    form = Start()
    return handle_project_form(
        project,
        "project.start",
        form,
        lambda at: actions.start(get_actor(), project, at, form.happened_on.data),
        title=_("登记开工") if project.kind == "works" else _("登记开始实施"),
        step="start",
        lede=_("请确认承接单位已进场，登记后将公开。") if project.kind == "works" else "",
        label=label_preview(_("已开工") if project.kind == "works" else _("登记并公开")),
    )


@bp.route("/projects/<code>/suspend", methods=["GET", "POST"])
@allow("project.suspend")
def suspend(code: str) -> ResponseReturnValue:
    project = queries.project(code)
    form = Suspend()
    return handle_project_form(
        project,
        "project.suspend",
        form,
        lambda at: pause_actions.suspend(
            get_actor(), project, form.reason.data or "", form.until_on.data, at, form.happened_on.data
        ),
        title=_("暂停项目"),
        step="suspend",
        lede=_("暂停期间不向承接单位催办。恢复后，未完成事项的期限按停工天数顺延。"),
        label=label_preview(_("暂停并公开理由")),
    )


@bp.route("/projects/<code>/resume", methods=["GET", "POST"])
@allow("project.resume")
def resume(code: str) -> ResponseReturnValue:
    project = queries.project(code)
    form = Resume()
    return handle_project_form(
        project,
        "project.resume",
        form,
        lambda at: pause_actions.resume(
            get_actor(), project, form.reason.data or "", at, form.happened_on.data
        ),
        title=_("恢复实施"),
        step="resume",
        lede=_("恢复后承接单位可以继续提交节点。"),
        label=label_preview(_("恢复并公开理由")),
    )
