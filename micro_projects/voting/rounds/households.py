"""One ballot per household (一户一票): any member may cast it, and the last one cast counts.

A household votes under one member's row on the frozen roll (`RoundVoter`); `RoundMember` lists who shares it. In a
per-resident round there are no member rows and each entry votes under its own.
"""

from __future__ import annotations

import json
from collections.abc import Collection, Iterable
from typing import Any

from sqlalchemy import ColumnElement, func, select

from micro_projects.community.journal.models import JournalEntry, SubjectRow
from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.roll.comparison_rules import MOVED
from micro_projects.community.people.rules import VOTE_JOINED
from micro_projects.db.query_cache import get_alias
from micro_projects.extensions import db
from micro_projects.voting.rounds.models import RollMark, RoundMember, RoundVoter

_AT_ONCE = 10_000
"""Voters per query. Each id is bound three times; SQLite allows 32,766 parameters and PostgreSQL 65,535."""


def row_of(round_id: Any, entry_id: Any) -> ColumnElement[int]:
    """Return a SQL expression for the entry id under which `entry_id` votes: its household's, else its own."""
    shared = select(RoundMember.voter_id).where(
        RoundMember.round_id == round_id, RoundMember.entry_id == entry_id
    )
    return func.coalesce(shared.correlate_except(RoundMember).scalar_subquery(), entry_id)


def channel_of(round_id: Any, voter_id: Any) -> ColumnElement[str]:
    """Return a SQL expression for the channel of a voter's ballot; NULL if they have not voted.

    It is a per-row lookup, because a join is as fast only while PostgreSQL's statistics are current.
    """
    marked = select(RollMark.channel).where(RollMark.round_id == round_id, RollMark.entry_id == voter_id)
    return marked.correlate_except(RollMark).scalar_subquery()


_OWN = get_alias(RollEntry, "own in a household")
_JOINED = select(_OWN.id).where(_OWN.id == RoundVoter.entry_id, _OWN.removed_reason == VOTE_JOINED)
VOTES = _JOINED.correlate_except(_OWN).scalar_subquery().is_(None)
"""Condition: this frozen-roll row can vote, that is, it is not a merged duplicate registration."""


def of_its_place(round_id: int) -> ColumnElement[bool]:
    """Return a SQL condition that a `RollEntry` is in the round's community, so that PostgreSQL skips other rolls."""
    here = select(SubjectRow.place_id).where(SubjectRow.id == round_id).correlate(None)
    return RollEntry.place_id == here.scalar_subquery()


def people_of(round_id: int, entry_ids: Iterable[int]) -> list[int]:
    """Return the ids of everyone who may cast these voters' ballots, including household members, for
    notifications.
    """
    entries, row = list(entry_ids), row_of(round_id, RollEntry.id)
    people: dict[int, int] = {}
    for start in range(0, len(entries), _AT_ONCE):
        some = entries[start : start + _AT_ONCE]
        lives = select(RoundMember.entry_id).where(
            RoundMember.round_id == round_id, RoundMember.voter_id.in_(some)
        )
        own = select(RollEntry.id).where(RollEntry.id.in_(some)).correlate(None)
        either = own.union(lives)  # With OR instead of UNION, PostgreSQL scans the whole district's roll.
        query = select(RollEntry.id, RollEntry.person_id).where(RollEntry.id.in_(either), row.in_(some))
        people.update(db.session.execute(query).all())
    return [people[entry] for entry in sorted(people)]


def who_stayed(round_id: int, voter_ids: Collection[int]) -> dict[int, RollEntry]:
    """Return, by voter id, the household's first member still on the roll, preferring one who has not moved since
    freezing.
    """
    query = (
        select(RoundMember.voter_id, RollEntry)
        .join(RollEntry, RollEntry.id == RoundMember.entry_id)
        .where(RoundMember.round_id == round_id, RoundMember.voter_id.in_(voter_ids))
        .where(RollEntry.removed_at.is_(None))
    )
    homes: dict[int, list[RollEntry]] = {}
    for voter, entry in db.session.execute(query):
        homes.setdefault(voter, []).append(entry)
    apart = any(len({one.household for one in home}) > 1 for home in homes.values())
    moved = _moved_since_freezing(round_id) if apart else set()
    return {voter: min(home, key=lambda one: (one.id in moved, one.id)) for voter, home in homes.items()}


def _moved_since_freezing(round_id: int) -> set[int]:
    """Return the ids of roll entries whose household changed since freezing, from the audit trail; the roll has no
    history.
    """
    own = (JournalEntry.subject_id == round_id, JournalEntry.subject_kind == "round")
    frozen = db.session.scalar(select(JournalEntry.id).where(*own).order_by(JournalEntry.id).limit(1)) or 0
    query = select(JournalEntry.facts).where(
        # Uses the index to skip votes and all other entries with a subject.
        JournalEntry.subject_id.is_(None),
        JournalEntry.id > frozen,
        JournalEntry.act == "people.mend_resident",
    )
    mended = map(json.loads, db.session.scalars(query))
    return {one["entry"] for one in mended if {"household", MOVED} & set(one.get("what", ()))}
