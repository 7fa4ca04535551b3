"""Queries for residents who need a printed notice slip, one per household."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Select, String, and_, case, cast, func, or_, select

from micro_projects.community.messaging.models import Announcement, DeliveryChoice, Dispatch
from micro_projects.community.messaging.queries import HAS_FAILED
from micro_projects.community.messaging.rules import ANNOUNCED, BEGAN, PAPER
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.activation.queries import an_address, open_channels
from micro_projects.community.people.activation.rules import ADDRESSES
from micro_projects.community.people.models import PersonSecret, RollEntry
from micro_projects.community.people.roll.household_rules import door_order
from micro_projects.community.places.models import Place
from micro_projects.db.expressions import in_or_below
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.extensions import db


class SlipRecipient(NamedTuple):
    person_id: int
    grid: str
    household: str

    @property
    def door(self) -> tuple[str, str, int]:
        """Return the key of those who share one slip: the household, or the person if it is unknown."""
        return self.grid, self.household, 0 if self.household else self.person_id


def _build_needs_slip_conditions(channels: Sequence[str]) -> list[ColumnElement[bool]]:
    """Return the SQL conditions for a roll entry that needs an announcement on paper: its message failed, or it has
    no address on `channels`; and no slip was printed yet. An account does not count, as nobody visits its inbox
    unprompted.

    Having voted is deliberately not checked, as whoever hands out slips would learn it. For a reminder, which skips
    voters, failure of the subject's first message is therefore used instead.
    """
    kinds = [ADDRESSES[channel] for channel in channels]
    address = select(PersonSecret.id).where(PersonSecret.person_id == RollEntry.person_id, an_address(kinds))
    if "wechat" in channels:  # announcements go there only on request
        subscribers = select(DeliveryChoice.person_id).where(DeliveryChoice.channel == "wechat")
        address = address.where((PersonSecret.kind != "wechat") | PersonSecret.person_id.in_(subscribers))
    person_suffix = "-" + cast(RollEntry.person_id, String)
    opening_key = cast(Announcement.subject_id, String) + f"-{BEGAN}"
    broadcast_key = case((Announcement.but == "", Announcement.key), else_=opening_key)
    failed = select(Dispatch.id).where(
        Dispatch.person_id == RollEntry.person_id,
        HAS_FAILED,
        Dispatch.said.contains(f'"{ANNOUNCED}":"' + broadcast_key + '"'),
    )
    printed = select(Dispatch.id).where(Dispatch.key == Announcement.key + person_suffix + "-" + PAPER)
    return [
        RollEntry.place_id == Announcement.place_id,
        RollEntry.removed_at.is_(None),
        RollEntry.added_at <= Announcement.at,
        or_(~address.exists(), failed.exists()),
        ~printed.exists(),
    ]


def _load_in_door_order(entry_query: Select[RollEntry]) -> list[SlipRecipient]:
    """Run the roll entry query and return its residents in door-to-door order."""
    grid = get_alias(Place, "grid")
    query = entry_query.with_only_columns(
        RollEntry.person_id, func.coalesce(grid.name, ""), RollEntry.household
    )
    query = query.outerjoin(grid, grid.id == RollEntry.grid_id)
    rows = db.session.execute(query.add_columns(RollEntry.grid_id, RollEntry.id))
    ordered = sorted(rows, key=lambda row: (row.grid_id or 0, door_order(row.household), row.id))
    return [SlipRecipient(*row[:3]) for row in ordered]


def announcement(place_id: int, key: str, now: datetime) -> Announcement | None:
    query = select(Announcement).where(Announcement.place_id == place_id, Announcement.until > now)
    return db.session.scalar(query.where(Announcement.key == key))


def waiting(announcement: Announcement, among: Sequence[int] | None = None) -> list[SlipRecipient]:
    """Return the residents who still need a slip, optionally only those `among` these person ids."""
    query = select(RollEntry).join(
        Announcement, and_(Announcement.id == announcement.id, *_build_needs_slip_conditions(open_channels()))
    )
    return _load_in_door_order(query if among is None else query.where(RollEntry.person_id.in_(among)))


def printed(announcement: Announcement, at: datetime) -> list[SlipRecipient]:
    """Return the residents whose slips for the announcement were printed in the batch at time `at`."""
    return _load_in_door_order(
        select(RollEntry)
        .join(Dispatch, Dispatch.person_id == RollEntry.person_id)
        .where(RollEntry.place_id == announcement.place_id, RollEntry.removed_at.is_(None))
        .where(*_build_slip_conditions(announcement.key), Dispatch.at == at)
    )


def _build_slip_conditions(key: Any) -> list[ColumnElement[bool]]:
    return [Dispatch.channel == PAPER, Dispatch.key.startswith(key + "-")]


class PendingSlips(NamedTuple):
    announcement: Announcement
    place: Place
    people: int


def list_pending_slips(paths: Sequence[str], now: datetime) -> list[PendingSlips]:
    """Return the active announcements with unprinted slips in or below these area paths, earliest expiry first."""
    if not paths:
        return []
    return [
        PendingSlips(*row)
        for row in db.session.execute(*_select_pending_slips(paths, now, channels=tuple(open_channels())))
    ]


@built_once
def _select_pending_slips(
    below: Sequence[str], now: datetime, *, channels: tuple[str, ...]
) -> Select[Announcement, Place, int]:
    """Count, by announcement and community, the residents who still need a printed slip.

    Only unexpired, fully delivered announcements in or below these paths are included.
    """
    return (
        select(Announcement, Place, func.count(RollEntry.id))
        .join(Place, Place.id == Announcement.place_id)
        .join(RollEntry, and_(*_build_needs_slip_conditions(channels)))
        .where(Announcement.until > now, Announcement.done)
        .where(in_or_below(Place.path, below))
        .group_by(Announcement.id, Place.id)
        .order_by(Announcement.until, Announcement.id)
    )


class Batch(NamedTuple):
    announcement: Announcement
    at: datetime
    people: int


def batches(place_id: int, now: datetime) -> list[Batch]:
    """Return the printed batches of a community's unexpired announcements, newest first."""
    query = (
        select(Announcement, Dispatch.at, func.count(Dispatch.id))
        .join(Dispatch, and_(*_build_slip_conditions(Announcement.key), Dispatch.at >= Announcement.at))
        .where(Announcement.place_id == place_id, Announcement.until > now)
        .group_by(Announcement.id, Dispatch.at)
        .order_by(Dispatch.at.desc())
    )
    return [Batch(*row) for row in db.session.execute(query)]


def names(told: Sequence[SlipRecipient]) -> Mapping[int, str]:
    """Return the real names, by person id, to print on the notice slips of residents without a household."""
    return people_queries.secrets(
        [recipient.person_id for recipient in told if not recipient.household], "name"
    )
