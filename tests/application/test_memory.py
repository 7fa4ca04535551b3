"""The application loads large libraries only when needed, and commands leave nothing behind."""

import gc
import os
import subprocess
import sys
import weakref
from pathlib import Path

import pytest

from micro_projects.cli import main
from micro_projects.disclosure.browser_verification import assets
from micro_projects.disclosure.browser_verification.messages import WORDS
from micro_projects.extensions import db
from micro_projects.web.i18n.locale import in_english
from support.code import ROOT

pytestmark = pytest.mark.integration

LARGE = ("numpy", "openpyxl", "pypinyin", "rjieba")


def run_in_new_process(home, *arguments):
    environment = {
        name: value for name, value in os.environ.items() if not name.startswith("MICRO_PROJECTS_")
    }
    environment |= {"MICRO_PROJECTS_HOME": str(home), "PYTHONPATH": str(ROOT)}
    return subprocess.run(
        [sys.executable, "-P", *arguments],
        cwd=ROOT,
        env=environment,
        capture_output=True,
        check=True,
        text=True,
    ).stdout


def test_startup_does_not_import_large_optional_libraries(tmp_path):
    starting = "import sys; from micro_projects.app import create_app; create_app(); print(*sys.modules)"
    modules = set(run_in_new_process(tmp_path, "-c", starting).split())
    assert {"flask", "alembic", "typst", *LARGE} & modules == {"flask"}


def test_a_lazily_imported_module_registers_nothing_and_ignores_the_request(tmp_path):
    assert run_in_new_process(tmp_path, "tests/support/late_imports.py") == ""


CHECKING = """
import sys
sys.addaudithook(lambda event, told: event == "open" and str(told[0]).endswith(".po") and print(told[0]))
from micro_projects.disclosure.browser_verification import assets
assets.page_bytes()
"""


def test_verification_page_loads_only_one_translation_file():
    read = subprocess.run(
        [sys.executable, "-c", CHECKING], cwd=ROOT, capture_output=True, check=True, text=True
    )
    assert [Path(line).name for line in read.stdout.splitlines()] == ["check.po"]


def test_verification_page_catalogue_covers_all_its_messages():
    assert assets.get_messages("en", script=False) == {
        key: in_english(message) for key, message in WORDS.items()
    }


def test_repeated_cli_commands_release_their_applications(environment, monkeypatch):
    for name, value in environment.items():
        monkeypatch.setenv(name, value)
    references = []
    for _ in range(4):  # the first may have modules to load
        with main.application() as app:
            references.append(weakref.ref(app))
            db.engine.dispose()
    gc.collect()
    assert references[2]() is None
