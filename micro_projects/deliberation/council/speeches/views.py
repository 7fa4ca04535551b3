"""Form handlers for the speaking order, posted from the chair and seat pages in `live.views`."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime

from flask import request
from flask.typing import ResponseReturnValue

from micro_projects.deliberation.council.blueprint import bp
from micro_projects.deliberation.council.live.views import (
    build_error_renderer,
    read_choice,
    redirect_to_session,
    ticked_or_me,
)
from micro_projects.deliberation.council.sessions import queries
from micro_projects.deliberation.council.sessions.forms import OutOfTurn, Ruling, SpeechSummaryForm
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor
from micro_projects.web.form_handling import handle_form
from micro_projects.web.forms import Form
from micro_projects.web.optimistic_lock import guard_edit
from micro_projects.web.transactions import begin_write
lazy from micro_projects.deliberation.council.speeches import actions, rules
lazy from micro_projects.deliberation.council.speeches import queries as speech_queries


@bp.post("/sessions/<code>/speeches")
@allow("speech.ask")
def ask_to_speak(code: str) -> ResponseReturnValue:
    session = queries.session(code)
    people, for_self = ticked_or_me(session)
    kind = read_choice("kind", rules.KINDS)
    with begin_write() as at:
        for person in people:
            actions.ask(get_actor(), session, person, kind, at)
    return redirect_to_session(code, for_self)


@bp.post("/sessions/<code>/speeches/<int:number>/give")
@allow("speech.give")
def give_word(code: str, number: int) -> ResponseReturnValue:
    """Give the floor to a waiting member, with a reason if they are not next in order."""
    session = queries.session(code)
    form = OutOfTurn()
    speech = speech_queries.speech(session.id, number)
    return _handle_chair_form(
        code, form, lambda at: actions.give(get_actor(), session, speech, form.reason.data or "", at)
    )


@bp.post("/sessions/<code>/speeches/<int:number>/end")
@allow("speech.end")
def end_speech(code: str, number: int) -> ResponseReturnValue:
    session = queries.session(code)
    speech = speech_queries.speech(session.id, number)
    with begin_write() as at:
        actions.end(get_actor(), session, speech, at)
    return redirect_to_session(code, _is_own_speech(speech.person_id))


@bp.post("/sessions/<code>/speeches/<int:number>/said")
@allow("speech.write_down")
def write_down(code: str, number: int) -> ResponseReturnValue:
    session = queries.session(code)
    form = SpeechSummaryForm()
    speech = speech_queries.speech(session.id, number)

    @guard_edit(form, lambda: {"said": speech.said})
    def save_summary(at: datetime) -> None:
        actions.write_down(get_actor(), session, speech, form.said.data or "", at)

    return _handle_chair_form(code, form, save_summary)


@bp.post("/sessions/<code>/speeches/<int:number>/rule")
@allow("speech.rule")
def rule_on_point(code: str, number: int) -> ResponseReturnValue:
    session = queries.session(code)
    form = Ruling()
    speech = speech_queries.speech(session.id, number)
    ruling_and_reason = (request.form.get("ruling", ""), form.reason.data or "")
    return _handle_chair_form(
        code, form, lambda at: actions.rule_on(get_actor(), session, speech, *ruling_and_reason, at)
    )


@bp.post("/sessions/<code>/speeches/<int:number>/withdraw")
@allow("speech.withdraw")
def withdraw_speech(code: str, number: int) -> ResponseReturnValue:
    session = queries.session(code)
    speech = speech_queries.speech(session.id, number)
    with begin_write() as at:
        actions.withdraw(get_actor(), session, speech, at)
    return redirect_to_session(code, _is_own_speech(speech.person_id))


def _is_own_speech(person_id: int) -> bool:
    """Return whether to redirect to the seat page: the speech is the user's own and the form was not the chair's."""
    return person_id == get_actor().id and request.form.get("from") != "chair"


def _handle_chair_form(code: str, form: Form, action: Callable[[datetime], object]) -> ResponseReturnValue:
    return handle_form(
        form,
        action,
        build_error_renderer(code, False, form),
        lambda _: redirect_to_session(code, False),
        within=begin_write,
    )
