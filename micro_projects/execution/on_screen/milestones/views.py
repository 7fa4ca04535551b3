"""Views for the project plan, milestone inspection and verification, and variations (X5, X6)."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from wtforms.fields import SelectChoice

from micro_projects.community.next_steps.collector import list_record_steps
from micro_projects.community.next_steps.display import StepLine, describe_steps
from micro_projects.community.places import map_queries
from micro_projects.community.places.map_drawing import Dot
from micro_projects.execution import pages
from micro_projects.execution.blueprint import bp
from micro_projects.execution.on_screen.contracts import variation_actions
from micro_projects.execution.on_screen.milestones import queries as milestone_queries
from micro_projects.execution.on_screen.milestones import timeline
from micro_projects.execution.on_screen.milestones.models import Milestone
from micro_projects.execution.on_screen.milestones.queries import AttachedFile, list_entered_later
from micro_projects.execution.project import page_queries, queries, real_days, refusals, rules
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.form_handling import (
    attach_project_file,
    handle_project_form,
    with_optimistic_lock,
)
from micro_projects.execution.project.forms import Check, Confirm, Inspect, Reason, Vary
from micro_projects.execution.project.machine import LAPSES, MILESTONE_STATES, VARIATION_STATES
from micro_projects.execution.project.models import Project
from micro_projects.kernel.money import ZERO
from micro_projects.kernel.refusal import require
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import translate_refusal
from micro_projects.web.optimistic_lock import record_version, require_unchanged
from micro_projects.web.preview import label_preview
lazy from micro_projects.execution.on_screen.milestones import actions


@bp.get("/projects/<code>/plan")
@allow("project.read")
def plan(code: str) -> ResponseReturnValue:
    page = page_queries.load_project_page(code)
    if page.standing:  # its milestones ended when the papers took over
        return redirect(url_for("projects.project", code=code, _anchor="papers"))
    at = now()
    project = page.project
    contract = page.contract
    milestones = queries.milestones(contract.id) if contract else []
    tasks = queries.list_open_tasks(project.id)
    held_ids = {task.ref_id for task in tasks if task.what == "deliver" and task.held_at}
    held = {item.number for item in milestones if item.id in held_ids}
    return render_template(
        "execution/milestones/plan.html",
        project_page=page,
        project=project,
        plan=timeline.plan(contract, milestones, page.pause.began_at if page.pause else at, held)
        if contract
        else None,
        percent_done=rules.progress([(item.weight, item.state) for item in milestones]),
        pauses=queries.pauses(project.id),
        variations=queries.variations(project.id),
        tasks=[pages.describe_task(wait, at) for wait in tasks],
        steps=pages.list_stages(page),
        milestone_states=MILESTONE_STATES,
        variation_states=VARIATION_STATES,
        lapses=LAPSES,
    )


@bp.get("/projects/<code>/milestones/<int:number>")
@allow("project.read")
def milestone(code: str, number: int) -> str:
    """Show a milestone with its evidence and inspections.

    The `photo` query argument selects the contract under which that photo first appeared.
    """
    page = page_queries.load_project_page(code)
    photo = request.args.get("photo")
    milestone_row = milestone_queries.first_with(page.project.id, number, photo) if photo else None
    milestone_row = milestone_row or queries.milestone_of(page.contract.id if page.contract else 0, number)
    history = milestone_queries.history(milestone_row.id)
    attached = [file for row in history for file in row.files]
    return render_template(
        "execution/milestones/milestone.html",
        project_page=page,
        project=page.project,
        milestone=milestone_row,
        history=history,
        earlier_uses=milestone_queries.used_before(attached),
        steps=_describe_milestone_steps(page.project, milestone_row),
        taken_on_map=_build_photo_map(page.project, attached),
        states=MILESTONE_STATES,
    )


def _describe_milestone_steps(project: Project, milestone_row: Milestone) -> list[StepLine]:
    """Return who must deliver, inspect or verify a milestone next, or the reader's step to claim its payment."""
    reader = get_actor_or_none()
    is_verified = milestone_row.state == "verified"
    if milestone_row.state == "dropped" or not (reader and reader.roles):
        return []
    steps = list_record_steps(project.code, project.place_id, project.path, now(), ["projects"])
    names = ("payment.request",) if is_verified else ("project.deliver", "project.inspect", "project.verify")
    own = [
        step
        for step in steps
        if step.name in names and step.page and step.page.args.get("number") in (None, milestone_row.number)
    ]
    return describe_steps(own, reader, now())


def _build_photo_map(project: Project, attached: Sequence[AttachedFile]) -> Any:
    spots = [
        (row.lon, row.lat, file) for row, file in attached if row.lon is not None and row.lat is not None
    ]
    map_ = map_queries.in_force(project.place_id) if spots else None
    if map_ is None:
        return None
    box = map_.drawing.to
    positions = [(*box.place(lon, lat), file) for lon, lat, file in spots]
    inside = [(x, y, file) for x, y, file in positions if 0 <= x <= box.width and 0 <= y <= box.height]
    dots = [
        Dot(n, file.alt, url_for("files.photo", token=file.token, width=960), x, y)
        for n, (x, y, file) in enumerate(inside, 1)
    ]
    return {"map": map_, "dots": dots, "elsewhere": len(positions) - len(inside)}


@bp.route("/projects/<code>/milestones/<int:number>/inspect", methods=["GET", "POST"])
@allow("project.inspect")
def inspect(code: str, number: int) -> ResponseReturnValue:
    return _handle_check_form(code, number, "inspect")


@bp.route("/projects/<code>/milestones/<int:number>/verify", methods=["GET", "POST"])
@allow("project.verify")
def verify(code: str, number: int) -> ResponseReturnValue:
    return _handle_check_form(code, number, "verify")


def _handle_check_form(code: str, number: int, step: str) -> ResponseReturnValue:
    """Show or process the form for checking a milestone; `step` is "inspect" or "verify"."""
    project = queries.project(code)
    form = Inspect() if step == "inspect" else Check()
    milestone_row = queries.milestone(project.id, number)
    if isinstance(form, Inspect):
        form.ask_to_confirm(milestone_row.done_at)
    else:
        actions.require_verifier(get_actor(), project, milestone_row)
    record_version(milestone_queries.count_submissions(milestone_row.id))
    history = milestone_queries.history(milestone_row.id)

    def record_check(at: datetime) -> None:
        """Refuse if evidence was submitted after the page was loaded."""
        require_unchanged(milestone_queries.count_submissions(milestone_row.id))
        arguments = (form.passed.data == "yes", form.text.data or "", at)
        if step == "verify":
            actions.verify(
                get_actor(),
                project,
                milestone_row,
                *arguments,
                untrue=form.untrue.data,
                day=form.checked_on.data,
            )
            return
        photo = attach_project_file(project, form.photo.prepared, form.alt.data or "", at)
        real_days.confirm_day(get_actor(), project, milestone_row, form.data.get("done_on"), at)
        actions.inspect(
            get_actor(),
            project,
            milestone_row,
            *arguments,
            photo,
            untrue=form.untrue.data,
            day=form.checked_on.data,
        )

    title = _("查验节点“%(title)s”") if step == "inspect" else _("核实节点“%(title)s”")
    return handle_project_form(
        project,
        f"project.{step}",
        form,
        record_check,
        title=title % {"title": milestone_row.title},
        template="execution/milestones/check.html",
        files=step == "inspect",
        milestone=milestone_row,
        history=history,
        earlier_uses=milestone_queries.used_before(file for row in history for file in row.files),
        back=url_for("projects.milestone", code=code, number=number),
    )


@bp.route("/projects/<code>/vary", methods=["GET", "POST"])
@allow("project.propose_variation")
def vary(code: str) -> ResponseReturnValue:
    project = queries.project(code)
    form = Vary()
    require(queries.open_variation(project.id) is None, refusals.VARIATION_OPEN)
    contract = queries.contract(project.id)
    milestones = {item.id: item for item in (queries.milestones(contract.id) if contract else [])}
    form.milestone.choices = [
        SelectChoice(item.id, f"{item.number}. {item.title}") for item in milestones.values()
    ]

    def propose_variation(at: datetime) -> None:
        sign = {"more": 1, "less": -1, "same": 0}[form.direction.data]
        amount = (form.amount.data or ZERO) * sign
        milestone_row = milestones[form.milestone.data]
        arguments = (form.days.data or 0, form.scope.data, form.reason.data or "")
        variation_actions.propose_variation(get_actor(), project, milestone_row, amount, *arguments, at)

    return handle_project_form(
        project,
        "project.propose_variation",
        form,
        propose_variation,
        title=_("提出变更"),
        states=variation_actions.VARIABLE,
        lede=_(
            "如变更累计超过合同金额的%(share)s%%或改变项目内容，须经议事会表决、街道确认并公示后生效；"
            "其余变更由街道确认。",
            share=f"{get_ruleset(project).variation / 100:g}",
        ),
        label=label_preview(_("提出并公开")),
    )


@bp.route("/projects/<code>/variation", methods=["GET", "POST"])
@allow("project.decide_variation")
def decide_variation(code: str) -> ResponseReturnValue:
    project = queries.project(code)
    form = Confirm()
    variation = queries.open_variation(project.id)
    awaits_council = variation is not None and variation.waits_for_council
    decidable = variation is not None and variation.state != "noticed" and not awaits_council
    refused = variation_actions.obstacle(project, variation) if variation and decidable else None
    return handle_project_form(
        project,
        "project.decide_variation",
        form,
        with_optimistic_lock(
            variation,
            lambda: queries.open_variation(project.id),
            lambda at: variation_actions.confirm_variation(get_actor(), project, at),
        ),
        title=_("确认变更"),
        template="execution/milestones/variation.html",
        variation=variation,
        awaits_council=awaits_council,
        decidable=decidable,
        obstacle=translate_refusal(refused.refusal, refused.facts)[0] if refused else "",
        is_proposer=variation is not None and variation.proposed_by == get_actor().id,
    )


@bp.route("/projects/<code>/variation/refuse", methods=["GET", "POST"])
@allow("project.decide_variation")
def refuse_variation(code: str) -> ResponseReturnValue:
    project = queries.project(code)
    form = Reason()
    return handle_project_form(
        project,
        "project.decide_variation",
        form,
        with_optimistic_lock(
            queries.open_variation(project.id),
            lambda: queries.open_variation(project.id),
            lambda at: variation_actions.refuse_variation(get_actor(), project, form.reason.data or "", at),
        ),
        title=_("不予确认变更"),
        lede=_("不予确认后，该变更不会生效。所填理由将公开。"),
        label=label_preview(_("不予确认")),
    )


bp.add_app_template_global(list_entered_later)
