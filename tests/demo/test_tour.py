"""`make tour` as somebody new runs it."""

import subprocess
import sys
from pathlib import Path

import pytest


@pytest.mark.slow
def test_it_plays_a_cycle_to_the_retention_and_succeeds():
    program = "from micro_projects.cli.main import cli; cli()"
    root = Path(__file__).parents[2]
    done = subprocess.run(
        [sys.executable, "-c", program, "tour"], cwd=root, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stdout[-2000:] + done.stderr[-2000:]
    assert "退还质保金" in done.stdout
    assert "doctor: 0 findings" in done.stdout
