"""The `corrections` check: a correction must point to an earlier entry about the same subject."""

from __future__ import annotations

import re
from collections.abc import Iterator

from micro_projects.verification.verifying.case import VerificationRun
from micro_projects.verification.verifying.report import Checked, ReportLine, fault, report_unchecked

_SEQUENCE_SUFFIX = re.compile(r"\.[2-9]$|\.[1-9][0-9]+$")
"""The sequence suffix of a later notice: `FT-LH-2026-D2.2` has the same subject as `FT-LH-2026-D2`."""


def corrections(case: VerificationRun) -> Iterator[ReportLine]:
    """Yield the verifier's report lines on whether each correcting log entry points to an earlier entry with the
    same subject.
    """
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


def _strip_sequence_suffix(subject: str) -> str:
    """Return a subject without its notice sequence suffix, for comparison."""
    return _SEQUENCE_SUFFIX.sub("", subject)
