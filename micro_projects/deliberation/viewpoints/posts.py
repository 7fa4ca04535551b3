"""The public texts of this package that can be reported and hidden."""

from __future__ import annotations

from sqlalchemy import func

from micro_projects.deliberation.moderation import queries as moderation_queries
from micro_projects.deliberation.moderation.post_sources import (
    in_record,
)
from micro_projects.deliberation.moderation.rules import COUNTED_KINDS
from micro_projects.deliberation.viewpoints.arguments.models import Argument
from micro_projects.deliberation.viewpoints.models import Conversation, Statement
from micro_projects.kernel.refusal import N_

_quotes_nothing_hidden = func.coalesce(Argument.comment_id, 0).not_in(
    moderation_queries.hidden_ids("comment")
)

SOURCES = {
    "argument": in_record(
        COUNTED_KINDS["argument"],
        "proposal",
        Argument.id,
        Argument.proposal_id,
        Argument.author_id,
        [Argument.text],
        _quotes_nothing_hidden,
    ),
    "conversation": in_record(
        N_("观点征集"),
        "conversation",
        Conversation.id,
        Conversation.id,
        Conversation.opened_by,
        [Conversation.question, Conversation.about],
    ),
    "statement": in_record(
        COUNTED_KINDS["statement"],
        "conversation",
        Statement.id,
        Statement.conversation_id,
        Statement.author_id,
        [Statement.text],
    ),
}
