"""A signal is all that it gathered: its reporters, their neighbours, and their words."""

from __future__ import annotations

import pytest

from makers.troubles import Neighbourhood
from makers.visits import Visits
from micro_projects.neighbourhood import queries
from micro_projects.neighbourhood.models import Matter
from micro_projects.neighbourhood.troubles import signals

pytestmark = pytest.mark.founded


@pytest.fixture
def visits(here: Neighbourhood) -> Visits:
    return Visits(here.app, here.clock)


def raised(here: Neighbourhood, text: str = "井盖缺失") -> Matter:
    """Four more report what one has: the signal."""
    for who in ("resident07", "resident09", "resident11", "resident13"):
        last = here.read(here.trouble(text, who))
    assert last.signal_id is not None
    return queries.by_id(last.signal_id)


def is_asked(here: Neighbourhood, visits: Visits, signal: Matter, who: str) -> None:
    """After the answer: by letter, on the desk, and their word counts."""
    here.answer(signal, "worker1")
    assert "有了答复。解决了吗" in visits.sees(who, "/letters")
    assert visits.sees(who, "/desk").count("有了答复，解决了吗") == 1
    visits.presses(who, f"/matters/{signal.code}", "/reply", solved="yes")
    assert here.read(signal).state == "solved"


@pytest.mark.parametrize("who", ["resident05", "resident07", "resident20"])
def test_the_first_the_others_and_who_joined_one_of_them_are_asked(
    here: Neighbourhood, visits: Visits, who: str
) -> None:
    visits.presses("resident20", f"/matters/{here.trouble('井盖缺失').code}", "/also")
    signal = raised(here)
    assert "并在一起办理" in visits.sees(who, "/letters")
    is_asked(here, visits, signal, who)


@pytest.mark.each_database
def test_the_clock_brings_neighbours_whom_a_signal_left_behind(
    here: Neighbourhood, visits: Visits, monkeypatch: pytest.MonkeyPatch
) -> None:
    visits.presses("resident20", f"/matters/{here.trouble('井盖缺失').code}", "/also")
    with monkeypatch.context() as earlier:
        earlier.setattr(signals, "_move_along", lambda matter: None)
        signal = raised(here)
    visits.days(0)
    is_asked(here, visits, here.read(signal), "resident20")


def test_a_neighbour_joins_a_signal_with_one_press(here: Neighbourhood, visits: Visits) -> None:
    here.trouble("井盖缺失")
    signal = raised(here)
    assert "收到了" in visits.presses("resident20", f"/matters/{signal.code}", "/also").text
    is_asked(here, visits, here.read(signal), "resident20")


def test_a_worker_who_joined_a_matter_is_not_told_to_answer_it(here: Neighbourhood, visits: Visits) -> None:
    at = f"/matters/{here.trouble('井盖缺失').code}"
    visits.sends("worker2", f"{at}/also")
    assert [who for who in ("worker1", "worker2") if at in visits.opens(who, "/desk").html] == ["worker1"]
