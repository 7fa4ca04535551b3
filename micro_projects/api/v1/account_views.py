"""Tokens, the resident behind one, and what they follow."""

from __future__ import annotations

from typing import Any

from flask import abort
from flask.typing import ResponseReturnValue
from flask_login import current_user
from marshmallow import EXCLUDE, Schema, fields
from marshmallow.validate import Length

from micro_projects.api.authentication import get_bearer_token, has_scope, require_token
from micro_projects.api.blueprint import v1
from micro_projects.api.errors import BAD_GRANT, NO_TOKEN, build_oauth_error
from micro_projects.api.idempotency import write_once
from micro_projects.api.tokens import actions, rules
from micro_projects.api.tokens.queries import find_by_secret, get_apps
from micro_projects.api.v1 import own_queries, queries
from micro_projects.api.v1.paging import PageQuery, build_page, define_page
from micro_projects.api.v1.schemas import (
    Body,
    Choice,
    Code,
    Flag,
    Reference,
    SiteUrl,
    describe,
    describe_optional,
)
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.inbox.queries import followed_subject
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.security_notes import get_security_notes
from micro_projects.web.transactions import begin_write

_FOLLOWED_KINDS = ("proposal", "project", "batch", "session", "round")


class _OAuthForm(Schema):
    class Meta:
        """OAuth requires unknown parameters to be ignored."""

        unknown = EXCLUDE


class Revocation(_OAuthForm):
    """A request to revoke a token (RFC 7009)."""

    token = fields.String(**describe("By default, the bearer token."))
    token_type_hint = fields.String(**describe("Ignored."))
    client_id = fields.String()


class TokenRequest(_OAuthForm):
    """An OAuth 2.0 token request."""

    grant_type = Choice(["authorization_code"], required=True)
    client_id = fields.String(required=True, validate=Length(min=1))
    code = fields.String(required=True, validate=Length(min=1))
    code_verifier = fields.String(required=True, validate=Length(43, 128))
    redirect_uri = fields.String()


class Token(Schema):
    """An access token."""

    access_token = fields.String()
    token_type = fields.String(dump_default="Bearer")
    expires_in = fields.Integer(**describe("Seconds."))
    scope = fields.String(**describe("What the resident granted, which may be less than was asked."))


class Me(Schema):
    """The resident behind a token."""

    id = fields.String(
        **describe_optional("Stable, and different for each app. Only with the records scope.")
    )
    name = fields.String(**describe("The public name, usually masked."))
    community = fields.String(allow_none=True, **describe("Null if the person is on no roll."))
    scopes = fields.List(fields.String())
    token_expires_at = fields.DateTime()


class Followed(Reference):
    """A record that the resident follows. A project stands for its proposal too."""

    kind = Choice(_FOLLOWED_KINDS)
    url = SiteUrl()


class Follow(Body):
    """Whether to be notified about a record."""

    kind = Choice(_FOLLOWED_KINDS, required=True)
    code = Code(required=True)
    following = Flag(load_default=True)


@v1.post("/token")
@allow("api.exchange_code")
@v1.arguments(TokenRequest, location="form")
@v1.response(200, Token)
def issue_token(body: dict[str, Any]) -> ResponseReturnValue:
    """Exchange an authorization code for an access token."""
    app = body["client_id"]
    issued = None
    _require_registered(app)
    # Look first, so that a guessed code never takes the write lock.
    if body.get("redirect_uri") in (None, "", get_apps().get(app)) and find_by_secret(body["code"], now()):
        with begin_write() as at:
            issued = actions.exchange_code(app, body["code"], body["code_verifier"], at)
    if issued is None:
        return build_oauth_error(BAD_GRANT.code, "The code is wrong, used or expired.", BAD_GRANT)
    token, scope = issued
    return {"access_token": token, "scope": scope, "expires_in": rules.TOKEN_LIFETIME.total_seconds()}


@v1.post("/token/revoke")
@allow("api.surrender_token")
@v1.arguments(Revocation, location="form", required=False)
@v1.response(204, description="The bearer token is revoked.")
@v1.alt_response(200, description="The token in the form is revoked, or was not valid.", success=True)
def revoke_token(body: dict[str, Any] | None = None) -> ResponseReturnValue | None:
    """Sign out: revoke the token in the form or, without one, the bearer token."""
    secret = (body or {}).get("token")
    app = (body or {}).get("client_id")
    if not (secret or get_bearer_token()):
        return build_oauth_error("invalid_request", "Send the token as application/x-www-form-urlencoded.")
    require(secret or current_user.is_authenticated, NO_TOKEN)
    if app:
        _require_registered(app)
    if token := find_by_secret(secret or get_bearer_token(), now()):
        if app and app != token.app:
            return build_oauth_error("invalid_grant", "The token was issued to another app.")
        owner = Actor(token.person_id, "")
        token_id = token.id
        get_security_notes().account = owner.id
        with begin_write() as at:
            actions.revoke_tokens(owner, at, token_id=token_id)
    return ({}, 200) if secret else None


def _require_registered(app: str) -> None:
    if app not in get_apps():
        abort(build_oauth_error("invalid_client", "The app is not registered."))


@v1.get("/me")
@allow("api.use")
@require_token("profile")
@v1.response(200, Me)
def get_me() -> dict[str, Any]:
    """Get the resident's public name and community."""
    actor = get_actor()
    identity = {"id": own_queries.derive_app_id(actor.id, current_user.app)} if has_scope("records") else {}
    return {
        **identity,
        "name": actor.name,
        "community": actor.rolls[0].path.split("/")[-2] if actor.rolls else None,
        "scopes": current_user.scopes,
        "token_expires_at": current_user.expires_at,
    }


@v1.get("/me/follows")
@allow("api.use")
@require_token("records")
@v1.arguments(PageQuery, location="query")
@v1.response(200, define_page(Followed))
def list_my_follows(query: dict[str, Any]) -> dict[str, Any]:
    """List what the resident follows, newest record first."""
    return build_page(own_queries.list_follows(get_actor().id, query), query)


@v1.post("/me/follows")
@allow("letters.follow")
@require_token("follow")
@v1.arguments(Follow)
@v1.response(204)
def set_following(body: dict[str, Any]) -> None:
    """Follow a record, or stop following it."""
    subject = _get_public_subject(body["kind"], body["code"])
    change = inbox.follow if body["following"] else inbox.unfollow
    write_once(lambda at: change(get_actor(), subject, at))


def _get_public_subject(kind: str, code: str) -> SubjectRow:
    """Return a record that can be followed. Raises `Refused` (404) if there is none."""
    if kind == "proposal":
        return queries.get_public_proposal(code).subject
    return queries.get_batch(code).subject if kind == "batch" else followed_subject(kind, code)
