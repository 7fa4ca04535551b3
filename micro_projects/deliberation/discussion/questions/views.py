"""Pages for answering and listing questions, and the question-only endpoint for API clients."""

from __future__ import annotations

from typing import Any

from flask import render_template, request, url_for
from flask.typing import ResponseReturnValue
from werkzeug.datastructures import MultiDict

from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.deliberation.discussion.blueprint import bp
from micro_projects.deliberation.discussion.comments import views as comment_views
from micro_projects.deliberation.discussion.comments.forms import (
    ASKING,
    AnswerForm,
    CommentOrQuestionForm,
    QuestionForm,
)
from micro_projects.deliberation.discussion.photos import queries as discussion_photo_queries
from micro_projects.deliberation.discussion.questions import actions, queries, rules
from micro_projects.kernel.batch import Slug
from micro_projects.kernel.refusal import require
from micro_projects.proposals.proposal import page_queries as proposal_page_queries
from micro_projects.proposals.proposal.endings import ENDED_STATES, HAS_ENDED
from micro_projects.web import paging
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.transactions import begin_write


@bp.post("/proposals/<code>/questions")
@allow("deliberation.ask")
def ask(code: str) -> ResponseReturnValue:
    """Post a question from ``to_role`` and ``question`` fields, by converting them to the combined comment form."""
    form = QuestionForm()
    form_data = {"stance": f"{ASKING}{form.to_role.data or '?'}", "text": form.question.data or ""}
    form_data |= {"resident": form.resident.data or "", "csrf_token": request.form.get("csrf_token", "")}
    return comment_views.handle_post_form(code, CommentOrQuestionForm(formdata=MultiDict(form_data)))


@bp.get("/questions/<token>/answer")
@allow("deliberation.answer")
def answer(token: str) -> ResponseReturnValue:
    return _render_answer_page(token, AnswerForm())


@bp.post("/questions/<token>/answer")
@allow("deliberation.answer")
def answer_post(token: str) -> ResponseReturnValue:
    form = AnswerForm()
    (question, proposal) = queries.question(token)
    return handle_form(
        form,
        lambda at: actions.answer(get_actor(), question, proposal, form.text.data, at),
        lambda refused: _render_answer_page(token, form, format_refusal_lines(refused)),
        url_for("proposals.proposal", code=proposal.code, _anchor=token),
        within=begin_write,
    )


def _render_answer_page(token: str, form: AnswerForm, extra: Any = ()) -> str:
    question, proposal = queries.question(token)
    require(actions.may_answer(get_actor(), question.to_role, proposal), rules.NOT_ASKED)
    require(not queries.is_hidden(question.id), rules.QUESTION_HIDDEN)
    require(proposal.state not in ENDED_STATES, HAS_ENDED)
    at = now()
    return render_template(
        "deliberation/discussion/answer.html",
        sheet=proposal_page_queries.load_proposal_page(proposal.code),
        proposal=proposal,
        question=question,
        form=form,
        days=rules.days_since(question.at, at),
        late=rules.days_late(question.answer_by, at),
        answered=queries.is_answered(question.id),
        extra=list(extra),
    )


@bp.get("/c/<place>/<cycle:year>/questions")
@allow("deliberation.read")
def questions(place: str, year: Slug) -> str:
    """Show a cycle's unanswered questions, or all of them with ``?show=all``."""
    actor = get_actor_or_none()
    cycle = cycle_queries.cycle(place, year)
    everything = request.args.get("show") == "all"
    viewer = actor.person_id if actor else None
    rows = queries.of_cycle(cycle.id, paging.after_id(), paging.SIZE + 1, viewer, unanswered=not everything)
    return render_template(
        "deliberation/discussion/questions.html",
        place=place_queries.place(place),
        cycle=cycle,
        page=paging.page(rows, lambda row: row.question.id),
        everything=everything,
        viewer=viewer,
        roles=rules.ROLES_ASKED,
        photos=discussion_photo_queries.load_photos([], [row.question.id for row in rows]),
        days=cycle.pack.answer_days,
        at=now(),
    )
