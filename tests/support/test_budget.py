"""By the recorded durations, `make test` and every part of CI's rotation fit their time on the reference machine."""

import re

import pytest

from support import durations, tiers
from support.code import ROOT
from support.rotation import Part

FAST_BUDGET_SECONDS = 101
CI_BUDGET_SECONDS = 30 * 60
WORKERS = 2
FAST_START_SECONDS = 25
"""Installing, compiling and collecting."""
OTHER_CI_SECONDS = 300
"""Installing, the manual, `make check`, collecting, and the shared states that each part builds again."""
UNRECORDED_FILE_SECONDS = 5
PARTS = int(re.findall(r"^PARTS=(\d+)", (ROOT / ".ci/run").read_text(), re.MULTILINE)[0])
ADVICE = "See 'Time budgets' in docs/development/testing.md"


@pytest.fixture(scope="module")
def recorded():
    return durations.read_durations()


def test_the_fast_tier_fits_its_budget(recorded):
    seconds = sum(groups["fast"] for groups in recorded.values())
    assert FAST_START_SECONDS + seconds / WORKERS <= FAST_BUDGET_SECONDS, ADVICE


@pytest.mark.parametrize("number", range(1, PARTS + 1))
def test_each_part_of_the_rotation_fits_its_budget(recorded, number):
    resting = Part(number, PARTS).find_resting_files(recorded)
    unrecorded = set(map(durations.name_file, tiers.TESTS.rglob("test_*.py"))) - recorded.keys()
    seconds = UNRECORDED_FILE_SECONDS * len(unrecorded)
    for file, groups in recorded.items():
        seconds += groups["fast"] + groups["essential"] + (0 if file in resting else groups["rotating"])
    assert OTHER_CI_SECONDS + seconds / WORKERS <= CI_BUDGET_SECONDS, ADVICE
