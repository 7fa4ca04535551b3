"""A large roll taken over by many short acts: written ahead, in force all at once, mended afterwards.

Until all of it is written nobody is on the new roll. A process that dies in between is followed by another: what is
written already is found again.
"""

from __future__ import annotations

import secrets
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from datetime import datetime, timedelta
from typing import TypeVar

from sqlalchemy import func, select

from micro_projects.community.people.models import Person, PersonSecret, RollEntry
from micro_projects.community.people.roll import clues, renewal_actions, sealing, seen
from micro_projects.community.people.roll.comparing import Renewal
from micro_projects.community.people.roll.models import RollImport
from micro_projects.community.people.roll.rules import TAKEN_OVER, UNDER_WAY
from micro_projects.community.people.roll.sealing import Ahead, Ready
from micro_projects.community.places.models import Place
from micro_projects.compat.keywords import renamed
from micro_projects.db import bulk
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.web.transactions import begin_write

AT_ONCE = 1000
"""So many changes are done in one act; more by a chain of acts."""
LOT = 100
"""So many people are written in one act of the chain."""
ALONE = timedelta(minutes=3)
"""A process that wrote nothing for so long has died."""
WAITING, LEFT = "正在导入 ", "没有导入"  # zh only
"""Why an entry is not in force: with the import's code · for good."""

T = TypeVar("T")


def is_large(found: Renewal) -> bool:
    """Whether everybody else would wait for it, were it done in one act."""
    said = found.comparison
    return len(said.new) + len(said.gone) + len(said.changed) + len(said.older) > AT_ONCE


def begin(by: Actor, place: Place, now: datetime, **agreed: object) -> RollImport:
    """Note that a large roll is being taken over; one at a time in a community."""
    require(under_way(place.id) is None, UNDER_WAY)
    one = RollImport(
        code=secrets.token_urlsafe(9),
        place_id=place.id,
        person_id=by.person_id,
        began_at=now,
        seen_at=now,
        **agreed,
    )
    db.session.add(one)
    db.session.flush()
    return one


def under_way(place_id: int) -> RollImport | None:
    """What is being taken over in a community now."""
    query = select(RollImport).where(RollImport.place_id == place_id, RollImport.ended_at.is_(None))
    return db.session.scalars(query).first()


def named(place_id: int, code: str) -> RollImport | None:
    """An import by its code."""
    return db.session.scalar(
        select(RollImport).where(RollImport.place_id == place_id, RollImport.code == code)
    )


@renamed(tell="report")
class Chain:
    """The acts of one import, done by one process."""

    def __init__(
        self,
        by: Actor,
        place: Place,
        key: int | None = None,
        report: Callable[[int, int], None] | None = None,
    ) -> None:
        self.by, self.place, self.key = by, place, key
        self.worker = secrets.token_hex(8)
        self.report = report or (lambda done, of: None)

    @contextmanager
    def _act(self) -> Iterator[tuple[RollImport, datetime]]:
        """One short act; refused when another process carries the import on."""
        with begin_write() as now:
            if self.key is None:
                self.key = begin(self.by, self.place, now, worker=self.worker).id
            one = db.session.get_one(RollImport, self.key)
            require(one.worker == self.worker and one.ended_at is None, TAKEN_OVER)
            one.seen_at = now
            yield one, now

    def take(self) -> bool:
        """Carry an import on; False when another process does."""
        with begin_write() as now:
            one = db.session.get_one(RollImport, self.key)
            free = one.ended_at is None and (not one.worker or one.seen_at < now - ALONE)
            if free:
                one.worker, one.seen_at = self.worker, now
        return free

    def write_ahead(self, found: Renewal, *, leave: bool, arrivals: bool) -> Ready:
        """Write everybody who is new, unseen; those who are written already are left as they are."""
        every = sealing.coming(found, arrivals)
        with self._act() as (one, _now):
            if one.first_entry is None:
                one.first_entry = (db.session.scalar(select(func.max(RollEntry.id))) or 0) + 1
            one.people = len(every)
            ahead = Ahead(WAITING + one.code, one.first_entry)
        there = self._written(ahead)
        missing = [one for one in every if one.person_id not in there]
        self._leave_out({*there} - {one.person_id for one in every}, ahead)
        done, looked_at = len(every) - len(missing), LOT
        for lot in _lots(missing):
            ready = [sealing.newcomer(one) for one in lot]
            done += len(lot)
            with self._act() as (one, now):
                renewal_actions.put_on(self.by, self.place.id, ready, now, ahead.mark)
                one.written = done
            self.report(done, len(every))
            if done >= looked_at * 4:
                bulk.grown(Person, PersonSecret, RollEntry)
                looked_at = done
        last = seen.get_last_audit_id()
        if seen.same(found.seen):  # the last act need not read the journal's row of each newcomer
            found = replace(found, seen=last)
        light = [sealing.Newcomer(one.line, "", one.person_id, one.leaves) for one in every]
        return Ready(found, light, (), leave, ahead)

    def _written(self, ahead: Ahead) -> set[int | None]:
        query = select(RollEntry.person_id).where(
            RollEntry.place_id == self.place.id,
            RollEntry.id >= ahead.first_entry,
            RollEntry.removed_reason == ahead.mark,
        )
        return set(db.session.scalars(query))

    def _leave_out(self, persons: set[int | None], ahead: Ahead) -> None:
        """Somebody put them on a roll meanwhile."""
        for lot in _lots([*persons]):
            with self._act():
                waiting = RollEntry.person_id.in_(lot) & (RollEntry.removed_reason == ahead.mark)
                for entry in db.session.scalars(select(RollEntry).where(waiting)):
                    entry.removed_reason = LEFT

    def switched(self) -> None:
        """Within the act by which they came in force."""
        one = db.session.get_one(RollImport, self.key)
        require(one.worker == self.worker and one.ended_at is None, TAKEN_OVER)
        db.session.flush()
        one.in_force = seen.get_last_audit_id()

    def follow(self, found: Renewal) -> None:
        """What changed of everybody else, but for what was mended by hand since; then the import is done."""
        bulk.grown(RollEntry)
        for lot in _lots(clues.left_behind()):
            with self._act():
                clues.forget(lot)
        since = db.session.get_one(RollImport, self.key).in_force or found.seen
        for changed in _lots([*found.comparison.changed, *found.comparison.older]):
            mended = sealing.mended(found, changed)
            with self._act() as (_one, now):
                by_hand = seen.mended(since)
                left = [one for one in mended if one.changed.was.entry_id not in by_hand]
                renewal_actions.mend(self.by, found.place.id, left, now)
                db.session.flush()
                since = seen.get_last_audit_id()
        self.end()

    def end(self, why: str = "") -> None:
        """It is done, or ended with the code of a refusal; nothing of it is seen then."""
        if self.key is not None:
            with begin_write() as now:
                one = db.session.get_one(RollImport, self.key)
                if one.worker == self.worker and one.ended_at is None:
                    one.ended_at, one.why = now, why


def _lots(every: Sequence[T]) -> Iterator[Sequence[T]]:
    return (every[start : start + LOT] for start in range(0, len(every), LOT))
