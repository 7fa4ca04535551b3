"""The order in which duties pass, and names that may be misspelt."""

import pytest

from micro_projects.onboarding.handover.rules import find_passing_holders
from micro_projects.onboarding.wizard.rules import find_similar_names


@pytest.mark.parametrize(
    ("ready", "passing"),
    [
        ({"finance": 9}, ["finance"]),
        ({"finance": 1}, []),
        ({"finance": 1, "officer": 2}, []),
        ({"finance": 1, "worker": 2}, ["finance", "worker"]),
    ],
)
def test_duty_waits_until_its_successor_is_relieved_of_a_clashing_one(ready, passing):
    holders = find_passing_holders(list(ready.items()), {1: {"worker"}, 2: {"finance"}})
    assert [role for role, _person_id in holders] == passing


@pytest.mark.parametrize(
    ("other", "is_similar"),
    [("李秀瑛", True), ("李英", True), ("李秀英", False), ("李秀兰", False), ("王建国", False)],
)
def test_only_a_likely_misspelling_is_similar(other, is_similar):
    assert bool(find_similar_names(["李秀英", other])) == is_similar
