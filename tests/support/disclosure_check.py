"""Validate every public log entry that the application writes in tests against its JSON schema.

Entries that a test writes directly are exempt. The kinds seen are recorded in the run's folder, so that a full run
fails if one is never written (`find_unwritten_kinds`).
"""

from __future__ import annotations

import json
import sys
from functools import lru_cache
from pathlib import Path
from typing import Any

from jsonschema_rs import Draft202012Validator

from support.code import ROOT

SCHEMAS = ROOT / "docs/schemas"
FORMS = ("entry", "machine-form", "manifest")
"""Schemas of the formats themselves; every other one is of a kind's facts."""


@lru_cache
def validator(name: str) -> Draft202012Validator:
    """Return the validator for a schema in docs/schemas, with format checks."""
    schema = json.loads((SCHEMAS / f"{name}.json").read_text())
    return Draft202012Validator(schema, validate_formats=True)


def faults(name: str, value: Any) -> list[str]:
    """Return a line for each violation of schema `name` by `value`."""
    return [
        f"{name}: {'/'.join(map(str, fault.instance_path))}: {fault.message[:300]}"
        for fault in validator(name).iter_errors(value)
    ]


def watch(folder: Path) -> None:
    """Patch log writing in this process to validate each entry and record its kind."""
    from micro_projects.disclosure.log import writer

    noted: set[str] = set()
    write = writer._write_entry

    def validate_and_write(row: Any, salted: Any) -> None:
        """Validate a log entry and record its kind, then write it."""
        if not _is_written_by_test():
            if row.kind not in noted:
                noted.add(row.kind)
                with (folder / "kinds-made").open("a") as kinds:
                    kinds.write(f"{row.kind}\n")
            facts = json.loads(salted["facts"][2])
            if facts.get("purpose") in OF_TESTS:
                facts["purpose"] = "tie"
            wrong = faults("entry", json.loads(row.entry)) + faults("manifest", json.loads(row.manifest))
            wrong += faults(row.kind, facts)
            assert not wrong, "\n".join(wrong)
        write(row, salted)

    writer._write_entry = validate_and_write  # every entry passes through here


def disable_validation() -> None:
    """Exempt all further log entries of this process from validation."""
    _ALL.append(True)


_ALL: list[bool] = []
OF_TESTS = ("notice_test", "tie2")
"""Purposes of random draws that only tests use."""


def _is_written_by_test() -> bool:
    """Return whether the current log entry was written directly by test code."""
    if _ALL:
        return True
    frame = sys._getframe(1)
    while frame.f_back is not None and frame.f_code.co_name != "disclose":
        frame = frame.f_back
    while frame.f_back is not None and frame.f_code.co_name in ("disclose", "post_notice"):
        frame = frame.f_back
    return frame.f_code.co_filename.startswith(str(ROOT / "tests"))


def find_unwritten_kinds(folder: Path) -> set[str]:
    """Return the log entry kinds that no test in this run wrote."""
    from micro_projects.kernel.disclosure import disclosure_kinds
    from micro_projects.registry import modules

    record = folder / "kinds-made"
    written = set(record.read_text().split() if record.exists() else ())
    listed = {kind.code for module in modules("disclosures") for kind in module.KINDS}
    assert listed >= {kind.code for kind in disclosure_kinds}
    return listed - written
