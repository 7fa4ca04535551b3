"""A signed-in resident applies for somebody of their own flat, to share the phone."""

from __future__ import annotations

from datetime import datetime

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_login import current_user

from micro_projects.community.people import queries
from micro_projects.community.people.blueprint import bp
from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.requests import applicant_phone, join_actions, join_queries, join_rules
from micro_projects.community.people.requests.forms import RelativeForm
from micro_projects.community.people.sign_in import phones
from micro_projects.community.people.sign_in.resident_rules import MOST_ON_PHONE
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, get_actor_or_none
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.transactions import begin_write
lazy from micro_projects.community.people.requests.actions import VISITOR
lazy from micro_projects.community.people.roll.resident_actions import Details


@bp.app_template_global("may_add_relative")
def _find_shared_entry() -> RollEntry | None:
    """Return the signed-in resident's roll entry if their phone has room for another person of that flat."""
    has_room = current_user.until and len(phones.list_people()) < MOST_ON_PHONE
    entry = queries.entry_of(get_actor().id) if has_room else None
    return entry if entry and entry.household and join_queries.joins_by_link(entry.place_id) else None


@bp.route("/join/relative", methods=["GET", "POST"])
@allow("people.register")
def apply_for_relative() -> ResponseReturnValue:
    """Ask only for a name: the flat is the user's own."""
    if get_actor_or_none() is None:
        return redirect(url_for("people.join"), 303)
    entry = require_found(_find_shared_entry(), join_rules.NO_RELATIVE)
    place = db.session.get_one(Place, entry.place_id)
    form = RelativeForm()

    def apply(at: datetime, _counted: None) -> str:
        details = Details(form.name.data, household=entry.household)
        code = applicant_phone.derive_tracking_code(place.code, details.name, details.household)
        mark = applicant_phone.mark_phone(code)
        application = join_actions.apply_to_join(VISITOR, place, details, code, at, phone_mark=mark)
        applicant_phone.hold_application(code, "", request.form.get("policy", ""))
        return url_for("people.show_application", applicant=application.request.token)

    return handle_form(
        form,
        apply,
        lambda refused: render_template(
            "community/people/requests/relative.html",
            form=form,
            flat=entry.household,
            extra=format_refusal_lines(refused),
        ),
        str,
        ahead=applicant_phone.count_application,
        within=begin_write,
    )
