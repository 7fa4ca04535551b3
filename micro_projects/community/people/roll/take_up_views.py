"""The staff's first page about residents: who has joined, and what to do next."""

from __future__ import annotations

from flask import current_app, render_template, url_for
from markupsafe import Markup

from micro_projects.community.people.blueprint import bp
from micro_projects.community.people.roll.views import get_managed_community
from micro_projects.web.access import allow
lazy from micro_projects.community.people.roll.take_up_queries import load_take_up


@bp.get("/c/<place>/residents")
@allow("people.roll")
def show_residents(place: str) -> str:
    """Show the way from an empty roll to residents who take part, and how far the community has come."""
    from micro_projects.web.pdf.render import draw_qr_code

    community = get_managed_community(place)
    take_up = load_take_up(community)
    join_url = current_app.extensions["settings"].base_url + url_for("people.join", place=community.code)
    return render_template(
        "community/people/roll/residents.html",
        place=community,
        take_up=take_up,
        join_url=join_url,
        join_code=Markup(draw_qr_code(join_url)) if take_up.by_link else "",  # nosec B704 - generated SVG
    )
