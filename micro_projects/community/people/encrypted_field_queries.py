"""Look up encrypted personal fields by blind index, and decrypt them."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import cast

from flask import current_app
from sqlalchemy import Select, select

from micro_projects.community.people.models import PersonKey, PersonSecret
from micro_projects.community.people.vault import Vault
from micro_projects.db.query_cache import built_once
from micro_projects.extensions import db
from micro_projects.kernel.id_numbers import list_id_forms

_BATCH_SIZE = 30_000
"""People per query; SQLite allows 32,766 parameters and PostgreSQL 65,535."""


def vault() -> Vault:
    return cast(Vault, current_app.extensions["vault"])


def person_with(kind: str, value: str) -> int | None:
    """Look up a person id by the blind index of the field `kind` (phone, national_id)."""
    forms = list_id_forms(value) if kind == "national_id" else [value]
    indexes = [vault().index(kind, form) for form in forms]
    query = select(PersonSecret.person_id).where(
        PersonSecret.kind == kind, PersonSecret.blind_index.in_(indexes)
    )
    if len(indexes) > 1:
        query = query.order_by(PersonSecret.blind_index != indexes[0])
    return db.session.scalar(query.limit(1))


def secret(person_id: int, kind: str) -> str | None:
    """Decrypt one personal field; None if it is absent or erased. The caller audits the access."""
    row = db.session.execute(
        select(PersonSecret.ciphertext, PersonKey.wrapped)
        .join(PersonKey, PersonKey.person_id == PersonSecret.person_id)
        .where(PersonSecret.person_id == person_id, PersonSecret.kind == kind)
    ).first()
    if row is None or row[0] is None or row[1] is None:
        return None
    return vault().open(row[1], kind, row[0]) or None


def sealed_fields(person_ids: Sequence[int], kinds: Sequence[str]) -> Iterator[tuple[int, str, bytes, bytes]]:
    """Yield (person id, kind, ciphertext, wrapped key) for these people's unerased fields of `kinds`, in one query."""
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
    return db.session.scalar(*_select_has_two_step(person_id)) is not None


@built_once
def _select_has_two_step(person_id: int) -> Select[int]:
    return select(PersonSecret.id).where(PersonSecret.person_id == person_id, PersonSecret.kind == "two_step")


def key_of(person_id: int) -> bytes | None:
    """Return a person's wrapped data key, or None if it was destroyed."""
    row = db.session.get(PersonKey, person_id)
    return row.wrapped if row else None


def secrets(person_ids: Sequence[int], kind: str) -> dict[int, str]:
    """Decrypt the field `kind` by person id, omitting absent or erased ones. The caller audits the access."""
    query = (
        select(PersonSecret.person_id, PersonSecret.ciphertext, PersonKey.wrapped)
        .join(PersonKey, PersonKey.person_id == PersonSecret.person_id)
        .where(PersonSecret.kind == kind)
    )
    batches = (
        person_ids[start : start + _BATCH_SIZE] for start in range(0, len(person_ids) or 1, _BATCH_SIZE)
    )
    rows = [
        row for batch in batches for row in db.session.execute(query.where(PersonSecret.person_id.in_(batch)))
    ]
    return {
        person: value
        for person, sealed, wrapped in rows
        if sealed is not None and wrapped is not None and (value := vault().open(wrapped, kind, sealed))
    }
