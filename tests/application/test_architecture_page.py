"""docs/development/architecture.md shows every folder."""

from __future__ import annotations

import re

from support.code import ROOT

CODE = ROOT / "micro_projects"


def test_architecture_page_lists_every_package() -> None:
    tree = (ROOT / "docs/development/architecture.md").read_text().split("```")[1]
    shown = set(re.findall(r"\w+", tree))
    folders = {path.parent.relative_to(CODE).parts for path in CODE.glob("**/__init__.py")}
    assert len(folders) > 50
    missing = sorted("/".join(parts) for parts in folders if len(parts) in (1, 2) and parts[-1] not in shown)
    assert not missing, "Add these to the tree in docs/development/architecture.md"


def test_reading_map_names_files_and_definitions_that_exist():
    page = (ROOT / "docs/development/architecture.md").read_text()
    steps = re.findall(r"^\| [^|]+ \| `([\w/]+\.py)` \| (.+) \|$", page, re.M)
    assert len(steps) == 12
    for file, names in steps:
        for name in re.findall(r"`(\w+)`", names):
            assert re.search(rf"^(def|class) {name}\b", (CODE / file).read_text(), re.M), (file, name)
