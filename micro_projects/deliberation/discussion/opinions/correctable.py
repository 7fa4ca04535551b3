"""Correcting a proposal's price or category. The procedure follows the right price."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from functools import cached_property
from typing import Any

from sqlalchemy import select

from micro_projects.community.audit_trail import hookspecs as audit_trail_hookspecs
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.inbox import actions as inbox
from micro_projects.cycles.ruleset.definition import KINDS
from micro_projects.deliberation.discussion.opinions import queries, rules
from micro_projects.deliberation.discussion.opinions.price_rows import Item
from micro_projects.deliberation.discussion.opinions.review_actions import LUMP_SUM, PRICE_NEEDED
from micro_projects.deliberation.discussion.real_days import check_day
from micro_projects.deliberation.discussion.rules import LONGEST_ANSWER
from micro_projects.disclosure.corrections.queries import load_new_values
from micro_projects.disclosure.corrections.rebuilding import list_subjects
from micro_projects.disclosure.corrections.records import Assessment, Correctable, Edit, Field
from micro_projects.disclosure.corrections.rows import Cell, RowRecord, build_cell
from micro_projects.disclosure.corrections.rules import PRICED_NOTICES, VOTED_PRICE
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.disclosure.notices.voiding import ask_to_repost
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.kernel.next_steps import Link
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.proposals.conditions.rules import CONDITIONS
from micro_projects.proposals.proposal import disclosure_actions, procedure, procedure_actions
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal import rules as proposal_rules
from micro_projects.proposals.proposal.actions import add_version
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.page_queries import authors
from micro_projects.proposals.proposal.real_days import check_earlier_day
from micro_projects.proposals.proposal.redacted_text import redact_version_and_reason
from micro_projects.proposals.proposal.rules import OVER_CAP
from micro_projects.proposals.proposal.transitions import require_no_interest, require_no_vote
from micro_projects.web import slips
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import Sentence, build_message
lazy from micro_projects.deliberation.discussion.amendments.keeping import repeat_answers, sort_conditions
lazy from micro_projects.deliberation.discussion.opinions import actions
lazy from micro_projects.deliberation.discussion.opinions.actions import OpinionInput
lazy from micro_projects.disclosure.notices.correction_rules import adds_outcome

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
_CONDITION_KEPT = N_("%(condition)s沿用到新一版文本。")
_CONDITION_LAPSES = N_("原有的%(condition)s不再适用，须重新登记。")
CATEGORY_VOTED = Refusal(
    "category_voted",
    N_("提案类别属于已交付表决的文本内容，不得更正。"),
    N_(
        "请添加补充说明。立项以前，可宣布本轮表决作废或不予审定；立项以后按原类别办理，并对不适用的验收项注明理由。"
    ),
)
PRICE_VOTED = Refusal(
    "price_voted",
    N_("表决期间不能更正价格。"),
    N_("请在表决结束后更正。如错误会影响投票，可提出动议，宣布本轮表决作废。"),
)
_OUTCOME_FIXED = Refusal(
    "reason_changes_outcome",
    N_("更正不得在理由或说明中写入不同的结论。"),
    N_("结论有误的，请按本页的提示办理。"),
    422,
)
_OPINION_LABELS = {
    "legality": N_("合法性意见"),
    "feasibility": N_("可行性意见"),
    "price": N_("价格意见的文字"),
}
_OVERSTATED = N_("价格应为%(price)s；交付表决的%(voted)s只作为资金上限，按实际支出结算，结余退回。")
_UNDERSTATED = N_(
    "价格应为%(price)s；交付表决的是%(voted)s，立项不得超过此数。差额须在立项后申请变更，或不予审定后重新提案。"
)
_REESTIMATED = N_("工作人员已更正您的提案%(code)s的估价，请查看。")
_AS_VOTED = N_("价格仍为交付表决的%(voted)s，此前的更正有误。")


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

    def _describe_conditions(self, changed_field: str) -> list[Sentence]:
        """Say what a new version with this field changed does to each recorded ballot condition."""
        kept, lapsing = sort_conditions(self.proposal, changed_field)
        return [
            build_message(msgid, condition=build_message(CONDITIONS[kind]))
            for msgid, kinds in ((_CONDITION_KEPT, kept), (_CONDITION_LAPSES, lapsing))
            for kind in kinds
        ]

    def _add_version(self, officer: Actor, changed_field: str, value: Any, now: datetime) -> None:
        """Store a new version of the text, with the ballot conditions that do not rest on the changed field."""
        proposal = self.proposal
        kept, _lapsing = sort_conditions(proposal, changed_field)
        text = proposal_queries.version(proposal.id, proposal.version).words
        add_version(proposal, replace(text, **{changed_field: value}), officer.id, now)
        repeat_answers(officer, proposal, kept, now)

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
    """The price entered at screening or in the price opinion, and the estimate from which it may be copied."""

    kind = "price"
    hint = N_("估价也填错的，请一并更正。系统将按更正后的价格，重新确定适用简易程序还是一般程序。")

    def list_fields(self) -> Sequence[Field]:
        """Return the price, or the unit price of each of its lines. Nobody changes the author's estimate alone."""
        is_offered = self.proposal.estimate and not (self._is_estimate_by_staff() or self._is_unpublished())
        estimate = (
            [Field("estimate", N_("提案人的估价"), "money", self.proposal.estimate)] if is_offered else []
        )
        if "price" in self._items:
            return [Field("price", N_("核定价格"), "money", self._items["price"].unit_price), *estimate]
        fields = []
        for name, item in self._items.items():
            fields.append(Field(name, N_("单价"), "money", item.unit_price, item.item))
            if item.quantity % 1000 == 0:
                fields.append(
                    Field(f"{name}-quantity", N_("数量"), "count", item.quantity // 1000, item.item)
                )
        return [*fields, *estimate]

    def is_own_draft(self, by: Actor) -> bool:
        """Return whether `by` screened the proposal, and neither an opinion nor a notice has followed."""
        screening = proposal_queries.screening(self.proposal.id)
        return screening is not None and screening.decided_by == by.id and self._is_unpublished()

    def _is_unpublished(self) -> bool:
        return not self._opinions.of and not log_queries.newest(self.proposal.id, "D1")

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        """Check the new price against the cap, and say which procedure follows."""
        proposal = self.proposal
        price = rules.total(self._list_new_items(edit))
        ruleset = proposal_queries.cycle_of(proposal).pack
        require_no_interest(edit.requester, proposal)
        require_no_vote(proposal)
        require(self._opinions.feasible is not False, rules.NOT_FEASIBLE)
        require(
            all(value.fen > 0 for value in edit.values.values() if isinstance(value, Money)), PRICE_NEEDED
        )
        cost = max(price, edit.values.get("estimate", price))
        require(cost <= ruleset.cap(proposal.kind), OVER_CAP, estimate=cost, cap=ruleset.cap(proposal.kind))
        if not self._is_estimate_by_staff():
            estimate = edit.values.get("estimate", proposal.estimate)
            slips.check_amount(proposal.code, price, estimate, slips.ESTIMATE)
        effects = [DISCUSSED_AGAIN] if proposal.state == "advanced" else []
        if self._becomes_simplified(price):
            effects.append(TO_SIMPLIFIED)
        elif proposal.simplified != ruleset.is_small(price):
            effects.append(TO_STANDARD if proposal.simplified else STAYS_STANDARD)
        conditions = self._describe_conditions("estimate") if self._has_new_text(edit) else []
        return Assessment([*map(build_message, effects), *conditions])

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
        has_new_text = self._has_new_text(edit)
        if has_new_text:
            self._add_version(officer, "estimate", edit.values.get("estimate", price), now)
        if "estimate" in edit.values:
            message = build_message(_REESTIMATED, code=self.code)
            inbox.send_notification(authors(proposal.id), message, f"/corrections/{self.code}", now)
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

    def _has_new_text(self, edit: Edit) -> bool:
        return "estimate" in edit.values or self._is_estimate_by_staff()

    def _list_new_items(self, edit: Edit) -> list[Item]:
        return [
            Item(
                item.item,
                item.unit,
                edit.values.get(f"{name}-quantity", 0) * 1000 or item.quantity,
                edit.values.get(name, item.unit_price),
            )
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
class VotedPrice(_AssessedRecord):
    """A price on a ballot. The vote and the money stay as they are, and the right price is stated beside them."""

    kind = VOTED_PRICE
    allows_clerical = False
    hint = N_("表决结果和资金上限不变，正确的价格将在提案、纪要和公示中注明。")
    announcement = N_("更正：%(code)s的%(effects)s")

    @property
    def _voted(self) -> Money:
        return rules.total(list(self._items.values()))

    def list_fields(self) -> Sequence[Field]:
        fen = load_new_values(self.code, self.kind).get("price", self._voted.fen)
        return [Field("price", N_("核定价格"), "money", Money(fen))]

    def find_obstacle(self) -> Refusal | None:
        """All residents must see the same ballot."""
        ruleset = proposal_queries.cycle_of(self.proposal).pack.for_procedure(self.proposal.simplified)
        return PRICE_VOTED if self.proposal.state == "on_ballot" and ruleset.resolve_by != "council" else None

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        price, voted = edit.values["price"], self._voted
        require_no_interest(edit.requester, self.proposal)
        require_no_vote(self.proposal)
        require(price.fen > 0, PRICE_NEEDED)
        if price == voted:
            return Assessment([build_message(_AS_VOTED, voted=voted)])
        effect = _OVERSTATED if price < voted else _UNDERSTATED
        return Assessment([build_message(effect, price=price, voted=voted)])

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        for subject in list_subjects(self.code):
            subject.is_corrected = True
        listing = select(NoticeSubject.notice_id).filter_by(subject_id=self.proposal.id)
        notices = select(Notice).where(Notice.id.in_(listing), Notice.kind.in_(PRICED_NOTICES))
        for notice in db.session.scalars(notices).all():
            notice.corrected_at = now
            ask_to_repost(notice, now)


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
        return Assessment([*map(build_message, effects), *self._describe_conditions("kind")])

    def apply(self, by: Actor, edit: Edit, now: datetime) -> None:
        """Store a new version, carry the opinions over to it, and post it if a notice printed the old one."""
        proposal = self.proposal
        officer = edit.requester
        items = list(self._items.values())
        if proposal.state == "advanced":
            disclosure_actions.reopen_deliberation(officer, proposal, now)
        self._add_version(officer, "kind", edit.values["kind"], now)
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
        is_open = proposal.state in OPEN_STATES
        build, label = (Price, N_("核定价格或估价")) if is_open else (VotedPrice, N_("核定价格"))
        return [build(*owner, build_message(label), page, proposal), category]
    return [category] if proposal.kind and proposal.number and proposal.state in procedure.UNSCREENED else []


class _Screening(RowRecord):
    """The reason given at screening, which the simplified procedure also files as the feasibility opinion."""

    kind = "screening"
    roles = frozenset({"officer", "district"})
    hint = N_(
        "初审结论不能更正。误作未通过的，由提案人向议事会申诉；误作通过的，请对公示提出异议，或由议事会否决。"
    )

    def list_cells(self) -> Sequence[Cell]:
        proposal = db.session.get_one(Proposal, self.record_id)
        version = proposal_queries.version(proposal.id, proposal.version)
        _text, shown = redact_version_and_reason(version, self.row)
        cell = build_cell(self.row, "reason", N_("理由"), "text", value=shown, max_length=LONGEST_ANSWER)
        copies = [row for row in queries.list_all(proposal.id) if row.explanation == self.row.reason]
        day = build_cell(self.row, "decided_on", N_("初审日期"), "date")
        return [cell, day, *(Cell(row, "explanation", cell.field) for row in copies)]

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        require(not adds_outcome(self.row.reason, edit.values.get("reason", self.row.reason)), _OUTCOME_FIXED)
        proposal = db.session.get_one(Proposal, self.record_id)
        check_earlier_day(proposal, edit.values.get("decided_on"), self.row.decided_at)
        return Assessment()


class _Opinion(RowRecord):
    kind = "opinion"
    roles = frozenset({"officer"})
    hint = N_("意见的结论不能更正。结论有误的，交付表决以前请重新出具意见，此后请添加补充说明。")

    def list_cells(self) -> Sequence[Cell]:
        row = self.row
        cells = [build_cell(row, "given_by", N_("出具方"), "line", max_length=80, names=[row.given_by])]
        given_on = row.happened_on or row.at.astimezone(ZONE).date()
        cells.append(build_cell(row, "happened_on", N_("出具日期"), "date", value=given_on))
        screening = proposal_queries.screening(row.proposal_id)
        if screening is None or screening.reason != row.explanation:
            cells.append(build_cell(row, "explanation", N_("说明"), "text", max_length=LONGEST_ANSWER))
        for line in queries.items([row.id])[row.id]:
            for column, label in (("item", N_("计价项目")), ("unit", N_("单位"))):
                if (line.item, line.unit) != LUMP_SUM:
                    about = f"{line.number}."
                    cells.append(
                        build_cell(line, column, label, "line", prefix=f"{line.number}-", about=about)
                    )
        return cells

    def assess(self, edit: Edit, now: datetime) -> Assessment:
        require(not adds_outcome(self.row.explanation, edit.values.get("explanation", "")), _OUTCOME_FIXED)
        if "happened_on" in edit.values:
            check_day(proposal_queries.by_id(self.row.proposal_id), edit.values["happened_on"], self.row.at)
        return Assessment()


def list_opinion_records(subject: SubjectRow) -> list[Correctable]:
    """Return the screening and every opinion, numbered from the oldest. Only the latest of each kind is offered."""
    records: list[Correctable] = []
    owner = (subject, subject.code)
    screening = proposal_queries.screening(subject.id)
    if screening and screening.decided_at:
        page = Link("proposals.proposal", {"code": subject.code})
        records.append(_Screening(*owner, subject.id, build_message(N_("初审理由")), page, screening))
    opinions = queries.list_all(subject.id)
    latest = {row.kind: row for row in opinions}
    page = Link("deliberation.opinions", {"code": subject.code})
    for number, row in enumerate(opinions, 1):
        label = build_message(_OPINION_LABELS[row.kind])
        records.append(
            _Opinion(*owner, row.id, label, page, row, number=number, is_offered=row is latest[row.kind])
        )
    return records
