"""The scripts and benchmarks start the way the manual runs them. They run in a copy, because they write files."""

import os
import re
import shutil
import subprocess
import sys
from importlib.util import find_spec
from pathlib import Path

import pytest

from support.code import OURS, ROOT

pytestmark = [pytest.mark.integration, pytest.mark.rotating]

COMMANDS = {
    "check_server.py --help": (0, "--by-hand"),  # only its usage: it needs root and the network
    "disclosures.py": (0, ""),
    "environment.py": (1, "run|test|docs"),  # only its usage: installing needs the network
    "migration.py add_nothing": (1, "No migration was written"),
    "page_vocabulary.py": (0, "entries appended"),
    "pictures.py no_such_name": (1, "home resident"),  # only its usage: it needs a browser and LibreOffice
    "snapshot.py check": (0, ""),
    "translations.py missing": (0, ""),
    "bench.py no_such_name": (2, "Unknown benchmark: no_such_name"),
    "bench.py 100": (2, "Choose from: acts, api"),
}
"""Each command below scripts/, with its exit code and part of its output."""
LOAD_BENCHMARKS = """
import pathlib, runpy
for path in pathlib.Path(__file__).parent.glob("*.py"):
    if not path.name.startswith("trial_"):
        runpy.run_path(str(path))
        print("loaded", path.name)
"""


@pytest.fixture(scope="module")
def checkout(tmp_path_factory):
    copy = tmp_path_factory.mktemp("checkout")
    for folder in (*OURS, "docs", "requirements"):
        shutil.copytree(ROOT / folder, copy / folder)
    for path in ROOT.glob("*.py"):
        shutil.copy(path, copy)
    yield copy
    shutil.rmtree(copy)


def run_python(checkout: Path, command: str, **variables: str) -> tuple[int, str]:
    """Run ``python COMMAND`` without inherited settings or import paths; return its exit code and output."""
    inherited = {
        name: value
        for name, value in os.environ.items()
        if not name.startswith(("MICRO_PROJECTS_", "PYTHONPATH"))
    }
    result = subprocess.run(
        [sys.executable, *command.split()],
        cwd=checkout,
        env=inherited | variables,
        capture_output=True,
        text=True,
        check=False,
    )
    return result.returncode, result.stdout + result.stderr


@pytest.mark.parametrize("command", COMMANDS)
def test_a_script_starts(checkout, command):
    exit_code, output = run_python(checkout, f"scripts/{command}")
    expected_code, expected_text = COMMANDS[command]
    assert exit_code == expected_code, output
    assert expected_text in output
    assert not list(checkout.glob("migrations/versions/*_add_nothing.py"))


def test_every_script_in_the_manual_is_typed_with_its_interpreter_and_is_run():
    manual = "\n".join(page.read_text() for page in [*ROOT.glob("*.md"), *ROOT.glob("docs/**/*.md")])
    assert re.findall(r"[Rr]un `scripts/\w+\.py", manual) == []
    checks = (ROOT / "Makefile").read_text().partition("\ncheck:")[2].partition("\n\n")[0]
    covered = {command.split()[0] for command in COMMANDS} | set(re.findall(r"scripts/(\w+\.py)", checks))
    assert set(re.findall(r"python3? scripts/(\w+\.py)", manual)) <= covered


def test_no_script_hides_a_library():
    """A script's folder comes first on its import path."""
    paths = [*ROOT.glob("scripts/*.py"), *ROOT.glob("benchmarks/*.py")]
    origins = {path.stem: getattr(find_spec(path.stem), "origin", None) or "" for path in paths}
    assert [name for name, origin in origins.items() if "site-packages" in origin] == []
    assert not origins.keys() & sys.stdlib_module_names


def test_shell_scripts_parse():
    for shell, path in [("bash", ROOT / ".ci/run"), *(("sh", path) for path in ROOT.glob("scripts/*.sh"))]:
        assert subprocess.run([shell, "-n", path], check=False).returncode == 0, path


def test_every_benchmark_loads_and_a_small_one_finishes(checkout):
    (checkout / "benchmarks/trial_load.py").write_text(LOAD_BENCHMARKS)
    exit_code, output = run_python(checkout, "scripts/bench.py trial_load red_flags 1 1")
    assert exit_code == 0, output
    assert set(re.findall(r"loaded (\S+)", output)) == {path.name for path in ROOT.glob("benchmarks/*.py")}
    assert "*red_flags.py 1 1," in (checkout / "benchmarks/output.md").read_text()


def test_a_crashed_benchmark_fails_the_run_after_the_others_ran(checkout):
    (checkout / "benchmarks/trial_crash.py").write_text("1 / 0")
    (checkout / "benchmarks/trial_later.py").write_text("print('measured')")
    exit_code, output = run_python(checkout, "scripts/bench.py trial_crash trial_later")
    assert exit_code == 1
    assert "measured" in output
    assert "Crashed: trial_crash." in output


def test_pages_are_compared_with_another_checkout(checkout):
    command = "benchmarks/pages.py --against . --runs 1 --limit 1"
    exit_code, output = run_python(checkout, command, PYTHONPATH=f"{checkout}:{checkout / 'tests'}")
    assert exit_code == 0, output
    assert "1 pages of the demo" in output
