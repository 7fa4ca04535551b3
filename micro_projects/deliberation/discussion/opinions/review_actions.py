"""Screening, feasibility and price as one entry, for the simplified procedure (P4, P7)."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

from micro_projects.deliberation.discussion.opinions import actions
from micro_projects.deliberation.discussion.opinions import rules as opinion_rules
from micro_projects.deliberation.discussion.opinions.actions import Given
from micro_projects.deliberation.discussion.opinions.price_rows import Item
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.proposals.proposal import queries as proposals
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.screening.actions import screen

LUMP_SUM = ("全部费用", "项")  # zh only
"""The name and unit of the single line of a price that is not itemised."""


@dataclass(frozen=True, slots=True)
class Review:
    """An officer's findings on a proposal. Without a `price`, the author's estimate is confirmed."""

    passed: bool
    reason: str
    price: Money | None = None
    feasible: bool = True
    ground: str | None = None
    kind: str = ""
    """The category, if the author left it open."""


def review_proposal(by: Actor, proposal: Proposal, review: Review, now: datetime) -> None:
    """Screen a proposal and, if it passes and its price is within the simplified limit, publish its opinions.

    Passing implies a favourable legality opinion, because the negative list excludes what is unlawful. The district,
    standing in for an overdue officer, only screens.
    """
    screen(
        by,
        proposal,
        review.passed,
        review.ground,
        review.reason,
        now,
        kind=review.kind,
        estimate=review.price,
    )
    if not review.passed:
        return
    price = proposal.estimate if review.price is None or not review.feasible else review.price
    proposal.simplified = proposals.cycle_of(proposal).pack.is_small(price)
    if not proposal.simplified or not opinion_rules.gives_all(by, proposal.path):
        return
    opinions = [Given("legality"), Given("feasibility", review.feasible, review.reason)]
    if review.feasible:
        opinions.append(Given("price", items=[Item(*LUMP_SUM, 1000, price)]))
    for given in opinions:
        actions.give_opinion(by, proposal, given, now)
