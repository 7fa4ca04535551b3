"""No kind of disclosure shows an amount, a date or a code in its stored form.

The schemas identify those values, and `support.disclosure_check` validates every entry against its schema.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from typing import Any, NamedTuple

import pytest
from flask import Flask

from micro_projects.disclosure.facts.values import format_fact
from micro_projects.disclosure.notices import display
from micro_projects.disclosure.printouts import template_blocks
from micro_projects.kernel.disclosure import disclosure_kinds
from micro_projects.verification.verifying.readable.facts import FactRenderer
from micro_projects.verification.verifying.readable.vocabulary import load_revisions, load_vocabulary
from support.disclosure_check import SCHEMAS

pytestmark = pytest.mark.fast

OWN_RENDERERS = ("pack", "period")
"""A batch's rules and a notice's period have tables and tests of their own."""
MAP_KEYS = {
    "arguments": "none",
    "balances": "pool",
    "days": "2031-07-19",
    "found": "safety",
    "turnout": "web",
}
"""A key for each dict that is keyed by code or date."""
UNLISTED_CODES = {
    "age": ["18_34"],
    "parts": ["facts", "photo-2"],
    "sex": ["female"],
    "subject": [f"{kind}:FT-1" for kind in ("cycle", "proposal", "project", "round", "session")],
    "ties": ["cost"],
    "tiers": ["resident"],
}
"""Codes under the keys whose schemas allow any string."""


class Sample(NamedTuple):
    """Facts with one value, the text that must not be shown for it, and a pattern for the text that must."""

    facts: Any
    raw: str
    expected: str = ""


def generate_samples(node: dict[str, Any], definitions: dict[str, Any], key: str = "") -> Iterator[Sample]:
    """Yield a sample for every amount, date and code that a schema allows, however deeply it is nested."""
    if "$ref" in node:
        node = definitions[node["$ref"].rpartition("/")[2]] | node
    yield from generate_values(node, key)
    for choice in (*node.get("oneOf", ()), *node.get("anyOf", ())):
        yield from generate_samples(choice, definitions, key)
    if "items" in node:
        for sample in generate_samples(node["items"], definitions, key):
            yield sample._replace(facts=[sample.facts])
    for name, child in node.get("properties", {}).items():
        if name not in OWN_RENDERERS:
            for sample in generate_samples(child, definitions, name):
                yield sample._replace(facts={name: sample.facts})
    if child := node.get("additionalProperties"):
        name = MAP_KEYS.get(key, "FT-1")
        if key in MAP_KEYS:
            yield Sample({name: True}, name)
        for sample in generate_samples(child, definitions, key):
            yield sample._replace(facts={name: sample.facts})


def generate_values(node: dict[str, Any], key: str) -> Iterator[Sample]:
    """Yield the samples for a schema of a single value."""
    if node.get("$ref") == "#/$defs/fen" or "（分）" in node.get("title", ""):
        yield Sample(101500, "101500", r"¥1,015\.00")
    elif node.get("format") == "date":
        yield Sample("2031-07-19", "2031-07", "2031年7月19日")
    elif node.get("format") == "date-time":
        time = "" if key == "received_at" else " 周六 0?9:30"  # of a letter, only the day is known
        yield Sample("2031-07-19T01:30:00Z", "2031-07", f"2031年7月19日{time}")
    elif node.get("$ref") == "#/$defs/month":
        yield Sample("2031-07", "2031-07", "2031年7月")
    unlisted = UNLISTED_CODES.get(key, ()) if node.get("type") == "string" else ()
    for code in (node.get("const"), *node.get("enum", ()), *unlisted):
        if isinstance(code, str) and code:
            yield Sample(code, code.partition(":")[0])


def collect_text(block: Any) -> str:
    """Return the labels and values of a block in its print form, which has the same text as its page."""
    cells = [cell for line in (*block["lines"], *block["prose"]) for cell in line]
    cells += [str(cell) for table in block["tables"] for row in table["rows"] for cell in row]
    return " ".join([block["title"], *cells, *map(collect_text, block["inner"])])


def test_no_kind_of_disclosure_shows_a_raw_amount_date_or_code(app: Flask) -> None:
    vocabulary = load_vocabulary(len(load_revisions()))
    failures, checked = [], 0
    with app.test_request_context(headers={"Accept-Language": "zh"}):
        for kind in disclosure_kinds:
            schema = json.loads((SCHEMAS / f"{kind.code}.json").read_text(encoding="utf-8"))
            for facts, raw, expected in generate_samples(schema, schema.get("$defs", {})):
                # Notices, previews, prints and dossiers all come from `display.content`.
                page = collect_text(template_blocks.block(display.content(kind.code, facts)))
                bundle = re.sub("<.*?>", " ", FactRenderer(vocabulary, kind.code).render_record(facts))
                checked += 1
                failures += [
                    f"{kind.code} {facts} in the {medium}: {text.split()}"
                    for medium, text in (("page", page), ("bundle", bundle))
                    if raw in text or not re.search(expected, text)
                ]
    assert not failures, "\n".join(failures)
    assert checked > 2000


@pytest.mark.parametrize("text", ["2026-13-45", "2026-02-30T25:00Z"])
def test_user_text_that_only_looks_like_a_date_stays_text(text: str) -> None:
    assert format_fact("location", text).text == text
