"""Template data for a proposal's discussion, on the proposal's page or on a page of its own."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from flask import request

from micro_projects.community.files.models import File
from micro_projects.community.people import queries as people_queries
from micro_projects.deliberation.discussion import hookspecs as discussion_hookspecs
from micro_projects.deliberation.discussion import rules
from micro_projects.deliberation.discussion.comments import queries
from micro_projects.deliberation.discussion.comments import rules as comment_rules
from micro_projects.deliberation.discussion.comments.forms import (
    STANCE_LABELS,
    ReplyForm,
)
from micro_projects.deliberation.discussion.comments.models import Comment
from micro_projects.deliberation.discussion.comments.queries import DisplayedComment
from micro_projects.deliberation.discussion.photos import queries as discussion_photo_queries
from micro_projects.deliberation.discussion.questions import queries as question_queries
from micro_projects.deliberation.discussion.questions import rules as question_rules
from micro_projects.deliberation.discussion.questions.actions import may_answer, may_ask
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.word_diff import changes
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.transitions import is_worker
from micro_projects.web import paging, sole_community
from micro_projects.web.context import now

NO_STANCE = "none"
"""Value of the ``stance`` query argument that selects comments without a stance."""
COMMENTS_ON_PROPOSAL = 10
"""Comments per page below a proposal. On a phone, its history comes after them."""


def build_discussion_context(
    proposal: Proposal,
    actor: Actor | None,
    page_size: int = paging.SIZE,
    *,
    has_posts: bool = True,
    is_joint: bool = False,
) -> dict[str, Any]:
    """Load the questions and the requested page of comments. Without `has_posts`, no query is needed."""
    viewer_id = actor.person_id if actor else None
    stance_filter = request.args.get("stance", "")
    stance = {code or NO_STANCE: code for code in comment_rules.STANCES}.get(stance_filter)
    threads = []
    questions = []
    stance_counts = {}
    if has_posts:
        threads = queries.threads(proposal.id, paging.after_id(), page_size + 1, viewer_id, stance)
        questions = question_queries.of_proposal(proposal.id, viewer_id, question_queries.MOST + 1)
        stance_counts = queries.count_stances(proposal.id)
    merged_discussions = queries.list_merged_discussions(proposal.id) if is_joint else []
    for _, counts in merged_discussions:
        for code in comment_rules.STANCES:
            if count := counts.get(code or NO_STANCE):
                stance_counts[code] = stance_counts.get(code, 0) + count
    question_ids = [row.question.id for row in questions]
    return build_posting_context(proposal, actor, threads) | {
        "photos": load_photos(threads, question_ids) if has_posts else {},
        "comments": paging.page(threads, lambda row: row.comment.id, page_size),
        "stance_counts": stance_counts,
        "merged_discussions": merged_discussions,
        "stance_filter": stance_filter if stance is not None else None,
        "questions": questions[: question_queries.MOST],
        "has_more_questions": len(questions) > question_queries.MOST,
        "answerable_roles": {
            role for role in question_rules.ROLES_ASKED if actor and may_answer(actor, role, proposal)
        },
        "roles": question_rules.ROLES_ASKED,
    }


def build_new_comment_context(proposal: Proposal, comment: Comment, actor: Actor) -> dict[str, Any]:
    """Load only a comment that was just posted without a photo, and the counts that it changes."""
    return build_posting_context(proposal, actor, []) | {
        "row": queries.load_new_comment(comment, actor.person_id),
        "photos": {},
        "stance_counts": queries.count_stances(proposal.id),
        "stance_filter": None,
    }


def build_posting_context(
    proposal: Proposal, actor: Actor | None, threads: Sequence[DisplayedComment]
) -> dict[str, Any]:
    """Return what the reader may do with these threads, and the labels for showing them."""
    cycle = proposal_queries.cycle_of(proposal)
    own_ids = [row.comment.id for row in threads if actor and row.comment.author_id == actor.person_id]
    is_on_roll = actor is not None and actor.roll_entry(proposal.place_id) is not None
    may_assist = actor is not None and is_worker(actor, proposal.path)
    return {
        "proposal": proposal,
        "cycle": cycle,
        "quoted_ids": discussion_hookspecs.find_comments_on_card(own_ids) if own_ids else set(),
        "longest_argument": comment_rules.CARD_LINE,
        "is_deliberating": rules.may_speak(proposal.state),
        "takes_questions": may_ask(proposal, cycle),
        "takes_comments": rules.may_comment(proposal.state),
        "is_on_roll": is_on_roll,
        "may_assist": may_assist,
        "may_post": rules.may_comment(proposal.state) and (is_on_roll or may_assist),
        "viewer": actor.person_id if actor else None,
        "at": now(),
        "stance_labels": STANCE_LABELS,
        "changes": changes,
        "edited_until": comment_rules.edited_until,
        "replies_shown": queries.REPLIES_SHOWN,
        "build_reply_form": _build_reply_form,
    }


def load_photos(
    threads: Sequence[DisplayedComment], question_ids: Sequence[int] = ()
) -> dict[tuple[str, int], File]:
    comment_ids = [post.comment.id for row in threads for post in (row, *row.replies)]
    return discussion_photo_queries.load_photos(comment_ids, list(question_ids))


def _build_reply_form(token: str) -> ReplyForm:
    """Return a blank reply form whose field ids are unique to the comment."""
    form = ReplyForm(formdata=None, resident=request.args.get("resident"))
    for field in (form.text, form.resident):
        field.id = field.label.field_id = f"{field.name}-{token}"
    return form


def lacks_committee(proposal: Proposal, at: datetime) -> bool:
    """Return whether the proposal belongs to a standalone council that has appointed no committee."""
    return sole_community.get().standalone and not people_queries.holders(proposal.path, at, ("committee",))
