"""Pure rules for check digits, typed ballots and print quantities."""

from __future__ import annotations

import pytest

from micro_projects.kernel.refusal import Refused
from micro_projects.voting.counting import Ballot
from micro_projects.voting.paper import marks as paper_marks
from micro_projects.voting.paper import numbers as paper_numbers
from micro_projects.voting.paper import rules as paper_rules
from micro_projects.voting.rounds import record_content
from micro_projects.voting.rounds.ballot_rules import Terms

BY_PLACE = {n: f"P-{n:03d}" for n in range(1, 13)}
COSTS = {code: n * 10_000 for n, code in BY_PLACE.items()}


def terms(form: str) -> Terms:
    return Terms(form, COSTS, most=3, points=10, budget=60_000)


def ballot(form: str, typed: str) -> Ballot:
    return record_content.ballot(paper_marks.read(typed, terms(form), BY_PLACE).content)


def refusal_code(form: str, typed: str) -> str:
    with pytest.raises(Refused) as no:
        paper_marks.read(typed, terms(form), BY_PLACE)
    return no.value.refusal.code


def test_check_digit_detects_single_errors_and_transpositions() -> None:
    assert paper_numbers.check_digit("572") == "4"  # the example of the literature
    for number in range(1, 400):
        valid = f"{number:04d}{paper_numbers.check_digit(f'{number:04d}')}"
        assert paper_numbers.has_valid_check_digit(valid)
        for at in range(5):
            for digit in "0123456789":
                other = valid[:at] + digit + valid[at + 1 :]
                assert paper_numbers.has_valid_check_digit(other) == (other == valid)
        for at in range(4):
            swapped = valid[:at] + valid[at + 1] + valid[at] + valid[at + 2 :]
            assert paper_numbers.has_valid_check_digit(swapped) == (swapped == valid)


@pytest.mark.parametrize(
    "typed", ["0012-5", "00125", "125", " 0012 - 5 ", "００１２－５", "FT-R1/00125", "ft-r1/00125"]
)
def test_stub_number_is_parsed_as_typed_or_scanned(typed: str) -> None:
    assert paper_numbers.stub(12) == "0012-5"
    assert paper_numbers.read_stub(typed, "FT-R1") == 12


@pytest.mark.parametrize(
    ("typed", "code"),
    [
        ("0012-6", "wrong_stub_number"),
        ("", "wrong_stub_number"),
        ("abc", "wrong_stub_number"),
        ("00000", "wrong_stub_number"),
        ("FT-R2/00125", "stub_of_other_round"),
    ],
)
def test_invalid_stub_number_is_refused(typed: str, code: str) -> None:
    with pytest.raises(Refused) as no:
        paper_numbers.read_stub(typed, "FT-R1")
    assert no.value.refusal.code == code


def test_serials_are_random_and_unique() -> None:
    first = paper_numbers.draw_serials(500, [])
    more = paper_numbers.draw_serials(500, first)
    assert len({*first, *more}) == 1000
    assert all(
        len(serial) == 8 and paper_numbers.has_valid_check_digit(serial) and serial[0] != "0"
        for serial in [*first, *more]
    )
    assert first != sorted(first)
    assert paper_numbers.read_serial(paper_numbers.serial(first[0])) == first[0]


@pytest.mark.parametrize("typed", ["3 7 12", "3+7+12", "12,3，7", "３ ７ １２", " 3、7；12 "])
def test_approval_marks_are_parsed_in_various_notations(typed: str) -> None:
    assert ballot("approval", typed) == Ballot(("P-003", "P-007", "P-012"))


def test_budgeted_ranked_and_points_marks_are_parsed() -> None:
    assert ballot("budgeted", "3 1 2") == Ballot(("P-001", "P-002", "P-003"))
    assert ballot("ranked", "7 3 12") == Ballot(("P-007", "P-003", "P-012"))
    assert ballot("points", "7*2 3:5") == Ballot(("P-003", "P-007"), (5, 2))


@pytest.mark.parametrize(
    ("form", "typed", "code"),
    [
        ("approval", "", "no_marks"),
        ("approval", "1 2 3 4", "too_many"),
        ("approval", "3 3", "number_twice"),
        ("approval", "13", "no_project_of_that_number"),
        ("approval", "05", "no_project_of_that_number"),
        ("approval", "3 x", "not_a_mark"),
        ("approval", "3*2", "not_a_mark"),
        ("budgeted", "3 4", "over_budget"),
        ("ranked", "1 2 3 4", "too_many"),
        ("points", "3", "no_points_given"),
        ("points", "3*6 4*5", "too_many_points"),
        ("points", "3*0", "nothing_chosen"),
    ],
)
def test_invalid_marks_are_refused_with_specific_code(form: str, typed: str, code: str) -> None:
    assert refusal_code(form, typed) == code


def test_invalid_ballot_codes_are_parsed_and_marks_round_trip() -> None:
    for key, reason in paper_rules.BY_KEY.items():
        assert paper_marks.read(key, terms("approval"), BY_PLACE) == paper_marks.Marks("", reason)
    places = {code: n for n, code in BY_PLACE.items()}
    for form, typed in (("approval", "3 7"), ("ranked", "7 3"), ("points", "3*5 7*2")):
        assert paper_marks.format_choices(paper_marks.read(typed, terms(form), BY_PLACE), places) == typed


def test_print_quantity_is_capped_and_split_into_batches() -> None:
    assert paper_rules.may_print(0, 30) == 160
    assert paper_rules.may_print(160, 30) == 0
    assert paper_rules.may_print(0, 9000) == 500
    assert paper_rules.batches(7, 250) == [(7, 106), (107, 206), (207, 256)]


def test_missing_stubs_are_formatted_as_ranges() -> None:
    assert paper_numbers.stubs([]) == []
    ranges = paper_numbers.stubs([12, 7, 13, 14, 20, 21])
    ends = [(7,), (12, 14), (20, 21)]
    assert ranges == [" – ".join(map(paper_numbers.stub, pair)) for pair in ends]
