"""Pages for reading, writing, quoting and rating a proposal's arguments."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.deliberation.discussion import rules as discussion_rules
from micro_projects.deliberation.discussion.comments import queries as comment_queries
from micro_projects.deliberation.moderation import queries as moderation_queries
from micro_projects.deliberation.viewpoints import rules
from micro_projects.deliberation.viewpoints.answer_views import resident
from micro_projects.deliberation.viewpoints.arguments import queries
from micro_projects.deliberation.viewpoints.blueprint import bp
from micro_projects.deliberation.viewpoints.forms import ArgumentForm, PickForm
from micro_projects.kernel.refusal import require
from micro_projects.proposals.proposal import page_queries as proposal_page_queries
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal import rules as proposal_rules
from micro_projects.proposals.proposal.transitions import is_worker
from micro_projects.web import paging
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, get_actor_or_none
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.forms import Form
from micro_projects.web.transactions import begin_write
lazy from micro_projects.deliberation.viewpoints.arguments import actions
lazy from micro_projects.deliberation.viewpoints.groups.group_statistics import FEWEST


def address(code: str) -> str:
    return url_for("viewpoints.arguments", code=code)


@bp.get("/proposals/<code>/arguments")
@allow("viewpoint.read")
def arguments(code: str) -> ResponseReturnValue:
    return _render_arguments_page(code, ArgumentForm())


@bp.post("/proposals/<code>/arguments")
@allow("argument.write")
def write(code: str) -> ResponseReturnValue:
    form = ArgumentForm()

    def add_argument(at: datetime) -> None:
        proposal = proposal_queries.by_code(code)
        entry = resident(form.resident.data, proposal.place_id)
        actions.write(get_actor(), proposal, form.side.data, form.text.data, at, entry=entry)

    return handle_form(
        form,
        add_argument,
        lambda refused: _render_arguments_page(code, form, format_refusal_lines(refused)),
        address(code),
        within=begin_write,
    )


def _render_arguments_page(code: str, form: ArgumentForm, extra: Any = ()) -> str:
    actor = get_actor_or_none()
    sheet = proposal_page_queries.load_proposal_page(code)
    proposal = sheet.proposal
    require(proposal.number is not None, proposal_rules.NO_PROPOSAL)
    entry = actor.roll_entry(proposal.place_id) if actor else None
    rows = queries.ranked([proposal.id], entry)
    is_moderator = actor is not None and actor.holds(frozenset({"moderator"}), proposal.path)
    may_speak = discussion_rules.may_speak(proposal.state)
    may_quote = may_speak and actor is not None and (is_moderator or entry is not None)
    author_id = None if is_moderator else actor.id if actor else None
    comments = queries.pickable(proposal.id, author_id, paging.SIZE + 1, paging.after()) if may_quote else []
    return render_template(
        "deliberation/viewpoints/arguments.html",
        sheet=sheet,
        proposal=proposal,
        sides=queries.card(rows),
        words=rules.SIDES,
        basis=rows[0].rank.basis if rows else "",
        speaking=may_speak,
        listed=entry is not None,
        worker=actor is not None and is_worker(actor, proposal.path),
        me_id=actor.id if actor else None,
        pickable=paging.page(comments, lambda comment: comment.token),
        turned=may_quote and bool(paging.after()),
        tokens=queries.report_tokens(rows) if rows and actor else {},
        fewest=FEWEST,
        form=form,
        extra=list(extra),
    )


@bp.post("/proposals/<code>/arguments/<int:number>/mark")
@allow("argument.mark")
def mark(code: str, number: int) -> ResponseReturnValue:
    Form().validate()
    with begin_write() as at:
        proposal = proposal_queries.by_code(code)
        entry = resident(request.form.get("resident"), proposal.place_id)
        answer = request.form.get("agrees", "")
        require(answer in ("yes", "no"), rules.UNKNOWN_ANSWER)
        actions.rate_argument(get_actor(), proposal, number, answer == "yes", at, entry=entry)
    return redirect(f"{address(code)}#argument-{number}", 303)


@bp.get("/proposals/<code>/comments/<token>/argument")
@allow("argument.pick")
def picking(code: str, token: str) -> ResponseReturnValue:
    return _render_quote_form(code, token, None)


@bp.post("/proposals/<code>/comments/<token>/argument")
@allow("argument.pick")
def pick(code: str, token: str) -> ResponseReturnValue:
    form = PickForm()

    def quote_comment(at: datetime) -> None:
        proposal = proposal_queries.by_code(code)
        comment = comment_queries.by_token(token, proposal.id)
        actions.quote_comment(get_actor(), proposal, comment, form.side.data, form.text.data, at)

    return handle_form(
        form,
        quote_comment,
        lambda refused: _render_quote_form(code, token, form, format_refusal_lines(refused)),
        address(code),
        within=begin_write,
    )


def _render_quote_form(code: str, token: str, form: PickForm | None, extra: Any = ()) -> str:
    sheet = proposal_page_queries.load_proposal_page(code)
    actor = get_actor()
    proposal = sheet.proposal
    comment = comment_queries.by_token(token, proposal.id)
    is_moderator = actor.holds(frozenset({"moderator"}), proposal.path)
    require(is_moderator or comment.author_id == actor.id, rules.NOT_YOURS)
    require(not moderation_queries.hidden("comment", [comment.id]), rules.HIDDEN)
    text = comment_queries.newest_text(comment.id).text
    side = comment.stance if comment.stance in rules.SIDES else None
    return render_template(
        "deliberation/viewpoints/pick.html",
        sheet=sheet,
        proposal=proposal,
        token=token,
        text=text,
        form=form or PickForm(formdata=None, text=text, side=side),
        most=rules.LONGEST,
        extra=list(extra),
    )
