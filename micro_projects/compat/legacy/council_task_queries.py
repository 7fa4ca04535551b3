"""Queries behind the council's task list entries."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime
from typing import NamedTuple

from sqlalchemy import Executable, ScalarSelect, exists, func, or_, select
from sqlalchemy.orm import InstrumentedAttribute
from sqlalchemy.sql.elements import ColumnElement

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people.models import RoleHolding
from micro_projects.community.people.queries import in_force
from micro_projects.community.places.models import Place
from micro_projects.db.expressions import in_or_below
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.council.apologies.models import Apology
from micro_projects.deliberation.council.committee.models import CommitteeMember
from micro_projects.deliberation.council.minutes.models import Minutes, Signature, Signer, Suggestion
from micro_projects.deliberation.council.motions.officer_conflicts import (
    barred_choices,
    select_reviewed_officer,
)
from micro_projects.deliberation.council.paper_records.models import PaperRecord
from micro_projects.deliberation.council.petitions.models import Petition, PetitionSignature
from micro_projects.deliberation.council.recusals.interest_models import Interest
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession, Motion
from micro_projects.deliberation.council.sessions.queries import LIVE, is_unmet
from micro_projects.deliberation.council.sessions.rules import head_count, share
from micro_projects.disclosure.log.models import RandomDraw
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.proposals.proposal.author_queries import select_written
from micro_projects.web.context import now
from micro_projects.web.formatting import ZONE


class SessionLine(NamedTuple):
    """Summary of an unfinished session, for building a user's task list."""

    code: str
    state: str
    starts_at: datetime
    due_at: datetime | None
    lot: int | None
    number_due_at: datetime | None
    drawn: int
    open_corrections: int
    must_sign: bool
    third: bool = False
    quorum: int = 0
    members: int = 0
    apologies: int = 0
    path: str = ""
    entered: bool | None = None
    """Whether this user made the first entry of the random draw's number; another person must make the second."""
    called: bool = True
    """Whether this member is invited; a committee session invites only the committee's members."""
    paper: PaperRecord | None = None
    """The session's newest paper record."""

    @property
    def too_few(self) -> bool:
        """Whether apologies for absence already make a quorum impossible for this convened session."""
        count = head_count(self.members - self.apologies, self.members, share(self.quorum), third=self.third)
        return self.state == "convened" and self.apologies > 0 and not count.met


def sessions(actor: Actor, on: date | None = None) -> Sequence[SessionLine]:
    """Return the unfinished sessions in the actor's areas, by start time, counting members as of the date `on`."""
    return [
        SessionLine(*row)
        for row in db.session.execute(*_select_sessions(actor, on or now().astimezone(ZONE).date()))
    ]


@built_once
def _select_sessions(actor: Actor, on: date) -> Executable:
    """Build the query for the actor's unfinished sessions, with the data needed to derive their tasks."""
    drawn = (
        select(func.count())
        .where(
            Signer.session_id == Minutes.session_id, Signer.round == Minutes.round, Signer.part == "member"
        )
        .correlate(Minutes)
        .scalar_subquery()
    )
    corrections = (
        select(func.count())
        .where(Suggestion.session_id == Minutes.session_id, Suggestion.state == "open")
        .correlate(Minutes)
        .scalar_subquery()
    )
    on_committee = exists().where(
        CommitteeMember.committee_id == CouncilSession.committee_id,
        CommitteeMember.person_id == actor.person_id,
    )
    newest_record = (
        select(func.max(PaperRecord.id))
        .where(PaperRecord.session_id == CouncilSession.id)
        .correlate(CouncilSession)
        .scalar_subquery()
    )
    return (
        select(
            SubjectRow.code,
            CouncilSession.state,
            CouncilSession.starts_at,
            Minutes.due_at,
            Minutes.lot_id,
            RandomDraw.number_due_at,
            drawn,
            corrections,
            _must_sign(actor),
            CouncilSession.kind == "third",
            CouncilSession.quorum,
            _select_member_count(on),
            _select_apology_count(on),
            SubjectRow.path,
            RandomDraw.first_entered_by == actor.person_id,
            CouncilSession.committee_id.is_(None) | on_committee.correlate(CouncilSession),
            PaperRecord,
        )
        .select_from(CouncilSession)
        .join(SubjectRow, SubjectRow.id == CouncilSession.id)
        .outerjoin(Minutes, Minutes.session_id == CouncilSession.id)
        .outerjoin(RandomDraw, RandomDraw.id == Minutes.lot_id)
        .outerjoin(PaperRecord, PaperRecord.id == newest_record)
        .where(
            CouncilSession.state.in_((*LIVE, "minutes_drafted")), _is_in_actor_areas(SubjectRow.path, actor)
        )
        .order_by(CouncilSession.starts_at)
    )


def _must_sign(actor: Actor) -> ColumnElement[bool]:
    """Build the SQL condition that the actor must sign the minutes, or sign again after an accepted correction."""
    corrected = exists().where(
        Suggestion.session_id == Signature.session_id,
        Suggestion.state == "accepted",
        Suggestion.decided_at > Signature.at,
    )
    signed = exists().where(
        Signature.session_id == Signer.session_id, Signature.person_id == actor.person_id, ~corrected
    )
    signs = exists().where(
        Signer.session_id == Minutes.session_id,
        Signer.round == Minutes.round,
        Signer.person_id == actor.person_id,
        ~signed,
    )
    return signs.correlate(Minutes)


def _select_member_count(on: date) -> ScalarSelect[int]:
    """Build a subquery counting the council's members on a date."""
    return (
        select(func.count(func.distinct(RoleHolding.person_id)))
        .where(
            RoleHolding.role == "council_member", RoleHolding.place_id == SubjectRow.place_id, in_force(on)
        )
        .correlate(SubjectRow)
        .scalar_subquery()
    )


def _select_apology_count(on: date) -> ScalarSelect[int]:
    """Build a subquery counting a full council session's apologies from members in office on a date."""
    sits = exists().where(
        RoleHolding.person_id == Apology.person_id, RoleHolding.role == "council_member", in_force(on)
    )
    return (
        select(func.count())
        .where(
            Apology.session_id == CouncilSession.id, CouncilSession.form == "council", sits.correlate(Apology)
        )
        .correlate(CouncilSession)
        .scalar_subquery()
    )


def _is_in_actor_areas(path: InstrumentedAttribute[str], actor: Actor) -> ColumnElement[bool]:
    """Build the SQL condition that `path` is in or below an area where the actor holds a role."""
    return in_or_below(path, (holding.path for holding in actor.holdings))


class PetitionLine(NamedTuple):
    """Summary of a petition to convene a session that is collecting signatures or awaiting the session."""

    place: str
    topic: str
    state: str
    due_at: datetime | None
    by: str
    signed: bool
    path: str = ""
    started_at: datetime | None = None


def requirements(actor: Actor) -> Sequence[PetitionLine]:
    """Return the petitions to convene a session that are open or unmet in the actor's areas."""
    return [PetitionLine(*row) for row in db.session.execute(*_select_petitions(actor))]


@built_once
def _select_petitions(actor: Actor) -> Executable:
    """Build the query for open or unmet session petitions in the actor's areas, and whether the actor signed each."""
    signed = exists().where(
        PetitionSignature.requirement_id == Petition.id,
        PetitionSignature.person_id == actor.person_id,
    )
    return (
        select(
            Place.code,
            Petition.topic_told.label("topic"),
            Petition.state,
            Petition.due_at,
            Petition.by,
            signed,
            Petition.path,
            Petition.started_at,
        )
        .join(Place, Place.id == Petition.place_id)
        .where(
            (Petition.state == "open") | is_unmet(),
            _is_in_actor_areas(Petition.path, actor),
        )
        .order_by(Petition.id)
    )


class ReferredMotion(NamedTuple):
    """Session code and deadline of a motion referred to the sub-district."""

    code: str
    due_at: datetime | None


def list_referred_motions(actor: Actor, at: datetime | None = None) -> Sequence[ReferredMotion]:
    """Return the motions referred to the sub-district in the actor's areas, except those the actor is recused from."""
    rows = db.session.execute(*_select_referred_motions(actor)).all()
    barred = barred_choices(
        actor, [motion_id for *_, motion_id, may_conflict in rows if may_conflict], at or now()
    )
    return [ReferredMotion(code, due_at) for code, due_at, motion_id, _ in rows if motion_id not in barred]


@built_once
def _select_referred_motions(actor: Actor) -> Executable:
    """Build the query for referred motions, flagging those that need a closer conflict-of-interest check for the
    actor.
    """
    declared = exists().where(
        Interest.place_id == SubjectRow.place_id,
        or_(Interest.person_id == actor.person_id, Interest.kin_id == actor.person_id),
    )
    may_conflict = or_(
        select_reviewed_officer() == actor.person_id,
        AgendaItem.subject_kind == "project",
        AgendaItem.subject_id.in_(select_written(actor.person_id)),
        declared.correlate(SubjectRow),
    )
    return (
        select(SubjectRow.code, Motion.due_at, Motion.id, may_conflict)
        .join(SubjectRow, SubjectRow.id == Motion.session_id)
        .join(AgendaItem, AgendaItem.id == Motion.item_id)
        .where(Motion.state == "to_office", in_or_below(SubjectRow.path, actor.paths("officer", "district")))
        .order_by(Motion.id)
    )
