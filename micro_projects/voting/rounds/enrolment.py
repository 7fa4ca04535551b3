"""Freeze a round's roll: snapshot it in the freezing transaction, then write the voter rows in batches.

Inserting 15,000 rows at once takes PostgreSQL a third of a second. The snapshot is independent of later roll
changes.
"""

from __future__ import annotations

from typing import NamedTuple

from sqlalchemy import Text, case, cast, delete, func, literal_column, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.roll import change_detection
from micro_projects.community.people.roll.pending_removals import HAS_VOTE, VOTING_FLAT
from micro_projects.cycles.models import Cycle
from micro_projects.db import bulk
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.voting.rounds import queries
from micro_projects.voting.rounds.households import people_of
from micro_projects.voting.rounds.models import Round, RoundEnrolment, RoundMember, RoundVoter

PART = 500
"""The range of roll entry ids in one batch."""
FEW = 500
"""A roll of up to this many voters is written in the freezing transaction itself."""
UNDER_WAY = Refusal(
    "enrolling",
    N_("本轮名册刚刚冻结，系统正在登记投票人。"),
    N_("请一分钟后重试。名册已确定，不会再变动。"),
    409,
)


class RollSnapshot(NamedTuple):
    since: int
    """The latest audit entry id before the snapshot was read."""
    parts: dict[int, str]
    """Batch number → entries, in the format of `RoundEnrolment.entries`."""
    voters: int


def read(unit: str, place_id: int, ahead: RollSnapshot | None = None) -> RollSnapshot:
    """Snapshot the community's roll, grouped by household if `unit` requires. Slow: best called before the
    transaction.

    Returns the earlier snapshot `ahead` if no audit entry has been written since.
    """
    last_audit_id = change_detection.get_last_audit_id()
    if ahead is not None and ahead.since == last_audit_id:
        return ahead
    encoded = cast(RollEntry.id, Text)
    if unit == "household":
        first_in_household = cast(func.min(RollEntry.id).over(partition_by=VOTING_FLAT), Text)
        encoded = case((VOTING_FLAT == "", encoded), else_=encoded + ":" + first_in_household)  # type: ignore[assignment]
    entries = (
        select(RollEntry.id.op("/")(literal_column(str(PART))).label("part"), encoded.label("said"))
        .where(RollEntry.place_id == place_id, HAS_VOTE)
        .subquery()
    )
    query = select(entries.c.part, func.aggregate_strings(entries.c.said, " ")).group_by(entries.c.part)
    parts = {row[0]: row[1] for row in db.session.execute(query)}
    return RollSnapshot(last_audit_id, parts, sum(map(_count_voters, parts.values())))


def _count_voters(entries: str) -> int:
    return sum(len(set(entry.split(":"))) == 1 for entry in entries.split())


def store_snapshot(round_: Round, roll: RollSnapshot) -> None:
    """Store the snapshot as the round's roll; for a small roll, write the voter rows immediately."""
    bulk.insert_rows(
        RoundEnrolment, "round_id part entries", [(round_.id, *part) for part in roll.parts.items()]
    )
    if round_.roll_size <= FEW:
        finish(round_)


def write_next_batch(round_: Round) -> bool:
    """Expand the next batch of a round's voter roll snapshot into individual voter rows; return True, or False if
    no batch was left.

    A household votes under its lowest entry id, so that row is always written before its members'.
    """
    in_round = RoundEnrolment.round_id == round_.id
    query = select(RoundEnrolment.part, RoundEnrolment.entries).where(in_round).order_by(RoundEnrolment.part)
    batch = db.session.execute(query.limit(1)).first()
    if batch is None:
        return False
    entries = sorted(tuple(map(int, entry.split(":"))) for entry in batch.entries.split())
    bulk.insert_rows(
        RoundVoter, "round_id entry_id", [(round_.id, entry[0]) for entry in entries if entry[0] == entry[-1]]
    )
    bulk.insert_rows(
        RoundMember, "round_id entry_id voter_id", [(round_.id, *entry) for entry in entries if entry[1:]]
    )
    db.session.execute(delete(RoundEnrolment).where(in_round, RoundEnrolment.part == batch.part))
    return True


def finish(round_: Round) -> None:
    """Write all remaining voter rows of a frozen round. Must run before any state transition."""
    while round_.state == "frozen" and write_next_batch(round_):
        pass


def require_whole(round_: Round) -> None:
    pending_batch = select(RoundEnrolment.part).where(RoundEnrolment.round_id == round_.id).limit(1)
    require(round_.state != "frozen" or db.session.scalar(pending_batch) is None, UNDER_WAY)


def waiting() -> dict[int, int]:
    """Return, by round id, the number of voters in the snapshot whose rows are not yet written."""
    counts: dict[int, int] = {}
    for round_id, entries in db.session.execute(select(RoundEnrolment.round_id, RoundEnrolment.entries)):
        counts[round_id] = counts.get(round_id, 0) + _count_voters(entries)
    return counts


def list_voting_units(place_id: int) -> set[str]:
    """Return the `unit` of each of a community's open batches in which residents vote."""
    query = select(Cycle).join(SubjectRow, SubjectRow.id == Cycle.id)
    batches = db.session.scalars(query.where(SubjectRow.place_id == place_id, Cycle.state == "open"))
    procedures = (batch.pack.for_procedure(simplified) for batch in batches for simplified in (False, True))
    return {ruleset.unit for ruleset in procedures if ruleset.resolve_by == "residents"}


def is_vote_under_way(place_id: int) -> bool:
    return bool(queries.of_place(place_id, "frozen", "open"))


def list_voting_rights(person_id: int) -> dict[str, tuple[int, int, bool, bool]]:
    """Return the person's right to vote in each round not yet closed, by round code.

    Each is (their roll entry id, the entry id it votes under, whether the ballot is shared with a household,
    whether it is cast).
    """
    rights = {}
    for entry in db.session.scalars(select(RollEntry).where(RollEntry.person_id == person_id)).all():
        for round_ in queries.of_place(entry.place_id, "frozen", "open"):
            require_whole(round_)
            member = db.session.get(RoundMember, (round_.id, entry.id))
            voter_status = queries.get_entry_status(round_.id, member.voter_id if member else entry.id)
            if voter_status.entry_id:
                shared = people_of(round_.id, [voter_status.entry_id]) != [person_id]
                rights[round_.code] = (
                    entry.id,
                    voter_status.entry_id,
                    shared,
                    voter_status.channel is not None,
                )
    return rights
