"""Pages for reporting a missing or damaged printed notice and recording the worker's inspection."""

from __future__ import annotations

from typing import Any

from flask import flash, redirect, render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from wtforms import SelectChoice

from micro_projects.disclosure.blueprint import bp
from micro_projects.disclosure.boards import actions, proof_actions, rules
from micro_projects.disclosure.boards import queries as board_queries
from micro_projects.disclosure.boards.queries import PostedCopy
from micro_projects.disclosure.forms import DamageReportForm
from micro_projects.disclosure.log import queries
from micro_projects.disclosure.log.models import Notice, PostingReport
from micro_projects.disclosure.notices import display
from micro_projects.kernel.refusal import Refused, require_found
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.optimistic_lock import hash_version, require_unchanged
from micro_projects.web.preview import publish
from micro_projects.web.transactions import begin_write


@bp.get("/notices/<code>/down")
@allow("notice.tell_down")
def down_form(code: str) -> ResponseReturnValue:
    notice = queries.notice(code)
    return _render_damage_form(
        notice, _fill_choices(DamageReportForm(), board_queries.list_posted_copies(notice.id))
    )


@bp.post("/notices/<code>/down")
@allow("notice.tell_down")
def tell_down(code: str) -> ResponseReturnValue:
    notice = queries.notice(code)
    form = _fill_choices(DamageReportForm(), board_queries.list_posted_copies(notice.id))
    return handle_form(
        form,
        lambda at: actions.report_damage(
            get_actor(), notice, _get_posted_copy(notice, int(form.sheet.data)), form.what.data, at
        ),
        lambda refused: _render_damage_form(notice, form, refused),
        url_for("notices.notice", code=code),
        within=publish,
    )


@bp.post("/notices/<code>/down/<int:nth>/<any(down, hangs):word>")
@allow("notice.look_down")
def look_down(code: str, nth: int, word: str) -> ResponseReturnValue:
    """Record that a worker found the `nth` posted copy missing (`down`) or intact (`hangs`)."""
    with publish() as at:
        notice = queries.notice(code)
        posted_copy = _get_posted_copy(notice, nth)
        if word == "hangs" and posted_copy.hints:
            require_unchanged(_serialise_pending_report_ids(posted_copy.report.id))
        actions.record_inspection(get_actor(), notice, posted_copy, word == "down", at)
    return redirect(url_for("notices.notice", code=code), 303)


@bp.post("/notices/<code>/postings/<int:nth>/confirm")
@allow("notice.confirm_posting")
def confirm_posting(code: str, nth: int) -> ResponseReturnValue:
    """Confirm the day of the `nth` posted copy, and of the other notices on its photo."""
    with publish() as at:
        report = _get_posted_copy(queries.notice(code), nth).report
        require_unchanged(_serialise_claim(report))
        proof_actions.confirm_postings(get_actor(), board_queries.list_provable_with(report), at)
    return redirect(url_for("notices.notice", code=code), 303)


@bp.post("/notices/<code>/absent")
@allow("notice.tell_down")
def tell_absent(code: str) -> ResponseReturnValue:
    with begin_write() as at:
        proof_actions.report_absence(get_actor(), queries.notice(code), at)
    flash(_("已通知社区工作者张贴。您的身份不会公开。"), "postings")
    return redirect(url_for("notices.notice", code=code), 303)


@bp.app_template_global()
def claim_shown(report: PostingReport) -> str:
    """Hash what a second person confirms, so that a photo or day changed meanwhile is noticed."""
    return hash_version(_serialise_claim(report))


def _serialise_claim(report: PostingReport) -> str:
    return f"{report.file_id} {report.happened_on} {report.board}"


@bp.app_template_global()
def hints_shown(report_id: int) -> str:
    """Hash the pending damage reports, so that the dismissal form can detect newer ones."""
    return hash_version(_serialise_pending_report_ids(report_id))


def _serialise_pending_report_ids(report_id: int) -> str:
    """Join the ids of a notice's pending damage reports. The string is hashed to detect changes."""
    return str([report.id for report in board_queries.list_pending_reports(report_id)])


def _get_posted_copy(notice: Notice, nth: int) -> PostedCopy:
    """Return the `nth` posted copy of a notice, counting from 1. Raises `Refused` if there is none."""
    copies = board_queries.list_posted_copies(notice.id)
    return require_found(copies[nth - 1] if 0 < nth <= len(copies) else None, rules.NOT_HANGING)


def _fill_choices(form: DamageReportForm, copies: Any) -> DamageReportForm:
    form.sheet.choices = [
        SelectChoice(str(nth), posted_copy.report.board)
        for nth, posted_copy in enumerate(copies, 1)
        if posted_copy.found is None
    ]
    form.what.choices = [SelectChoice(key, _(label)) for key, label in rules.WHAT.items()]
    if len(form.sheet.choices) == 1 and not form.sheet.data:
        form.sheet.data = form.sheet.choices[0].value
    return form


def _render_damage_form(notice: Notice, form: DamageReportForm, refused: Refused | None = None) -> str:
    return render_template(
        "disclosure/down.html",
        notice=notice,
        form=form,
        title=display.title(notice),
        works=may(get_actor(), "notice.look_down", notice.place_id, notice.path),
        extra=format_refusal_lines(refused),
    )
