"""Pages for staff who run a forum: the draw, check-in, recording points, concluding and feedback."""

from __future__ import annotations

from typing import Any

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.deliberation.forums import (
    actions,
    draw_actions,
    feedback_actions,
    late_actions,
    participation_actions,
    queries,
    refusals,
    rules,
)
from micro_projects.deliberation.forums.blueprint import bp
from micro_projects.deliberation.forums.forms import AnnounceDrawForm, Note, Reason
from micro_projects.deliberation.forums.models import Forum, ForumParticipant
from micro_projects.kernel.refusal import require, require_found
from micro_projects.kernel.text import clean_paragraphs
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, now
from micro_projects.web.converters import parse_integer
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import moment
from micro_projects.web.pdf import documents
from micro_projects.web.pdf.documents import Document
from micro_projects.web.preview import publish
from micro_projects.web.transactions import begin_create, begin_write


@bp.get("/forums/<code>/run")
@allow("forum.open")
def run(code: str) -> ResponseReturnValue:
    return _render_staff_page(code)


def _render_staff_page(code: str, extra: list[str] | None = None, **forms: Any) -> str:
    details = queries.page(code)
    require(may(get_actor(), "forum.open", details.place.id, details.place.path), NOT_ALLOWED)
    rows = queries.numbered(details.forum.id)
    context = {"number": AnnounceDrawForm(None), "note": Note(None), "cancelling": Reason(None), **forms}
    return render_template(
        "deliberation/forums/run.html",
        forum=details.forum,
        place=details.place,
        lot=details.lot,
        rows=[participant for participant in rows if participant.row.state != "out"],
        points=queries.points(details.forum.id),
        ready=rules.may_open(now(), details.forum.starts_at)
        and (details.forum.chosen != "lot" or details.forum.drawn_at is not None),
        at_counter=get_actor().holds(frozenset({"worker"}), details.place.path),
        before=now() < details.forum.starts_at,
        is_recordable=late_actions.may_be_recorded(details.forum, now()),
        words=rules,
        extra=extra,
        **context,
    )


def _redirect_to_staff_page(code: str) -> ResponseReturnValue:
    return redirect(url_for("forums.run", code=code), 303)


@bp.post("/forums/<code>/draw")
@allow("forum.prepare_draw")
def prepare_draw(code: str) -> ResponseReturnValue:
    """Set up a forum's random draw, publishing its strata, quotas and the source of the public number."""
    form = AnnounceDrawForm()
    snapshot = draw_actions.snapshot_roll(queries.forum(code))
    return handle_form(
        form,
        lambda at: draw_actions.prepare(
            get_actor(), queries.forum(code), form.source.data, form.when(), at, snapshot
        ),
        lambda refused: _render_staff_page(code, format_refusal_lines(refused), number=form),
        lambda draw: url_for("notices.lot", code=draw.code),
    )


@bp.post("/forums/<code>/open")
@allow("forum.open")
def open_forum(code: str) -> ResponseReturnValue:
    with begin_write() as at:
        actions.open_forum(get_actor(), queries.forum(code), at)
    return _redirect_to_staff_page(code)


@bp.post("/forums/<code>/participants/<int:number>/confirm")
@allow("forum.confirm")
def confirm(code: str, number: int) -> ResponseReturnValue:
    """Accept or reject the sign-up of a resident who says they are directly affected."""
    with begin_write() as at:
        forum, row = _get_forum_and_participant(code, number)
        participation_actions.confirm(get_actor(), forum, row, request.form.get("choice", ""), at)
    return _redirect_to_staff_page(code)


@bp.post("/forums/<code>/participants/<int:number>/here")
@allow("forum.check_in")
def check_in(code: str, number: int) -> ResponseReturnValue:
    with begin_write() as at:
        forum, row = _get_forum_and_participant(code, number)
        participation_actions.check_in(get_actor(), forum, row, at)
    return _redirect_to_staff_page(code)


def _get_forum_and_participant(code: str, number: int) -> tuple[Forum, ForumParticipant]:
    forum = queries.forum(code)
    return forum, require_found(queries.participant(forum.id, number), refusals.NOT_TAKING_PART)


@bp.post("/forums/<code>/points")
@allow("forum.note")
def note(code: str) -> ResponseReturnValue:
    form = Note()
    return handle_form(
        form,
        lambda at: feedback_actions.record_point(
            get_actor(), queries.forum(code), form.text.data, form.voice.data, form.name.data or "", at
        ),
        lambda refused: _render_staff_page(code, format_refusal_lines(refused), note=form),
        lambda _: _redirect_to_staff_page(code),
        within=begin_create,
    )


@bp.post("/forums/<code>/hold")
@allow("forum.hold")
def hold(code: str) -> ResponseReturnValue:
    """Conclude a forum and publish the points raised."""
    with publish() as at:
        actions.hold(get_actor(), queries.forum(code), at)
    return redirect(url_for("forums.forum", code=code), 303)


@bp.post("/forums/<code>/cancel")
@allow("forum.cancel")
def cancel(code: str) -> ResponseReturnValue:
    form = Reason()
    return handle_form(
        form,
        lambda at: actions.cancel(get_actor(), queries.forum(code), form.reason.data, at),
        lambda refused: _render_staff_page(code, format_refusal_lines(refused), cancelling=form),
        url_for("forums.forum", code=code),
        within=publish,
    )


@bp.get("/forums/<code>/feedback")
@allow("forum.feedback")
def feedback(code: str) -> ResponseReturnValue:
    return _render_feedback_page(code)


def _render_feedback_page(code: str, extra: list[str] | None = None) -> str:
    details = queries.page(code)
    forum = details.forum
    require(get_actor().holds(frozenset({forum.responsible}), forum.path), NOT_ALLOWED)
    return render_template(
        "deliberation/forums/feedback.html",
        forum=forum,
        place=details.place,
        points=queries.points(forum.id),
        typed=request.form,
        words=rules,
        extra=extra,
    )


@bp.post("/forums/<code>/feedback")
@allow("forum.feedback")
def feedback_post(code: str) -> ResponseReturnValue:
    submitted = request.form
    numbers = [
        parse_integer(field_name.removeprefix("why-"))
        for field_name in submitted
        if field_name.startswith("why-")
    ]
    answers = {
        number: (submitted.get(f"outcome-{number}", ""), clean_paragraphs(submitted.get(f"why-{number}", "")))
        for number in numbers
        if number is not None
    }
    return handle_form(
        None,
        lambda at: feedback_actions.feedback(get_actor(), queries.forum(code), answers, at),
        lambda refused: _render_feedback_page(code, format_refusal_lines(refused)),
        url_for("forums.forum", code=code),
        within=publish,
    )


@bp.get("/forums/<code>/sign-in-sheet.pdf")
@allow("forum.check_in")
def sign_in_sheet(code: str) -> ResponseReturnValue:
    details = queries.page(code)
    require(may(get_actor(), "forum.check_in", details.place.id, details.place.path), NOT_ALLOWED)
    return documents.send_pdf(lambda: _build_sign_in_sheet(code), f"{code}-sign-in")


def _build_sign_in_sheet(code: str) -> Document:
    details = queries.page(code)
    forum = details.forum
    rows = [
        [participant.number, participant.shown, _(rules.PARTICIPANT_STATES[participant.row.state]), ""]
        for participant in queries.numbered(forum.id)
        if participant.row.state != "out"
    ]
    columns = [(_("序号"), "text"), (_("姓名"), "text"), (_("报名情况"), "text"), (_("签名"), "blank")]
    pieces = [
        documents.lead(forum.topic),
        documents.facts(
            [(_("编号"), forum.code), (_("时间"), moment(forum.starts_at)), (_("地点"), forum.venue)]
        ),
        documents.table("", columns, rows, by_hand=True),
        documents.prose(_("请本人签名。名单仅供现场核对，不予公开。")),
    ]
    title = _("%(form)s签到表", form=_(rules.FORMS[forum.form]))
    return Document(title, details.place.name, code, forum.called_at, pieces)
