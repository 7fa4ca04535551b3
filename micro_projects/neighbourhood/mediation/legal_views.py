"""Questions to the community's legal counsel."""

from __future__ import annotations

from datetime import datetime

from flask import url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.people import queries as people_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.kernel.refusal import Refused
from micro_projects.neighbourhood.blueprint import bp
from micro_projects.neighbourhood.mediation import forms, queries, sealing
from micro_projects.neighbourhood.mediation.views import secret_page
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.transactions import begin_create
lazy from micro_projects.neighbourhood.mediation import legal_actions


@bp.get("/c/<place>/legal/new")
@allow("legal.ask")
def ask_counsel(place: str) -> ResponseReturnValue:
    community = place_queries.community(place)
    return _render_question_form(community, _build_question_form(community))


def _build_question_form(place: Place) -> forms.Question:
    return forms.Question(holders=queries.list_office_holders(place, ("counsel",), now()))


def _render_question_form(
    place: Place, form: forms.Question, refused: Refused | None = None
) -> ResponseReturnValue:
    counsel = queries.counsel_for(get_actor().id, place, now())
    return secret_page(
        "ask.html", place=place, form=form, counsel=counsel, extra=format_refusal_lines(refused)
    )


@bp.post("/c/<place>/legal/new")
@allow("legal.ask")
def ask_counsel_post(place: str) -> ResponseReturnValue:
    community = place_queries.community(place)
    form = _build_question_form(community)
    return handle_form(
        form,
        lambda at: legal_actions.ask(
            get_actor(), community, form.text.data, at, excluded=form.read_excluded()
        ),
        lambda refused: _render_question_form(community, form, refused),
        lambda question: url_for("neighbourhood.legal_question", token=question.token),
        within=begin_create,
    )


@bp.get("/legal/<token>")
@allow("mediation.read")
def legal_question(token: str) -> ResponseReturnValue:
    return _render_question_page(token, forms.Answer())


def _render_question_page(
    token: str, form: forms.Answer, refused: Refused | None = None
) -> ResponseReturnValue:
    row, place = queries.question(get_actor(), token)
    question = sealing.opened(row.key, row.question)
    answer = sealing.opened(row.key, row.answer)
    is_asker = row.who == sealing.hash_person_id(get_actor().id)
    thread = [
        message | {"at": datetime.fromisoformat(message["at"])} for message in question.get("thread", ())
    ]
    if answer:
        form.text.label.text = _("回复法律顾问或继续提问") if is_asker else _("补充答复")
    return secret_page(
        "question.html",
        question=row,
        place=place,
        question_text=question["text"],
        answer_text=answer.get("text", ""),
        counsel=bool(answer)
        or queries.counsel_for(question["by"], place, now(), question.get("excluded", ())),
        names=people_queries.names([message["by"] for message in (question, *thread, answer) if message]),
        author_ids=(question["by"], answer.get("by")),
        thread=thread,
        form=form if answer or not is_asker else None,
        extra=format_refusal_lines(refused),
    )


@bp.post("/legal/<token>")
@allow("legal.answer")
def answer_question(token: str) -> ResponseReturnValue:
    form = forms.Answer()

    def save_answer(at: datetime) -> None:
        row, place = queries.question(get_actor(), token)
        legal_actions.answer(get_actor(), row, place, form.text.data, at)

    return handle_form(
        form,
        save_answer,
        lambda refused: _render_question_page(token, form, refused),
        url_for("neighbourhood.private"),
    )


@bp.post("/legal/<token>/follow-up")
@allow("mediation.speak")
def follow_up_question(token: str) -> ResponseReturnValue:
    form = forms.Answer()
    return handle_form(
        form,
        lambda at: legal_actions.follow_up(
            get_actor(), *queries.question(get_actor(), token), form.text.data, at
        ),
        lambda refused: _render_question_page(token, form, refused),
        url_for("neighbourhood.legal_question", token=token),
    )
