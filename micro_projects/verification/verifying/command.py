"""The `verify` command line. It exits with 0 only if there is no fault and something vouches for the records."""

from __future__ import annotations

import argparse
import io
import json
import os
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import TextIO

from micro_projects.verification.verifying import messages, trusted_checkpoints
from micro_projects.verification.verifying.case import VerificationRun
from micro_projects.verification.verifying.limits import MOST_KEYS, MOST_NOTE
from micro_projects.verification.verifying.progress import Progress
from micro_projects.verification.verifying.reading.sources import open_record
from micro_projects.verification.verifying.report import Report, Unreadable
from micro_projects.verification.verifying.runner import NAMES, examine

CLEAN = 0
FAULTS = 1
UNREADABLE = 2
UNVOUCHED = 3


def run(argv: Sequence[str], out: TextIO | None = None, err: TextIO | None = None) -> int:
    """Run the verifier with the arguments `argv`, print the report and return the exit status."""
    out = out or sys.stdout
    err = err or sys.stderr
    args = _build_parser().parse_args(argv)
    language = messages.choose_language(args.lang)
    if isinstance(out, io.TextIOWrapper):  # redirected output on Windows accepts only its code page
        out.reconfigure(encoding="utf-8" if args.json else None, errors="backslashreplace")
    try:
        report = verify(args.what, args.at_least, args.witness, err)
    except Unreadable as error:
        _print_unreadable(error, language, args.json, out, err)
        return UNREADABLE
    except (
        RecursionError,
        MemoryError,
        ArithmeticError,
        LookupError,
        OSError,
        TypeError,
        ValueError,
    ) as unexpected:
        # An unexpected error must neither pass nor show a traceback.
        unreadable = Unreadable(args.what, "unexpected", kind=type(unexpected).__name__)
        _print_unreadable(unreadable, language, args.json, out, err)
        return UNREADABLE
    try:
        if args.json:
            json.dump(as_json(report, language), out, ensure_ascii=False, indent=1)
            out.write("\n")
        else:
            out.writelines(f"{line}\n" for line in lines(report, language))
        out.flush()
    except BrokenPipeError:  # the reader closed the pipe (`| head`): avoid a second error at exit
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
    return _get_status(report)


def _get_status(report: Report) -> int:
    return FAULTS if report.faults else UNVOUCHED if report.unvouched else CLEAN


def _format_advice(report: Report, language: str) -> str:
    """Return the line that says what would vouch for records without a fault; empty if nothing is needed."""
    codes = report.unvouched if report.ok else ()
    return " ".join(messages.format_message(messages.FRAME, code, language, {}) for code in codes)


def verify(
    what: str, at_least: Sequence[str] = (), witness: Sequence[str] = (), to: TextIO | None = None
) -> Report:
    """Verify the ZIP, folder or URL `what` and return the report. Raises `Unreadable` if it cannot be read.

    `at_least` lists known checkpoints and `witness` lists key lines or files. Progress is drawn on `to`.
    """
    checkpoints = tuple(trusted_checkpoints.read(argument) for argument in at_least)
    keys = tuple(line for argument in witness for line in _read_key_lines(argument))
    record = open_record(what)
    try:
        case = VerificationRun(record, checkpoints, keys, _read_cosignatures(what))
        return examine(case, Progress(to or sys.stderr))
    finally:
        record.close()


def lines(report: Report, language: str) -> list[str]:
    """Format the report as text lines: faults, unchecked items, counts and the verdict."""
    colon = "：" if language == "zh" else ": "
    output = [
        f"{check}: {messages.printable(fault.where)}: "
        f"{messages.format_message(messages.WORDS, fault.code, language, fault.facts)}"
        for check, fault in report.faults
    ]
    prefix = messages.format_message(messages.FRAME, "cannot", language, {})
    output += [
        f"? {check}: {messages.printable(unchecked.where)}: "
        f"{prefix}{colon}{messages.format_message(messages.WORDS, unchecked.code, language, unchecked.facts)}"
        for check, unchecked in report.cannots
    ]
    output += [
        messages.format_message(messages.FRAME, "log", language, {"log": log, **log_facts})
        for log, log_facts in report.logs.items()
    ]
    counts = ", ".join(
        f"{messages.format_message(messages.CHECKS, name, language, {})} {report.checked[name]}"
        for name in NAMES
    )
    output.append(f"{messages.format_message(messages.FRAME, 'checked', language, {})}{colon}{counts}")
    proved_verdict = "partly_verified" if report.unauthenticated else "clean_but"
    qualified_verdict = "clean_unproved" if "key_unproved" in report.codes else proved_verdict
    verdict = "faults" if report.faults else qualified_verdict if report.cannots else "clean"
    count = len(report.faults) or len(report.cannots)
    coverage_code = (
        "unsigned_missing" if report.faults else "only_hashes"
    )  # a caveat that may explain the verdict
    closing = [
        messages.format_message(messages.FRAME, code, language, {"count": count})
        for code in (verdict, *report.codes & {coverage_code})
    ]
    if report.unauthenticated and report.ok:
        files = ", ".join(report.unauthenticated)
        closing.insert(
            1, messages.format_message(messages.FRAME, "unauthenticated", language, {"files": files})
        )
    output.append(("" if language == "zh" else " ").join(closing))
    if advice := _format_advice(report, language):
        output.append(advice)
    return output


def as_json(report: Report, language: str) -> dict[str, object]:
    """Return the report as a JSON-serialisable dict."""

    def serialize_line(check: str, where: str, code: str, facts: dict[str, str | int]) -> dict[str, str]:
        """Return one verifier fault or unchecked item as a JSON object with its check, location, translated message
        and code.
        """
        message = messages.format_message(messages.WORDS, code, language, facts)
        return {"check": check, "where": where, "what": message, "code": code}

    return {
        "ok": _get_status(report) == CLEAN,
        "advice": _format_advice(report, language),
        "findings": [serialize_line(check, *line) for check, line in report.faults],
        "cannot": [serialize_line(check, *line) for check, line in report.cannots],
        "checked": {name: report.checked[name] for name in NAMES},
        "logs": report.logs,
        "unauthenticated": report.unauthenticated,
    }


def _print_unreadable(error: Unreadable, language: str, json_output: bool, out: TextIO, err: TextIO) -> None:
    """Print why the input is unreadable: as JSON on `out` if `json_output`, otherwise as one line on `err`."""
    message = messages.format_message(messages.WORDS, error.code, language, error.facts)
    if json_output:
        payload = {"where": error.where, "what": message, "code": error.code}
        json.dump({"ok": False, "unreadable": payload}, out, ensure_ascii=False, indent=1)
        out.write("\n")
    else:
        prefix = messages.format_message(messages.FRAME, "unreadable", language, {})
        err.write(f"{prefix}: {messages.printable(error.where)}: {message}\n")


def _read_key_lines(key_or_path: str) -> list[str]:
    """Return the witness key lines in `key_or_path`, which is one key line or a file of them. Raises `Unreadable`."""
    try:
        path = Path(key_or_path)
        if "+" in key_or_path and not path.is_file():
            return [key_or_path]
        raw = path.read_bytes()[:MOST_KEYS]
        return raw.decode("utf-8-sig").split()
    except OSError, ValueError:
        raise Unreadable(key_or_path, "cannot_open") from None


def _read_cosignatures(source: str) -> bytes | None:
    """Return the content of the `.cosignatures` file next to a bundle, or None if there is none."""
    sidecar_path = Path(source.rstrip("/") + ".cosignatures")
    try:
        if "://" in source or not sidecar_path.is_file():
            return None
        with sidecar_path.open("rb") as file:
            return file.read(MOST_NOTE)
    except OSError:
        raise Unreadable(str(sidecar_path), "cannot_open") from None


def _build_parser() -> argparse.ArgumentParser:
    """Build the argument parser for the `verify` command."""
    parser = argparse.ArgumentParser(
        prog="micro-projects verify",
        description="Verify published records without trusting the server. 核对公开的内容，不依赖公开它的程序。",
        epilog="Exit status: 0 verified, 1 faults, 2 unreadable input, 3 no faults, but nothing vouches for the key "
        "or the readable page. 退出码：0核对通过，1有问题，2无法读取，3未发现问题，但公钥或可读页面缺少独立佐证。",
    )
    parser.add_argument(
        "what", metavar="FILE.zip|DIR|URL", help="an evidence bundle, its unpacked folder, or a site's URL"
    )
    parser.add_argument(
        "--at-least",
        action="append",
        default=[],
        metavar="CHECKPOINT",
        help="a trusted checkpoint: a file, SIZE:ROOTHEX, or a printed notice's QR code URL (repeatable)",
    )
    parser.add_argument(
        "--witness",
        action="append",
        default=[],
        metavar="KEY",
        help="a witness's public key line, or a file of key lines (repeatable)",
    )
    parser.add_argument("--json", action="store_true", help="print the report as JSON")
    parser.add_argument("--lang", choices=messages.LANGUAGES, help="language of the report")
    return parser
