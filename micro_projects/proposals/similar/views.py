"""The HTML fragment that similar.js loads while a proposal is typed.

Without JavaScript, the submission page shows the same list.
"""

from __future__ import annotations

from collections import deque
from time import monotonic

from flask import current_app, render_template, request
from flask.typing import ResponseReturnValue

from micro_projects.community.places import queries as place_queries
from micro_projects.kernel.text import clean_line, clean_paragraphs
from micro_projects.proposals.blueprint import bp
from micro_projects.proposals.similar import display, queries, rules
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor

# The rate limit per person: window in seconds and number of requests.
A_MINUTE = 60.0
MOST = 40
REMEMBERED = 2_000
"""How many people one worker process tracks before it resets the rate limiter."""
LEAST_TYPED = 2


@bp.get("/c/<place>/proposals/similar")
@allow("proposal.read_draft")
def similar(place: str) -> ResponseReturnValue:
    """Render the proposals similar to the title ``q`` and ``problem``, excluding the draft ``but``. Rate limited."""
    community = place_queries.place(place)
    actor = get_actor()
    title = clean_line(request.args.get("q", "")[: rules.MOST_TYPED])
    problem = clean_paragraphs(request.args.get("problem", "")[: rules.MOST_TYPED])
    if actor.person_id is None or not _is_within_rate_limit(actor.person_id):
        return "", 429
    suggestions: list[display.Suggestion] = []
    if len(title) + len(problem) >= LEAST_TYPED:
        weights = rules.weights(title, problem)
        excluded_code = request.args.get("but", "")
        drafts = queries.own_drafts(community.id, actor.person_id, weights)
        suggestions += display.draft_lines(draft for draft in drafts if draft[0] != excluded_code)
        suggestions += display.lines(queries.similar(community.id, title, problem), actor)
    response = current_app.make_response(render_template("proposals/similar.html", found=suggestions))
    response.headers["Cache-Control"] = "private, no-store"
    return response


def _is_within_rate_limit(person_id: int) -> bool:
    """Count a request and return whether the person is within this process's rate limit."""
    times_by_person = current_app.extensions.setdefault("similar_asked", {})
    if len(times_by_person) > REMEMBERED:
        times_by_person.clear()
    times = times_by_person.setdefault(person_id, deque(maxlen=MOST))
    at = monotonic()
    if len(times) == MOST and at - times[0] < A_MINUTE:
        return False
    times.append(at)
    return True
