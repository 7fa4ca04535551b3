"""Files as people, banks and spreadsheets save them: each gives its rows, or is refused with the cause.

`files.json` holds them with what they give: the filled cells of every row, notes, and the row and beginning of each fault.
"""

from __future__ import annotations

import json
from base64 import b64decode
from pathlib import Path
from typing import Any

import pytest

from micro_projects.cli.validate_import import ValidationOptions, validate_file

FILES: dict[str, dict[str, Any]] = json.loads(Path(__file__).with_name("files.json").read_text("utf-8"))


@pytest.mark.parametrize("name", FILES)
def test_saved_file_gives_expected_rows_notes_and_errors(name: str) -> None:
    file = FILES[name]
    data = (
        b64decode(file["base64"]) if "base64" in file else file["text"].encode(file.get("encoding", "utf-8"))
    )
    found = validate_file(file["kind"], data, ValidationOptions())
    assert [" | ".join(filter(None, row.values())) for row in found.rows] == file["rows"]
    assert found.notes == file.get("notes", [])
    expected = file.get("faults", [])
    assert len(found.faults) == len(expected)
    for fault, prefix in zip(found.faults, expected, strict=True):
        assert f"{fault['row']}: {fault['why']}".startswith(prefix)
