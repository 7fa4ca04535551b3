"""Commands to comment, reply and edit (P7). An edit after ten minutes is shown as a correction."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.files.uploads import StoredUpload
from micro_projects.community.people.models import RollEntry
from micro_projects.deliberation.discussion import notifications, rules
from micro_projects.deliberation.discussion.comments import queries
from micro_projects.deliberation.discussion.comments import rules as comment_rules
from micro_projects.deliberation.discussion.comments.models import Comment, CommentText
from micro_projects.deliberation.discussion.contributions import (
    clean_contribution,
    get_author_id,
    get_on_behalf_of,
    notify_if_assisted,
)
from micro_projects.deliberation.discussion.photos.actions import attach_photo
from micro_projects.deliberation.moderation import actions as moderation_actions
from micro_projects.deliberation.moderation import review_actions
from micro_projects.deliberation.moderation.holding import hold_if_required
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.page_queries import authors
from micro_projects.web.access import permit


def comment(
    by: Actor,
    proposal: Proposal,
    stance: str,
    words: str,
    now: datetime,
    *,
    entry: RollEntry | None = None,
    photo: StoredUpload | None = None,
) -> Comment:
    """Post a comment on a proposal, and notify its authors.

    A community worker passes a resident's roll `entry` to post on their behalf.
    """
    permit(by, "deliberation.comment", proposal.place_id, proposal.path)
    require(stance in comment_rules.STANCES, rules.UNKNOWN_CHOICE)
    row = _store_comment(by, proposal, stance, parent=None, text=words, now=now, entry=entry)
    attach_photo(by, proposal, "comment", row.id, photo, now)
    return row


def reply(
    by: Actor,
    proposal: Proposal,
    parent: Comment,
    words: str,
    now: datetime,
    *,
    entry: RollEntry | None = None,
) -> Comment:
    permit(by, "deliberation.comment", proposal.place_id, proposal.path)
    require(parent.proposal_id == proposal.id, comment_rules.NO_COMMENT)
    require(parent.parent_id is None, comment_rules.ONE_LEVEL)
    require(not queries.is_hidden(parent.id), comment_rules.COMMENT_HIDDEN)
    return _store_comment(by, proposal, stance="", parent=parent, text=words, now=now, entry=entry)


def revise(
    by: Actor, proposal: Proposal, comment: Comment, words: str, now: datetime, *, correcting: bool
) -> CommentText:
    """Store a new edition of the user's own comment.

    After ten minutes, a new edition is marked as a correction, which `correcting` must confirm.
    """
    permit(by, "deliberation.revise", proposal.place_id, proposal.path)
    require(comment.proposal_id == proposal.id, comment_rules.NO_COMMENT)
    require(by.person_id == comment.author_id, comment_rules.NOT_OWN)
    require(rules.may_comment(proposal.state), rules.NOT_DELIBERATING)
    require(not queries.is_hidden(comment.id), comment_rules.COMMENT_HIDDEN)
    words = clean_contribution(words, comment_rules.LONGEST)
    newest = queries.newest_text(comment.id)
    require(words != newest.text, comment_rules.SAME_WORDS)
    require(newest.number < comment_rules.MOST_EDITIONS, comment_rules.ENOUGH)
    late = comment_rules.is_correction(comment.at, now)
    require(correcting or not late, comment_rules.EDIT_OVER)
    text = _store_text_edition(comment, newest.number + 1, words, late, now)
    act = "deliberation.correct" if late else "deliberation.edit"
    audit_trail.write_audit_entry(by, act, proposal.ref, now, comment=comment.id, number=text.number)
    review_actions.recheck_edited_contribution("comment", comment.id, now)
    hold_if_required("comment", comment.id, proposal.place_id, now)
    return text


def _store_comment(
    by: Actor,
    proposal: Proposal,
    stance: str,
    parent: Comment | None,
    text: str,
    now: datetime,
    entry: RollEntry | None,
) -> Comment:
    require(rules.may_comment(proposal.state), rules.NOT_DELIBERATING)
    text = clean_contribution(text, comment_rules.LONGEST)
    author_id = get_author_id(by, proposal, entry)
    ruleset = proposal_queries.cycle_of(proposal).pack
    moderation_actions.enforce_posting_limit(
        by, proposal.place_id, proposal.path, now, ruleset, speaker=author_id
    )
    row = Comment(
        proposal_id=proposal.id,
        author_id=author_id,
        parent_id=parent.id if parent else None,
        version=proposal.version,
        stance=stance,
        by_staff=by.id != author_id,
        at=now,
    )
    db.session.add(row)
    db.session.flush()
    _store_text_edition(row, 1, text, False, now)
    token = moderation_actions.register_contribution("comment", row.id, author_id, proposal.place_id, now)
    url = f"/proposals/{proposal.code}/discussion/{token}"
    notify_if_assisted(by, author_id, proposal.title, url, now)
    recipients = {parent.author_id} if parent else authors(proposal.id)
    msgid = notifications.REPLIED if parent else notifications.COMMENTED
    notifications.send(recipients - {author_id}, msgid, proposal, now, url=url)
    facts = {"comment": row.id} | ({"reply_to": parent.id} if parent else {})
    audit_trail.write_audit_entry(
        by, "deliberation.comment", proposal.ref, now, on_behalf_of=get_on_behalf_of(by, author_id), **facts
    )
    return row


def _store_text_edition(
    comment: Comment, number: int, text: str, correction: bool, now: datetime
) -> CommentText:
    row = CommentText(
        comment_id=comment.id,
        number=number,
        author_id=comment.author_id,
        text=text,
        correction=correction,
        at=now,
    )
    db.session.add(row)
    db.session.flush()
    return row
