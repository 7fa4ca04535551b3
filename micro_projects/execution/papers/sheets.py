"""The QR code by which a printed sheet names its draft. It is random, and means nothing outside this database."""

from __future__ import annotations

import secrets
from base64 import b32encode

from sqlalchemy import select

from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.sheet_models import PrintedSheet
from micro_projects.extensions import db
from micro_projects.web.optimistic_lock import hash_version

_PREFIX = "SHEET"
CODE_PATTERN = _PREFIX + "[A-Z2-7]{16}"


def issue_code(paper: Paper) -> str:
    """Return the text of the QR code for a stored draft. Call it in the write transaction.

    A reprint has the same code unless its values changed, so that an outdated sheet is recognised. Print it at
    least 2 cm wide with its quiet zone, on every page. Its 21 capitals and digits fit 25 modules at level Q.
    """
    db.session.flush()
    named = {"paper_id": paper.id, "version": hash_printed_values(paper)}
    if known := db.session.scalar(select(PrintedSheet.code).filter_by(**named)):
        return known
    code = _PREFIX + b32encode(secrets.token_bytes(10)).decode()
    db.session.add(PrintedSheet(code=code, project_id=paper.project_id, kind=paper.kind, **named))
    return code


def hash_printed_values(paper: Paper) -> str:
    """Hash who gets how much. The day, the signers and the result are written by hand."""
    sums = (paper.amount, paper.withheld, paper.penalty)
    lines = [(line.name, line.amount.fen) for line in paper.lines]
    return hash_version(repr([paper.party, [amount.fen for amount in sums], lines]))
