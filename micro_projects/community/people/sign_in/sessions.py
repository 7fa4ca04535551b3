"""The Flask-Login user, loaded with its roles and roll entry in one query per request."""

from __future__ import annotations

from dataclasses import replace

from flask import current_app, g, has_request_context, request, session
from flask_login import UserMixin, current_user, login_user

from micro_projects.community.people import hookspecs, queries
from micro_projects.community.people.activation.queries import ties
from micro_projects.community.people.sign_in import staff_limits
from micro_projects.community.people.sign_in.resident_queries import was_recovered_after
from micro_projects.community.people.sign_in.two_step_rules import OFFICES, WORKING_DAY
from micro_projects.kernel.actor import Actor
from micro_projects.web import remembered_phone
from micro_projects.web.context import now
from micro_projects.web.converters import parse_integer
from micro_projects.web.security_notes import get_security_notes

POLICY_DUE = "policy_due"
"""Session key that makes pages ask the user to read and accept the privacy notice and terms."""


class SignedIn(UserMixin):  # type: ignore[misc]
    """The Flask-Login user. Its id is ``person:epoch``, so that a password change invalidates older sessions.

    After two-step verification, its Unix time (`two_steps`) is appended. If verification is required but missing,
    the roles in `two_step_rules.OFFICES` are `resting` in `actor`, as are staff roles outside the allowed networks;
    `full` always has all roles. A remembered resident's id ends with the Unix time at which it expires (`until`).
    """

    def __init__(self, actor: Actor, epoch: int, two_steps: int | None, until: int | None = None) -> None:
        """Wrap `actor` as the Flask-Login user, suspending roles that need two-step verification until it is done.

        `epoch` is the person's session version; `two_steps` is the Unix time of that verification, or None.
        """
        self.full = actor
        self.epoch = epoch
        self.two_steps = two_steps
        self.until = until
        self.held_back = two_steps is None and _needs_two_step(actor)
        self.outside_networks = staff_limits.is_outside_networks(actor)
        if self.outside_networks:
            self.actor = _suspend_roles(actor, staff_limits.STAFF_ROLES)
        else:
            self.actor = _suspend_roles(actor, OFFICES) if self.held_back else actor
        self.id = f"{actor.person_id}:{epoch}:{two_steps or ''}:{until or ''}".rstrip(":")


def _needs_two_step(actor: Actor) -> bool:
    """Return whether the actor's roles require two-step verification on this installation."""
    return current_app.extensions["settings"].two_step and bool(actor.roles & OFFICES)


def _suspend_roles(actor: Actor, roles: frozenset[str]) -> Actor:
    """Return the actor with these roles moved to `resting`."""
    return replace(
        actor,
        holdings=tuple(holding for holding in actor.holdings if holding.role not in roles),
        resting=tuple(holding for holding in actor.holdings if holding.role in roles),
    )


def load(session_id: str) -> SignedIn | None:
    """Load the user for a Flask-Login id; None if it is malformed, invalidated or expired.

    A remembered sign-in is void while its owner holds a role.
    """
    person_id, epoch, two_steps, until = _split_id(session_id)
    if parse_integer(person_id) is None or parse_integer(epoch) is None or _has_expired(until):
        return None
    at = now()
    is_post = has_request_context() and request.method == "POST"
    actor = queries.signed_in(int(person_id), int(epoch), at, alone=is_post)
    verified_at = int(two_steps or 0) or None
    if actor is None or (
        verified_at and _needs_two_step(actor) and at.timestamp() - verified_at > WORKING_DAY.total_seconds()
    ):
        return None
    if until and actor.holdings:
        return None
    if staff_limits.has_timed_out(actor):
        g.timed_out = True
        get_security_notes().reason = "idle_timeout"
        return None
    staff_limits.note_activity(actor)
    get_security_notes().account = actor.person_id
    return SignedIn(actor, int(epoch), verified_at, int(until or 0) or None)


def _split_id(session_id: str) -> list[str]:
    """Return the four parts of a `SignedIn` id; missing ones are empty."""
    return [*session_id.split(":"), "", "", ""][:4]


def _has_expired(until: str) -> bool:
    """Return whether a remembered sign-in has run out."""
    return bool(until) and now().timestamp() >= int(until)


def resume_remembered() -> SignedIn | None:
    """Start a session for the resident whom this phone remembers, if that sign-in is still valid."""
    user = load(remembered_phone.read_remembered_user())
    if user is not None:
        login_user(user)
        if hookspecs.settle_policy(user.actor, "", now()):  # they see no sign-in form that could tell them
            session[POLICY_DUE] = True
    return user


def explain_lost_sign_in() -> str:
    """Return why the resident whom this phone remembers is no longer signed in: "role", "recovered" or "".

    Without that cookie it costs no query.
    """
    remembered_id, epoch, _two_steps, until = _split_id(remembered_phone.read_remembered_user())
    if not remembered_id or _has_expired(until):
        return ""
    person_id = int(remembered_id)
    if ties([person_id], now())[person_id].roles:
        return "role"
    return "recovered" if was_recovered_after(person_id, int(epoch)) else ""


def enter_session(user: SignedIn) -> None:
    """Make `user` the current user, and the one whom this phone remembers if their sign-in has an expiry time."""
    login_user(user)
    if user.until:
        remembered_phone.remember_user(user.id)
    elif user.full.roles & OFFICES:
        remembered_phone.mark_as_shared()
    else:
        remembered_phone.forget_user()


def renew_session(epoch: int) -> None:
    """Keep the current user signed in here after their other sign-ins were ended."""
    enter_session(SignedIn(current_user.full, epoch, current_user.two_steps, current_user.until))


def read_unverified_user_id() -> tuple[int, int] | None:
    """Return the session cookie's unverified (person id, session version), for fast paths that verify them in their
    own transaction.

    Returns None for anonymous users and for sessions with two steps or an idle timeout, whose validity depends on
    their roles.
    """
    if staff_limits.ACTIVE_AT in session:
        return None
    person_id, epoch, two_steps, until = _split_id(str(session.get("_user_id", "")))
    if parse_integer(person_id) is None or parse_integer(epoch) is None or two_steps or _has_expired(until):
        return None
    return int(person_id), int(epoch)
