"""What deliberation answers and hears: the council's motion to advance, and the minutes that stand (D2)."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from functools import partial

from micro_projects.deliberation.discussion import council_actions, desk_queries, page_queries, part, rules
from micro_projects.deliberation.discussion.comments import queries as comment_queries
from micro_projects.deliberation.discussion.opinions import queries as opinion_queries
from micro_projects.deliberation.discussion.photos import queries as photo_queries
from micro_projects.deliberation.discussion.questions import queries as question_queries
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.proposals.conditions.rules import Standing
from micro_projects.web.i18n.messages import AgendaDue, build_message

TITLE = N_("是否交付表决：提案%(code)s《%(title)s》")
TEXT = N_("同意提案%(code)s《%(title)s》（第%(version)d版，价格%(price)s）交付居民表决。")
TEXT_WITHOUT_PRICE = N_(
    "同意提案%(code)s《%(title)s》（第%(version)d版，专业意见认为不可行，没有价格）交付居民表决。"
)
BY_COUNCIL = {
    TEXT: N_("同意提案%(code)s《%(title)s》（第%(version)d版，价格%(price)s）交付议事会逐项表决。"),
    TEXT_WITHOUT_PRICE: N_(
        "同意提案%(code)s《%(title)s》（第%(version)d版，专业意见认为不可行，没有价格）交付议事会逐项表决。"
    ),
}
"""The same motions in a cycle that the council resolves."""


def agenda_due(place_id: int, now: datetime, only: int | None = None) -> list[AgendaDue]:
    """Every proposal that may advance waits for the council (P8); not once its cycle's vote is counted."""
    items = []
    for due in opinion_queries.before_council(place_id, only):
        p = due.proposal
        cap = due.cycle.pack.cap(p.kind)
        if rules.blocked(p.version, due.assessed, cap, owed=False):
            continue
        facts = {"code": p.code, "title": p.title, "version": p.version}
        words = TEXT if due.assessed.price is not None else TEXT_WITHOUT_PRICE
        priced = {"price": due.assessed.price} if due.assessed.price is not None else {}
        text = build_message(
            BY_COUNCIL[words] if due.cycle.pack.resolve_by == "council" else words, **facts, **priced
        )
        items.append(
            AgendaDue(p.ref, p.code, build_message(TITLE, code=p.code, title=p.title), text, due.text_hash)
        )
    return items


def motion_decided(subject_id: int, choice: str, by: Actor, now: datetime) -> None:
    """P8."""
    council_actions.decided(subject_id, choice, by, now)


def legality(ids: Sequence[int]) -> dict[int, Standing]:
    """The legality opinion in force of each proposal that has one (P10)."""
    return {
        one: Standing("legality", row.version, row.favourable, row.given_by_told, row.at)
        for one, row in opinion_queries.newest_legality(ids).items()
    }


price = opinion_queries.price

ANSWERS = {
    ("legality", "proposal"): legality,
    ("legality_rows", "proposal"): page_queries.legality_rows,
    ("price", "proposal"): price,
    ("agenda_due", "proposal.advance"): agenda_due,
    ("agenda_due_of", "proposal.advance"): agenda_due,
    ("motion_decided", "proposal.advance"): motion_decided,
    ("disclosed_facts", "proposal"): council_actions.disclosed_facts,
    ("said", "comment"): comment_queries.said,
    ("editions", "comment"): comment_queries.editions,
    ("said", "question"): question_queries.said,
    ("file_only_for", "comment"): partial(photo_queries.only_for, "comment"),
    ("file_only_for", "question"): partial(photo_queries.only_for, "question"),
    ("owns_file", "comment"): photo_queries.is_authors,
    ("photo_of", "comment"): partial(photo_queries.of, "comment"),
    ("photo_of", "question"): partial(photo_queries.of, "question"),
    ("desk", "deliberation"): desk_queries.desk,
}
LISTENS = (
    ("minutes_stood", "session", council_actions.post_d2),
    ("proposal_parts", "proposal", part.part),
    ("proposal_cost", "proposal", price),
)
