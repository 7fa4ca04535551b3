"""Putting one voter's ballot into the round, whatever the channel: one row each, by constraint (invariant 4).

Every channel ends here: the web and the tablet of a booth through `put_ballot`, a paper's stub through `hand_in`.
The round's lock is held, `now` was read with it, and the caller has permitted the act and found the voter.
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
from micro_projects.voting.rounds.lost_days import require_in_time
from micro_projects.voting.rounds.models import RollMark, Round, SealedBallot
from micro_projects.voting.rounds.queries import Casting, Mine


def put_ballot(
    round_: Round | Casting,
    entry_id: int,
    channel: str,
    ballot: Ballot,
    word: str,
    now: datetime,
    *,
    sheet: str = "",
) -> receipts.Receipt | None:
    """Seal `ballot` as the voter's; it replaces what they cast before. The receipt, where the round gives any.

    `word` is the voter's own, so that no two voters can be shown the same record. `sheet` is the page that the ballot
    was sent from: sent twice from there, it has one receipt.
    """
    sealed = seal(round_, queries.mine(round_.id, entry_id), channel, ballot, word, now, sheet=sheet)
    write([sealed])
    return sealed.receipt


class Sealed(NamedTuple):
    """A ballot that may be written: whose, by which channel, and its receipt."""

    round_id: int
    entry_id: int
    channel: str
    sealed: bytes
    salt: bytes
    receipt: receipts.Receipt | None


def seal(
    round_: Round | Casting,
    mine: Mine,
    channel: str,
    ballot: Ballot,
    word: str,
    now: datetime,
    *,
    sheet: str = "",
) -> Sealed:
    """The same for somebody whose place in the round was just read, without writing it; refused when it may not be."""
    entry_id = _permitted(round_, mine, channel, now)
    named = ballot_rules.require_ballot(queries.terms(round_), ballot)
    receipt = receipts.new(word, _repeated(round_.id, entry_id, sheet)) if round_.receipts else None
    content = record_content.Content(named, receipt.hash if receipt else "")
    assert round_.public_key is not None
    payload = record_content.payload(round_.frozen_hash, content)
    sealed, salt = sealing.seal(round_.public_key, payload, round_.ballot_size), os.urandom(32)
    if receipt:
        receipt = replace(receipt, seal=_seal(salt))
    return Sealed(round_.id, entry_id, channel, sealed, salt, receipt)


def write(ballots: Iterable[Sealed]) -> None:
    """Mark the voters and put their ballots in, each in place of an earlier one; of one voter's the last stays.

    Always in the voters' order, so that nobody waits for somebody who waits for them.
    """
    rows = [ballot._asdict() for ballot in sorted(ballots, key=lambda one: (one.round_id, one.entry_id))]
    _put(RollMark, [_mark(row["round_id"], row["entry_id"], row["channel"]) for row in rows])
    _put(SealedBallot, [{name: row[name] for name in _SEALED} for row in rows])


_SEALED = ("round_id", "entry_id", "sealed", "salt")


def _repeated(round_id: int, entry_id: int, sheet: str) -> str:
    key: str = current_app.extensions["settings"].secret_key
    return receipts.repeated(key, round_id, entry_id, sheet) if sheet else ""


def stands(round_id: int, entry_id: int, seal: str) -> bool:
    """Whether the ballot of that receipt is still the voter's: none took its place, no paper was handed in."""
    salt = db.session.scalar(
        select(SealedBallot.salt).where(SealedBallot.round_id == round_id, SealedBallot.entry_id == entry_id)
    )
    return salt is not None and _seal(salt) == seal


def _seal(salt: bytes) -> str:
    return hashlib.sha256(b"ballot" + salt).hexdigest()[:16]


def hand_in(round_: Round, entry_id: int, now: datetime) -> None:
    """Paper was handed in: the roll is marked and the voter's sealed ballot goes, in the same act, for good."""
    require_voter(round_, entry_id, now)
    _put(RollMark, [_mark(round_.id, entry_id, "paper")])
    db.session.execute(
        delete(SealedBallot).where(SealedBallot.round_id == round_.id, SealedBallot.entry_id == entry_id)
    )


def require_voter(round_: Round, entry_id: int, now: datetime) -> None:
    """In time, on the frozen roll, and no paper handed in: else refused."""
    _permitted(round_, queries.mine(round_.id, entry_id), "paper", now)


def _permitted(round_: Round | Casting, mine: Mine, channel: str, now: datetime) -> int:
    require_in_time(round_, now)
    entry_id = require_found(mine.entry_id, rules.NOT_VOTER)
    if refusal := rules.barred(round_.channels, channel, mine.channel):
        raise Refused(refusal)
    return entry_id


def _mark(round_id: int, entry_id: int, channel: str) -> dict[str, Any]:
    return {"round_id": round_id, "entry_id": entry_id, "channel": channel, "salt": os.urandom(32)}


def _put(table: type[RollMark | SealedBallot], rows: list[dict[str, Any]]) -> None:
    """Insert, or replace where the voter's row is there: two presses at once make one row."""
    insert_few(db.session.connection(), table.__table__, rows, key=("round_id", "entry_id"))
