"""Whoever says whether a matter is solved means the answer that they read, and what they ticked."""

from __future__ import annotations

from makers.matters import Reported
from makers.visits import Visits


def test_solved_is_said_of_the_answer_that_was_read(in_use: Reported) -> None:
    matter, visits = in_use.answer(in_use.report(), "contractor1"), Visits(in_use.app, in_use.clock)
    old = visits.opens("resident05", f"/matters/{matter.code}")
    matter = in_use.answer(in_use.not_solved(in_use.read(matter)), "contractor1", "不修了，拆掉")
    told = visits.presses("resident05", old, "/reply", 409, solved="yes")
    assert "和您看到的不一样了" in told.text
    assert "不修了，拆掉" in told.text
    assert in_use.read(matter).state == "answered"
    visits.presses("resident05", told, "/reply", solved="yes")
    assert in_use.read(matter).state == "solved"


def test_a_second_yes_with_thanks_does_not_open_it_again(in_use: Reported) -> None:
    matter, visits = in_use.answer(in_use.report(), "contractor1"), Visits(in_use.app, in_use.clock)
    old = visits.opens("resident05", f"/matters/{matter.code}")
    visits.presses("resident05", old, "/reply", solved="yes", text="谢谢")
    visits.presses("resident05", old, "/reply", 409, solved="yes", text="谢谢")
    assert in_use.read(matter).state == "solved"
