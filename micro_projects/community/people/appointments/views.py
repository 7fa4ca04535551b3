"""The page on which a second office holder confirms money roles."""

from __future__ import annotations

from flask import render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.people.appointments import actions, queries, rules
from micro_projects.community.people.blueprint import bp
from micro_projects.community.people.role_conflict_queries import format_warnings
from micro_projects.community.people.rules import ROLES
from micro_projects.kernel.refusal import Refused
from micro_projects.web import context
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.preview import publish


@bp.route("/appointments", methods=["GET", "POST"])
@allow("people.confirm_role")
def review_appointments() -> ResponseReturnValue:
    ids = request.form.getlist("appointment", int)
    confirm = request.form.get("choice") != "decline"
    return handle_form(
        None,
        lambda at: actions.decide_appointments(get_actor(), ids, at, confirm=confirm),
        _render_page,
        url_for("people.review_appointments", done="confirmed" if confirm else "declined"),
        within=publish,
    )


def _render_page(refused: Refused | None) -> str:
    by = get_actor()
    rows = [row for row in queries.list_pending() if rules.holds_office_near(by, row.place.path)]
    people = {by.id, *(row.appointment.requested_by for row in rows)}
    unproven = queries.load_unproven(people, context.now()) if rows else {}
    outdated = queries.find_outdated(context.now()) if rows else set()
    obstacles = {
        **{row.appointment.id: rules.NOT_SECOND for row in rows if not row.may_be_confirmed_by(by, unproven)},
        **{row.appointment.id: rules.SAME_HANDS for row in rows if by.id in row.load_linked()},
        **dict.fromkeys(outdated, rules.OUTDATED),
    }
    confirmable = [row for row in rows if row.appointment.id not in obstacles]
    conflicts = queries.load_conflicts(confirmable)
    return render_template(
        "community/people/appointments.html",
        confirmable=confirmable,
        obstacles=obstacles,
        warnings={key: format_warnings(pairs, context.now()) for key, pairs in conflicts.items()},
        waiting=[
            (row, may(by, "people.give_role", row.place.id, row.place.path))
            for row in rows
            if row not in confirmable
        ],
        roles=ROLES,
        extra=format_refusal_lines(refused),
    )
