"""Pages for the public register of interests and for a member's own declarations."""

from __future__ import annotations

from typing import Any

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.places import map_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.deliberation.council.blueprint import bp
from micro_projects.deliberation.council.recusals import interest_actions, interest_queries, interest_rules
from micro_projects.deliberation.council.recusals.interest_models import Interest
from micro_projects.deliberation.council.recusals.rules import Location
from micro_projects.deliberation.council.seats.forms import DeclareInterest
from micro_projects.deliberation.council.seats.member_views import today
from micro_projects.deliberation.council.sessions import queries
from micro_projects.kernel.refusal import require, require_found
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor
from micro_projects.web.converters import discard_if_too_large
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.preview import publish
from micro_projects.web.transactions import begin_write

SIZES = (288, 640)
"""Available widths of the clickable map, in pixels."""


@bp.get("/c/<place>/council/register")
@allow("council.read")
def interest_register(place: str) -> str:
    community = place_queries.community(place)
    return render_template(
        "deliberation/council/recusals/register.html",
        place=community,
        members=queries.members(community.id, today()),
        register=interest_queries.register(community.id, today(), ended=True),
        kinds=interest_rules.KINDS,
        today=today(),
    )


@bp.route("/c/<place>/council/interests", methods=["GET", "POST"])
@allow("council.declare_interests")
def interests(place: str) -> ResponseReturnValue:
    community = place_queries.community(place)
    form = DeclareInterest()
    require(may(get_actor(), "council.declare_interests", community.id, community.path), NOT_ALLOWED)

    def build_next_url(row: Interest) -> str:
        """A property leads to the map page if there is a map; anything else leads to the interests page."""
        if row.kind == "property" and map_queries.in_force(community.id) is not None:
            return url_for("council.interest_point", place=place, interest=row.id)
        return url_for("council.interests", place=place)

    return handle_form(
        form,
        lambda at: interest_actions.declare(
            get_actor(),
            community,
            form.kind.data,
            (form.text.data or "").strip(),
            at,
            since_on=form.since_on.data,
            organisation=form.organisation.data or "",
            credit_code=form.credit_code.data or "",
            relation=form.relation.data or "",
            kin=(form.kin_code.data or "", form.kin_name.data or ""),
        ),
        lambda refused: _render_own_interests(community, form, format_refusal_lines(refused)),
        build_next_url,
        within=publish,
    )


def _render_own_interests(place: Place, form: DeclareInterest, extra: Any = None) -> str:
    return render_template(
        "deliberation/council/recusals/interests.html",
        place=place,
        form=form,
        extra=extra,
        own=interest_queries.register(place.id, today()).get(get_actor().id, []),
        kinds=interest_rules.KINDS,
    )


@bp.post("/c/<place>/council/interests/<int:interest>/end")
@allow("council.declare_interests")
def end_interest(place: str, interest: int) -> ResponseReturnValue:
    community = place_queries.community(place)
    with publish() as at:
        interest_actions.end(get_actor(), community, interest, at)
    return redirect(url_for("council.interests", place=place), 303)


@bp.route("/c/<place>/council/interests/<int:interest>/point", methods=["GET", "POST"])
@allow("council.declare_interests")
def interest_point(place: str, interest: int) -> ResponseReturnValue:
    """Show a map on which a member marks a declared property, or store the clicked location, which stays private."""
    community = place_queries.community(place)
    require(may(get_actor(), "council.declare_interests", community.id, community.path), NOT_ALLOWED)
    row = interest_queries.get_own_interest(community.id, get_actor().id, interest)
    map_ = require_found(map_queries.in_force(community.id), interest_rules.NO_MAP)
    x, y = (discard_if_too_large(request.form.get(name, type=int)) for name in "xy")
    if x is not None and y is not None:
        projection = map_.drawing.to
        width = request.form.get("width", type=int)
        per_pixel = projection.width / (width if width in SIZES else SIZES[0])
        location = Location(*projection.position((x + 0.5) * per_pixel, (y + 0.5) * per_pixel))
        with begin_write() as at:
            interest_actions.put_on_map(get_actor(), community, row.id, location, at)
        return redirect(url_for("council.interests", place=place), 303)
    requested_width = request.args.get("width", type=int)
    return render_template(
        "deliberation/council/recusals/interest_point.html",
        place=community,
        interest=row,
        map=map_,
        sizes=SIZES,
        size=requested_width if requested_width in SIZES else SIZES[0],
        here=url_for("council.interest_point", place=place, interest=interest),
    )
