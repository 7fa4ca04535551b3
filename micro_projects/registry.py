"""The feature packages in dependency order, and discovery of their models, views and hooks.

A package may import only those listed before it.
"""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache
from importlib import import_module
from importlib.util import find_spec
from pathlib import Path
from types import ModuleType

from flask import Blueprint

from micro_projects.db import triggers, user_text
from micro_projects.db.post_source import POST_SOURCES
from micro_projects.extensions import Base
from micro_projects.kernel.audit_labels import AUDIT_LABELS, AUDIT_TOPICS
from micro_projects.kernel.disclosure import disclosure_codes, disclosure_facts, disclosure_kinds

PACKAGES = {
    "web": "web",
    "journal": "community.audit_trail",
    "places": "community.places",
    "people": "community.people",
    "files": "community.files",
    "site": "community.site",
    "next_steps": "community.next_steps",
    "letters": "community.inbox",
    "delivery": "community.messaging",
    "cycles": "cycles",
    "notices": "disclosure",
    "proposals": "proposals",
    "ballot_box": "deliberation.ballot_box",
    "conduct": "deliberation.moderation",
    "deliberation": "deliberation.discussion",
    "viewpoints": "deliberation.viewpoints",
    "forums": "deliberation.forums",
    "council": "deliberation.council",
    "voting": "voting",
    "funds": "execution.money.funds",
    "projects": "execution",
    "bank": "execution.money.bank",
    "oversight": "supervision.oversight",
    "evaluations": "supervision.evaluations",
    "library": "supervision.library",
    "audits": "supervision.audits",
    "open_data": "disclosure.open_data",
    "evidence": "verification.evidence",
    "neighbourhood": "neighbourhood",
    "counter": "assisted_service",
    "bulk": "bulk_work",
    "founding": "onboarding",
    "reports": "reports",
    "monitoring": "monitoring",
    "api": "api",
    "front": "portal",
}
"""Maps each package's short name, used in endpoints and disclosures, to its import path; lowest layer first."""


def package_of(module: str) -> str:
    """Return the short name of the innermost registered package that contains the dotted path `module`."""
    relative = module.removeprefix("micro_projects.") + "."
    return max((path, package) for package, path in PACKAGES.items() if relative.startswith(f"{path}."))[1]


@cache  # the scheduler calls this on every pass, and failed module lookups are slow
def modules(name: str) -> tuple[ModuleType, ...]:
    """Import and return the submodule `name` of every package that has one, lowest layer first."""
    module_names = (f"micro_projects.{package}.{name}" for package in PACKAGES.values())
    return tuple(import_module(full) for full in module_names if find_spec(full))


def blueprints() -> Iterator[Blueprint]:
    """Import every ``*views.py`` to register its routes, then yield each package's blueprint, lowest layer first."""
    _import_all("views")
    for module in modules("blueprint"):
        yield module.bp


def load_models() -> None:
    """Import every ``*models.py``, so that SQLAlchemy's metadata and the triggers are complete."""
    _import_all("models")
    for table in filter(user_text.list_columns, sorted(Base.metadata.tables)):
        triggers.add_cell_triggers(table)


def _import_all(suffix: str) -> None:
    for name in _list_module_names():
        if name.endswith(suffix):
            import_module(name)


@cache
def _list_module_names() -> list[str]:
    """Walk the source once, and not its bytecode: `rglob` took a tenth of a second."""
    root = Path(__file__).parent
    paths: list[tuple[str, ...]] = []
    for folder, subfolders, files in root.walk():
        subfolders[:] = set(subfolders) - {"__pycache__", "translations"}
        package = folder.parts[len(root.parts) - 1 :]
        paths += [(*package, file) for file in files if file.endswith(".py")]
    return [".".join(parts).removesuffix(".py") for parts in sorted(paths)]


def connect() -> None:
    """Register what each package declares: labels, disclosures, posts, hooks and protections."""
    modules("protections")
    for module in modules("access"):
        AUDIT_LABELS.update(getattr(module, "AUDIT_LABELS", {}))
        AUDIT_TOPICS.update(getattr(module, "AUDIT_TOPICS", {}))
    for module in modules("disclosures"):
        for kind in module.KINDS:
            disclosure_kinds.register(kind)
        for key, table in getattr(module, "CODES", {}).items():
            disclosure_codes.register(key, table)
        disclosure_facts.register(getattr(module, "FACTS", {}))
    for kind in disclosure_kinds:
        disclosure_facts.register(kind.facts, kind)
    for module in modules("posts"):
        POST_SOURCES.update(module.SOURCES)
        disclosure_codes.register("words", {kind: source.label for kind, source in module.SOURCES.items()})
    for module in modules("hooks"):
        for binding in module.BINDINGS:
            binding.register()
