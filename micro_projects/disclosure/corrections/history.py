"""What records said before they were corrected, for the checks that must read all of it."""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement

from micro_projects.disclosure.corrections import queries
from micro_projects.disclosure.corrections.models import Correction
from micro_projects.disclosure.facts.redactable_parts import RedactedText
from micro_projects.disclosure.masks.rules import REDACTED


class EarlierVersion(NamedTuple):
    """The values, by field name and in their JSON form, that a correction and all later ones replaced in a record."""

    correction: Correction
    values: Mapping[str, Any]
    """For comparing only: a seller or a number stays here after its redaction."""
    shown: Mapping[str, Any]
    """As the log shows them."""


def list_earlier_versions(*conditions: ColumnElement[bool]) -> list[EarlierVersion]:
    """Return the version before each matching correction, newest first; one query."""
    versions = []
    later: dict[tuple[str, int], EarlierVersion] = {}
    for correction, _log, facts, _entry in reversed(queries.load_published(*conditions)):
        shown = {
            change["field"]: REDACTED
            if isinstance(change["old_value"], RedactedText)
            else change["old_value"]
            for change in facts.get("changes", ())
        }
        stored = {name: old for name, (old, _new) in json.loads(correction.changes).items()}
        key = (correction.kind, correction.record_id)
        undone = later.get(key, EarlierVersion(correction, {}, {}))
        later[key] = EarlierVersion(
            correction, {**undone.values, **shown, **stored}, {**undone.shown, **shown}
        )
        versions.append(later[key])
    return versions
