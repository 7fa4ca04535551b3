"""Queries on comments: threads, replies, edit history and the summary for the D2 notice."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from sqlalchemy import Executable, Select, func, or_, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people.models import Person
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.deliberation.discussion.comments.models import Comment, CommentText
from micro_projects.deliberation.discussion.comments.rules import NO_COMMENT
from micro_projects.deliberation.discussion.questions.models import Answer, Question
from micro_projects.deliberation.moderation import queries as moderation_queries
from micro_projects.deliberation.moderation.rules import ContributionText, Hidden
from micro_projects.disclosure.masks import queries as mask_queries
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found
from micro_projects.proposals.proposal.author_queries import select_merged
from micro_projects.proposals.proposal.models import Proposal

REPLIES_SHOWN = 10
"""Replies shown per thread in the list. The thread's own page shows all of them."""


@dataclass(frozen=True, slots=True)
class DisplayedComment:
    """A comment or reply, ready to show.

    `texts` holds the editions, oldest first, and is empty if they are hidden from the viewer.
    """

    comment: Comment
    name: str
    texts: tuple[CommentText, ...]
    token: str
    hidden: Hidden | None = None
    more: int = 0
    """Number of replies."""
    replies: tuple[DisplayedComment, ...] = ()

    @property
    def text(self) -> str:
        """The current text, or an empty string if hidden."""
        return self.texts[-1].text if self.texts else ""

    @property
    def edited(self) -> CommentText | None:
        """The last edit made within the first ten minutes, or None."""
        return next(
            (edition for edition in reversed(self.texts) if edition.number > 1 and not edition.correction),
            None,
        )

    @property
    def corrections(self) -> list[tuple[CommentText, CommentText]]:
        """The (previous text, new text) of each edit after the first ten minutes, newest first."""
        pairs = zip(self.texts, self.texts[1:], strict=False)
        return [(old, new) for old, new in pairs if new.correction][::-1]


def threads(
    proposal_id: int, before: int, limit: int, viewer: int | None, stance: str | None = None
) -> list[DisplayedComment]:
    """Return a page of a proposal's comments with their first replies, newest first, in four queries.

    `before` is a cursor id, or 0 for the first page. `viewer` is a person id, who may see their own hidden
    comments.
    """
    query, parameters = _select_threads(proposal_id, limit)
    if stance is not None:
        query = query.where(Comment.stance == stance)
    if before:
        query = query.where(Comment.id < before)
    rows = [(result[0], result[1], result[2]) for result in db.session.execute(query, parameters)]
    return _assemble_threads(rows, _load_first_replies([row[0].id for row in rows]), viewer)


@built_once
def _select_threads(proposal_id: int, limit: int) -> Select[Comment, str, int]:
    reply = get_alias(Comment, "answered")
    count = select(func.count()).where(reply.parent_id == Comment.id).correlate(Comment).scalar_subquery()
    return (
        select(Comment, Person.public_name, count)
        .join(Person, Person.id == Comment.author_id)
        .where(Comment.proposal_id == proposal_id, Comment.parent_id.is_(None))
        .order_by(Comment.id.desc())
        .limit(limit)
    )


@built_once
def _select_texts(ids: Sequence[int]) -> Select[CommentText]:
    query = select(CommentText).where(CommentText.comment_id.in_(ids))
    return query.order_by(CommentText.comment_id, CommentText.number)


def thread(comment: Comment, after: int, limit: int, viewer: int | None) -> DisplayedComment:
    """Return one comment with up to `limit` of its replies after the id `after`, oldest first."""
    name = db.session.scalar(select(Person.public_name).where(Person.id == comment.author_id)) or ""
    query = (
        select(Comment, Person.public_name)
        .join(Person, Person.id == Comment.author_id)
        .where(Comment.parent_id == comment.id, Comment.id > after)
        .order_by(Comment.id)
    )
    replies = [(row[0], row[1]) for row in db.session.execute(query.limit(limit))]
    return _assemble_threads([(comment, name, len(replies))], replies, viewer)[0]


def load_new_comment(comment: Comment, viewer: int | None) -> DisplayedComment:
    name = db.session.get_one(Person, comment.author_id).public_name
    return _assemble_threads([(comment, name, 0)], [], viewer)[0]


def locate_reply(reply: Comment, page_size: int) -> tuple[str, int | None]:
    """Return the token of a reply's thread, and the cursor of the page that shows the reply."""
    assert reply.parent_id is not None
    earlier = select(Comment.id).where(Comment.parent_id == reply.parent_id, Comment.id < reply.id)
    ids = db.session.scalars(earlier.order_by(Comment.id)).all()
    skipped = len(ids) - len(ids) % page_size
    statuses = moderation_queries.load_moderation_status({"comment": [reply.parent_id]})
    return statuses["comment", reply.parent_id].token, ids[skipped - 1] if skipped else None


def _load_first_replies(ids: Sequence[int]) -> list[tuple[Comment, str]]:
    return [(row[0], row[1]) for row in db.session.execute(*_select_first_replies(ids))]


@built_once
def _select_first_replies(ids: Sequence[int]) -> Executable:
    rank = func.row_number().over(partition_by=Comment.parent_id, order_by=Comment.id)
    inner = select(Comment.id, rank.label("rank")).where(Comment.parent_id.in_(ids)).subquery()
    return (
        select(Comment, Person.public_name)
        .join(inner, inner.c.id == Comment.id)
        .join(Person, Person.id == Comment.author_id)
        .where(inner.c.rank <= REPLIES_SHOWN)
        .order_by(Comment.id)
    )


def _assemble_threads(
    roots: Sequence[tuple[Comment, str, int]], replies: Sequence[tuple[Comment, str]], viewer: int | None
) -> list[DisplayedComment]:
    """Group comments and their replies into threads. Hidden text is included only if `viewer` wrote it."""
    ids = [root[0].id for root in roots] + [reply[0].id for reply in replies]
    statuses = moderation_queries.load_moderation_status({"comment": ids})
    texts: dict[int, list[CommentText]] = {comment_id: [] for comment_id in ids}
    for text in db.session.scalars(*_select_texts(ids)):
        texts[text.comment_id].append(text)

    def build_displayed(
        comment: Comment, name: str, reply_count: int = 0, children: tuple[DisplayedComment, ...] = ()
    ) -> DisplayedComment:
        """Build a comment's display record. The text of a hidden comment is included only for its author."""
        status = statuses[("comment", comment.id)]
        is_visible = status.hidden is None or viewer == comment.author_id
        visible_texts = tuple(texts[comment.id]) if is_visible else ()
        if status.hidden:
            visible_texts = tuple(map(_copy_as_written, visible_texts))
        return DisplayedComment(
            comment, name, visible_texts, status.token, status.hidden, reply_count, children
        )

    replies_by_parent: dict[int, list[DisplayedComment]] = {}
    for comment, name in replies:
        replies_by_parent.setdefault(comment.parent_id or 0, []).append(build_displayed(comment, name))
    return [
        build_displayed(root_comment, name, reply_count, tuple(replies_by_parent.get(root_comment.id, ())))
        for root_comment, name, reply_count in roots
    ]


def count_stances(proposal_id: int) -> dict[str, int]:
    """Count a proposal's visible comments by stance, without replies."""
    return {row[0]: row[1] for row in db.session.execute(*_select_stance_counts(proposal_id))}


@built_once
def _select_stance_counts(proposal_id: int) -> Select[str, int]:
    return (
        select(Comment.stance, func.count())
        .where(Comment.proposal_id == proposal_id, Comment.parent_id.is_(None))
        .where(Comment.id.not_in(moderation_queries.hidden_ids("comment")))
        .group_by(Comment.stance)
    )


def by_token(token: str, proposal_id: int) -> Comment:
    key = moderation_queries.find_contribution(token)
    comment = db.session.get(Comment, key.said_id) if key is not None and key.kind == "comment" else None
    comment = require_found(comment, NO_COMMENT)
    return require_found(comment if comment.proposal_id == proposal_id else None, NO_COMMENT)


def newest_text(comment_id: int) -> CommentText:
    query = select(CommentText).where(CommentText.comment_id == comment_id)
    return db.session.scalars(query.order_by(CommentText.number.desc()).limit(1)).one()


def editions(comment_id: int, since: int) -> list[str]:
    """Return a comment's texts from edition `since` on, plus earlier ones shown struck through beside a correction."""
    query = select(CommentText).where(CommentText.comment_id == comment_id).order_by(CommentText.number)
    texts = db.session.scalars(query).all()
    struck = {edition.number - 1 for edition in texts if edition.correction}
    return [edition.text for edition in texts if edition.number >= since or edition.number in struck]


def is_hidden(comment_id: int) -> bool:
    return bool(moderation_queries.hidden("comment", [comment_id]))


def get_contribution_texts(ids: Sequence[int]) -> dict[int, ContributionText]:
    root = get_alias(Comment, "root")
    query = (
        select(Comment, CommentText, SubjectRow)
        .join(CommentText, CommentText.comment_id == Comment.id)
        .join(SubjectRow, SubjectRow.id == Comment.proposal_id)
        .outerjoin(root, root.id == Comment.parent_id)
        .where(Comment.id.in_(ids), CommentText.number == _select_newest_edition_number())
    )
    return {
        comment.id: ContributionText(
            comment.author_id,
            text.text,
            f"/proposals/{subject.code}/discussion",
            subject.place_id,
            subject.path,
            text.number,
        )
        for comment, text, subject in db.session.execute(query)
    }


def _copy_as_written(text: CommentText) -> CommentText:
    """Return an unsaved copy of a hidden version with its original text, for its author."""
    original = mask_queries.read_original(text, "text")
    return CommentText(number=text.number, text=original, correction=text.correction, at=text.at)


def _select_newest_edition_number() -> Any:
    inner = get_alias(CommentText, "newest")
    newest = select(func.max(inner.number)).where(inner.comment_id == CommentText.comment_id)
    return newest.correlate(CommentText).scalar_subquery()


# Summaries for the D2 notice


def arguments(ids: Sequence[int]) -> dict[int, dict[str, int]]:
    """Count each proposal's comments by stance, replies, questions and unanswered questions, keyed by proposal id.

    Those on proposals merged into it are included. Hidden contributions are counted only under ``hidden``.
    """
    parts = db.session.execute(select(select_merged(ids))).all()
    part_counts = _count_posts([part.id for part in parts])
    totals: dict[int, Counter[str]] = {proposal_id: Counter() for proposal_id in ids}
    for part in parts:
        totals[part.whole].update(part_counts[part.id])
    return {proposal_id: dict(total) for proposal_id, total in totals.items()}


def list_merged_discussions(proposal_id: int) -> list[tuple[Proposal, dict[str, int]]]:
    """Return the proposals merged into this one, each with the counts of its own posts."""
    merged = list_merged_proposals([proposal_id])[proposal_id]
    counts = _count_posts([proposal.id for proposal in merged])
    return [(proposal, counts[proposal.id]) for proposal in merged]


def list_merged_proposals(ids: Sequence[int]) -> dict[int, list[Proposal]]:
    """Return, by proposal id, the proposals merged into it."""
    parts = select_merged(ids)
    query = select(parts.c.whole, Proposal).join(Proposal, Proposal.id == parts.c.id)
    merged: dict[int, list[Proposal]] = {proposal_id: [] for proposal_id in ids}
    for whole_id, part in db.session.execute(query.where(parts.c.id != parts.c.whole).order_by(Proposal.id)):
        merged[whole_id].append(part)
    return merged


def _count_posts(ids: Sequence[int]) -> dict[int, dict[str, int]]:
    counts: dict[int, dict[str, int]] = {id_: {} for id_ in ids}
    is_hidden_post = Comment.id.in_(moderation_queries.hidden_ids("comment"))
    is_reply = Comment.parent_id.is_not(None)
    query = select(Comment.proposal_id, Comment.stance, is_reply, is_hidden_post, func.count())
    query = query.where(Comment.proposal_id.in_(ids))
    rows = db.session.execute(query.group_by(Comment.proposal_id, Comment.stance, is_reply, is_hidden_post))
    for proposal_id, stance, reply, hidden, count in rows:
        key = "hidden" if hidden else "replies" if reply else stance or "none"
        counts[proposal_id][key] = counts[proposal_id].get(key, 0) + count
    for proposal_id, question_counts in _count_questions(ids).items():
        hidden_total = question_counts.pop("hidden", 0) + counts[proposal_id].get("hidden", 0)
        counts[proposal_id] |= question_counts | ({"hidden": hidden_total} if hidden_total else {})
    return counts


def _count_questions(ids: Sequence[int]) -> dict[int, dict[str, int]]:
    """Count each proposal's visible, unanswered and hidden questions, by proposal id."""
    is_hidden_post = Question.id.in_(moderation_queries.hidden_ids("question"))
    query = (
        select(Question.proposal_id, is_hidden_post, func.count(), func.count(Answer.question_id))
        .outerjoin(Answer, Answer.question_id == Question.id)
        .where(Question.proposal_id.in_(ids))
        .group_by(Question.proposal_id, is_hidden_post)
    )
    counts: dict[int, dict[str, int]] = {}
    for proposal_id, hidden, count, answered in db.session.execute(query):
        proposal_counts = counts.setdefault(proposal_id, {})
        proposal_counts |= (
            {"hidden": count} if hidden else {"questions": count, "unanswered": count - answered}
        )
    return counts


def list_latest_visible(ids: Sequence[int], most: int) -> Mapping[int, list[tuple[str, str]]]:
    """Return (stance, current text) of each proposal's latest `most` visible comments with a stance, oldest first."""
    by_proposal: dict[int, list[tuple[str, str]]] = {id_: [] for id_ in ids}
    for proposal_id, stance, text in db.session.execute(*_select_latest_visible(ids, most)):
        by_proposal[proposal_id].append((stance, text))
    return by_proposal


@built_once
def _select_latest_visible(ids: Sequence[int], most: int) -> Select[int, str, str]:
    rank = func.row_number().over(partition_by=Comment.proposal_id, order_by=Comment.id.desc())
    inner = (
        select(Comment.id, rank.label("rank"))
        .where(Comment.proposal_id.in_(ids), or_(Comment.stance != "", Comment.stance.is_(None)))
        .where(Comment.parent_id.is_(None), Comment.id.not_in(moderation_queries.hidden_ids("comment")))
        .subquery()
    )
    return (
        select(Comment.proposal_id, Comment.stance, CommentText.text)
        .join(inner, inner.c.id == Comment.id)
        .join(CommentText, CommentText.comment_id == Comment.id)
        .where(inner.c.rank <= most, CommentText.number == _select_newest_edition_number())
        .order_by(Comment.id)
    )
