"""The speaking order follows the written procedure."""

from __future__ import annotations

import itertools
from datetime import UTC, datetime, timedelta

import pytest
from hypothesis import given
from hypothesis import strategies as st

from micro_projects.deliberation.council.speeches.rules import SpeakingRequest, in_order, seconds

pytestmark = pytest.mark.integration

START = datetime(2026, 3, 2, 1, tzinfo=UTC)
PEOPLE = st.integers(1, 6)
SPOKEN = st.dictionaries(PEOPLE, st.integers(0, 3))


@st.composite
def waiting(draw: st.DrawFn) -> list[SpeakingRequest]:
    kinds = st.sampled_from(["speech", "point_of_order"])
    asked = draw(st.lists(st.tuples(PEOPLE, kinds, st.integers(0, 3)), max_size=10))
    return [
        SpeakingRequest(n, who, kind, START + timedelta(seconds=s))
        for n, (who, kind, s) in enumerate(asked, 1)
    ]


@given(waiting(), SPOKEN, SPOKEN)
def test_speaking_order_follows_procedure(
    asked: list[SpeakingRequest], here: dict[int, int], before: dict[int, int]
) -> None:
    order = in_order(asked, here, before)
    assert sorted(order) == sorted(asked)
    for first, then in itertools.pairwise(order):
        if first.kind != then.kind:
            assert first.kind == "point_of_order"
            continue
        if first.kind == "speech":
            spoken = [(here.get(a.person_id, 0), before.get(a.person_id, 0)) for a in (first, then)]
            assert spoken[0] <= spoken[1]
            if spoken[0] != spoken[1]:
                continue
        assert (first.asked_at, first.number) < (then.asked_at, then.number)


@given(waiting(), SPOKEN, SPOKEN, st.randoms())
def test_speaking_order_ignores_input_order(asked, here, before, random) -> None:
    mixed = list(asked)
    random.shuffle(mixed)
    assert in_order(mixed, here, before) == in_order(asked, here, before)


def test_backward_clock_jump_adds_no_speaking_time() -> None:
    assert seconds(START, START + timedelta(seconds=9.9)) == 9
    assert seconds(START, START - timedelta(seconds=5)) == 0
