"""Pure rules: who fills the lot, who is seated, who gives way to whom."""

from __future__ import annotations

from hypothesis import given
from hypothesis import strategies as st

from micro_projects.supervision.oversight.supervisors import seat_rules as rules
from micro_projects.supervision.oversight.supervisors.seat_rules import TIERS, Standing


def test_a_tier_joins_whole_only_while_those_before_are_too_few() -> None:
    by_tier = {"resident": [1, 2], "council": [3, 4, 5], "neighbour": [6]}
    assert rules.population(by_tier, set(), 4) == {
        1: "resident",
        2: "resident",
        3: "council",
        4: "council",
        5: "council",
    }
    assert rules.population(by_tier, set(), 2) == {1: "resident", 2: "resident"}
    assert set(rules.population(by_tier, {3, 4, 5}, 4)) == {1, 2, 6}
    assert rules.population({}, set(), 4) == {}


def test_a_resident_who_sits_in_the_council_takes_part_once_as_a_resident() -> None:
    assert rules.population({"resident": [1], "council": [1, 2]}, set(), 4) == {1: "resident", 2: "council"}


def test_residents_stand_before_council_members_in_the_lots_order() -> None:
    tiers = {1: "resident", 2: "resident", 3: "council", 4: "neighbour"}
    assert rules.ranked([4, 3, 2, 1], tiers) == [2, 1, 3, 4]


def stand(spec: str) -> list[Standing]:
    """``a1 B2``: in order; a capital lives in the project's grid, the digit is the household."""
    return [Standing(token, "resident", token[0].isupper(), token[1]) for token in spec.split()]


def names(people: list[Standing]) -> str:
    return " ".join(sorted(str(candidate.who) for candidate in people))


def test_the_first_in_order_are_seated_when_they_are_mixed_already() -> None:
    assert names(rules.seated(stand("A1 b2 C3"), [], 2)) == "A1 b2"


def test_the_last_gives_way_to_somebody_of_the_projects_grid() -> None:
    assert names(rules.seated(stand("a1 b2 c3 D4 E5"), [], 2)) == "D4 a1"


def test_the_last_gives_way_when_all_are_one_household() -> None:
    assert names(rules.seated(stand("A1 b1 c2"), [], 2)) == "A1 c2"
    assert names(rules.seated(stand("a1 B1 c2"), [], 2)) == "B1 c2"  # who brings the grid in stays


def test_the_grid_goes_first_where_only_one_of_the_two_can_be() -> None:
    assert names(rules.seated(stand("b2 C1"), stand("a1"), 1)) == "C1"


def test_who_serves_already_counts() -> None:
    assert names(rules.seated(stand("b2 C3"), stand("A1"), 1)) == "b2"
    assert names(rules.seated(stand("b1 c2"), stand("A1"), 1)) == "c2"


def test_nobody_is_seated_before_those_of_an_earlier_tier() -> None:
    waiting = [Standing("n", "neighbour", True, "9"), *stand("a1"), Standing("c", "council", True, "8")]
    assert names(rules.seated(waiting, [], 2)) == "a1 c"


person = st.builds(
    Standing, st.uuids().map(str), st.sampled_from(TIERS), st.booleans(), st.sampled_from("123")
)


@given(st.lists(person, max_size=9), st.lists(person, max_size=2), st.integers(0, 4))
def test_seats_are_filled_and_mixed_as_far_as_can_be(
    waiting: list[Standing], serving: list[Standing], free: int
) -> None:
    taken = rules.seated(waiting, serving, free)
    assert len(taken) == min(free, len(waiting)) == len(set(taken))
    assert rules.seated(waiting, serving, free) == taken
    worst = max((TIERS.index(candidate.tier) for candidate in taken), default=0)
    left = [candidate for candidate in waiting if candidate not in taken]
    assert all(TIERS.index(candidate.tier) >= worst for candidate in left)
    if taken and not any(candidate.near for candidate in [*serving, *taken]):
        assert not any(candidate.near for candidate in left if TIERS.index(candidate.tier) == worst)
