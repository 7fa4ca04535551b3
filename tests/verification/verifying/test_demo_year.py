"""A simulated year's bundle verifies, and corruption of any of its files is detected."""

from __future__ import annotations

from collections.abc import Mapping
from io import StringIO
from pathlib import Path
from typing import Any, cast

import pytest
from flask import Flask
from verification.verifying.bench import zipped
from verification.verifying.conftest import run_verifier

from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.case import VerificationRun
from micro_projects.verification.verifying.checks.files import MANIFEST, files
from micro_projects.verification.verifying.progress import Progress
from micro_projects.verification.verifying.reading.zip_file import ZipFiles
from micro_projects.verification.verifying.report import BrokenFile, Fault

pytestmark = [pytest.mark.played, pytest.mark.slow]
CYCLE, PROJECT = "FT-LH/2026", "FT-LH-2026-001"


def write_bundle(app: Flask, code: str, path: Path) -> Path:
    """The bundle of `code`, as the command writes it."""
    sign_due(app)
    with path.open("wb") as file:
        for piece in bundle.make(code):
            file.write(piece)
    return path


class CorruptedFiles:
    """A bundle's files, all but the manifest with one byte changed: the check of files takes each by itself."""

    name = "flipped"

    def __init__(self, bodies: Mapping[str, bytes]) -> None:
        self.bodies = bodies
        self.sizes = {path: len(body) for path, body in bodies.items()}

    def read(self, path: str, most: int = 0) -> bytes:
        if path not in self.bodies:
            raise BrokenFile(path, "missing")
        changed = bytearray(self.bodies[path])
        if changed and path != MANIFEST:
            changed[len(path) * 7919 % len(changed)] ^= 0x20
        return bytes(changed)


class Record:
    """As much of a record as the check of files asks for."""

    name = "flipped"

    def __init__(self, files: CorruptedFiles) -> None:
        self.files = files


def test_demo_year_bundle_passes_and_corruption_of_any_file_is_detected(
    inside: Flask, tmp_path: Path
) -> None:
    path = write_bundle(inside, CYCLE, tmp_path / "year.zip")
    status, report = run_verifier(path)
    assert (status, report["findings"]) == (3, [])
    for check in ("period", "gate", "lot", "council", "tally", "ledger", "payment"):
        assert report["checked"][check] > 0, check
    cannot = {line["code"] for line in report["cannot"]}
    assert cannot <= {
        "nothing_known",
        "key_unproved",
        "only_hashes",
        "not_drawn",
        "program_unproved",
        "vote_secret",
    }, cannot
    archive = ZipFiles(path)
    bodies = {name: archive.read(name) for name in archive.sizes}
    archive.close()
    case = VerificationRun(cast(Any, Record(CorruptedFiles(bodies))))
    found = [line.where for line in files(case, Progress(StringIO())) if isinstance(line, Fault)]
    assert found == sorted(name for name, body in bodies.items() if body and name != MANIFEST)
    _assert_command_detects_corruption(bodies, tmp_path)


def _assert_command_detects_corruption(bodies: Mapping[str, bytes], tmp_path: Path) -> None:
    """The whole command, for one file of each folder and for the manifest."""
    seen = set()
    for name in sorted(bodies, reverse=True):
        kind = "/".join(part for part in name.split("/")[:-1] if not part.isdecimal())
        if kind.startswith("verifier/") or kind in seen or not bodies[name]:
            continue
        seen.add(kind)
        body = bytearray(bodies[name])
        body[len(body) // 3] ^= 0x01
        status, report = run_verifier(zipped({**bodies, name: bytes(body)}, tmp_path / "flipped.zip"))
        lines = [f"{line['where']} {line['what']}" for line in report.get("findings", [])]
        is_unreadable = status == 2 and report["unreadable"]["where"] == name
        assert is_unreadable or (status == 1 and any(name in line for line in lines)), name


def test_demo_project_bundle_passes(inside: Flask, tmp_path: Path) -> None:
    status, report = run_verifier(write_bundle(inside, PROJECT, tmp_path / "project.zip"))
    assert (status, report["findings"]) == (3, [])
    assert report["checked"]["payment"] > 0
