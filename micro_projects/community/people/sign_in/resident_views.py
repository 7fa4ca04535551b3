"""Residents who stay signed in: their first password, and ending their other sign-ins."""

from __future__ import annotations

from contextlib import suppress
from datetime import datetime

from flask import redirect, render_template, request, session, url_for
from flask.typing import ResponseReturnValue
from flask_login import current_user
from werkzeug.wrappers import Response

from micro_projects.community.people import actions, hookspecs, queries, rules
from micro_projects.community.people.activation.queries import ties
from micro_projects.community.people.blueprint import bp
from micro_projects.community.people.forms import FirstPassword
from micro_projects.community.people.models import Account
from micro_projects.community.people.sign_in import (
    phone_limits,
    phones,
    resident_actions,
    resident_rules,
    sessions,
    two_step_views,
)
from micro_projects.community.people.sign_in.resident_queries import has_no_password
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused, require, require_found
from micro_projects.web import remembered_phone
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, get_actor_or_none
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.logout_marker import clear_session_and_redirect
from micro_projects.web.security import same_site
from micro_projects.web.transactions import begin_write

_CHECKING = frozenset({"people.change_phone", "people.two_step"})
"""Pages that ask for the current password."""

bp.add_app_template_global(remembered_phone.is_shared, "is_shared_browser")
bp.add_app_template_global(phone_limits.may_set_code, "may_set_reading_code")
bp.add_app_template_global(sessions.explain_lost_sign_in)
bp.add_app_template_global(phones.list_people, "list_phone_people")


def sign_in_resident(account: Account, now: datetime, *, shown_policy: str = "", claimed: str = "") -> None:
    """Sign a confirmed resident in, in a fresh session, beside the others on this phone. Call it outside a transaction.

    `shown_policy` is the version of the privacy notice that they accepted when applying. A new role holder's phone
    is limited. Raises `Refused` for an account that is not in use, or unless `phones.has_room_for` them.
    """
    is_in_use = account.password_hash or ties([account.person_id], now)[account.person_id].roles
    require(account.closed_at is None and is_in_use, rules.NO_ACCOUNT)
    user = two_step_views.start_session(
        account, remember_from=now, shown_policy=shown_policy, claimed=claimed
    )
    if user.limit:  # a limited user becomes `current_user` only with the next request
        phone_limits.allow_setting_code(may_replace=True)


def remember_resident(account: Account, now: datetime, *, shown_policy: str = "", claimed: str = "") -> bool:
    """Add a confirmed resident to this phone.

    Return whether the phone had room. Call this outside a transaction, and redirect afterwards.
    """
    if not current_user.is_authenticated:
        with suppress(Refused):
            sign_in_resident(account, now, shown_policy=shown_policy, claimed=claimed)
            return True
        return False
    epoch = account.epoch
    if not current_user.limit:
        phone_limits.allow_setting_code(may_replace=False)
    with begin_write() as at:
        members = [member for member in phones.load_phone().members if member.person_id != account.person_id]
        is_by_phone = current_user.until and phones.load_phone().current in members
        actor = queries.signed_in(account.person_id, epoch, at)
        if not (actor and is_by_phone and phones.fits_beside(members, actor.id)):
            return False
        tokens = [*phones.keep_only(members, claimed), phones.add_member(actor.id, epoch, claimed)]
        actions.record_sign_in(actor, at)
        hookspecs.settle_policy(actor, shown_policy, at)
    remembered_phone.store_tokens(tokens, at)
    session.pop(two_step_views.SIGNED_IN_AT, None)
    sessions.resume_remembered()
    return True


@bp.post("/account/switch")
@allow("people.sign_in")
def switch_person() -> ResponseReturnValue:
    """Hand a household's phone to another of its people, leaving them nothing of the last one's session."""
    members = {str(member.person_id): member for member in phones.load_phone().members if member.token}
    member = require_found(members.get(request.form.get("person", "")), resident_rules.NOT_ON_PHONE)
    phones.make_current(member)
    sessions.clear_session()
    return clear_session_and_redirect(same_site(request.form.get("next"), url_for("front.home")))


@bp.app_template_global()
def get_phone_limit() -> str:
    return current_user.limit.refusal.code if current_user.is_authenticated and current_user.limit else ""


@bp.app_template_global()
def get_own_name() -> str:
    """Return the signed-in user's full name, for their own eyes."""
    return queries.secret(get_actor().id, "name") or get_actor().name


@bp.app_template_global()
def lacks_password() -> bool:
    """Return whether the signed-in user has no password, so that this phone is their only way in."""
    actor = get_actor_or_none()
    return actor is not None and not actor.bound_by and has_no_password(actor.id)


def ask_for_password(next_page: str, *, leaving: bool = True) -> Response | None:
    """Return a redirect to the password page if the signed-in user has no password, else None.

    With `leaving`, they are signed out there before going on to `next_page`. A limited phone sets no password, so it
    is only warned.
    """
    if get_phone_limit():
        return redirect(url_for("people.account", next=next_page, leaving=1), 303) if leaving else None
    if not lacks_password():
        return None
    return redirect(url_for("people.set_password", next=next_page, leaving=1 if leaving else None), 303)


@bp.before_request
def _ask_for_password_first() -> Response | None:
    """Ask for a password before a page that needs one."""
    if request.endpoint not in _CHECKING:
        return None
    return ask_for_password(request.full_path.rstrip("?"), leaving=False)


@bp.route("/account/password", methods=["GET", "POST"])
@allow("people.change_password")
def set_password() -> ResponseReturnValue:
    """Let a user without a password choose a login and a password."""
    account = db.session.get_one(Account, get_actor().id)
    next_page = same_site(request.args.get("next"), "")
    leaving = bool(request.args.get("leaving"))
    if request.method != "POST" and not lacks_password():
        return redirect(next_page or url_for("people.account"), 303)
    form = FirstPassword(login=_suggest_login(account))

    def render_page(refused: Refused | None) -> str:
        return render_template(
            "community/people/first_password.html",
            form=form,
            extra=format_refusal_lines(refused),
            next_page=next_page or None,
            leaving=leaving,
        )

    def go_on(saved: Account) -> ResponseReturnValue:
        """Sign out, or stay signed in under the new password."""
        if leaving:
            return sessions.sign_out(next_page or url_for("front.home"))
        sessions.renew_session(saved.epoch, current_user.two_steps)
        return next_page or url_for("people.account", changed="set")

    return handle_form(
        form,
        lambda at, new_hash: resident_actions.set_first_password(
            get_actor(), current_user.epoch, form.login.data, new_hash, at
        ),
        render_page,
        go_on,
        ahead=lambda: actions.hash_if_strong(form.password.data),
        within=begin_write,
    )


def _suggest_login(account: Account) -> str:
    """Return the user's name and door number if that can be a login: nobody remembers a random number."""
    entry = queries.entry_of(account.person_id)
    name = queries.secret(account.person_id, "name") or ""
    login = resident_rules.suggest_login(name, entry.household if entry else "")
    return account.login if resident_rules.looks_like_name(login) or queries.login_taken(login) else login


@bp.post("/account/sign-ins/end")
@allow("people.account")
def end_other_sign_ins() -> ResponseReturnValue:
    with begin_write() as at:
        account = resident_actions.end_own_sign_ins(get_actor(), current_user.epoch, at)
    sessions.renew_session(account.epoch, current_user.two_steps)
    return redirect(url_for("people.account", changed="ended"), 303)
