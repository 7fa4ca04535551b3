"""A round file is displayed as written, or rejected with a clear message."""

from __future__ import annotations

import json

import pytest

from micro_projects.cli.validate_import import ValidationOptions, validate_file
from micro_projects.kernel.refusal import Refused
from micro_projects.voting.counting.file_count import count_file
from micro_projects.voting.simulation.runner import SAMPLE

ROUND = {
    "format": "micro-projects round 1",
    "form": "approval",
    "budget": "10000.25",
    "terms": {"rule": "greedy"},
    "projects": [{"id": "P1", "cost": "6000.50"}],
    "ballots": [{"id": "1", "choices": ["P1"]}],
}


@pytest.mark.parametrize(
    "text",
    [SAMPLE.replace("6000", "6000.50").replace("10000", "10000.25"), json.dumps(ROUND)],
    ids=["pb", "json"],
)
def test_round_file_amounts_are_shown_as_decimals(text: str) -> None:
    found = validate_file("round", text.encode(), ValidationOptions())
    assert (found.rows[0]["费用"], found.notes[0]) == ("6000.5", "预算：10000.25")


@pytest.mark.parametrize(
    ("odd", "code"),
    [
        ({"form": ["approval"]}, "json_form"),
        ({"terms": {"rule": "greedy", "ties": ["cost"]}}, "pb_bad_terms"),
        ({"budget": "--1/2"}, "json_figure"),
        ({"budget": "²/1"}, "json_figure"),
    ],
)
def test_round_file_value_of_wrong_type_is_refused(odd: dict[str, object], code: str) -> None:
    with pytest.raises(Refused) as refused:
        count_file(json.dumps(ROUND | odd).encode())
    assert refused.value.refusal.code == code
