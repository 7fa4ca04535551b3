"""Views for invitations, sealed quotations, their opening and the award (X3)."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from wtforms.fields import SelectChoice

from micro_projects.community.next_steps.collector import list_record_steps
from micro_projects.disclosure.redactions.redacted_columns import or_blank
from micro_projects.execution.blueprint import bp
from micro_projects.execution.contractors import queries as contractor_queries
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.funds.queries import sum_overspent
from micro_projects.execution.on_screen.procurement import actions, opening_actions, rescope_actions, rules
from micro_projects.execution.on_screen.procurement import queries as procurement_queries
from micro_projects.execution.on_screen.procurement.award_options import load_award_choices
from micro_projects.execution.on_screen.procurement.models import Procurement, Quotation
from micro_projects.execution.project import award_queries, hook_queries, page_queries, queries, refusals
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.description_queries import apply_description
from micro_projects.execution.project.form_handling import attach_project_file, handle_project_form
from micro_projects.execution.project.forms import AwardForm, Invite, Quote, Rescope
from micro_projects.execution.project.models import Project
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.money_words import in_words
from micro_projects.kernel.refusal import N_, Refused, require
from micro_projects.kernel.state_machine import WRONG_STATE
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.redacted_text import redact_version
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.formatting import ZONE, last_minute
from micro_projects.web.optimistic_lock import record_version, require_unchanged
from micro_projects.web.preview import BACK, SEEN, ask_first, label_preview
from micro_projects.web.transactions import begin_write
lazy from micro_projects.execution.on_screen.procurement import award_actions, pages


@bp.get("/projects/<code>/procurement")
@allow("project.read")
def procurement(code: str) -> str:
    by = get_actor_or_none()
    project_page = page_queries.load_project_page(code, by.id if by else 0)
    project = project_page.project
    invitation = project_page.procurement
    comparison = pages.comparison(invitation)
    winner = project_page.contractor.name if project_page.contractor else ""
    lede = pages.lede(
        invitation, comparison, winner, project_page.award.amount if project_page.award else None
    )
    if project.state == "terminated" and project_page.award is None:
        lede = pages.lede_when_over(invitation, len(comparison.lines))
    return render_template(
        "execution/procurement/procurement.html",
        project_page=project_page,
        project=project,
        invitation=invitation,
        comparison=comparison,
        lede=lede,
        notice=procurement_queries.open_to_objections(project.id, now()) if project_page.award else None,
        own_quotation=procurement_queries.of_bidder(by, invitation),
        papers=procurement_queries.papers_of(invitation),
        paper_names=rules.PAPERS,
        pending_variation=None
        if project_page.award or project.state != "procuring"
        else queries.open_variation(project.id),
        ready_steps=_load_ready_steps(project) if not project_page.award else {},
        may_reinvite=lambda: actions.may_reinvite(invitation),
        barred=lambda: (
            project_page.stands_aside or contractor_queries.own_suspended_until(get_actor().id, now())
        ),
        format_difference=pages.format_percent_difference,
        describe_record=pages.describe_track_record,
        may=lambda name: may(by, name, project.place_id, project.path),
        now=now(),
    )


def _load_ready_steps(project: Project) -> dict[str, bool]:
    """Return, for staff, the names of the steps that are ready and whether they can take each."""
    by = get_actor_or_none()
    if (
        by is None
        or project.state != "procuring"
        or not may(by, "project.open_quotations", project.place_id, project.path)
    ):
        return {}
    steps = list_record_steps(project.code, project.place_id, project.path, now(), ["projects"])
    ready = [step for step in steps if step.is_ready(now())]
    return {step.name: False for step in ready} | {step.name: True for step in ready if by.id in step.people}


@bp.route("/projects/<code>/procure", methods=["GET", "POST"])
@allow("project.procure")
def procure(code: str) -> ResponseReturnValue:
    project = queries.project(code)
    ruleset = get_ruleset(project)
    form = _build_invitation_form(project)
    amount = actions.get_budget(project)
    single = actions.method(project) == "single"
    return handle_project_form(
        project,
        "project.procure",
        form,
        lambda at: actions.procure(
            get_actor(), project, form.text.data or "", form.when(), at, _attach_documents(project, form, at)
        ),
        files=True,
        title=_("邀请报价"),
        step="" if project.state == "procuring" and not award_queries.procurement(project.id) else "procure",
        lede=_("本项目金额为%(amount)s，可只向一家单位询价。", amount=amount)
        if single
        else _(
            "本项目金额为%(amount)s，须至少有%(n)d家单位报价，最早可于%(at)s开启报价。",
            amount=amount,
            n=ruleset.quotations,
            at=last_minute(actions.get_earliest_opening(project, now())),
        ),
        label=label_preview(_("公开邀请")),
    )


def _build_invitation_form(project: Project) -> Invite:
    previous = award_queries.procurement(project.id)
    ruleset = get_ruleset(project)
    if previous is not None and previous.source:  # an award made elsewhere has no requirements to reuse
        previous = None
    version = proposal_queries.versions([project.proposal_id or 0]).get(project.proposal_id or 0)
    text = or_blank(
        previous.text_told
        if previous
        else apply_description(project, redact_version(version)).wish
        if version
        else ""
    )
    if previous is None and actions.method(project) == "single":
        reason = _("金额低于%(from_)s，按规定可只向一家单位询价。", from_=Money(ruleset.quotations_from))
        text = f"{text}\n{reason}"
    opens = actions.usual_opening(project, now()).astimezone(ZONE)
    return Invite(data={"text": text, "opens_at": opens})


def _attach_documents(project: Project, form: Invite, at: datetime) -> dict[str, int]:
    """Attach the invitation's uploads to the project as public files; return their ids by document kind."""
    file_ids = {}
    for kind, prepared in form.papers().items():
        file = attach_project_file(project, prepared, f"{project.title}：{rules.PAPERS[kind]}", at)
        assert file is not None
        file_ids[kind] = file
    return file_ids


@bp.route("/projects/<code>/reinvite", methods=["GET", "POST"])
@allow("project.reinvite")
def reinvite(code: str) -> ResponseReturnValue:
    project = queries.project(code)
    form = _build_invitation_form(project)
    previous = award_queries.procurement(project.id)
    carried_documents = procurement_queries.list_reusable_documents(previous)
    lede = _("报价单位不足或报价过高时，可再邀请一次。第二次即使仅有一家报价，也可写明理由后确定中选单位。")
    if previous is not None and actions.was_quoting_period_cut_short(previous):
        lede += " " + _("上次报价期间有工作日调整为假日，导致各单位准备时间不足，因此不计入邀请次数。")
    return handle_project_form(
        project,
        "project.reinvite",
        form,
        lambda at: actions.reinvite(
            get_actor(), project, form.text.data or "", form.when(), at, _attach_documents(project, form, at)
        ),
        files=True,
        title=_("再次邀请报价"),
        states=("procuring",),
        lede=lede + (" " + _("沿用上次所附的图纸和清单，如需更换请重新上传。") if carried_documents else ""),
        label=label_preview(_("公开邀请")),
    )


@bp.route("/projects/<code>/quote", methods=["GET", "POST"])
@allow("project.quote")
def quote(code: str) -> ResponseReturnValue:
    """Handle a sealed quotation in three pages: the form, a preview, and the receipt after sealing.

    The plaintext is never stored: the pages carry it between steps and POST responses are not saved.
    """
    project = queries.project(code)
    form = Quote()
    by = get_actor()
    require(may(by, "project.quote", project.place_id, project.path), NOT_ALLOWED)
    require(project.state == "procuring", WRONG_STATE)
    invitation = award_queries.procurement(project.id)
    contractor = award_queries.contractor_of(by.id)
    own_quotation = procurement_queries.of_bidder(by, invitation)
    record_version(_get_form_version(invitation))
    context: dict[str, Any] = {
        "project": project,
        "code": code,
        "form": form,
        "invitation": invitation,
        "contractor": contractor,
    }
    context |= {"papers": procurement_queries.papers_of(invitation), "paper_names": rules.PAPERS}
    context["suspended"] = contractor_queries.suspended_until(contractor.id, now()) if contractor else None
    context["is_author"] = by.id in hook_queries.proposers(project)

    def render_page(extra: list[str] | None = None) -> str:
        title = _("更换密封报价") if own_quotation else _("提交密封报价")
        return render_template(
            "execution/procurement/quote.html",
            **context,
            title=title,
            own_quotation=own_quotation,
            extra=extra,
        )

    if request.method != "POST" or BACK in request.form:
        return render_page()
    if not form.validate():
        return render_page(), 422
    amount = form.amount.data or ZERO
    days = form.days.data or 0
    text = form.text.data or ""
    try:
        if SEEN not in request.form:
            require_unchanged(_get_form_version(invitation))
            actions.require_can_quote(by, project, amount, days, now())
            return _render_quotation_preview(context, amount, own_quotation)
        with begin_write() as at:
            require_unchanged(_get_form_version(award_queries.procurement(project.id)))
            sealed = actions.quote(by, project, amount, days, text, at, request.form[SEEN])
    except Refused as refused:
        return render_page(format_refusal_lines(refused)), refused.refusal.status
    return render_template(
        "execution/procurement/quoted.html",
        **context,
        sealed=sealed,
        replaced=own_quotation is not None,
        amount_in_words=in_words(amount),
    )


def _get_form_version(invitation: Procurement | None) -> int:
    """Return the id of the invitation to quote, or 0 if there is none, as a version for detecting a stale form."""
    return invitation.id if invitation else 0


def _render_quotation_preview(context: dict[str, Any], amount: Money, own_quotation: Quotation | None) -> str:
    project = context["project"]
    budget = actions.get_budget(project)
    previous = procurement_queries.of_person(context["invitation"].id, get_actor().id)
    return render_template(
        "execution/procurement/quote_check.html",
        **context,
        own_quotation=own_quotation,
        amount_in_words=in_words(amount),
        budget=budget,
        price_warning=rules.get_price_warning(amount, budget),
        seen_name=SEEN,
        previous_receipt=previous.receipt if previous else "",
        back_name=BACK,
    )


@bp.post("/projects/<code>/quote/withdraw")
@allow("project.quote")
@ask_first(N_("报价撤回后无法恢复。如仍需参加，请在截止前重新报价。"))
def withdraw_quotation(code: str) -> ResponseReturnValue:
    project = queries.project(code)
    with begin_write() as at:
        actions.withdraw_quotation(get_actor(), project, at)
    return redirect(url_for("projects.quote", code=code), 303)


@bp.post("/projects/<code>/procurement/open")
@allow("project.open_quotations")
def open_quotations(code: str) -> ResponseReturnValue:
    project = queries.project(code)
    with begin_write() as at:
        opening_actions.open_quotations(get_actor(), project, at)
    return redirect(url_for("projects.procurement", code=code), 303)


@bp.route("/projects/<code>/award", methods=["GET", "POST"])
@allow("project.award")
def award(code: str) -> ResponseReturnValue:
    project = queries.project(code)
    form = AwardForm()
    invitation = award_queries.procurement(project.id)
    opened = invitation is not None and invitation.opened_at is not None
    quotations = award_queries.quotations(invitation.id) if invitation and opened else []
    choice = load_award_choices({project.id: hook_queries.proposers(project)}, now()).get(project.id)
    options = {
        option.contractor_id: option
        for option in (choice.options if choice else ())
        if get_actor().id not in option.tied
    }
    form.contractor.choices = choices([row for row in quotations if row[1].id in options])
    form.contractor.validate_choice = False  # the action explains why a bidder cannot win
    if all(option.needs_reason for option in options.values()):
        form.reason.flags.required = True
    else:
        form.reason.description = _("如未选择最低报价，须写明理由，理由将公开。")
    require(not opened or quotations, refusals.NO_QUOTATION)
    return handle_project_form(
        project,
        "project.award",
        form,
        lambda at: award_actions.award(
            get_actor(), project, form.contractor.data, form.reason.data or "", at
        ),
        title=_("确定中选单位"),
        states=("procuring",),
        lede=_("选定后立即发布中选公示，公示期满无异议方可签订合同。您不得选定与本人有关联的单位。")
        if options
        else _("当前没有您可选定的报价，请返回项目页查看下一步的办理人。"),
        label=label_preview(_("确定并公示")),
    )


@bp.route("/projects/<code>/rescope", methods=["GET", "POST"])
@allow("project.rescope")
def rescope(code: str) -> ResponseReturnValue:
    project = queries.project(code)
    form = Rescope()
    lede = _(
        "报价单位不足或报价过高时，可提请调整。调整须经议事会表决、街道确认并公示，调整后总额不得超过%(cap)s。",
        cap=project.cap,
    )
    if project.on_paper:
        lede = _(
            "议事会表决同意后再签变更单据。追加的资金经街道确认、公示后到位，总额不得超过%(cap)s。",
            cap=project.cap,
        )
        form.reason.description = _(
            "内容将公开。会已经开过的，请在单据页把那次会的决议录为“其他记录”，并照实录入变更签证；"
            "本站没有那次表决，变更签证会带标注。还需追加资金的，仍请在此提交，由议事会再表决。"
        )
        form.scope.description = _("只增减工程量、不追加资金的，也请勾选。")
        if not form.is_submitted():
            form.amount.data = sum_overspent([project.id]).get(project.id)
    elif not form.is_submitted():
        choice = load_award_choices({project.id: hook_queries.proposers(project)}, now()).get(project.id)
        form.amount.data = choice.shortfall if choice else None
    require(queries.open_variation(project.id) is None, refusals.VARIATION_OPEN)
    return handle_project_form(
        project,
        "project.rescope",
        form,
        lambda at: rescope_actions.rescope(
            get_actor(), project, form.amount.data or ZERO, form.scope.data, form.reason.data or "", at
        ),
        title=_("调整内容或金额"),
        states=rescope_actions.list_states(project),
        lede=lede,
        label=label_preview(_("提交议事会并公开")),
    )


def choices(quoted: Sequence[tuple[Quotation, Contractor]]) -> list[SelectChoice]:
    return [
        SelectChoice(
            contractor.id,
            _(
                "%(firm)s：%(amount)s，%(n)d天",
                firm=contractor.name,
                amount=quotation.amount,
                n=quotation.days,
            )
            if quotation.days
            else _("%(firm)s：%(amount)s", firm=contractor.name, amount=quotation.amount),
        )
        for quotation, contractor in quoted
    ]
