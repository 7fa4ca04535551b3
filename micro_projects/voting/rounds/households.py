"""One ballot per household (一户一票): any member may cast it, and the first one cast is final.

A household votes under one member's row on the frozen roll (`RoundVoter`); `RoundMember` lists who shares it. In a
per-resident round there are no member rows and each entry votes under its own.
"""

from __future__ import annotations

import json
from collections.abc import Collection, Iterable
from typing import Any

from sqlalchemy import ColumnElement, func, select

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.roll.comparison_rules import MOVED
from micro_projects.community.people.rules import VOTE_JOINED
from micro_projects.db.query_cache import get_alias
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_
from micro_projects.voting.rounds.models import RollMark, RoundMember, RoundVoter

_BATCH_SIZE = 10_000
"""Voters per query. Each id is bound three times; SQLite allows 32,766 parameters and PostgreSQL 65,535."""


def row_of(round_id: Any, entry_id: Any) -> ColumnElement[int]:
    """Return a SQL expression for the entry id under which `entry_id` votes: its household's, else its own."""
    household_voter = select(RoundMember.voter_id).where(
        RoundMember.round_id == round_id, RoundMember.entry_id == entry_id
    )
    return func.coalesce(household_voter.correlate_except(RoundMember).scalar_subquery(), entry_id)


def channel_of(round_id: Any, voter_id: Any) -> ColumnElement[str]:
    """Return the SQL expression for the channel of a voter's ballot.

    Look up per row (NULL if no vote): a join is as fast only with current PostgreSQL statistics.
    """
    query = select(RollMark.channel).where(RollMark.round_id == round_id, RollMark.entry_id == voter_id)
    return query.correlate_except(RollMark).scalar_subquery()


_OWN_ENTRY = get_alias(RollEntry, "own in a household")
_JOINED = select(_OWN_ENTRY.id).where(
    _OWN_ENTRY.id == RoundVoter.entry_id, _OWN_ENTRY.removed_reason == VOTE_JOINED
)
VOTES = _JOINED.correlate_except(_OWN_ENTRY).scalar_subquery().is_(None)
"""Condition: this frozen-roll row can vote, that is, it is not a merged duplicate registration."""


def match_round_community(round_id: int) -> ColumnElement[bool]:
    """Return a SQL condition that a `RollEntry` is in the round's community, so that PostgreSQL skips other rolls."""
    place_id = select(SubjectRow.place_id).where(SubjectRow.id == round_id).correlate(None)
    return RollEntry.place_id == place_id.scalar_subquery()


def people_of(round_id: int, entry_ids: Iterable[int]) -> list[int]:
    """Return everyone who may cast these voters' ballots, household members included."""
    entries = list(entry_ids)
    voter_id = row_of(round_id, RollEntry.id)
    people: dict[int, int] = {}
    for start in range(0, len(entries), _BATCH_SIZE):
        batch = entries[start : start + _BATCH_SIZE]
        member_entries = select(RoundMember.entry_id).where(
            RoundMember.round_id == round_id, RoundMember.voter_id.in_(batch)
        )
        own_entries = select(RollEntry.id).where(RollEntry.id.in_(batch)).correlate(None)
        all_entries = own_entries.union(
            member_entries
        )  # With OR instead of UNION, PostgreSQL scans the whole district's roll.
        query = select(RollEntry.id, RollEntry.person_id).where(
            RollEntry.id.in_(all_entries), voter_id.in_(batch)
        )
        people.update(db.session.execute(query).all())
    return [people[entry] for entry in sorted(people)]


def find_remaining_members(round_id: int, voter_ids: Collection[int]) -> dict[int, RollEntry]:
    """Return each household's first member still on the roll, preferring one who has not moved."""
    query = (
        select(RoundMember.voter_id, RollEntry)
        .join(RollEntry, RollEntry.id == RoundMember.entry_id)
        .where(RoundMember.round_id == round_id, RoundMember.voter_id.in_(voter_ids))
        .where(RollEntry.removed_at.is_(None))
    )
    members_by_voter: dict[int, list[RollEntry]] = {}
    for voter, entry in db.session.execute(query):
        members_by_voter.setdefault(voter, []).append(entry)
    is_split = any(len({member.household for member in members}) > 1 for members in members_by_voter.values())
    moved = _moved_since_freezing(round_id) if is_split else set()
    return {
        voter: min(members, key=lambda member: (member.id in moved, member.id))
        for voter, members in members_by_voter.items()
    }


def _moved_since_freezing(round_id: int) -> set[int]:
    """Return the ids of the roll entries whose household changed.

    The roll has no history, so changes of household come from the audit trail.
    """
    conditions = (AuditEntry.subject_id == round_id, AuditEntry.subject_kind == "round")
    freeze_audit_id = (
        db.session.scalar(select(AuditEntry.id).where(*conditions).order_by(AuditEntry.id).limit(1)) or 0
    )
    query = select(AuditEntry.facts).where(
        # Uses the index to skip votes and all other entries with a subject.
        AuditEntry.subject_id.is_(None),
        AuditEntry.id > freeze_audit_id,
        AuditEntry.act == "people.mend_resident",
    )
    corrections = map(json.loads, db.session.scalars(query))
    return {facts["entry"] for facts in corrections if {"household", MOVED} & set(facts.get("what", ()))}


_HOUSEHOLD_MESSAGES = (
    N_(
        "%(place)s%(year)d年第%(number)d轮居民投票已定：%(projects)d个项目，预算%(budget)s，名册%(roll)d户，"
        "从%(opens)s投到%(closes)s。"
    ),
    N_("%(round)s开始投票：名册%(roll)d户，到%(closes)s截止。"),
    N_("%(round)s到截止时有%(voted)d户投票，不到名册%(roll)d户的规定比例，延长一次，到%(closes)s截止。"),
    N_("%(round)s投票截止：名册%(roll)d户，%(voted)d户投票。选票和名册登记的指纹已在开启之前公布。"),
    N_(
        "%(round)s延长后有%(voted)d户投票，仍不到名册%(roll)d户的规定比例：选票不开启，由居民议事会逐项表决。"
    ),
    N_("%(round)s选票核对完毕：名册登记%(marks)d户，选票%(ballots)d张。"),
    N_(
        "%(round)s选票核对完毕：名册登记%(marks)d户，选票%(ballots)d张；有差异，已书面说明，计票后再证明能不能改变结果。"
    ),
    N_(
        "居民投票选出%(winners)d个项目，共%(spent)s，预算%(budget)s；收到选票%(ballots)d张，名册%(roll)d户，投票编号%(round)s。"
        "对结果有异议的，可以在公示期内提出。"
    ),
)
IN_HOUSEHOLDS = {text.replace("户", "人"): text for text in _HOUSEHOLD_MESSAGES}
"""Message id that counts residents → the one that counts households."""
