"""How a round's voters came to vote: who was added, recovered or replaced, and through which colleague.

All of it is read from the audit trail and the codes, so casting a ballot stores nothing more. Only the voter
concerned and whoever checks the vote may see more than totals.
"""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Collection
from datetime import datetime

from sqlalchemy import ColumnElement, Select, and_, exists, func, or_, select

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.people.activation.models import Activation
from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.roll.growth_models import RollGrowth
from micro_projects.db.query_cache import get_alias
from micro_projects.extensions import db
from micro_projects.voting.codes.models import BoothCheckin, CodeRun, VotingCode
from micro_projects.voting.rounds.households import match_round_community, row_of
from micro_projects.voting.rounds.models import RollMark, Round

_EARLIER = get_alias(AuditEntry, "earlier admission")
_WAS_ADMITTED = exists().where(
    _EARLIER.on_behalf_of == AuditEntry.on_behalf_of,
    _EARLIER.id < AuditEntry.id,
    _EARLIER.act.in_(("people.admit", "people.redeem_invitation")),
)
IS_RECOVERY = or_(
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
    """Return when the round's batch opened."""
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
        IS_RECOVERY,
    )


def list_added_voters(round_: Round) -> set[int]:
    """Return the voters who voted and who, or one of whose household, joined the roll since the batch opened."""
    return _list_voters(round_, match_added(get_batch_opening(round_), round_.opens_at))


def list_replaced_voters(round_: Round) -> set[int]:
    """Return the voters who voted in more than one way, or online with an account recovered during the vote."""
    casters = select(AuditEntry.person_id).where(
        AuditEntry.subject_id == round_.id, AuditEntry.act == "ballot.cast"
    )
    online = _list_voters(round_, RollEntry.person_id.in_(casters))
    ways = Counter(online)
    ways.update(_list_voters(round_, RollMark.channel == "paper"))
    for code in (VotingCode, BoothCheckin):
        ways.update(db.session.scalars(select(code.entry_id).where(code.round_id == round_.id, code.used)))
    recovered = _list_voters(round_, RollEntry.person_id.in_(select_recovered(round_)))
    return {voter for voter, count in ways.items() if count > 1} | (online & recovered)


def list_printed_voters(round_: Round) -> set[int]:
    """Return the voters who voted with a letter, or with an account opened by a printed slip or by staff."""
    slips = select(Activation.person_id).where(
        Activation.channel == "", Activation.used_at.is_not(None), Activation.issued_by.is_not(None)
    )
    typed = select(AuditEntry.on_behalf_of).where(
        AuditEntry.on_behalf_of.is_not(None), AuditEntry.act == "people.open_resident_account"
    )
    by_slip = (RollMark.channel == "web") & RollEntry.person_id.in_(slips.union(typed))
    return _list_voters(round_, (RollMark.channel == "letter_code") | by_slip)


def list_admitters(round_: Round, voter_ids: Collection[int]) -> set[int]:
    """Return who listed, admitted or recovered any of these voters, or gave them a slip, letter or ballot."""
    members = _select_voters(round_).where(RollMark.entry_id.in_(voter_ids))
    entries = select(AuditEntry).where(
        AuditEntry.on_behalf_of.in_(members.with_only_columns(RollEntry.person_id)),
        AuditEntry.act.in_(_ADMISSIONS),
    )
    admitters = {
        json.loads(entry.facts)["person"] if entry.act == "people.redeem_invitation" else entry.person_id
        for entry in db.session.scalars(entries)
    }
    importers = select(RollGrowth.issuer_id).where(
        RollGrowth.place_id == round_.place_id,
        RollGrowth.way == "file",
        RollGrowth.at.in_(members.with_only_columns(RollEntry.added_at)),
    )
    printers = select(CodeRun.by_id).join(VotingCode, VotingCode.run_id == CodeRun.id)
    code_givers = [
        query.where(code.round_id == round_.id, code.entry_id.in_(voter_ids), code.used)
        for query, code in ((printers, VotingCode), (select(BoothCheckin.by_id), BoothCheckin))
    ]
    admitters.update(db.session.scalars(importers.union(*code_givers)))
    return {person_id for person_id in admitters if person_id}


def _select_voters(round_: Round) -> Select[int]:
    """Select the voter id of each person who voted, or whose household did."""
    is_theirs = (RollMark.round_id == round_.id) & (RollMark.entry_id == row_of(round_.id, RollEntry.id))
    query = select(RollMark.entry_id).select_from(RollEntry).join(RollMark, is_theirs)
    return query.where(match_round_community(round_.id))


def _list_voters(round_: Round, condition: ColumnElement[bool]) -> set[int]:
    return set(db.session.scalars(_select_voters(round_).where(condition)))
