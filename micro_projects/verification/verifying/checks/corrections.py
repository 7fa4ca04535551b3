"""The `corrections` check: a correction must point to an earlier entry about the same subject, and take two
people unless it is clerical.
"""

from __future__ import annotations

import re
from collections.abc import Iterator

from micro_projects.verification.verifying import strict_json
from micro_projects.verification.verifying.case import Entry, VerificationRun
from micro_projects.verification.verifying.checks.entry_runner import check_each_entry
from micro_projects.verification.verifying.postings import posting_of
from micro_projects.verification.verifying.report import Checked, ReportLine, fault, report_unchecked

_NEVER_CLERICAL = (
    "answer",
    "attendance",
    "author",
    "category",
    "contract",
    "delay",
    "description",
    "location",
    "note",
    "photos",
    "quantities",
    "rebuilding",
    "reply",
    "scan",
    "votes",
    "wording",
)
_SEQUENCE_SUFFIX = re.compile(r"\.[2-9]$|\.[1-9][0-9]+$")
"""The sequence suffix of a later notice: `FT-LH-2026-D2.2` has the same subject as `FT-LH-2026-D2`."""


def corrections(case: VerificationRun) -> Iterator[ReportLine]:
    """Each correcting entry must point to an earlier entry with the same subject."""
    for log in case.logs.values():
        for index, entry in sorted(log.entries.items()):
            corrected_index = entry.supersedes
            if corrected_index is None:
                continue
            if corrected_index >= index:
                yield fault(entry.where, "points_ahead", index=corrected_index)
            elif corrected_index not in log.subjects:
                yield report_unchecked(entry.where, "corrected_missing", index=corrected_index)
            elif _strip_sequence_suffix(log.subjects[corrected_index][1]) != _strip_sequence_suffix(
                entry.subject
            ):
                yield fault(entry.where, "other_subject", index=corrected_index)
            else:
                yield Checked(1)
    yield from _check_corrected_values(case)


def _check_corrected_values(case: VerificationRun) -> Iterator[ReportLine]:
    """Check that two people made each correction beyond a typo, and that the ledger moved by just that much."""
    amounts: dict[str, int] = {}
    confirmed: dict[str, int] = {}
    redacted: set[str] = set()

    def check_correction(entry: Entry) -> Iterator[ReportLine]:
        changes = [strict_json.mapping(change) for change in strict_json.get_list(entry.facts, "changes")]
        people = {str(token) for token in strict_json.get_list(entry.facts, "correctors")}
        kind = strict_json.text(entry.facts, "corrected_record")
        needs_two = not strict_json.flag(entry.facts, "clerical") or kind in _NEVER_CLERICAL
        if len(people) < 2 and (needs_two or any("fen" in change for change in changes)):
            yield fault(entry.where, "corrected_alone")
        for change in changes:
            if (kind, change.get("field")) == ("contract", "amount"):
                confirmed[entry.subject] = strict_json.number(change, "fen")
        yield Checked(1)

    def check_entry(entry: Entry) -> Iterator[ReportLine]:
        if entry.kind == "correction":
            yield from check_correction(entry)
            return
        old = amounts.get(entry.subject)
        new = strict_json.number(entry.facts, "amount")
        amounts[entry.subject] = new
        if entry.kind == "money.contract":
            return
        postings = [posting_of(line, entry.subject) for line in strict_json.get_list(entry.facts, "postings")]
        moved = sum(posting.fen if posting.receives == "contracted" else -posting.fen for posting in postings)
        if old is None or entry.subject in redacted:
            yield report_unchecked(entry.where, "rests_withheld")
        elif is_in_scope(case, entry) and confirmed.pop(entry.subject, None) != new:
            yield fault(entry.where, "corrected_alone")
        elif moved != new - old:
            yield fault(entry.where, "sum_other", what="postings", said=str(moved), right=new - old)

    kinds = ("money.contract", "money.correct") if any(case.of("money.correct")) else ()
    yield from check_each_entry(
        case, check_entry, "correction", *kinds, untold=lambda entry: redacted.add(entry.subject)
    )


def is_in_scope(case: VerificationRun, entry: Entry) -> bool:
    """Return whether the source has all of a project's entries; of other projects, a bundle has only the money."""
    scope = str(case.manifest["of"]) if case.manifest else ""
    return not scope or scope.replace("/", "-") in (entry.code, entry.code.rpartition("-")[0])


def _strip_sequence_suffix(subject: str) -> str:
    return _SEQUENCE_SUFFIX.sub("", subject)
