"""One ballot for each household (一户一票): whoever lives there casts it, and the last one cast counts.

A household votes under the row that one of its entries has on the frozen roll (`RoundVoter`); `RoundMember` says who
shares it. Where residents vote there is no such row, and everybody votes under their own.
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
"""Voters in one statement, which names each three times: SQLite takes 32,766 values, PostgreSQL 65,535."""


def row_of(round_id: Any, entry_id: Any) -> ColumnElement[int]:
    """The entry under which another one votes in a round: its household's, else itself."""
    shared = select(RoundMember.voter_id).where(
        RoundMember.round_id == round_id, RoundMember.entry_id == entry_id
    )
    return func.coalesce(shared.correlate_except(RoundMember).scalar_subquery(), entry_id)


def channel_of(round_id: Any, voter_id: Any) -> ColumnElement[str]:
    """How the ballot of a row of the frozen roll came in; NULL while none has.

    Looked up by its key for each row: joined, it is as quick only while PostgreSQL knows how many have voted.
    """
    marked = select(RollMark.channel).where(RollMark.round_id == round_id, RollMark.entry_id == voter_id)
    return marked.correlate_except(RollMark).scalar_subquery()


_OWN = get_alias(RollEntry, "own in a household")
_JOINED = select(_OWN.id).where(_OWN.id == RoundVoter.entry_id, _OWN.removed_reason == VOTE_JOINED)
VOTES = _JOINED.correlate_except(_OWN).scalar_subquery().is_(None)
"""That a row of the frozen roll takes a ballot: it is not the second of somebody who was registered twice."""


def of_its_place(round_id: int) -> ColumnElement[bool]:
    """That an entry is of a round's community: told so, PostgreSQL joins a frozen roll without reading all others."""
    here = select(SubjectRow.place_id).where(SubjectRow.id == round_id).correlate(None)
    return RollEntry.place_id == here.scalar_subquery()


def people_of(round_id: int, entry_ids: Iterable[int]) -> list[int]:
    """Everybody who may cast these voters' ballots: they are told what is done in their name."""
    entries, row = list(entry_ids), row_of(round_id, RollEntry.id)
    people: dict[int, int] = {}
    for start in range(0, len(entries), _AT_ONCE):
        some = entries[start : start + _AT_ONCE]
        lives = select(RoundMember.entry_id).where(
            RoundMember.round_id == round_id, RoundMember.voter_id.in_(some)
        )
        own = select(RollEntry.id).where(RollEntry.id.in_(some)).correlate(None)
        either = own.union(lives)  # asked with OR, PostgreSQL reads the whole district's roll
        query = select(RollEntry.id, RollEntry.person_id).where(RollEntry.id.in_(either), row.in_(some))
        people.update(db.session.execute(query).all())
    return [people[entry] for entry in sorted(people)]


def who_stayed(round_id: int, voter_ids: Collection[int]) -> dict[int, RollEntry]:
    """By voter: the household's first who is still on the roll and, where they live apart now, has not moved."""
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
    """The roll keeps no earlier door; the journal knows whose was changed, at the counter or by a file."""
    own = (JournalEntry.subject_id == round_id, JournalEntry.subject_kind == "round")
    frozen = db.session.scalar(select(JournalEntry.id).where(*own).order_by(JournalEntry.id).limit(1)) or 0
    query = select(JournalEntry.facts).where(
        JournalEntry.subject_id.is_(None),  # by its index: votes, and all else about a subject, are not read
        JournalEntry.id > frozen,
        JournalEntry.act == "people.mend_resident",
    )
    mended = map(json.loads, db.session.scalars(query))
    return {one["entry"] for one in mended if {"household", MOVED} & set(one.get("what", ()))}
