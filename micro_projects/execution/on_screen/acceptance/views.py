"""Views to request, inspect, rectify and confirm an acceptance, and its public page (X8)."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime
from typing import Any

from flask import redirect, render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from wtforms.fields import SelectChoice

from micro_projects.execution.activities import delivery_record
from micro_projects.execution.blueprint import bp
from micro_projects.execution.on_screen.acceptance import queries as acceptance_queries
from micro_projects.execution.on_screen.acceptance import rules
from micro_projects.execution.on_screen.acceptance.forms import (
    FaultForm,
    ImpressionForm,
    RectificationForm,
    ReinspectionForm,
    RejectForm,
    asking_for_photo,
    build_checklist_form,
    is_marked_failed,
    ticked,
)
from micro_projects.execution.on_screen.acceptance.models import Acceptance
from micro_projects.execution.on_screen.services_and_goods.forms import (
    AcceptGoods,
    AcceptService,
    RequestServiceAcceptance,
)
from micro_projects.execution.project import page_queries, parties, queries, real_days, refusals
from micro_projects.execution.project.form_handling import attach_project_file, handle_project_form
from micro_projects.execution.project.forms import Accept, RequestAcceptance
from micro_projects.execution.project.models import Project
from micro_projects.kernel.refusal import Refused, require_found
from micro_projects.proposals.conditions import queries as condition_queries
from micro_projects.proposals.proposal.transitions import is_worker
from micro_projects.web import paging
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.formatting import ZONE
from micro_projects.web.forms import between
from micro_projects.web.optimistic_lock import record_version, require_unchanged
from micro_projects.web.preview import label_preview
lazy from micro_projects.execution.on_screen.acceptance import actions, checklist_actions
lazy from micro_projects.execution.on_screen.acceptance.actions import HandOver
lazy from micro_projects.execution.on_screen.acceptance.checklist_actions import Fault


@bp.get("/projects/<code>/acceptance")
@allow("project.read")
def acceptance(code: str) -> ResponseReturnValue:
    return acceptance_page(code, ImpressionForm())


def acceptance_page(code: str, form: ImpressionForm, extra: list[str] | None = None) -> str:
    project_page = page_queries.load_project_page(code)
    by = get_actor_or_none()
    project = project_page.project
    rounds = acceptance_queries.rounds(project.id)
    feedback = acceptance_queries.impressions(project.id, paging.after_id(), paging.SIZE + 1)
    page = paging.page(feedback, key=lambda row: row.impression.id)
    next_url = url_for("projects.acceptance", code=code, after=page.next_key) if page.next_key else ""
    return render_template(
        "execution/acceptance/acceptance.html",
        project_page=project_page,
        project=project,
        rounds=rounds,
        impressions=page.rows,
        next_url=next_url,
        form=form,
        extra=extra,
        takes_impressions=project.state in rules.HEARD,
        is_worker=by is not None and is_worker(by, project.path),
        is_provider=parties.represents(by, project_page.contractor),
        viewer_id=by.person_id if by else None,
        may=lambda name: may(by, name, project.place_id, project.path),
        states=rules.ITEM_STATES,
        tones=rules.ITEM_TONES,
        history_labels=rules.TURNS,
    )


@bp.route("/projects/<code>/acceptance/request", methods=["GET", "POST"])
@allow("project.request_acceptance")
def request_acceptance(code: str) -> ResponseReturnValue:
    project = queries.project(code)
    form: Any = (
        RequestServiceAcceptance(data=delivery_record.suggest_feedback(project, now()))
        if project.paperwork == "service"
        else RequestAcceptance()
    )

    def submit_request(at: datetime) -> None:
        if project.paperwork == "service":
            actions.request_acceptance(
                get_actor(), project, form.text.data, at, feedback=form.read_feedback()
            )
            return
        before = attach_project_file(project, form.before.prepared, form.before_alt.data or "", at)
        after = attach_project_file(project, form.after.prepared, form.after_alt.data or "", at)
        actions.request_acceptance(
            get_actor(), project, form.text.data or "", at, before_file_id=before, after_file_id=after
        )

    return handle_project_form(
        project,
        "project.request_acceptance",
        form,
        submit_request,
        title=_("申请验收"),
        step="request_acceptance",
        lede=_("监督员将到现场逐项查验并签署，经街道确认后公示。"),
        label=label_preview(_("申请验收")),
        files=True,
    )


def _require_latest_acceptance(project: Project) -> Acceptance:
    return require_found(queries.acceptance(project.id), refusals.NO_SUCH_PART)


@bp.route("/projects/<code>/acceptance/cosign", methods=["GET", "POST"])
@allow("project.cosign")
def cosign(code: str) -> ResponseReturnValue:
    """Show and handle the supervisor's checklist.

    Passed items are saved together; a failed item gets its own form for a description and photo.
    """
    project = queries.project(code)
    newest = _require_latest_acceptance(project)
    items = queries.check_items(newest.id)
    form = build_checklist_form(
        [item for item in items if item.state == "waiting"], with_reason=project.by_kind
    )
    delivery = queries.milestone(project.id, 1)
    is_unchecked = delivery.state == "delivered" and any(item.state == "waiting" for item in items)
    form.ask_to_confirm(delivery.done_at if is_unchecked else None)
    results = ticked(form)
    failed = [number for number, kind in results.items() if kind == "failed"]
    passed = {number: kind for number, kind in results.items() if kind != "failed"}
    overruled = [item.number for item in items if item.state in rules.TICKS and is_marked_failed(item)]
    if failed and not (passed or overruled) and form.validate():
        return redirect(url_for("projects.fail_item", code=code, number=failed[0]), 303)
    has_remaining = len(passed) < sum(item.state == "waiting" for item in items)
    next_url = url_for("projects.fail_item", code=code, number=failed[0]) if failed else ""

    def record_results(at: datetime) -> None:
        """Record checklist items as passed or not applicable.

        Refuse if the user failed an item that another supervisor has passed meanwhile.
        """
        if overruled and newest.cosigned_at is None:
            raise Refused(rules.TICKED_MEANWHILE, number=overruled[0])
        real_days.confirm_day(get_actor(), project, delivery, form.data.get("done_on"), at)
        checklist_actions.tick(
            get_actor(), project, passed, at, form.data.get("reason") or "", form.data.get("checked_on")
        )

    return handle_project_form(
        project,
        "project.cosign",
        form,
        record_results,
        title=_("逐项验收"),
        states=("acceptance", "rectifying"),
        template="execution/acceptance/cosign.html",
        back=next_url or (url_for("projects.cosign", code=code) if has_remaining else ""),
        acceptance=newest,
        items=items,
        open_to_fault=rules.TICKS if newest.cosigned_at is None else (),
        item_states=rules.ITEM_STATES,
        tones=rules.ITEM_TONES,
    )


@bp.route("/projects/<code>/acceptance/items/<int:number>/fail", methods=["GET", "POST"])
@allow("project.cosign")
def fail_item(code: str, number: int) -> ResponseReturnValue:
    project = queries.project(code)
    item = acceptance_queries.item(_require_latest_acceptance(project).id, number)
    form = asking_for_photo(FaultForm(), item)
    return handle_project_form(
        project,
        "project.cosign",
        form,
        lambda at: checklist_actions.fail(get_actor(), project, number, _read_fault(project, form, at), at),
        title=_("不合格：%(item)s", item=_(item.text)),
        states=("acceptance", "rectifying"),
        lede=_("请写明不合格之处，整改后仅复验此项。"),
        label=_("保存此项"),
        files=True,
        back=url_for("projects.cosign", code=code),
    )


def _read_fault(project: Project, form: Any, at: datetime) -> Fault:
    photo = attach_project_file(project, form.photo.prepared, form.alt.data or "", at)
    return Fault(form.text.data or "", photo, form.days.data, form.checked_on.data)


@bp.route("/projects/<code>/acceptance/items/<int:number>/again", methods=["GET", "POST"])
@allow("project.cosign")
def look_again(code: str, number: int) -> ResponseReturnValue:
    project = queries.project(code)
    form = ReinspectionForm()
    item = acceptance_queries.item(_require_latest_acceptance(project).id, number)
    history = acceptance_queries.history(item.id)
    form.ask_to_confirm(item.done_at)
    if item.pictured:
        form.photo.description = _("如仍不合格，须附照片，照片将公开。")
    record_version(f"{item.id} {len(history)}")

    def record_reinspection(at: datetime) -> None:
        """Pass or fail the checklist item, unless its history changed after the page was loaded."""
        require_unchanged(f"{item.id} {len(acceptance_queries.history(item.id))}")
        fault = _read_fault(project, form, at)
        real_days.confirm_day(get_actor(), project, item, form.data.get("done_on"), at)
        if form.passed.data == "yes":
            checklist_actions.pass_again(
                get_actor(), project, number, fault.text, fault.file_id, at, fault.found_on
            )
        else:
            checklist_actions.fail(get_actor(), project, number, fault, at)

    return handle_project_form(
        project,
        "project.cosign",
        form,
        record_reinspection,
        title=_("复验：%(item)s", item=_(item.text)),
        states=("acceptance", "rectifying"),
        template="execution/acceptance/item.html",
        label=_("提交结论"),
        files=True,
        item=item,
        history=history,
        history_labels=rules.TURNS,
    )


@bp.route("/projects/<code>/acceptance/items/<int:number>/mend", methods=["GET", "POST"])
@allow("project.mend_item")
def mend_item(code: str, number: int) -> ResponseReturnValue:
    project = queries.project(code)
    parties.require_contractor(get_actor(), project)
    item = acceptance_queries.item(_require_latest_acceptance(project).id, number)
    form = asking_for_photo(RectificationForm(done_on=now().astimezone(ZONE).date()), item)

    def report_rectified(at: datetime) -> None:
        photo = attach_project_file(project, form.photo.prepared, form.alt.data or "", at)
        checklist_actions.report_rectified(
            get_actor(), project, number, form.text.data or "", photo, at, done_on=form.done_on.data
        )

    return handle_project_form(
        project,
        "project.mend_item",
        form,
        report_rectified,
        title=_("整改：%(item)s", item=_(item.text)),
        states=("acceptance", "rectifying"),
        template="execution/acceptance/item.html",
        label=_("已整改，申请复验"),
        files=True,
        item=item,
        history=acceptance_queries.history(item.id),
        history_labels=rules.TURNS,
    )


@bp.route("/projects/<code>/acceptance/accept", methods=["GET", "POST"])
@allow("project.accept")
def accept(code: str) -> ResponseReturnValue:
    project = queries.project(code)
    today = now().astimezone(ZONE).date()
    is_service = project.paperwork == "service"
    form: Any = {"works": Accept, "goods": AcceptGoods, "service": AcceptService}[project.paperwork](
        maintainer="" if is_service else condition_queries.maintainer(project.proposal_id or 0),
        signed_on=today,
    )
    if not is_service and (contract := queries.contract(project.id)) is not None:
        between(form.signed_on, contract.at, now())

    def confirm_acceptance(at: datetime) -> None:
        if is_service:
            hand_over = HandOver("", "", today, None, form.reason.data or "")
        else:
            hand_over = HandOver(
                form.maintainer.data, form.signed_by.data, form.signed_on.data, form.in_use_on.data
            )
        actions.accept(get_actor(), project, replace(hand_over, accepted_on=form.accepted_on.data), at)

    return handle_project_form(
        project,
        "project.accept",
        form,
        confirm_acceptance,
        title=_("确认验收"),
        states=("acceptance",),
        template="execution/acceptance/accept.html",
        acceptance=queries.acceptance(project.id),
        faults=acceptance_queries.count_reported_faults(project.id),
    )


@bp.route("/projects/<code>/acceptance/reject", methods=["GET", "POST"])
@allow("project.accept")
def reject(code: str) -> ResponseReturnValue:
    project = queries.project(code)
    form = RejectForm()
    items = queries.check_items(_require_latest_acceptance(project).id)
    form.number.choices = [
        SelectChoice(
            item.number, _("%(item)s（须附照片）", item=_(item.text)) if item.pictured else _(item.text)
        )
        for item in items
    ]
    form.number.choices.append(SelectChoice(0, _("清单以外的问题")))
    return handle_project_form(
        project,
        "project.accept",
        form,
        lambda at: checklist_actions.reject(
            get_actor(), project, form.number.data, _read_fault(project, form, at), at
        ),
        title=_("退回整改"),
        states=("acceptance", "rectifying"),
        lede=_("请选择不合格项并写明整改要求，内容将公开。整改后由监督员复验。"),
        label=_("退回整改"),
        template="execution/acceptance/reject.html",
        may_need_photo=any(item.pictured for item in items),
        files=True,
    )
