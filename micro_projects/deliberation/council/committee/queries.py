"""Queries on standing committees: members, mandate, sessions and pending reports."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date
from typing import NamedTuple

from sqlalchemy import ColumnElement, Executable, Select, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people.models import Person
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.council.committee.models import (
    CommitteeMember,
    CommitteePurpose,
    CommitteeReport,
    StandingCommittee,
)
from micro_projects.deliberation.council.committee.rules import NO_COMMITTEE, is_within_term
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession, Motion
from micro_projects.deliberation.council.sessions.queries import Member
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found

MOST_SESSIONS = 50
"""Maximum number of sessions on the committee's page. The council's session list shows all of them."""


class Committee(NamedTuple):
    row: StandingCommittee
    members: dict[int, str]
    """Public names keyed by person id."""
    purposes: list[str]


def _load_committees(rows: Sequence[StandingCommittee]) -> list[Committee]:
    """Load the members and purposes of these committees, in two queries."""
    ids = [row.id for row in rows]
    member_query = (
        select(CommitteeMember.committee_id, Person.id, Person.public_name)
        .join(Person, Person.id == CommitteeMember.person_id)
        .where(CommitteeMember.committee_id.in_(ids))
        .order_by(CommitteeMember.person_id)
    )
    purpose_query = select(CommitteePurpose).where(CommitteePurpose.committee_id.in_(ids))
    by_id = {row.id: Committee(row, {}, []) for row in rows}
    if ids:
        for committee_id, person_id, name in db.session.execute(member_query):
            by_id[committee_id].members[person_id] = name
        for mandate in db.session.scalars(purpose_query.order_by(CommitteePurpose.purpose)):
            by_id[mandate.committee_id].purposes.append(mandate.purpose)
    return list(by_id.values())


def as_named(committee: Committee, members: Sequence[Member]) -> Committee:
    """Return the committee with member names taken from `members`, which distinguishes people of the same name."""
    names = {member.person_id: member.name for member in members}
    return committee._replace(
        members={person_id: names.get(person_id, name) for person_id, name in committee.members.items()}
    )


def all_of(place_id: int) -> list[Committee]:
    """Return a community's latest 20 committees in any state, newest first."""
    query = select(StandingCommittee).join(SubjectRow, SubjectRow.id == StandingCommittee.id)
    query = query.where(SubjectRow.place_id == place_id).order_by(StandingCommittee.id.desc())
    return _load_committees(db.session.scalars(query.limit(20)).all())


def _find_in_state(place_id: int, state: str) -> Committee | None:
    return next(iter(_load_committees(db.session.scalars(*_select_in_state(place_id, state)).all())), None)


@built_once
def _select_in_state(place_id: int, state: str) -> Select[StandingCommittee]:
    return (
        select(StandingCommittee)
        .join(SubjectRow, SubjectRow.id == StandingCommittee.id)
        .where(SubjectRow.place_id == place_id, StandingCommittee.state == state)
    )


def in_force(place_id: int, on: date) -> Committee | None:
    """Return the community's standing committee if its term covers the date `on`, otherwise None."""
    committee = _find_in_state(place_id, "in_force")
    return committee if committee and is_within_term(committee.row.until_on, on) else None


def drafted(place_id: int) -> Committee | None:
    """Return the community's committee draft awaiting the council's vote, or None."""
    return _find_in_state(place_id, "drafted")


def find_established(place_id: int) -> StandingCommittee | None:
    """Return the committee in state `in_force`, even if its term has ended."""
    committee = _find_in_state(place_id, "in_force")
    return committee.row if committee else None


def get_committee(committee_id: int) -> Committee:
    return require_found(
        next(iter(_load_committees([db.session.get_one(StandingCommittee, committee_id)])), None),
        NO_COMMITTEE,
    )


def member_ids(committee_id: int) -> set[int]:
    query = select(CommitteeMember.person_id).where(CommitteeMember.committee_id == committee_id)
    return set(db.session.scalars(query))


def purposes(committee_id: int) -> set[str]:
    query = select(CommitteePurpose.purpose).where(CommitteePurpose.committee_id == committee_id)
    return set(db.session.scalars(query))


def next_number(place_code: str, year: int) -> int:
    """Return the sequence number, from 1, for a community's next committee in a year."""
    query = select(SubjectRow.id).where(
        SubjectRow.kind == StandingCommittee.KIND, SubjectRow.code.startswith(f"{place_code}-{year}-CC")
    )
    return 1 + len(db.session.scalars(query).all())


def unreported(place_id: int) -> Sequence[CouncilSession]:
    """Return the ended committee sessions whose decisions have not been reported to the council, oldest first."""
    return db.session.scalars(*_select_unreported(place_id)).all()


def _is_deciding_motion() -> ColumnElement[bool]:
    """Return the SQL condition that a motion disposed of its item.

    Match a main, defer or refer motion that was decided, referred or voided.
    """
    ended = Motion.state.in_(("carried", "lost", "to_office", "granted", "denied", "voided"))
    return Motion.kind.in_(("main", "defer", "refer")) & ended


@built_once
def _select_unreported(place_id: int) -> Executable:
    query = select(CouncilSession).join(SubjectRow, SubjectRow.id == CouncilSession.id)
    return query.where(SubjectRow.place_id == place_id, is_unreported()).order_by(CouncilSession.id)


def is_unreported() -> ColumnElement[bool]:
    """Return the SQL condition that a `CouncilSession` is a committee's whose decisions the council has yet to hear."""
    decided = select(Motion.id).where(Motion.session_id == CouncilSession.id, _is_deciding_motion())
    heard = select(CommitteeReport.session_id).where(CommitteeReport.session_id == CouncilSession.id)
    return (
        (CouncilSession.form == "committee")
        & CouncilSession.ended_at.is_not(None)
        & decided.exists()
        & ~heard.exists()
    )


def sessions(place_id: int) -> list[tuple[CouncilSession, bool]]:
    """Return the latest sessions, newest first, each with whether it was reported to the council."""
    query = (
        select(CouncilSession, CommitteeReport.session_id)
        .join(SubjectRow, SubjectRow.id == CouncilSession.id)
        .outerjoin(CommitteeReport, CommitteeReport.session_id == CouncilSession.id)
        .where(SubjectRow.place_id == place_id, CouncilSession.form == "committee")
    )
    rows = db.session.execute(query.order_by(CouncilSession.id.desc()).limit(MOST_SESSIONS))
    return [(row[0], row[1] is not None) for row in rows]


def results(session_ids: Sequence[int]) -> dict[int, list[tuple[AgendaItem, Motion]]]:
    """Return the (agenda item, deciding motion) pairs of these sessions, keyed by session id and in agenda order."""
    if not session_ids:
        return {}
    query = (
        select(AgendaItem, Motion)
        .join(Motion, Motion.item_id == AgendaItem.id)
        .where(AgendaItem.session_id.in_(session_ids), _is_deciding_motion())
        .order_by(AgendaItem.number, Motion.number)
    )
    decided: dict[int, list[tuple[AgendaItem, Motion]]] = {}
    for item, motion in db.session.execute(query):
        decided.setdefault(item.session_id, []).append((item, motion))
    return decided
