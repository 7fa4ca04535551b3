"""Views for the public final account and each step of its review (X9)."""

from __future__ import annotations

from datetime import datetime

from flask import redirect, render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.execution.blueprint import bp
from micro_projects.execution.money.funds import rules as funds_rules
from micro_projects.execution.on_screen.settlement import claims, forms, rules
from micro_projects.execution.on_screen.settlement import queries as settlement_queries
from micro_projects.execution.project import page_queries, parties, queries
from micro_projects.execution.project.form_handling import handle_project_form, require_project_permission
from micro_projects.execution.project.forms import Confirm
from micro_projects.execution.project.models import Project
from micro_projects.kernel.money import ZERO, Money
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.forms import between
from micro_projects.web.optimistic_lock import record_version, require_unchanged
from micro_projects.web.preview import label_preview
lazy from micro_projects.execution.on_screen.settlement import reply_actions
lazy from micro_projects.execution.on_screen.settlement.page import account_of


@bp.get("/projects/<code>/account")
@allow("project.read")
def account(code: str) -> ResponseReturnValue:
    by = get_actor_or_none()
    page = page_queries.load_project_page(code, by.id if by else 0)
    if page.standing and not page.settlement:
        return redirect(url_for("projects.project", code=code, _anchor="papers"))
    project = page.project
    draft, points = settlement_queries.drafted(project.id)
    return render_template(
        "execution/account.html",
        project_page=page,
        project=project,
        sums=None if project.purchase else account_of(page, now()),
        draft=draft,
        points=points,
        may=lambda name: may(by, name, project.place_id, project.path),
        is_contractor=parties.represents(by, page.contractor),
        is_recused=lambda: draft and not reply_actions.filter_impartial_ids(project, draft, [get_actor().id]),
        too_late=project.state == "settling"
        and draft
        and draft.state in rules.SILENT
        and now() >= draft.due_at,
        states=rules.DRAFT_STATES,
        point_topics=rules.POINTS,
        decision_methods=rules.DECIDED,
        accounts=funds_rules.ACCOUNTS,
        form=Confirm(),
    )


def _build_account_url(code: str) -> str:
    return url_for("projects.account", code=code)


@bp.route("/projects/<code>/account/agree", methods=["GET", "POST"])
@allow("project.reply_account")
def agree(code: str) -> ResponseReturnValue:
    project = queries.project(code)
    form = Confirm()
    require_project_permission(project, "project.reply_account")
    points = settlement_queries.drafted(project.id)[1]
    state, due, penalty = _get_terms_to_agree(project, now())
    record_version(str((state, due, penalty)))
    lede = _("您的单位应得款项共%(due)s。同意后由财务办理决算，未付款项照常支付。", due=due)
    if penalty:
        lede = _(
            "扣除违约金%(penalty)s后，您的单位应得款项共%(due)s。同意后由财务办理决算，未付款项照常支付。",
            due=due,
            penalty=penalty,
        )

    def agree_if_unchanged(at: datetime) -> None:
        # Otherwise the command reports why it is not possible.
        if (current_terms := _get_terms_to_agree(project, at))[0] in rules.SILENT:
            require_unchanged(str(current_terms))
        reply_actions.agree(get_actor(), project, at)

    return handle_project_form(
        project,
        "project.reply_account",
        form,
        agree_if_unchanged,
        title=_("同意决算草案"),
        states=("settling",),
        template="execution/account_points.html" if points else "execution/action_form.html",
        lede=lede,
        label=label_preview(_("同意")),
        back=_build_account_url(code),
        points=points,
        abouts=rules.POINTS,
    )


def _get_terms_to_agree(project: Project, at: datetime) -> tuple[str, Money, Money]:
    """Return (the draft's state or an empty string, total due after the penalty, the penalty)."""
    draft = settlement_queries.draft(project.id)
    contract = parties.contract_in_force(project)
    penalty = claims.penalty_taken(contract, at).stands
    return draft.state if draft else "", settlement_queries.plan(contract.id).whole - penalty, penalty


@bp.route("/projects/<code>/account/dispute", methods=["GET", "POST"])
@allow("project.reply_account")
def dispute(code: str) -> ResponseReturnValue:
    project = queries.project(code)
    form = forms.Dispute()
    return handle_project_form(
        project,
        "project.reply_account",
        form,
        lambda at: reply_actions.dispute(get_actor(), project, form.points(), at),
        title=_("对决算草案提出不同意见"),
        states=("settling",),
        lede=_("请写明有误之处及正确数额。街道将逐条答复，无争议的款项照常支付。"),
        label=label_preview(_("提交并公开")),
        back=_build_account_url(code),
    )


@bp.route("/projects/<code>/account/answer", methods=["GET", "POST"])
@allow("project.answer_account")
def answer_account(code: str) -> ResponseReturnValue:
    project = queries.project(code)
    form = forms.Answers()
    points = settlement_queries.drafted(project.id)[1]
    for topic in rules.POINTS.keys() - {point.about for point in points}:
        del form[topic]

    def save_answers(at: datetime) -> None:
        answers = {point.about: form[point.about].data or "" for point in points}
        reply_actions.answer(get_actor(), project, answers, form.penalty.data, at)

    return handle_project_form(
        project,
        "project.answer_account",
        form,
        save_answers,
        title=_("答复对决算的不同意见"),
        states=("settling",),
        template="execution/account_points.html",
        label=label_preview(_("答复并公开")),
        back=_build_account_url(code),
        points=points,
        abouts=rules.POINTS,
    )


@bp.route("/projects/<code>/account/insist", methods=["GET", "POST"])
@allow("project.reply_account")
def insist(code: str) -> ResponseReturnValue:
    project = queries.project(code)
    form = forms.Insist()
    return handle_project_form(
        project,
        "project.reply_account",
        form,
        lambda at: reply_actions.insist(get_actor(), project, form.text.data or "", at),
        title=_("不接受街道的答复"),
        states=("settling",),
        lede=_("将由未经办本项目的人员召集双方协商，或作出裁定。"),
        label=label_preview(_("提交并公开")),
        back=_build_account_url(code),
    )


@bp.route("/projects/<code>/account/decide", methods=["GET", "POST"])
@allow("project.decide_account")
def decide(code: str) -> ResponseReturnValue:
    project = queries.project(code)
    form = forms.Decide()
    draft, points = settlement_queries.drafted(project.id)
    between(form.met_on, min(project.state_since, (draft or project).state_since), now())

    def save_decision(at: datetime) -> None:
        met_on = form.met_on.data if form.how.data == "meeting" else None
        reply_actions.decide(
            get_actor(), project, form.how.data, met_on, form.text.data or "", form.penalty.data, at
        )

    return handle_project_form(
        project,
        "project.decide_account",
        form,
        save_decision,
        title=_("裁定决算分歧"),
        states=("settling",),
        template="execution/account_points.html",
        label=label_preview(_("办结并公开")),
        back=_build_account_url(code),
        points=points,
        insisted=draft.insisted_told if draft else "",
        abouts=rules.POINTS,
    )


@bp.route("/projects/<code>/account/waive", methods=["GET", "POST"])
@allow("project.waive_penalty")
def waive_penalty(code: str) -> ResponseReturnValue:
    project = queries.project(code)
    form = forms.Waive()
    return handle_project_form(
        project,
        "project.waive_penalty",
        form,
        lambda at: reply_actions.waive_penalty(
            get_actor(), project, form.penalty.data or ZERO, form.reason.data or "", at
        ),
        title=_("减免逾期违约金"),
        lede=_("违约金按合同自动计算，如有正当理由可予减免。减免理由将公开，并告知议事会成员。"),
        label=label_preview(_("减免并公开")),
        back=_build_account_url(code),
    )
