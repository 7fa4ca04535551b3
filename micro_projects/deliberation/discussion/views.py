"""Pages for the committee's opinion on a cycle's agenda. The other discussion pages are in the subpackages."""

from __future__ import annotations

from typing import Any

from flask import redirect, render_template, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.deliberation.discussion import actions, queries, rules
from micro_projects.deliberation.discussion.blueprint import bp
from micro_projects.deliberation.discussion.forms import AgendaForm
from micro_projects.kernel.batch import Slug
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.preview import publish


@bp.get("/c/<place>/<cycle:year>/agenda-opinion")
@allow("deliberation.read")
def agenda_opinion(place: str, year: Slug) -> ResponseReturnValue:
    """Show the committee's opinion on a cycle's agenda, or its form while the period is open."""
    if cycle_queries.cycle(place, year).pack.prior_review_body:
        return redirect(url_for("proposals.show_prior_review", place=place, year=year), 303)
    return _render_agenda_page(place, year, AgendaForm())


@bp.post("/c/<place>/<cycle:year>/agenda-opinion")
@allow("deliberation.agenda_opinion")
def agenda_opinion_post(place: str, year: Slug) -> ResponseReturnValue:
    form = AgendaForm()
    cycle = cycle_queries.cycle(place, year)
    return handle_form(
        form,
        lambda at: actions.opine_on_agenda(get_actor(), cycle, form.text.data, at),
        lambda refused: _render_agenda_page(place, year, form, format_refusal_lines(refused)),
        url_for("deliberation.agenda_opinion", place=place, year=year),
        within=publish,
    )


def _render_agenda_page(place: str, year: Slug, form: AgendaForm, extra: Any = ()) -> str:
    community = place_queries.place(place)
    cycle = cycle_queries.cycle(place, year)
    since = queries.agenda_since(cycle.id)
    until = place_queries.due_after(since, rules.AGENDA_DAYS) if since else None
    opinion = queries.agenda_opinion(cycle.id)
    allowed = may(get_actor_or_none(), "deliberation.agenda_opinion", cycle.place_id, cycle.path)
    return render_template(
        "deliberation/discussion/agenda_opinion.html",
        place=community,
        cycle=cycle,
        given=opinion,
        until=until,
        open=allowed and opinion is None and until is not None and now() < until,
        form=form,
        extra=list(extra),
    )
