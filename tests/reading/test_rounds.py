"""The file of a round is shown as it is written, or refused in words."""

from __future__ import annotations

import json

import pytest

from micro_projects.kernel.refusal import Refused
from micro_projects.voting.counting.file_count import count_file

ROUND = {
    "format": "micro-projects round 1",
    "form": "approval",
    "budget": "10000.25",
    "terms": {"rule": "greedy"},
    "projects": [{"id": "P1", "cost": "6000.50"}],
    "ballots": [{"id": "1", "choices": ["P1"]}],
}


@pytest.mark.parametrize(
    ("odd", "code"),
    [
        ({"form": ["approval"]}, "json_form"),
        ({"terms": {"rule": "greedy", "ties": ["cost"]}}, "pb_bad_terms"),
        ({"budget": "--1/2"}, "json_figure"),
        ({"budget": "²/1"}, "json_figure"),
    ],
)
def test_a_value_of_another_kind_is_refused_in_words(odd: dict[str, object], code: str) -> None:
    with pytest.raises(Refused) as refused:
        count_file(json.dumps(ROUND | odd).encode())
    assert refused.value.refusal.code == code
