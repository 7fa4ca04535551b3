"""Merge OCDS releases into a compiled release, following the OCDS rules for the fields we publish.

Objects merge field by field and arrays of objects by `id`. Other values, and fields marked `wholeListMerge`, are
replaced by the later release; null removes a field. A release's `id`, `date` and `tag` are not merged.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

Json = dict[str, Any]
_RELEASE_ONLY_FIELDS = ("id", "date", "tag")
_WHOLE_LIST_MERGE_FIELDS = ("additionalIdentifiers", "additionalClassifications")


def compiled(releases: Sequence[Json]) -> Json:
    """Merge `releases`, given oldest first, into an OCDS compiled release."""
    state: Json = {}
    for release in releases:
        _merge_into(
            state, {name: value for name, value in release.items() if name not in _RELEASE_ONLY_FIELDS}
        )
    last = releases[-1]
    head = {
        "ocid": last["ocid"],
        "id": f"{last['ocid']}-{last['date']}",
        "date": last["date"],
        "tag": ["compiled"],
    }
    return head | {name: value for name, value in state.items() if name != "ocid"}


def _merge_into(old: Json, new: Json) -> None:
    for name, value in new.items():
        if value is None:
            old.pop(name, None)
        elif isinstance(value, dict):
            _merge_into(old.setdefault(name, {}), value)
        elif _is_merged_by_id(name, value):
            old[name] = _merge_lists_by_id(old.get(name, []), value)
        else:
            old[name] = value


def _is_merged_by_id(name: str, value: object) -> bool:
    """Return whether a field is a list of objects that OCDS merges by `id`."""
    return (
        name not in _WHOLE_LIST_MERGE_FIELDS
        and isinstance(value, list)
        and all(isinstance(item, dict) and "id" in item for item in value)
    )


def _merge_lists_by_id(old: list[Json], new: list[Json]) -> list[Json]:
    by_id = {item["id"]: item for item in old}
    for item in new:
        _merge_into(by_id.setdefault(item["id"], {}), item)
    return list(by_id.values())
