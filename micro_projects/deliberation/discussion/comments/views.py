"""Pages for a proposal's discussion: reading, posting, replying to and editing comments."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from flask import render_template, request, url_for
from flask_babel import gettext as _

from micro_projects.deliberation.discussion import hookspecs as discussion_hookspecs
from micro_projects.deliberation.discussion import rules
from micro_projects.deliberation.discussion.blueprint import bp
from micro_projects.deliberation.discussion.comments import actions, queries
from micro_projects.deliberation.discussion.comments import rules as comment_rules
from micro_projects.deliberation.discussion.comments.forms import (
    CommentOrQuestionForm,
    ReplyForm,
    RevisionForm,
)
from micro_projects.deliberation.discussion.comments.models import Comment
from micro_projects.deliberation.discussion.comments.queries import DisplayedComment
from micro_projects.deliberation.discussion.photos import queries as discussion_photo_queries
from micro_projects.deliberation.discussion.questions import actions as question_actions
from micro_projects.deliberation.discussion.questions import queries as question_queries
from micro_projects.deliberation.discussion.questions import rules as question_rules
from micro_projects.deliberation.discussion.questions.actions import may_answer, may_ask
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.kernel.word_diff import changes
from micro_projects.proposals.proposal import page_queries as proposal_page_queries
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal import rules as proposal_rules
from micro_projects.proposals.proposal.page_queries import ProposalPage
from micro_projects.proposals.proposal.transitions import is_worker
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
    return discussion_page(code, CommentOrQuestionForm(resident=request.args.get("resident")))


@bp.post("/proposals/<code>/comments")
@allow("deliberation.comment")
def comment(code: str) -> Any:
    """Post a comment or a question on a proposal."""
    return handle_post_form(code, CommentOrQuestionForm())


def handle_post_form(code: str, form: CommentOrQuestionForm) -> Any:
    """Handle the form on a proposal's discussion page: post it as a question if it names a role to answer,
    otherwise as a comment. Redirects, or redisplays the page with errors.
    """
    proposal = proposal_queries.by_code(code)

    def post_contribution(at: datetime) -> None:
        """Post the form as a question if it has an addressee, otherwise as a comment."""
        options: Any = {
            "entry": resident(form.resident.data, proposal.place_id),
            "photo": form.photo.prepared,
        }
        if form.asks:
            question_actions.ask(get_actor(), proposal, form.asks, form.text.data, at, **options)
        else:
            actions.comment(get_actor(), proposal, form.stance.data or "", form.text.data, at, **options)

    return handle_form(
        form,
        post_contribution,
        lambda refused: discussion_page(code, form, format_refusal_lines(refused)),
        lambda _done: f"{address(code)}#{('questions' if form.asks else 'comments')}",
        within=begin_create,
    )


def resident(typed: str | None, place_id: int) -> Any:
    """Return the roll entry of the resident identified by `typed`, for assisted posting; None if it is empty."""
    return proposal_queries.entry_typed(typed, place_id) if typed else None


def discussion_page(code: str, form: CommentOrQuestionForm, extra: Any = ()) -> str:
    """Render a proposal's discussion page with `form` and its error messages `extra`."""
    actor, proposal_page = get_actor_or_none(), _load_public_proposal_page(code)
    proposal, viewer = proposal_page.proposal, actor.person_id if actor else None
    if not may_ask(proposal, proposal_page.cycle):
        form.drop_questions()
    stance_filter = request.args.get("stance", "")
    stance = (
        ""
        if stance_filter == NO_STANCE
        else stance_filter
        if stance_filter in comment_rules.STANCES and stance_filter
        else None
    )
    rows = queries.threads(proposal.id, paging.after_id(), paging.SIZE + 1, viewer, stance)
    loaded = question_queries.of_proposal(proposal.id, viewer, question_queries.MOST + 1)
    questions = loaded[: question_queries.MOST]
    return render_template(
        "deliberation/discussion/comments/discussion.html",
        **_build_shared_context(proposal_page, actor, rows, [row.question.id for row in questions]),
        comments=paging.page(rows, lambda row: row.comment.id),
        questions=questions,
        more_questions=len(loaded) > len(questions),
        may_answer={
            role for role in question_rules.ROLES_ASKED if actor and may_answer(actor, role, proposal)
        },
        form=form,
        extra=list(extra),
        chosen=stance_filter if stance is not None else "",
        parts=_build_stance_tabs(code, stance_filter if stance is not None else ""),
        roles=question_rules.ROLES_ASKED,
    )


def _build_stance_tabs(code: str, chosen: str) -> list[tuple[str, str, bool]]:
    """Return the stance filter tabs as (label, URL, is selected)."""
    labels = [
        ("", _("全部")),
        *((key or NO_STANCE, _(comment_rules.STANCES[key])) for key in comment_rules.OFFERED),
    ]
    return [
        (
            label,
            f"{url_for('deliberation.discussion', code=code, stance=key or None)}#comments",
            key == chosen,
        )
        for key, label in labels
    ]


def _load_public_proposal_page(code: str) -> ProposalPage:
    """Load a proposal's page data; raises `Refused` if the proposal has not been given a number yet."""
    proposal_page = proposal_page_queries.load_proposal_page(code)
    require(proposal_page.proposal.is_public, proposal_rules.NO_PROPOSAL)
    return proposal_page


def _build_shared_context(
    proposal_page: ProposalPage,
    actor: Actor | None,
    rows: Sequence[DisplayedComment],
    question_ids: Sequence[int],
) -> dict[str, Any]:
    """Return the template variables shared by the discussion and thread pages."""
    proposal = proposal_page.proposal
    own_ids = [row.comment.id for row in rows if actor and row.comment.author_id == actor.person_id]
    comment_ids = [post.comment.id for row in rows for post in (row, *row.replies)]
    return {
        "photos": discussion_photo_queries.load_photos(comment_ids, question_ids),
        "on_card": discussion_hookspecs.find_comments_on_card(own_ids) if own_ids else set(),
        "card_line": comment_rules.CARD_LINE,
        "sheet": proposal_page,
        "proposal": proposal,
        "speaking": rules.may_speak(proposal.state),
        "asking": may_ask(proposal, proposal_page.cycle),
        "commenting": rules.may_comment(proposal.state),
        "listed": actor is not None and actor.roll_entry(proposal.place_id) is not None,
        "worker": actor is not None and is_worker(actor, proposal.path),
        "viewer": actor.person_id if actor else None,
        "at": now(),
        "stances": comment_rules.STANCES,
        "changes": changes,
        "edited_until": comment_rules.edited_until,
    }


# Single comments


@bp.get("/proposals/<code>/discussion/<token>")
@allow("deliberation.read")
def thread(code: str, token: str) -> Any:
    """Show one comment with its replies."""
    return _render_thread_page(code, token, ReplyForm())


@bp.post("/proposals/<code>/discussion/<token>/replies")
@allow("deliberation.comment")
def reply(code: str, token: str) -> Any:
    """Post a reply to a comment."""
    form, proposal = ReplyForm(), proposal_queries.by_code(code)

    def post_reply(at: datetime) -> None:
        """Post the submitted reply to the comment."""
        entry = resident(form.resident.data, proposal.place_id)
        parent = queries.by_token(token, proposal.id)
        actions.reply(get_actor(), proposal, parent, form.text.data, at, entry=entry)

    return handle_form(
        form,
        post_reply,
        lambda refused: _render_thread_page(code, token, form, format_refusal_lines(refused)),
        url_for("deliberation.thread", code=code, token=token),
        within=begin_create,
    )


def _render_thread_page(code: str, token: str, form: ReplyForm, extra: Any = ()) -> Any:
    """Render a top-level comment with one page of its replies and the reply form."""
    actor, proposal_page = get_actor_or_none(), _load_public_proposal_page(code)
    comment = queries.by_token(token, proposal_page.proposal.id)
    require(comment.parent_id is None, comment_rules.NO_COMMENT)
    viewer = actor.person_id if actor else None
    displayed = queries.thread(comment, paging.after_id(), paging.SIZE + 1, viewer)
    return render_template(
        "deliberation/discussion/comments/thread.html",
        **_build_shared_context(proposal_page, actor, [displayed], []),
        row=displayed,
        replies=paging.page(displayed.replies, lambda row: row.comment.id),
        form=form,
        extra=list(extra),
    )


@bp.get("/proposals/<code>/discussion/<token>/revise")
@allow("deliberation.revise")
def revise(code: str, token: str) -> Any:
    """Show the form for editing the current user's own comment."""
    proposal_page = _load_public_proposal_page(code)
    comment = queries.by_token(token, proposal_page.proposal.id)
    require(comment.author_id == get_actor().person_id, comment_rules.NOT_OWN)
    form = RevisionForm(formdata=None, data={"text": queries.newest_text(comment.id).text})
    return _render_revision_page(proposal_page, comment, token, form)


@bp.post("/proposals/<code>/discussion/<token>/revise")
@allow("deliberation.revise")
def revise_post(code: str, token: str) -> Any:
    """Save a change to the current user's comment: an edit within ten minutes, otherwise a correction."""
    form, proposal_page = RevisionForm(), _load_public_proposal_page(code)
    comment = queries.by_token(token, proposal_page.proposal.id)
    require(comment.author_id == get_actor().person_id, comment_rules.NOT_OWN)

    def save_revision(at: datetime) -> None:
        """Save the edited text of the comment."""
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
        address(code),
        within=begin_write,
    )


def _render_revision_page(
    proposal_page: ProposalPage, comment: Comment, token: str, form: RevisionForm, extra: Any = ()
) -> str:
    """Render the form for editing a comment."""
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
