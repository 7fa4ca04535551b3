"""Run an API write once, however often the app or the reverse proxy sends it."""

from __future__ import annotations

import hmac
import json
import re
from collections.abc import Callable
from datetime import datetime

from flask import Response, after_this_request, request
from sqlalchemy import delete, select
from sqlalchemy.exc import IntegrityError

from micro_projects.api.authentication import get_bearer_token
from micro_projects.api.errors import KEY_REUSED, reject_fields
from micro_projects.api.models import ApiRequest
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require
from micro_projects.web.idempotency import FORGOTTEN, KEPT, SAME
from micro_projects.web.preview import guard_disclosures
from micro_projects.web.transactions import begin_write

HEADER = "Idempotency-Key"
_KEY_PATTERN = "^[!-~]{1,255}$"
KEY_PARAMETER = {
    "name": HEADER,
    "in": "header",
    "description": "A new random value for each action. A retry with the same value is not carried out again.",
    "schema": {"type": "string", "pattern": _KEY_PATTERN},
}


def get_key() -> str:
    """Return the request's idempotency key, or "" if it has none."""
    key = request.headers.get(HEADER)
    if key is not None and not re.fullmatch(_KEY_PATTERN, key):
        reject_fields({HEADER: ["Must be 1 to 255 visible ASCII characters."]})
    return key or ""


def hash_with_token(*parts: object) -> bytes:
    """Return a hash that only the holder of the request's token can reproduce."""
    return hmac.digest(get_bearer_token().encode(), json.dumps(parts, sort_keys=True).encode(), "sha256")


def write_once(
    action: Callable[[datetime], str | None],
    *,
    creates: bool = False,
    secret: bool = False,
    shared: bool = False,
) -> str:
    """Run `action` in a write transaction and return its result, or the stored result if this is a retry.

    With `creates`, an identical request within a few minutes is a retry even without a key. With `secret`, nothing
    derived from the body is stored. `shared` is passed to `begin_write`.
    """
    key = get_key()
    fingerprint = hash_with_token(request.path, None if secret else request.get_json(silent=True))
    key_hash = hash_with_token("key", key) if key else fingerprint
    try:
        with begin_write(shared=shared) as now, guard_disclosures():
            if not (key or creates):
                return action(now) or ""
            row = db.session.get(ApiRequest, key_hash)
            if row is not None and (key or now - row.at < SAME):
                return _replay_result(row, fingerprint)
            result = action(now) or ""
            row = row or ApiRequest(key_hash=key_hash, fingerprint=fingerprint)
            row.result = result
            row.at = now
            db.session.add(row)
            db.session.flush()
            if not shared:  # concurrent deletes could deadlock
                _delete_expired(now)
            return result
    except IntegrityError:
        # Shared transactions overlap on PostgreSQL, so the retry may have committed first.
        if not shared or (row := db.session.get(ApiRequest, key_hash)) is None:
            raise
        return _replay_result(row, fingerprint)


def _replay_result(row: ApiRequest, fingerprint: bytes) -> str:
    """Return an earlier request's result. Raises `Refused` if it was a different request."""
    require(row.fingerprint == fingerprint, KEY_REUSED)

    @after_this_request
    def mark_replayed(response: Response) -> Response:
        """Tell the app that nothing was written."""
        response.headers["Idempotency-Replayed"] = "true"
        return response

    return row.result


def _delete_expired(now: datetime) -> None:
    """Delete some old rows; few enough to keep the write lock short."""
    expired_keys = select(ApiRequest.key_hash).where(ApiRequest.at < now - KEPT).limit(FORGOTTEN)
    db.session.execute(delete(ApiRequest).where(ApiRequest.key_hash.in_(expired_keys)))
