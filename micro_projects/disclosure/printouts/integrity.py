"""`doctor` checks that each notice has its PDFs and that they match their hashes."""

from __future__ import annotations

import hashlib
from collections.abc import Iterator
from datetime import timedelta

from sqlalchemy import exists, func, select

from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.printouts.models import FORMS, NoticeSheet
from micro_projects.disclosure.signing.models import LogCheckpoint
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding
from micro_projects.web.context import now

SHEETS = "12 disclosed"
SOON = timedelta(minutes=10)
"""The time allowed between signing a notice and generating its PDFs."""
AT_ONCE = 50


def missing() -> Iterator[Finding]:
    """Report each notice signed more than ten minutes ago that lacks one of its PDFs."""
    signed = exists().where(
        LogCheckpoint.log_id == Notice.log_id,
        LogCheckpoint.size > Notice.log_index,
        LogCheckpoint.signed_at < now() - SOON,
    )
    pdf_count = (
        select(func.count()).where(NoticeSheet.notice_id == Notice.id).correlate(Notice).scalar_subquery()
    )
    for code in db.session.scalars(
        select(Notice.code).where(signed, pdf_count < len(FORMS)).order_by(Notice.id)
    ):
        yield Finding(SHEETS, f"notice {code} has no printable sheet, so its posting cannot be confirmed")


def unchanged() -> Iterator[Finding]:
    query = (
        select(Notice.code, NoticeSheet.form, NoticeSheet.sha256, NoticeSheet.pdf)
        .join(Notice, Notice.id == NoticeSheet.notice_id)
        .where(NoticeSheet.pdf.is_not(None))
        .execution_options(yield_per=AT_ONCE)
    )
    for code, form, digest, pdf in db.session.execute(query):
        if pdf is not None and hashlib.sha256(pdf).digest() != digest:
            yield Finding(SHEETS, f"notice {code}: its printable sheet {form} does not match its hash")


CHECKS = (missing, unchanged)
