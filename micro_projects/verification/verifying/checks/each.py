"""Walking over disclosures: one whose facts are not of their form is a fault of its own and stops nothing else."""

from __future__ import annotations

from collections.abc import Callable, Iterator

from micro_projects.verification.verifying import shape
from micro_projects.verification.verifying.case import Case, Entry
from micro_projects.verification.verifying.report import ReportLine, fault, report_unchecked


def check_each_entry(
    case: Case,
    look: Callable[[Entry], Iterator[ReportLine]],
    *kinds: str,
    untold: Callable[[Entry], None] = lambda _: None,
) -> Iterator[ReportLine]:
    """What `look` says of every disclosure of the kinds whose facts are there.

    `untold` hears of the others in their turn: kind and subject are public.
    """
    for entry in case.of(*kinds):
        if entry.facts is None:
            untold(entry)
            yield report_unchecked(entry.where, "no_facts")
            continue
        try:
            yield from look(entry)
        except shape.Malformed as wrong:
            yield fault(entry.where, "malformed", key=wrong.key[:64])
