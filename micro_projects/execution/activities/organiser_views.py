"""The organisers' pages: the schedule, and the private list with its attendance."""

from __future__ import annotations

from datetime import datetime

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.inbox import offline_residents
from micro_projects.community.places.models import Place
from micro_projects.execution.activities import (
    actions,
    forms,
    organisers,
    participation_actions,
    queries,
    rules,
)
from micro_projects.execution.activities.models import Activity
from micro_projects.execution.blueprint import bp
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.form_handling import handle_project_form
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_, Refused, require
from micro_projects.proposals.proposal.transitions import is_worker
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import moment
from micro_projects.web.optimistic_lock import (
    Values,
    guard_edit,
    record_values,
    record_version,
)
from micro_projects.web.preview import ask_first, label_preview
from micro_projects.web.transactions import begin_write


@bp.route("/projects/<code>/activities/new", methods=["GET", "POST"])
@allow("project.schedule_activity")
def schedule_activity(code: str) -> ResponseReturnValue:
    project = project_queries.project(code)
    actions.require_organiser(get_actor(), project)
    if earlier := queries.list_activities(project):
        form = forms.ScheduleForm(data=forms.build_plan_data(earlier[-1]))
    else:
        phone = db.session.get_one(Place, project.place_id).phone
        form = forms.ScheduleForm(day=project.planned_on, venue=project.location, contact=phone)
    if project.author_id is None:
        del form.author_hosts
    return handle_project_form(
        project,
        "project.schedule_activity",
        form,
        lambda at: actions.schedule_activities(
            get_actor(), project, form.read_plan(), at, form.weeks.data or 1
        ),
        title=_("安排活动"),
        lede=_("活动将显示在社区首页和日历中，并通知监督员。"),
        label=label_preview(_("登记并公开")),
        back=url_for("projects.project", code=code, _anchor="activities"),
    )


@bp.route("/projects/<code>/activities/<int:number>/edit", methods=["GET", "POST"])
@allow("project.schedule_activity")
def change_activity(code: str, number: int) -> ResponseReturnValue:
    activity = _get_activity(code, number)
    actions.require_organiser(get_actor(), activity.project)

    def read_plan() -> Values:
        return {"day": activity.day, **forms.build_plan_data(activity)}

    form = forms.ChangeForm(data=record_values(read_plan()))
    if activity.project.author_id is None:
        del form.author_hosts
    as_series = _offer_series(form, activity)
    record_version(activity.revision)

    @guard_edit(form, read_plan, version=lambda: activity.revision)
    def save_change(at: datetime) -> None:
        actions.change_activity(
            get_actor(), activity, form.read_plan(), at, form.reason.data or "", as_series=as_series
        )

    return handle_project_form(
        activity.project,
        "project.schedule_activity",
        form,
        save_change,
        title=_("恢复本场活动") if activity.cancelled_at else _("修改或改期"),
        lede=_("已报名居民的名额保留。如时间或地点有变，系统将通知本人。"),
        label=label_preview(_("登记并公开")),
        keep_draft=False,
        back=url_for("projects.show_activity", code=code, number=number),
    )


@bp.route("/projects/<code>/activities/<int:number>/cancel", methods=["GET", "POST"])
@allow("project.schedule_activity")
def cancel_activity(code: str, number: int) -> ResponseReturnValue:
    activity = _get_activity(code, number)
    form = forms.CancelForm()
    actions.require_organiser(get_actor(), activity.project)
    require(activity.cancelled_at is None, rules.CANCELLED)
    as_series = _offer_series(form, activity)
    return handle_project_form(
        activity.project,
        "project.schedule_activity",
        form,
        lambda at: actions.cancel_activity(get_actor(), activity, form.reason.data, at, as_series=as_series),
        title=_("取消本场活动"),
        lede=_("活动原定于%(at)s举办。取消原因将公开，并通知已报名居民。", at=moment(activity.starts_at)),
        label=label_preview(_("取消本场活动")),
        keep_draft=False,
        back=url_for("projects.show_activity", code=code, number=number),
    )


@bp.route("/projects/<code>/activities/<int:number>/attendance", methods=["GET", "POST"])
@allow("project.take_attendance")
def take_attendance(code: str, number: int) -> ResponseReturnValue:
    """Show the list, which prints as a sign-in sheet, and save its ticks."""
    activity = _get_activity(code, number)
    by = get_actor()
    participation_actions.require_list_keeper(by, activity)
    attendees = queries.list_attendees(activity)
    stored = {row.participant.token for row in attendees if row.participant.attended}
    ticked = set(request.form.getlist("present")) if request.method == "POST" else stored
    form = forms.AttendanceForm(
        walk_ins=activity.walk_ins or None,
        shown_walk_ins=str(activity.walk_ins),
        shown_ticks=" ".join(sorted(stored)),
    )

    def render_page(refused: Refused | None) -> str:
        is_staff = by.holds(organisers.STAFF, activity.project.path)
        person_ids = [row.entry.person_id for row in attendees if row.entry]
        is_coming = now() < activity.starts_at
        return render_template(
            "execution/activities/attendance.html",
            activity=activity,
            project=activity.project,
            attendees=attendees,
            ticked=ticked,
            erased=(activity.attendance or 0) - activity.walk_ins - len(stored),
            offline_ids=offline_residents.without_address(person_ids) if is_staff else (),
            form=form,
            is_open=activity.takes_attendance(now()),
            is_coming=is_coming,
            is_staff=is_staff,
            is_worker=is_worker(by, activity.project.path),
            extra=format_refusal_lines(refused),
        )

    return handle_form(
        form,
        lambda at: participation_actions.take_attendance(
            by, activity, form.read_ticks(ticked), at, form.read_walk_ins()
        ),
        render_page,
        url_for("projects.take_attendance", code=code, number=number, saved=1),
    )


@bp.post("/projects/<code>/activities/<int:number>/remove")
@allow("project.remove_participant")
@ask_first(N_("将取消该居民的报名，空出的名额可能随即被他人占用。"))
def remove_participant(code: str, number: int) -> ResponseReturnValue:
    activity = _get_activity(code, number)
    with begin_write() as at:
        participation_actions.remove_participant(
            get_actor(), activity, request.form.get("participant", ""), at
        )
    return redirect(url_for("projects.take_attendance", code=code, number=number), 303)


def _offer_series(form: forms.ChangeForm | forms.CancelForm, activity: Activity) -> bool:
    """Offer to include the later weeks, if there are any, and return whether that was chosen."""
    later = queries.list_later_weeks(activity, now())
    if not later:
        del form.as_series
        return False
    form.as_series.label.text = _("同时应用于本系列后续%(count)d场活动", count=len(later))
    return bool(form.as_series.data)


def _get_activity(code: str, number: int) -> Activity:
    return queries.get_activity(project_queries.project(code), number)
