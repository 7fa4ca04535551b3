"""The `content` check: an entry's manifest must match its content hash, and each part its manifest line.

A missing part is acceptable only if a `redaction` entry names it, or a masked copy stands in for it (`masks`).
"""

from __future__ import annotations

from collections.abc import Generator, Iterator
from hashlib import sha256
from typing import Any

from micro_projects.disclosure.masks.figures import derive_figures_salt
from micro_projects.disclosure.open_data.tables.input_types import ATTACHED
from micro_projects.kernel import canonical
from micro_projects.verification.verifying import strict_json
from micro_projects.verification.verifying.case import (
    AS_TEXT,
    KEPT,
    LEAVES,
    MINUTES,
    RECORDS,
    Entry,
    Log,
    VerificationRun,
)
from micro_projects.verification.verifying.checks.entry_runner import check_each_entry
from micro_projects.verification.verifying.checks.masks import get_copies, has_figures, read_copy
from micro_projects.verification.verifying.reading.record import PART_NAME, LogSource
from micro_projects.verification.verifying.report import (
    BrokenFile,
    Checked,
    ReportLine,
    fault,
    report_unchecked,
)

_MINUTES_COPY = f"copy-{MINUTES}"


def content(record: LogSource, log: Log, entry: Entry, told: dict[str, Any]) -> Generator[ReportLine]:
    """Verify a log entry's manifest and content parts in its JSON form `told` against their hashes, yielding report
    lines.

    Verified facts are stored on `entry` and missing parts are recorded on `log`.
    """
    raw = strict_json.text(told, "manifest").encode("utf-8")
    if sha256(raw).digest() != log.contents[entry.index]:
        yield fault(entry.where, "other_content")
        return
    try:
        manifest = strict_json.mapping(canonical.load(raw))
    except canonical.NotCanonical:
        yield fault(entry.where, "manifest_not_canonical")
        return
    lines = strict_json.get_list(manifest, "parts")
    if "page_revision" in manifest:
        log.page_revision = max(log.page_revision, strict_json.number(manifest, "page_revision"))
    parts = strict_json.mapping(told, "parts")
    lines_by_name = {strict_json.text(line, "name"): line for line in lines}
    if len(lines_by_name) != len(lines) or not all(PART_NAME.fullmatch(name) for name in lines_by_name):
        raise strict_json.Malformed("name")
    for name in sorted(parts.keys() - lines_by_name.keys()):
        yield fault(entry.where, "part_more", part=name[:64])
    copies = get_copies(told, lines_by_name)
    bodies: dict[str, bytes] = {}
    for name, line in lines_by_name.items():
        if name in copies:
            body = yield from read_copy(record, log, entry, line, strict_json.mapping(copies, name))
        elif parts.get(name) is None:
            log.withheld.append((entry.index, name, entry.where))
            entry.withheld.append(name)
            continue
        else:
            body = yield from _verify_part(record, log, entry, line, strict_json.mapping(parts, name))
        if body is not None:
            yield Checked(1)
            _store_part(entry, name, body)
            if strict_json.text(line, "media") in AS_TEXT or name in ATTACHED:
                bodies[name] = body
    if record.files is not None:
        log.told.append((entry, bodies))


def _verify_part(
    record: LogSource, log: Log, entry: Entry, line: dict[str, Any], part: dict[str, Any]
) -> Generator[ReportLine, None, bytes | None]:
    """Check the size and salted hash in `line`; return the bytes, or yield a fault and return None."""
    name = strict_json.text(line, "name")
    media = strict_json.text(line, "media")
    if strict_json.text(part, "media") != media:
        yield fault(entry.where, "part_media", part=name)
        return None
    if ("text" in part) != (media in AS_TEXT) or ("text" in part) == ("file" in part):
        raise strict_json.Malformed(f"parts.{name}")
    where = entry.where
    if "text" in part:
        body = strict_json.text(part, "text").encode("utf-8")
    else:
        where = record.where(log.id, f"parts/{entry.index}/{name}")
        try:
            body = record.part(log.id, entry.index, name, strict_json.text(part, "file"))
        except BrokenFile as broken:
            yield broken.fault
            return None
    size = strict_json.number(line, "size")
    salted = strict_json.digest(part, "salt") + body
    size_differs = len(body) != size or strict_json.number(part, "size") != size
    if size_differs or sha256(salted).digest() != strict_json.digest(line, "hash"):
        yield fault(where, "other_part", part=name)
        return None
    # Otherwise other figures could be signed now, for a masked copy to show later.
    if "figures" in line and not has_figures(line, derive_figures_salt(salted[:32]), body):
        yield fault(where, "other_figures", part=name)
    return body


def _store_part(entry: Entry, name: str, body: bytes) -> None:
    if name == "facts" and entry.kind.startswith(KEPT):
        entry.facts = strict_json.mapping(strict_json.load(body))
    if name == RECORDS:
        entry.records = body
    if name == LEAVES:
        entry.leaves = body
    if entry.kind == "project.opened" and name.startswith("said-") and name not in entry.masked:
        entry.said[name] = body.decode("utf-8")
    if entry.subject.startswith("session:") and (name == MINUTES or name.startswith("said-")):
        entry.said[name] = body.decode("utf-8", "replace")
    if entry.kind == "replacement" and name == _MINUTES_COPY:
        entry.said[MINUTES] = body.decode("utf-8", "replace")


def withheld(case: VerificationRun) -> Iterator[ReportLine]:
    """Report each missing part of an entry.

    A missing part is unchecked if a published redaction covers it, and otherwise a fault.
    """
    in_force: dict[str, set[tuple[str, int, str]]] = {}

    def track_redaction(entry: Entry) -> Iterator[ReportLine]:
        """Add a new redaction, yielding any faults in it, or drop one overturned on appeal."""
        if entry.kind == "redaction":
            yield from _check_redaction(entry, in_force)
        elif entry.kind == "redaction.appeal_decided" and strict_json.flag(entry.facts, "upheld"):
            in_force.pop(strict_json.text(entry.facts, "redaction"), None)  # restored on appeal

    yield from check_each_entry(case, track_redaction, "redaction", "redaction.")
    yield from _adopt_replacements(case, in_force)
    redacted = set().union(*in_force.values())
    for log in case.logs.values():
        for index, part, where in log.withheld:
            if (log.id, index, part) not in redacted:
                yield fault(where, "part_gone", part=part)
            else:
                yield report_unchecked(where, "part_redacted", part=part)


def _adopt_replacements(
    case: VerificationRun, in_force: dict[str, set[tuple[str, int, str]]]
) -> Iterator[ReportLine]:
    """Let later checks read redacted minutes from their replacement, which may itself have been replaced."""
    pairs: list[tuple[Entry, Entry]] = []

    def collect_entry(entry: Entry) -> Iterator[ReportLine]:
        for log, index, part in in_force.get(strict_json.text(entry.facts, "redaction"), ()):
            redacted = case.logs[log].entries.get(index) if log in case.logs else None
            if redacted and redacted.subject == entry.subject and part in (MINUTES, _MINUTES_COPY):
                pairs.append((redacted, entry))
        return iter(())

    yield from check_each_entry(case, collect_entry, "replacement")
    for redacted, replacement in reversed(pairs):
        if MINUTES in replacement.said:
            redacted.said.setdefault(MINUTES, replacement.said[MINUTES])


def _check_redaction(entry: Entry, in_force: dict[str, set[tuple[str, int, str]]]) -> Iterator[ReportLine]:
    """A redaction needs two authorities and no later target; what it covers is added to `in_force`."""
    facts = entry.facts
    log = strict_json.text(facts, "log")
    index = strict_json.number(facts, "index")
    strict_json.text(facts, "ground")
    if len(set(strict_json.texts(facts, "offices"))) < 2:
        yield fault(entry.where, "redaction_offices")
    if log == entry.log and index >= entry.index:
        yield fault(entry.where, "redaction_ahead", index=index)
    in_force[strict_json.text(facts, "redaction")] = {
        (log, index, part) for part in strict_json.texts(facts, "parts")
    }
