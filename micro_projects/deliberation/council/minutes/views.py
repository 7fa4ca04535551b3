"""Pages for reading, correcting and signing minutes, and for drawing their signers."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.deliberation.council import refusals
from micro_projects.deliberation.council.blueprint import bp
from micro_projects.deliberation.council.disputes.queries import list_marks
from micro_projects.deliberation.council.minutes import actions, rotation, rules
from micro_projects.deliberation.council.seats import member_queries
from micro_projects.deliberation.council.sessions import outcomes, queries, stored_messages
from micro_projects.deliberation.council.sessions.forms import (
    AnnounceDrawForm,
    DecideSuggestion,
    DrawNumberForm,
    Suggest,
)
from micro_projects.deliberation.council.sessions.quotations import correct_quotations
from micro_projects.disclosure.departures.queries import list_departures
from micro_projects.disclosure.masks.queries import may_be_erased
from micro_projects.kernel.refusal import require
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import ZONE
from micro_projects.web.forms import format_errors
from micro_projects.web.optimistic_lock import record_version, require_unchanged
from micro_projects.web.preview import publish
from micro_projects.web.transactions import begin_create
lazy from micro_projects.deliberation.council.minutes import current_text, progress
lazy from micro_projects.deliberation.council.minutes.attendance import describe_attendance

bp.add_app_template_filter(correct_quotations, "corrected")
bp.add_app_template_filter(rules.shorten_hash, "check_code")


@bp.get("/sessions/<code>/minutes")
@allow("session.read")
def minutes(code: str) -> ResponseReturnValue:
    return _render_minutes_page(code)


@bp.get("/c/<place>/council/signers")
@allow("council.read")
def show_rotation(place: str) -> ResponseReturnValue:
    community = place_queries.community(place)
    cycle = cycle_queries.current(community.id)
    members = queries.members(community.id, now().astimezone(ZONE).date())
    return render_template(
        "deliberation/council/signer_rotation.html",
        place=community,
        rotates=cycle is not None and cycle.pack.streamlined,
        members=rotation.sort_by_turn(community.id, members),
    )


def _render_minutes_page(code: str, extra: list[str] | None = None, **forms: Any) -> str:
    session, place = queries.session_and_place(code)
    minutes_row = actions.minutes_of(session)
    actor = get_actor_or_none()
    lines = member_queries.signers(session, minutes_row.round)
    corrections = queries.suggestions(session.id)
    text_hash = actions.hash_minutes(minutes_row, corrections)
    record_version(_count_accepted(corrections))
    drafted = session.state == "minutes_drafted"
    if lines and not drafted and may_be_erased(minutes_row.paragraphs, place.id):
        text_hash = lines[0].text_hash or text_hash  # what was signed can no longer be hashed
    drafts = actions.drafts_of(minutes_row)
    suggestions = [correction.row for correction in corrections]
    current = [
        rules.paragraph_text_at(
            draft, [suggestion for suggestion in suggestions if suggestion.paragraph == number]
        )
        for number, draft in enumerate(drafts, 1)
    ]
    draw = queries.find_draw(minutes_row.lot_id) if drafted else None
    version = current_text.read_minutes(minutes_row)
    decisions = outcomes.load_outcomes([session.id])[session.id]
    context = {
        "name_lot": AnnounceDrawForm(),
        "number": DrawNumberForm(),
        "suggest": Suggest(),
        "decide": DecideSuggestion(),
        **forms,
    }
    return render_template(
        "deliberation/council/minutes.html",
        session=session,
        place=place,
        minutes=minutes_row,
        paragraphs=[paragraph.shown for paragraph in version],
        decisions=decisions,
        headline=outcomes.summarise_outcomes(decisions),
        attendance=describe_attendance(version, suggestions),
        corrections=corrections,
        tracked=rules.diff_corrections(drafts, suggestions),
        current=current,
        editing=_read_edited_paragraph(len(drafts), context["suggest"]),
        signers=lines,
        signing=progress.build_progress(lines, text_hash, decisions) if drafted else None,
        text_hash=text_hash,
        scan_hash=rules.find_scan_hash(paragraph.sentences for paragraph in version),
        status_sentence=stored_messages.format_minutes_status(minutes_row, drafted),
        late=stored_messages.is_late(minutes_row, drafted),
        draw=draw,
        drafted=drafted,
        must_sign=any(
            signer.person_id == actor.person_id and signer.text_hash != text_hash for signer in lines
        )
        if actor and may(actor, "minutes.sign", place.id, place.path)
        else False,
        moderates=may(actor, "minutes.name_lot", place.id, place.path),
        may_enter_number=may(actor, "minutes.enter_number", place.id, place.path),
        disputes=list_marks(session),
        departures=list_departures(session.ref) if session.has_departures else (),
        reads_record=may(actor, "session.read_record", place.id, place.path),
        may_suggest=bool(actor and drafted and actions.may_suggest(actor, session)),
        number_ready=bool(draw and draw.number_due_at <= now()),
        extra=extra,
        **context,
    )


def _count_accepted(corrections: list[queries.Correction]) -> int:
    """Count the accepted corrections to the minutes.

    The count serves as the signed text's version, since nothing else changes it.
    """
    return sum(correction.row.state == "accepted" for correction in corrections)


def _read_edited_paragraph(paragraphs: int, form: Suggest) -> int:
    """Return the paragraph number from the form or the query string; 0 if none or out of range."""
    raw = request.args.get("paragraph", "")
    number = form.paragraph.data or (int(raw) if raw.isascii() and raw.isdigit() and len(raw) < 4 else 0)
    return number if 1 <= number <= paragraphs else 0


def _redirect_to_minutes(code: str) -> ResponseReturnValue:
    return redirect(url_for("council.minutes", code=code), 303)


@bp.post("/sessions/<code>/lot")
@allow("minutes.name_lot")
def name_lot(code: str) -> ResponseReturnValue:
    """Announce the source and time of the public number that will seed the random draw of the minutes' signers."""
    session = queries.session(code)
    form = AnnounceDrawForm()
    return handle_form(
        form,
        lambda at: actions.announce_signer_draw(
            get_actor(), session, form.source.data or "", form.when(), at
        ),
        lambda refused: _render_minutes_page(code, format_refusal_lines(refused), name_lot=form),
        lambda _: _redirect_to_minutes(code),
    )


@bp.post("/sessions/<code>/lot-number")
@allow("minutes.enter_number")
def enter_number(code: str) -> ResponseReturnValue:
    """Enter the public seed for drawing the signers; a second person's matching entry runs the draw."""
    session = queries.session(code)
    form = DrawNumberForm()
    return handle_form(
        form,
        lambda at: actions.enter_number(get_actor(), session, form.number.data, at),
        lambda refused: _render_minutes_page(code, format_refusal_lines(refused), number=form),
        lambda _: _redirect_to_minutes(code),
    )


@bp.post("/sessions/<code>/suggestions")
@allow("minutes.suggest")
def suggest(code: str) -> ResponseReturnValue:
    session = queries.session(code)
    form = Suggest()
    return handle_form(
        form,
        lambda at: actions.suggest(get_actor(), session, form.paragraph.data, form.text.data, at),
        lambda refused: _render_minutes_page(code, format_refusal_lines(refused), suggest=form),
        lambda _: _redirect_to_minutes(code),
        within=begin_create,
    )


@bp.post("/sessions/<code>/suggestions/<int:number>")
@allow("minutes.decide_suggestion")
def decide_suggestion(code: str, number: int) -> ResponseReturnValue:
    session = queries.session(code)
    form = DecideSuggestion()
    choice = request.form.get("choice", "")
    require(choice in ("accept", "reject"), refusals.WRONG_CHOICE)
    return handle_form(
        form,
        lambda at: actions.decide_suggestion(
            get_actor(), session, number, choice == "accept", form.note.data or "", at
        ),
        lambda refused: _render_minutes_page(
            code, format_refusal_lines(refused) or format_errors(form), decide=form
        ),
        lambda _: _redirect_to_minutes(code),
    )


@bp.post("/sessions/<code>/sign")
@allow("minutes.sign")
def sign(code: str) -> ResponseReturnValue:
    session = queries.session(code)

    def sign_minutes(at: datetime) -> None:
        """Sign the minutes, unless the accepted corrections changed after the page was loaded."""
        require_unchanged(_count_accepted(queries.suggestions(session.id)))
        actions.sign(get_actor(), session, at)

    return handle_form(
        None,
        sign_minutes,
        lambda refused: _render_minutes_page(code, format_refusal_lines(refused)),
        lambda _: _redirect_to_minutes(code),
        within=publish,
    )
