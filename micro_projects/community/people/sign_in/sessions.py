"""The Flask-Login user, loaded with its roles and roll entry in one query per request."""

from __future__ import annotations

import time
from dataclasses import replace
from datetime import timedelta

from flask import current_app, g, has_request_context, redirect, request, session
from flask_login import UserMixin, current_user, login_user, logout_user
from werkzeug.wrappers import Response

from micro_projects.community.people import hookspecs, queries
from micro_projects.community.people.activation.queries import ties
from micro_projects.community.people.sign_in import (
    pending_sign_outs,
    phone_limits,
    phones,
    staff_limits,
    tokens,
)
from micro_projects.community.people.sign_in.resident_queries import was_recovered_after
from micro_projects.community.people.sign_in.token_models import SignInToken
from micro_projects.community.people.sign_in.two_step_rules import OFFICES, STAFF_ROLES, WORKING_DAY
from micro_projects.db.transactions import write_transaction
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.web import remembered_phone
from micro_projects.web.access import Limit
from micro_projects.web.context import now
from micro_projects.web.converters import parse_integer
from micro_projects.web.logout_marker import clear_session_and_redirect, end_turn
from micro_projects.web.secret_flash import clear_any_secret
from micro_projects.web.security_notes import get_security_notes
from micro_projects.web.transactions import WRITE_FAILURES, begin_write

POLICY_DUE = "policy_due"
"""Session key that makes pages ask the user to read and accept the privacy notice and terms."""
BORROWED_UNTIL = "borrowed_until"
"""Session key for the Unix time at which a password session on a phone that remembers other people ends."""
BORROWED_FOR = timedelta(hours=1)
_ONE_OFF_UNTIL = "one_off_until"
"""Session key for the Unix time at which a sign-in that no phone remembers ends."""
_LAST_USER = "last_user"
"""Session key for the id of whoever was signed in before the session was emptied for a sign-in's next step."""
_PHONE_USER = "phone_user"
"""Session key for the id of the remembered person whose forms and receipt the session holds."""
_RECHECKED_AFTER = timedelta(hours=1)
"""How long the session of a phone's only user lasts before it is checked whether others have joined them."""


class SignedIn(UserMixin):  # type: ignore[misc]
    """The Flask-Login user. Its id is ``person:epoch:two_steps:until:token``, and counts while the token does.

    Without a required two-step verification, or outside the allowed networks, staff roles are `resting` in `actor`;
    `full` always has all roles. Only a remembered resident has `until`, the Unix time at which their phone must be
    loaded again. A household's phone and a new role holder's have a `limit`.
    """

    limit: Limit | None = None

    def __init__(
        self, actor: Actor, epoch: int, two_steps: int | None, until: int | None = None, token: str = ""
    ) -> None:
        """Wrap `actor` as the Flask-Login user, suspending roles that need two-step verification until it is done.

        `epoch` is the person's session version; `two_steps` is the Unix time of that verification, or None.
        """
        self.full = actor
        self.epoch = epoch
        self.two_steps = two_steps
        self.until = until
        self.held_back = two_steps is None and _needs_two_step(actor)
        self.outside_networks = staff_limits.is_outside_networks(actor)
        is_suspended = self.held_back or self.outside_networks
        self.actor = _suspend_roles(actor, STAFF_ROLES) if is_suspended else actor
        self.id = f"{actor.person_id}:{epoch}:{two_steps or ''}:{until or ''}:{token}"


def _needs_two_step(actor: Actor) -> bool:
    return current_app.extensions["settings"].two_step and bool(actor.roles & STAFF_ROLES)


def _suspend_roles(actor: Actor, roles: frozenset[str]) -> Actor:
    """Return the actor with these roles moved to `resting`."""
    return replace(
        actor,
        holdings=tuple(holding for holding in actor.holdings if holding.role not in roles),
        resting=tuple(holding for holding in actor.holdings if holding.role in roles),
    )


def load(session_id: str) -> SignedIn | None:
    """Load the user for a Flask-Login id; None if it is malformed, ended or expired.

    A remembered resident's session is void while they hold a role; `resume_remembered` then limits the phone.
    """
    person_id, epoch, two_steps, until, token = _split_id(session_id)
    if parse_integer(person_id) is None or parse_integer(epoch) is None or _has_expired(until):
        return None
    if has_request_context() and _has_expired(str(session.get(BORROWED_UNTIL, ""))):
        return None
    if has_request_context() and not until and _is_one_off_over():
        return None
    if pending_sign_outs.contains(tokens.hash_token(token)):
        return None
    at = now()
    is_post = has_request_context() and request.method == "POST"
    actor = queries.signed_in(int(person_id), int(epoch), at, token=token, alone=is_post)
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
    return SignedIn(actor, int(epoch), verified_at, int(until or 0) or None, token)


def _split_id(session_id: str) -> list[str]:
    """Return the five parts of a `SignedIn` id; missing ones are empty."""
    return [*session_id.split(":"), "", "", "", ""][:5]


def _has_expired(until: str) -> bool:
    return bool(until) and now().timestamp() >= int(until)


def limit_to_working_day() -> None:
    """Make this session's sign-in end even if the browser, or a copy of its cookie, is never closed.

    Like a form's token, it follows the machine's clock: a demo or rehearsal that skips days signs nobody out.
    """
    session[_ONE_OFF_UNTIL] = int(time.time() + WORKING_DAY.total_seconds())


def _is_one_off_over() -> bool:
    return time.time() >= int(session.get(_ONE_OFF_UNTIL, 0))


def _read_last_user() -> str:
    """Return the id of whoever this session last signed in, even if that has expired; "" if nobody."""
    return _split_id(str(session.get("_user_id") or session.get(_PHONE_USER) or session.get(_LAST_USER, "")))[
        0
    ]


def reset_session_for(person_id: int) -> None:
    """Empty the session for a person. If it was somebody else's, that ends their turn."""
    if _read_last_user() not in ("", str(person_id)):
        end_turn()
    session.clear()


def resume_remembered() -> SignedIn | None:
    """Sign in the resident whom this phone remembers, if that sign-in is still valid, and renew it."""
    member = phones.load_phone().current
    if member is None:
        return None
    owner = _split_id(str(session.get("_user_id") or session.get(_PHONE_USER, member.person_id)))[0]
    if owner != str(member.person_id) or BORROWED_UNTIL in session:  # another session has ended here
        if request.method == "POST":
            return None
        end_turn()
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
    user = SignedIn(_suspend_roles(actor, actor.roles), member.epoch, None, until, member.token)
    if actor.holdings or (member.awaits_activation and ties([actor.id], now())[actor.id].roles):
        user.limit = phone_limits.NEW_ROLE
    elif phones.load_phone().is_shared:
        user.limit = phone_limits.widen(phone_limits.SHARED)
    elif member.awaits_activation:
        user.limit = phone_limits.widen(phone_limits.FORMER_ROLE)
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
    """Return `expired`, `role`, `recovered`, `moved`, `ended` or nothing; no cookie means no query."""
    cookie = remembered_phone.read_tokens()
    if cookie is None:
        return ""
    if cookie.has_expired(now()):
        return "expired"
    phone = phones.load_phone()
    if phone.last is None or phone.current:
        return "" if phone.current else "ended"
    return _explain_ending(phone.last.person_id, phone.last.epoch) if phone.last.is_ended else "moved"


def _explain_ending(person_id: int, epoch: int) -> str:
    if ties([person_id], now())[person_id].roles:
        return "role"
    return "recovered" if was_recovered_after(person_id, epoch) else "ended"


def enter_session(user: SignedIn) -> None:
    """Make `user` the current user, at most until the browser closes."""
    login_user(user)
    if user.full.roles & OFFICES:
        remembered_phone.mark_as_shared(keep_residents=True)


def renew_session(epoch: int, two_steps: int | None) -> None:
    """Keep the current user signed in here under a new token, after their credentials changed."""
    actor, until = current_user.full, current_user.until
    with begin_write() as at:
        end_browser_token()
        if until:
            phones.keep_only([])
        token = phones.add_member(actor.id, epoch) if until else tokens.issue_token(actor.id, epoch)
    if until:
        remembered_phone.store_tokens([token], at)
    enter_session(SignedIn(actor, epoch, two_steps, until, token))


def end_browser_token() -> None:
    """End the session's sign-in, even one that has timed out here, unless it is a phone's. Needs a transaction."""
    if token := _read_browser_token():
        tokens.end_tokens(SignInToken.token_hash == tokens.hash_token(token))


def _read_browser_token() -> str:
    *_, until, token = _split_id(str(session.get("_user_id", "")))
    return "" if until else token


def clear_session() -> None:
    """Empty the session for another person or flow. A phone still remembers its people."""
    if token := _read_browser_token():
        _end_sign_ins([tokens.hash_token(token)])
    last_user = _read_last_user()
    session.clear()
    if last_user:
        session[_LAST_USER] = last_user


def put_secrets_away(next_page: str) -> Response:
    """End the user's turn but not their sign-in, so that the phone can be put down."""
    phone_limits.open_objections([])
    phone_limits.end_setting_code()
    clear_any_secret()
    session.pop("csrf_token", None)  # Back can send a form again, and the answer would repeat its text
    end_turn()
    return redirect(next_page, 303)


def sign_out(next_page: str) -> Response:
    """End this browser's sign-in for every copy of its cookies. A phone that remembers the user forgets everybody."""
    token = _read_browser_token()
    keys = [tokens.hash_token(token)] if token else []
    if current_user.is_authenticated and current_user.until and phones.load_phone().key:
        keys += phones.load_phone().list_keys()
        remembered_phone.forget_user()
    logout_user()
    response = clear_session_and_redirect(next_page)  # first, so that the browser is left whatever fails
    if keys:
        _end_sign_ins(keys)
    return response


def _end_sign_ins(keys: list[bytes]) -> None:
    """End the sign-ins that `tokens.match_keys`, also while the database cannot be written."""
    try:
        with write_transaction(db.session()):  # it needs no time, so a jump of the clock must not stop it
            tokens.end_tokens(tokens.match_keys(keys))
    except WRITE_FAILURES:
        for key in keys:
            pending_sign_outs.add(key)


def read_unverified_user_id() -> tuple[int, str] | None:
    """Return the session cookie's unverified (person id, token), for fast paths that call `tokens.find_live` in
    their own transaction.

    Returns None for anonymous users and for sessions with two steps, an idle timeout or a borrowed phone, whose
    validity depends on more.
    """
    if staff_limits.ACTIVE_AT in session or BORROWED_UNTIL in session:
        return None
    person_id, _epoch, two_steps, until, token = _split_id(str(session.get("_user_id", "")))
    is_over = _has_expired(until) if until else _is_one_off_over()
    return None if not token or two_steps or is_over else (int(person_id), token)
