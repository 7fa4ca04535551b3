"""Commands and tests that do not need the application start without importing it."""

import subprocess
import sys

import pytest

from micro_projects.cli.main import register_commands
from support.code import ROOT

pytestmark = pytest.mark.integration


def run_python(*arguments: str) -> tuple[str, set[str]]:
    """Return a Python process's output and the modules that it imported."""
    command = [sys.executable, "-X", "importtime", *arguments]
    result = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=True)
    return result.stdout, {line.rpartition("|")[2].strip() for line in result.stderr.splitlines()}


@pytest.mark.parametrize("arguments", ["--version", "serve --help", "verify --help", "tally --help"])
def test_a_standalone_command_imports_no_database_code(arguments):
    _, modules = run_python("scripts/console.py", *arguments.split())
    assert modules & {"click", "sqlalchemy"} == {"click"}


def test_help_lists_every_command():
    output, _ = run_python("scripts/console.py", "--help")
    listed = [line.split()[0] for line in output.partition("Commands:\n")[2].splitlines()]
    assert listed == sorted(register_commands().commands)


def test_a_command_of_a_feature_package_is_found():
    output, _ = run_python("scripts/console.py", "roll", "--help")
    assert "micro-projects roll" in output


def test_a_pure_test_imports_no_application():
    _, modules = run_python("-m", "pytest", "--capture=no", "tests/kernel/test_money.py")
    assert modules & {"micro_projects.kernel.money", "flask", "sqlalchemy"} == {"micro_projects.kernel.money"}


def test_facts_can_be_selected_before_every_model_is_imported():
    script = (
        "from micro_projects.execution.facts.queries import select_facts; print(select_facts('contract'))"
    )
    output, modules = run_python("-c", script)
    assert "micro_projects.supervision.oversight.models" not in modules
    assert "CAST(NULL AS INTEGER) AS finding_id" in output
