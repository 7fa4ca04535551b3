"""Pages for a proposal's discussion: reading, posting, replying to and editing comments."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from flask import make_response, redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.deliberation.discussion import rules
from micro_projects.deliberation.discussion.blueprint import bp
from micro_projects.deliberation.discussion.comments import actions, display, queries
from micro_projects.deliberation.discussion.comments import rules as comment_rules
from micro_projects.deliberation.discussion.comments.forms import (
    CommentOrQuestionForm,
    ReplyForm,
    RevisionForm,
)
from micro_projects.deliberation.discussion.comments.models import Comment
from micro_projects.deliberation.discussion.questions import actions as question_actions
from micro_projects.kernel.refusal import require
from micro_projects.proposals.proposal import page_queries as proposal_page_queries
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal import rules as proposal_rules
from micro_projects.proposals.proposal.page_queries import ProposalPage
from micro_projects.web import paging
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.optimistic_lock import Values, guard_edit, record_values
from micro_projects.web.page_parts import ask_to_reload, wants_parts
from micro_projects.web.transactions import begin_create, begin_write

_ORIGINS = {"proposal": "proposals.proposal", "discussion": "deliberation.discussion"}


def address(code: str) -> str:
    return url_for("deliberation.discussion", code=code)


@bp.get("/proposals/<code>/discussion")
@allow("deliberation.read")
def discussion(code: str) -> ResponseReturnValue:
    return discussion_page(code, CommentOrQuestionForm(resident=request.args.get("resident")))


@bp.post("/proposals/<code>/comments")
@allow("deliberation.comment")
def comment(code: str) -> ResponseReturnValue:
    return handle_post_form(code, CommentOrQuestionForm())


def handle_post_form(code: str, form: CommentOrQuestionForm) -> ResponseReturnValue:
    """Post a question if the form names a role to answer, otherwise a comment."""
    proposal = proposal_queries.by_code(code)
    anchor = "questions" if form.asks else "comment-list"

    def post_contribution(at: datetime) -> Comment | None:
        options: Any = {
            "entry": resident(form.resident.data, proposal.place_id),
            "photo": form.photo.prepared,
        }
        if form.asks:
            question_actions.ask(get_actor(), proposal, form.asks, form.text.data, at, **options)
            return None
        return actions.comment(get_actor(), proposal, form.stance.data or "", form.text.data, at, **options)

    def answer(posted: Comment | None) -> ResponseReturnValue:
        if posted is None:
            return ask_to_reload()
        return make_response(
            render_template(
                "deliberation/discussion/comments/commented.html",
                **display.build_new_comment_context(proposal, posted, get_actor()),
                origin=request.args.get("origin"),
                endpoint=_ORIGINS.get(request.args.get("origin", ""), "deliberation.discussion"),
            )
        )

    return handle_form(
        form,
        post_contribution,
        lambda refused: discussion_page(code, form, format_refusal_lines(refused)),
        answer if wants_parts() else _build_return_url(code, anchor) or f"{address(code)}#{anchor}",
        within=begin_create,
    )


def resident(typed: str | None, place_id: int) -> Any:
    """Return the roll entry of the resident identified by `typed`, for assisted posting; None if it is empty."""
    return proposal_queries.entry_typed(typed, place_id, get_actor()) if typed else None


def discussion_page(code: str, form: CommentOrQuestionForm, extra: Any = ()) -> str:
    actor = get_actor_or_none()
    proposal_page = _load_public_proposal_page(code)
    context = display.build_discussion_context(
        proposal_page.proposal, actor, is_joint=proposal_page.has_parts
    )
    if not context["takes_questions"]:
        form.drop_questions()
    elif display.lacks_committee(proposal_page.proposal, now()):
        form.drop_committee()
    return render_template(
        "deliberation/discussion/comments/discussion.html",
        **context,
        sheet=proposal_page,
        form=form,
        errors=list(extra),
    )


def _build_return_url(code: str, anchor: str) -> str | None:
    """Return the place in the list of comments that the submitted form came from, if it names one."""
    endpoint = _ORIGINS.get(request.args.get("origin", ""))
    if endpoint is None:
        return None
    return url_for(
        endpoint,
        code=code,
        after=paging.after_id("page") or None,
        stance=request.args.get("stance"),
        _anchor=anchor,
    )


def _load_public_proposal_page(code: str) -> ProposalPage:
    proposal_page = proposal_page_queries.load_proposal_page(code)
    require(proposal_page.proposal.is_public, proposal_rules.NO_PROPOSAL)
    return proposal_page


# Single comments


@bp.get("/proposals/<code>/discussion/<token>")
@allow("deliberation.read")
def thread(code: str, token: str) -> ResponseReturnValue:
    """Show one comment with its replies. A reply's address leads to its place among them."""
    post = queries.by_token(token, _load_public_proposal_page(code).proposal.id)
    if post.parent_id is not None:
        parent_token, after = queries.locate_reply(post, paging.SIZE)
        return redirect(
            url_for("deliberation.thread", code=code, token=parent_token, after=after, _anchor=token)
        )
    return _render_thread_page(code, token, ReplyForm())


@bp.post("/proposals/<code>/discussion/<token>/replies")
@allow("deliberation.comment")
def reply(code: str, token: str) -> ResponseReturnValue:
    form = ReplyForm()
    proposal = proposal_queries.by_code(code)

    def post_reply(at: datetime) -> None:
        entry = resident(form.resident.data, proposal.place_id)
        parent = queries.by_token(token, proposal.id)
        actions.reply(get_actor(), proposal, parent, form.text.data, at, entry=entry)

    return handle_form(
        form,
        post_reply,
        lambda refused: _render_thread_page(code, token, form, format_refusal_lines(refused)),
        _build_return_url(code, token) or url_for("deliberation.thread", code=code, token=token),
        within=begin_create,
    )


def _render_thread_page(code: str, token: str, form: ReplyForm, extra: Any = ()) -> str:
    actor = get_actor_or_none()
    proposal_page = _load_public_proposal_page(code)
    comment = queries.by_token(token, proposal_page.proposal.id)
    require(comment.parent_id is None, comment_rules.NO_COMMENT)
    viewer = actor.person_id if actor else None
    displayed = queries.thread(comment, paging.after_id(), paging.SIZE + 1, viewer)
    return render_template(
        "deliberation/discussion/comments/thread.html",
        **display.build_posting_context(proposal_page.proposal, actor, [displayed]),
        sheet=proposal_page,
        photos=display.load_photos([displayed]),
        row=displayed,
        replies=paging.page(displayed.replies, lambda row: row.comment.id),
        form=form,
        extra=list(extra),
    )


@bp.get("/proposals/<code>/discussion/<token>/revise")
@allow("deliberation.revise")
def revise(code: str, token: str) -> ResponseReturnValue:
    proposal_page = _load_public_proposal_page(code)
    comment = queries.by_token(token, proposal_page.proposal.id)
    require(comment.author_id == get_actor().person_id, comment_rules.NOT_OWN)
    return _render_revision_page(proposal_page, comment, token, None)


def _read_text(comment: Comment) -> Values:
    """Return what a revision replaces."""
    return {"text": queries.newest_text(comment.id).text}


@bp.post("/proposals/<code>/discussion/<token>/revise")
@allow("deliberation.revise")
def revise_post(code: str, token: str) -> ResponseReturnValue:
    """Save a change to the current user's comment: an edit within ten minutes, otherwise a correction."""
    form = RevisionForm()
    proposal_page = _load_public_proposal_page(code)
    comment = queries.by_token(token, proposal_page.proposal.id)
    require(comment.author_id == get_actor().person_id, comment_rules.NOT_OWN)

    @guard_edit(form, lambda: _read_text(comment))
    def save_revision(at: datetime) -> None:
        correcting = request.form.get("correcting") == "yes"
        actions.revise(
            get_actor(), proposal_page.proposal, comment, form.text.data, at, correcting=correcting
        )

    return handle_form(
        form,
        save_revision,
        lambda refused: _render_revision_page(
            proposal_page, comment, token, form, format_refusal_lines(refused)
        ),
        url_for("proposals.proposal", code=code, _anchor=token),
        within=begin_write,
    )


def _render_revision_page(
    proposal_page: ProposalPage, comment: Comment, token: str, form: RevisionForm | None, extra: Any = ()
) -> str:
    stored = record_values(_read_text(comment))
    form = form or RevisionForm(formdata=None, data=stored)
    return render_template(
        "deliberation/discussion/comments/revise.html",
        sheet=proposal_page,
        proposal=proposal_page.proposal,
        comment=comment,
        token=token,
        form=form,
        open=rules.may_comment(proposal_page.proposal.state),
        correcting=comment_rules.is_correction(comment.at, now()),
        until=comment_rules.edited_until(comment.at),
        extra=list(extra),
    )
