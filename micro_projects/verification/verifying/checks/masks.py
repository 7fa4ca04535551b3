"""Part of the `content` check: the masked copies of parts with hidden text, and who reviewed each hiding.

The operator makes a copy after the fact. So it must be signed, keep the figures that were signed first, and end with
its hiding. What nothing can compare with the original is named.
"""

from __future__ import annotations

from collections.abc import Collection, Generator, Iterator
from hashlib import sha256
from typing import Any

from micro_projects.disclosure.masks.figures import hash_figures
from micro_projects.disclosure.masks.rules import COPIES
from micro_projects.verification.verifying import strict_json
from micro_projects.verification.verifying.case import (
    AS_TEXT,
    LEAVES,
    RECORDS,
    Entry,
    Log,
    MaskedCopy,
    VerificationRun,
)
from micro_projects.verification.verifying.checks.entry_runner import check_each_entry
from micro_projects.verification.verifying.reading.record import LogSource
from micro_projects.verification.verifying.report import BrokenFile, ReportLine, fault, report_unchecked


def get_copies(form: dict[str, Any], names: Collection[str]) -> dict[str, Any]:
    """Return an entry's masked copies by name. Raises `Malformed` unless each stands in for a missing part."""
    copies = strict_json.mapping(form, "masked") if "masked" in form else {}
    if any(name not in names or form["parts"].get(name) is not None for name in copies):
        raise strict_json.Malformed("masked")
    return copies


def read_copy(
    record: LogSource, log: Log, entry: Entry, line: dict[str, Any], copy: dict[str, Any]
) -> Generator[ReportLine, None, bytes | None]:
    """Return the masked copy of the part in a manifest `line`, or None after a fault."""
    name, media = line["name"], strict_json.text(line, "media")
    if strict_json.text(copy, "media") != media or ("text" in copy) != (media in AS_TEXT):
        raise strict_json.Malformed(f"masked.{name}")
    if name.startswith((RECORDS, LEAVES, "person-")) or entry.kind.startswith(("log.", "mask", "redaction")):
        yield fault(entry.where, "copy_forbidden", part=name)
        return None
    try:
        body = (
            strict_json.text(copy, "text").encode()
            if "text" in copy
            else record.part(log.id, entry.index, name, strict_json.text(copy, "file"))
        )
    except BrokenFile as broken:
        yield broken.fault
        return None
    if "figures" in line and not has_figures(line, strict_json.digest(copy, "figures_salt"), body):
        yield fault(entry.where, "other_figures", part=name)
        return None
    is_bound = "figures" in line or not media.endswith("json")
    digest = sha256(strict_json.digest(copy, "salt") + body).hexdigest()
    log.copies.append(MaskedCopy(entry, name, digest, is_bound))
    entry.masked.append(name)
    return body


def has_figures(line: dict[str, Any], salt: bytes, body: bytes) -> bool:
    try:
        return bool(hash_figures(salt, body) == line["figures"])
    except ValueError:
        return False


def check_masks(case: VerificationRun) -> Iterator[ReportLine]:
    """Name each hiding that nobody has reviewed, and hold each copy against the newest entry that lists its part."""
    signed: dict[tuple[str, int, str], tuple[object, list[str]]] = {}

    def collect_entry(entry: Entry) -> Iterator[ReportLine]:
        for line in strict_json.get_list(entry.facts, "masked_copies"):
            key = strict_json.text(line, "log"), strict_json.number(line, "index")
            causes = strict_json.texts(line, "mask_causes")
            signed[*key, strict_json.text(line, "masked_part")] = line.get("copy_hash"), causes
        return iter(())

    yield from check_each_entry(case, collect_entry, COPIES)
    unreviewed, reviewed, reversed_ = _sort_hidings(case)
    lines: list[ReportLine] = []
    for log in case.logs.values():
        for entry, name, digest, is_bound in log.copies:
            signed_digest, causes = signed.get((log.id, entry.index, name), (None, []))
            if digest != signed_digest or not causes:
                lines.append(fault(entry.where, "copy_unsigned", part=name))
            elif reversed_.intersection(causes):
                lines.append(fault(entry.where, "copy_reversed", part=name))
            else:
                lines.append(
                    report_unchecked(entry.where, "part_masked" if is_bound else "copy_figures", part=name)
                )
            for cause in set(causes) - reviewed - reversed_:
                unreviewed.setdefault(cause, entry.where)
    for cause, where in sorted(unreviewed.items()):
        yield report_unchecked(where, "hiding_unreviewed", review=cause[:64])
    yield from lines


def _sort_hidings(case: VerificationRun) -> tuple[dict[str, str], set[str], set[str]]:
    """Return the hidings and redactions that one person decided (with their entry), that two did, and that ended."""
    alone: dict[str, str] = {}
    reviewed: set[str] = set()
    reversed_: set[str] = set()
    for entry in case.of("conduct.", "redaction", "redaction."):
        facts = entry.facts or {}
        cause = str(facts.get("review") or facts.get("redaction"))
        if entry.kind == "conduct.suspended" or facts.get("decided_by") == "author":  # who left out a passage
            alone[cause] = entry.where
        elif entry.kind in ("conduct.hidden", "redaction"):
            reviewed.add(cause)
        elif entry.kind == "conduct.released" or facts.get("upheld") is True:
            reversed_.add(cause)
    waiting = {cause: where for cause, where in alone.items() if cause not in reviewed | reversed_}
    return waiting, reviewed, reversed_
