"""The form for naming a substitute."""

from __future__ import annotations

from flask import render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.next_steps.display import fill_message
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.blueprint import bp
from micro_projects.community.people.leave import rules as leave_rules
from micro_projects.community.people.leave.display import build_choices
from micro_projects.community.people.leave.forms import SubstituteForm
from micro_projects.community.people.rules import ROLES
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.kernel.refusal import Refused
from micro_projects.web.access import allow, may, permit
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import ZONE
from micro_projects.web.preview import publish
lazy from micro_projects.community.next_steps.substitutes import actions, queries
lazy from micro_projects.community.next_steps.substitutes.queries import Purpose


@bp.route("/people/<place>/substitutes/new", methods=["GET", "POST"])
@allow("substitution.appoint")
def name_substitute(place: str) -> ResponseReturnValue:
    """Name a substitute for the ``step`` of a ``record``, or for a ``role`` whose holders are all away."""
    purpose = Purpose(*(request.values.get(name, "") for name in ("record", "step", "role")))
    area = place_queries.place(place)
    form = SubstituteForm(obj=purpose)
    permit(get_actor(), "substitution.appoint", area.id, area.path)
    return handle_form(
        form,
        lambda at: actions.name_substitute(
            get_actor(), area, purpose, people_queries.by_token(form.person.data).id, form.until_on.data, at
        ),
        lambda refused: _render_form(area, purpose, form, refused),
        url_for("people.show_leave", place=place),
        within=publish,
    )


def _render_form(place: Place, purpose: Purpose, form: SubstituteForm, refused: Refused | None) -> str:
    by = get_actor()
    at = now()
    opening = queries.find_opening(by, place, purpose, at)
    if opening and opening.candidates:
        today = at.astimezone(ZONE).date()
        end = opening.leave.until_on if opening.leave else today + leave_rules.USUAL_TERM
        form.until_on.data = form.until_on.data or min(end, today + leave_rules.LONGEST_TERM)
        form.person.choices = list(build_choices(opening.candidates).values())
        form.person.data = form.person.data or form.person.choices[0].value
    step = opening.step if opening else None
    return render_template(
        "community/people/name_substitute.html",
        place=place,
        opening=opening,
        record=step.record if step and not step.record.confidential else None,
        step_text=step and fill_message(step.what, step.facts),
        form=form,
        extra=format_refusal_lines(refused),
        roles=ROLES,
        causes=leave_rules.CAUSES,
        longest_days=leave_rules.LONGEST_TERM.days,
        administers=may(by, "people.give_role", place.id, place.path),
    )
