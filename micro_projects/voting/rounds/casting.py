"""Store a voter's ballot from any channel. A constraint allows one row per voter (invariant 4).

Electronic ballots go through `put_ballot` and paper ones through `hand_in`. The caller holds the lock, has read
`now` under it, has checked permission and has identified the voter.
"""

from __future__ import annotations

import hashlib
import os
from collections.abc import Iterable
from dataclasses import replace
from datetime import datetime
from typing import Any, NamedTuple

from flask import current_app
from sqlalchemy import delete, select

from micro_projects.db.bulk import insert_few
from micro_projects.extensions import db
from micro_projects.kernel import sealing
from micro_projects.kernel.refusal import Refused, require_found
from micro_projects.voting.counting import Ballot
from micro_projects.voting.rounds import ballot_rules, queries, receipts, record_content, rules
from micro_projects.voting.rounds.models import RollMark, Round, SealedBallot
from micro_projects.voting.rounds.outage_extension import require_in_time
from micro_projects.voting.rounds.queries import CastingRound, VoterStatus
from micro_projects.voting.rounds.replacements import notify_of_replacement


def put_ballot(
    round_: Round | CastingRound,
    entry_id: int,
    channel: str,
    ballot: Ballot,
    word: str,
    now: datetime,
    *,
    sheet: str = "",
) -> receipts.Receipt | None:
    """Encrypt and store the voter's ballot, replacing any earlier one; return the receipt if the round gives any.

    `word` is the voter's check word, which prevents showing two voters the same record. `sheet` is the review
    page's token: submitting that page twice gives the same receipt.
    """
    before = queries.get_entry_status(round_.id, entry_id)
    sealed = seal(round_, before, channel, ballot, word, now, sheet=sheet)
    write([sealed])
    notify_of_replacement(round_, before, channel, now)
    return sealed.receipt


class Sealed(NamedTuple):
    """An encrypted ballot ready to be written, with its voter, channel and receipt."""

    round_id: int
    entry_id: int
    channel: str
    sealed: bytes
    salt: bytes
    receipt: receipts.Receipt | None


def seal(
    round_: Round | CastingRound,
    mine: VoterStatus,
    channel: str,
    ballot: Ballot,
    word: str,
    now: datetime,
    *,
    sheet: str = "",
) -> Sealed:
    """Validate and encrypt a ballot for the voter whose status is `mine`; return it with its receipt, without
    writing it.

    Raises `Refused` if it cannot be cast.
    """
    entry_id = _require_may_vote(round_, mine, channel, now)
    normalized = ballot_rules.require_ballot(queries.terms(round_), ballot)
    receipt = (
        receipts.new(word, _derive_receipt_code(round_.id, entry_id, sheet)) if round_.receipts else None
    )
    content = record_content.Content(normalized, receipt.hash if receipt else "")
    assert round_.public_key is not None
    payload = record_content.payload(round_.frozen_hash, content)
    sealed = sealing.seal(round_.public_key, payload, round_.ballot_size)
    salt = os.urandom(32)
    if receipt:
        receipt = replace(receipt, seal=_hash_salt(salt))
    return Sealed(round_.id, entry_id, channel, sealed, salt, receipt)


def write(ballots: Iterable[Sealed]) -> None:
    """Store the encrypted ballots and record their voters as having voted, replacing earlier ballots; for a
    repeated voter, the last wins.

    Rows are written in voter order to avoid deadlocks.
    """
    rows = [
        ballot._asdict() for ballot in sorted(ballots, key=lambda sealed: (sealed.round_id, sealed.entry_id))
    ]
    _upsert_rows(
        RollMark, [_build_roll_mark(row["round_id"], row["entry_id"], row["channel"]) for row in rows]
    )
    _upsert_rows(SealedBallot, [{name: row[name] for name in _SEALED_COLUMNS} for row in rows])


_SEALED_COLUMNS = ("round_id", "entry_id", "sealed", "salt")


def _derive_receipt_code(round_id: int, entry_id: int, sheet: str) -> str:
    """Derive a ballot receipt code from the voter and the review page's token `sheet`, so that a resubmission gets
    the same one; "" if there is no token.
    """
    key: str = current_app.extensions["settings"].secret_key
    return receipts.derive_code(key, round_id, entry_id, sheet) if sheet else ""


def recall_receipt(round_: Round, person_id: int, sheet: str, seal: str) -> str | None:
    """Return the receipt code of the ballot cast with `sheet`; None once it is replaced or the round has closed."""
    entry_id = queries.voter_of(round_.id, person_id) if seal and round_.state == "open" else None
    if entry_id is None or not is_current_ballot(round_.id, entry_id, seal):
        return None
    return receipts.new("", _derive_receipt_code(round_.id, entry_id, sheet)).code


def is_current_ballot(round_id: int, entry_id: int, seal: str) -> bool:
    """Return whether the ballot identified by a receipt's `seal` is still the voter's, not replaced by a later or
    paper one.
    """
    salt = db.session.scalar(
        select(SealedBallot.salt).where(SealedBallot.round_id == round_id, SealedBallot.entry_id == entry_id)
    )
    return salt is not None and _hash_salt(salt) == seal


def _hash_salt(salt: bytes) -> str:
    """Return a short hash of a sealed ballot's salt, used to tell whether it is still the voter's current ballot."""
    return hashlib.sha256(b"ballot" + salt).hexdigest()[:16]


def hand_in(round_: Round, entry_id: int, now: datetime) -> None:
    """Mark the voter as having handed in a paper ballot, which is final, and delete their sealed ballot."""
    require_voter(round_, entry_id, now)
    _upsert_rows(RollMark, [_build_roll_mark(round_.id, entry_id, "paper")])
    db.session.execute(
        delete(SealedBallot).where(SealedBallot.round_id == round_.id, SealedBallot.entry_id == entry_id)
    )


def require_voter(round_: Round, entry_id: int, now: datetime) -> None:
    """Raise `Refused` unless voting is open, the entry is on the frozen roll and no paper ballot was handed in."""
    _require_may_vote(round_, queries.get_entry_status(round_.id, entry_id), "paper", now)


def _require_may_vote(
    round_: Round | CastingRound, voter_status: VoterStatus, channel: str, now: datetime
) -> int:
    """Return the voter's roll entry id; raises `Refused` if voting is closed or they may not vote in this channel."""
    require_in_time(round_, now)
    entry_id = require_found(voter_status.entry_id, rules.NOT_VOTER)
    if refusal := rules.barred(round_.channels, channel, voter_status.channel):
        raise Refused(refusal)
    return entry_id


def _build_roll_mark(round_id: int, entry_id: int, channel: str) -> dict[str, Any]:
    """Return the column values, with a random salt, for the row that marks a voter as having voted."""
    return {"round_id": round_id, "entry_id": entry_id, "channel": channel, "salt": os.urandom(32)}


def _upsert_rows(table: type[RollMark | SealedBallot], rows: list[dict[str, Any]]) -> None:
    """Upsert rows by (round, voter), so that simultaneous submissions leave one row."""
    insert_few(db.session.connection(), table.__table__, rows, key=("round_id", "entry_id"))
