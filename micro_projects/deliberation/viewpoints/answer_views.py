"""Pages for answering a survey's statements, adding one's own, and assisted answering."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.people.models import RollEntry
from micro_projects.deliberation.viewpoints import actions, queries, rules, sealed_answers
from micro_projects.deliberation.viewpoints.blueprint import bp
from micro_projects.deliberation.viewpoints.forms import CounterForm, StatementForm
from micro_projects.deliberation.viewpoints.models import Statement
from micro_projects.deliberation.viewpoints.rules import StatementTally
from micro_projects.deliberation.viewpoints.views import get_survey_status, require_roll_entry
from micro_projects.kernel.refusal import require
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.transitions import is_worker
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, now
from micro_projects.web.converters import parse_integer
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.forms import Form
from micro_projects.web.transactions import begin_write

MOST_SKIPPED = 60


@bp.get("/conversations/<code>/answer")
@allow("conversation.answer")
def answering(code: str) -> str:
    """Show the next statement for the user to answer, or the one requested by number."""
    page = queries.load_survey_page(code)
    conversation = page.conversation
    entry = require_roll_entry(get_actor(), conversation)
    answered = sealed_answers.load_sheet(conversation.id, entry).values
    totals = sealed_answers.read_totals(conversation)
    skipped = _read_skipped_numbers()
    statements = queries.statements(conversation.id)
    requested_number = parse_integer(request.args.get("statement", ""))
    waiting = [statement for statement in statements if statement.number not in answered]
    tallies = [
        StatementTally(statement.number, *(totals[statement.number, value] for value in (1, -1, 0)))
        for statement in waiting
    ]
    following = rules.next_statement(tallies, skipped)
    by_number: dict[int | None, Statement] = {statement.number: statement for statement in statements}
    own_count = queries.written_by(conversation.id, get_actor().id)
    return render_template(
        "deliberation/viewpoints/answer.html",
        sheet=page,
        survey=conversation,
        state=get_survey_status(conversation, now()),
        statement=by_number.get(requested_number) or by_number.get(following.number if following else None),
        skipped=skipped,
        done=len(statements) - len(waiting),
        total=len(statements),
        more=len(waiting) > 1,
        own_left=max(0, rules.OWN_STATEMENTS - own_count),
    )


def _read_skipped_numbers() -> list[int]:
    """Return the most recently skipped statement numbers, from the `skip` parameter."""
    parts = request.values.get("skip", "", type=str)[:400].split(",")
    return [number for part in parts if (number := parse_integer(part))][-MOST_SKIPPED:]


@bp.post("/conversations/<code>/answer")
@allow("conversation.answer")
def answer(code: str) -> ResponseReturnValue:
    Form().validate()
    with begin_write() as at:
        conversation = queries.conversation(code)
        number = parse_integer(request.form.get("statement", "")) or 0
        actions.answer(get_actor(), conversation, number, request.form.get("answer", ""), at)
    skipped = ",".join(str(skipped_number) for skipped_number in _read_skipped_numbers())
    return redirect(url_for("viewpoints.answering", code=code, skip=skipped or None), 303)


@bp.get("/conversations/<code>/statements/new")
@allow("conversation.say")
def saying(code: str) -> ResponseReturnValue:
    return _render_statement_page(code, StatementForm())


@bp.post("/conversations/<code>/statements/new")
@allow("conversation.say")
def say(code: str) -> ResponseReturnValue:
    form = StatementForm()

    def add_statement(at: datetime) -> None:
        conversation = queries.conversation(code)
        entry = resident(form.resident.data, conversation.place_id)
        actions.add_statement(get_actor(), conversation, form.text.data, at, entry=entry)

    return handle_form(
        form,
        add_statement,
        lambda refused: _render_statement_page(code, form, format_refusal_lines(refused)),
        url_for("viewpoints.conversation", code=code, _anchor="statements"),
        within=begin_write,
    )


def resident(typed: str | None, place_id: int) -> RollEntry | None:
    """Return the roll entry of the resident identified by `typed`, for assisted posting; None if it is empty."""
    return proposal_queries.entry_typed(typed, place_id, get_actor()) if typed else None


def _render_statement_page(code: str, form: StatementForm, extra: Any = ()) -> str:
    page = queries.load_survey_page(code)
    actor = get_actor()
    conversation = page.conversation
    worker = is_worker(actor, conversation.path)
    require(worker or actor.roll_entry(conversation.place_id) is not None, rules.NOT_LISTED)
    return render_template(
        "deliberation/viewpoints/say.html",
        sheet=page,
        survey=conversation,
        state=get_survey_status(conversation, now()),
        form=form,
        worker=worker,
        listed=actor.roll_entry(conversation.place_id) is not None,
        left=max(0, rules.OWN_STATEMENTS - queries.written_by(conversation.id, actor.id)),
        extra=list(extra),
    )


@bp.get("/conversations/<code>/counter")
@allow("conversation.answer_for")
def counter(code: str) -> ResponseReturnValue:
    """Show all statements to a worker who assists a resident, without revealing earlier answers."""
    return _render_counter_page(code, CounterForm())


@bp.post("/conversations/<code>/counter")
@allow("conversation.answer_for")
def counter_post(code: str) -> ResponseReturnValue:
    form = CounterForm()

    def record_answers(at: datetime) -> None:
        conversation = queries.conversation(code)
        entry = proposal_queries.entry_typed(form.resident.data, conversation.place_id, get_actor())
        actions.answer_for(get_actor(), conversation, entry, _read_answers(), at)

    return handle_form(
        form,
        record_answers,
        lambda refused: _render_counter_page(code, form, format_refusal_lines(refused)),
        url_for("viewpoints.counter", code=code, kept=1),
        within=begin_write,
    )


def _read_answers() -> dict[int, str]:
    fields = {name.removeprefix("statement-"): value for name, value in request.form.items() if value}
    return {number: value for name, value in fields.items() if (number := parse_integer(name))}


def _render_counter_page(code: str, form: CounterForm, extra: Any = ()) -> str:
    page = queries.load_survey_page(code)
    conversation = page.conversation
    require(
        may(get_actor(), "conversation.answer_for", conversation.place_id, conversation.path), NOT_ALLOWED
    )
    return render_template(
        "deliberation/viewpoints/counter.html",
        sheet=page,
        survey=conversation,
        state=get_survey_status(conversation, now()),
        statements=queries.statements(conversation.id),
        ticked=_read_answers() if request.method == "POST" else {},
        kept=request.method != "POST" and "kept" in request.args,
        form=form,
        extra=list(extra),
    )
