"""Who may read a report that is held or hidden. Its deadline runs all the same."""

from __future__ import annotations

from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.neighbourhood.problem_reports import urgent_queries
from micro_projects.neighbourhood.problem_reports.available_actions import is_asked_to_assist
from micro_projects.neighbourhood.service_requests import queries
from micro_projects.neighbourhood.service_requests.dispatching import get_recused_ids, handles
from micro_projects.neighbourhood.service_requests.models import ServiceRequest


def is_handler(entry_id: int, by: Actor) -> bool:
    """Return whether `by` works on the request of a history entry, or on one that it became part of."""
    own = queries.of_turn(entry_id)
    request_ids = filter(None, (own.id, own.joined_id, own.signal_id))
    requests = (db.session.get_one(ServiceRequest, request_id) for request_id in request_ids)
    return any(_works_on(by, request) for request in requests if request.state != "joined")


def _works_on(by: Actor, request: ServiceRequest) -> bool:
    if handles(by, request) or is_asked_to_assist(by, request, queries.load_history(request)):
        return True
    return (
        by.holds(frozenset({"officer"}), request.path)
        and request.id in dict(urgent_queries.list_open_requests([request.id]))
        and by.id not in get_recused_ids(request, {by.id: by.name})
    )
