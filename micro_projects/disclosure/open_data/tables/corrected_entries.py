"""Apply published corrections to the entries that open data is built from."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from typing import Any

from micro_projects.disclosure.corrections import rules as correction_rules
from micro_projects.disclosure.open_data.tables.input_types import Disclosure

_ROW_ENTRIES = {
    "screening": ("proposal.screen", "proposal.opinion"),
    "opinion": ("proposal.opinion",),
    "decision": ("proposal.approved", "proposal.refused"),
}
"""The kinds of entry, by prefix, that published a record which is corrected in its row."""
_ROW_FACTS = {
    "reason": ("reason", "explanation"),
    "meeting_number": ("meeting",),
    "meeting_on": ("meeting_on", "happened_on"),
}


def apply_corrections(entries: Sequence[Disclosure], base_url: str) -> Sequence[Disclosure]:
    """Return the entries with their corrected values. A corrected entry's text links to its history."""
    corrected = list(entries)
    for position, correction in enumerate(entries):
        if correction.kind != correction_rules.ENTRY_KIND or not correction.facts:
            continue
        values = correction_rules.read_new_values(correction.facts["changes"])
        note = f"（更正记录：{base_url}/corrections/{correction.facts['code']}）"  # zh only
        if restate := _RESTATERS.get(correction.facts["corrected_record"]):
            own = [index for index in range(position) if corrected[index].about == correction.about]
            for index, entry in zip(own, restate([corrected[index] for index in own], values), strict=True):
                corrected[index] = entry
            continue
        if kinds := _ROW_ENTRIES.get(correction.facts["corrected_record"]):
            for index, entry in enumerate(corrected[:position]):
                if entry.about == correction.about and entry.kind.startswith(kinds):
                    corrected[index] = _restate_row(entry, correction.facts["changes"])
            continue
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


def _restate_row(entry: Disclosure, changes: Sequence[Mapping[str, Any]]) -> Disclosure:
    facts = dict(entry.facts)
    for change in changes:
        for key in _ROW_FACTS.get(change["field"], (change["field"],)):
            if change["old_value"] and facts.get(key) == change["old_value"]:
                facts[key] = change["new_value"]
    return replace(entry, facts=facts)


def _restate_delays(entries: Sequence[Disclosure], values: Mapping[str, int]) -> list[Disclosure]:
    """Return a project's entries with the recounted days in each milestone's last submission and its verification."""
    restated = []
    pending = dict(values)
    for entry in reversed(entries):
        days = None
        if entry.kind in ("project.milestone", "project.milestone_submitted") and "days_late" in entry.facts:
            name = f"milestones-{entry.facts['milestone'] - 1}-days_late"
            days = pending.get(name) if entry.kind == "project.milestone" else pending.pop(name, None)
        restated.append(entry if days is None else replace(entry, facts={**entry.facts, "days_late": days}))
    return restated[::-1]


def _restate_quantities(entries: Sequence[Disclosure], values: Mapping[str, int]) -> list[Disclosure]:
    """Return a project's entries with the corrected quantities, which are numbered across all its deliveries."""
    restated = list(entries)
    position = 0
    for index, entry in enumerate(entries):
        if entry.kind != "project.delivered":
            continue
        if not entry.facts:  # redacted, so that the later lines cannot be numbered
            break
        key = "quantity" if "quantity" in entry.facts["deliveries"][0] else "attendance"
        rows = [
            {**row, key: values.get(f"line-{number}", row[key])}
            for number, row in enumerate(entry.facts["deliveries"], position)
        ]
        position += len(rows)
        text = re.sub(
            r"\d+(?=\D*$)", str(sum(row[key] for row in rows)), entry.text
        )  # it ends with the total
        restated[index] = replace(entry, text=text, facts={**entry.facts, "deliveries": rows})
    return restated


def _restate_meeting(entries: Sequence[Disclosure], values: Mapping[str, str]) -> list[Disclosure]:
    """Return a meeting's entries with its corrected start and venue."""
    return [replace(entry, facts=correction_rules.patch_facts(entry.facts, values)) for entry in entries]


_RESTATERS: dict[str, Callable[..., list[Disclosure]]] = {
    "delay": _restate_delays,
    "quantities": _restate_quantities,
    "meeting": _restate_meeting,
}
"""For the corrections that reach several entries."""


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
