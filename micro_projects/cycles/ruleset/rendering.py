"""Cached HTML rendering of a cycle's rules as collapsible groups."""

from __future__ import annotations

from functools import lru_cache

from flask import get_template_attribute
from markupsafe import Markup

from micro_projects.cycles.models import Cycle
from micro_projects.cycles.ruleset import display
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.web.i18n.locale import get_wording_key


def render_ruleset(cycle: Cycle, before: Cycle | None) -> Markup:
    """Render the cycle's rules as collapsible groups, showing changes from the cycle `before`."""
    previous = (before.pack_json, str(before.label)) if before else None
    return _render_cached(get_wording_key(), cycle.pack_json, previous)


@lru_cache(maxsize=64)
def _render_cached(wording: str, ruleset_json: str, previous: tuple[str, str] | None) -> Markup:
    """Render a cycle's rules as HTML.

    Cached per `wording`; `previous` is the last cycle's (rules JSON, label), for marking changes.
    """
    before = Ruleset.thawed(previous[0].encode()) if previous else None
    parts = display.parts(Ruleset.thawed(ruleset_json.encode()), before=before)
    compared = {"label": previous[1]} if previous else None
    html: Markup = get_template_attribute("cycles/_ruleset.html", "pack_folds")(parts, compared, "h3")
    return html
