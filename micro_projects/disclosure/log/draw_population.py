"""The entrants of a random draw and their codes. Build this before the transaction: sorting a full roll is slow."""

from __future__ import annotations

import secrets
from collections.abc import Iterable, Mapping
from typing import Self

from sqlalchemy import select

from micro_projects.disclosure.log.models import DrawEntrant, DrawPopulation
from micro_projects.extensions import db
from micro_projects.kernel.random_draw import population_hash


class Population(dict[str, int]):
    """Member ids keyed and sorted by draw code, with the population's hash and packed form."""

    def __init__(self, codes: Mapping[str, int]) -> None:
        """Sort a random draw's entrants by code and compute their hash; `codes` maps draw codes to member ids."""
        super().__init__(sorted(codes.items()))
        self.hash = population_hash(self) if self else b""
        self.packed = "".join(f"{code} {member}\n" for code, member in self.items())

    @classmethod
    def of(cls, members: Iterable[int]) -> Self:
        """Return a population that gives each member a new random code."""
        return cls({secrets.token_hex(8): member for member in members})


def load_packed_entrants(lot_id: int) -> dict[str, int]:
    """Return member ids by draw code for a large, incomplete draw; empty for any other."""
    tokens = (
        db.session.scalar(select(DrawPopulation.places).where(DrawPopulation.lot_id == lot_id)) or ""
    ).split()
    return dict(zip(tokens[::2], map(int, tokens[1::2]), strict=True))


def load_entrants(lot_id: int) -> dict[str, int]:
    query = (
        select(DrawEntrant.code, DrawEntrant.member_id)
        .where(DrawEntrant.lot_id == lot_id)
        .order_by(DrawEntrant.code)
    )
    return load_packed_entrants(lot_id) or {row[0]: row[1] for row in db.session.execute(query)}


def waiting_code(lot_id: int, member: int) -> str | None:
    """Return a member's code in a large draw that is not complete, or None."""
    packed = db.session.scalar(select(DrawPopulation.places).where(DrawPopulation.lot_id == lot_id)) or ""
    before, separator, _ = packed.partition(f" {member}\n")
    return before.rpartition("\n")[2] if separator else None
