"""Read, post and report comments on a proposal."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from marshmallow import Schema, fields

from micro_projects.api.authentication import get_private_reader, require_token
from micro_projects.api.blueprint import v1
from micro_projects.api.idempotency import write_once
from micro_projects.api.v1 import queries
from micro_projects.api.v1.paging import PageQuery, build_page, define_page, read_cursor
from micro_projects.api.v1.schemas import (
    Body,
    Choice,
    Created,
    Flag,
    PhotoUrl,
    build_url,
    describe,
    describe_optional,
    describe_text,
)
from micro_projects.api.v1.uploads import UploadId, load_photo
from micro_projects.api.validation import as_submission, require_valid
from micro_projects.deliberation.discussion.comments import actions, rules
from micro_projects.deliberation.discussion.comments import queries as comment_queries
from micro_projects.deliberation.discussion.comments.forms import (
    CommentOrQuestionForm,
    ReplyForm,
    RevisionForm,
)
from micro_projects.deliberation.discussion.photos import queries as discussion_photo_queries
from micro_projects.deliberation.moderation import review_actions, review_queries
from micro_projects.deliberation.moderation.forms import ReportForm
from micro_projects.deliberation.moderation.rules import GROUNDS
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor


class Comment(Schema):
    """A comment or reply."""

    code = fields.String()
    author = fields.String()
    stance = Choice(rules.STANCES)
    text = fields.String(allow_none=True, **describe("Null if a moderator has hidden it, or it is held."))
    held = fields.Boolean(**describe("Whether it awaits review before publication."))
    photo = PhotoUrl(allow_none=True)
    edited = fields.Boolean()
    replies = fields.Integer()
    posted_at = fields.DateTime()
    own_text = fields.String(
        **describe_optional("Even if hidden or held. Only for its author, with the records scope.")
    )


CommentPage = define_page(Comment)


class NewReply(Body):
    """A reply to a comment."""

    text = fields.String(required=True, **describe_text(rules.LONGEST))


class NewComment(NewReply):
    """A comment on a proposal."""

    stance = Choice(rules.OFFERED, load_default="")
    photo = UploadId()


class CommentEdit(NewReply):
    """The new text of a comment or reply."""

    correcting = Flag(
        load_default=False, **describe("Needed after ten minutes: the earlier text stays public.")
    )


class CommentReport(Body):
    """A request to hide a comment."""

    ground = Choice(GROUNDS, required=True)
    text = fields.String(required=True, **describe("Only moderators read it."))


@v1.get("/proposals/<code>/comments")
@allow("deliberation.read")
@v1.arguments(PageQuery, location="query")
@v1.response(200, CommentPage)
def list_comments(query: dict[str, Any], code: str) -> dict[str, Any]:
    """List a proposal's comments, newest first."""
    proposal = queries.get_public_proposal(code)
    return _build_page(
        comment_queries.threads(proposal.id, read_cursor(query), query["limit"] + 1, _get_reader_id()), query
    )


@v1.get("/proposals/<code>/comments/<comment>/replies")
@allow("deliberation.read")
@v1.arguments(PageQuery, location="query")
@v1.response(200, CommentPage)
def list_replies(query: dict[str, Any], code: str, comment: str) -> dict[str, Any]:
    """List the replies to a comment, oldest first."""
    parent = comment_queries.by_token(comment, queries.get_public_proposal(code).id)
    return _build_page(
        comment_queries.thread(parent, read_cursor(query), query["limit"] + 1, _get_reader_id()).replies,
        query,
    )


def _get_reader_id() -> int | None:
    reader = get_private_reader()
    return reader.id if reader else None


def _build_page(rows: Sequence[comment_queries.DisplayedComment], query: dict[str, Any]) -> dict[str, Any]:
    """Return a page of comments as a visitor sees them, plus the reader's own text."""
    visible = [row.comment.id for row in rows if not row.hidden]
    tokens = {
        id_: file.token for (_kind, id_), file in discussion_photo_queries.load_photos(visible, []).items()
    }
    items = [
        {
            "id": row.comment.id,
            "code": row.token,
            "author": row.name,
            "stance": row.comment.stance,
            "text": None if row.hidden else row.text,
            "held": row.hidden is not None and row.hidden.state == "held",
            "photo": tokens.get(row.comment.id),
            "edited": len(row.texts) > 1,
            "replies": row.more,
            "posted_at": row.comment.at,
            **({"own_text": row.text} if row.comment.author_id == _get_reader_id() else {}),
        }
        for row in rows
    ]
    return build_page(items, query)


@v1.post("/proposals/<code>/comments")
@allow("deliberation.comment")
@require_token("comment")
@v1.arguments(NewComment)
@v1.response(201, Created)
def post_comment(body: dict[str, Any], code: str) -> dict[str, Any]:
    """Comment on a proposal."""
    proposal = queries.get_public_proposal(code)
    form = CommentOrQuestionForm(**as_submission(body))
    require_valid(form, public=["text"])

    def post(at: datetime) -> str:
        """Post the comment and return its code."""
        row = actions.comment(
            get_actor(), proposal, body["stance"], form.text.data, at, photo=load_photo(body)
        )
        return queries.get_comment_code(row.id)

    comment = write_once(post, creates=True)
    return {"code": comment, "url": build_url("deliberation.thread", code=code, token=comment)}


@v1.post("/proposals/<code>/comments/<comment>/replies")
@allow("deliberation.comment")
@require_token("comment")
@v1.arguments(NewReply)
@v1.response(201, Created)
def post_reply(body: dict[str, Any], code: str, comment: str) -> dict[str, Any]:
    """Reply to a comment."""
    proposal = queries.get_public_proposal(code)
    form = ReplyForm(**as_submission(body))
    parent = comment_queries.by_token(comment, proposal.id)
    require_valid(form, public=["text"])
    reply = write_once(
        lambda at: queries.get_comment_code(
            actions.reply(get_actor(), proposal, parent, form.text.data, at).id
        ),
        creates=True,
    )
    return {"code": reply, "url": build_url("deliberation.thread", code=code, token=comment)}


@v1.post("/proposals/<code>/comments/<comment>/edit")
@allow("deliberation.revise")
@require_token("manage")
@v1.arguments(CommentEdit)
@v1.response(204)
def edit_comment(body: dict[str, Any], code: str, comment: str) -> None:
    """Edit the resident's own comment or reply."""
    proposal = queries.get_public_proposal(code)
    form = RevisionForm(**as_submission(body))
    row = comment_queries.by_token(comment, proposal.id)
    require_valid(form, public=["text"])

    def revise(at: datetime) -> None:
        actions.revise(get_actor(), proposal, row, form.text.data, at, correcting=body["correcting"])

    write_once(revise)


@v1.post("/proposals/<code>/comments/<comment>/reports")
@allow("conduct.report")
@require_token("report")
@v1.arguments(CommentReport)
@v1.response(204)
def report_comment(body: dict[str, Any], code: str, comment: str) -> None:
    """Report a comment to the moderators."""
    comment_queries.by_token(
        comment, queries.get_public_proposal(code).id
    )  # 404 unless it is this proposal's
    form = ReportForm(**as_submission(body))
    require_valid(form)

    def report(at: datetime) -> None:
        """Open or join the comment's review."""
        review_actions.report(
            get_actor(), review_queries.get_contribution(comment)[0], form.ground.data, form.text.data, at
        )

    write_once(report, creates=True)
