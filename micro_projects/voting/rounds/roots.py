"""Merkle roots of a round's roll marks and sealed ballots: computed before the closing transaction, verified in it."""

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
    """The Merkle roots of the marks and the ballots, with the salts of the rows they were computed from."""

    marks: bytes
    ballots: bytes
    salts: Salts


def compute_roots(round_: Round) -> Roots:
    """Compute the round's current Merkle roots of who voted and of the encrypted ballots.

    The rows' salts are read first and returned too, so that any later change can be detected.
    """
    salts = _load_salts(round_.id)
    marks = _compute_root(
        hashlib.sha256(salt + canonical.dump({"channel": channel, "entry": code})).digest()
        for code, channel, salt in queries.marks_for_root(round_.id)
    )
    ballots = _compute_root(
        hashlib.sha256(salt + sealed).digest() for sealed, salt in queries.sealed(round_.id)
    )
    return Roots(marks, ballots, salts)


def refresh_roots(round_: Round, ahead: Roots | None) -> Roots:
    """Return the round's precomputed Merkle roots `ahead` if no ballot has changed since, else recompute them.

    Every ballot cast or handed in draws a new salt, so equal salts mean that nothing changed.
    """
    return ahead if ahead is not None and ahead.salts == _load_salts(round_.id) else compute_roots(round_)


def _load_salts(round_id: int) -> Salts:
    """Return the salts of a round's who-voted records and of its encrypted ballots, each in roll entry order."""
    marks = select(RollMark.salt).where(RollMark.round_id == round_id).order_by(RollMark.entry_id)
    ballots = select(SealedBallot.salt).where(SealedBallot.round_id == round_id)
    db.session.flush()
    fetch_scalars = db.session.connection().scalars  # The ORM session would take twice as long per row.
    return fetch_scalars(marks).all(), fetch_scalars(ballots.order_by(SealedBallot.entry_id)).all()


def _compute_root(digests: Iterable[bytes]) -> bytes:
    """Return the Merkle root (RFC 6962) of salted hashes, sorted so that their order reveals nothing."""
    return merkle.root_of(merkle.leaf_hash(digest) for digest in sorted(digests))
