"""What is sealed of people: found by its keyed hash, opened with their key."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import cast

from flask import current_app
from sqlalchemy import Select, select

from micro_projects.community.people.models import PersonKey, PersonSecret
from micro_projects.community.people.vault import Vault
from micro_projects.db.query_cache import built_once
from micro_projects.extensions import db

_AT_ONCE = 30_000
"""People in one statement: SQLite takes 32,766 values, PostgreSQL 65,535."""


def vault() -> Vault:
    """The process's vault."""
    return cast(Vault, current_app.extensions["vault"])


def person_with(kind: str, value: str) -> int | None:
    """The person whose secret field has this value (phone, national id), by blind index."""
    query = select(PersonSecret.person_id).where(
        PersonSecret.kind == kind, PersonSecret.blind_index == vault().index(kind, value)
    )
    return db.session.scalar(query.limit(1))


def secret(person_id: int, kind: str) -> str | None:
    """One secret field in clear. The caller journals why it was opened."""
    row = db.session.execute(
        select(PersonSecret.ciphertext, PersonKey.wrapped)
        .join(PersonKey, PersonKey.person_id == PersonSecret.person_id)
        .where(PersonSecret.person_id == person_id, PersonSecret.kind == kind)
    ).first()
    if row is None or row[0] is None or row[1] is None:
        return None
    return vault().open(row[1], kind, row[0])


def sealed_fields(person_ids: Sequence[int], kinds: Sequence[str]) -> Iterator[tuple[int, str, bytes, bytes]]:
    """Person, kind, ciphertext and wrapped key of each such field that is not erased: one statement."""
    for person_id, kind, sealed, wrapped in db.session.execute(*_select_sealed_fields(person_ids, kinds)):
        if sealed is not None and wrapped is not None:
            yield person_id, kind, sealed, wrapped


@built_once
def _select_sealed_fields(
    person_ids: Sequence[int], kinds: Sequence[str]
) -> Select[int, str, bytes | None, bytes | None]:
    return (
        select(PersonSecret.person_id, PersonSecret.kind, PersonSecret.ciphertext, PersonKey.wrapped)
        .join(PersonKey, PersonKey.person_id == PersonSecret.person_id)
        .where(PersonSecret.person_id.in_(person_ids), PersonSecret.kind.in_(kinds))
    )


def has_two_step(person_id: int) -> bool:
    """Whether the account asks for a code as well as the password."""
    return db.session.scalar(*_select_has_two_step(person_id)) is not None


@built_once
def _select_has_two_step(person_id: int) -> Select[int]:
    return select(PersonSecret.id).where(PersonSecret.person_id == person_id, PersonSecret.kind == "two_step")


def key_of(person_id: int) -> bytes | None:
    """A person's wrapped data key; none when it was destroyed."""
    row = db.session.get(PersonKey, person_id)
    return row.wrapped if row else None


def secrets(person_ids: Sequence[int], kind: str) -> dict[int, str]:
    """The same field of several people, one statement for each `_AT_ONCE`. The caller journals why they were opened."""
    query = (
        select(PersonSecret.person_id, PersonSecret.ciphertext, PersonKey.wrapped)
        .join(PersonKey, PersonKey.person_id == PersonSecret.person_id)
        .where(PersonSecret.kind == kind)
    )
    parts = (person_ids[start : start + _AT_ONCE] for start in range(0, len(person_ids) or 1, _AT_ONCE))
    rows = [
        row for some in parts for row in db.session.execute(query.where(PersonSecret.person_id.in_(some)))
    ]
    return {
        person: vault().open(wrapped, kind, sealed)
        for person, sealed, wrapped in rows
        if sealed is not None and wrapped is not None
    }
