"""A file removed from a bundle is detected, even with a rewritten manifest."""

from __future__ import annotations

import io
import re
from pathlib import Path
from zipfile import ZipFile

import pytest
from verification.verifying.bench import with_manifest, zipped
from verification.verifying.conftest import run_verifier
from verification.witnessing.test_key_rotation import rotate

from builders.projects import Works
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.verification.evidence import bundle

pytestmark = pytest.mark.founded


def test_removing_any_kind_of_bundle_file_is_reported(inside, clock, founded, tmp_path: Path) -> None:
    Works(inside, clock, founded).begin()
    sign_due(inside)
    rotate(inside)
    with ZipFile(io.BytesIO(b"".join(bundle.make("FT-LH/2026")))) as opened:
        files = {name: opened.read(name) for name in opened.namelist()}

    def without(*gone: str) -> tuple[int, set[str]]:
        """The exit, and what is said to be left out."""
        rest = with_manifest({name: body for name, body in files.items() if not name.endswith(gone)})
        status, report = run_verifier(zipped(rest, tmp_path / "b.zip"))
        return status, {line["where"] for line in report["cannot"] if line["code"] == "left_out"}

    assert without() == (3, set())
    handovers = "logs/QH/handovers.json"
    kinds = {re.sub(r"[0-9]+|(?<=data/).*\.", "", name): name for name in files}
    assert handovers in kinds
    proving = [name for name in kinds.values() if name.startswith("logs/")]
    assert [name for name in proving if without(name)[0] != 1] == []
    for name in kinds.values():
        if name.startswith("data/") or name in ("check.html", "index.html"):
            assert without(name) == (3, {name})
    assert without(handovers, "/handovers.py") == (3, {handovers}), "as earlier versions made it"
