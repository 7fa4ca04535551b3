"""The community that the menu leads to, and the cookie that remembers it.

Every page needs it, so each process caches the list of communities for a minute.
"""

from __future__ import annotations

import logging
import time
from collections.abc import Mapping

from flask import Response, current_app, has_app_context, has_request_context, request
from sqlalchemy import event, select
from sqlalchemy.exc import SQLAlchemyError
from sqlalchemy.orm import Session

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.places.models import Place, PlaceMap
from micro_projects.cycles.models import Cycle
from micro_projects.deliberation.forums.models import Forum
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.web import sole_community
from micro_projects.web.context import get_actor_or_none

log = logging.getLogger(__name__)
COOKIE = "community"
COOKIE_SECONDS = 365 * 24 * 3600
CACHE_SECONDS = 60
_CACHE = "communities"
_FILLED = "filled_pages"
_VISITED = "micro_projects.visited_community"
_CONTENTS = {
    "places.map_page": select(PlaceMap.place_id),
    "forums.forums": select(SubjectRow.place_id).join(Forum, Forum.id == SubjectRow.id),
    "proposals.pool": select(SubjectRow.place_id)
    .join(Cycle, Cycle.id == SubjectRow.id)
    .where(Cycle.pack_hash.is_not(None)),
}
"""The pages where residents can neither read nor start anything until staff do, with the communities that have."""


def load_communities() -> Mapping[str, Place]:
    """Return all communities by code. They belong to no session and must not be changed."""
    cached: tuple[float, dict[str, Place]] = current_app.extensions.get(_CACHE, (0, {}))
    expires, communities = cached
    if communities and time.monotonic() < expires:
        return communities
    query = select(Place).where(Place.level == "community").order_by(Place.code)
    try:
        # Error pages have a menu too, and the request's own transaction may have failed.
        with Session(db.engine) as session:
            rows = session.scalars(query.execution_options(fills_process_cache=True))
            communities = {place.code: place for place in rows}
            current_app.extensions[_FILLED] = {
                endpoint: set(session.scalars(place_ids.execution_options(fills_process_cache=True)))
                for endpoint, place_ids in _CONTENTS.items()
            } | _find_voting_communities(session)
    except SQLAlchemyError:
        log.warning("could not refresh the menu's list of communities; check the database")
    current_app.extensions[_CACHE] = (time.monotonic() + CACHE_SECONDS, communities)
    return communities


def _find_voting_communities(session: Session) -> dict[str, set[int]]:
    """Return whether any rules of a standalone council let residents vote, as an entry of `_FILLED`."""
    if not sole_community.get().standalone:
        return {}
    cycles = session.scalars(select(Cycle).execution_options(fills_process_cache=True))
    return {"front.list_votes": {cycle.place_id for cycle in cycles if cycle.pack.lets_residents_vote()}}


def is_page_empty(endpoint: str, place: Place) -> bool:
    """Return whether a community's page had nothing for residents when the communities were last loaded."""
    place_ids = current_app.extensions.get(_FILLED, {}).get(endpoint)
    return place_ids is not None and place.id not in place_ids


@event.listens_for(PlaceMap, "after_insert")
@event.listens_for(Forum, "after_insert")
@event.listens_for(Cycle, "after_insert")
@event.listens_for(Cycle, "after_update")
@event.listens_for(Place, "after_insert")
@event.listens_for(Place, "after_update")
def _clear_cache(*_event: object) -> None:
    """Show a change at once in the process that made it."""
    if has_app_context():
        current_app.extensions.pop(_CACHE, None)


def find_preferred(who: Actor | None) -> Place | None:
    """Return the community last visited; for a user who lives or works in communities, always one of those."""
    communities = load_communities()
    remembered = communities.get(request.cookies.get(COOKIE) or current_app.config.get("FIRST_COMMUNITY", ""))
    paths = [roll.path for roll in who.rolls] + [holding.path for holding in who.bound_by] if who else []
    if not paths:
        return remembered
    if remembered and any(
        remembered.path.startswith(area_path) or area_path.startswith(remembered.path) for area_path in paths
    ):
        return remembered
    return next(
        (communities[code] for path in paths for code in path.split("/") if code in communities), None
    )


def find_current(who: Actor | None) -> Place | None:
    if place := request.environ.get(_VISITED) or _find_in_url():
        return mark_visited(place)
    areas = tuple(holding.path for holding in who.holdings) if who else ()
    candidates = (
        community
        for community in load_communities().values()
        if not areas or community.path.startswith(areas)
    )
    return find_preferred(who) or next(candidates, None)


def uses_id_numbers() -> bool:
    """Return whether this page's community uses ID numbers; outside a request, whether any community does."""
    if has_request_context() and (place := find_current(get_actor_or_none())):
        return place.needs_id_number
    communities = load_communities().values()
    return not communities or any(community.needs_id_number for community in communities)


def mark_visited(place: Place) -> Place:
    request.environ[_VISITED] = place
    return place


def _find_in_url() -> Place | None:
    """Return the community named in the URL, by its own code or by one such as ``FT-LH-2026-001``."""
    arguments = request.view_args or {}
    communities = load_communities()
    code = str(arguments.get("place") or arguments.get("code") or "")
    while code and code not in communities:
        code = code.rpartition("-")[0]
    return communities.get(code)


def remember_visit(response: Response) -> Response:
    place = request.environ.get(_VISITED)
    is_page = request.method == "GET" and response.status_code == 200 and response.mimetype == "text/html"
    if place and is_page and not response.cache_control.public and request.cookies.get(COOKIE) != place.code:
        secure = bool(current_app.config["SESSION_COOKIE_SECURE"])
        response.set_cookie(COOKIE, place.code, COOKIE_SECONDS, secure=secure, httponly=True, samesite="Lax")
    return response
