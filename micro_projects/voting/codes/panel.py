"""The round page's panel on voting without an account: letters, booths and counts of codes issued."""

from __future__ import annotations

from datetime import datetime

from flask import render_template
from markupsafe import Markup

from micro_projects.kernel.actor import Actor
from micro_projects.voting.booths import queries as booth_queries
from micro_projects.voting.codes import queries, rules
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.trustees.queries import get_closing_time
from micro_projects.web.access import may


def without_account(round_: Round, actor: Actor | None, now: datetime) -> Markup | None:
    """Render the letters and booths panel, or return None if this round allows neither."""
    channels = {"letter_code", "booth"} & set(round_.channels.split())
    if round_.imported or round_.resolve_by != "residents" or round_.state == "void" or not channels:
        return None
    running = rules.before_closing(round_.state, get_closing_time(round_, now), now)
    return Markup(  # nosec B704 - a template of ours, escaped there
        render_template(
            "voting/_code_panel.html",
            round=round_,
            at=now,
            letters="letter_code" in channels,
            booths="booth" in channels,
            shifts=booth_queries.shifts(round_.id) if running and "booth" in channels else [],
            counts=queries.count_codes(round_.id, now),
            running=running,
            worker=may(actor, "code.issue", round_.place_id, round_.path),
        )
    )
