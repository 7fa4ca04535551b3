"""Helpers shared by the paper ballot pages: permission checks, rendering and the round page's panel."""

from __future__ import annotations

from typing import Any

from flask import render_template, url_for
from flask_babel import gettext as _
from markupsafe import Markup

from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.voting.paper import numbers, rules
from micro_projects.voting.paper.marks import Marks, format_choices
from micro_projects.voting.rounds import pages, queries
from micro_projects.voting.rounds.models import Round
from micro_projects.web.access import NOT_ALLOWED, may
from micro_projects.web.context import get_actor, now


def round_for(code: str, act: str) -> Round:
    round_ = queries.round_or_404(code)
    require(may(get_actor(), act, round_.place_id, round_.path), NOT_ALLOWED)
    require("paper" in round_.channels.split() and not round_.imported, rules.NO_PAPER)
    return round_


def has_permission(act: str, round_: Round) -> bool:
    return may(get_actor(), act, round_.place_id, round_.path)


def page(template: str, round_: Round, **context: Any) -> str:
    overview_crumb = (_("纸质选票"), url_for("voting.paper", code=round_.code))
    return render_template(
        f"voting/paper/{template}",
        round=round_,
        crumbs=[*pages.breadcrumbs(round_), *([] if template == "paper.html" else [overview_crumb])],
        stub=numbers.stub,
        stubs=numbers.stubs,
        serial=numbers.serial,
        at=now(),
        **context,
    )


def format_marks(marks: Marks, places: dict[str, int]) -> str:
    return _(rules.INVALID[marks.reason]) if marks.reason else format_choices(marks, places)


def panel(round_: Round, actor: Actor | None, at: Any) -> Markup | None:
    """Render the round page's panel on paper voting, with links for staff; None if it does not apply."""
    if round_.imported or round_.resolve_by != "residents" or "paper" not in round_.channels.split():
        return None
    is_staff = may(actor, "paper.read", round_.place_id, round_.path)
    if not is_staff and round_.state not in ("frozen", "open"):
        return None
    page = render_template("voting/_paper.html", round=round_, keeps=is_staff)
    return Markup(page)  # nosec B704 - a template of ours, escaped there
