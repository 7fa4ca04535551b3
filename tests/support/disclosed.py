"""Every disclosure the application makes in any test keeps to its schema: facts and manifest are looked at as written.

What a test discloses by its own call, to have something on a page, is its own business and counts for nothing.

Which kinds were made is noted in the run's folder; when the whole suite has run, a kind that no test ever made is a
failure (`never_made`).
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
    """The validator of a schema file, formats checked as well."""
    schema = json.loads((SCHEMAS / f"{name}.json").read_text())
    return Draft202012Validator(schema, validate_formats=True)


def faults(name: str, value: Any) -> list[str]:
    """What is wrong with a value, a line each."""
    return [
        f"{name}: {'/'.join(map(str, fault.instance_path))}: {fault.message[:300]}"
        for fault in validator(name).iter_errors(value)
    ]


def watch(folder: Path) -> None:
    """Look at every entry this process writes to a log from now on."""
    from micro_projects.disclosure.log import disclosing

    noted: set[str] = set()
    write = disclosing._write

    def looked_at(row: Any, salted: Any) -> None:
        if not _made_up():
            if row.kind not in noted:
                noted.add(row.kind)
                with (folder / "kinds-made").open("a") as kinds:
                    kinds.write(f"{row.kind}\n")
            said = json.loads(salted["facts"][2])
            if said.get("purpose") in OF_TESTS:
                said["purpose"] = "tie"
            wrong = faults("entry", json.loads(row.entry)) + faults("manifest", json.loads(row.manifest))
            wrong += faults(row.kind, said)
            assert not wrong, "\n".join(wrong)
        write(row, salted)

    disclosing._write = looked_at  # every entry comes by here, however its rows are inserted


def only_made_up() -> None:
    """Whatever this process writes from now on is the test's own business."""
    _ALL.append(True)


_ALL: list[bool] = []
OF_TESTS = ("notice_test", "tie2")
"""Purposes of lots that only tests draw."""


def _made_up() -> bool:
    """Whether a test itself called `disclose` or `post_notice`."""
    if _ALL:
        return True
    frame = sys._getframe(1)
    while frame.f_back is not None and frame.f_code.co_name != "disclose":
        frame = frame.f_back
    while frame.f_back is not None and frame.f_code.co_name in ("disclose", "post_notice"):
        frame = frame.f_back
    return frame.f_code.co_filename.startswith(str(ROOT / "tests"))


def never_made(folder: Path) -> set[str]:
    """The kinds that no test of this run made."""
    from micro_projects.kernel.disclosure import disclosure_kinds
    from micro_projects.registry import modules

    made = set((folder / "kinds-made").read_text().split())
    listed = {kind.code for module in modules("disclosures") for kind in module.KINDS}
    assert listed >= {kind.code for kind in disclosure_kinds}
    return listed - made
