"""Generate each notice's PDFs once a checkpoint covering it is signed.

Typesetting runs outside the write transaction, and storing takes one short one. Each pass is bounded and resumes
where the last ended, including after a crash.
"""

from __future__ import annotations

import logging
from collections.abc import Callable

from flask import Flask, current_app

from micro_projects.disclosure.log import queries
from micro_projects.disclosure.log.models import Log, Notice
from micro_projects.disclosure.notices import current_text, page_queries
from micro_projects.disclosure.printouts import actions
from micro_projects.disclosure.printouts import data as printout_data
from micro_projects.disclosure.printouts import queries as printout_queries
from micro_projects.disclosure.printouts.models import FORMS
from micro_projects.disclosure.printouts.queries import SignedHead
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.web.context import now
from micro_projects.web.i18n.locale import force_chinese
from micro_projects.web.pdf.render import typeset, typeset_on_one_page
from micro_projects.web.transactions import begin_write

log = logging.getLogger(__name__)
MOST = 20
"""The maximum number of notices per pass."""


class Progress:
    """Notices up to id `done` have PDFs; this process leaves `failed` ones for `doctor` to report."""

    def __init__(self) -> None:
        self.done = 0
        self.longer = 0
        self.failed: set[int] = set()


def make_due(app: Flask) -> int:
    """Generate the missing PDFs of up to `MOST` signed notices; return how many notices were completed."""
    progress: Progress = app.extensions.setdefault("sheets", Progress())
    with app.app_context():
        db.session.rollback()
        newest, newest_extension = printout_queries.newest()
        if (
            newest_extension != progress.longer
        ):  # a period was extended, so the printed deadline is out of date
            progress.done = 0
            progress.longer = newest_extension
        if newest == progress.done:
            return 0
        missing = printout_queries.incomplete(progress.done, now())
        due = [(row[0], row[1]) for row in missing if row[2] and row[0] not in progress.failed]
        generated = 0
        for notice_id, code in due[:MOST]:
            if _generate_pdfs(code):
                generated += 1
            else:
                progress.failed.add(notice_id)
        remaining = printout_queries.incomplete(progress.done, now())
        progress.done = min((row[0] for row in remaining), default=newest + 1) - 1
        return generated


def _generate_pdfs(code: str) -> bool:
    """Generate and store one notice's PDFs; on any error, log it and return False so that other notices proceed."""
    try:
        edition = printout_queries.edition(
            queries.notice(code).id
        )  # read first, so that a concurrent extension triggers another edition
        notice_page = page_queries.load_notice_page(code)
        head = printout_queries.newest_head(notice_page.notice.log_id, notice_page.notice.log_index)
        pdfs = {form: typeset_notice(notice_page, head, form) for form in FORMS}
        db.session.rollback()
        with begin_write() as at:
            actions.store_pdfs(CLOCK_ACTOR, notice_page.notice, pdfs, head, at, edition)
    except Exception:
        log.exception("could not generate the printable sheets of notice %s; restart to retry", code)
        db.session.rollback()
        return False
    return True


def typeset_notice(
    posted: page_queries.NoticePage,
    head: SignedHead,
    form: str,
    correction: page_queries.EntryPage | None = None,
) -> bytes:
    """Typeset a notice's PDF in the format `form`, fitted to one page unless it is large print."""
    base_url: str = current_app.extensions["settings"].base_url
    data = printout_data.notice(posted, head, form, base_url, correction)
    render = typeset if form == "large" else typeset_on_one_page
    pdf = render("notice", data, dated=posted.notice.posted_at)
    rewrite: Callable[[bytes], bytes] | None = current_app.config.get(
        "REWRITE_NOTICE_PDF"
    )  # scripts/snapshot.py
    return rewrite(pdf) if rewrite else pdf


def is_outdated(notice: Notice) -> bool:
    """Return whether a change to a notice, or a new address, has outdated its stored PDFs, which must exist."""
    base_url = current_app.extensions["settings"].base_url
    is_changed = bool(notice.corrected_at or notice.void_codes or notice.postponed_at)
    return is_changed or printout_queries.bears_other_address(notice, base_url)


def load_current_pdf(code: str, form: str) -> bytes | None:
    """Return a notice's PDF as its own page serves it; None if it is not generated yet or is withheld."""
    row, notice = printout_queries.sheet(code, form), queries.notice(code)
    if row and row.pdf is not None and not is_outdated(notice):
        return row.pdf
    return typeset_current(notice, form) if printout_queries.forms_made(notice.id).get(form) else None


def typeset_current(notice: Notice, form: str) -> bytes:
    """Typeset a notice reproducibly, with today's text and address. It is never stored, so it follows a redaction.

    Its QR code proves the notice's latest correction. A voted price is corrected under its proposal's code, so a
    corrected notice may have no such entry, and then proves its own.
    """
    entry_page = None
    if correction := current_text.find_latest_correction(notice):
        log_code = db.session.get_one(Log, correction.log_id).code
        entry_page = page_queries.load_entry_page(log_code, correction.index)
        head = printout_queries.first_head(correction.log_id, correction.index)
    else:
        head = printout_queries.first_head(notice.log_id, notice.log_index)
    with force_chinese():
        return typeset_notice(page_queries.load_notice_page(notice.code), head, form, entry_page)
