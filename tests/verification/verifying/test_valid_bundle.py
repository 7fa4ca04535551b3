"""A valid bundle passes in every form, and the report lists what could not be checked."""

from __future__ import annotations

import ast
import io
import zipfile
from pathlib import Path

import pytest
from verification.verifying.bench import SIGNER, unpacked, with_manifest, zipped
from verification.verifying.conftest import Ask, finding_codes, run_verifier
from verification.verifying.story import build_sample_log

from micro_projects.verification.verifying import messages, progress
from micro_projects.verification.verifying.command import run
from micro_projects.verification.verifying.limits import MOST_LINES
from micro_projects.verification.verifying.report import Report, report_unchecked
from micro_projects.verification.verifying.runner import NAMES

SOURCES = Path(messages.__file__).parent


def test_sample_bundle_passes_and_exercises_every_check(ask: Ask) -> None:
    bench = build_sample_log()
    status, report = ask(bench.files(), "--at-least", f"5:{bench.tree.root(5).hex()}")
    assert (status, report["ok"], report["findings"]) == (3, False, [])
    assert [name for name in NAMES if not report["checked"][name]] == ["council"], "see test_council.py"
    assert finding_codes(report, "cannot") == {
        ("content", "part_redacted"),
        ("consistency", "key_unproved"),
        ("readable", "page_words"),
    }
    size = len(bench.entries)
    assert report["logs"]["QH"] == {
        "origin": SIGNER.name,
        "root": bench.tree.root(size).hex(),
        "seen": size,
        "size": size,
    }


@pytest.mark.parametrize("form", ["folder", "deflated"])
def test_bundle_verifies_as_folder_and_compressed_zip(tmp_path: Path, form: str) -> None:
    files = build_sample_log().files()
    what = (
        unpacked(files, tmp_path / "made")
        if form == "folder"
        else zipped(files, tmp_path / "made.zip", zipfile.ZIP_DEFLATED)
    )
    assert run_verifier(what)[0] == 3


@pytest.mark.parametrize(
    ("language", "last"),
    [
        ("zh", "未发现矛盾，但公钥尚未与其他来源比对"),
        ("en", "No contradiction found, but the key was not compared"),
    ],
)
def test_report_lists_unchecked_items_in_both_languages(tmp_path: Path, language: str, last: str) -> None:
    out = io.StringIO()
    assert run([str(zipped(build_sample_log().files(), tmp_path / "b.zip")), "--lang", language], out) == 3
    lines = out.getvalue().splitlines()
    assert lines[-2].startswith(last)
    assert "--at-least" in lines[-1]
    assert sum(line.startswith("? ") for line in lines) == 4


def test_verdict_names_a_page_that_was_not_authenticated(tmp_path: Path) -> None:
    bench, out = build_sample_log(), io.StringIO()
    (tmp_path / "checkpoint").write_text(bench.note(), encoding="utf-8")
    arguments = [str(zipped(bench.files(), tmp_path / "b.zip")), "--at-least", str(tmp_path / "checkpoint")]
    assert run([*arguments, "--lang", "en"], out) == 3
    verdict, advice = out.getvalue().splitlines()[-2:]
    assert advice.startswith("Download the bundle again")
    assert verdict.startswith("Only partly verified")
    assert "do not rely on them: index.html" in verdict
    assert run_verifier(*arguments)[1]["unauthenticated"] == ["index.html"]


def test_success_needs_something_that_vouches_for_the_key(ask: Ask, tmp_path: Path) -> None:
    bench = build_sample_log()
    files = with_manifest({path: body for path, body in bench.files().items() if path != "index.html"})
    (tmp_path / "checkpoint").write_text(bench.note(), encoding="utf-8")
    status, report = ask(files)
    assert (status, report["ok"], report["findings"]) == (3, False, [])
    assert "--at-least" in report["advice"]
    status, report = ask(files, "--at-least", str(tmp_path / "checkpoint"))
    assert (status, report["ok"], report["advice"]) == (0, True, "")


def test_a_flood_of_lines_does_not_vouch_for_the_key() -> None:
    report = Report()
    report.add("consistency", [report_unchecked("", "no_facts")] * MOST_LINES)
    report.add("consistency", [report_unchecked("", "key_unproved")])
    assert report.unvouched == ["key_unproved"]


def test_report_language_follows_environment_locale(monkeypatch: pytest.MonkeyPatch) -> None:
    for name in ("LC_ALL", "LC_MESSAGES"):
        monkeypatch.delenv(name, raising=False)
    monkeypatch.setenv("LANG", "en_GB.UTF-8")
    assert messages.choose_language(None) == "en"
    monkeypatch.setenv("LANG", "C.UTF-8")
    assert messages.choose_language(None) == "zh"


def test_failure_line_shows_check_location_and_message(tmp_path: Path) -> None:
    files = build_sample_log().files() | {"data/ledger.csv": b"code,cost\nFT-LH-2026-001,1\n"}
    out = io.StringIO()
    assert run([str(zipped(files, tmp_path / "b.zip")), "--lang", "en"], out) == 1
    first = out.getvalue().splitlines()[0]
    assert first == "files: data/ledger.csv: does not match its checksum in manifest.json"


def test_report_contains_no_terminal_escape_sequences(tmp_path: Path) -> None:
    files = build_sample_log(
        {("notice.released", 0): lambda f: f.update(notice="\x1b[2J\x1b]0;owned\x07")}
    ).files()
    out = io.StringIO()
    run([str(zipped(files, tmp_path / "b.zip"))], out)
    assert "\x1b" not in out.getvalue()


def test_every_verifier_message_is_used_and_in_both_languages() -> None:
    used: set[str] = set()
    for path in SOURCES.rglob("*.py"):
        if path.name.endswith("messages.py"):
            continue
        used |= {
            node.value
            for node in ast.walk(ast.parse(path.read_text()))
            if isinstance(node, ast.Constant) and isinstance(node.value, str)
        }
    assert [code for code in messages.WORDS if code not in used] == []
    calls = {
        argument.value
        for path in SOURCES.rglob("*.py")
        for node in ast.walk(ast.parse(path.read_text()))
        if isinstance(node, ast.Call)
        and getattr(node.func, "id", "") in ("fault", "report_unchecked", "Unreadable", "BrokenFile", "Fault")
        for argument in node.args[1:2]
        if isinstance(argument, ast.Constant)
    }
    assert calls <= messages.WORDS.keys()
    for zh, en in messages.WORDS.values():
        assert {part.partition(")")[0] for part in zh.split("%(")[1:]} == {
            part.partition(")")[0] for part in en.split("%(")[1:]
        }


def test_progress_bar_is_shown_only_on_a_terminal(monkeypatch: pytest.MonkeyPatch) -> None:
    class Terminal(io.StringIO):
        def isatty(self) -> bool:
            return True

    monkeypatch.setattr(progress, "_AFTER", 0.0)
    monkeypatch.setattr(progress, "_EVERY", 0.0)
    shown, hidden = Terminal(), io.StringIO()
    for to in (shown, hidden):
        assert list(progress.Progress(to).over("files", ["a", "b"])) == ["a", "b"]
    assert "2/2" in shown.getvalue()
    assert shown.getvalue().endswith("\r")
    assert hidden.getvalue() == ""
