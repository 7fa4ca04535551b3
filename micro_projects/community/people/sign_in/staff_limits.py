"""The operator's optional limits on staff sessions: an idle timeout and allowed networks."""

from __future__ import annotations

from flask import current_app, has_request_context, request, session

from micro_projects.community.people.sign_in.two_step_rules import STAFF_ROLES
from micro_projects.kernel.actor import Actor
from micro_projects.web.context import real_now
from micro_projects.web.security_notes import get_client_address

ACTIVE_AT = "active_at"
"""Session key for the Unix time of a staff member's last activity."""


def is_outside_networks(actor: Actor) -> bool:
    """Return whether the actor is staff and the request comes from outside STAFF_NETWORKS."""
    networks = current_app.extensions["settings"].staff_networks
    if not (networks and actor.roles & STAFF_ROLES and has_request_context()):
        return False
    address = get_client_address()
    return address is None or not any(address in network for network in networks)


def has_timed_out(actor: Actor) -> bool:
    """Return whether the actor's session was idle for too long, or began before the timeout applied to it."""
    seconds = _get_idle_seconds(actor)
    return 0 < seconds < real_now().timestamp() - int(session.get(ACTIVE_AT, 0))


def note_activity(actor: Actor) -> None:
    """Restart the idle timeout, unless a page is only updating itself in the background."""
    if _get_idle_seconds(actor) and (
        ACTIVE_AT not in session
        or request.method == "POST"
        or request.headers.get("Sec-Fetch-Mode", "navigate") == "navigate"
    ):
        session[ACTIVE_AT] = int(real_now().timestamp())


def _get_idle_seconds(actor: Actor) -> int:
    """Return the actor's idle timeout; 0 if there is none."""
    minutes: int = current_app.extensions["settings"].staff_idle_minutes
    return minutes * 60 if minutes and actor.roles & STAFF_ROLES and has_request_context() else 0
