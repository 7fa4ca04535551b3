"""The password page shared by all ways of activating an account."""

from __future__ import annotations

from collections.abc import Callable

from flask import redirect, render_template, request, session, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.people import actions, queries, rules
from micro_projects.community.people.activation.forms import ChooseAccount, ChoosePassword
from micro_projects.community.people.models import Account
from micro_projects.community.people.sign_in import two_step_views
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused, require
from micro_projects.web.context import now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.security import same_site

NEXT = "after_activation"
"""Session key for the page that the user was on the way to."""


def handle_password_page(person_id: int, choose: Callable[[str, str], Account]) -> ResponseReturnValue:
    """Ask for a password, and for a login if the account is new.

    `choose(login, password_hash)` saves both and returns the account, which is then signed in.
    """
    account = db.session.get(Account, person_id)
    has_password = account is not None and bool(account.password_hash)
    form = ChoosePassword() if has_password else ChooseAccount(login=account.login if account else "")
    extra = []
    status = 200
    if form.is_submitted():
        try:
            require(form.validate(), rules.FORM_INCOMPLETE)
            require(rules.is_strong_password(form.password.data), rules.WEAK_PASSWORD)
            new_hash = actions.hash_password(form.password.data)
            next_page = same_site(session.get(NEXT), url_for("people.activated"))
            opened = choose("" if has_password else form.login.data or "", new_hash)
            if queries.has_two_step(person_id):
                return two_step_views.ask_code(opened, next_page)
            two_step_views.start_session(opened)
            return redirect(next_page, 303)
        except Refused as refused:
            extra = [] if form.errors else format_refusal_lines(refused)
            status = refused.refusal.status
    page = render_template(
        "community/people/activation/password.html",
        form=form,
        action=request.path,
        login=account.login if account and has_password else "",
        name=queries.names([person_id])[person_id],
        in_office=bool(queries.holdings(person_id, now())),
        extra=extra,
    )
    return page, status
