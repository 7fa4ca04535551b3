"""Run all checks on one source, in dependency order."""

from __future__ import annotations

from collections.abc import Callable, Iterator

from micro_projects.verification.verifying.case import Log, VerificationRun
from micro_projects.verification.verifying.checks.consistency import consistency
from micro_projects.verification.verifying.checks.content import withheld
from micro_projects.verification.verifying.checks.corrections import corrections
from micro_projects.verification.verifying.checks.council import council
from micro_projects.verification.verifying.checks.draw import draw
from micro_projects.verification.verifying.checks.evaluation import evaluation
from micro_projects.verification.verifying.checks.files import (
    check_manifest_against_logs,
    check_proofs_present,
    files,
)
from micro_projects.verification.verifying.checks.gate import gate
from micro_projects.verification.verifying.checks.ledger import ledger
from micro_projects.verification.verifying.checks.masks import check_masks
from micro_projects.verification.verifying.checks.page import page
from micro_projects.verification.verifying.checks.payment import payment
from micro_projects.verification.verifying.checks.period import period
from micro_projects.verification.verifying.checks.proofs import proofs
from micro_projects.verification.verifying.checks.quotation import quotation
from micro_projects.verification.verifying.checks.random_draw import lot
from micro_projects.verification.verifying.checks.root import root
from micro_projects.verification.verifying.checks.seats import seats
from micro_projects.verification.verifying.checks.signature import read_heads, signature
from micro_projects.verification.verifying.checks.tables import tables
from micro_projects.verification.verifying.checks.tally import tally
from micro_projects.verification.verifying.checks.vote_check import check_votes
from micro_projects.verification.verifying.loading import load
from micro_projects.verification.verifying.progress import Progress
from micro_projects.verification.verifying.reading.record import succession_sort_key
from micro_projects.verification.verifying.report import Report, ReportLine

CHECKS: tuple[tuple[str, Callable[[VerificationRun], Iterator[ReportLine]]], ...] = (
    ("files", check_manifest_against_logs),
    ("files", check_proofs_present),
    ("root", proofs),
    ("content", check_masks),
    ("content", withheld),
    ("consistency", consistency),
    ("corrections", corrections),
    ("period", period),
    ("gate", gate),
    ("lot", lot),
    ("draw", draw),
    ("seats", seats),
    ("council", council),
    ("tally", tally),
    ("tally", check_votes),
    ("ledger", ledger),
    ("quotation", quotation),
    ("payment", payment),
    ("evaluation", evaluation),
    ("readable", page),
    ("readable", tables),
)
"""The checks run after loading. `files`, `signature` and `root` run before it; `leaf` and `content` during it."""

NAMES = tuple(dict.fromkeys(["files", "signature", "root", "leaf", "content", *(name for name, _ in CHECKS)]))


def examine(case: VerificationRun, progress: Progress) -> Report:
    """Run every check and return the report. Raises `Unreadable` if the source cannot be checked at all."""
    report = Report()
    report.add("files", files(case, progress))
    case.logs = {log: Log(log) for log in sorted(case.record.logs(), key=succession_sort_key)}
    report.add("signature", read_heads(case))
    report.add("signature", signature(case))
    report.add("root", root(case, progress))
    load(case, report, progress)
    case.doubted = {fault.where for _, fault in report.faults}
    for name, check in CHECKS:
        report.add(name, check(case))
    for log in case.logs.values():
        if log.head is not None and log.id not in case.record.unsigned:
            report.logs[log.id] = {
                "origin": log.head.origin,
                "root": log.head.root.hex(),
                "seen": sum(index < log.head.size for index in log.subjects),
                "size": log.head.size,
            }
    report.close()
    return report
