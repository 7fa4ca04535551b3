"""Commands to write an argument, quote one from a comment, and rate one. Each recomputes the proposal's ranking."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people.models import RollEntry
from micro_projects.deliberation.discussion import rules as discussion_rules
from micro_projects.deliberation.discussion.comments import queries as comment_queries
from micro_projects.deliberation.discussion.comments.models import Comment
from micro_projects.deliberation.moderation import actions as moderation_actions
from micro_projects.deliberation.moderation import queries as moderation_queries
from micro_projects.deliberation.viewpoints import rules
from micro_projects.deliberation.viewpoints.actions import get_author_id
from micro_projects.deliberation.viewpoints.arguments import bridging, queries
from micro_projects.deliberation.viewpoints.arguments.models import Argument, ArgumentMark, ArgumentRank
from micro_projects.extensions import db
from micro_projects.kernel import pii
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.kernel.text import clean_line
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.access import permit


def write(
    by: Actor, proposal: Proposal, side: str, words: str, now: datetime, *, entry: RollEntry | None = None
) -> Argument:
    """Add an argument for or against a proposal.

    A community worker passes a resident's roll `entry` to write on their behalf.
    """
    permit(by, "argument.write", proposal.place_id, proposal.path)
    require(discussion_rules.may_speak(proposal.state), rules.NOT_DELIBERATING)
    resident_id = get_author_id(by, proposal, entry)
    return _add_argument(
        by, proposal, side, argument_text=clean_line(words), author=resident_id, comment=None, now=now
    )


def quote_comment(
    by: Actor, proposal: Proposal, comment: Comment, side: str, words: str, now: datetime
) -> Argument:
    """Create and return an argument that quotes a comment verbatim, in full or in part, under its author's name.

    Allowed for the comment's author or the moderator, who must quote complete sentences on the commenter's side.
    """
    permit(by, "argument.pick", proposal.place_id, proposal.path)
    require(discussion_rules.may_speak(proposal.state), rules.NOT_DELIBERATING)
    is_moderator = by.holds(frozenset({"moderator"}), proposal.path)
    require(is_moderator or comment.author_id == by.person_id, rules.NOT_YOURS)
    require(comment.proposal_id == proposal.id, rules.NO_COMMENT)
    require(comment.id not in moderation_queries.hidden("comment", [comment.id]), rules.HIDDEN)
    require(not queries.on_card([comment.id]), rules.ON_CARD)
    words = clean_line(words)
    comment_text = clean_line(comment_queries.newest_text(comment.id).text)
    require(words in comment_text, rules.NOT_IN_COMMENT)
    if comment.author_id != by.person_id:  # it is published under another person's name
        same_side = comment.stance not in rules.SIDES or comment.stance == side
        require(same_side and rules.whole_sentences(comment_text, words), rules.NOT_WHOLE)
    return _add_argument(
        by, proposal, side, argument_text=words, author=comment.author_id, comment=comment, now=now
    )


def _add_argument(
    by: Actor,
    proposal: Proposal,
    side: str,
    argument_text: str,
    author: int,
    comment: Comment | None,
    now: datetime,
) -> Argument:
    """Validate, store and rank an argument. The argument is either newly written or taken from `comment`."""
    require(side in rules.SIDES, rules.UNKNOWN_SIDE)
    require(argument_text, rules.EMPTY)
    require(len(argument_text) <= rules.LONGEST, rules.TOO_LONG, most=rules.LONGEST)
    pii.require_no_personal_numbers(argument_text)
    existing = queries.list_authors_and_texts(proposal.id)
    require(argument_text not in [text for _, text in existing], rules.SAID_ALREADY)
    if comment is None or comment.author_id == by.person_id:
        written_count = queries.written_by(proposal.id, author)
        require(written_count < rules.OWN_ARGUMENTS, rules.ENOUGH_SAID, most=rules.OWN_ARGUMENTS)
    if comment is None:
        ruleset = proposal_queries.cycle_of(proposal).pack
        moderation_actions.enforce_posting_limit(
            by, proposal.place_id, proposal.path, now, ruleset, speaker=author
        )
    row = Argument(
        proposal_id=proposal.id,
        number=len(existing) + 1,
        side=side,
        text=argument_text,
        author_id=author,
        comment_id=comment.id if comment else None,
        picked_by=by.id if comment else None,
        at=now,
    )
    db.session.add(row)
    db.session.flush()
    moderation_actions.register_contribution("argument", row.id, author, proposal.place_id, now)
    act = "argument.pick" if comment else "argument.write"
    on_behalf_of = None if comment or by.person_id == author else author
    audit_trail.write_audit_entry(
        by, act, proposal.ref, now, on_behalf_of=on_behalf_of, argument=row.number, side=side
    )
    _update_ranking(proposal, row)
    return row


def rate_argument(
    by: Actor,
    proposal: Proposal,
    number: int,
    agrees: bool,
    now: datetime,
    *,
    entry: RollEntry | None = None,
) -> None:
    """Rate another person's argument and re-rank; a rating can change while discussion lasts."""
    permit(by, "argument.mark", proposal.place_id, proposal.path)
    require(discussion_rules.may_speak(proposal.state), rules.NOT_DELIBERATING)
    resident_id = get_author_id(by, proposal, entry)
    row = queries.argument(proposal.id, number)
    require(row.author_id != resident_id, rules.OWN_ARGUMENT)
    require(not queries.is_hidden(row), rules.HIDDEN)
    entry_id = entry.id if entry else by.roll_entry(proposal.place_id)
    assert entry_id is not None
    existing_mark = db.session.get(ArgumentMark, (row.id, entry_id))
    if existing_mark is None:
        db.session.add(ArgumentMark(argument_id=row.id, entry_id=entry_id, agrees=agrees))
        on_behalf_of = None if by.person_id == resident_id else resident_id
        audit_trail.write_audit_entry(by, "argument.mark", proposal.ref, now, on_behalf_of=on_behalf_of)
    else:
        existing_mark.agrees = agrees
    db.session.flush()
    _update_ranking(proposal, row)


def _update_ranking(proposal: Proposal, changed: Argument) -> None:
    """Recompute and store the ranking of a proposal's arguments after `changed` was added or rated."""
    grouping = queries.groups(proposal.id, proposal.place_id)
    marks = queries.marks(proposal.id, grouping)
    total = queries.total(changed)
    ranks = queries.ranks(proposal.id)
    if changed.id not in ranks:
        ranks[changed.id] = ArgumentRank(argument_id=changed.id)
        db.session.add(ranks[changed.id])
    ranks[changed.id].agree = total.right
    ranks[changed.id].disagree = total.wrong
    for position, argument_id in enumerate(bridging.order(marks), 1):
        ranks[argument_id].place = position
        ranks[argument_id].basis = grouping.basis
    db.session.flush()
