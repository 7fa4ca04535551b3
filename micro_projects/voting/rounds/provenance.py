"""How a round's voters came to vote: who was added or recovered, and through which colleague.

All of it is read from the audit trail and the codes, so casting a ballot stores nothing more. Only the voter
concerned and whoever checks the vote may see more than totals.
"""

from __future__ import annotations

import json
from collections.abc import Collection
from datetime import datetime

from sqlalchemy import ColumnElement, Select, and_, exists, func, or_, select, union_all

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.people.appointments.queries import find_doubted
from micro_projects.community.people.appointments.rules import CONFIRMERS
from micro_projects.community.people.models import Account, RollEntry
from micro_projects.community.people.queries import holders
from micro_projects.community.people.roll.growth_models import RollGrowth
from micro_projects.db.query_cache import get_alias
from micro_projects.extensions import db
from micro_projects.voting.codes.models import BoothCheckin, CodeRun, VotingCode
from micro_projects.voting.rounds.households import channel_of, match_round_community, people_of, row_of
from micro_projects.voting.rounds.models import RollMark, Round
from micro_projects.voting.rounds.rules import CHANNELS
from micro_projects.voting.samples.check_models import VoteCall

_EARLIER = get_alias(AuditEntry, "earlier admission")
_WAS_ADMITTED = exists().where(
    _EARLIER.on_behalf_of == AuditEntry.on_behalf_of,
    _EARLIER.id < AuditEntry.id,
    _EARLIER.act.in_(("people.admit", "people.redeem_invitation")),
)
_IS_RECOVERY = or_(
    AuditEntry.act == "people.reset_password",
    and_(AuditEntry.act == "people.admit", AuditEntry.facts.contains('"way":"recovered"')),
    and_(AuditEntry.act == "people.activate", _WAS_ADMITTED),
)
"""Condition: this audit entry took the account of `on_behalf_of` away from whoever held it."""
_ADMISSIONS = (
    "people.admit",
    "people.add_resident",
    "people.redeem_invitation",
    "people.open_resident_account",
    "people.print_slip",
    "people.reset_password",
    "paper.hand_in",
)


def get_batch_opening(round_: Round) -> datetime:
    query = select(func.min(AuditEntry.at)).where(
        AuditEntry.subject_id == round_.cycle_id, AuditEntry.act.in_(("cycle.open", "cycle.open_batch"))
    )
    return db.session.scalar(query) or round_.opens_at


def match_added(since: datetime, until: datetime) -> ColumnElement[bool]:
    """Return the SQL condition that a `RollEntry` was added, restored or renamed after `since` and by `until`."""
    is_renaming = (AuditEntry.act == "people.mend_resident") & AuditEntry.facts.contains('"name"')
    restored = select(AuditEntry.on_behalf_of).where(
        AuditEntry.on_behalf_of.is_not(None),
        (AuditEntry.act == "people.add_resident") | is_renaming,
        AuditEntry.at > since,
        AuditEntry.at <= until,
    )
    return and_(RollEntry.added_at > since, RollEntry.added_at <= until) | RollEntry.person_id.in_(restored)


def select_recovered(round_: Round) -> Select[int | None]:
    """Select the ids of people, of any community, whose account was recovered while the round was open."""
    return select(AuditEntry.on_behalf_of).where(
        AuditEntry.on_behalf_of.is_not(None),
        AuditEntry.at.between(round_.opens_at, round_.closes_at),
        _IS_RECOVERY,
    )


def find_recovered_since(person_ids: Collection[int], since: datetime) -> set[int | None]:
    query = select(AuditEntry.on_behalf_of).where(
        AuditEntry.on_behalf_of.in_(person_ids), AuditEntry.at > since, _IS_RECOVERY
    )
    return set(db.session.scalars(query))


def list_checkable_voters(round_: Round) -> list[int]:
    """Return who voted, except online where every account that could have cast the ballot is known to be its owner's.

    Those are the accounts of office holders, and the ones confirmed in an earlier check, unless recovered since.
    """
    holder_ids = {holder.person_id for holder in holders(round_.path, round_.opens_at, tuple(CONFIRMERS))}
    known_since = dict.fromkeys(holder_ids - find_doubted(holder_ids, round_.opens_at), round_.opens_at)
    confirmed = (
        select(RollEntry.person_id, Round.opens_at)
        .join_from(VoteCall, RollEntry, RollEntry.id == VoteCall.entry_id)
        .join(Round, Round.id == VoteCall.round_id)
        .where(match_round_community(round_.id), VoteCall.answer == "yes", Round.unit == "resident")
        .where(channel_of(VoteCall.round_id, VoteCall.entry_id) == "web")
    )
    for person_id, since in db.session.execute(confirmed):
        known_since[person_id] = max(since, known_since.get(person_id, since))
    recoveries = select(AuditEntry.on_behalf_of, AuditEntry.at).where(
        AuditEntry.on_behalf_of.in_(known_since), _IS_RECOVERY
    )
    known = known_since.keys() - {
        person_id
        for person_id, at in db.session.execute(recoveries)
        if person_id and at >= known_since[person_id]
    }
    voter_id = row_of(round_.id, RollEntry.id)
    accounts = select(voter_id, Account.person_id).join_from(
        RollEntry, Account, Account.person_id == RollEntry.person_id
    )
    is_known: dict[int, bool] = {}
    for voter, person_id in db.session.execute(accounts.where(match_round_community(round_.id))):
        is_known[voter] = is_known.get(voter, True) and person_id in known
    marks = select(RollMark.entry_id, RollMark.channel).where(RollMark.round_id == round_.id)
    return [
        voter for voter, channel in db.session.execute(marks) if channel != "web" or not is_known.get(voter)
    ]


def map_entries(round_: Round, voter_ids: Collection[int]) -> dict[int, list[RollEntry]]:
    """Return the roll entries of everybody who could cast each voter's ballot."""
    voter_id = row_of(round_.id, RollEntry.id)
    query = select(voter_id, RollEntry).where(
        RollEntry.person_id.in_(people_of(round_.id, voter_ids)), voter_id.in_(voter_ids)
    )
    entries: dict[int, list[RollEntry]] = {voter: [] for voter in voter_ids}
    for voter, entry in db.session.execute(query.order_by(RollEntry.id)):
        entries[voter].append(entry)
    return entries


def map_channels(round_: Round, voter_ids: Collection[int]) -> dict[int, str]:
    """Return the label of the channel by which each voter voted."""
    query = select(RollMark.entry_id, RollMark.channel).filter_by(round_id=round_.id)
    return {
        voter: CHANNELS[channel]
        for voter, channel in db.session.execute(query.where(RollMark.entry_id.in_(voter_ids)))
    }


def map_involved(round_: Round, voter_ids: Collection[int]) -> dict[int, set[int]]:
    """Return for each voter their own people, and who listed, admitted or recovered them, or gave them a slip, letter
    or ballot.
    """
    entries = map_entries(round_, voter_ids)
    voters = {entry.person_id: voter for voter, each in entries.items() for entry in each}
    imports = select(RollGrowth.at, RollGrowth.issuer_id).filter_by(place_id=round_.place_id, way="file")
    importers = db.session.execute(imports).all()
    involved = {
        voter: {entry.person_id for entry in each}
        | {issuer_id for at, issuer_id in importers for entry in each if entry.added_at == at}
        for voter, each in entries.items()
    }
    admissions = select(AuditEntry).where(
        AuditEntry.on_behalf_of.in_(voters), AuditEntry.act.in_(_ADMISSIONS)
    )
    for row in db.session.scalars(admissions):
        admitter = json.loads(row.facts)["person"] if row.act == "people.redeem_invitation" else row.person_id
        if row.on_behalf_of and admitter:
            involved[voters[row.on_behalf_of]].add(admitter)
    letters = select(VotingCode.entry_id, CodeRun.by_id).join_from(
        VotingCode, CodeRun, VotingCode.run_id == CodeRun.id
    )
    givers = union_all(
        *(
            query.where(code.round_id == round_.id, code.entry_id.in_(voter_ids))
            for query, code in (
                (letters, VotingCode),
                (select(BoothCheckin.entry_id, BoothCheckin.by_id), BoothCheckin),
            )
        )
    )
    for voter, giver_id in db.session.execute(givers):
        involved[voter].add(giver_id)
    return involved
