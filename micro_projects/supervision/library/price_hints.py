"""The price guidance fragment of the proposal form."""

from __future__ import annotations

from flask import render_template
from markupsafe import Markup

from micro_projects.deliberation.discussion.opinions.rules import quantity
from micro_projects.supervision.library import queries, rules


def price_guidance(path: str, title: str, wish: str, kind: str) -> Markup:
    """Render the cost range of past projects similar to a proposal being written in the community at `path`."""
    similar = queries.find_similar_projects(title, wish, kind, path)
    guidance = rules.guidance(similar, f"{title}\n{wish}")
    if not guidance:
        return Markup()
    return Markup(  # nosec B704 - a template of ours, escaped there
        render_template("supervision/library/_guidance.html", guidance=guidance, path=path, quantity=quantity)
    )
