"""Grant, issue and revoke tokens."""

from __future__ import annotations

import secrets
from collections.abc import Sequence
from datetime import datetime

from sqlalchemy import delete, select

from micro_projects.api.models import ApiToken
from micro_projects.api.tokens import queries, rules
from micro_projects.community.audit_trail.actions import write_audit_entry
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.web.access import permit
from micro_projects.web.idempotency import FORGOTTEN


def authorize_app(
    by: Actor, epoch: int, app: str, scopes: Sequence[str], challenge: str, now: datetime
) -> str:
    """Record a consent given in a session of version `epoch`, and return the authorization code."""
    permit(by, "api.authorize", 0, "")
    expired = select(ApiToken.id).where(ApiToken.expires_at <= now).limit(FORGOTTEN)
    db.session.execute(delete(ApiToken).where(ApiToken.id.in_(expired)))
    code = secrets.token_urlsafe(32)
    row = ApiToken(
        secret_hash=rules.hash_secret(code),
        challenge=challenge,
        person_id=by.id,
        epoch=epoch,
        app=app,
        scope=" ".join(scopes),
        expires_at=now + rules.CODE_LIFETIME,
    )
    db.session.add(row)
    write_audit_entry(by, "api.authorize", None, now, app=app, scope=row.scope)
    return code


def exchange_code(app: str, code: str, verifier: str, now: datetime) -> tuple[str, str] | None:
    """Use up an authorization code and return (token, scope); None if code, app and verifier do not match."""
    row = queries.find_by_secret(code, now)
    if row is None or (row.app, row.challenge) != (app, rules.derive_challenge(verifier)):
        return None
    token = secrets.token_urlsafe(32)
    row.secret_hash = rules.hash_secret(token)
    row.challenge = ""
    row.expires_at = now + rules.TOKEN_LIFETIME
    return token, row.scope


def revoke_tokens(by: Actor, now: datetime, *, app: str = "", token_id: int = 0) -> None:
    """Revoke one of the actor's own tokens, or all those of an app."""
    permit(by, "api.revoke", 0, "")
    for row in queries.list_tokens(by.id, now):
        if row.app == app or row.id == token_id:
            db.session.delete(row)
            write_audit_entry(by, "api.revoke", None, now, app=row.app)
