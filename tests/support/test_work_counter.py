"""The work counter is accurate, and no test measures elapsed time."""

import re

import pytest

from support.code import files
from support.work_counter import line_budget


def test_exceeding_executed_line_budget_fails() -> None:
    with line_budget(2_000):
        sum(n for n in range(1_000))
    with pytest.raises(AssertionError, match="lines"), line_budget(2_000):
        sum(n for n in range(3_000))


def test_no_test_depends_on_the_speed_of_the_machine() -> None:
    stopwatch = re.compile(r"\b(process_time|thread_time|perf_counter|timeit)\b")
    tests = [path for path in files(".py", under=("tests",)) if path.name.startswith("test_")]
    assert [path.name for path in tests if stopwatch.search(path.read_text())] == ["test_work_counter.py"]
