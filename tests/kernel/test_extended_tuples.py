"""A named tuple with added fields unpacks as before; the new fields are read by name."""

from __future__ import annotations

import copy
import pickle
from typing import NamedTuple

import pytest

from micro_projects.kernel.tuples import unpacks_until


@unpacks_until("rank")
class Seat(NamedTuple):
    name: str
    rank: int = 0
    seated: bool = True
    path: str = ""

    @property
    def said(self) -> str:
        return f"{self.name} {self.path}"


SEAT = Seat("a", 1, False, path="QH/")


def test_extended_named_tuple_unpacks_and_compares_by_original_fields() -> None:
    name, rank = SEAT
    assert (name, rank, len(SEAT), SEAT[-1], SEAT, hash(SEAT)) == ("a", 1, 2, 1, ("a", 1), hash(("a", 1)))
    assert (SEAT._asdict(), Seat._field_defaults) == ({"name": "a", "rank": 1}, {"rank": 0})
    assert Seat("a") == Seat._make(["a", 0]) == Seat(rank=0, name="a")


def test_added_tuple_fields_are_readable_by_name_and_immutable() -> None:
    assert (SEAT.seated, SEAT.said, Seat("a").seated) == (False, "a QH/", True)
    assert repr(SEAT) == "Seat(name='a', rank=1, seated=False, path='QH/')"
    with pytest.raises(AttributeError):
        SEAT.path = ""


def test_added_tuple_fields_survive_copy_pickle_and_replace() -> None:
    for copied in (
        copy.copy(SEAT),
        copy.deepcopy(SEAT),
        pickle.loads(pickle.dumps(SEAT)),
        SEAT._replace(rank=2),
    ):
        assert (type(copied), len(copied), copied.seated, copied.path) == (Seat, 2, False, "QH/")
    assert SEAT._replace(path="FT/").said == "a FT/"
