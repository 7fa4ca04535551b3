"""A pytest plugin that starts no test file after the Unix time in ``TESTS_STOP_AT``, and names those left out."""

from __future__ import annotations

import os
import time
from pathlib import Path

import pytest

NOT_RUN = "not run"


class TimeLimit:
    """A file that has started runs to its end, so that it is either run or reported."""

    def __init__(self, stop_at: float) -> None:
        self.stop_at = stop_at
        self.started: set[Path] = set()

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_setup(self, item: pytest.Item) -> None:
        if item.path not in self.started and time.time() >= self.stop_at:
            item.user_properties.append((NOT_RUN, True))
            pytest.skip("the time limit has passed")
        self.started.add(item.path)

    @pytest.hookimpl(tryfirst=True)
    def pytest_report_teststatus(self, report: pytest.TestReport) -> tuple[str, str, str] | None:
        if report.skipped and NOT_RUN in dict(getattr(report, "user_properties", ())):
            return NOT_RUN, "-", NOT_RUN.upper()
        return None

    def pytest_terminal_summary(self, terminalreporter: pytest.TerminalReporter) -> None:
        files = sorted(
            {report.nodeid.partition("::")[0] for report in terminalreporter.stats.get(NOT_RUN, ())}
        )
        if files:
            terminalreporter.section(
                f"files not run, because the time limit passed: {len(files)}", yellow=True
            )
            terminalreporter.line("\n".join(files))


def pytest_configure(config: pytest.Config) -> None:
    """Apply the limit, if there is one."""
    if stop_at := os.environ.get("TESTS_STOP_AT"):
        config.pluginmanager.register(TimeLimit(float(stop_at)))
