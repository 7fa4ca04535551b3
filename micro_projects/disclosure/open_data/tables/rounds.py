"""A counted round's files, exactly as published with its result (D3) and never earlier."""

from __future__ import annotations

from micro_projects.disclosure.open_data.tables.dataset import Dataset

ENDINGS = {"pb": "records.pb", "csv": "records.csv", "json": "result.json", "round.json": "round.json"}
"""The log entry part behind each file extension."""


def _collect_round_files(data: Dataset) -> dict[str, bytes]:
    closed = {entry.about for entry in data.of("round.closed")}
    files = {}
    for entry in data.told:
        code = entry.facts.get("round")
        if entry.files and code in closed and not data.only:
            for extension, part in ENDINGS.items():
                if part in entry.files:
                    files[f"rounds/{code}.{extension}"] = entry.files[part]
    return files


def names(data: Dataset) -> list[str]:
    """Return the names of the published round files, such as `rounds/FT-LH-2025-R1.pb`."""
    return list(_collect_round_files(data))


def file(data: Dataset, name: str) -> bytes | None:
    return _collect_round_files(data).get(name)
