"""Re-elections with their people and progress."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Sequence
from dataclasses import dataclass, field
from datetime import datetime

from sqlalchemy import ColumnElement, Select, and_, exists, select

from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.activation.models import Activation
from micro_projects.community.people.models import Person
from micro_projects.community.places.models import Place
from micro_projects.db.query_cache import built_once
from micro_projects.extensions import db
from micro_projects.onboarding.handover.models import (
    Handover,
    HandoverDuty,
    HandoverPerson,
    HandoverSharedDuty,
)


@dataclass(slots=True)
class Successor:
    """A person named by a re-election, and how far they have got."""

    row: HandoverPerson
    token: str
    duties: list[HandoverDuty | HandoverSharedDuty] = field(default_factory=list)
    slips: list[Activation] = field(default_factory=list)
    """Those printed since the confirmation."""

    @property
    def id(self) -> int:
        return self.row.person_id

    @property
    def roles(self) -> frozenset[str]:
        """Their duties in the new council."""
        return frozenset(duty.role for duty in self.duties)

    @property
    def is_activated(self) -> bool:
        """Whether the account is their own. Only a slip proves that, since the recorder typed their phone number."""
        return not self.row.needs_slip or any(slip.used_at for slip in self.slips)

    def lacks_slip(self, now: datetime) -> bool:
        """Return whether they need a slip and have no valid one."""
        return not self.is_activated and all(slip.ended_at or slip.expires_at <= now for slip in self.slips)


def find_latest(place_id: int) -> Handover | None:
    return db.session.scalar(
        select(Handover).filter_by(place_id=place_id).order_by(Handover.id.desc()).limit(1)
    )


def list_open(place_ids: Sequence[int], now: datetime) -> Sequence[Handover]:
    """Return the re-elections that await a decision or a successor, oldest first."""
    return db.session.scalars(*_select_open(place_ids, now)).all()


@built_once
def _select_open(place_ids: Sequence[int], now: datetime) -> Select[Handover]:
    is_open = Handover.closes_at.is_(None) | (Handover.closes_at > now)
    return select(Handover).where(Handover.place_id.in_(place_ids), is_open).order_by(Handover.id)


def list_awaiting(person_id: int, now: datetime) -> Sequence[Handover]:
    """Return the confirmed, unfinished re-elections that name a person."""
    query = select(Handover).join(HandoverPerson).where(HandoverPerson.person_id == person_id)
    return db.session.scalars(query.where(Handover.closes_at > now)).all()


def select_unactivated(now: datetime) -> Select[int]:
    """Select the ids of the people whose slips only an unfinished handover may issue."""
    has_activated = exists().where(_is_handover_slip(), Activation.used_at.is_not(None))
    return (
        select(HandoverPerson.person_id)
        .join(Handover)
        .where(Handover.closes_at > now, HandoverPerson.needs_slip, ~has_activated)
    )


def _is_handover_slip() -> ColumnElement[bool]:
    return and_(
        Activation.person_id == HandoverPerson.person_id,
        Activation.issued_at >= Handover.decided_at,
        Activation.channel == "",
    )


def load_successors(handovers: Sequence[Handover]) -> dict[int, list[Successor]]:
    """Return each re-election's people by its id, members first, in three queries."""
    ids = [handover.id for handover in handovers]
    query = (
        select(HandoverPerson, Person.token, Activation)
        .join(Person, Person.id == HandoverPerson.person_id)
        .join(Handover, Handover.id == HandoverPerson.handover_id)
        .outerjoin(Activation, _is_handover_slip())
        .where(HandoverPerson.handover_id.in_(ids))
        .order_by(HandoverPerson.position.nulls_last(), Person.id, Activation.id)
        .execution_options(populate_existing=True)
    )
    people: dict[int, dict[int, Successor]] = {key: {} for key in ids}
    for row, token, slip in db.session.execute(query):
        successor = people[row.handover_id].setdefault(row.person_id, Successor(row, token))
        if slip is not None:
            successor.slips.append(slip)
    duties: list[HandoverDuty | HandoverSharedDuty] = [
        *db.session.scalars(select(HandoverDuty).where(HandoverDuty.handover_id.in_(ids))),
        *db.session.scalars(select(HandoverSharedDuty).where(HandoverSharedDuty.handover_id.in_(ids))),
    ]
    for duty in sorted(duties, key=lambda duty: duty.role):
        people[duty.handover_id][duty.person_id].duties.append(duty)
    return {key: list(successors.values()) for key, successors in people.items()}


def load_held_roles(place: Place, now: datetime) -> dict[int, set[str]]:
    """Return the roles that people hold in their own right in or above a community."""
    held: dict[int, set[str]] = defaultdict(set)
    for holder in people_queries.holders(place.path, now):
        if not holder.acting:
            held[holder.person_id].add(holder.role)
    return held


def list_leavers(
    place: Place, duties: Collection[tuple[str, int]], now: datetime
) -> dict[str, list[people_queries.Holder]]:
    """Return, by role, the holders who lose a duty because these (role, person id) successors leave them out."""
    named_roles = dict(duties)
    leavers = defaultdict(list)
    for holder in people_queries.holders(place.path, now):
        is_replaced = holder.role in named_roles and holder.path == place.path and not holder.acting
        if is_replaced and (holder.role, holder.person_id) not in duties:
            leavers[holder.role].append(holder)
    return dict(leavers)
