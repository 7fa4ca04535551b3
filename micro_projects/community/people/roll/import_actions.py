"""Apply a prepared roll import in one transaction; all slow work is done beforehand.

For a large roll, `batched_import.py` stages the new residents and this transaction only activates them.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from datetime import datetime
from typing import Any, cast

from sqlalchemy import Table, bindparam, delete, update

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.community.people.activation import revocation
from micro_projects.community.people.models import Person, PersonKey, PersonSecret, RollEntry
from micro_projects.community.people.own_records import notify_of_removal
from micro_projects.community.people.protection_record import note_changes
from micro_projects.community.people.roll import (
    blind_index,
    change_detection,
    import_comparison,
    pending_removals,
    resident_rules,
)
from micro_projects.community.people.roll.comparison_rules import MOVED
from micro_projects.community.people.roll.growth import record_growth
from micro_projects.community.people.roll.import_encryption import (
    EncryptedCorrection,
    Newcomer,
    PreparedImport,
    StagedEntries,
)
from micro_projects.community.people.roll.restore_actions import reinstate_entry
from micro_projects.community.people.roll.rules import ROLL_MOVED
from micro_projects.community.people.vault import MASTER_VERSION
from micro_projects.db import bulk
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

NOT_IN_FILE = resident_rules.NOT_IN_FILE
MOVED_AWAY = resident_rules.MOVED_AWAY
CORRECTED = N_(
    "社区已导入新名册，您的姓名、证件号码或手机号有变动。请在“我的数据”中核对，如有误请立即联系社区。"
)
_PERSON = cast(Table, Person.__table__)
_ENTRY = cast(Table, RollEntry.__table__)
_BATCH_SIZE = 500
"""Ids per statement."""


def renew_roll(by: Actor, ready: PreparedImport, now: datetime) -> None:
    """Check permission and apply the import atomically, unless the roll changed since the comparison."""
    place = ready.renewal.place
    permit(by, "people.import_roll", place.id, place.path)
    renew(by, ready, now)


def renew(by: Actor, ready: PreparedImport, now: datetime) -> None:
    """Apply a prepared roll import without a permission check: remove, update and add residents, and audit it.
    Raises `Refused` if a roll changed since the comparison.

    The scheduler builds the search indexes later.
    """
    place = ready.renewal.place
    comparison = ready.renewal.comparison
    change_detection.require_same(ready.renewal.seen)
    gone = [resident.entry_id for resident in comparison.gone] if ready.leave else []
    leaving = [newcomer.leaves for newcomer in ready.newcomers if newcomer.leaves]
    _remove_entries(by, gone, NOT_IN_FILE, now)
    _remove_entries(by, leaving, MOVED_AWAY, now)
    if ready.ahead:
        _activate_staged_entries(place.id, ready.ahead, now)
    else:
        blind_index.forget([*gone, *leaving])
        apply_corrections(by, place.id, ready.mended, now)
        insert_entries(by, place.id, ready.newcomers, now)
    _restore_entries(by, place.id, ready.newcomers, now)
    counts = {"lines": len(ready.newcomers), "left": len(gone), "changed": len(comparison.changed)}
    audit_trail.write_audit_entry(by, "people.import_roll", None, now, place=place.id, **counts)
    db.session.flush()
    record_growth(place, by.person_id, "file", len(ready.newcomers), now)
    if ready.newcomers or gone:
        people_hookspecs.roll_created.emit(place, len(ready.newcomers), now)


def _remove_entries(by: Actor, entries: Sequence[int], reason: str, now: datetime) -> None:
    for ids in _split_into_batches(entries):
        removal = update(RollEntry).where(RollEntry.id.in_(ids), RollEntry.removed_at.is_(None))
        removal = removal.values(removed_at=now, removed_reason=reason)
        rows = sorted(
            db.session.execute(removal.returning(RollEntry.id, RollEntry.place_id, RollEntry.person_id))
        )
        _insert_audit_entries(
            by, "people.remove_from_roll", ((place, f'{{"entry":{id_}}}') for id_, place, _ in rows), now
        )
        for place_id in {row.place_id for row in rows}:
            person_ids = [row.person_id for row in rows if row.place_id == place_id]
            notify_of_removal(by, person_ids, place_id, build_message(reason), now)
            pending_removals.hold_removals(by, place_id, [row.id for row in rows if row.place_id == place_id])


def _restore_entries(by: Actor, place_id: int, newcomers: Sequence[Newcomer], now: datetime) -> None:
    """Restore the entries of the newcomers who were removed from this roll, at the flat that the file gives."""
    moves = {newcomer.restores: newcomer.line.household for newcomer in newcomers if newcomer.restores}
    pending_removals.hold_moves(by, place_id, moves)
    for newcomer in newcomers:
        if newcomer.restores:
            entry = db.session.get_one(RollEntry, newcomer.restores, populate_existing=True)
            entry.household = newcomer.line.household
            entry.grid_id = newcomer.line.grid_id or entry.grid_id
            entry.age_band = newcomer.line.age_band or entry.age_band
            reinstate_entry(by, entry, now)


def _activate_staged_entries(place_id: int, staging: StagedEntries, now: datetime) -> None:
    """Activate at once all the roll entries that a large import inserted as inactive."""
    waiting = update(RollEntry).where(
        RollEntry.place_id == place_id,
        RollEntry.id >= staging.first_entry,
        RollEntry.removed_reason == staging.mark,
    )
    db.session.execute(
        waiting.values(added_at=now, removed_at=None, removed_reason=None),
        execution_options={"synchronize_session": False, "unrecorded": True},
    )


def insert_entries(
    by: Actor, place_id: int, newcomers: Sequence[Newcomer], now: datetime, waiting: str = ""
) -> None:
    """Bulk-insert roll entries, creating new people as needed. A `waiting` mark stages them as inactive."""
    new = [newcomer for newcomer in newcomers if newcomer.person_id is None]
    numbers = [
        secret.index for newcomer in new for secret in newcomer.secrets if secret.kind == "national_id"
    ]
    require(not import_comparison.find_by_number_hashes([index for index in numbers if index]), ROLL_MOVED)
    persons = _insert_persons(by, new, now)
    at = bulk.encode_instant(now)
    _notify_of_correction(
        _replace_secrets(
            [(newcomer.person_id, newcomer) for newcomer in newcomers if newcomer.person_id is not None], now
        ),
        now,
    )
    staging_values = (at, waiting) if waiting else (None, None)
    bulk.insert_rows(
        RollEntry,
        "code place_id grid_id person_id household age_band sex added_at removed_at removed_reason",
        [
            (
                newcomer.code,
                place_id,
                newcomer.line.grid_id,
                newcomer.person_id or next(persons),
                newcomer.line.household,
                newcomer.line.age_band,
                newcomer.line.sex,
                at,
                *staging_values,
            )
            for newcomer in newcomers
            if not newcomer.restores
        ],
    )


def _insert_persons(by: Actor, newcomers: Sequence[Newcomer], now: datetime) -> Iterator[int]:
    """Bulk-insert new people with their keys and encrypted fields, and return their ids in order."""
    ids = bulk.reserve_ids(Person, len(newcomers))
    at = bulk.encode_instant(now)
    numbered = list(zip(ids, newcomers, strict=True))
    bulk.insert_rows(
        Person,
        "id token public_name created_at",
        [(id_, newcomer.token, newcomer.shown, at) for id_, newcomer in numbered],
    )
    bulk.insert_rows(
        PersonKey,
        "person_id master_version wrapped",
        [(id_, MASTER_VERSION, newcomer.wrapped) for id_, newcomer in numbered],
    )
    _insert_secrets((id_, newcomer) for id_, newcomer in numbered)
    _insert_audit_entries(by, "people.add_person", ((None, f'{{"person":{id_}}}') for id_ in ids), now)
    return iter(ids)


def _insert_secrets(records: Iterable[tuple[int, Newcomer | EncryptedCorrection]]) -> None:
    bulk.insert_rows(
        PersonSecret,
        "person_id kind ciphertext blind_index",
        [
            (id_, secret.kind, secret.ciphertext, secret.index)
            for id_, record in records
            for secret in record.secrets
        ],
    )


def _replace_secrets(
    records: Sequence[tuple[int, Newcomer | EncryptedCorrection]], now: datetime
) -> list[int]:
    """Replace people's encrypted fields.

    Also cancel codes sent to replaced phone numbers; return the ids whose number changed.
    """
    phones = {
        id_: secret.index for id_, record in records for secret in record.secrets if secret.kind == "phone"
    }
    changed_ids = revocation.before_new_phones(phones, now)
    for kind in sorted({secret.kind for _id, record in records for secret in record.secrets}):
        persons = [id_ for id_, record in records if any(secret.kind == kind for secret in record.secrets)]
        for ids in _split_into_batches(persons):
            deletion = delete(PersonSecret).where(PersonSecret.person_id.in_(ids), PersonSecret.kind == kind)
            db.session.execute(deletion)
    _insert_secrets(records)
    revocation.start_phone_wait(changed_ids, now)
    return changed_ids


def _notify_of_correction(person_ids: Sequence[int], now: datetime) -> None:
    if person_ids:
        people_hookspecs.notify_people.emit(person_ids, build_message(CORRECTED), "/account/data", now)


def apply_corrections(by: Actor, place_id: int, mended: Sequence[EncryptedCorrection], now: datetime) -> None:
    """Write the changed details of existing residents, audit them, and notify those who did more than move."""
    _replace_secrets([(correction.changed.was.person_id, correction) for correction in mended], now)
    _execute_many(
        update(_PERSON).where(_PERSON.c.id == bindparam("p")).values(public_name=bindparam("shown")),
        [
            {"p": correction.changed.was.person_id, "shown": correction.shown}
            for correction in mended
            if correction.shown
        ],
    )
    flats = [(correction.changed.was, correction.changed.now.line.household) for correction in mended]
    moves = {was.entry_id: flat for was, flat in flats if flat != was.household}
    pending_removals.hold_moves(by, place_id, moves)
    for ids in _split_into_batches(list(moves)):
        note_changes(RollEntry, RollEntry.id.in_(ids))
    db.session.flush()
    columns = ("household", "grid_id", "age_band", "sex")
    new_values: dict[str, Any] = {name: bindparam(f"new_{name}") for name in columns}
    _execute_many(
        update(_ENTRY).where(_ENTRY.c.id == bindparam("e")).values(has_clues=None, **new_values),
        [
            {"e": correction.changed.was.entry_id} | _build_update_parameters(correction, columns)
            for correction in mended
        ],
    )
    changes = [correction.changed for correction in mended if correction.changed.what]
    facts = (
        canonical.dump({"entry": change.was.entry_id, "what": list[Any](sorted(change.what))})
        for change in changes
    )
    _insert_audit_entries(
        by, "people.mend_resident", ((place_id, encoded.decode()) for encoded in facts), now
    )
    _notify_of_correction([change.was.person_id for change in changes if change.what != {MOVED}], now)


def _build_update_parameters(correction: EncryptedCorrection, names: Sequence[str]) -> dict[str, Any]:
    """Return the new values of a changed roll entry.

    A blank in the file keeps the existing value, except that a blank household is stored.
    """
    resident = correction.changed.was
    line = correction.changed.now.line
    values = {f"new_{name}": getattr(line, name) or getattr(resident, name) for name in names}
    return values | {"new_household": line.household}


def _insert_audit_entries(
    by: Actor, act: str, facts: Iterable[tuple[int | None, str]], now: datetime
) -> None:
    """Bulk-insert audit entries for `act`; `facts` are (area id, canonical JSON) pairs."""
    at = bulk.encode_instant(now)
    rows = [(at, by.person_id, act, *place_and_facts) for place_and_facts in facts]
    bulk.insert_rows(AuditEntry, "at person_id act place_id facts", rows)


def _execute_many(statement: Any, rows: Sequence[dict[str, Any]]) -> None:
    if rows:
        db.session.execute(statement, rows)


def _split_into_batches(ids: Sequence[int]) -> Iterable[Sequence[int]]:
    return (ids[start : start + _BATCH_SIZE] for start in range(0, len(ids), _BATCH_SIZE))
