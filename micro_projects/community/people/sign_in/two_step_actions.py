"""Enable, check and disable two-step verification.

The secret is sealed under a key that never leaves the server. Recovery codes are only hashed, so that they still work
after a restore on a new one.
"""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import ColumnElement, Delete, delete, func, select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import queries
from micro_projects.community.people.models import Account, PersonSecret
from micro_projects.community.people.server_keys import UNSEALED, ServerKey
from micro_projects.community.people.sign_in import two_step_rules
from micro_projects.db.transactions import write_transaction
from micro_projects.extensions import db
from micro_projects.kernel import base32
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.web.access import permit

# `PersonSecret` kinds: the TOTP secret, the last time step used, and the prefix of the numbered recovery codes.
SECRET = "two_step"
LAST = "two_step_last"
SPARE = "two_step_spare"
_KEY = "two-step-1"


def set_up(by: Actor, secret: str, typed: str, now: datetime, real: datetime | None = None) -> list[str]:
    """Enable two-step verification with `secret`, replacing any earlier one, and return new recovery codes.

    Raises `Refused` unless `typed` is the current code. All sessions end, since a password-only one could enrol
    another device. `real` is the real time if `now` is a demo's.
    """
    permit(by, "people.two_step", 0, "")
    step = two_step_rules.step_of(secret, typed, real or now) if two_step_rules.is_secret(secret) else None
    require(step is not None, two_step_rules.WRONG_CODE)
    db.session.get_one(Account, by.id).epoch += 1
    forget(by.id)
    recovery_codes = two_step_rules.spare_codes()
    sealed = ServerKey(_KEY).seal(_seal_for(by.id, SECRET, secret))
    db.session.add(PersonSecret(person_id=by.id, kind=SECRET, ciphertext=sealed))
    _store_step(by.id, step or 0)
    db.session.add_all(
        PersonSecret(person_id=by.id, kind=f"{SPARE}_{index}", blind_index=_hash_recovery_code(code))
        for index, code in enumerate(recovery_codes)
    )
    audit_trail.write_audit_entry(by, "people.two_step", None, now)
    return recovery_codes


def stop(by: Actor, now: datetime) -> None:
    """Disable the actor's two-step verification. The caller must check a code first."""
    permit(by, "people.two_step", 0, "")
    forget(by.id)
    audit_trail.write_audit_entry(by, "people.stop_two_step", None, now)


def consume_code(person_id: int, typed: str, now: datetime) -> bool:
    """Accept a TOTP or recovery code. Call this inside a write transaction, with the real time."""
    secret = _read_secret(person_id)
    step = two_step_rules.step_of(secret, typed, now) if secret else None
    if step is not None:
        if step <= int(queries.secret(person_id, LAST) or 0):
            return False
        db.session.execute(_build_secret_deletion(person_id, PersonSecret.kind == LAST))
        _store_step(person_id, step)
        return True
    code_hash = _hash_recovery_code(typed)
    codes = select(PersonSecret).where(
        PersonSecret.person_id == person_id, PersonSecret.kind.startswith(f"{SPARE}_")
    )
    for row in db.session.scalars(codes).all():
        # The short codes of earlier releases could be found from their hashes, which are therefore sealed.
        if code_hash in (row.blind_index, ServerKey(_KEY).open(row.ciphertext)):
            db.session.delete(row)
            return True
    return False


def is_app_lost(person_id: int) -> bool:
    """Return whether a person has two-step verification, but the server can no longer check their app's codes."""
    return queries.has_two_step(person_id) and not _read_secret(person_id)


def _read_secret(person_id: int) -> str | None:
    sealed = db.session.scalar(select(PersonSecret.ciphertext).filter_by(person_id=person_id, kind=SECRET))
    inner, key = ServerKey(_KEY).open(sealed), queries.key_of(person_id)
    return queries.vault().open(key, SECRET, inner) if inner and key else None


def seal_secrets() -> None:
    """Seal the secrets and recovery codes that an upgrade left unsealed."""
    query = select(PersonSecret).where(
        PersonSecret.kind.in_([SECRET, *(f"{SPARE}_{index}" for index in range(two_step_rules.SPARE))]),
        func.substr(PersonSecret.ciphertext, 1, 1) == UNSEALED,
    )
    if db.session.scalar(query.limit(1)):
        with write_transaction(db.session()):
            key = ServerKey(_KEY)
            for row in db.session.scalars(query).all():
                row.ciphertext = key.seal(key.open(row.ciphertext) or b"")


def forget(person_id: int) -> None:
    db.session.execute(_build_secret_deletion(person_id, PersonSecret.kind.startswith(SECRET)))


def _build_secret_deletion(person_id: int, condition: ColumnElement[bool]) -> Delete:
    return delete(PersonSecret).where(PersonSecret.person_id == person_id, condition)


def _seal_for(person_id: int, kind: str, value: str) -> bytes:
    key = queries.key_of(person_id)
    assert key is not None
    return queries.vault().seal(key, kind, value)


def _store_step(person_id: int, step: int) -> None:
    db.session.add(
        PersonSecret(person_id=person_id, kind=LAST, ciphertext=_seal_for(person_id, LAST, str(step)))
    )
    db.session.flush()


def _hash_recovery_code(code: str) -> bytes:
    return queries.vault().index(SPARE, base32.normalize_code(code))
