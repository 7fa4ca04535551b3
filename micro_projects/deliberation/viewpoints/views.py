"""Pages for listing, opening and viewing viewpoint surveys. Answering is in `answer_views`."""

from __future__ import annotations

from datetime import datetime, time, timedelta
from typing import Any

from flask import render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.places import queries as place_queries
from micro_projects.deliberation.moderation import queries as moderation_queries
from micro_projects.deliberation.viewpoints import actions, queries, rules, sealed_answers
from micro_projects.deliberation.viewpoints.blueprint import bp
from micro_projects.deliberation.viewpoints.forms import ConversationForm
from micro_projects.deliberation.viewpoints.models import Conversation
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.web import paging
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_create
lazy from micro_projects.deliberation.viewpoints.groups import group_statistics, results
lazy from micro_projects.deliberation.viewpoints.groups.diagram import NAMES, picture


@bp.get("/c/<place>/conversations")
@allow("viewpoint.read")
def listing(place: str) -> str:
    community = place_queries.place(place)
    rows = queries.of_place(community.id, paging.after_id(), paging.SIZE + 1)
    return render_template(
        "deliberation/viewpoints/list.html",
        place=community,
        page=paging.page(rows, lambda row: row.id),
        may_open=may(get_actor_or_none(), "conversation.open", community.id, community.path),
        at=now(),
    )


@bp.get("/c/<place>/conversations/new")
@allow("conversation.open")
def opening(place: str) -> ResponseReturnValue:
    return _render_new_survey_form(place, ConversationForm())


@bp.post("/c/<place>/conversations/new")
@allow("conversation.open")
def opening_post(place: str) -> ResponseReturnValue:
    form = ConversationForm()
    community = place_queries.place(place)

    def open_survey(at: datetime) -> str:
        proposal = proposal_queries.by_code(form.proposal.data) if form.proposal.data else None
        seeds = [seed for seed in (form.seeds.data or "").split("\n") if seed.strip()]
        fields = (
            form.question.data,
            form.about.data or "",
            period(form.opens_on.data, form.closes_on.data, at),
        )
        return actions.open_conversation(get_actor(), community, *fields, seeds, at, proposal=proposal).code

    return handle_form(
        form,
        open_survey,
        lambda refused: _render_new_survey_form(place, form, format_refusal_lines(refused)),
        lambda code: url_for("viewpoints.conversation", code=code),
        within=begin_create,
    )


def period(opens_on: Any, closes_on: Any, at: datetime) -> tuple[datetime, datetime]:
    """Return (opens at, closes at) for a survey: from `opens_on`, but not before `at`, to the end of `closes_on`."""
    begins = datetime.combine(opens_on, time(), ZONE) if opens_on else at
    return max(begins, at), datetime.combine(closes_on, time(), ZONE) + timedelta(days=1)


def _render_new_survey_form(place: str, form: ConversationForm, extra: Any = ()) -> str:
    community = place_queries.place(place)
    require(may(get_actor(), "conversation.open", community.id, community.path), NOT_ALLOWED)
    return render_template("deliberation/viewpoints/new.html", place=community, form=form, extra=list(extra))


@bp.get("/conversations/<code>")
@allow("viewpoint.read")
def conversation(code: str) -> str:
    """Show a survey: its question, the user's progress and, once enough people have taken part, its result."""
    actor = get_actor_or_none()
    sheet = queries.load_survey_page(code)
    at = now()
    survey = sheet.conversation
    result = sheet.read
    display = results.prepare_display(result) if result and not rules.missing(survey.participants) else None
    waiting = rules.MORE if survey.state == "open" and not result else 0
    statements = queries.statements(survey.id)
    entry = actor.roll_entry(survey.place_id) if actor else None
    return render_template(
        "deliberation/viewpoints/conversation.html",
        sheet=sheet,
        survey=survey,
        state=get_survey_status(survey, at),
        results=display,
        picture=picture(display.sizes) if display else None,
        heads=[(_(name), "number") for name in NAMES[: len(display.sizes)]] if display else [],
        names=NAMES,
        missing=rules.missing(survey.participants - waiting),
        statements=statements,
        text={statement.number: statement.text for statement in statements},
        tokens=moderation_queries.load_moderation_status(
            {"statement": [statement.id for statement in statements]}
        )
        if actor
        else {},
        listed=entry is not None,
        mine=sealed_answers.load_sheet(survey.id, entry)
        if entry is not None and survey.state == "open"
        else None,
        worker=may(actor, "conversation.answer_for", survey.place_id, survey.path),
        fewest=rules.FEWEST + waiting,
        smallest=group_statistics.FEWEST,
    )


def get_survey_status(c: Conversation, at: datetime) -> str:
    """Return `before`, `open`, `over` (awaiting the scheduler) or `closed`."""
    if c.state != "open":
        return "closed"
    return "before" if at < c.opens_at else "open" if at < c.closes_at else "over"


def require_roll_entry(actor: Actor, c: Conversation) -> int:
    """Return the id of the actor's roll entry in the survey's community. Raises `Refused` (403) if they have none."""
    entry = actor.roll_entry(c.place_id)
    require(entry is not None, rules.NOT_LISTED)
    assert entry is not None
    return entry
