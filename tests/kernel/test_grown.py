"""A named tuple with later fields is the tuple that it was; they are read by name."""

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


ONE = Seat("a", 1, False, path="QH/")


def test_it_is_the_tuple_that_it_was() -> None:
    name, rank = ONE
    assert (name, rank, len(ONE), ONE[-1], ONE, hash(ONE)) == ("a", 1, 2, 1, ("a", 1), hash(("a", 1)))
    assert (ONE._asdict(), Seat._field_defaults) == ({"name": "a", "rank": 1}, {"rank": 0})
    assert Seat("a") == Seat._make(["a", 0]) == Seat(rank=0, name="a")


def test_later_fields_are_read_by_name_and_do_not_change() -> None:
    assert (ONE.seated, ONE.said, Seat("a").seated) == (False, "a QH/", True)
    assert repr(ONE) == "Seat(name='a', rank=1, seated=False, path='QH/')"
    with pytest.raises(AttributeError):
        ONE.path = ""


def test_they_go_along_into_every_copy() -> None:
    for copied in (copy.copy(ONE), copy.deepcopy(ONE), pickle.loads(pickle.dumps(ONE)), ONE._replace(rank=2)):
        assert (type(copied), len(copied), copied.seated, copied.path) == (Seat, 2, False, "QH/")
    assert ONE._replace(path="FT/").said == "a FT/"
