"""Merkle roots of a round's roll marks and sealed ballots: computed before the closing transaction, verified in it."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable
from dataclasses import dataclass

from micro_projects.kernel import canonical
from micro_projects.kernel.tlog import merkle
from micro_projects.voting.rounds import queries
from micro_projects.voting.rounds.models import Round


@dataclass(frozen=True, slots=True)
class Roots:
    """The Merkle roots of the marks and the ballots, with the number of marks they were computed from."""

    marks: bytes
    ballots: bytes
    voted: int


def compute_roots(round_: Round) -> Roots:
    rows = queries.marks_for_root(round_.id)
    marks = _compute_root(
        hashlib.sha256(salt + canonical.dump({"channel": channel, "entry": code})).digest()
        for code, channel, salt in rows
    )
    ballots = _compute_root(hashlib.sha256(sealed).digest() for sealed in queries.sealed(round_.id))
    return Roots(marks, ballots, len(rows))


def refresh_roots(round_: Round, ahead: Roots | None) -> Roots:
    """Return the precomputed `ahead` if nobody has voted since, else recompute. Marks are only ever added."""
    is_current = ahead is not None and ahead.voted == sum(queries.turnout(round_.id).values())
    return ahead if ahead is not None and is_current else compute_roots(round_)


def _compute_root(digests: Iterable[bytes]) -> bytes:
    """Return the Merkle root (RFC 6962) of hashes, sorted so that their order reveals nothing."""
    return merkle.root_of(merkle.leaf_hash(digest) for digest in sorted(digests))
