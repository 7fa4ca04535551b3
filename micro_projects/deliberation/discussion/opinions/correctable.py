"""Correcting a proposal's price or category. The procedure follows the right price."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from functools import cached_property

from micro_projects.community.audit_trail import hookspecs as audit_trail_hookspecs
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.cycles.ruleset.definition import KINDS
from micro_projects.deliberation.discussion.opinions import actions, queries, rules
from micro_projects.deliberation.discussion.opinions.actions import OpinionInput
from micro_projects.deliberation.discussion.opinions.price_rows import Item
from micro_projects.deliberation.discussion.opinions.review_actions import LUMP_SUM, PRICE_NEEDED
from micro_projects.disclosure.corrections.records import Assessment, Correctable, Edit, Field
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.kernel.next_steps import Link
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.proposals.proposal import disclosure_actions, procedure, procedure_actions
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal import rules as proposal_rules
from micro_projects.proposals.proposal.actions import add_version
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.rules import OVER_CAP
from micro_projects.proposals.proposal.transitions import require_no_interest, require_no_vote
from micro_projects.web import slips
from micro_projects.web.i18n.messages import build_message

OPEN_STATES = ("screened_in", "deliberating", "deferred", "advanced")
_VOTED_STATES = frozenset(
    "on_ballot selected not_funded approved refused reconsidering refused_finally".split()
)
TO_SIMPLIFIED = N_("按更正后的价格，改走简易程序。")
TO_STANDARD = N_("按更正后的价格，改走一般程序。")
STAYS_STANDARD = N_("本批简易程序的提案已经交付表决，这件提案仍按一般程序办理。")
DISCUSSED_AGAIN = N_("商议依据的是原来的价格，这件提案退回商议。")
NEW_VERSION = N_("类别写入提案的新一版文本，资金上限和所需材料按新类别执行。")
CATEGORY_DISCUSSED = N_("商议依据的是原来的类别，这件提案退回商议。")
CATEGORY_VOTED = Refusal(
    "category_voted",
    N_("提案类别属于已交付表决的文本内容，不得更正。"),
    N_("如正在表决，可提出动议，宣布本轮表决作废。如已立项，请按原类别办理，并对不适用的验收项注明理由。"),
)
PRICE_VOTED = Refusal(
    "price_voted",
    N_("提案已按该价格交付表决，更正不得改动选票和表决结果。"),
    N_("如正在表决，可提出动议，宣布本轮表决作废。如已立项，请提出变更，结余资金将退回。"),
)


@dataclass
class _AssessedRecord(Correctable):
    """Something in a proposal on which the professional opinions rest."""

    roles = frozenset({"officer"})

    proposal: Proposal

    @cached_property
    def _opinions(self) -> queries.CurrentOpinions:
        return queries.get_current_opinions(self.proposal)

    @cached_property
    def _items(self) -> dict[str, Item]:
        """The lines of the price, by field name."""
        opinion = self._opinions.of.get("price")
        if opinion is None:
            return {"price": Item(*LUMP_SUM, 1000, self.proposal.screened_price or self.proposal.estimate)}
        rows = queries.items([opinion.id])[opinion.id]
        is_lump_sum = [row.quantity for row in rows] == [1000]
        return {
            "price" if is_lump_sum else f"price-{row.number}": Item(
                row.item, row.unit, row.quantity, row.unit_price
            )
            for row in rows
        }

    def list_interested(self) -> Collection[int]:
        """Return the authors and their households."""
        return audit_trail_hookspecs.find_interested_people("proposal", self.proposal.id)

    def _give_opinion(self, officer: Actor, kind: str, items: Sequence[Item], now: datetime) -> None:
        opinion = OpinionInput(kind, items=items)
        if earlier := self._opinions.of.get(kind):
            opinion = replace(
                opinion,
                favourable=earlier.favourable,
                explanation=earlier.explanation_told,
                capacity=earlier.capacity if earlier.capacity in rules.RECORDED else "officer",
                given_by=earlier.given_by_told,
                file_ids=[file.id for file in queries.files([earlier.id])[earlier.id]],
            )
        actions.give_opinion(officer, self.proposal, opinion, now)


@dataclass
class Price(_AssessedRecord):
    """The price entered at screening or in the price opinion."""

    kind = "price"
    hint = N_("系统将按更正后的价格，重新确定适用简易程序还是一般程序。")

    def list_fields(self) -> Sequence[Field]:
        """Return the price, or the unit price of each of its lines."""
        if "price" in self._items:
            return [Field("price", N_("核定价格"), "money", self._items["price"].unit_price)]
        return [
            Field(name, N_("单价"), "money", item.unit_price, item.item) for name, item in self._items.items()
        ]

    def find_obstacle(self) -> Refusal | None:
        """Refuse once the price is on a ballot."""
        return None if self.proposal.state in OPEN_STATES else PRICE_VOTED

    def is_own_draft(self, by: Actor) -> bool:
        """Return whether `by` screened the proposal, and neither an opinion nor a notice has followed."""
        screening = proposal_queries.screening(self.proposal.id)
        is_own = screening is not None and screening.decided_by == by.id
        return is_own and not self._opinions.of and not log_queries.newest(self.proposal.id, "D1")

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        """Check the new price against the cap, and say which procedure follows."""
        proposal = self.proposal
        price = rules.total(self._list_new_items(edit))
        ruleset = proposal_queries.cycle_of(proposal).pack
        require_no_interest(edit.requester, proposal)
        require_no_vote(proposal)
        require(self._opinions.feasible is not False, rules.NOT_FEASIBLE)
        require(all(value.fen > 0 for value in edit.values.values()), PRICE_NEEDED)
        require(price <= ruleset.cap(proposal.kind), OVER_CAP, estimate=price, cap=ruleset.cap(proposal.kind))
        if not self._is_estimate_by_staff():
            slips.check_amount(proposal.code, price, proposal.estimate, slips.ESTIMATE)
        effects = [DISCUSSED_AGAIN] if proposal.state == "advanced" else []
        if self._becomes_simplified(price):
            effects.append(TO_SIMPLIFIED)
        elif proposal.simplified != ruleset.is_small(price):
            effects.append(TO_STANDARD if proposal.simplified else STAYS_STANDARD)
        return Assessment([build_message(effect) for effect in effects])

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        """Give the opinions again with the right price, under the procedure that it calls for."""
        proposal = self.proposal
        officer = edit.requester
        items = self._list_new_items(edit)
        price = rules.total(items)
        earlier = self._opinions.of
        if proposal.state == "advanced":
            disclosure_actions.reopen_deliberation(officer, proposal, now)
        joins_simplified = self._becomes_simplified(price)
        has_new_text = self._is_estimate_by_staff()
        if has_new_text:
            text = proposal_queries.version(proposal.id, proposal.version).words
            add_version(proposal, replace(text, estimate=price), officer.id, now)
        proposal.screened_price = price
        proposal.simplified = proposal.simplified or joins_simplified
        if proposal.simplified or earlier:
            for kind in ("legality", "feasibility"):
                if has_new_text if kind in earlier else joins_simplified:
                    self._give_opinion(officer, kind, (), now)
            self._give_opinion(officer, "price", items, now)
        procedure_actions.apply_limit(officer, proposal, price, now)
        newest = log_queries.newest(proposal.id, "D1")
        if has_new_text and newest:  # the notice printed the wrong estimate
            disclosure_actions.supplement(officer, "D1", proposal, now, why="fact")

    def _list_new_items(self, edit: Edit) -> list[Item]:
        return [
            Item(item.item, item.unit, item.quantity, edit.values.get(name, item.unit_price))
            for name, item in self._items.items()
        ]

    def _is_estimate_by_staff(self) -> bool:
        """Return whether the author left the estimate open, so that the wrong price became the estimate too."""
        was_open = not proposal_queries.version(self.proposal.id, 1).estimate
        return was_open and self.proposal.estimate == rules.total(list(self._items.values()))

    def _becomes_simplified(self, price: Money) -> bool:
        cycle = proposal_queries.cycle_of(self.proposal)
        return (
            not self.proposal.simplified
            and cycle.pack.is_small(price)
            and not procedure.load_states(cycle.id).get(True, set()) & _VOTED_STATES
        )


@dataclass
class Category(_AssessedRecord):
    """Whether a proposal is works, goods or a service. That is part of its hashed text (invariant 3)."""

    kind = "category"
    allows_clerical = False

    def list_fields(self) -> Sequence[Field]:
        return [Field("kind", N_("类别"), "choice", self.proposal.kind, choices=tuple(KINDS.items()))]

    def find_obstacle(self) -> Refusal | None:
        """Refuse once the text is on a ballot."""
        return CATEGORY_VOTED if self.proposal.state in _VOTED_STATES else None

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        """Check the proposal against the new category's cap and need for a survey."""
        proposal = self.proposal
        kind = edit.values["kind"]
        require(kind in KINDS, proposal_rules.KIND_NEEDED)
        require_no_interest(edit.requester, proposal)
        require_no_vote(proposal)
        require(self._opinions.feasible is not False, rules.NOT_FEASIBLE)
        cost = max(proposal.estimate, rules.total(list(self._items.values())))
        cap = proposal_queries.cycle_of(proposal).pack.cap(kind)
        require(cost <= cap, OVER_CAP, estimate=cost, cap=cap)
        lacks_survey = proposal_rules.survey_missing(proposal.organisation, kind, proposal.survey_answers)
        require(not lacks_survey, proposal_rules.SURVEY_FOR_NEW_KIND, least=proposal_rules.SURVEY_ANSWERS)
        effects = [NEW_VERSION, CATEGORY_DISCUSSED] if proposal.state == "advanced" else [NEW_VERSION]
        return Assessment([build_message(effect) for effect in effects])

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        """Store a new version, carry the opinions over to it, and post it if a notice printed the old one."""
        proposal = self.proposal
        officer = edit.requester
        items = list(self._items.values())
        if proposal.state == "advanced":
            disclosure_actions.reopen_deliberation(officer, proposal, now)
        text = proposal_queries.version(proposal.id, proposal.version).words
        add_version(proposal, replace(text, kind=edit.values["kind"]), officer.id, now)
        for kind in ("legality", "feasibility", "price"):
            if kind in self._opinions.of:
                self._give_opinion(officer, kind, items if kind == "price" else (), now)
        if log_queries.newest(proposal.id, "D1"):
            disclosure_actions.supplement(officer, "D1", proposal, now, why="fact")


def list_price_records(subject: SubjectRow) -> list[Correctable]:
    """Return the price of a proposal that passed screening, and the category of one that has or still can."""
    proposal = db.session.get_one(Proposal, subject.id)
    owner = (subject, subject.code, subject.id)
    page = Link("proposals.proposal", {"code": subject.code})
    category = Category(*owner, build_message(N_("类别")), page, proposal)
    if proposal.state in (*OPEN_STATES, *_VOTED_STATES):
        return [Price(*owner, build_message(N_("核定价格")), page, proposal), category]
    return [category] if proposal.kind and proposal.number and proposal.state in procedure.UNSCREENED else []
