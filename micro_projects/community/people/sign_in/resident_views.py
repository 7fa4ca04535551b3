"""Residents who stay signed in: their first password, and ending their other sign-ins."""

from __future__ import annotations

from datetime import datetime

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_login import current_user
from werkzeug.wrappers import Response

from micro_projects.community.people import actions, queries, rules
from micro_projects.community.people.activation.queries import ties
from micro_projects.community.people.blueprint import bp
from micro_projects.community.people.forms import FirstPassword
from micro_projects.community.people.models import Account
from micro_projects.community.people.sign_in import resident_actions, resident_rules, sessions, two_step_views
from micro_projects.community.people.sign_in.resident_queries import has_no_password
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused, require
from micro_projects.web import remembered_phone
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, get_actor_or_none
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.logout_marker import sign_out_and_redirect
from micro_projects.web.security import same_site
from micro_projects.web.transactions import begin_write

_REPLACING = frozenset(
    f"people.{view}"
    for view in (
        *("sign_in", "sign_in_post", "sign_in_by_wechat", "sign_in_by_city"),
        *("request_sms_code", "activate"),
    )
)
"""Pages that sign somebody else in on this phone."""
_CHECKING = frozenset({"people.change_phone", "people.two_step"})
"""Pages that ask for the current password."""

bp.add_app_template_global(remembered_phone.is_shared, "is_shared_browser")
bp.add_app_template_global(sessions.explain_lost_sign_in)


def sign_in_resident(account: Account, now: datetime, *, shown_policy: str = "") -> None:
    """Sign a resident in on this phone for a year from `now`, in a fresh session. Call it outside a transaction.

    `shown_policy` is the version of the privacy notice that they accepted when applying. Raises `Refused` for a role
    holder or an account that is not in use.
    """
    require(account.closed_at is None and account.password_hash, rules.NO_ACCOUNT)
    require(not ties([account.person_id], now)[account.person_id].roles, resident_rules.HOLDS_ROLE)
    two_step_views.start_session(account, remember_from=now, shown_policy=shown_policy)


@bp.app_template_global()
def lacks_password() -> bool:
    """Return whether the signed-in user has no password, so that this phone is their only way in."""
    actor = get_actor_or_none()
    return actor is not None and not actor.bound_by and has_no_password(actor.id)


def ask_for_password(next_page: str, *, leaving: bool = True) -> Response | None:
    """Return a redirect to the password page if the signed-in user has no password, else None.

    With `leaving`, they are signed out there before going on to `next_page`.
    """
    if not lacks_password():
        return None
    return redirect(url_for("people.set_password", next=next_page, leaving=1 if leaving else None), 303)


@bp.before_request
def _ask_for_password_first() -> Response | None:
    """Ask for a password before a page that needs one, or that would lock the signed-in user out."""
    if request.endpoint not in _REPLACING | _CHECKING:
        return None
    return ask_for_password(request.full_path.rstrip("?"), leaving=request.endpoint in _REPLACING)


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
        """Render the form with its error, if any."""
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
            return sign_out_and_redirect(next_page or url_for("front.home"))
        sessions.renew_session(saved.epoch)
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
    """Sign the user out everywhere but here."""
    with begin_write() as at:
        account = resident_actions.end_own_sign_ins(get_actor(), current_user.epoch, at)
    sessions.renew_session(account.epoch)
    return redirect(url_for("people.account", changed="ended"), 303)
