"""Import a large roll in many short transactions: stage new entries, activate them at once, then update the others.

Staged entries are invisible until all are written. If the process dies, another resumes from the staged entries.
"""

from __future__ import annotations

import secrets
from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import replace
from datetime import datetime, timedelta

from sqlalchemy import func, select

from micro_projects.community.people import queries
from micro_projects.community.people.models import Person, PersonSecret, RollEntry
from micro_projects.community.people.roll import (
    blind_index,
    change_detection,
    import_actions,
    import_encryption,
    resident_rules,
)
from micro_projects.community.people.roll.import_comparison import Renewal
from micro_projects.community.people.roll.import_encryption import (
    IncomingResident,
    PreparedImport,
    StagedEntries,
)
from micro_projects.community.people.roll.models import RollImport
from micro_projects.community.people.roll.rules import TAKEN_OVER, UNDER_WAY
from micro_projects.community.places.models import Place
from micro_projects.db import bulk
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.web.transactions import begin_write

AT_ONCE = 1000
"""Most changes applied in one transaction; larger imports are staged."""
LOT = 100
"""People written per transaction of a staged import."""
ALONE = timedelta(minutes=3)
"""Inactivity after which an import's process is presumed dead."""
WAITING = resident_rules.STAGED
LEFT = resident_rules.ABANDONED


def is_large(found: Renewal) -> bool:
    """Return whether a roll import has too many changes (over 1,000) for one transaction."""
    comparison = found.comparison
    return (
        len(comparison.new) + len(comparison.gone) + len(comparison.changed) + len(comparison.older) > AT_ONCE
    )


def begin(by: Actor, place: Place, now: datetime, **agreed: object) -> RollImport:
    """Create the import's progress record; `agreed` holds its further columns."""
    require(under_way(place.id) is None, UNDER_WAY)
    roll_import = RollImport(
        code=secrets.token_urlsafe(9),
        place_id=place.id,
        person_id=by.person_id,
        began_at=now,
        seen_at=now,
        **agreed,
    )
    db.session.add(roll_import)
    db.session.flush()
    return roll_import


def under_way(place_id: int) -> RollImport | None:
    query = select(RollImport).where(RollImport.place_id == place_id, RollImport.ended_at.is_(None))
    return db.session.scalars(query).first()


def find_import(place_id: int, code: str) -> RollImport | None:
    return db.session.scalar(
        select(RollImport).where(RollImport.place_id == place_id, RollImport.code == code)
    )


class BatchedImport:
    """Runs the transactions of one large import and holds this process's claim on it."""

    def __init__(
        self,
        by: Actor,
        place: Place,
        key: int | None = None,
        report: Callable[[int, int], None] | None = None,
    ) -> None:
        """Prepare a large import of a community's resident roll, run by `by` in many short transactions.

        `key` is the id of an existing import record, or None to create one. `report` receives (done, total).
        """
        self.by = by
        self.place = place
        self.key = key
        self.worker = secrets.token_hex(8)
        self.report = report or (lambda done, of: None)

    @contextmanager
    def _act(self) -> Iterator[tuple[RollImport, datetime]]:
        """Open a write transaction for one step of a large roll import and yield (import record, time), renewing
        this process's claim.

        Creates the record on first use. Raises `Refused` if the claim was lost.
        """
        with begin_write() as now:
            if self.key is None:
                self.key = begin(self.by, self.place, now, worker=self.worker).id
            roll_import = db.session.get_one(RollImport, self.key)
            require(roll_import.worker == self.worker and roll_import.ended_at is None, TAKEN_OVER)
            roll_import.seen_at = now
            yield roll_import, now

    def take(self) -> bool:
        """Claim the roll import for this process; return False if it has ended or another live process has it."""
        with begin_write() as now:
            roll_import = db.session.get_one(RollImport, self.key)
            is_claimable = roll_import.ended_at is None and (
                not roll_import.worker or roll_import.seen_at < now - ALONE
            )
            if is_claimable:
                roll_import.worker = self.worker
                roll_import.seen_at = now
        return is_claimable

    def write_ahead(self, found: Renewal, *, leave: bool, arrivals: bool) -> PreparedImport:
        """Insert missing new residents as inactive, in short transactions; return what activates them."""
        incoming = import_encryption.list_incoming(found, arrivals)
        with self._act() as (roll_import, _now):
            if roll_import.first_entry is None:
                roll_import.first_entry = (db.session.scalar(select(func.max(RollEntry.id))) or 0) + 1
            roll_import.people = len(incoming)
            staging = StagedEntries(WAITING + roll_import.code, roll_import.first_entry)
        staged_ids = self._written(staging)
        incoming = _recognise_staged(incoming, staged_ids)
        missing = [resident for resident in incoming if resident.person_id not in staged_ids]
        self._leave_out({*staged_ids} - {resident.person_id for resident in incoming}, staging)
        done = len(incoming) - len(missing)
        analyzed_count = LOT
        for batch in _split_into_batches(missing):
            encrypted = [import_encryption.newcomer(resident) for resident in batch]
            done += len(batch)
            with self._act() as (roll_import, now):
                import_actions.insert_entries(self.by, self.place.id, encrypted, now, staging.mark)
                roll_import.written = done
            self.report(done, len(incoming))
            if done >= analyzed_count * 4:
                bulk.refresh_statistics(Person, PersonSecret, RollEntry)
                analyzed_count = done
        last_audit_id = change_detection.get_last_audit_id()
        if change_detection.is_unchanged(
            found.seen
        ):  # spares the final transaction from scanning every newcomer's audit entry
            found = replace(found, seen=last_audit_id)
        stubs = [
            import_encryption.Newcomer(
                resident.line, "", resident.person_id, resident.leaves, restores=resident.restores
            )
            for resident in incoming
        ]
        return PreparedImport(found, stubs, (), leave, staging)

    def _written(self, ahead: StagedEntries) -> dict[int, str]:
        """Return, by person id, the flats of those whom this roll import has already inserted as inactive entries."""
        query = select(RollEntry.person_id, RollEntry.household).where(
            RollEntry.place_id == self.place.id,
            RollEntry.id >= ahead.first_entry,
            RollEntry.removed_reason == ahead.mark,
        )
        return {row.person_id: row.household for row in db.session.execute(query.order_by(RollEntry.id))}

    def _leave_out(self, persons: set[int], ahead: StagedEntries) -> None:
        """Abandon the inactive entries of `persons`, who were added to a roll in the meantime."""
        for batch in _split_into_batches([*persons]):
            with self._act():
                waiting = RollEntry.person_id.in_(batch) & (RollEntry.removed_reason == ahead.mark)
                for entry in db.session.scalars(select(RollEntry).where(waiting)):
                    entry.removed_reason = LEFT

    def switched(self) -> None:
        """Record that a large import's entries are now active.

        Call this in the transaction that activates the entries; it refuses if another process took over.
        """
        roll_import = db.session.get_one(RollImport, self.key)
        require(roll_import.worker == self.worker and roll_import.ended_at is None, TAKEN_OVER)
        db.session.flush()
        roll_import.in_force = change_detection.get_last_audit_id()

    def follow(self, found: Renewal) -> None:
        """Apply the changes to existing residents in batches, skipping those edited by hand since."""
        bulk.refresh_statistics(RollEntry)
        for batch in _split_into_batches(blind_index.left_behind()):
            with self._act():
                blind_index.forget(batch)
        since = db.session.get_one(RollImport, self.key).in_force or found.seen
        for changed in _split_into_batches([*found.comparison.changed, *found.comparison.older]):
            corrections = import_encryption.encrypt_corrections(found, changed)
            with self._act() as (_import, now):
                by_hand = change_detection.find_corrected_entries(since)
                remaining = [
                    correction for correction in corrections if correction.changed.was.entry_id not in by_hand
                ]
                import_actions.apply_corrections(self.by, found.place.id, remaining, now)
                db.session.flush()
                since = change_detection.get_last_audit_id()
        self.end()

    def end(self, why: str = "") -> None:
        """Mark the roll import as ended if this process holds it; `why` is the refusal code if it failed."""
        if self.key is not None:
            with begin_write() as now:
                roll_import = db.session.get_one(RollImport, self.key)
                if roll_import.worker == self.worker and roll_import.ended_at is None:
                    roll_import.ended_at = now
                    roll_import.why = why


def _recognise_staged(
    incoming: Sequence[IncomingResident], staged: Mapping[int, str]
) -> list[IncomingResident]:
    """Give the lines without an ID number the people who were staged for them, found by name and flat."""
    known = {resident.person_id for resident in incoming}
    names = queries.secrets([key for key in staged if key not in known], "name")
    unclaimed: defaultdict[tuple[str, str], list[int]] = defaultdict(list)
    for person_id, name in sorted(names.items()):
        unclaimed[name, staged[person_id]].append(person_id)

    def recognise(resident: IncomingResident) -> IncomingResident:
        found = unclaimed.get((resident.line.name, resident.line.household))
        is_unknown = resident.person_id is None and not resident.line.national_id
        return replace(resident, person_id=found.pop(0)) if found and is_unknown else resident

    return [recognise(resident) for resident in incoming]


def _split_into_batches[T](items: Sequence[T]) -> Iterator[Sequence[T]]:
    return (items[start : start + LOT] for start in range(0, len(items), LOT))
