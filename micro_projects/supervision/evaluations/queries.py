"""Queries for evaluations: eligible residents, invitees, respondents and results."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Select, case, exists, func, or_, select

from micro_projects.community.people.models import Person, PersonSecret, RollEntry
from micro_projects.community.places import map_queries
from micro_projects.community.places.models import Place
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.disclosure.log.draw_population import waiting_code
from micro_projects.disclosure.log.models import DrawEntrant, RandomDraw
from micro_projects.execution.project.evaluation_models import Evaluation
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.proposals.locations import queries as location_queries
from micro_projects.supervision.evaluations import rules
from micro_projects.supervision.evaluations.models import (
    EvaluationAnswer,
    EvaluationDraw,
    EvaluationInvitation,
    EvaluationMark,
)
from micro_projects.supervision.evaluations.rules import Tally
from micro_projects.supervision.oversight.models import Supervisor
lazy from micro_projects.supervision.oversight.supervisors.supervision_actions import interested


def newest(project_id: int) -> Evaluation | None:
    return db.session.scalars(*_select_newest(project_id)).first()


@built_once
def _select_newest(project_id: int) -> Select[Evaluation]:
    query = select(Evaluation).where(Evaluation.project_id == project_id)
    return query.order_by(Evaluation.number.desc()).limit(1)


# Eligible residents


class Population(NamedTuple):
    """The ids of eligible people and the codes of their grids; no grids means the whole community."""

    people: list[int]
    grids: list[str]


def population(project: Project, least: int) -> Population:
    """Return the residents eligible to evaluate a project: those near it, or the whole roll if it has no location
    or fewer than `least` live nearby.

    Its supervisors and people with a conflict of interest are excluded.
    """
    excluded = find_excluded(project)
    grids = _find_nearby_grids(project)
    if grids:
        near = [
            person_id
            for person_id in _list_resident_ids(project.place_id, list(grids))
            if person_id not in excluded
        ]
        if len(near) >= least:
            return Population(near, sorted(grids.values()))
    everybody = _list_resident_ids(project.place_id)
    return Population([person_id for person_id in everybody if person_id not in excluded] or everybody, [])


def find_excluded(project: Project) -> set[int]:
    """Return the people whose answers never count: the project's supervisors and those with an interest in it."""
    return interested(project) | _get_supervisor_ids(project.id)


def admits_later(project: Project, evaluation: Evaluation, person_id: int) -> bool:
    """Return whether a resident's answer counts although they have no invitation."""
    return evaluation.selection == "open" and person_id not in find_excluded(project)


def _find_nearby_grids(project: Project) -> dict[int, str]:
    """Return grid id -> code for the grids within `rules.REACH` of the project; empty if it is not on the map."""
    point = location_queries.newest(project.proposal_id or 0)
    if point is None:
        return {}
    map_ = map_queries.edition(point.map_id)
    codes = {point.grid} - {""}
    if point.lon is not None and point.lat is not None:
        codes |= set(map_.map.near(point.lon, point.lat, rules.REACH))
    return {map_.grids[code].id: code for code in codes if code in map_.grids}


def _get_supervisor_ids(project_id: int) -> set[int]:
    query = select(Supervisor.person_id).where(
        Supervisor.project_id == project_id, Supervisor.holding_id.is_not(None)
    )
    return set(db.session.scalars(query))


def _list_resident_ids(place_id: int, grids: Sequence[int] = ()) -> list[int]:
    query = select(RollEntry.person_id).where(RollEntry.place_id == place_id, RollEntry.removed_at.is_(None))
    if grids:
        query = query.where(RollEntry.grid_id.in_(grids))
    return list(db.session.scalars(query.order_by(RollEntry.id)))


# The draw and invitees


class DrawnResident(NamedTuple):
    """A drawn resident; `entry_id` is None if they have since left the roll."""

    code: str
    entry_id: int | None
    person_id: int


def order(draw: EvaluationDraw, place_id: int, first: int | None = None) -> list[DrawnResident]:
    """Return the residents in draw order, or only the `first` so many, with their current roll entries."""
    is_current_entry = (
        (RollEntry.person_id == DrawEntrant.member_id)
        & (RollEntry.place_id == place_id)
        & RollEntry.removed_at.is_(None)
    )
    entry = select(RollEntry.id).where(is_current_entry).scalar_subquery()  # a join could scan the whole roll
    query = select(DrawEntrant.code, entry, DrawEntrant.member_id)
    query = query.where(DrawEntrant.lot_id == draw.lot_id).order_by(DrawEntrant.rank)
    if first is not None:
        query = query.where(DrawEntrant.rank <= first)
    return [DrawnResident(*row) for row in db.session.execute(query)]


def list_roll_entries(place_id: int, person_ids: Sequence[int]) -> list[DrawnResident]:
    """Return residents who are invited without a draw, and so have no code, in the order of the roll."""
    query = select(RollEntry.id, RollEntry.person_id).where(
        RollEntry.place_id == place_id, RollEntry.person_id.in_(person_ids), RollEntry.removed_at.is_(None)
    )
    return [DrawnResident("", *row) for row in db.session.execute(query.order_by(RollEntry.id))]


def list_eligible_entries(project: Project) -> list[DrawnResident]:
    """Return every resident who is not excluded, wherever they live, in the order of the roll."""
    query = select(RollEntry.id, RollEntry.person_id).filter_by(place_id=project.place_id, removed_at=None)
    query = query.where(RollEntry.person_id.not_in(find_excluded(project))).order_by(RollEntry.id)
    return [DrawnResident("", *row) for row in db.session.execute(query)]


def draw_of(lot_id: int) -> EvaluationDraw | None:
    return db.session.scalar(select(EvaluationDraw).where(EvaluationDraw.lot_id == lot_id))


def entries_like(entry_id: int) -> Select[int]:
    """Select all the person's roll entries, as they get a new one if removed and re-added."""
    given_entry = get_alias(RollEntry, "this")
    any_entry = get_alias(RollEntry, "every")
    return (
        select(any_entry.id)
        .join(given_entry, given_entry.person_id == any_entry.person_id)
        .where(given_entry.id == entry_id)
    )


def find_invitation(evaluation_id: int, entry_id: int) -> EvaluationInvitation | None:
    """Return the resident's invitation to the evaluation, under any of their roll entries, or None."""
    query = select(EvaluationInvitation).where(
        EvaluationInvitation.evaluation_id == evaluation_id,
        EvaluationInvitation.entry_id.in_(entries_like(entry_id)),
    )
    return db.session.scalar(query)


def by_slip(evaluation_id: int, slip: str) -> EvaluationInvitation | None:
    query = select(EvaluationInvitation).where(
        EvaluationInvitation.evaluation_id == evaluation_id, EvaluationInvitation.slip == slip
    )
    return db.session.scalar(query)


def has_answered(evaluation_id: int, entry_id: int) -> bool:
    query = select(EvaluationMark.entry_id).where(
        EvaluationMark.evaluation_id == evaluation_id, EvaluationMark.entry_id.in_(entries_like(entry_id))
    )
    return db.session.scalar(query.limit(1)) is not None


class InviteeRow(NamedTuple):
    """An invitee as listed for staff: a masked name and no phone number."""

    asked: EvaluationInvitation
    person_id: int
    name: str
    household: str
    grid: str | None
    channel: str | None
    """The channel through which they answered, or None."""


def list_invitees(evaluation_id: int) -> list[InviteeRow]:
    """Return the invitees in draw order, with masked names and the channel they answered by, if any."""
    return [InviteeRow(*row) for row in db.session.execute(*_select_invitees_cached(evaluation_id))]


@built_once
def _select_invitees_cached(evaluation_id: int) -> Select[*tuple[Any, ...]]:
    return _select_invitees(evaluation_id)


def _select_invitees(evaluation_id: int) -> Select[*tuple[Any, ...]]:
    return (
        select(
            EvaluationInvitation,
            RollEntry.person_id,
            Person.public_name,
            RollEntry.household,
            Place.name,
            EvaluationMark.channel,
        )
        .join(RollEntry, RollEntry.id == EvaluationInvitation.entry_id)
        .join(Person, Person.id == RollEntry.person_id)
        .outerjoin(Place, Place.id == RollEntry.grid_id)
        .outerjoin(
            EvaluationMark,
            (EvaluationMark.evaluation_id == EvaluationInvitation.evaluation_id)
            & (EvaluationMark.entry_id == EvaluationInvitation.entry_id),
        )
        .where(EvaluationInvitation.evaluation_id == evaluation_id)
        .order_by(EvaluationInvitation.rank)
    )


def list_pending_invitees(evaluation_id: int) -> list[InviteeRow]:
    return [
        InviteeRow(*row) for row in db.session.execute(_select_invitees(evaluation_id).where(is_silent()))
    ]


def list_invitee_page(evaluation_id: int, ranks: range, *, only_pending: bool = False) -> list[InviteeRow]:
    query = _select_invitees(evaluation_id).where(EvaluationInvitation.rank.between(ranks[0], ranks[-1]))
    return [
        InviteeRow(*row) for row in db.session.execute(query.where(is_silent()) if only_pending else query)
    ]


def count_answers(evaluation_id: int) -> int:
    query = select(func.count()).where(EvaluationMark.evaluation_id == evaluation_id, EvaluationMark.drawn)
    return db.session.scalar(query) or 0


def is_silent() -> ColumnElement[bool]:
    """Return the SQL condition that an invitee has neither answered nor declined and is still on the roll."""
    mark = get_alias(EvaluationMark, "mark")
    drawn_entry = get_alias(RollEntry, "drawn")
    current_entry = get_alias(RollEntry, "listed")
    answered = exists().where(
        mark.evaluation_id == EvaluationInvitation.evaluation_id,
        mark.entry_id == EvaluationInvitation.entry_id,
    )
    listed = exists().where(
        drawn_entry.id == EvaluationInvitation.entry_id,
        current_entry.person_id == drawn_entry.person_id,
        current_entry.place_id == drawn_entry.place_id,
        current_entry.removed_at.is_(None),
    )
    return EvaluationInvitation.declined_at.is_(None) & ~answered & listed


def select_unconfirmed(evaluation_ids: Sequence[int]) -> Select[EvaluationMark, RollEntry]:
    """Select the respondents whose answer, entered by staff, awaits a second person, in the order of entry."""
    return (
        select(EvaluationMark, RollEntry)
        .join(RollEntry, RollEntry.id == EvaluationMark.entry_id)
        .where(EvaluationMark.evaluation_id.in_(evaluation_ids), EvaluationMark.awaits_check)
        .order_by(EvaluationMark.at, EvaluationMark.entry_id)
    )


def count_by_channel(evaluation_id: int) -> dict[str, int]:
    query = select(EvaluationMark.channel, func.count()).where(EvaluationMark.evaluation_id == evaluation_id)
    return {row[0]: row[1] for row in db.session.execute(query.group_by(EvaluationMark.channel))}


# Results


def load_tallies(evaluation_id: int) -> dict[bool, Tally]:
    """Return a closed evaluation's tallies for invited residents (key True) and volunteers (key False)."""
    query = (
        select(
            EvaluationAnswer.drawn,
            func.count(),
            func.sum(case((EvaluationAnswer.solved, 1), else_=0)),
            func.sum(EvaluationAnswer.satisfaction),
        )
        .where(EvaluationAnswer.evaluation_id == evaluation_id)
        .group_by(EvaluationAnswer.drawn)
    )
    tallies = {
        bool(row[0]): Tally(int(row[1]), int(row[2]), int(row[3])) for row in db.session.execute(query)
    }
    return {True: Tally(), False: Tally()} | tallies


def count_staff_answers(evaluation_id: int) -> int:
    query = select(func.count()).where(EvaluationMark.evaluation_id == evaluation_id, EvaluationMark.drawn)
    return db.session.scalar(query.where(EvaluationMark.channel != "web")) or 0


class EvaluationRound(NamedTuple):
    """A round's draw and, once started, its evaluation. Small projects and old rounds may lack a draw."""

    draw: EvaluationDraw | None
    lot: RandomDraw | None
    evaluation: Evaluation | None


def list_rounds(project_id: int) -> list[EvaluationRound]:
    drawn = _list_drawn_rounds(project_id)
    drawn_ids = [round_.evaluation.id for round_ in drawn if round_.evaluation]
    query = select(Evaluation).where(Evaluation.project_id == project_id, Evaluation.id.not_in(drawn_ids))
    undrawn = db.session.scalars(query.order_by(Evaluation.number.desc()))
    return drawn + [EvaluationRound(None, None, evaluation) for evaluation in undrawn]


def _list_drawn_rounds(project_id: int) -> list[EvaluationRound]:
    query = (
        select(EvaluationDraw, RandomDraw, Evaluation)
        .join(RandomDraw, RandomDraw.id == EvaluationDraw.lot_id)
        .outerjoin(
            Evaluation,
            (Evaluation.project_id == EvaluationDraw.project_id)
            & (Evaluation.number == EvaluationDraw.number),
        )
        .where(EvaluationDraw.project_id == project_id)
        .order_by(EvaluationDraw.number.desc())
    )
    return [EvaluationRound(*row) for row in db.session.execute(query)]


class ResidentStatus(NamedTuple):
    lot_code: str | None
    """Their public code in the random draw."""
    asked: bool
    answered: bool


def get_resident_status(course: EvaluationRound, person_id: int, entry_id: int) -> ResidentStatus:
    evaluation_id = course.evaluation.id if course.evaluation else 0
    draw_id = course.lot.id if course.lot else 0
    draw_code = (
        select(DrawEntrant.code)
        .where(DrawEntrant.lot_id == draw_id, DrawEntrant.member_id == person_id)
        .scalar_subquery()
    )
    drawn = select(EvaluationInvitation.rank).where(
        EvaluationInvitation.evaluation_id == evaluation_id,
        EvaluationInvitation.entry_id.in_(entries_like(entry_id)),
    )
    answered = select(EvaluationMark.entry_id).where(
        EvaluationMark.evaluation_id == evaluation_id, EvaluationMark.entry_id.in_(entries_like(entry_id))
    )
    row = db.session.execute(select(draw_code, drawn.exists(), answered.exists())).one()
    undrawn = course.lot is not None and course.lot.drawn_at is None
    code = waiting_code(draw_id, person_id) if undrawn and row[0] is None else row[0]
    return ResidentStatus(code, bool(row[1]), bool(row[2]))


def next_to_call(evaluation_id: int, before: datetime) -> EvaluationInvitation | None:
    """Return the least-called outstanding invitee with a phone who was not called since `before`."""
    has_phone = (
        select(PersonSecret.id)
        .join(RollEntry, RollEntry.person_id == PersonSecret.person_id)
        .where(
            RollEntry.id == EvaluationInvitation.entry_id,
            PersonSecret.kind == "phone",
            PersonSecret.ciphertext.is_not(None),
        )
        .exists()
    )
    query = _select_pending_invitees(evaluation_id).where(
        has_phone, or_(EvaluationInvitation.called_at.is_(None), EvaluationInvitation.called_at < before)
    )
    return db.session.scalar(query.order_by(EvaluationInvitation.calls, EvaluationInvitation.rank).limit(1))


def being_called(evaluation_id: int, by_id: int, since: datetime) -> EvaluationInvitation | None:
    """Return the invitee assigned to staff member `by_id` since `since` whose call has no outcome yet, or None."""
    return db.session.scalar(*_select_being_called(evaluation_id, by_id, since))


@built_once
def _select_being_called(evaluation_id: int, by_id: int, since: datetime) -> Select[EvaluationInvitation]:
    query = _select_pending_invitees(evaluation_id).where(
        EvaluationInvitation.caller_id == by_id, EvaluationInvitation.called_at >= since
    )
    return query.order_by(EvaluationInvitation.called_at.desc()).limit(1)


def _select_pending_invitees(evaluation_id: int) -> Select[EvaluationInvitation]:
    return select(EvaluationInvitation).where(
        EvaluationInvitation.evaluation_id == evaluation_id, is_silent()
    )
