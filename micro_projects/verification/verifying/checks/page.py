"""`readable`: regenerate a bundle's `index.html` from the signed entries and compare it byte for byte."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import zip_longest
from typing import Any

from micro_projects.verification.verifying import strict_json
from micro_projects.verification.verifying.case import Log, VerificationRun
from micro_projects.verification.verifying.checks.page_figures import PAGE, compare_figures
from micro_projects.verification.verifying.readable.page import SignedLog, read_revision, render_page
from micro_projects.verification.verifying.readable.vocabulary import load_revisions
from micro_projects.verification.verifying.report import (
    BrokenFile,
    Checked,
    ReportLine,
    fault,
    report_unchecked,
)

_RENDERER = "verifier/micro_projects/verification/verifying/readable/"
"""A bundle that ships this folder was made by a release whose pages state their revision."""
_MALFORMED = (ArithmeticError, AttributeError, LookupError, RecursionError, TypeError, ValueError)


def page(case: VerificationRun) -> Iterator[ReportLine]:
    """Regenerate an evidence bundle's `index.html` from its signed entries and yield report lines on any
    difference.

    An older bundle's page cannot be regenerated, so only its figures are compared and it is reported as
    unauthenticated. Signed entries say how old the page may be, since anyone can edit the other files.
    """
    bundle_files = case.record.files
    if bundle_files is None or PAGE not in bundle_files.sizes or PAGE in case.doubted:
        return
    if any(where.startswith("logs/") for where in case.doubted):
        yield report_unchecked(PAGE, "readable_rests")
        return
    try:
        actual = bundle_files.read(PAGE)
    except BrokenFile as broken:
        yield broken.fault
        return
    revision = read_revision(actual)
    oldest_allowed = max(log.page_revision for log in case.logs.values())
    claims_no_renderer = revision is None and not any(
        path.startswith(_RENDERER) for path in bundle_files.sizes
    )
    if (revision or claims_no_renderer) and (revision or 0) < oldest_allowed:
        yield fault(PAGE, "page_older")
    elif claims_no_renderer:
        yield from compare_figures(case, actual)
    elif revision is not None and revision > len(load_revisions()):
        # Report a fault, not an unchecked item: otherwise a forger would only have to raise the number.
        yield fault(PAGE, "page_newer")
    else:
        yield _compare_page(case, actual, revision or len(load_revisions()))


def _compare_page(case: VerificationRun, actual: bytes, revision: int) -> ReportLine:
    """Regenerate the readable page and compare it with `actual`; a fault names the first differing line."""
    logs = [
        SignedLog(
            log.id,
            log.head.size if log.head else 0,
            log.head.root if log.head else b"",
            log.keys,
            _read_forms(case, log),
        )
        for log in case.logs.values()
    ]
    try:
        expected = render_page((case.manifest or {})["of"], logs, revision)
    except (*_MALFORMED, strict_json.Malformed):
        return fault(
            PAGE, "page_differs", line=1
        )  # the application could not have rendered these facts either
    pairs = enumerate(zip_longest(actual.split(b"\n"), expected.split(b"\n")), 1)
    line = next((number for number, (left, right) in pairs if left != right), None)
    return Checked(1) if line is None else fault(PAGE, "page_differs", line=line)


def _read_forms(case: VerificationRun, log: Log) -> Iterator[dict[str, Any]]:
    for disclosure in case.record.disclosures(log.id, log.size):
        if isinstance(disclosure.raw, bytes):
            yield strict_json.mapping(strict_json.load(disclosure.raw))
