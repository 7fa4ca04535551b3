"""The flats of a roll that may be one flat, and would then have two ballots."""

from __future__ import annotations

from collections import defaultdict

from flask import render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.people import queries
from micro_projects.community.people.blueprint import bp
from micro_projects.community.people.roll import households
from micro_projects.community.people.roll.views import get_managed_community, load_full_names
from micro_projects.community.places.models import Place
from micro_projects.kernel.refusal import Refused
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.forms import Form
lazy from micro_projects.community.people.roll import resident_actions

_MOST_PAIRS = 100


@bp.get("/c/<place>/roll/flats")
@allow("people.roll")
def show_alike_flats(place: str) -> str:
    return _render_flats(get_managed_community(place))


@bp.post("/c/<place>/roll/flats")
@allow("people.mend_resident")
def merge_flats(place: str) -> ResponseReturnValue:
    """Move the residents of one flat of a pair to the other."""
    community = get_managed_community(place)
    kept = request.form.get("kept", "")
    merged = request.form.get("merged", "")
    return handle_form(
        Form(),
        lambda at: resident_actions.merge_flats(get_actor(), community, kept, merged, at),
        lambda refused: _render_flats(community, refused),
        url_for("people.show_alike_flats", place=community.code, merged=1),
    )


def _render_flats(community: Place, refused: Refused | None = None) -> str:
    pairs = households.list_alike_flats(community.id)
    entries = households.list_members(community.id, {flat for pair in pairs[:_MOST_PAIRS] for flat in pair})
    person_ids = [entry.person_id for entry in entries]
    names = queries.names(person_ids) | load_full_names(community, person_ids)
    residents = defaultdict(list)
    for entry in entries:
        residents[entry.household].append(names[entry.person_id])
    return render_template(
        "community/people/roll/alike_flats.html",
        place=community,
        pairs=pairs[:_MOST_PAIRS],
        pair_count=len(pairs),
        residents=residents,
        errors=format_refusal_lines(refused),
    )
