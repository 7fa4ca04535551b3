"""Store a voter's one ballot from any channel. The first is final (invariant 4).

The caller holds the write lock and `lock_box`, has read `now` under it, has checked permission and has identified
the voter. Nothing that is stored names both a voter and their ballot or receipt (invariant 6).
"""

from __future__ import annotations

import hmac
import json
import os
from collections.abc import Sequence
from datetime import datetime
from typing import NamedTuple

from flask import current_app
from sqlalchemy import bindparam, select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.db.bulk import insert_few
from micro_projects.deliberation.ballot_box import actions as box_actions
from micro_projects.extensions import db
from micro_projects.kernel import sealing
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require, require_found
from micro_projects.voting.counting import Ballot
from micro_projects.voting.rounds import ballot_rules, households, queries, receipts, rules
from micro_projects.voting.rounds.models import MissingBallot, RollMark, Round
from micro_projects.voting.rounds.outage_extension import require_in_time
from micro_projects.voting.rounds.queries import CastingRound, VoterStatus
lazy from micro_projects.voting.rounds import notifications, record_content, turnout_record

_LOCK = select(Round.id).where(Round.id == bindparam("round_id")).with_for_update(key_share=True)


def lock_box(round_id: int) -> None:
    """Let one transaction at a time mark a round's voters. On PostgreSQL, shared transactions overlap."""
    db.session.connection().execute(_LOCK, {"round_id": round_id}).all()


class Sealed(NamedTuple):
    """An encrypted ballot with its voter's mark and receipt. It exists only in memory."""

    entry_id: int
    channel: str
    salt: bytes
    sealed: bytes
    receipt: receipts.Receipt | None


def put_ballot(
    round_: Round | CastingRound,
    entry_id: int,
    channel: str,
    ballot: Ballot,
    word: str,
    now: datetime,
    *,
    sheet: str = "",
) -> tuple[receipts.Receipt | None, bool]:
    """Cast one ballot. Return its receipt, if the round gives any, and whether it is new rather than resent."""
    voter = queries.get_entry_status(round_.id, entry_id)
    sealed = seal(round_, voter, channel, ballot, word, now, sheet=sheet)
    if voter.channel is None:
        write(round_, [sealed])
    else:
        require_resent(round_.id, sealed)
    return sealed.receipt, voter.channel is None


def seal(
    round_: Round | CastingRound,
    voter: VoterStatus,
    channel: str,
    ballot: Ballot,
    word: str,
    now: datetime,
    *,
    sheet: str = "",
) -> Sealed:
    """Validate and encrypt a ballot, whether or not its voter has voted.

    `word` is the voter's check word, which prevents showing two voters the same record. `sheet` is a random token that
    only the voter's page or app holds. The receipt and the mark's salt are derived from it separately, so sending it
    again finds both, and without it neither leads to the other.
    """
    entry_id = _require_on_roll(round_, voter, now)
    require(channel != "web" or "web" in round_.channels.split(), rules.NOT_ON_WEB)
    normalized = ballot_rules.require_ballot(queries.terms(round_), ballot)
    sheet = sheet or os.urandom(16).hex()
    receipt = derive_receipt(round_, entry_id, word, sheet)
    content = record_content.Content(normalized, receipt.hash if receipt else "")
    assert round_.public_key is not None
    payload = record_content.payload(round_.frozen_hash, content)
    salt = hmac.digest(sheet.encode(), json.dumps(["mark", round_.id, entry_id, word]).encode(), "sha256")
    return Sealed(
        entry_id, channel, salt, sealing.seal(round_.public_key, payload, round_.ballot_size), receipt
    )


def derive_receipt(
    round_: Round | CastingRound, entry_id: int, word: str, sheet: str
) -> receipts.Receipt | None:
    """Return the receipt of the ballot cast with `sheet`, or None if the round gives none."""
    key: str = current_app.extensions["settings"].secret_key
    return (
        receipts.new(word, receipts.derive_code(key, round_.id, entry_id, sheet)) if round_.receipts else None
    )


def require_resent(round_id: int, ballot: Sealed) -> None:
    """Refuse a marked voter's ballot, unless it is the submission that made the mark."""
    salt = db.session.scalar(select(RollMark.salt).filter_by(round_id=round_id, entry_id=ballot.entry_id))
    require(salt == ballot.salt, rules.ALREADY_VOTED)


def write(round_: Round | CastingRound, ballots: Sequence[Sealed]) -> None:
    """Mark the voters and put their ballots in the box."""
    marks = [
        {"round_id": round_.id, "entry_id": ballot.entry_id, "channel": ballot.channel, "salt": ballot.salt}
        for ballot in ballots
    ]
    insert_few(db.session.connection(), RollMark.__table__, marks)
    box_actions.put(round_.id, [ballot.sealed for ballot in ballots])
    turnout_record.add_ballots(round_, len(ballots))


def hand_in(round_: Round, entry_id: int, now: datetime) -> None:
    """Mark a voter as having handed in a paper ballot."""
    require(require_voter(round_, entry_id, now).channel is None, rules.ALREADY_VOTED)
    db.session.add(RollMark(round_id=round_.id, entry_id=entry_id, channel="paper", salt=os.urandom(32)))
    turnout_record.add_ballots(round_, 1)


def deny(by: Actor, round_: Round, entry_id: int, now: datetime, *, on_behalf_of: int | None = None) -> None:
    """Record, once, that a marked voter says that they have not voted, and tell them or their household.

    It does nothing for an unmarked voter, without saying so: the button must not show who has voted.
    """
    voter = require_voter(round_, entry_id, now)
    if voter.channel is None or queries.is_ballot_missing(round_.id, entry_id):
        return
    db.session.add(MissingBallot(round_id=round_.id, entry_id=entry_id))
    audit_trail.write_audit_entry(by, "ballot.deny", round_.ref, now, on_behalf_of=on_behalf_of)
    notifications.ballot_denied(households.people_of(round_.id, [entry_id]), round_, now)


def require_voter(round_: Round, entry_id: int, now: datetime) -> VoterStatus:
    """Return an entry's status. Raises `Refused` unless voting is open and it is on the frozen roll."""
    voter = queries.get_entry_status(round_.id, entry_id)
    _require_on_roll(round_, voter, now)
    return voter


def _require_on_roll(round_: Round | CastingRound, voter: VoterStatus, now: datetime) -> int:
    require_in_time(round_, now)
    return require_found(voter.entry_id, rules.NOT_VOTER)
