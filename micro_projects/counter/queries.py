"""What is open in a community now and may be done for one resident: each one statement."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime
from typing import NamedTuple

from sqlalchemy import Select, and_, case, exists, or_, select

from micro_projects.community.journal.models import SubjectRow
from micro_projects.community.letters import hookspecs as letter_hooks
from micro_projects.community.people.activation import queries as slips
from micro_projects.community.people.models import RoleHolding, RollEntry
from micro_projects.community.places.models import Place
from micro_projects.cycles.models import Cycle, Phase
from micro_projects.cycles.queries import asks
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.log.models import Log, Notice
from micro_projects.extensions import db
from micro_projects.proposals.proposal import seconding_queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.voting.codes.models import BoothShift
from micro_projects.voting.rounds.models import Round
from micro_projects.web.formatting import ZONE

MOST = 12
"""Of each kind so many stand open on a page for somebody who waits; the rest is folded."""
LISTED = 100
"""Of each kind so many are on the page at all; one more is read, to know whether to say so."""
ASKED_FOR = 1000
"""So many notices and projects, when more are asked for: the search would not bring the resident along."""


class Year(NamedTuple):
    """An open cycle, and when proposals are collected in it."""

    cycle: Cycle
    proposing: Phase


def open_year(place_id: int, now: datetime) -> Year | None:
    """A community's open cycle, if there is one; of two, that which asks for ideas."""
    row = db.session.execute(*_open_year(place_id, now)).first()
    return Year(row[0], row[1]) if row else None


@built_once
def _open_year(place_id: int, now: datetime) -> Select[Cycle, Phase]:
    return (
        select(Cycle, Phase)
        .join(SubjectRow, SubjectRow.id == Cycle.id)
        .join(Phase, (Phase.cycle_id == Cycle.id) & (Phase.name == "proposing"))
        .where(SubjectRow.place_id == place_id, Cycle.state == "open")
        .order_by(asks(now).desc(), Cycle.year.desc())
        .limit(1)
    )


def proposals(entry: RollEntry) -> Sequence[Proposal]:
    """This resident's drafts, this year's own and what lapsed; then those to second, the nearest to enough first."""
    own, seconded = Proposal.author_id == entry.person_id, seconding_queries.seconded_by(entry.id)
    this_year = exists().where(Cycle.id == SubjectRow.cycle_id, Cycle.state == "open").correlate(SubjectRow)
    query = (
        select(Proposal)
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .where(SubjectRow.place_id == entry.place_id, SubjectRow.kind == Proposal.KIND)
        .where(
            or_(
                and_(Proposal.state == "submitted", or_(own, ~seconded)),
                and_(own, Proposal.state == "draft"),
                and_(own, Proposal.number.is_not(None), or_(this_year, Proposal.state == "lapsed")),
            )
        )
        .order_by(case((own, 0), else_=1), Proposal.seconds.desc(), Proposal.id)
        .limit(LISTED + 1)
    )
    return db.session.scalars(query).all()


def seeking_seconds(place_id: int) -> Sequence[Proposal]:
    """The proposals of a community whose sheets may come in."""
    query = select(Proposal).join(SubjectRow, SubjectRow.id == Proposal.id)
    query = query.where(SubjectRow.place_id == place_id, SubjectRow.kind == Proposal.KIND)
    return db.session.scalars(query.where(Proposal.state == "submitted").order_by(Proposal.number)).all()


def offices(person_id: int, now: datetime) -> tuple[str, ...]:
    """The paths of the places where somebody holds a role, or is about to."""
    return tuple(db.session.scalars(*_offices(person_id, now.astimezone(ZONE).date())))


@built_once
def _offices(person_id: int, today: date) -> Select[str]:
    query = select(Place.path).join(RoleHolding, RoleHolding.place_id == Place.id)
    not_over = or_(RoleHolding.until_on.is_(None), RoleHolding.until_on > today)
    return query.where(RoleHolding.person_id == person_id, not_over)


def notices(paths: Sequence[str], now: datetime, limit: int) -> Sequence[Notice]:
    """Notices of a community and of what lies above it to which one may still object, the first to end first."""
    return db.session.scalars(*_notices(list(paths), now, limit)).all()


@built_once
def _notices(paths: Sequence[str], now: datetime, limit: int) -> Select[Notice]:
    query = select(Notice).where(Notice.path.in_(paths), Notice.ends_at > now, Notice.posted_at <= now)
    return query.order_by(Notice.ends_at, Notice.id).limit(limit)


def open_rounds(place_id: int, now: datetime) -> dict[Round, list[int]]:
    """A community's open rounds, newest first, each with the booths where somebody can be checked in now."""
    booths: dict[Round, list[int]] = {}
    for round_, number in db.session.execute(*_open_rounds(place_id, now)):
        booths.setdefault(round_, []).extend([number] if number else [])
    return booths


@built_once
def _open_rounds(place_id: int, now: datetime) -> Select[Round, int]:
    staffed = and_(BoothShift.closed_at.is_(None), BoothShift.starts_at <= now, BoothShift.ends_at > now)
    return (
        select(Round, BoothShift.number)
        .join(SubjectRow, SubjectRow.id == Round.id)
        .outerjoin(BoothShift, and_(BoothShift.round_id == Round.id, staffed))
        .where(SubjectRow.place_id == place_id, Round.state == "open", Round.imported.is_(False))
        .order_by(Round.id.desc(), BoothShift.number)
    )


def entry_of_slip(code: str, place_id: int) -> str:
    """Whose activation slip it is: the code of their entry on this roll; empty when it is nobody's here."""
    slip = slips.typed(code)
    if slip is None:
        return ""
    query = select(RollEntry.code).where(
        RollEntry.person_id == slip.person_id, RollEntry.place_id == place_id, RollEntry.removed_at.is_(None)
    )
    return db.session.scalar(query) or ""


class Thing(NamedTuple):
    """What a typed code stands for."""

    kind: str
    url: str


def notice_at(log: str, index: int) -> str | None:
    """The code of the notice that is this entry of a log, as the square code on its sheet names it."""
    query = select(Notice.code).join(Log, Log.id == Notice.log_id)
    return db.session.scalar(query.where(Log.code == log, Notice.log_index == index))


def thing(code: str) -> Thing | None:
    """A proposal, project, round … or a notice, by the code that stands on paper; a project before its proposal."""
    kinds = letter_hooks.describe_subjects.kinds()  # the index of codes begins with the kind
    query = select(SubjectRow.id, SubjectRow.kind).where(SubjectRow.kind.in_(kinds), SubjectRow.code == code)
    row = db.session.execute(query.order_by(SubjectRow.kind)).first()
    if row is not None:
        described = letter_hooks.describe_subjects(row.kind, [row.id]).get(row.id)
        return Thing(row.kind, described.url) if described else None
    if db.session.scalar(select(Notice.id).where(Notice.code == code)) is not None:
        return Thing("notice", f"/notices/{code}")
    return None
