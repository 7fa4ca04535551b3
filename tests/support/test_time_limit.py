"""After the time limit no test file starts, and the run says which were left out."""

import os
import subprocess
import sys

from support.tiers import TESTS

LETS_TIME_RUN_OUT = """
from support.time_limit import TimeLimit

def test_first(pytestconfig):
    limit = next(one for one in pytestconfig.pluginmanager.get_plugins() if isinstance(one, TimeLimit))
    limit.stop_at = 0

def test_second():
    pass
"""


def test_started_file_finishes_and_later_files_are_named(tmp_path):
    (tmp_path / "test_early.py").write_text(LETS_TIME_RUN_OUT)
    (tmp_path / "test_late.py").write_text("def test_broken():\n    assert False\n")
    variables = {"PYTHONPATH": str(TESTS), "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1", "TESTS_STOP_AT": "inf"}

    run = subprocess.run(
        [sys.executable, "-m", "pytest", "-q", "-p", "support.time_limit"],
        cwd=tmp_path,
        env=os.environ | variables,
        capture_output=True,
        text=True,
        check=False,
    )

    assert run.returncode == 0
    assert "2 passed, 1 not run" in run.stdout
    assert "test_late.py" in run.stdout.splitlines()
