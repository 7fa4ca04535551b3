"""Pure rules for the draw's population, seating and precedence."""

from __future__ import annotations

from hypothesis import given
from hypothesis import strategies as st

from micro_projects.supervision.oversight.supervisors import seat_rules
from micro_projects.supervision.oversight.supervisors.seat_rules import TIERS, SeatCandidate


def test_next_candidate_tier_joins_draw_only_when_earlier_tiers_are_too_small() -> None:
    by_tier = {"resident": [1, 2], "council": [3, 4, 5], "neighbour": [6]}
    assert seat_rules.population(by_tier, set(), 4) == {
        1: "resident",
        2: "resident",
        3: "council",
        4: "council",
        5: "council",
    }
    assert seat_rules.population(by_tier, set(), 2) == {1: "resident", 2: "resident"}
    assert set(seat_rules.population(by_tier, {3, 4, 5}, 4)) == {1, 2, 6}
    assert seat_rules.population({}, set(), 4) == {}


def test_council_member_who_volunteers_enters_draw_once_as_resident() -> None:
    assert seat_rules.population({"resident": [1], "council": [1, 2]}, set(), 4) == {
        1: "resident",
        2: "council",
    }


def test_residents_rank_before_council_members_in_draw_order() -> None:
    tiers = {1: "resident", 2: "resident", 3: "council", 4: "neighbour"}
    assert seat_rules.ranked([4, 3, 2, 1], tiers) == [2, 1, 3, 4]


def parse_candidates(spec: str) -> list[SeatCandidate]:
    """``a1 B2``: in order; a capital lives in the project's grid, the digit is the household."""
    return [SeatCandidate(token, "resident", token[0].isupper(), token[1]) for token in spec.split()]


def names(people: list[SeatCandidate]) -> str:
    return " ".join(sorted(str(candidate.who) for candidate in people))


def test_first_drawn_are_seated_when_grid_and_household_rules_hold() -> None:
    assert names(seat_rules.seated(parse_candidates("A1 b2 C3"), [], 2)) == "A1 b2"


def test_last_seat_goes_to_candidate_from_project_grid() -> None:
    assert names(seat_rules.seated(parse_candidates("a1 b2 c3 D4 E5"), [], 2)) == "D4 a1"


def test_seats_are_not_all_given_to_one_household() -> None:
    assert names(seat_rules.seated(parse_candidates("A1 b1 c2"), [], 2)) == "A1 c2"
    assert (
        names(seat_rules.seated(parse_candidates("a1 B1 c2"), [], 2)) == "B1 c2"
    )  # who brings the grid in stays


def test_grid_rule_takes_priority_over_household_rule() -> None:
    assert names(seat_rules.seated(parse_candidates("b2 C1"), parse_candidates("a1"), 1)) == "C1"


def test_serving_supervisors_count_towards_grid_and_household_rules() -> None:
    assert names(seat_rules.seated(parse_candidates("b2 C3"), parse_candidates("A1"), 1)) == "b2"
    assert names(seat_rules.seated(parse_candidates("b1 c2"), parse_candidates("A1"), 1)) == "c2"


def test_earlier_candidate_tiers_are_seated_first() -> None:
    waiting = [
        SeatCandidate("n", "neighbour", True, "9"),
        *parse_candidates("a1"),
        SeatCandidate("c", "council", True, "8"),
    ]
    assert names(seat_rules.seated(waiting, [], 2)) == "a1 c"


person = st.builds(
    SeatCandidate, st.uuids().map(str), st.sampled_from(TIERS), st.booleans(), st.sampled_from("123")
)


@given(st.lists(person, max_size=9), st.lists(person, max_size=2), st.integers(0, 4))
def test_seating_fills_seats_by_tier_and_prefers_project_grid(
    waiting: list[SeatCandidate], serving: list[SeatCandidate], free: int
) -> None:
    taken = seat_rules.seated(waiting, serving, free)
    assert len(taken) == min(free, len(waiting)) == len(set(taken))
    assert seat_rules.seated(waiting, serving, free) == taken
    worst = max((TIERS.index(candidate.tier) for candidate in taken), default=0)
    left = [candidate for candidate in waiting if candidate not in taken]
    assert all(TIERS.index(candidate.tier) >= worst for candidate in left)
    if taken and not any(candidate.near for candidate in [*serving, *taken]):
        assert not any(candidate.near for candidate in left if TIERS.index(candidate.tier) == worst)
