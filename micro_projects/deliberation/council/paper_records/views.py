"""Pages for entering and checking the record of a session held on paper."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import replace
from datetime import datetime

from flask import render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.files.actions import attach_file
from micro_projects.community.files.models import File
from micro_projects.community.files.rules import READERS, WIDTHS
from micro_projects.community.people.office_queries import load_reset_waits
from micro_projects.deliberation.council.blueprint import bp
from micro_projects.deliberation.council.convening.obstacles import DELAYS, find_item_obstacles
from micro_projects.deliberation.council.convening.pages import session_page
from micro_projects.deliberation.council.convening.upcoming_motions import NOT_READY
from micro_projects.deliberation.council.minutes.sentence_templates import ENDED
from micro_projects.deliberation.council.paper_records import queries, rules
from micro_projects.deliberation.council.paper_records.forms import MOTIONS, RecordForm, ReturnForm
from micro_projects.deliberation.council.paper_records.models import PaperRecord
from micro_projects.deliberation.council.paper_records.timing_queries import load_readiness
from micro_projects.deliberation.council.recusals.queries import challenges_in
from micro_projects.deliberation.council.refusals import NOT_DUE_ANY_MORE
from micro_projects.deliberation.council.sessions import queries as session_queries
from micro_projects.deliberation.council.sessions import stored_messages
from micro_projects.deliberation.council.sessions.forms import Reason
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.deliberation.council.sessions.outcomes import load_endings
from micro_projects.deliberation.council.sessions.rules import CHANNELS, MOTION_STATES
from micro_projects.deliberation.council.sessions.state import load_session_state
from micro_projects.disclosure.departures.queries import list_departures
from micro_projects.disclosure.departures.rules import is_as_announced
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web import context
from micro_projects.web.access import allow, permit
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import ZONE
from micro_projects.web.forms import format_errors
from micro_projects.web.i18n.locale import force_chinese
from micro_projects.web.i18n.messages import translate_message
from micro_projects.web.optimistic_lock import (
    CHANGED,
    Values,
    guard_edit,
    record_values,
    record_version,
    require_unchanged,
)
from micro_projects.web.preview import publish
lazy from micro_projects.deliberation.council.minutes.current_text import show_paragraphs
lazy from micro_projects.deliberation.council.paper_notices.confirming import describe_short_notice
lazy from micro_projects.deliberation.council.paper_records import actions, late_entry
lazy from micro_projects.deliberation.council.paper_records.departures import needs_box_statement


@bp.route("/sessions/<code>/paper", methods=["GET", "POST"])
@allow("session.enter_record")
def enter_record(code: str) -> ResponseReturnValue:
    session, place = session_queries.session_and_place(code)
    permit(get_actor(), "session.enter_record", place.id, place.path)
    session_state = load_session_state(session)
    may_resume = late_entry.has_lapsed(session) and late_entry.is_in_grace(session, context.now())
    agenda = load_readiness(session_state.items, "put_off" if may_resume else "waiting")
    obstacles = find_item_obstacles(session, session_state.items, context.now(), agenda=agenda)
    blocked = [number for number, reason in obstacles.items() if reason not in DELAYS]
    form = RecordForm(session_state, challenges_in(session.id), queries.find_record(session.id), blocked)

    @guard_edit(form, lambda: _read_entry(queries.find_record(session.id)))
    def save(now: datetime) -> None:
        started_at, ended_at = (field.data.replace(tzinfo=ZONE) for field in (form.started_at, form.ended_at))
        scan_id = _attach_scan(form, session, now)
        actions.enter_record(
            get_actor(), session, started_at, ended_at, form.build_proceedings(), scan_id, now
        )

    def render(refused: Refused | None) -> str:
        record_values(_read_entry(form.earlier))
        errors = _format_refusals(refused, obstacles)
        for vote in form.votes:
            errors += [
                stored_messages.format_item_error(vote.item.number, line) for line in format_errors(vote)
            ]
        started_at = form.started_at.data.replace(tzinfo=ZONE) if form.started_at.data else session.starts_at
        return render_template(
            "deliberation/council/paper/enter.html",
            session=session,
            place=place,
            session_state=session_state,
            form=form,
            extra=errors,
            is_outdated=refused is not None and refused.refusal is CHANGED,
            obstacles=obstacles,
            delays=DELAYS,
            is_moved=not is_as_announced(session.starts_at, started_at, ZONE),
            asks_about_box=needs_box_statement(agenda.values(), started_at),
            recordable=may_resume or session.state in rules.RECORDABLE,
            is_late=may_resume or bool(form.earlier and form.earlier.proceedings.late_reason),
            format_message=stored_messages.format_stored_message,
        )

    return handle_form(form, save, render, url_for("council.review_record", code=code))


def _format_refusals(refused: Refused | None, obstacles: Mapping[int, str]) -> list[str]:
    """Return one error line for each refused item, with the particular reason if it could not be voted on."""
    if not isinstance(refused, rules.ItemsRefused):
        return stored_messages.format_item_refusal(refused)
    lines = []
    for refused_item in refused.refusals:
        reason = obstacles.get(refused_item.facts["agenda_item"])
        if refused_item.refusal in (NOT_DUE_ANY_MORE, NOT_READY, rules.VOTED_TOO_EARLY):
            why = reason or refused_item.refusal.why
            refused_item.refusal = replace(refused_item.refusal, why=why, next=rules.CHOOSE_NO_VOTE)
        lines += stored_messages.format_item_refusal(refused_item)
    return lines


def _attach_scan(form: RecordForm, session: CouncilSession, now: datetime) -> int:
    """Store the uploaded scan privately, because it bears signatures, and return its id or the earlier scan's."""
    if form.scan.prepared is None:
        assert form.earlier is not None
        return form.earlier.scan_id
    with force_chinese():
        title = _("会议%(code)s的纸面记录", code=session.code)
    owner = session.ref, session.place_id, session.path
    return attach_file(get_actor(), form.scan.prepared, *owner, title, now, public=False).id


@bp.get("/sessions/<code>/paper/review")
@allow("session.read_record")
def review_record(code: str) -> str:
    return _render_review(code, ReturnForm())


def _render_review(code: str, form: ReturnForm, refused: Refused | None = None) -> str:
    """Render the record, with the buttons to confirm or return it for an attendee who may."""
    session, place = session_queries.session_and_place(code)
    permit(get_actor(), "session.read_record", place.id, place.path)
    record = queries.find_record(session.id)
    record_version(record.id if record else 0)
    session_state = load_session_state(session)
    minutes = session_queries.minutes(session.id) if session.subject.is_corrected else None
    short_notice = describe_short_notice(session, record.started_at) if record else None
    return render_template(
        "deliberation/council/paper/review.html",
        corrected_minutes=show_paragraphs(minutes) if minutes else [],
        session=session,
        place=place,
        session_state=session_state,
        endings={key: ENDED[state] for key, state in load_endings(session_state.items).items()},
        record=record,
        departures=list_departures(session.ref) if session.has_departures else (),
        notice_scan=db.session.get(File, session.notice_scan_id) if session.notice_scan_id else None,
        short_notice=translate_message(short_notice) if short_notice else "",
        results=json.loads(record.results_json) if record else None,
        recordable=session.state in rules.RECORDABLE,
        may_review=record is not None and record.may_be_reviewed_by(get_actor().id),
        reset_until=load_reset_waits([get_actor().id], context.now()).get(get_actor().id) if record else None,
        chairs=session_queries.chairs(get_actor(), session),
        form=form,
        extra=stored_messages.format_item_refusal(refused),
        format_message=stored_messages.format_stored_message,
        channels=CHANNELS,
        opens_scan=get_actor().holds(READERS | {"council_member"}, place.path),
        photo_width=max(WIDTHS),
        motion_labels=MOTIONS,
        outcomes=MOTION_STATES,
        money_of=Money,
    )


def _read_entry(record: PaperRecord | None) -> Values:
    """Return what tells one entry of a paper record from the next."""
    return {"record": record.id if record else None}


def _require_same_record(session: CouncilSession) -> None:
    """Raise `Refused` if the record was corrected after the page was loaded."""
    record = queries.find_record(session.id)
    require_unchanged(record.id if record else 0)


@bp.post("/sessions/<code>/paper/confirm")
@allow("session.review_record")
def confirm_record(code: str) -> ResponseReturnValue:
    """Confirm the paper record, after a preview of the minutes and notices that this publishes."""
    session = session_queries.session(code)

    def confirm(now: datetime) -> None:
        _require_same_record(session)
        actions.confirm_record(get_actor(), session, now)

    return handle_form(
        None,
        confirm,
        lambda refused: _render_review(code, ReturnForm(None), refused),
        url_for("council.session", code=code),
        within=publish,
    )


@bp.post("/sessions/<code>/paper/return")
@allow("session.review_record")
def return_record(code: str) -> ResponseReturnValue:
    session = session_queries.session(code)
    form = ReturnForm()

    def send_back(now: datetime) -> None:
        _require_same_record(session)
        actions.return_record(get_actor(), session, form.reason.data, now)

    return handle_form(
        form,
        send_back,
        lambda refused: _render_review(code, form, refused),
        url_for("council.review_record", code=code),
    )


@bp.post("/sessions/<code>/not-held")
@allow("session.enter_record")
def report_not_held(code: str) -> ResponseReturnValue:
    session = session_queries.session(code)
    form = Reason()
    return handle_form(
        form,
        lambda now: actions.report_not_held(get_actor(), session, form.reason.data, now),
        lambda refused: session_page(code, cancel=form, extra=format_refusal_lines(refused)),
        url_for("council.session", code=code),
        within=publish,
    )
