"""Enable, check and disable two-step verification. The TOTP secret is encrypted and recovery codes are hashed."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import ColumnElement, Delete, delete, select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import queries
from micro_projects.community.people.models import Account, PersonSecret
from micro_projects.community.people.sign_in import two_step_rules
from micro_projects.extensions import db
from micro_projects.kernel import base32
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.web.access import permit

# `PersonSecret` kinds: the TOTP secret, the last time step used, and the prefix of the numbered recovery codes.
SECRET = "two_step"
LAST = "two_step_last"
SPARE = "two_step_spare"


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
    _store_secret(by.id, SECRET, secret)
    _store_secret(by.id, LAST, str(step))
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
    """Return whether `typed` is a valid TOTP or recovery code, and consume it.

    Call inside a write transaction, with the real time.
    """
    secret = queries.secret(person_id, SECRET)
    step = two_step_rules.step_of(secret, typed, now) if secret else None
    if step is not None:
        if step <= int(queries.secret(person_id, LAST) or 0):
            return False
        db.session.execute(_build_secret_deletion(person_id, PersonSecret.kind == LAST))
        _store_secret(person_id, LAST, str(step))
        return True
    recovery_query = select(PersonSecret).where(
        PersonSecret.person_id == person_id,
        PersonSecret.kind.startswith(f"{SPARE}_"),
        PersonSecret.blind_index == _hash_recovery_code(typed),
    )
    row = db.session.scalar(recovery_query)
    if row is not None:
        db.session.delete(row)
    return row is not None


def forget(person_id: int) -> None:
    """Delete a person's TOTP secret and recovery codes."""
    db.session.execute(_build_secret_deletion(person_id, PersonSecret.kind.startswith(SECRET)))


def _build_secret_deletion(person_id: int, condition: ColumnElement[bool]) -> Delete:
    """Return a DELETE of the person's secrets that match `condition`."""
    return delete(PersonSecret).where(PersonSecret.person_id == person_id, condition)


def _store_secret(person_id: int, kind: str, value: str) -> None:
    """Store an encrypted field for the person, without a blind index."""
    key = queries.key_of(person_id)
    assert key is not None
    sealed = queries.vault().seal(key, kind, value)
    db.session.add(PersonSecret(person_id=person_id, kind=kind, ciphertext=sealed))
    db.session.flush()


def _hash_recovery_code(code: str) -> bytes:
    """Return the keyed hash of a recovery code."""
    return queries.vault().index(SPARE, base32.normalize_code(code))
