"""Web workers are given a core each only where no core is left with less to do."""

import pytest

from micro_projects.cores import core_for


@pytest.mark.parametrize(
    ("cores", "workers", "given"),
    [
        ({0, 1}, 2, [0, 1]),
        ({6, 2}, 4, [2, 6, 2, 6]),
        ({0, 1}, 3, [None] * 3),
        ({0, 1}, 1, [None]),
        (set(), 1, [None]),
    ],
)
def test_evenly_or_not_at_all(cores, workers, given):
    taken = []
    for _ in range(workers):
        taken.append(core_for(cores, workers, taken))
    assert taken == given


def test_who_replaces_a_worker_gets_its_core():
    assert core_for({0, 1, 2}, 3, [2, 0]) == 1
