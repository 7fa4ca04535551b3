"""Views for single sign-on (OIDC)."""

from __future__ import annotations

import secrets

from flask import current_app, request, session, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.people.actions import hash_password
from micro_projects.community.people.blueprint import bp
from micro_projects.community.people.sign_in import oidc_client, sso_actions, two_step_views
from micro_projects.kernel.actor import Actor
from micro_projects.web.access import allow
from micro_projects.web.transactions import begin_write

NEXT = "after_city"
VOUCHED = Actor(None, "统一身份认证的人")  # zh only


@bp.get("/sign-in/city")
@allow("people.sign_in")
def sign_in_by_city() -> ResponseReturnValue:
    session[NEXT] = request.args.get("next", "")
    base: str = current_app.extensions["settings"].base_url
    return oidc_client.redirect_to_provider(base + url_for("people.back_from_city"))


@bp.get("/sign-in/city/back")
@allow("people.sign_in")
def back_from_city() -> ResponseReturnValue:
    """Handle the OIDC callback and sign the user in, asking for a two-step code if they have enabled it."""
    national_id = oidc_client.national_id()
    next_page = session.pop(NEXT, "")
    no_password = hash_password(secrets.token_urlsafe(32))
    with begin_write() as at:
        account = sso_actions.account_of(VOUCHED, national_id, no_password, at)
    return two_step_views.continue_sign_in(account, next_page)
