"""Apply published corrections to the entries that open data is built from."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from micro_projects.disclosure.corrections import rules as correction_rules
from micro_projects.disclosure.open_data.tables.input_types import Disclosure


def apply_corrections(entries: Sequence[Disclosure], base_url: str) -> Sequence[Disclosure]:
    """Return the entries with their corrected values. A corrected entry's text links to its history."""
    corrected = list(entries)
    for position, correction in enumerate(entries):
        if correction.kind != correction_rules.ENTRY_KIND or not correction.facts:
            continue
        values = correction_rules.read_new_values(correction.facts["changes"])
        note = f"（更正记录：{base_url}/corrections/{correction.facts['code']}）"  # zh only
        for index in reversed(range(position)):
            entry = corrected[index]
            if _is_corrected_by(entry, correction):
                text = (
                    entry.text and values.get(correction_rules.SUMMARY, entry.text).removesuffix(note) + note
                )
                corrected[index] = replace(
                    entry, text=text, facts=correction_rules.patch_facts(entry.facts, values)
                )
                break
    return corrected


def _is_corrected_by(entry: Disclosure, correction: Disclosure) -> bool:
    kind = correction.facts["corrected_record"]
    code = correction.facts["code"]
    if kind == "contract":
        return entry.kind in ("money.contract", "money.opening") and entry.about == code
    if entry.facts.get("notice") != code:
        return False
    if kind == "posting":
        return entry.kind == "notice.posted" and all(
            entry.facts.get(change["field"], "") == change["old_value"]
            for change in correction.facts["changes"]
        )
    return kind == "notice" and "period" in entry.facts
