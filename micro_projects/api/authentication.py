"""Bearer authentication. The API never reads the session cookie, and pages never accept a token."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from typing import Any, cast

from flask import Flask, Request, Response, current_app, request
from flask.sessions import SecureCookieSession, SecureCookieSessionInterface, SessionMixin
from flask_login import current_user

from micro_projects.api.blueprint import PREFIX, v1
from micro_projects.api.errors import NO_SCOPE, NO_TOKEN
from micro_projects.api.models import ApiToken
from micro_projects.api.tokens import queries
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.sign_in.sessions import SignedIn
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.web.context import get_actor, now
from micro_projects.web.security_notes import get_security_notes


def is_api_request(incoming: Request) -> bool:
    """Return whether the request is for the JSON API."""
    return incoming.path.startswith(f"{PREFIX}/")


class PageSessions(SecureCookieSessionInterface):
    """Cookie sessions everywhere but in the API, which therefore needs no CSRF token."""

    def open_session(self, app: Flask, request: Request) -> SecureCookieSession | None:
        """Give an API request an empty session."""
        return SecureCookieSession() if is_api_request(request) else super().open_session(app, request)

    def save_session(self, app: Flask, session: SessionMixin, response: Response) -> None:
        """Leave the browser's cookie alone after an API request."""
        if not is_api_request(request):
            super().save_session(app, session, response)


class TokenUser(SignedIn):
    """A resident acting through an app."""

    def __init__(self, actor: Actor, token: ApiToken) -> None:
        """Suspend every role: none grants anything, but what a role forbids still applies."""
        super().__init__(replace(actor, holdings=(), resting=actor.bound_by), token.epoch, None)
        self.token_id = token.id
        self.scopes = token.scope.split()
        self.expires_at = token.expires_at
        self.app = token.app


def get_bearer_token() -> str:
    """Return the request's bearer token, or ""."""
    credentials = request.authorization
    return (credentials.token or "") if credentials is not None and credentials.type == "bearer" else ""


def load_token_user(incoming: Request) -> TokenUser | None:
    """Return the user of an API request's token, if it is valid."""
    secret = get_bearer_token() if is_api_request(incoming) else ""
    token = queries.find_by_secret(secret, now()) if secret else None
    if token is None or token.challenge:
        return None
    actor = people_queries.signed_in(token.person_id, token.epoch, now())
    if actor is None:
        return None
    get_security_notes().account = actor.person_id
    return TokenUser(actor, token)


def has_scope(scope: str) -> bool:
    """Return whether the request's token has this scope."""
    return bool(current_user.is_authenticated and scope in current_user.scopes)


def get_private_reader() -> Actor | None:
    """Return the resident if the app may read their private records. Any other app reads as a visitor."""
    return get_actor() if has_scope("records") else None


def require_token[View: Callable[..., Any]](*scopes: str) -> Callable[[View], View]:
    """Declare that a view needs a token with one of `scopes`, or any token if none is given."""

    def decorate(view: View) -> View:
        """Record the scopes for `check_token` and for the OpenAPI document."""
        security = [{"resident": [scope]} for scope in scopes] or [{"resident": []}]
        documented: Any = v1.doc(security=security)(view)
        documented.token_scopes = scopes
        return cast(View, documented)

    return decorate


def check_token() -> None:
    """Refuse a missing or invalid token (401) or scope (403), before `allow` could redirect to the sign-in page."""
    scopes = getattr(current_app.view_functions[str(request.endpoint)], "token_scopes", None)
    if scopes is not None or (get_bearer_token() and request.method != "POST"):
        require(current_user.is_authenticated, NO_TOKEN)
    require(not scopes or any(map(has_scope, scopes)), NO_SCOPE)
