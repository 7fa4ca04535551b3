"""The page on which office holders report, confirm and reverse a colleague's death."""

from __future__ import annotations

from functools import partial

from flask import render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from wtforms import SelectChoice

from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.appointments.rules import holds_office_near
from micro_projects.community.people.deaths import actions as report_actions
from micro_projects.community.people.deaths import queries
from micro_projects.community.people.independence import overlap
from micro_projects.community.people.leave import display
from micro_projects.community.people.leave import queries as leave_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.kernel.refusal import Refused
from micro_projects.onboarding.blueprint import bp
from micro_projects.onboarding.deaths.forms import DeathForm
from micro_projects.web.access import allow, permit
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.preview import publish
lazy from micro_projects.onboarding.deaths import actions, conditions


@bp.route("/people/<place>/deaths", methods=["GET", "POST"])
@allow("people.report_death")
def show_deaths(place: str) -> ResponseReturnValue:
    area = place_queries.place(place)
    form = _fill_choices(DeathForm(), area)
    return handle_form(
        form,
        lambda at: report_actions.report_death(
            get_actor(), area, people_queries.by_token(form.person.data).id, at
        ),
        partial(_render_page, area, form=form),
        url_for("founding.show_deaths", place=place),
        within=partial(publish, optional=True),
    )


@bp.post("/people/<place>/deaths/<int:number>/confirm")
@allow("people.confirm_death")
def confirm_death(place: str, number: int) -> ResponseReturnValue:
    area = place_queries.place(place)
    return handle_form(
        None,
        lambda at: actions.confirm_report(get_actor(), area, number, at),
        partial(_render_page, area),
        url_for("founding.show_deaths", place=place),
        within=publish,
    )


@bp.post("/people/<place>/deaths/<int:number>/decline")
@allow("people.confirm_death")
def decline_death(place: str, number: int) -> ResponseReturnValue:
    area = place_queries.place(place)
    return handle_form(
        None,
        lambda at: actions.decline_report(get_actor(), area, number, at),
        partial(_render_page, area),
        url_for("founding.show_deaths", place=place),
    )


@bp.post("/people/<place>/deaths/<int:number>/reverse")
@allow("people.report_death")
def dispute_death(place: str, number: int) -> ResponseReturnValue:
    area = place_queries.place(place)
    return handle_form(
        None,
        lambda at: actions.request_reversal(get_actor(), area, number, at),
        partial(_render_page, area),
        url_for("founding.show_deaths", place=place),
    )


def _fill_choices(form: DeathForm, place: Place) -> DeathForm:
    by = get_actor()
    permit(by, "people.report_death", place.id, place.path)
    staff = leave_queries.load_colleagues(place, now()).actors.values()
    choices = display.build_choices([holder for holder in staff if holder.id != by.id])
    form.person.choices = [SelectChoice("", _("请选择")), *choices.values()]
    return form


def _render_page(place: Place, refused: Refused | None, form: DeathForm | None = None) -> str:
    by = get_actor()
    reports = [
        report
        for report in queries.list_open()
        if overlap(report.place.path, place.path) and holds_office_near(by, report.place.path)
    ]
    undecided = [report for report in reports if not report.row.confirmed]
    disputed = {report.row.reverses_id for report in undecided}
    return render_template(
        "onboarding/deaths.html",
        place=place,
        form=form or _fill_choices(DeathForm(None), place),
        undecided=[
            (
                report,
                format_refusal_lines(conditions.find_obstacle(by, report, now())),
                conditions.may_decline(by, report),
                conditions.find_last_activity(report),
            )
            for report in undecided
        ],
        deaths=[report for report in reports if report.row.confirmed and report.row.id not in disputed],
        names=people_queries.names([report.row.reported_by for report in undecided]),
        extra=format_refusal_lines(refused),
    )
