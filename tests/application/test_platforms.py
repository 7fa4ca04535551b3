"""Installing with uv or pip, and what Windows users are told."""

import shutil
import subprocess
import sys

import pytest

from support.code import ROOT

pytestmark = pytest.mark.integration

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


def install_with_a_stand_in_for_uv(folder, locks, recorded="$*", **environment):
    """Install the locks in a copy of the scripts, and return what each call of uv recorded."""
    for name in ("scripts", "requirements"):
        shutil.copytree(ROOT / name, folder / name)
    uv = folder / "uv"
    uv.write_text(f'#!/bin/sh\necho "{recorded}" >> calls\n')
    uv.chmod(0o755)
    for lock in locks:
        command = [sys.executable, "scripts/environment.py", lock]
        subprocess.run(command, cwd=folder, env={"PATH": str(folder), **environment}, check=True)
    return (folder / "calls").read_text().splitlines()


def test_uv_gets_the_hashes_and_included_locks_are_not_installed_again(tmp_path):
    [call] = install_with_a_stand_in_for_uv(tmp_path, ["dev", "test", "run"])
    assert call.startswith("pip install")
    assert call.endswith(f"--require-hashes -r {tmp_path}/requirements/dev.txt")


@pytest.mark.parametrize(
    ("environment", "mirror"),
    [
        ({}, "https://file.example/simple"),
        ({"PIP_INDEX_URL": "https://variable.example/simple"}, "https://variable.example/simple"),
        ({"UV_DEFAULT_INDEX": "https://uv.example/simple"}, "https://uv.example/simple"),
    ],
)
def test_uv_uses_the_mirror_of_pip_unless_it_has_its_own(tmp_path, environment, mirror):
    settings = tmp_path / "pip.conf"
    settings.write_text("[global]\nindex-url = https://file.example/simple\n")
    calls = install_with_a_stand_in_for_uv(
        tmp_path, ["run"], "$UV_DEFAULT_INDEX", PIP_CONFIG_FILE=str(settings), **environment
    )
    assert calls == [mirror]
