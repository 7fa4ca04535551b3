"""Asking for the floor and giving it, on the pages of `live.views`."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime
from typing import Any

from flask import request

from micro_projects.deliberation.council.blueprint import bp
from micro_projects.deliberation.council.live.views import again, back, chosen, ticked_or_me
from micro_projects.deliberation.council.sessions import queries
from micro_projects.deliberation.council.sessions.forms import OutOfTurn, Ruling, Said
from micro_projects.deliberation.council.speaking import actions as speaking_actions
from micro_projects.deliberation.council.speaking import queries as speaking_queries
from micro_projects.deliberation.council.speaking import rules as speaking_rules
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor
from micro_projects.web.form_handling import handle_form
from micro_projects.web.forms import Form
from micro_projects.web.transactions import begin_write


@bp.post("/sessions/<code>/speeches")
@allow("speech.ask")
def ask_to_speak(code: str) -> Any:
    """I want to speak; the chair may record a raised hand."""
    session = queries.session(code)
    people, own = ticked_or_me(session)
    kind = chosen("kind", speaking_rules.KINDS)
    with begin_write() as at:
        for person in people:
            speaking_actions.ask(get_actor(), session, person, kind, at)
    return back(code, own)


@bp.post("/sessions/<code>/speeches/<int:number>/give")
@allow("speech.give")
def give_word(code: str, number: int) -> Any:
    """The word to the first in order, or to another with a reason."""
    session, form = queries.session(code), OutOfTurn()
    speech = speaking_queries.speech(session.id, number)
    return _by_chair(
        code, form, lambda at: speaking_actions.give(get_actor(), session, speech, form.reason.data or "", at)
    )


@bp.post("/sessions/<code>/speeches/<int:number>/end")
@allow("speech.end")
def end_speech(code: str, number: int) -> Any:
    """Finished."""
    session = queries.session(code)
    speech = speaking_queries.speech(session.id, number)
    with begin_write() as at:
        speaking_actions.end(get_actor(), session, speech, at)
    return back(code, _own(speech.person_id))


@bp.post("/sessions/<code>/speeches/<int:number>/said")
@allow("speech.write_down")
def write_down(code: str, number: int) -> Any:
    """What was said, for the minutes."""
    session, form = queries.session(code), Said()
    speech = speaking_queries.speech(session.id, number)
    return _by_chair(
        code,
        form,
        lambda at: speaking_actions.write_down(get_actor(), session, speech, form.said.data or "", at),
    )


@bp.post("/sessions/<code>/speeches/<int:number>/rule")
@allow("speech.rule")
def rule_on_point(code: str, number: int) -> Any:
    """The chair rules on a point of order."""
    session, form = queries.session(code), Ruling()
    speech = speaking_queries.speech(session.id, number)
    said = (request.form.get("ruling", ""), form.reason.data or "")
    return _by_chair(code, form, lambda at: speaking_actions.rule_on(get_actor(), session, speech, *said, at))


@bp.post("/sessions/<code>/speeches/<int:number>/withdraw")
@allow("speech.withdraw")
def withdraw_speech(code: str, number: int) -> Any:
    """No more."""
    session = queries.session(code)
    speech = speaking_queries.speech(session.id, number)
    with begin_write() as at:
        speaking_actions.withdraw(get_actor(), session, speech, at)
    return back(code, _own(speech.person_id))


def _own(person_id: int) -> bool:
    """Whether to go back to one's own seat: it is one's own speech, pressed there."""
    return person_id == get_actor().id and request.form.get("from") != "chair"


def _by_chair(code: str, form: Form, do: Callable[[datetime], object]) -> Any:
    return handle_form(form, do, again(code, False, form), lambda _: back(code, False), within=begin_write)
