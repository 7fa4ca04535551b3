"""Screening, feasibility and price as one entry (P4, P7)."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime

from micro_projects.deliberation.discussion.opinions import rules
from micro_projects.deliberation.discussion.opinions.price_rows import Item
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.screening.actions import screen
from micro_projects.web import slips
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message
lazy from micro_projects.deliberation.discussion.opinions import actions
lazy from micro_projects.deliberation.discussion.opinions.actions import OpinionInput
lazy from micro_projects.proposals.conditions.activities import waive_maintenance

PRICE_NEEDED = Refusal("price_needed", N_("核定价格须大于零。"), N_("如按估算金额办理，请将价格留空。"), 422)
OVER_LIMIT = N_(
    "%(code)s“%(title)s”的价格超过简易程序限额%(limit)s，将按一般程序办理。"
    "须另行出具分项价格。如价格有误，请返回修改。"
)
WITHIN_LIMIT = N_("%(code)s“%(title)s”原按估算金额适用一般程序，现按此价格改用简易程序。")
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
    items: Sequence[Item] = ()
    """An itemised price, which replaces `price`."""
    day: date | None = None
    """The real day of the decision; None for today."""


def review_proposal(by: Actor, proposal: Proposal, review: Review, now: datetime) -> None:
    """Screen a proposal and, if it passes, assess it."""
    permit(by, "proposal.screen", proposal.place_id, proposal.path)
    screen(
        by,
        proposal,
        review.passed,
        review.ground,
        review.reason,
        now,
        kind=review.kind,
        estimate=review.price,
        day=review.day,
    )
    if review.passed:
        price = rules.total(review.items) if review.items else review.price
        assess_screened(by, proposal, price, review.feasible, review.reason, now, items=review.items)


def assess_screened(
    by: Actor,
    proposal: Proposal,
    price: Money | None,
    feasible: bool,
    reason: str,
    now: datetime,
    *,
    items: Sequence[Item] = (),
) -> None:
    """Choose a newly screened proposal's procedure by its price, and publish the opinions.

    The standard procedure needs an itemised price, so without `items` a feasible proposal's opinions wait.
    Passing implies a favourable legality opinion, because the negative list excludes what is unlawful. The district,
    standing in for an overdue officer, gives no opinions.
    """
    require(price is None or price.fen > 0, PRICE_NEEDED)
    if price is None or not feasible:
        price = proposal.estimate
    ruleset = proposal_queries.cycle_of(proposal).pack
    proposal.simplified = ruleset.is_small(price)
    proposal.screened_price = price
    slips.check_amount(proposal.code, price, proposal.estimate, slips.ESTIMATE)
    if not proposal.simplified and ruleset.procedure == "simplified":
        estimates = (
            proposal.estimate,
            proposal_queries.version(proposal.id, 1).estimate,
        )  # staff may have typed it
        if min(estimates).fen <= ruleset.simplified_limit:
            limit = Money(ruleset.simplified_limit)
            slips.warn(build_message(OVER_LIMIT, code=proposal.code, title=proposal.title, limit=limit))
    elif proposal.simplified and not ruleset.is_small(proposal.estimate):
        slips.warn(build_message(WITHIN_LIMIT, code=proposal.code, title=proposal.title))
    is_assessed = proposal.simplified or items or not feasible
    if not is_assessed or not rules.gives_all(by, proposal.path):
        return
    opinions = [OpinionInput("legality"), OpinionInput("feasibility", feasible, reason)]
    if feasible:
        opinions.append(OpinionInput("price", items=items or [Item(*LUMP_SUM, 1000, price)]))
    screening = proposal_queries.screening(proposal.id)
    for opinion in opinions:
        actions.give_opinion(
            by, proposal, replace(opinion, happened_on=screening.decided_on if screening else None), now
        )
    waive_maintenance(by, proposal, now)
