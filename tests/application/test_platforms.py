"""Installing with uv or pip, and what Windows users are told."""

import shutil
import subprocess
import sys

import pytest

from support.code import ROOT

AS_WINDOWS = """
import runpy, shutil, subprocess, sys
import micro_projects.cli.main
sys.platform = "win32"
sys.modules.update(fcntl=None, resource=None)
del sys.argv[0]
runpy.run_path(sys.argv[0], run_name="__main__")
"""


@pytest.mark.parametrize("command", ["scripts/environment.py run", "scripts/console.py init"])
def test_windows_gets_one_line_instead_of_a_traceback(command):
    result = subprocess.run(
        [sys.executable, "-c", AS_WINDOWS, *command.split()], cwd=ROOT, capture_output=True, text=True
    )
    [line] = result.stderr.splitlines()
    assert result.returncode == 1
    assert "WSL or the container image" in line


def test_uv_gets_the_hashes_and_included_locks_are_not_installed_again(tmp_path):
    for folder in ("scripts", "requirements"):
        shutil.copytree(ROOT / folder, tmp_path / folder)
    uv = tmp_path / "uv"
    uv.write_text('#!/bin/sh\necho "$*" >> calls\n')
    uv.chmod(0o755)
    environment = {"PATH": str(tmp_path)}
    for lock in ("dev", "test", "run"):
        subprocess.run(
            [sys.executable, "scripts/environment.py", lock], cwd=tmp_path, env=environment, check=True
        )
    [call] = (tmp_path / "calls").read_text().splitlines()
    assert call.startswith("pip install")
    assert call.endswith(f"--require-hashes -r {tmp_path}/requirements/dev.txt")
