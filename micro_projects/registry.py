"""The list of packages, in the order data flows: a package may import what stands before it."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache
from importlib import import_module
from importlib.util import find_spec
from pathlib import Path
from types import ModuleType

from flask import Blueprint

from micro_projects.kernel.disclosure import disclosure_codes, disclosure_kinds

PACKAGES = {
    "web": "web",
    "journal": "community.journal",
    "places": "community.places",
    "people": "community.people",
    "files": "community.files",
    "letters": "community.letters",
    "delivery": "community.delivery",
    "cycles": "cycles",
    "notices": "disclosure",
    "proposals": "proposals",
    "conduct": "deliberation.conduct",
    "deliberation": "deliberation.discussion",
    "viewpoints": "deliberation.viewpoints",
    "forums": "deliberation.forums",
    "council": "deliberation.council",
    "voting": "voting",
    "funds": "execution.funds",
    "projects": "execution",
    "bank": "execution.bank",
    "oversight": "supervision.oversight",
    "evaluations": "supervision.evaluations",
    "library": "supervision.library",
    "audits": "supervision.audits",
    "open_data": "disclosure.open_data",
    "evidence": "verification.evidence",
    "neighbourhood": "neighbourhood",
    "counter": "counter",
    "founding": "founding",
    "front": "front",
}
"""Lowest first: a package's name, as addresses and disclosures say it, and where its package is."""


def package_of(module: str) -> str:
    """The package a module belongs to: the one with the longest package around it."""
    inside = module.removeprefix("micro_projects.") + "."
    return max((at, package) for package, at in PACKAGES.items() if inside.startswith(f"{at}."))[1]


@cache  # the clock asks at every tick, and looking for what is not there takes longest
def modules(name: str) -> tuple[ModuleType, ...]:
    """The module `name` of every package that has one, lowest package first."""
    every = (f"micro_projects.{package}.{name}" for package in PACKAGES.values())
    return tuple(import_module(full) for full in every if find_spec(full))


def blueprints() -> Iterator[Blueprint]:
    """Every package's blueprint, lowest first, with its pages: each ``views.py`` and ``…_views.py``, however deep."""
    _import_all("*views.py")
    for module in modules("blueprint"):
        yield module.bp


def load_models() -> None:
    """Import every table, so that the metadata is whole: each ``*models.py``, however deep."""
    _import_all("*models.py")


def _import_all(pattern: str) -> None:
    here = Path(__file__).parent
    for path in sorted(here.rglob(pattern)):
        import_module(".".join(("micro_projects", *path.relative_to(here).with_suffix("").parts)))


def connect() -> None:
    """Register each package's hook implementations (``hooks.BINDINGS``) and disclosures (``disclosures.KINDS``)."""
    for module in modules("disclosures"):
        for kind in module.KINDS:
            disclosure_kinds.register(kind)
        for key, table in getattr(module, "CODES", {}).items():
            disclosure_codes.register(key, table)
    for module in modules("hooks"):
        for binding in module.BINDINGS:
            binding.register()
