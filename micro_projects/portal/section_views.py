"""Menu destinations that do not depend on the year: a community's proposals and votes, and "me"."""

from __future__ import annotations

from typing import Any

from flask import redirect, render_template, url_for
from flask.typing import ResponseReturnValue
from flask_login import current_user

from micro_projects.community.inbox.grouping import list_public_news
from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.kernel.actor import Actor
from micro_projects.portal import current_community, menu, my_page, queries, task_list
from micro_projects.portal.blueprint import bp
from micro_projects.voting.rounds import pages as round_pages
from micro_projects.voting.trustees.queries import get_closing_time
from micro_projects.web.access import Limit, allow
from micro_projects.web.context import get_actor_or_none, now


@bp.get("/c/<place>/proposals")
@allow("front.read")
def open_proposals(place: str) -> ResponseReturnValue:
    community = place_queries.community(place)
    cycle = cycle_queries.find_in_force(community.id)
    if cycle is None:
        return render_template("portal/no_proposals.html", place=community)
    return redirect(url_for("proposals.listing", place=place, year=cycle.slug))


@bp.get("/c/<place>/votes")
@allow("front.read")
def list_votes(place: str) -> str:
    community = place_queries.community(place)
    at = now()
    years = {year.cycle.id: year for year in queries.cycles_of(community.id)}
    _sessions, rounds = queries.meetings(community.path, at)
    actor = get_actor_or_none()
    is_voting = actor is not None and any(voting_round.state == "open" for voting_round in rounds)
    frozen_rolls = people_hookspecs.list_frozen_roll_entries.emit(actor.id) if actor and is_voting else []
    votes = [
        {
            "round": voting_round,
            "cycle": years[voting_round.cycle_id].cycle,
            "title": round_pages.title_of(voting_round),
            "state": round_pages.state_of(voting_round),
            "closes": get_closing_time(voting_round, at),
            "may_vote": actor is None or any(voting_round.code in codes for codes in frozen_rolls),
            "is_open": voting_round.takes_ballots(at),
        }
        for voting_round in reversed(rounds)
        if voting_round.cycle_id in years
    ]
    voted_cycle_ids = {voting_round.cycle_id for voting_round in rounds}
    planned = [
        year for year in years.values() if year.cycle.state == "open" and year.cycle.id not in voted_cycle_ids
    ]
    return render_template("portal/votes.html", place=community, votes=votes, planned=planned)


@bp.get("/me")
@allow("front.read")
def show_me() -> str:
    actor = get_actor_or_none()
    staff_pages = menu.list_staff_pages(actor, current_community.find_current(actor))
    own = my_page.load_own_records(actor, now()) if actor else None
    tasks = _list_limited_tasks(actor, current_user.limit) if actor and current_user.limit else []
    news = list_public_news(actor.id) if actor and current_user.limit else []
    return render_template("portal/me.html", own=own, staff_pages=staff_pages, tasks=tasks, news=news)


def _list_limited_tasks(actor: Actor, limit: Limit) -> list[dict[str, Any]]:
    """Return the invitations that a phone without inbox and task list may take up. Open votes are shown anyway."""
    return [
        row
        for row in task_list.list_tasks(actor, now())
        if (line := row.get("line"))
        and "resident" in line.step.roles
        and line.step.name != "round.vote"
        and not line.step.record.confidential
        and line.step.page
        and limit.admits(line.step.page.endpoint)
    ]


@bp.get("/help/residents")
@allow("front.read")
def show_resident_guide() -> str:
    return render_template("portal/resident_guide.html")
