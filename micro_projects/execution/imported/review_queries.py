"""What an imported line still needs: a first person, the reviewer, its notice or the second person."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import date, datetime
from typing import NamedTuple

from sqlalchemy import (
    func,
    select,
)

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.community.people import office_queries
from micro_projects.community.people.models import RoleHolding, RollEntry
from micro_projects.community.people.rules import THEIRS_AFTER
from micro_projects.community.places.models import Place
from micro_projects.cycles.models import Cycle
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.execution.imported import rules
from micro_projects.execution.imported.models import ImportedProject
from micro_projects.extensions import db
from micro_projects.kernel.subject import SubjectLink
from micro_projects.web.formatting import ZONE


class Standing(NamedTuple):
    """An imported line with what its actions, its page and its next step all read."""

    row: ImportedProject
    joined_on: date
    open_cycle: Cycle | None
    grounds: list[str]
    has_first_person: bool
    notice: Notice | None
    is_released: bool

    @property
    def awaits(self) -> str:
        """``vouching``, ``review``, ``notice`` or ``confirmation``; empty if it waits for nothing."""
        is_this_year = self.open_cycle is not None and self.open_cycle.year == self.row.year
        if not (self.row.is_waiting or (self.row.lacks_source and is_this_year)):
            return ""
        if self.notice:
            return "confirmation" if self.is_released else "notice"
        if not self.has_first_person:
            return "vouching"
        return "review" if self.grounds else "confirmation"

    @property
    def involved_ids(self) -> set[int]:
        """Who has already had a part, and so takes no further one."""
        return set(filter(None, (self.row.imported_by, self.row.prepared_by, self.row.reviewed_by)))


def load_standing(row: ImportedProject) -> Standing:
    return load_standings([row])[0]


def load_standings(rows: Sequence[ImportedProject]) -> list[Standing]:
    """Return the lines' standings, in at most five queries."""
    if not rows:
        return []
    place_ids = {row.place_id for row in rows}
    joined = _load_joining_times(place_ids)
    cycles = load_cycles(place_ids)
    vouched_ids = _find_vouched_ids([row for row in rows if row.is_waiting or row.lacks_source])
    notices = _load_notices(rows)
    standings = []
    for row in rows:
        # The same batch as `queries.find_open_cycle`; without one, the newest gives the cap.
        cycle = min(
            cycles[row.place_id],
            key=lambda batch: (batch.state != "open", batch.year != row.year),
            default=None,
        )
        joined_on = min([row.imported_at, *joined[row.place_id]]).astimezone(ZONE).date()
        cap = cycle.pack.cap(row.kind) if cycle else None
        grounds = rules.list_grounds(row.line, joined_on, cap, brings_money=row.brings_money)
        open_cycle = cycle if cycle and cycle.state == "open" else None
        notice, is_released = notices.get(row.subject_id or 0, (None, False))
        standings.append(
            Standing(row, joined_on, open_cycle, grounds, row.id in vouched_ids, notice, is_released)
        )
    return standings


def _load_joining_times(place_ids: Collection[int]) -> dict[int, list[datetime]]:
    """Return when each community got its first resident and its first plan; it joined with the earlier."""
    first_resident = (
        select(RollEntry.added_at).where(RollEntry.place_id == Place.id).order_by(RollEntry.id).limit(1)
    )
    batches = (
        select(SubjectRow.id)
        .where(SubjectRow.place_id == Place.id, SubjectRow.kind == "cycle")
        .correlate(Place)
    )
    first_plan = select(func.min(AuditEntry.at)).where(AuditEntry.about_id.in_(batches))
    query = select(Place.id, first_resident.scalar_subquery(), first_plan.scalar_subquery()).where(
        Place.id.in_(place_ids)
    )
    return {key: list(filter(None, times)) for key, *times in db.session.execute(query)}


def load_cycles(place_ids: Collection[int]) -> dict[int, list[Cycle]]:
    cycles: dict[int, list[Cycle]] = {place_id: [] for place_id in place_ids}
    query = (
        select(SubjectRow.place_id, Cycle)
        .join(Cycle, Cycle.id == SubjectRow.id)
        .where(SubjectRow.place_id.in_(place_ids))
    )
    for place_id, cycle in db.session.execute(query.order_by(Cycle.year.desc(), Cycle.batch.desc())):
        cycles[place_id].append(cycle)
    return cycles


def _find_vouched_ids(rows: Sequence[ImportedProject]) -> set[int]:
    """Return the lines whose first person counts: no administrator, nor an account that one had just reset."""
    people = {row.vouched_by for row in rows if row.vouched_by}
    if not people:
        return set()
    terms = db.session.scalars(
        select(RoleHolding).where(RoleHolding.person_id.in_(people), RoleHolding.role == "admin")
    ).all()
    resets = office_queries.list_resets(people, min(row.imported_at for row in rows) - THEIRS_AFTER)
    return {
        row.id
        for row in rows
        if row.vouched_by
        and not any(
            term.person_id == row.vouched_by
            and (term.until_on or date.max) >= row.imported_at.astimezone(ZONE).date()
            for term in terms
        )
        and (row.prepared_by or not office_queries.follows_reset(resets, row.vouched_by, row.imported_at))
    }


def _load_notices(rows: Sequence[ImportedProject]) -> dict[int, tuple[Notice, bool]]:
    subject_ids = [row.subject_id for row in rows if row.subject_id]
    if not subject_ids:
        return {}
    query = (
        select(NoticeSubject, Notice)
        .join(Notice, Notice.id == NoticeSubject.notice_id)
        .where(NoticeSubject.subject_id.in_(subject_ids))
    )
    return {
        hold.subject_id: (notice, hold.released_at is not None)
        for hold, notice in db.session.execute(query.order_by(Notice.id))
    }


def get_by_subject(subject_id: int) -> ImportedProject:
    """Return the line that notice E9 holds as this subject."""
    return db.session.scalars(select(ImportedProject).filter_by(subject_id=subject_id)).one()


def describe_subjects(ids: Sequence[int]) -> dict[int, SubjectLink]:
    rows = db.session.scalars(select(ImportedProject).where(ImportedProject.subject_id.in_(ids)))
    return {
        row.subject_id: SubjectLink(row.title, f"/imported-projects/{row.code}")
        for row in rows
        if row.subject_id
    }


def find_interested_people(subject_id: int) -> set[int]:
    """Return who brought a line in, and so cannot decide an objection to it."""
    row = get_by_subject(subject_id)
    return set(filter(None, (row.imported_by, row.prepared_by)))
