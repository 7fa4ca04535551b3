"""Views for signing in and out, and the user's account page."""

from __future__ import annotations

from flask import current_app, redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_login import current_user

from micro_projects.community.people import actions, queries, rules
from micro_projects.community.people.blueprint import bp
from micro_projects.community.people.forms import ChangePassword, SignIn
from micro_projects.community.people.models import Account
from micro_projects.community.people.requests.join_queries import joins_by_link
from micro_projects.community.people.sign_in import phone_limits, sessions, two_step_views
from micro_projects.community.people.sign_in.phone_queries import list_accounts_by_phone
from micro_projects.community.people.sign_in.resident_views import (
    ask_for_password,
    get_phone_limit,
    lacks_password,
)
from micro_projects.community.places import queries as place_queries
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused, require
from micro_projects.tables.cell_types import compact, telephone
from micro_projects.web import remembered_phone
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.security import referring_path, same_site
from micro_projects.web.transactions import begin_write
from micro_projects.web.wechat_browser import is_wechat


@bp.get("/sign-in")
@allow("people.sign_in")
def sign_in() -> ResponseReturnValue:
    form = SignIn(next=request.args.get("next", ""))
    return _render_sign_in_page(form)


def _render_sign_in_page(form: SignIn) -> str:
    has_sso = bool(current_app.extensions["settings"].oidc_issuer)
    return render_template(
        "community/people/sign_in.html",
        form=form,
        has_sso=has_sso,
        needs_no_password=_is_likely_without_password(),
        next_page=same_site(form.next.data, url_for("front.home")),
    )


def _is_likely_without_password() -> bool:
    """Return whether to fold the password form away: for a phone that is signed in without one, and for a visitor
    from a group chat where everybody joins by the link.
    """
    if request.method == "POST" or request.args.get("password") or referring_path().startswith("/join"):
        return False
    if current_user.is_authenticated:
        return lacks_password() or current_user.limit in (phone_limits.SHARED, phone_limits.FORMER_ROLE)
    lost = sessions.explain_lost_sign_in()
    if lost == "role" or remembered_phone.is_shared() or not (lost or is_wechat()):
        return False
    communities = place_queries.communities()
    return bool(communities) and all(map(joins_by_link, communities))


@bp.post("/sign-in")
@allow("people.sign_in")
def sign_in_post() -> ResponseReturnValue:
    """Check the password, then sign in or ask for a two-step code.

    The slow password hash runs outside the write lock.
    """
    form = SignIn()
    if not form.validate():
        return _render_sign_in_page(form), 422
    try:
        account = _authenticate(form)
    except Refused as refused:
        form.password.errors = format_refusal_lines(refused)
        return _render_sign_in_page(form), refused.refusal.status
    if queries.has_two_step(account.person_id):
        return two_step_views.ask_code(account, form.next.data)
    return two_step_views.complete_sign_in(account, form.next.data)


def _authenticate(form: SignIn) -> Account:
    """Return the account for the login or phone number and the password. Raises `Refused` if wrong or rate-limited."""
    login = form.login.data
    by_login = queries.account(form.login.data)
    accounts = [by_login] if by_login else []
    if phone := telephone(compact(login)):
        accounts += [candidate for candidate in list_accounts_by_phone(phone) if candidate is not by_login]
        login = "".join(filter(str.isdigit, phone))  # all spellings share one rate limit
    matching = two_step_views.match_password(login, accounts, form.password.data)
    require(matching, rules.WRONG_SIGN_IN)
    require(len(matching) == 1 or matching[0] is by_login, rules.AMBIGUOUS_PHONE)
    return matching[0]


@bp.post("/sign-out")
@allow("people.sign_out")
def sign_out() -> ResponseReturnValue:
    """Expired sessions count too, as browsers are shared. A user without a password is asked for one."""
    next_page = same_site(request.form.get("next"), url_for("front.home"))
    question = None if request.form.get("anyway") else ask_for_password(next_page)
    return question or sessions.sign_out(next_page)


@bp.route("/account", methods=["GET", "POST"])
@allow("people.account")
def account() -> ResponseReturnValue:
    """Show the user's roles and roll entry, and the form to change the password.

    A limited phone is shown only its people and what it can do.
    """
    if get_phone_limit():
        require(request.method != "POST", current_user.limit.refusal)
        return render_template(
            "community/people/phone.html", next_page=same_site(request.args.get("next"), "")
        )
    form = ChangePassword()
    if form.validate_on_submit():
        own_account = db.session.get_one(Account, get_actor().id)
        if errors := two_step_views.list_password_errors(own_account, form.old.data):
            form.old.errors = errors
        elif not rules.is_strong_password(form.new.data):
            form.new.errors = format_refusal_lines(Refused(rules.WEAK_PASSWORD))
        else:
            new_hash = actions.hash_password(form.new.data)
            with begin_write() as at:
                actions.change_password(get_actor(), own_account, new_hash, at)
            sessions.renew_session(own_account.epoch, current_user.two_steps)
            return redirect(url_for("people.account", changed=1), 303)
    holdings = queries.holdings(get_actor().id, now())
    page = render_template(
        "community/people/account.html",
        form=form,
        login=db.session.get_one(Account, get_actor().id).login,
        holdings=holdings,
        roles=rules.ROLES,
        entry=queries.my_entry(get_actor().id),
        two_step=queries.has_two_step(get_actor().id),
        changed=request.args.get("changed"),
    )
    return page, 422 if form.errors else 200
