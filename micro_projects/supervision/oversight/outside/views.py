"""The pages on which outside inspections are listed, copied and confirmed."""

from collections.abc import Callable
from datetime import datetime
from typing import Any

from flask import render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.people import second_person
from micro_projects.community.people.queries import names
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.cycles import queries as cycle_queries
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused, require
from micro_projects.supervision.oversight.blueprint import bp
from micro_projects.supervision.oversight.outside import forms, queries, rules
from micro_projects.supervision.oversight.outside.models import OutsideInspection
from micro_projects.web.access import allow, may, permit
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal, format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import ZONE
from micro_projects.web.forms import Form
from micro_projects.web.optimistic_lock import record_version, require_unchanged
from micro_projects.web.preview import publish
lazy from micro_projects.supervision.oversight.outside import actions

_OFFERED_YEARS = 3
"""How many of the latest budget years have their projects on the form. A project's page offers an older one."""


def _may_enter(place_id: int, path: str) -> bool:
    return may(get_actor_or_none(), "outside_inspection.enter", place_id, path)


@bp.get("/c/<place>/inspections")
@allow("oversight.read")
def list_outside_inspections(place: str) -> str:
    community = place_queries.community(place)
    is_staff = _may_enter(community.id, community.path)
    conditions = [OutsideInspection.place_id == community.id, *([] if is_staff else [queries.IS_CONFIRMED])]
    return render_template(
        "supervision/oversight/outside/list.html",
        place=community,
        inspections=queries.list_inspections(*conditions),
        is_staff=is_staff,
    )


@bp.route("/c/<place>/inspections/new", methods=["GET", "POST"])
@allow("outside_inspection.enter")
def enter_outside_inspection(place: str) -> ResponseReturnValue:
    return _handle_copy(place_queries.community(place), None)


@bp.route("/outside-inspections/<code>/edit", methods=["GET", "POST"])
@allow("outside_inspection.enter")
def edit_outside_inspection(code: str) -> ResponseReturnValue:
    draft = _get_visible(code).inspection
    actions.require_own_draft(get_actor(), draft)
    return _handle_copy(db.session.get_one(Place, draft.place_id), draft)


def _handle_copy(place: Place, draft: OutsideInspection | None) -> ResponseReturnValue:
    permit(get_actor(), "outside_inspection.enter", place.id, place.path)
    form = _build_form(place, draft)
    version = _get_version(draft) if draft else ""

    def save(at: datetime) -> str:
        if draft:
            require_unchanged(_get_version(draft))
        scans = [upload.photo for upload in form.scans.uploads]
        return actions.enter_inspection(get_actor(), place, form.read_copy(), scans, at, draft=draft).code

    def render(refused: Refused | None) -> str:
        record_version(version)
        return render_template(
            "supervision/oversight/outside/form.html",
            place=place,
            form=form,
            is_draft=draft is not None,
            extra=format_refusal_lines(refused),
        )

    return handle_form(form, save, render, _build_url)


def _build_form(place: Place, draft: OutsideInspection | None) -> forms.InspectionForm:
    years = sorted({cycle.year for cycle in cycle_queries.of_place(place.id)}, reverse=True)
    projects = queries.list_projects(place.id)
    values: dict[str, Any]
    if draft:
        columns = ("office_name", "happened_on", "year", "result", "text", "deadline_on")
        values = {name: getattr(draft, name) for name in columns}
        values["projects"] = [project.id for project in queries.list_named_projects(draft)]
    else:
        this_year = now().astimezone(ZONE).year
        values = {
            "year": next((year for year in years if year <= this_year), None),
            "projects": [row.id for row, _year in projects if row.code == request.args.get("project")],
        }
    offered = [
        (row, year)
        for row, year in projects
        if year in years[:_OFFERED_YEARS] or row.id in values["projects"]
    ]
    return forms.InspectionForm(data=values, years=years, offered=offered)


def _get_version(inspection: OutsideInspection) -> str:
    """A colleague confirms only the copy that they saw."""
    return f"{inspection.id} {inspection.entered_at.isoformat()}"


def _build_url(code: str) -> str:
    return url_for("oversight.show_outside_inspection", code=code)


def _get_visible(code: str) -> queries.Inspected:
    inspected = queries.get_inspection(code)
    inspection = inspected.inspection
    require(inspection.confirmed_at or _may_enter(inspection.place_id, inspection.path), rules.NO_INSPECTION)
    return inspected


@bp.get("/outside-inspections/<code>")
@allow("oversight.read")
def show_outside_inspection(code: str) -> str:
    return _render_inspection(code)


def _render_inspection(code: str, form: Form | None = None, refused: Refused | None = None) -> str:
    inspected = _get_visible(code)
    inspection = inspected.inspection
    is_staff = _may_enter(inspection.place_id, inspection.path)
    obstacle = None
    if inspection.confirmed_at is None:
        record_version(_get_version(inspection))
        obstacle = second_person.find_obstacle(get_actor(), [inspection.entered_by], now(), rules.OWN_ENTRY)
    return render_template(
        "supervision/oversight/outside/inspection.html",
        inspected=inspected,
        projects=queries.list_named_projects(inspection),
        names=names(list(filter(None, (inspection.entered_by, inspection.confirmed_by)))),
        scans=queries.load_scans([inspection.id])[inspection.id] if is_staff else [],
        is_typist=is_staff and get_actor().id == inspection.entered_by,
        obstacle=format_refusal(obstacle) if obstacle else "",
        RESULTS=rules.RESULTS,
        CORRECTORS=rules.CORRECTORS,
        return_form=form or forms.ReturnForm(formdata=None),
        extra=format_refusal_lines(refused),
    )


def _handle_decision(
    code: str,
    form: Form | None,
    write: Callable[[OutsideInspection, datetime], None],
    then: str,
    **options: Any,
) -> ResponseReturnValue:
    def save(at: datetime) -> None:
        inspection = _get_visible(code).inspection
        require_unchanged(_get_version(inspection))
        write(inspection, at)

    return handle_form(form, save, lambda refused: _render_inspection(code, form, refused), then, **options)


@bp.post("/outside-inspections/<code>/confirm")
@allow("outside_inspection.confirm")
def confirm_outside_inspection(code: str) -> ResponseReturnValue:
    return _handle_decision(
        code,
        None,
        lambda row, at: actions.confirm_inspection(get_actor(), row, at),
        _build_url(code),
        within=publish,
    )


@bp.post("/outside-inspections/<code>/return")
@allow("outside_inspection.confirm")
def return_outside_inspection(code: str) -> ResponseReturnValue:
    form = forms.ReturnForm()
    return _handle_decision(
        code,
        form,
        lambda row, at: actions.return_inspection(get_actor(), row, form.reason.data, at),
        _build_url(code),
    )


@bp.post("/outside-inspections/<code>/delete")
@allow("outside_inspection.enter")
def delete_outside_inspection(code: str) -> ResponseReturnValue:
    listing = url_for("oversight.list_outside_inspections", place=_get_visible(code).inspection.place_code)
    return _handle_decision(code, None, lambda row, at: actions.delete_draft(get_actor(), row, at), listing)
