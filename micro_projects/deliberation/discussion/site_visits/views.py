"""Pages for listing, planning, joining, cancelling and reporting site visits."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.deliberation.discussion import rules
from micro_projects.deliberation.discussion.blueprint import bp
from micro_projects.deliberation.discussion.comments.views import resident
from micro_projects.deliberation.discussion.site_visits import actions, queries
from micro_projects.deliberation.discussion.site_visits import rules as site_visit_rules
from micro_projects.deliberation.discussion.site_visits.forms import (
    CancelForm,
    HeldVisitForm,
    JoinForm,
    PlanForm,
    ReportForm,
)
from micro_projects.deliberation.discussion.site_visits.models import SiteVisit
from micro_projects.kernel.refusal import require
from micro_projects.proposals.proposal import page_queries as proposal_page_queries
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal import rules as proposal_rules
from micro_projects.proposals.proposal.endings import translate_reason
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.transitions import is_worker
from micro_projects.web import paging
from micro_projects.web.access import NOT_ALLOWED, allow
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.idempotency import forget_submissions
from micro_projects.web.preview import publish
from micro_projects.web.transactions import begin_create, begin_write


def _build_visits_url(code: str) -> str:
    return url_for("deliberation.visits", code=code)


@bp.get("/proposals/<code>/visits")
@allow("deliberation.read")
def visits(code: str) -> str:
    actor = get_actor_or_none()
    proposal_page = proposal_page_queries.load_proposal_page(code)
    proposal = proposal_page.proposal
    require(proposal.number is not None, proposal_rules.NO_PROPOSAL)
    rows = queries.of_proposal(proposal.id, paging.after_id(), paging.SIZE + 1)
    planner = actor is not None and queries.may_plan(actor, proposal)
    return render_template(
        "deliberation/discussion/visits/visits.html",
        sheet=proposal_page,
        proposal=proposal,
        page=paging.page(rows, lambda row: row.plan.id),
        at=now(),
        states=site_visit_rules.STATES,
        translate_reason=translate_reason,
        planner=planner,
        may_plan=planner and rules.may_speak(proposal.state),
        may_record=actor is not None and queries.may_record(actor, proposal),
        listed=actor is not None and actor.roll_entry(proposal.place_id) is not None,
        worker=actor is not None and is_worker(actor, proposal.path),
        viewer=actor.person_id if actor else None,
    )


@bp.get("/proposals/<code>/visits/new")
@allow("deliberation.plan_visit")
def new_visit(code: str) -> ResponseReturnValue:
    return _render_plan_page(code, PlanForm())


@bp.post("/proposals/<code>/visits/new")
@allow("deliberation.plan_visit")
def plan_visit(code: str) -> ResponseReturnValue:
    form = PlanForm()
    proposal = proposal_queries.by_code(code)

    def save_plan(at: datetime) -> None:
        plan = actions.Plan(form.when(), form.meeting.data, form.leader.data, form.look_at.data or "")
        actions.plan(get_actor(), proposal, plan, at)

    return handle_form(
        form,
        save_plan,
        lambda refused: _render_plan_page(code, form, format_refusal_lines(refused)),
        _build_visits_url(code),
        within=begin_create,
    )


def _render_plan_page(code: str, form: PlanForm, extra: Any = ()) -> str:
    proposal_page = proposal_page_queries.load_proposal_page(code)
    require(queries.may_plan(get_actor(), proposal_page.proposal), site_visit_rules.NOT_PLANNER)
    return render_template(
        "deliberation/discussion/visits/visit_new.html",
        sheet=proposal_page,
        proposal=proposal_page.proposal,
        open=rules.may_speak(proposal_page.proposal.state),
        form=form,
        may_record=queries.may_record(get_actor(), proposal_page.proposal),
        days=site_visit_rules.REPORT_DAYS,
        extra=list(extra),
    )


@bp.get("/visits/<token>/join")
@allow("deliberation.join_visit")
def joining_visit(token: str) -> ResponseReturnValue:
    return _render_join_page(token, JoinForm())


@bp.post("/visits/<token>/join")
@allow("deliberation.join_visit")
def join_visit(token: str) -> ResponseReturnValue:
    (visit, proposal) = queries.visit(token)
    form = JoinForm()
    if "resident" not in request.form:  # the list's button signs up the current user
        with begin_write() as at:
            actions.join(get_actor(), visit, proposal, at)
        return redirect(_build_visits_url(proposal.code), 303)
    return handle_form(
        form,
        lambda at: actions.join(
            get_actor(), visit, proposal, at, entry=resident(form.resident.data, proposal.place_id)
        ),
        lambda refused: _render_join_page(token, form, format_refusal_lines(refused)),
        _build_visits_url(proposal.code),
        within=begin_write,
    )


def _render_join_page(token: str, form: JoinForm, extra: Any = ()) -> str:
    visit, proposal = queries.visit(token)
    require(is_worker(get_actor(), proposal.path), NOT_ALLOWED)
    return _render_visit_page("deliberation/discussion/visits/visit_join.html", visit, proposal, form, extra)


@bp.post("/visits/<token>/leave")
@allow("deliberation.leave_visit")
def leave_visit(token: str) -> ResponseReturnValue:
    visit, proposal = queries.visit(token)
    with begin_write() as at:
        actions.leave(get_actor(), visit, proposal, at)
    return redirect(_build_visits_url(proposal.code), 303)


@bp.get("/visits/<token>/cancel")
@allow("deliberation.cancel_visit")
def cancelling_visit(token: str) -> ResponseReturnValue:
    return _render_planner_page("deliberation/discussion/visits/visit_cancel.html", token, CancelForm())


@bp.post("/visits/<token>/cancel")
@allow("deliberation.cancel_visit")
def cancel_visit(token: str) -> ResponseReturnValue:
    forget_submissions()
    form = CancelForm()
    visit, proposal = queries.visit(token)
    return handle_form(
        form,
        lambda at: actions.cancel(get_actor(), visit, proposal, form.reason.data, at),
        lambda refused: _render_planner_page(
            "deliberation/discussion/visits/visit_cancel.html", token, form, format_refusal_lines(refused)
        ),
        _build_visits_url(proposal.code),
        within=begin_write,
    )


@bp.get("/visits/<token>/report")
@allow("deliberation.report_visit")
def reporting_visit(token: str) -> ResponseReturnValue:
    visit, _ = queries.visit(token)
    return _render_planner_page(
        "deliberation/discussion/visits/visit_report.html", token, _build_report_form(visit)
    )


@bp.post("/visits/<token>/report")
@allow("deliberation.report_visit")
def report_visit(token: str) -> ResponseReturnValue:
    """Submit a site visit's report. Photos are decoded before the write transaction begins."""
    visit, proposal = queries.visit(token)
    form = _build_report_form(visit)

    def save_report(at: datetime) -> None:
        actions.report(get_actor(), visit, proposal, _read_findings(form), at)

    return handle_form(
        form,
        save_report,
        lambda refused: _render_planner_page(
            "deliberation/discussion/visits/visit_report.html", token, form, format_refusal_lines(refused)
        ),
        _build_visits_url(proposal.code),
        within=publish,
    )


@bp.route("/proposals/<code>/visits/held", methods=["GET", "POST"])
@allow("deliberation.report_visit")
def record_visit(code: str) -> ResponseReturnValue:
    proposal = proposal_queries.by_code(code)
    require(queries.may_record(get_actor(), proposal), site_visit_rules.NOT_PLANNER)
    form = HeldVisitForm(coming={})
    return handle_form(
        form,
        lambda at: actions.record_past_visit(
            get_actor(), proposal, form.meeting.data, form.leader.data, _read_findings(form), at
        ),
        lambda refused: render_template(
            "deliberation/discussion/visits/visit_held.html",
            sheet=proposal_page_queries.load_proposal_page(code),
            proposal=proposal,
            form=form,
            extra=format_refusal_lines(refused),
        ),
        _build_visits_url(code),
        within=publish,
    )


def _read_findings(form: ReportForm) -> actions.VisitFindings:
    return actions.VisitFindings(
        form.found.data, form.who_came(), form.names(), form.photos(), form.happened_on.data
    )


def _build_report_form(visit: SiteVisit) -> ReportForm:
    return ReportForm(coming=queries.coming(visit.id), data={"happened_on": visit.planned_on})


def _render_planner_page(template: str, token: str, form: Any, extra: Any = ()) -> str:
    visit, proposal = queries.visit(token)
    require(queries.may_plan(get_actor(), proposal), site_visit_rules.NOT_PLANNER)
    return _render_visit_page(template, visit, proposal, form, extra)


def _render_visit_page(template: str, visit: SiteVisit, proposal: Proposal, form: Any, extra: Any) -> str:
    reported, cancelled = queries.outcome(visit.id)
    at = now()
    return render_template(
        template,
        sheet=proposal_page_queries.load_proposal_page(proposal.code),
        proposal=proposal,
        visit=visit,
        state=site_visit_rules.state_of(visit.starts_at, visit.report_due_at, reported, cancelled, at),
        states=site_visit_rules.STATES,
        at=at,
        form=form,
        extra=list(extra),
    )
