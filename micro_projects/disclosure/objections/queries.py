"""Queries on objections: handlers, panels, deadlines and page data."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from collections.abc import Set as AbstractSet
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import ColumnElement, Executable, Select, and_, case, exists, func, or_, select

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.identity import Newcomer, match_people
from micro_projects.community.people.leave import queries as leave_queries
from micro_projects.community.places.models import Place
from micro_projects.cycles.models import Cycle
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.log.models import LogEntry, Notice, NoticeSubject, RandomDraw
from micro_projects.disclosure.objections import conflict_queries
from micro_projects.disclosure.objections.models import (
    Objection,
    ObjectionAppeal,
    ObjectionDecision,
    ObjectionVote,
)
from micro_projects.disclosure.objections.rules import AT_ONCE, HEEDED, NO_OBJECTION, OPEN
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found
from micro_projects.kernel.subject import Subject


class Case(NamedTuple):
    objection: Objection
    notice: Notice
    about: SubjectRow | None
    place: Place


def find(code: str) -> Case:
    query = (
        select(Objection, Notice, SubjectRow, Place)
        .join(Notice, Notice.id == Objection.notice_id)
        .join(Place, Place.id == Notice.place_id)
        .outerjoin(SubjectRow, SubjectRow.id == Objection.subject_id)
        .where(Objection.code == code)
    )
    row = require_found(db.session.execute(query).first(), NO_OBJECTION)
    return Case(row[0], row[1], row[2], row[3])


def notice_of(objection: Objection) -> Notice:
    return db.session.get_one(Notice, objection.notice_id)


def against(objection: Objection) -> list[Subject]:
    """Return an objection's subject, or all the notice's subjects if it is against the procedure."""
    return [Subject(subject.kind, subject.id) for subject in conflict_queries.subjects([objection])]


def took_part(objection: Objection, people: Sequence[int]) -> set[int]:
    """Return those of `people` who acted on the objection's subjects or decided it at an earlier level."""
    return conflict_queries.took_part([objection], people)


def holders(path: str, now: datetime) -> tuple[list[int], list[int]]:
    """Return the ids of an area's available sub-district and district officers, each with fewest objections first."""
    staff = leave_queries.load_staff(people_queries.list_ancestor_paths(path), now)
    ids = staff.available
    workload = {row[0]: row[1] for row in db.session.execute(*_select_holders(list(ids)))}

    def sort_by_workload(role: str) -> list[int]:
        """Return the ids of the officers with this role, those with the fewest undecided objections first."""
        return sorted(
            (person_id for person_id in ids if role in staff.actors[person_id].roles),
            key=lambda person_id: (workload.get(person_id, 0), person_id),
        )

    return sort_by_workload("officer"), sort_by_workload("district")


@built_once
def _select_holders(ids: Sequence[int]) -> Select[int | None, int]:
    return (
        select(Objection.handler_id, func.count())
        .where(Objection.handler_id.in_(ids), Objection.state.in_(("received", "acknowledged")))
        .group_by(Objection.handler_id)
    )


def panel(objection: Objection) -> Sequence[ObjectionVote]:
    query = select(ObjectionVote).where(ObjectionVote.lot_id == objection.panel_lot_id)
    return db.session.scalars(query.order_by(ObjectionVote.person_id)).all()


def earlier_panelists(objection_id: int) -> set[int]:
    """Return the ids of everyone who has been on a panel for this objection."""
    query = select(ObjectionVote.person_id).where(ObjectionVote.objection_id == objection_id)
    return set(db.session.scalars(query))


def of_draw(lot_id: int) -> Objection | None:
    return db.session.scalar(select(Objection).where(Objection.panel_lot_id == lot_id))


def upheld(subject_id: int, outcome: str = "fact") -> ColumnElement[bool]:
    """Return the SQL condition that an objection concerning the subject was upheld as `outcome`."""
    concerns_subject = or_(Objection.subject_id == subject_id, Objection.subject_id.is_(None))
    return and_(Objection.outcome == outcome, concerns_subject)


def _has_same_objector(objection: Objection) -> ColumnElement[bool]:
    """A confidential objection is linked to no other, as that would identify its author unaudited."""
    if objection.shielded:
        return Objection.id == objection.id
    return (Objection.person_id == objection.person_id) & ~Objection.shielded


def handler_of_related(objection: Objection) -> int | None:
    """Return the handler of an undecided objection to the same notice with the same objector or subject, or None."""
    same_objector = _has_same_objector(objection)
    same_subject = (
        Objection.subject_id.is_(None)
        if objection.subject_id is None
        else Objection.subject_id == objection.subject_id
    )
    query = (
        select(Objection.handler_id)
        .where(
            Objection.notice_id == objection.notice_id,
            Objection.id != objection.id,
            Objection.level == 0,
            Objection.state.in_(("received", "acknowledged")),
            Objection.handler_id.is_not(None),
            or_(same_objector, same_subject),
        )
        .order_by(case((same_objector, 0), else_=1), Objection.id)
    )
    return db.session.scalar(query.limit(1))


class RelatedObjection(NamedTuple):
    """An undecided objection with the same notice and handler, its subject, and whether the objector is the same."""

    objection: Objection
    about: SubjectRow | None
    same_person: bool


def list_related(objection: Objection) -> Sequence[RelatedObjection]:
    """Return this objection and the handler's other undecided ones to the notice, the same objector's first."""
    same_objector = _has_same_objector(objection)
    query = (
        select(Objection, SubjectRow, same_objector)
        .outerjoin(SubjectRow, SubjectRow.id == Objection.subject_id)
        .where(
            Objection.notice_id == objection.notice_id,
            Objection.handler_id == objection.handler_id,
            Objection.state.in_(("received", "acknowledged")),
        )
        .order_by(case((same_objector, 0), else_=1), Objection.number)
    )
    return [RelatedObjection(row[0], row[1], bool(row[2])) for row in db.session.execute(query)]


class ObjectionListRow(NamedTuple):
    objection: Objection
    notice: Notice
    about: SubjectRow | None


def listed(path: str, before: int, limit: int) -> Sequence[ObjectionListRow]:
    """Return objections in an area and its subareas, newest first, with ids below `before` (0 for no bound)."""
    query = (
        select(Objection, Notice, SubjectRow)
        .join(Notice, Notice.id == Objection.notice_id)
        .outerjoin(SubjectRow, SubjectRow.id == Objection.subject_id)
        .where(Notice.path.startswith(path, autoescape=True))
        .order_by(Objection.id.desc())
        .limit(limit)
    )
    if before:
        query = query.where(Objection.id < before)
    return [ObjectionListRow(row[0], row[1], row[2]) for row in db.session.execute(query)]


def counts(path: str) -> dict[str, int]:
    """Count by state, except that those settled with their point accepted count as `heeded`."""
    query = (
        select(Objection.state, Objection.outcome, func.count())
        .join(Notice, Notice.id == Objection.notice_id)
        .where(Notice.path.startswith(path, autoescape=True))
        .group_by(Objection.state, Objection.outcome)
    )
    totals: Counter[str] = Counter()
    for state, outcome, count in db.session.execute(query):
        totals[HEEDED if (state, outcome) == ("settled", HEEDED) else state] += count
    return dict(totals)


def objectors(notice_id: int, **only: bool) -> set[int]:
    """Return the ids of a notice's objectors, filtered by `only`: `shielded=True` selects the confidential ones."""
    return set(db.session.scalars(select(Objection.person_id).filter_by(notice_id=notice_id, **only)))


def open_objectors(notice_id: int) -> set[int]:
    query = select(Objection.person_id).where(Objection.notice_id == notice_id, Objection.state.in_(OPEN))
    return set(db.session.scalars(query))


def decisions(objection_id: int) -> Sequence[ObjectionDecision]:
    query = select(ObjectionDecision).where(ObjectionDecision.objection_id == objection_id)
    return db.session.scalars(query.order_by(ObjectionDecision.level)).all()


def appeals(objection_id: int) -> Sequence[ObjectionAppeal]:
    query = select(ObjectionAppeal).where(ObjectionAppeal.objection_id == objection_id)
    return db.session.scalars(query.order_by(ObjectionAppeal.level)).all()


def panel_draws(objection: Objection) -> Sequence[RandomDraw]:
    earlier = select(ObjectionVote.lot_id).where(ObjectionVote.objection_id == objection.id)
    query = select(RandomDraw).where(or_(RandomDraw.id == objection.panel_lot_id, RandomDraw.id.in_(earlier)))
    return db.session.scalars(query.order_by(RandomDraw.id)).all()


def of_notice(notice_id: int) -> Sequence[tuple[Objection, SubjectRow | None]]:
    """Return a notice's objections, each with its subject (None for the procedure), oldest first."""
    return [(row[0], row[1]) for row in db.session.execute(*_select_notice_objections(notice_id))]


@built_once
def _select_notice_objections(notice_id: int) -> Executable:
    query = select(Objection, SubjectRow).outerjoin(SubjectRow, SubjectRow.id == Objection.subject_id)
    return query.where(Objection.notice_id == notice_id).order_by(Objection.number)


def moved_on(notice_id: int, subject_id: int | None) -> bool:
    """Return whether the subject (every subject, if None) has changed state since the notice released it, making a
    late objection pointless.

    Steps triggered by the release itself do not count, except for irreversible notices (E6–E8). A vote result (D3)
    has moved on once its cycle has ended.
    """
    released_at = conflict_queries.effective_release_time()
    moved = exists().where(
        AuditEntry.subject_id == NoticeSubject.subject_id,
        AuditEntry.subject_kind == SubjectRow.kind,
        AuditEntry.at > released_at,
        AuditEntry.facts.contains('"to":"', autoescape=True),
    )
    query = (
        select(NoticeSubject.subject_id)
        .join(SubjectRow, SubjectRow.id == NoticeSubject.subject_id)
        .join(Notice, Notice.id == NoticeSubject.notice_id)
        .where(NoticeSubject.notice_id == notice_id, ~moved)
        .where(or_(Notice.kind.not_in(AT_ONCE), released_at.is_(None)))
        .where(or_(Notice.kind != "D3", ~exists().where(Cycle.id == Notice.cycle_id, Cycle.state == "ended")))
    )
    if subject_id is not None:
        query = query.where(NoticeSubject.subject_id == subject_id)
    return db.session.scalar(query.limit(1)) is None


def overdue(now: datetime) -> Sequence[Objection]:
    """Return the objections past their acknowledgement or decision deadline, most overdue first."""
    query = select(Objection).where(
        Objection.state.in_(("received", "acknowledged")), Objection.due_at <= now
    )
    return db.session.scalars(query.order_by(Objection.due_at, Objection.id)).all()


def unappealed(now: datetime) -> Sequence[Objection]:
    query = select(Objection).where(Objection.state == "rejected", Objection.due_at <= now)
    return db.session.scalars(query.order_by(Objection.due_at, Objection.id)).all()


def owner_row(notice: Notice) -> SubjectRow:
    return db.session.scalars(*_select_owner_row(notice.log_id, notice.log_index)).one()


@built_once
def _select_owner_row(log_id: int, log_index: int) -> Select[SubjectRow]:
    return (
        select(SubjectRow)
        .join(LogEntry, LogEntry.subject_id == SubjectRow.id)
        .where(LogEntry.log_id == log_id, LogEntry.index == log_index)
    )


def with_phone_and_name(phone: str, name: str) -> int | None:
    return match_people([Newcomer(name, phone=phone)])[0]


def pick_panel_candidates(
    members: Sequence[int], barred: AbstractSet[int], used: AbstractSet[int], size: int
) -> list[int]:
    """Leave out those `barred`, and earlier panellists (`used`) too if at least `size` remain."""
    eligible = [member for member in members if member not in barred]
    unused = [member for member in eligible if member not in used]
    return unused if len(unused) >= size else eligible
