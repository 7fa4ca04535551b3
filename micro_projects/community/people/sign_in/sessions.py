"""The Flask-Login user, loaded with its roles and roll entry in one query per request."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

from flask import current_app, g, has_request_context, request, session
from flask_login import UserMixin, current_user, login_user

from micro_projects.community.people import hookspecs, queries
from micro_projects.community.people.activation.queries import ties
from micro_projects.community.people.sign_in import phone_limits, phones, staff_limits
from micro_projects.community.people.sign_in.resident_queries import was_recovered_after
from micro_projects.community.people.sign_in.two_step_rules import OFFICES, WORKING_DAY
from micro_projects.kernel.actor import Actor
from micro_projects.web import remembered_phone
from micro_projects.web.access import Limit
from micro_projects.web.context import now
from micro_projects.web.converters import parse_integer
from micro_projects.web.security_notes import get_security_notes
from micro_projects.web.transactions import begin_write

POLICY_DUE = "policy_due"
"""Session key that makes pages ask the user to read and accept the privacy notice and terms."""
BORROWED_UNTIL = "borrowed_until"
"""Session key for the Unix time at which a password session on a phone that remembers other people ends."""
BORROWED_FOR = timedelta(hours=1)
_PHONE_USER = "phone_user"
"""Session key for the id of the remembered person whose forms and receipt the session holds."""
_RECHECKED_AFTER = timedelta(hours=1)
"""How long the session of a phone's only user lasts before the phone's token is checked again."""


class SignedIn(UserMixin):  # type: ignore[misc]
    """The Flask-Login user. Its id is ``person:epoch``, so that a password change invalidates older sessions.

    After two-step verification, its Unix time (`two_steps`) is appended. If verification is required but missing,
    the roles in `two_step_rules.OFFICES` are `resting` in `actor`, as are staff roles outside the allowed networks;
    `full` always has all roles. A remembered resident's id ends with the Unix time at which the phone's token must be
    checked again (`until`). A household's phone and a new role holder's have a `limit`.
    """

    limit: Limit | None = None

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

    A remembered resident's session is void while they hold a role; `resume_remembered` then limits the phone.
    """
    person_id, epoch, two_steps, until = _split_id(session_id)
    if parse_integer(person_id) is None or parse_integer(epoch) is None or _has_expired(until):
        return None
    if has_request_context() and _has_expired(str(session.get(BORROWED_UNTIL, ""))):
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
    """Sign in the resident whom this phone remembers, if that sign-in is still valid, and renew it."""
    member = phones.load_phone().current
    if member is None:
        return None
    owner = _split_id(str(session.get("_user_id") or session.get(_PHONE_USER, member.person_id)))[0]
    if owner != str(member.person_id) or BORROWED_UNTIL in session:  # another session has ended here
        if request.method == "POST":
            return None
        session.clear()
    is_new_session = _PHONE_USER not in session
    user = enter_phone_session(member)
    if user is None:
        return None
    phones.renew_cookie()
    if is_new_session and hookspecs.settle_policy(user.actor, "", now()):  # no sign-in form could tell them
        session[POLICY_DUE] = True
    return user


def enter_phone_session(member: phones.Member) -> SignedIn | None:
    """Make one of this phone's people the current user, without their roles.

    A limited user is not kept in the session, so that every request needs the phone's token and finds the limit.
    """
    actor = queries.signed_in(member.person_id, member.epoch, now())
    if actor is None:
        return None
    until = int((now() + _RECHECKED_AFTER).timestamp())
    user = SignedIn(_suspend_roles(actor, actor.roles), member.epoch, None, until)
    if actor.holdings or (member.awaits_activation and ties([actor.id], now())[actor.id].roles):
        user.limit = phone_limits.NEW_ROLE
    elif phones.load_phone().is_shared:
        user.limit = phone_limits.SHARED
    elif member.awaits_activation:
        user.limit = phone_limits.FORMER_ROLE
    if _PHONE_USER not in session:
        session[_PHONE_USER] = member.person_id
    if user.limit:
        user.actor = replace(user.actor, unread=0)  # the inbox stays closed
        if "_user_id" in session:
            del session["_user_id"]
    else:
        login_user(user)
    get_security_notes().account = actor.person_id
    return user


def explain_lost_sign_in() -> str:
    """Return why this phone's last user is not signed in: "expired", "role", "recovered", "moved", "ended" or "".

    Without the phone's cookie it costs no query.
    """
    if cookie := remembered_phone.read_tokens():
        phone = phones.load_phone()
        if cookie.has_expired(now()):
            return "expired"
        if phone.last is None or phone.current:
            return "" if phone.current else "ended"
        return _explain_ending(phone.last.person_id, phone.last.epoch) if phone.last.is_ended else "moved"
    person_id, epoch, _two_steps, until = _split_id(remembered_phone.read_remembered_user())
    if not person_id:
        return ""
    return "expired" if _has_expired(until) else _explain_ending(int(person_id), int(epoch))


def _explain_ending(person_id: int, epoch: int) -> str:
    if ties([person_id], now())[person_id].roles:
        return "role"
    return "recovered" if was_recovered_after(person_id, epoch) else "ended"


def exchange_old_cookie() -> None:
    """Replace a valid cookie of 1.4.0, which was signed with `SECRET_KEY`, by a token."""
    old_id = remembered_phone.read_remembered_user()
    person_id, epoch, _two_steps, until = _split_id(old_id)
    if not until or _has_expired(until) or not queries.signed_in(int(person_id), int(epoch), now()):
        return
    with begin_write() as at:
        # Copies of one cookie remain one phone.
        token = phones.issue_token(int(person_id), int(epoch), queries.vault().index("phone", old_id))
    remembered_phone.store_tokens([token], at)


def enter_session(user: SignedIn) -> None:
    """Make `user` the current user. If their sign-in has an expiry time, they alone get a new token on this phone."""
    login_user(user)
    if user.until:
        with begin_write() as at:
            phones.keep_only([])
            token = phones.issue_token(user.actor.id, user.epoch)
        remembered_phone.store_tokens([token], at)
    elif user.full.roles & OFFICES:
        remembered_phone.mark_as_shared(keep_residents=True)


def renew_session(epoch: int) -> None:
    """Keep the current user signed in here after their other sign-ins were ended."""
    enter_session(SignedIn(current_user.full, epoch, current_user.two_steps, current_user.until))


def read_unverified_user_id() -> tuple[int, int] | None:
    """Return the session cookie's unverified (person id, session version), for fast paths that verify them in their
    own transaction.

    Returns None for anonymous users and for sessions with two steps, an idle timeout or a borrowed phone, whose
    validity depends on more.
    """
    if staff_limits.ACTIVE_AT in session or BORROWED_UNTIL in session:
        return None
    person_id, epoch, two_steps, until = _split_id(str(session.get("_user_id", "")))
    if parse_integer(person_id) is None or parse_integer(epoch) is None or two_steps or _has_expired(until):
        return None
    return int(person_id), int(epoch)
