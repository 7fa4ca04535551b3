"""What similar past projects cost, as a piece of the form in which a proposal is written."""

from __future__ import annotations

from flask import render_template
from markupsafe import Markup

from micro_projects.deliberation.discussion.opinions.rules import quantity
from micro_projects.supervision.library import queries, rules


def price_guidance(path: str, title: str, wish: str, kind: str) -> Markup:
    """Ranges and links, for a proposal of the community at `path`; says so when there are none. Three statements."""
    found = queries.alike(title, wish, kind, path)
    told = rules.guidance(found, f"{title}\n{wish}")
    return Markup(  # nosec B704 - a template of ours, escaped there
        render_template("supervision/library/_guidance.html", told=told, path=path, quantity=quantity)
    )
