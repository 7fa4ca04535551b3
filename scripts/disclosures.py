"""Generate the disclosure reference, and complete docs/schemas, from each package's ``disclosures.KINDS``.

Usage: .venv/bin/python scripts/disclosures.py

A test checks that the generated files are up to date.
"""

from __future__ import annotations

import json
import sys
from collections.abc import Iterator, Mapping
from copy import deepcopy
from pathlib import Path
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from micro_projects.kernel.disclosure import DisclosureKind

ROOT = Path(__file__).resolve().parent.parent
DOCS = ROOT / "docs"
HEAD = """# Disclosures

This page lists every kind of entry in the [public log](log-format.md), by the package that writes it.
`scripts/disclosures.py` generates it from the code.

- **Entry** gives the kind's code and its name in both languages. The code links to the JSON schema of its facts, in
  which amounts are in fen and times are ISO 8601.
- **Action** says what causes the entry, and what it publishes.
- **Default limit** is the notice period or time limit that goes with the entry, and the
  [rule](../procedure/default-rules.md) that sets it. **Every one of these defaults is ours, and none is official
  guidance**: Shenzhen's guidance of 2015–2016 gave us only the caps, the quorum and the majority. The limits in force
  are in each batch's notice C1.

Each entry is a page at `/disclosures/<log>/<index>`. Add `.json` for its [machine form](log-format.md#disclosures), or
`.pdf` to print it.
"""
COLUMNS = "| Entry | Action | Default limit (ours) |\n|---|---|---|\n"
_PART = {"part": {"type": "string", "pattern": "^(person|said)-[0-9]+$"}}
TEXT = {
    "oneOf": [
        {"type": "string"},
        {"type": "object", "additionalProperties": False, "required": ["part"], "properties": _PART},
    ]
}
"""A string, or the name of the part that holds it so that it can be withheld alone."""
TYPES = {name: {"type": "integer"} for name in ("money", "count", "percent", "tenths")} | {
    "flag": {"type": "boolean"}
}


def english() -> dict[str, str]:
    """Return the English translation of every message that has no context, by message id."""
    from babel.messages.pofile import read_po

    translations: dict[str, str] = {}
    for path in sorted((ROOT / "micro_projects/translations/en").rglob("*.po")):
        with path.open("rb") as file:
            plain = (m for m in read_po(file) if m.id and isinstance(m.id, str) and not m.context)
            translations |= {str(m.id): str(m.string) for m in plain}
    return translations


def pages() -> dict[Path, str]:
    """Return the generated Markdown by path."""
    from micro_projects.registry import modules, package_of

    translations = english()
    sections = (
        f"\n## {package_of(module.__name__)}\n\n{COLUMNS}"
        + "".join(format_row(kind, translations) for kind in module.KINDS)
        for module in modules("disclosures")
    )
    return {DOCS / "reference" / "disclosures.md": HEAD + "".join(sections)}


def format_row(kind: DisclosureKind, translations: Mapping[str, str]) -> str:
    link = f"[`{kind.code}`](../schemas/{kind.code}.json)"
    name = f"**{kind.name}** {translate(kind.name, translations)}"
    limit = describe_limit(kind.days) if kind.days else ""
    return f"| {link}<br>{name} | {translate(kind.says, translations)} | {limit} |\n"


def describe_limit(key: str) -> str:
    """Return the default of a rule such as ``pay_days`` or ``notice_days.D1``, with its unit."""
    from micro_projects.cycles.presets import build_ruleset
    from micro_projects.cycles.ruleset.groups import ENTRIES
    from micro_projects.cycles.ruleset.rule_spec import DAYS, WORKING_DAYS

    rule, _, part = key.partition(".")
    default = getattr(build_ruleset(), rule)
    days = default[part] if part else default
    unit = {DAYS: "day", WORKING_DAYS: "working day"}[ENTRIES[rule].unit]
    return f"{days} {unit}{'' if days == 1 else 's'} (`{key}`)"


def translate(text: str, translations: Mapping[str, str]) -> str:
    if text not in translations:
        sys.exit(f"Add the English of {text} first: scripts/translations.py missing")
    return translations[text]


def schemas() -> dict[Path, str]:
    """Return, by path, the JSON schemas that are missing or lack a declared fact. What they have is never replaced."""
    from micro_projects.registry import modules

    translations = english()
    generated = {}
    for kind in (kind for module in modules("disclosures") for kind in module.KINDS):
        path = DOCS / "schemas" / f"{kind.code}.json"
        stored = json.loads(path.read_text(encoding="utf-8")) if path.exists() else {}
        if (schema := complete_schema(stored, kind, translations)) != stored:
            generated[path] = json.dumps(schema, indent=2, ensure_ascii=False) + "\n"
    return generated


def complete_schema(
    stored: dict[str, Any], kind: DisclosureKind, translations: Mapping[str, str]
) -> dict[str, Any]:
    """Return a kind's schema with an optional property for each of its facts and proposal fields that had none."""
    from micro_projects.proposals.proposal.text_fields import FIELD_SPECS
    from micro_projects.registry import modules

    def in_both_languages(text: str) -> str:
        return f"{text} / {translate(text, translations)}"

    schema = deepcopy(stored) or {
        "$schema": "https://json-schema.org/draft/2020-12/schema",
        "$id": f"urn:micro-projects:schema:{kind.code}",
        "title": in_both_languages(kind.name),
        "description": in_both_languages(kind.says),
        "type": "object",
        "additionalProperties": False,
        "properties": {},
    }
    for properties in find_properties(schema):
        if {"problem", "wish", "estimate"} <= properties.keys():
            for name in FIELD_SPECS.keys() - properties.keys():
                properties[name] = {"title": in_both_languages(FIELD_SPECS[name].label), **TEXT}
        choices = properties.get("words", {}).get("oneOf", [])
        if "proposal" in (listed := {choice.get("const") for choice in choices}):  # every kind of post
            choices += [
                {"const": post, "title": in_both_languages(source.label)}
                for module in modules("posts")
                for post, source in module.SOURCES.items()
                if post not in listed
            ]
    known = {name for properties in find_properties(schema) for name in properties}
    for name, fact in kind.facts.items():
        if name not in known:
            schema["properties"][name] = {
                "title": in_both_languages(fact.label),
                **TYPES.get(fact.format, TEXT),
            }
    return schema


def find_properties(schema: Any) -> Iterator[dict[str, Any]]:
    """Yield the ``properties`` of each object nested in a JSON schema."""
    if isinstance(schema, dict) and "properties" in schema:
        yield schema["properties"]
    for inner in schema.values() if isinstance(schema, dict) else schema if isinstance(schema, list) else ():
        yield from find_properties(inner)


if __name__ == "__main__":
    sys.path.insert(0, str(ROOT))
    for path, text in (pages() | schemas()).items():
        path.write_text(text, encoding="utf-8")
