"""Older module names still answer, with a warning: ``moved.txt`` says where each module went.

A line of moved.txt reads ``old package > new package: old_name=new_name same_name …``, below ``micro_projects``.
"""

from __future__ import annotations

import sys
import warnings
from collections.abc import Mapping, Sequence
from importlib import import_module
from importlib.abc import Loader, MetaPathFinder
from importlib.machinery import ModuleSpec
from pathlib import Path
from types import ModuleType
from typing import Any

from micro_projects.reshaped import RESHAPED

HERE = "micro_projects"
RENAMED = {
    "bp": "room",
    "Server": "House",
    "send": "tell",
    "send_to_followers": "tell_followers",
}
"""Today's name in a moved module → the older one."""
ELSEWHERE: dict[str, dict[str, tuple[str, ...]]] = {
    "community.people.roll.views": {
        "community.people.roll.renewal_views": (
            "import_roll",
            "import_roll_post",
            "confirm_roll",
            "MOST_FAULTS",
        ),
        "community.people.roll.resident_views": (
            "roll_entry",
            "remove_from_roll",
            "open_resident_account",
            "reset_resident_password",
        ),
    },
    "disclosure.notices.showing": {"moved": ("pack_lines",)},
    "proposals.proposal.rules": {"proposals.proposal.text_fields": ("LONGEST_TITLE", "LONGEST_LINE")},
    "packages": {"moved": ("ROOMS",)},
}
"""What left a moved module for another one: module → where → names."""
ROOMS = (
    *("web", "journal", "places", "people", "files", "letters", "cycles", "notices", "proposals", "conduct"),
    *("deliberation", "viewpoints", "forums", "council", "voting", "funds", "projects", "bank", "oversight"),
    *("evaluations", "library", "audits", "open_data", "evidence", "neighbourhood", "front"),
)
"""The packages of the first release, lowest first: each answers as ``micro_projects.<name>``."""


def _table() -> dict[str, str]:
    """Old dotted name → new one."""
    moved = {}
    for line in Path(__file__).with_name("moved.txt").read_text(encoding="utf-8").splitlines():
        packages, names = line.split(": ", 1)
        old, new = (f"{HERE}.{package}".removesuffix("..") for package in packages.split(" > "))
        for name in names.split():
            before, _, after = name.partition("=")
            moved[f"{old}.{before}"] = f"{new}.{after or before}"
    return moved


class _Moved(MetaPathFinder, Loader):
    """Answers an import of an older name with the module itself; an older package with one that only leads on."""

    def __init__(self) -> None:
        self.table = _table()
        self.specs: dict[str, ModuleSpec | None] = {}

    def find_spec(
        self, name: str, path: Sequence[str] | None = None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        """A spec for an older name; today's names are not ours."""
        return ModuleSpec(name, self) if name in self.table else None

    def create_module(self, spec: ModuleSpec) -> ModuleType:
        """The module where it is now."""
        new = self.table[spec.name]
        module = import_module(new)
        if hasattr(module, "__path__"):  # not the package itself: its own submodules keep their names there
            package = ModuleType(spec.name, module.__doc__)
            package.__path__ = []
            package.__dict__.update({k: v for k, v in vars(module).items() if not k.startswith("__")})
            return package
        warnings.warn(f"{spec.name} is now {new}", DeprecationWarning, stacklevel=2)
        self.specs[spec.name] = module.__spec__
        for today, before in RENAMED.items():
            if hasattr(module, today) and not hasattr(module, before):
                setattr(module, before, getattr(module, today))
        for where, names in ELSEWHERE.get(new.removeprefix(f"{HERE}."), {}).items():
            for name in names:
                setattr(module, name, getattr(import_module(f"{HERE}.{where}"), name))
        for name, reshape in RESHAPED.get(new.removeprefix(f"{HERE}."), {}).items():
            setattr(module, name, reshape(getattr(module, name)))
        return module

    def exec_module(self, module: ModuleType) -> None:
        """Nothing to run; the module keeps the spec that it was found by."""
        for old, spec in self.specs.items():
            if module.__spec__ and module.__spec__.name == old:
                module.__spec__ = spec
                break


def pack_lines(facts: Mapping[str, Any]) -> list[Any]:
    """C1's rules line by line; pages show them in groups (`cycles.pack_table.parts`)."""
    from micro_projects.cycles import pack_table
    from micro_projects.cycles.pack import Pack

    pack = facts.get("pack")
    return pack_table.lines(Pack.said(pack), frozenset(pack)) if pack else []


def install() -> None:
    """Let older names answer, once per process."""
    if not any(isinstance(finder, _Moved) for finder in sys.meta_path):
        sys.meta_path.append(_Moved())
