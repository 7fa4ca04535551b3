"""Pages for a proposal's discussion: reading, posting, replying to and editing comments."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from flask import render_template, request, url_for
from flask_babel import gettext as _

from micro_projects.deliberation.discussion import hookspecs as discussion_hooks
from micro_projects.deliberation.discussion import rules
from micro_projects.deliberation.discussion.blueprint import bp
from micro_projects.deliberation.discussion.comments import actions, queries
from micro_projects.deliberation.discussion.comments import rules as own_rules
from micro_projects.deliberation.discussion.comments.forms import (
    ReplyForm,
    RevisionForm,
    SayingForm,
)
from micro_projects.deliberation.discussion.comments.models import Comment
from micro_projects.deliberation.discussion.comments.queries import Spoken
from micro_projects.deliberation.discussion.photos import queries as photos
from micro_projects.deliberation.discussion.questions import actions as asking
from micro_projects.deliberation.discussion.questions import queries as question_queries
from micro_projects.deliberation.discussion.questions import rules as question_rules
from micro_projects.deliberation.discussion.questions.actions import may_answer
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.kernel.word_diff import changes
from micro_projects.proposals.proposal import page_queries as proposal_pages
from micro_projects.proposals.proposal import queries as proposals
from micro_projects.proposals.proposal import rules as proposal_rules
from micro_projects.proposals.proposal.moving import is_worker
from micro_projects.proposals.proposal.page_queries import ProposalPage
from micro_projects.web import paging
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.transactions import begin_create, begin_write

NO_STANCE = "none"
"""Value of the ``stance`` query argument that selects comments without a stance."""


def address(code: str) -> str:
    """Return the URL of a proposal's discussion page."""
    return url_for("deliberation.discussion", code=code)


@bp.get("/proposals/<code>/discussion")
@allow("deliberation.read")
def discussion(code: str) -> Any:
    """Show a proposal's comments and questions."""
    return discussion_page(code, SayingForm())


@bp.post("/proposals/<code>/comments")
@allow("deliberation.comment")
def comment(code: str) -> Any:
    """Post a comment or a question on a proposal."""
    return say(code, SayingForm())


def say(code: str, form: SayingForm) -> Any:
    """Handle the form on a proposal's discussion page: post it as a question if it names a role to answer,
    otherwise as a comment. Redirects, or redisplays the page with errors.
    """
    proposal = proposals.by_code(code)

    def do(at: datetime) -> None:
        """Post the form as a question if it has an addressee, otherwise as a comment."""
        more: Any = {
            "entry": resident(form.resident.data, proposal.place_id),
            "photo": form.photo.prepared,
        }
        if form.asks:
            asking.ask(get_actor(), proposal, form.asks, form.text.data, at, **more)
        else:
            actions.comment(get_actor(), proposal, form.stance.data or "", form.text.data, at, **more)

    return handle_form(
        form,
        do,
        lambda refused: discussion_page(code, form, format_refusal_lines(refused)),
        lambda _done: f"{address(code)}#{('questions' if form.asks else 'comments')}",
        within=begin_create,
    )


def resident(typed: str | None, place_id: int) -> Any:
    """Return the roll entry of the resident identified by `typed`, for assisted posting; None if it is empty."""
    return proposals.entry_typed(typed, place_id) if typed else None


def discussion_page(code: str, form: SayingForm, extra: Any = ()) -> str:
    """Render a proposal's discussion page with `form` and its error messages `extra`."""
    actor, sheet = get_actor_or_none(), _open_sheet(code)
    p, viewer = sheet.proposal, actor.person_id if actor else None
    if not rules.may_speak(p.state):
        form.drop_questions()
    chosen = request.args.get("stance", "")
    stance = "" if chosen == NO_STANCE else chosen if chosen in own_rules.STANCES and chosen else None
    rows = queries.threads(p.id, paging.after_id(), paging.SIZE + 1, viewer, stance)
    read = question_queries.of_proposal(p.id, viewer, question_queries.MOST + 1)
    asked = read[: question_queries.MOST]
    return render_template(
        "deliberation/discussion/comments/discussion.html",
        **_around(sheet, actor, rows, [row.question.id for row in asked]),
        comments=paging.page(rows, lambda row: row.comment.id),
        questions=asked,
        more_questions=len(read) > len(asked),
        may_answer={r for r in question_rules.ROLES_ASKED if actor and may_answer(actor, r, p)},
        form=form,
        extra=list(extra),
        chosen=chosen if stance is not None else "",
        parts=_parts(code, chosen if stance is not None else ""),
        roles=question_rules.ROLES_ASKED,
    )


def _parts(code: str, chosen: str) -> list[tuple[str, str, bool]]:
    """Return the stance filter tabs as (label, URL, is selected)."""
    named = [("", _("全部")), *((key or NO_STANCE, _(own_rules.STANCES[key])) for key in own_rules.OFFERED)]
    return [
        (word, f"{url_for('deliberation.discussion', code=code, stance=key or None)}#comments", key == chosen)
        for key, word in named
    ]


def _open_sheet(code: str) -> ProposalPage:
    """Load a proposal's page data; raises `Refused` if the proposal has not been given a number yet."""
    sheet = proposal_pages.load_proposal_page(code)
    require(sheet.proposal.is_public, proposal_rules.NO_PROPOSAL)
    return sheet


def _around(
    sheet: ProposalPage, actor: Actor | None, rows: Sequence[Spoken], asked: Sequence[int]
) -> dict[str, Any]:
    """Return the template variables shared by the discussion and thread pages."""
    p = sheet.proposal
    mine = [row.comment.id for row in rows if actor and row.comment.author_id == actor.person_id]
    every = [one.comment.id for row in rows for one in (row, *row.replies)]
    return {
        "photos": photos.beside(every, asked),
        "on_card": discussion_hooks.find_comments_on_card(mine) if mine else set(),
        "card_line": own_rules.CARD_LINE,
        "sheet": sheet,
        "p": p,
        "speaking": rules.may_speak(p.state),
        "commenting": rules.may_comment(p.state),
        "listed": actor is not None and actor.roll_entry(p.place_id) is not None,
        "worker": actor is not None and is_worker(actor, p.path),
        "viewer": actor.person_id if actor else None,
        "at": now(),
        "stances": own_rules.STANCES,
        "changes": changes,
        "edited_until": own_rules.edited_until,
    }


# Single comments


@bp.get("/proposals/<code>/discussion/<token>")
@allow("deliberation.read")
def thread(code: str, token: str) -> Any:
    """Show one comment with its replies."""
    return _thread_page(code, token, ReplyForm())


@bp.post("/proposals/<code>/discussion/<token>/replies")
@allow("deliberation.comment")
def reply(code: str, token: str) -> Any:
    """Post a reply to a comment."""
    form, proposal = ReplyForm(), proposals.by_code(code)

    def do(at: datetime) -> None:
        """Post the submitted reply to the comment."""
        entry = resident(form.resident.data, proposal.place_id)
        parent = queries.by_token(token, proposal.id)
        actions.reply(get_actor(), proposal, parent, form.text.data, at, entry=entry)

    return handle_form(
        form,
        do,
        lambda refused: _thread_page(code, token, form, format_refusal_lines(refused)),
        url_for("deliberation.thread", code=code, token=token),
        within=begin_create,
    )


def _thread_page(code: str, token: str, form: ReplyForm, extra: Any = ()) -> Any:
    """Render a top-level comment with one page of its replies and the reply form."""
    actor, sheet = get_actor_or_none(), _open_sheet(code)
    comment = queries.by_token(token, sheet.proposal.id)
    require(comment.parent_id is None, own_rules.NO_COMMENT)
    viewer = actor.person_id if actor else None
    spoken = queries.thread(comment, paging.after_id(), paging.SIZE + 1, viewer)
    return render_template(
        "deliberation/discussion/comments/thread.html",
        **_around(sheet, actor, [spoken], []),
        row=spoken,
        replies=paging.page(spoken.replies, lambda one: one.comment.id),
        form=form,
        extra=list(extra),
    )


@bp.get("/proposals/<code>/discussion/<token>/revise")
@allow("deliberation.revise")
def revise(code: str, token: str) -> Any:
    """Show the form for editing the current user's own comment."""
    sheet = _open_sheet(code)
    comment = queries.by_token(token, sheet.proposal.id)
    require(comment.author_id == get_actor().person_id, own_rules.NOT_OWN)
    form = RevisionForm(formdata=None, data={"text": queries.newest_text(comment.id).text})
    return _revise_page(sheet, comment, token, form)


@bp.post("/proposals/<code>/discussion/<token>/revise")
@allow("deliberation.revise")
def revise_post(code: str, token: str) -> Any:
    """Save a change to the current user's comment: an edit within ten minutes, otherwise a correction."""
    form, sheet = RevisionForm(), _open_sheet(code)
    comment = queries.by_token(token, sheet.proposal.id)
    require(comment.author_id == get_actor().person_id, own_rules.NOT_OWN)

    def do(at: datetime) -> None:
        """Save the edited text of the comment."""
        correcting = request.form.get("correcting") == "yes"
        actions.revise(get_actor(), sheet.proposal, comment, form.text.data, at, correcting=correcting)

    return handle_form(
        form,
        do,
        lambda refused: _revise_page(sheet, comment, token, form, format_refusal_lines(refused)),
        address(code),
        within=begin_write,
    )


def _revise_page(
    sheet: ProposalPage, comment: Comment, token: str, form: RevisionForm, extra: Any = ()
) -> str:
    """Render the form for editing a comment."""
    return render_template(
        "deliberation/discussion/comments/revise.html",
        sheet=sheet,
        p=sheet.proposal,
        comment=comment,
        token=token,
        form=form,
        open=rules.may_comment(sheet.proposal.state),
        correcting=own_rules.is_correction(comment.at, now()),
        until=own_rules.edited_until(comment.at),
        extra=list(extra),
    )
