"""The argument card, as a section of a proposal's page and as data for notices."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import NamedTuple

from flask import render_template
from markupsafe import Markup

from micro_projects.deliberation.discussion import rules as discussion_rules
from micro_projects.deliberation.viewpoints import rules
from micro_projects.deliberation.viewpoints.arguments import queries as argument_queries
from micro_projects.kernel.actor import Actor
from micro_projects.proposals.proposal.models import Proposal
lazy from micro_projects.deliberation.viewpoints.groups.group_statistics import FEWEST

_STATES_WITHOUT_CARD = ("submitted", "seconded", "not_seconded", "screened_in", "screened_out", "approved")
"""Proposal states without a card: before discussion, and once it has become a project."""


def render_section(proposal: Proposal, actor: Actor | None, now: datetime) -> Markup:
    """Render the argument card section of a proposal's page; empty if it has neither arguments nor a survey."""
    if proposal.number is None or proposal.state in _STATES_WITHOUT_CARD:
        return Markup("")
    rows, conversation = argument_queries.on_page(proposal.id)
    may_speak = discussion_rules.may_speak(proposal.state)
    if not rows and conversation is None:
        return Markup("")
    return Markup(  # nosec B704 - a template of ours, escaped there
        render_template(
            "deliberation/viewpoints/_part.html",
            proposal=proposal,
            sides=argument_queries.card(rows),
            words=rules.SIDES,
            speaking=may_speak,
            conversation=conversation,
            fewest=FEWEST,
        )
    )


class CardLine(NamedTuple):
    """One argument as printed in a notice."""

    text: str
    name: str
    agree: int | None
    """Number who agree; None if fewer than five rated it."""
    disagree: int | None


class Card(NamedTuple):
    """A proposal's argument card: the leading arguments on each side, and how many more each side has."""

    for_: list[CardLine]
    against: list[CardLine]
    more_for: int
    more_against: int


def cards(ids: Sequence[int]) -> dict[int, Card]:
    """Return each proposal's argument card, keyed by id, in one query; implements the `get_argument_cards` hook."""
    rows = argument_queries.ranked(ids)
    cards_by_proposal = {}
    for proposal_id in ids:
        sides = {
            side.code: side
            for side in argument_queries.card(
                [row for row in rows if row.argument.proposal_id == proposal_id]
            )
        }
        for_ = sides["for"]
        against = sides["against"]
        cards_by_proposal[proposal_id] = Card(
            [_build_card_line(row) for row in for_.shown],
            [_build_card_line(row) for row in against.shown],
            len(for_.folded),
            len(against.folded),
        )
    return cards_by_proposal


def _build_card_line(row: argument_queries.RankedArgument) -> CardLine:
    """Build an argument's display line, omitting the counts when too few people have rated it."""
    too_few = row.rank.agree + row.rank.disagree < FEWEST
    return CardLine(
        row.argument.text,
        row.name,
        None if too_few else row.rank.agree,
        None if too_few else row.rank.disagree,
    )
