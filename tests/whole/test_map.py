"""docs/map.md shows every folder; docs/calls.md names every call and event that packages register, and no other."""

from __future__ import annotations

import re

from micro_projects.kernel.hooks import calls
from support.code import ROOT

CODE = ROOT / "micro_projects"


def test_every_folder_is_on_the_map() -> None:
    tree = (ROOT / "docs/map.md").read_text().split("```")[1]
    shown = set(re.findall(r"\w+", tree))
    folders = {path.parent.relative_to(CODE).parts for path in CODE.glob("**/__init__.py")}
    assert len(folders) > 50
    assert not sorted("/".join(parts) for parts in folders if len(parts) in (1, 2) and parts[-1] not in shown)


def test_every_call_and_event_is_listed(app) -> None:
    rows = re.findall(r"^\| (`.+?) \|", (ROOT / "docs/calls.md").read_text(), re.M)
    listed = [name for row in rows for name in re.findall(r"`(\w+)`", row)]
    assert sorted(listed) == sorted({name for name, _ in (*calls._answers, *calls._listeners)})
