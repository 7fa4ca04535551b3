"""The roots of a round's roll marks and sealed ballots: figured before the closing act, looked over within it."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from sqlalchemy import select

from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.tlog import merkle
from micro_projects.voting.rounds import queries
from micro_projects.voting.rounds.models import RollMark, Round, SealedBallot

Salts = tuple[Sequence[bytes], Sequence[bytes]]


@dataclass(frozen=True, slots=True)
class Roots:
    """Both roots, and the salts of all marks and ballots that they were figured from."""

    marks: bytes
    ballots: bytes
    salts: Salts


def figure(round_: Round) -> Roots:
    """As the round stands now; the salts are read first, so that whatever changes meanwhile shows in them."""
    salts = _salts(round_.id)
    marks = _root(
        hashlib.sha256(salt + canonical.dump({"channel": channel, "entry": code})).digest()
        for code, channel, salt in queries.marks_for_root(round_.id)
    )
    ballots = _root(hashlib.sha256(salt + sealed).digest() for sealed, salt in queries.sealed(round_.id))
    return Roots(marks, ballots, salts)


def still(round_: Round, ahead: Roots | None) -> Roots:
    """Those figured ahead when nothing was cast, replaced or handed in since: each time, a salt is drawn anew."""
    return ahead if ahead is not None and ahead.salts == _salts(round_.id) else figure(round_)


def _salts(round_id: int) -> Salts:
    marks = select(RollMark.salt).where(RollMark.round_id == round_id).order_by(RollMark.entry_id)
    ballots = select(SealedBallot.salt).where(SealedBallot.round_id == round_id)
    db.session.flush()
    plainly = db.session.connection().scalars  # a session takes twice as long over each row
    return plainly(marks).all(), plainly(ballots.order_by(SealedBallot.entry_id)).all()


def _root(salted: Iterable[bytes]) -> bytes:
    """Merkle root (RFC 6962) over salted hashes in ascending order: the order tells nothing."""
    return merkle.root_of(merkle.leaf_hash(one) for one in sorted(salted))
