"""Queries for codes and tokens that are still valid."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from flask import current_app
from sqlalchemy import Select, select

from micro_projects.api.models import ApiToken
from micro_projects.api.tokens.rules import hash_secret
from micro_projects.community.people.models import Account
from micro_projects.extensions import db


def get_apps() -> dict[str, str]:
    """Return the redirect URI of each app that the operator has registered."""
    return dict(current_app.extensions["settings"].api_apps)


def _select_valid(now: datetime) -> Select[ApiToken]:
    """Select what has not expired, outlived the account's sessions or lost its app."""
    query = select(ApiToken).join(Account, Account.person_id == ApiToken.person_id)
    return query.where(
        ApiToken.expires_at > now, ApiToken.epoch == Account.epoch, ApiToken.app.in_(get_apps())
    )


def find_by_secret(secret: str, now: datetime) -> ApiToken | None:
    """Return the row of a code or token."""
    return db.session.scalar(_select_valid(now).where(ApiToken.secret_hash == hash_secret(secret)))


def list_tokens(person_id: int, now: datetime) -> Sequence[ApiToken]:
    """Return a person's codes and tokens."""
    return db.session.scalars(_select_valid(now).where(ApiToken.person_id == person_id)).all()
