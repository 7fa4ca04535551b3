"""The `verify` command line. Exit status is 0 if clean, 1 for faults and 2 for unreadable input."""

from __future__ import annotations

import argparse
import io
import json
import os
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import TextIO

from micro_projects.verification.verifying import known, words
from micro_projects.verification.verifying.case import Case
from micro_projects.verification.verifying.examining import NAMES, examine
from micro_projects.verification.verifying.limits import MOST_KEYS, MOST_NOTE
from micro_projects.verification.verifying.progress import Progress
from micro_projects.verification.verifying.reading.sources import open_record
from micro_projects.verification.verifying.report import Report, Unreadable

CLEAN, FAULTS, UNREADABLE = 0, 1, 2


def run(argv: Sequence[str], out: TextIO | None = None, err: TextIO | None = None) -> int:
    """Run the verifier with the arguments `argv`, print the report and return the exit status."""
    out, err = out or sys.stdout, err or sys.stderr
    asked = _parser().parse_args(argv)
    language = words.chosen(asked.lang)
    if isinstance(out, io.TextIOWrapper):  # redirected output on Windows accepts only its code page
        out.reconfigure(encoding="utf-8" if asked.json else None, errors="backslashreplace")
    try:
        report = verify(asked.what, asked.at_least, asked.witness, err)
    except Unreadable as no:
        _print_unreadable(no, language, asked.json, out, err)
        return UNREADABLE
    except (
        RecursionError,
        MemoryError,
        ArithmeticError,
        LookupError,
        OSError,
        TypeError,
        ValueError,
    ) as mistake:
        # An unexpected error must neither pass nor show a traceback.
        broke = Unreadable(asked.what, "unexpected", kind=type(mistake).__name__)
        _print_unreadable(broke, language, asked.json, out, err)
        return UNREADABLE
    try:
        if asked.json:
            json.dump(as_json(report, language), out, ensure_ascii=False, indent=1)
            out.write("\n")
        else:
            out.writelines(f"{line}\n" for line in lines(report, language))
        out.flush()
    except BrokenPipeError:  # the reader closed the pipe (`| head`): avoid a second error at exit
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
    return CLEAN if report.ok else FAULTS


def verify(
    what: str, at_least: Sequence[str] = (), witness: Sequence[str] = (), to: TextIO | None = None
) -> Report:
    """Verify the ZIP, folder or URL `what` and return the report. Raises `Unreadable` if it cannot be read.

    `at_least` lists known checkpoints and `witness` lists key lines or files. Progress is drawn on `to`.
    """
    told = tuple(known.read(one) for one in at_least)
    keys = tuple(line for one in witness for line in _key_lines(one))
    record = open_record(what)
    try:
        case = Case(record, told, keys, _cosignatures(what))
        return examine(case, Progress(to or sys.stderr))
    finally:
        record.close()


def lines(report: Report, language: str) -> list[str]:
    """Format the report as text lines: faults, unchecked items, counts and the verdict."""
    colon = "：" if language == "zh" else ": "
    found = [
        f"{check}: {words.printable(f.where)}: {words.say(words.WORDS, f.code, language, f.facts)}"
        for check, f in report.faults
    ]
    head = words.say(words.FRAME, "cannot", language, {})
    found += [
        f"? {check}: {words.printable(c.where)}: {head}{colon}{words.say(words.WORDS, c.code, language, c.facts)}"
        for check, c in report.cannots
    ]
    found += [words.say(words.FRAME, "log", language, {"log": log, **f}) for log, f in report.logs.items()]
    counted = ", ".join(
        f"{words.say(words.CHECKS, name, language, {})} {report.checked[name]}" for name in NAMES
    )
    found.append(f"{words.say(words.FRAME, 'checked', language, {})}{colon}{counted}")
    said = {c.code for _check, c in report.cannots}
    but = "clean_unproved" if "key_unproved" in said else "clean_but"
    verdict = "faults" if report.faults else but if report.cannots else "clean"
    count = len(report.faults) or len(report.cannots)
    reach = "unsigned_missing" if report.faults else "only_hashes"  # a caveat that may explain the verdict
    last = [words.say(words.FRAME, code, language, {"count": count}) for code in (verdict, *said & {reach})]
    found.append(("" if language == "zh" else " ").join(last))
    return found


def as_json(report: Report, language: str) -> dict[str, object]:
    """Return the report as a JSON-serialisable dict."""

    def told(check: str, where: str, code: str, facts: dict[str, str | int]) -> dict[str, str]:
        """Return one verifier fault or unchecked item as a JSON object with its check, location, translated message
        and code.
        """
        what = words.say(words.WORDS, code, language, facts)
        return {"check": check, "where": where, "what": what, "code": code}

    return {
        "ok": report.ok,
        "findings": [told(check, *line) for check, line in report.faults],
        "cannot": [told(check, *line) for check, line in report.cannots],
        "checked": {name: report.checked[name] for name in NAMES},
        "logs": report.logs,
    }


def _print_unreadable(no: Unreadable, language: str, as_text: bool, out: TextIO, err: TextIO) -> None:
    """Print why the input is unreadable: as JSON on `out` if `as_text`, otherwise as one line on `err`."""
    what = words.say(words.WORDS, no.code, language, no.facts)
    if as_text:
        told = {"where": no.where, "what": what, "code": no.code}
        json.dump({"ok": False, "unreadable": told}, out, ensure_ascii=False, indent=1)
        out.write("\n")
    else:
        head = words.say(words.FRAME, "unreadable", language, {})
        err.write(f"{head}: {words.printable(no.where)}: {what}\n")


def _key_lines(given: str) -> list[str]:
    """Return the witness key lines in `given`, which is one key line or a file of them. Raises `Unreadable`."""
    try:
        path = Path(given)
        if "+" in given and not path.is_file():
            return [given]
        raw = path.read_bytes()[:MOST_KEYS]
        return raw.decode("utf-8-sig").split()
    except (OSError, ValueError):
        raise Unreadable(given, "cannot_open") from None


def _cosignatures(what: str) -> bytes | None:
    """Return the content of the `.cosignatures` file next to a bundle, or None if there is none."""
    beside = Path(what.rstrip("/") + ".cosignatures")
    try:
        if "://" in what or not beside.is_file():
            return None
        with beside.open("rb") as file:
            return file.read(MOST_NOTE)
    except OSError:
        raise Unreadable(str(beside), "cannot_open") from None


def _parser() -> argparse.ArgumentParser:
    """Build the argument parser for the `verify` command."""
    parser = argparse.ArgumentParser(
        prog="micro-projects verify",
        description="Verify published records without trusting the server. 核对公开的内容，不依赖公开它的程序。",
        epilog="Exit status: 0 no faults, 1 faults, 2 unreadable input. 退出码：0没有问题，1有问题，2读不了。",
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
    parser.add_argument("--lang", choices=words.LANGUAGES, help="language of the report")
    return parser
