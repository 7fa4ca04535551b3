"""Issue, check and end sign-in tokens. Writes run in the caller's transaction."""

from __future__ import annotations

import hashlib
import secrets
from collections.abc import Collection

from sqlalchemy import ColumnElement, Select, delete, select

from micro_projects.community.people.models import Account
from micro_projects.community.people.sign_in import pending_sign_outs
from micro_projects.community.people.sign_in.token_models import SignInToken
from micro_projects.db.query_cache import built_once
from micro_projects.extensions import db

IS_LIVE = (
    (SignInToken.person_id == Account.person_id)
    & (SignInToken.epoch == Account.epoch)
    & Account.closed_at.is_(None)
)


def hash_token(token: str) -> bytes:
    """Return what is stored of a token, so that a copy of the database signs nobody in."""
    return hashlib.sha256(token.encode()).digest()


def issue_token(person_id: int, epoch: int, phone: bytes | None = None, *, token: str = "") -> str:
    """Store and return a token, by default a random one: on a remembered `phone`, or else for one browser session."""
    token = token or secrets.token_urlsafe(32)
    db.session.add(SignInToken(token_hash=hash_token(token), phone=phone, person_id=person_id, epoch=epoch))
    return token


def find_live(tokens: Collection[str]) -> set[str]:
    """Return those of the tokens that still sign somebody in, in at most one query."""
    by_hash = {hash_token(token): token for token in tokens}
    hashes = db.session.scalars(*_select_live(list(by_hash))) if by_hash else ()
    return {by_hash[token_hash] for token_hash in hashes if not pending_sign_outs.contains(token_hash)}


@built_once
def _select_live(hashes: Collection[bytes]) -> Select[bytes]:
    return select(SignInToken.token_hash).join(Account, IS_LIVE).where(SignInToken.token_hash.in_(hashes))


def end_tokens(*conditions: ColumnElement[bool]) -> None:
    db.session.execute(delete(SignInToken).where(*conditions))


def match_keys(keys: Collection[bytes]) -> ColumnElement[bool]:
    """Match the sign-ins that have one of these as their token's hash or their phone's key."""
    return SignInToken.token_hash.in_(keys) | SignInToken.phone.in_(keys)


def delete_sign_ins(person_id: int) -> None:
    """End a person's sign-ins, and take them off every phone."""
    end_tokens(SignInToken.person_id == person_id)
