"""Tokens, the resident behind one, and what they follow."""

from __future__ import annotations

from typing import Any

from flask_login import current_user
from marshmallow import EXCLUDE, Schema, fields
from marshmallow.validate import Length

from micro_projects.api.authentication import require_token
from micro_projects.api.blueprint import v1
from micro_projects.api.errors import BAD_GRANT
from micro_projects.api.idempotency import write_once
from micro_projects.api.tokens import actions, rules
from micro_projects.api.tokens.queries import find_by_secret, get_apps
from micro_projects.api.v1 import queries
from micro_projects.api.v1.schemas import Choice, Code, Flag, describe
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.inbox.queries import followed_subject
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import build_problem
from micro_projects.web.transactions import begin_write


class TokenRequest(Schema):
    """An OAuth 2.0 token request."""

    class Meta:
        """OAuth requires unknown parameters to be ignored."""

        unknown = EXCLUDE

    grant_type = Choice(["authorization_code"], required=True)
    client_id = fields.String(required=True)
    code = fields.String(required=True)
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

    name = fields.String(**describe("The public name, usually masked."))
    community = fields.String(allow_none=True, **describe("Null if the person is on no roll."))
    scopes = fields.List(fields.String())
    token_expires_at = fields.DateTime()


class Follow(Schema):
    """Whether to be notified about a record."""

    kind = Choice(["proposal", "project", "batch", "session", "round"], required=True)
    code = Code(required=True)
    following = Flag(load_default=True)


@v1.post("/token")
@allow("api.exchange_code")
@v1.arguments(TokenRequest, location="form")
@v1.response(200, Token)
def issue_token(body: dict[str, Any]) -> Any:
    """Exchange an authorization code for an access token."""
    app, issued = body["client_id"], None
    # Look first, so that a guessed code never takes the write lock.
    if body.get("redirect_uri") in (None, get_apps().get(app)) and find_by_secret(body["code"], now()):
        with begin_write() as at:
            issued = actions.exchange_code(app, body["code"], body["code_verifier"], at)
    if issued is None:
        return build_problem(BAD_GRANT, error=BAD_GRANT.code)
    token, scope = issued
    return {"access_token": token, "scope": scope, "expires_in": rules.TOKEN_LIFETIME.total_seconds()}


@v1.post("/token/revoke")
@allow("api.revoke")
@require_token()
@v1.response(204)
def revoke_token() -> None:
    """Sign out: revoke the token that this request carries."""
    with begin_write() as at:
        actions.revoke_tokens(get_actor(), at, token_id=current_user.token_id)


@v1.get("/me")
@allow("api.use")
@require_token("profile")
@v1.response(200, Me)
def get_me() -> Any:
    """Get the resident's public name and community."""
    actor = get_actor()
    return {
        "name": actor.name,
        "community": actor.rolls[0].path.split("/")[-2] if actor.rolls else None,
        "scopes": current_user.scopes,
        "token_expires_at": current_user.expires_at,
    }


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
