"""Store a notice's PDFs, and destroy them when their content is permanently redacted."""

from __future__ import annotations

import hashlib
from datetime import datetime

from flask import current_app
from sqlalchemy import select, update

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.disclosure.log import queries
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.printouts.models import NoticeSheet
from micro_projects.disclosure.printouts.queries import SignedHead
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.subject import Subject
from micro_projects.web.access import permit


def store_pdfs(
    by: Actor, notice: Notice, forms: dict[str, bytes], head: SignedHead, now: datetime, edition: int = 0
) -> None:
    """Store a notice's PDFs, given by format, for checkpoint `head`. Formats already stored are left unchanged."""
    permit(by, "notice.make_sheet", notice.place_id, notice.path)
    of_edition = (NoticeSheet.notice_id == notice.id, NoticeSheet.edition == edition)
    stored_formats = set(db.session.scalars(select(NoticeSheet.form).where(*of_edition)))
    missing = {form: pdf for form, pdf in forms.items() if form not in stored_formats}
    if not missing:
        return
    db.session.add_all(
        NoticeSheet(
            notice_id=notice.id,
            form=form,
            edition=edition,
            pdf=pdf,
            sha256=hashlib.sha256(pdf).digest(),
            log_size=head.size,
            log_root=head.root,
            made_at=now,
            base_url=current_app.extensions["settings"].base_url,
        )
        for form, pdf in missing.items()
    )
    db.session.flush()
    entry = queries.entry_of(notice)
    ref = Subject(entry.subject_kind or "", entry.subject_id or 0)
    audit_trail.write_audit_entry(by, "notice.make_sheet", ref, now, notice=notice.code, size=head.size)


def destroy(log_id: int, index: int) -> None:
    """Erase the stored PDFs of the notice at this log position, in the transaction that destroys a redacted part.

    While a part is only sealed, the PDFs are retained but not served (`queries.sheet`).
    """
    notice_id = select(Notice.id).where(Notice.log_id == log_id, Notice.log_index == index).scalar_subquery()
    db.session.execute(update(NoticeSheet).where(NoticeSheet.notice_id == notice_id).values(pdf=None))
