"""Quirks of Windows and macOS are neither blamed on the district nor treated as a pass."""

from __future__ import annotations

import io
import json
import subprocess
import sys
import zipfile
from pathlib import Path

import pytest
from verification.verifying.bench import unpacked, zipped
from verification.verifying.conftest import finding_codes, run_verifier
from verification.verifying.story import build_sample_log

from micro_projects.verification.verifying.command import run

AS_ON_WINDOWS = """
import os, runpy, sys, zoneinfo
del os.O_NOFOLLOW, os.O_NONBLOCK
zoneinfo.reset_tzpath([])
sys.modules["tzdata"] = None
runpy.run_module("micro_projects.verification.verifying", run_name="__main__")
"""


def test_verifier_runs_without_timezone_data_or_unix_file_flags(tmp_path: Path) -> None:
    folder = unpacked(build_sample_log().files(), tmp_path / "b")
    command = [sys.executable, "-c", AS_ON_WINDOWS, str(folder), "--json"]
    ran = subprocess.run(command, capture_output=True, text=True, timeout=600, check=False)
    assert (ran.returncode, ran.stderr) == (3, ""), ran.stdout
    (zone,) = (line for line in json.loads(ran.stdout)["cannot"] if line["code"] == "no_zone")
    assert "tzdata" in zone["what"]


@pytest.mark.parametrize("encoding", ["cp1252", "gbk"])
def test_report_is_written_in_any_output_encoding(tmp_path: Path, encoding: str) -> None:
    path = zipped(build_sample_log().files() | {"¥🌳": b""}, tmp_path / "b.zip")

    def saved(*options: str) -> bytes:
        file = io.BytesIO()
        out = io.TextIOWrapper(file, encoding)
        assert run([str(path), "--lang", "zh", *options], out, io.StringIO()) == 1
        return file.getvalue()

    assert b"\\U0001f333" in saved()
    assert "¥🌳" in [line["where"] for line in json.loads(saved("--json").decode())["findings"]]


@pytest.mark.parametrize(
    "added",
    [".DS_Store", "logs/.DS_Store", "logs/QH/disclosures/._1.json", "__MACOSX/._logs", "data/Thumbs.db"],
)
def test_file_manager_metadata_gets_specific_error(tmp_path: Path, added: str) -> None:
    files = build_sample_log().files() | {added: b"\0"}
    for what in (unpacked(files, tmp_path / "b"), zipped(files, tmp_path / "b.zip", zipfile.ZIP_DEFLATED)):
        status, report = run_verifier(what)
        error = report["unreadable"]
        assert (status, error["where"], error["code"]) == (2, added, "file_added")


def test_other_extra_hidden_file_fails(tmp_path: Path) -> None:
    status, report = run_verifier(unpacked(build_sample_log().files() | {"data/.more": b""}, tmp_path / "b"))
    assert (status, finding_codes(report)) == (1, {("files", "file_more")})


@pytest.mark.parametrize("between", ["/", "\\"])
def test_rezipped_folder_error_asks_for_original_download(tmp_path: Path, between: str) -> None:
    files = {f"b/{path}".replace("/", between): body for path, body in build_sample_log().files().items()}
    status, report = run_verifier(zipped(files, tmp_path / "b.zip", zipfile.ZIP_DEFLATED))
    assert (status, "as it was downloaded" in report["unreadable"]["what"]) == (2, True)
