"""Hook implementations for viewpoint surveys and arguments."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial

from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.inbox import hookspecs as inbox_hookspecs
from micro_projects.community.next_steps import hookspecs as next_step_hookspecs
from micro_projects.deliberation.discussion import hookspecs as discussion_hookspecs
from micro_projects.deliberation.moderation import hookspecs as moderation_hookspecs
from micro_projects.deliberation.moderation.rules import ContributionText
from micro_projects.deliberation.viewpoints import argument_card, next_steps
from micro_projects.deliberation.viewpoints.arguments import queries as argument_queries
from micro_projects.deliberation.viewpoints.arguments.models import Argument
from micro_projects.deliberation.viewpoints.models import Conversation, Statement
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.corrections.notes import list_own_note
from micro_projects.extensions import db
from micro_projects.kernel.subject import SubjectLink
from micro_projects.proposals import hookspecs as proposal_hookspecs


def describe(ids: Sequence[int]) -> dict[int, SubjectLink]:
    query = select(Conversation.id, Conversation.question, SubjectRow.code)
    query = query.join(SubjectRow, SubjectRow.id == Conversation.id).where(Conversation.id.in_(ids))
    return {row[0]: SubjectLink(row[1], f"/conversations/{row[2]}") for row in db.session.execute(query)}


def load_statement_texts(ids: Sequence[int]) -> dict[int, ContributionText]:
    """Return each statement's author, text and location, by id.

    The author is returned for moderation; survey pages never show it.
    """
    query = (
        select(Statement, SubjectRow.code, SubjectRow.place_id, SubjectRow.path)
        .join(SubjectRow, SubjectRow.id == Statement.conversation_id)
        .where(Statement.id.in_(ids))
    )
    return {
        row[0].id: ContributionText(row[0].author_id, row[0].text, f"/conversations/{row[1]}", row[2], row[3])
        for row in db.session.execute(query)
    }


def load_argument_texts(ids: Sequence[int]) -> dict[int, ContributionText]:
    query = (
        select(Argument, SubjectRow.code, SubjectRow.place_id, SubjectRow.path)
        .join(SubjectRow, SubjectRow.id == Argument.proposal_id)
        .where(Argument.id.in_(ids))
    )
    return {
        row[0].id: ContributionText(
            row[0].author_id, row[0].text, f"/proposals/{row[1]}/arguments", row[2], row[3]
        )
        for row in db.session.execute(query)
    }


def card_words(comment_id: int) -> list[str]:
    """Return the texts of the arguments quoted from a comment."""
    return list(db.session.scalars(select(Argument.text).where(Argument.comment_id == comment_id)))


BINDINGS = (
    disclosure_hookspecs.list_correctable.bind(
        "conversation", partial(list_own_note, "viewpoints.conversation")
    ),
    moderation_hookspecs.list_card_quotations.bind("comment", card_words),
    discussion_hookspecs.list_hidden_card_passages.bind(argument_queries.hidden_words),
    discussion_hookspecs.find_comments_on_card.bind(argument_queries.on_card),
    inbox_hookspecs.describe_subjects.bind("conversation", describe),
    moderation_hookspecs.get_contributions.bind("statement", load_statement_texts),
    moderation_hookspecs.get_contributions.bind("argument", load_argument_texts),
    discussion_hookspecs.get_argument_cards.bind(argument_card.cards),
    next_step_hookspecs.list_next_steps.bind("viewpoints", next_steps.list_steps),
    proposal_hookspecs.render_proposal_sections.bind(argument_card.render_section),
)
