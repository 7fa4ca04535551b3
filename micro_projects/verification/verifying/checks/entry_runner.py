"""Run a check over entries so that one malformed entry is reported without stopping the rest."""

from __future__ import annotations

from collections.abc import Callable, Iterator

from micro_projects.verification.verifying import strict_json
from micro_projects.verification.verifying.case import Entry, VerificationRun
from micro_projects.verification.verifying.report import ReportLine, fault, report_unchecked


def check_each_entry(
    case: VerificationRun,
    look: Callable[[Entry], Iterator[ReportLine]],
    *kinds: str,
    untold: Callable[[Entry], None] = lambda _: None,
) -> Iterator[ReportLine]:
    """Yield the report lines from `look` for each entry of these kinds, turning `Malformed` into a fault.

    Entries without facts are reported as unchecked and passed to `untold`, which can still use their kind and
    subject.
    """
    for entry in case.of(*kinds):
        if entry.facts is None:
            untold(entry)
            yield report_unchecked(entry.where, "no_facts")
            continue
        try:
            yield from look(entry)
        except strict_json.Malformed as error:
            yield fault(entry.where, "malformed", key=error.key[:64])
