"""The QR code by which a printed sheet names its draft. It is random, and means nothing outside this database."""

from __future__ import annotations

import json
import secrets
from base64 import b32encode
from collections.abc import Sequence

from flask_babel import gettext as _
from sqlalchemy import select, union, update

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.execution.facts.rules import KINDS
from micro_projects.execution.papers import deals
from micro_projects.execution.papers.display import describe_values, get_label
from micro_projects.execution.papers.forms import HANDWRITTEN, RECEIPTS
from micro_projects.execution.papers.models import Paper, PaperScan
from micro_projects.execution.papers.sheet_models import CODE_PREFIX, PrintedSheet, ScannedPage
from micro_projects.extensions import db
from micro_projects.web.i18n.locale import force_chinese


def issue_code(paper: Paper, particulars: str = "{}") -> str:
    """Return the text of the QR code for a stored draft. Call it in the write transaction.

    A reprint has the same code unless its values changed, so that an outdated sheet is recognised. Print it at
    least 2 cm wide with its quiet zone, on every page. Its 21 capitals and digits fit 25 modules at level Q.
    """
    db.session.flush()
    named = {"paper_id": paper.id, "version": dump_printed_values(paper)}
    sheet = db.session.scalar(select(PrintedSheet).filter_by(**named))
    sheet = sheet or PrintedSheet(code=draw_code(), project_id=paper.project_id, kind=paper.kind, **named)
    sheet.particulars = particulars
    db.session.add(sheet)
    return sheet.code


def draw_code() -> str:
    return CODE_PREFIX + b32encode(secrets.token_bytes(10)).decode()


def dump_printed_values(paper: Paper) -> str:
    """Return what a form would print of a paper, as JSON by Chinese label."""
    with force_chinese():
        values = dict(describe_values(paper, {}, HANDWRITTEN))
        if not paper.party:
            values |= {label: [text] for label, text in _describe_implied(paper).items()}
        return json.dumps({label: " ".join(" / ".join(lines).split()) for label, lines in values.items()})


def _describe_implied(paper: Paper) -> dict[str, str]:
    """Return, by Chinese label, what a form prints and entering stores although nobody typed it."""
    kind = KINDS[paper.kind]
    if "party" not in kind.fields or not (party := deals.find_party(paper)):
        return {}
    with force_chinese():
        return {get_label(kind, "party"): " ".join(party.split())}


def forget_printed_values(papers: Sequence[Paper]) -> None:
    is_theirs = PrintedSheet.paper_id.in_([paper.id for paper in papers])
    db.session.execute(update(PrintedSheet).where(is_theirs).values(version=""))


def describe_changes(papers: Sequence[Paper]) -> dict[int, list[str]]:
    """Say, by paper id, what differs from any printing of it, and from the sheets that its scans' codes name.

    Every printing counts, since an earlier one may have been signed and uploaded with its code covered.
    """
    by_id = {paper.id: paper for paper in papers}
    scanned = (
        select(PaperScan.paper_id, PrintedSheet.version)
        .join_from(PaperScan, ScannedPage, ScannedPage.file_id == PaperScan.file_id)
        .join(PrintedSheet, PrintedSheet.id == ScannedPage.sheet_id)
        .where(PaperScan.paper_id.in_(by_id))
    )
    printed = select(PrintedSheet.paper_id, PrintedSheet.version).where(PrintedSheet.paper_id.in_(by_id))
    changes: dict[int, list[str]] = {key: [] for key in by_id}
    versions = select(union(scanned, printed).subquery())
    for key, version in sorted(db.session.execute(versions)) if papers else ():
        typed = json.loads(dump_printed_values(by_id[key]))
        receipts = KINDS[by_id[key].kind].lines == "receipts" and RECEIPTS
        for label in typed | (was := json.loads(version)) if version else ():
            old, new = (values.get(label, _("无")) for values in (was, typed))
            line = _("%(label)s：曾打印为“%(old)s”，现在填的是“%(new)s”。", label=_(label), old=old, new=new)
            # Receipts that come in after the signing change no sum.
            is_added = label == receipts and set(was.get(label, "").split()) <= set(new.split())
            if old == new or is_added or line in changes[key]:
                continue
            # A form that was printed without a contract gets its name from one later.
            if label in was or _describe_implied(by_id[key]).get(label) != new:
                changes[key].append(line)
    elsewhere = (
        scanned.with_only_columns(PaperScan.paper_id, SubjectRow.code)
        .join(Paper, Paper.id == PaperScan.paper_id)
        .join(SubjectRow, SubjectRow.id == PrintedSheet.project_id)
        .where(PrintedSheet.project_id != Paper.project_id)
    )
    for key, code in db.session.execute(elsewhere.distinct()) if papers else ():
        changes[key].append(_("这张表单是为项目%(code)s打印的。", code=code))
    return changes
