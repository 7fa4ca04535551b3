"""What the documentation names exists in the code."""

import re
from importlib import import_module

import pytest

from micro_projects import registry
from micro_projects.db.triggers import TRIGGERS
from micro_projects.extensions import Base
from support.code import ROOT, files, tracked

DECISIONS = ROOT / "docs" / "decisions"


@pytest.mark.parametrize(("names", "heading"), [(["run"], 1), (["test", "dev"], 2)])
def test_every_dependency_is_documented(names: list[str], heading: int) -> None:
    listed = "".join((ROOT / "requirements" / f"{name}.in").read_text() for name in names)
    wanted = re.findall(r"^[a-z0-9][a-z0-9-]*", listed, re.M)
    page = (DECISIONS / "dependencies.md").read_text()
    section = page.split("\n## ")[heading]
    cells = [cell for cell in re.findall(r"^\| ([a-z0-9, -]+) \|", section, re.M) if cell != "package"]
    assert sorted(", ".join(cells).split(", ")) == sorted(wanted)


def test_every_decision_record_is_in_index() -> None:
    listed = set(re.findall(r"\]\(([a-z0-9-]+\.md)\)", (DECISIONS / "README.md").read_text()))
    assert listed == {path.name for path in DECISIONS.glob("*.md")} - {"README.md"}


def test_documentation_has_no_broken_relative_links() -> None:
    broken = []
    for page in [*ROOT.glob("*.md"), *(ROOT / "docs").rglob("*.md"), *(ROOT / "benchmarks").glob("*.md")]:
        for target in re.findall(r"\]\(([^)#:\s]+)(?:#[^)]*)?\)", page.read_text()):
            if not (page.parent / target).exists():
                broken.append(f"{page.relative_to(ROOT)}: {target}")
    assert not broken


def test_modules_named_in_docs_and_comments_exist() -> None:
    """``codes/validation.py`` matches any path with that ending."""
    ends = {"/".join(path.parts[start:]) for path in tracked() for start in range(len(path.parts))}
    pages = [path for path in tracked() if path.suffix == ".md" and path.parts[0] != "tests"]
    gone = []
    for page in [*pages, *files(".py", ".html", ".js", under=("micro_projects", "templates", "static"))]:
        text = re.sub(r"Create `[^`]+`", "", (ROOT / page).read_text())  # a recipe's reader adds those
        for name in re.findall(r"[\w./…*<>{}-]+\.py\b", text) if ".py" in text else ():
            if re.fullmatch(r"\w[\w./-]*", name) and name not in ends:
                gone.append(f"{page}: {name}")
    assert not gone


def list_invariant_guards() -> list[tuple[str, str]]:
    """Return each invariant's cells for the database and for `doctor`."""
    table = (ROOT / "docs/procedure/invariants.md").read_text().partition("## Triggers and checks")[2]
    rows = re.findall(r"^\| \d+ \| (.+) \| (.+) \|$", table, re.M)
    assert len(rows) == 14
    return rows


def test_triggers_and_constraints_named_for_the_invariants_exist() -> None:
    registry.load_models()
    constraints = {rule.name for table in Base.metadata.tables.values() for rule in table.constraints}
    named = {name for cell, _checks in list_invariant_guards() for name in re.findall(r"`(\w+)`", cell)}
    assert named - TRIGGERS.keys() - constraints == set()


def test_doctor_checks_named_for_the_invariants_exist() -> None:
    for _triggers, cell in list_invariant_guards():
        for package, names in re.findall(r"`([\w/]+)`: ([^;]+)", cell):
            module = import_module(f"micro_projects.{package.replace('/', '.')}.integrity")
            assert set(re.findall(r"`(\w+)`", names)) <= vars(module).keys(), package
