"""Queries for what is currently open to a resident at the counter."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime
from typing import NamedTuple

from sqlalchemy import Select, and_, case, exists, or_, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.inbox import hookspecs as inbox_hookspecs
from micro_projects.community.people.activation import queries as activation_queries
from micro_projects.community.people.models import RoleHolding, RollEntry
from micro_projects.community.places.models import Place
from micro_projects.cycles.models import Cycle, Phase
from micro_projects.cycles.queries import is_phase_running
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.log.models import Log, Notice
from micro_projects.extensions import db
from micro_projects.proposals.proposal import seconding_queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.rules import OPEN_TO_SUPPORT, UNDER_WAY
from micro_projects.voting.codes.models import BoothShift
from micro_projects.voting.rounds.models import Round
from micro_projects.web.formatting import ZONE

MOST = 12
"""Items per group shown expanded; the rest are collapsed."""
LISTED = 100
"""Items per group on the page; one more is loaded to detect truncation."""
ASKED_FOR = 1000
"""The limit for notices and projects when more are requested; site search would lose the resident."""


class OpenCycle(NamedTuple):
    cycle: Cycle
    proposing: Phase


def open_year(place_id: int, now: datetime) -> OpenCycle | None:
    """Return the community's latest opened cycle, preferring one that is collecting proposals, or None."""
    row = db.session.execute(*_select_open_cycle(place_id, now)).first()
    return OpenCycle(row[0], row[1]) if row else None


@built_once
def _select_open_cycle(place_id: int, now: datetime) -> Select[Cycle, Phase]:
    return (
        select(Cycle, Phase)
        .join(SubjectRow, SubjectRow.id == Cycle.id)
        .join(Phase, (Phase.cycle_id == Cycle.id) & (Phase.name == "proposing"))
        .where(SubjectRow.place_id == place_id, Cycle.pack_hash.is_not(None))
        .order_by(is_phase_running(now).desc(), Cycle.ordinal.desc())
        .limit(1)
    )


def list_discussed_proposals(place_id: int) -> Sequence[Proposal]:
    query = select(Proposal).join(SubjectRow, SubjectRow.id == Proposal.id)
    query = query.where(SubjectRow.place_id == place_id, Proposal.state.in_(UNDER_WAY))
    return db.session.scalars(query.order_by(Proposal.id).limit(LISTED + 1)).all()


def proposals(entry: RollEntry) -> Sequence[Proposal]:
    """Return the resident's own proposals, then those they can second, most seconded first."""
    is_author = Proposal.author_id == entry.person_id
    seconded = seconding_queries.seconded_by(entry.id)
    this_year = exists().where(Cycle.id == SubjectRow.cycle_id, Cycle.state == "open").correlate(SubjectRow)
    query = (
        select(Proposal)
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .where(SubjectRow.place_id == entry.place_id, SubjectRow.kind == Proposal.KIND)
        .where(
            or_(
                and_(Proposal.state.in_(OPEN_TO_SUPPORT), or_(is_author, ~seconded)),
                and_(is_author, Proposal.state == "draft"),
                and_(is_author, Proposal.number.is_not(None), or_(this_year, Proposal.state == "lapsed")),
            )
        )
        .order_by(
            case((is_author, 0), (Proposal.state == "submitted", 1), else_=2),
            Proposal.seconds.desc(),
            Proposal.id,
        )
        .limit(LISTED + 1)
    )
    return db.session.scalars(query).all()


def seeking_seconds(place_id: int) -> Sequence[Proposal]:
    query = select(Proposal).join(SubjectRow, SubjectRow.id == Proposal.id)
    query = query.where(SubjectRow.place_id == place_id, SubjectRow.kind == Proposal.KIND)
    return db.session.scalars(
        query.where(Proposal.state.in_(("pooled", "submitted"))).order_by(Proposal.number, Proposal.id)
    ).all()


def offices(person_id: int, now: datetime) -> tuple[str, ...]:
    """Return the area paths where a person holds a current or future role."""
    return tuple(db.session.scalars(*_select_office_paths(person_id, now.astimezone(ZONE).date())))


@built_once
def _select_office_paths(person_id: int, today: date) -> Select[str]:
    query = select(Place.path).join(RoleHolding, RoleHolding.place_id == Place.id)
    not_over = or_(RoleHolding.until_on.is_(None), RoleHolding.until_on > today)
    return query.where(RoleHolding.person_id == person_id, not_over)


def notices(paths: Sequence[str], now: datetime, limit: int) -> Sequence[Notice]:
    return db.session.scalars(*_select_open_notices(list(paths), now, limit)).all()


@built_once
def _select_open_notices(paths: Sequence[str], now: datetime, limit: int) -> Select[Notice]:
    query = select(Notice).where(Notice.path.in_(paths), Notice.ends_at > now, Notice.posted_at <= now)
    return query.order_by(Notice.ends_at, Notice.id).limit(limit)


def open_rounds(place_id: int, now: datetime) -> dict[Round, list[int]]:
    """Return a community's open voting rounds, newest first, each with the numbers of its currently staffed booths."""
    booths: dict[Round, list[int]] = {}
    for round_, number in db.session.execute(*_select_open_rounds(place_id, now)):
        booths.setdefault(round_, []).extend([number] if number else [])
    return booths


@built_once
def _select_open_rounds(place_id: int, now: datetime) -> Select[Round, int]:
    """Select a (round, booth number) row per staffed booth; the number is None if there is none."""
    staffed = and_(BoothShift.closed_at.is_(None), BoothShift.starts_at <= now, BoothShift.ends_at > now)
    return (
        select(Round, BoothShift.number)
        .join(SubjectRow, SubjectRow.id == Round.id)
        .outerjoin(BoothShift, and_(BoothShift.round_id == Round.id, staffed))
        .where(SubjectRow.place_id == place_id, Round.state == "open", Round.imported.is_(False))
        .order_by(Round.id.desc(), BoothShift.number)
    )


def entry_of_slip(code: str, place_id: int) -> str:
    """Return the roll entry code of an activation slip's owner in this community, or an empty string."""
    slip = activation_queries.find_by_code(code)
    if slip is None:
        return ""
    query = select(RollEntry.code).where(
        RollEntry.person_id == slip.person_id, RollEntry.place_id == place_id, RollEntry.removed_at.is_(None)
    )
    return db.session.scalar(query) or ""


class SubjectLink(NamedTuple):
    kind: str
    url: str


def notice_at(log: str, index: int) -> str | None:
    """Return the code of the notice at this index of a log, as referenced by its QR code, or None."""
    query = select(Notice.code).join(Log, Log.id == Notice.log_id)
    return db.session.scalar(query.where(Log.code == log, Notice.log_index == index))


def find_subject_by_code(code: str) -> SubjectLink | None:
    """Return the kind and URL of the subject or notice with this code, or None. A project wins over its proposal."""
    kinds = inbox_hookspecs.describe_subjects.kinds()  # the index on codes starts with the kind
    query = select(SubjectRow.id, SubjectRow.kind).where(SubjectRow.kind.in_(kinds), SubjectRow.code == code)
    row = db.session.execute(query.order_by(SubjectRow.kind)).first()
    if row is not None:
        described = inbox_hookspecs.describe_subjects(row.kind, [row.id]).get(row.id)
        return SubjectLink(row.kind, described.url) if described else None
    if db.session.scalar(select(Notice.id).where(Notice.code == code)) is not None:
        return SubjectLink("notice", f"/notices/{code}")
    return None
