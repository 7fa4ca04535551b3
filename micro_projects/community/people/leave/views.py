"""The page on which an area's office holders record leave and see who stands in."""

from __future__ import annotations

from flask import render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.blueprint import bp
from micro_projects.community.people.leave import actions, display, queries, rules
from micro_projects.community.people.leave.forms import LeaveForm
from micro_projects.community.people.rules import ROLES
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.kernel.refusal import Refused
from micro_projects.web.access import allow, may, permit
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import ZONE


@bp.route("/people/<place>/leave", methods=["GET", "POST"])
@allow("people.record_leave")
def show_leave(place: str) -> ResponseReturnValue:
    area = place_queries.place(place)
    form = LeaveForm()
    return handle_form(
        form,
        lambda at: actions.record_leave(
            get_actor(), area, people_queries.by_token(form.person.data).id, form.until_on.data, at
        ),
        lambda refused: _render_page(area, form, refused),
        url_for("people.show_leave", place=place),
    )


@bp.post("/people/<place>/leave/end")
@allow("people.end_leave")
def end_leave(place: str) -> ResponseReturnValue:
    area = place_queries.place(place)
    token = request.form.get("person", "")
    return handle_form(
        None,
        lambda at: actions.end_leave(get_actor(), area, people_queries.by_token(token).id, at),
        lambda refused: _render_page(area, LeaveForm(None), refused),
        url_for("people.show_leave", place=place),
    )


@bp.post("/people/<place>/substitutes/<int:number>/end")
@allow("substitution.end")
def end_substitution(place: str, number: int) -> ResponseReturnValue:
    area = place_queries.place(place)
    by = get_actor()
    keeps_access = by.holds_own(frozenset(rules.OFFICES), area.path)
    return handle_form(
        None,
        lambda at: actions.end_substitution(by, queries.get_acting_term(number), at),
        lambda refused: _render_page(area, LeaveForm(None), refused),
        url_for("people.show_leave", place=place) if keeps_access else url_for("people.account"),
    )


def _render_page(place: Place, form: LeaveForm, refused: Refused | None) -> str:
    by = get_actor()
    at = now()
    permit(by, "people.record_leave", place.id, place.path)
    staff = queries.load_colleagues(place, at)
    choices = display.build_choices(sorted(staff.actors.values(), key=lambda holder: holder.id != by.id))
    editable = [person_id for person_id in choices if rules.may_record_leave(by, staff.actors[person_id])]
    form.person.choices = [choices[person_id] for person_id in editable]
    form.until_on.data = form.until_on.data or at.astimezone(ZONE).date() + rules.USUAL_TERM
    unfilled = staff.list_unfilled_roles(place.path) if place.level == "community" else []
    return render_template(
        "community/people/leave.html",
        place=place,
        form=form,
        extra=format_refusal_lines(refused),
        roles=ROLES,
        may_report_death=may(by, "people.report_death", place.id, place.path),
        causes=rules.CAUSES,
        choices=choices,
        editable=editable,
        leaves=queries.list_leaves(list(choices), at),
        unfilled={role: rules.may_appoint(by, role, place.path) for role in unfilled},
        terms=[
            (term, rules.may_end_term(by, term.holding.person_id, term.holding.role, term.place.path))
            for term in queries.list_acting_below(place, at)
        ],
    )
