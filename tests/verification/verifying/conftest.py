"""Fixtures that run the verifier and return its JSON report."""

from __future__ import annotations

import io
import json
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Any

import pytest
from verification.verifying.bench import zipped

from micro_projects.verification.verifying.command import run

Ask = Callable[..., tuple[int, Any]]


def run_verifier(what: str | Path, *options: str) -> tuple[int, Any]:
    """Exit status and report."""
    out, err = io.StringIO(), io.StringIO()
    status = run([str(what), "--json", "--lang", "en", *options], out, err)
    return status, json.loads(out.getvalue())


@pytest.fixture
def ask(tmp_path: Path) -> Ask:
    """Verify a path, or files given as a mapping."""

    def verify(what: Mapping[str, bytes] | str | Path, *options: str) -> tuple[int, Any]:
        if isinstance(what, Mapping):
            what = zipped(what, tmp_path / "bundle.zip")
        return run_verifier(what, *options)

    return verify


def finding_codes(report: Any, of: str = "findings") -> set[tuple[str, str]]:
    """Check and code of every line."""
    return {(line["check"], line["code"]) for line in report[of]}


def finding_locations(report: Any) -> Sequence[str]:
    """Where every fault is."""
    return [line["where"] for line in report["findings"]]
