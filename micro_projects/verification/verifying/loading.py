"""Read each entry once, running the `leaf` and `content` checks and retaining what later checks need."""

from __future__ import annotations

from micro_projects.verification.verifying import strict_json, unsigned
from micro_projects.verification.verifying.case import KEPT, Log, VerificationRun
from micro_projects.verification.verifying.checks.content import content
from micro_projects.verification.verifying.checks.leaf import entry_of
from micro_projects.verification.verifying.limits import MOST_KEPT
from micro_projects.verification.verifying.progress import Progress
from micro_projects.verification.verifying.reading.record import RawEntry
from micro_projects.verification.verifying.report import Fault, Report, Unreadable, fault, report_unchecked


def load(case: VerificationRun, report: Report, progress: Progress) -> None:
    """Read every log entry of the source being verified into `case`, adding the results of its hash checks to
    `report`.

    Raises `Unreadable` if the retained data exceeds `MOST_KEPT`. The newest log goes first, because it may list
    unsigned entries of its predecessor.
    """
    retained_bytes = 0
    for log in reversed(case.logs.values()):
        unsigned.add_unsigned_leaves(case, log)
        size = log.size
        seen_indexes: set[int] = set()
        raw_entries = case.record.disclosures(log.id, size)
        for raw_entry in progress.over("disclosures", raw_entries, case.record.count(log.id, size)):
            if raw_entry.at in seen_indexes:
                report.add("leaf", [fault(raw_entry.where, "twice", index=raw_entry.at)])
                continue
            seen_indexes.add(raw_entry.at)
            retained_bytes += _load_entry(case, log, report, raw_entry)
            if retained_bytes > MOST_KEPT:
                raise Unreadable(case.record.name, "too_much", most=MOST_KEPT)
        log.whole = len(log.subjects) == size
        _report_missing_entries(case, log, report, size)


def _load_entry(case: VerificationRun, log: Log, report: Report, raw_entry: RawEntry) -> int:
    """Verify an entry's hashes, keep it if later checks need it, and return the bytes retained."""
    if isinstance(raw_entry.raw, Fault):
        report.add("leaf", [raw_entry.raw])
        return 0
    try:
        form = strict_json.mapping(strict_json.load(raw_entry.raw))
        entry = report.take("leaf", entry_of(log, raw_entry.at, raw_entry.where, form))
    except strict_json.Malformed as error:
        report.add("leaf", [fault(raw_entry.where, "malformed", key=error.key)])
        return 0
    if entry is None:
        return 0
    try:
        report.add("content", content(case.record, log, entry, form))
    except strict_json.Malformed as error:
        report.add("content", [fault(raw_entry.where, "malformed", key=error.key)])
    if entry.kind.startswith(KEPT) or entry.supersedes is not None:
        log.entries[entry.index] = entry
    elif case.record.files is None:
        return 0
    return len(raw_entry.raw)


def _report_missing_entries(case: VerificationRun, log: Log, report: Report, size: int) -> None:
    """Report as unchecked a log's missing leaf hashes and any entries that the source omits."""
    where = case.record.where(log.id, "disclosures")
    if log.tree is None and log.subjects:
        report.add("leaf", [report_unchecked(where, "no_leaves")])
    if len(log.subjects) < size:
        report.add("leaf", [report_unchecked(where, "only_hashes", here=len(log.subjects), size=size)])
