"""Part of the `payment` check: refunds must be proportional to contributions, and penalties within the contract."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from collections.abc import Set as AbstractSet
from dataclasses import dataclass, field
from typing import Any

from micro_projects.execution.money.funds.rules import OF_PROJECT, split
from micro_projects.execution.on_screen.settlement import rules as settlement_rules
from micro_projects.kernel.money import Money
from micro_projects.verification.verifying import strict_json
from micro_projects.verification.verifying.case import Entry
from micro_projects.verification.verifying.postings import Posting, posting_of
from micro_projects.verification.verifying.report import Checked, ReportLine, fault, report_unchecked

BACK = ("pool", "contributed")
WITHIN = frozenset({"pay", "reverse", "replace", "release_retention"})
"""Posting types that do not change the funders' shares of a project."""
_DATED_ON_SCREEN = ("money.reclaim", "money.reverse")
"""They may give a real day, as entries that follow papers do, but are shared out in the order of the log."""


@dataclass(slots=True)
class Sources:
    """A project's funding by source, and its contract's facts for checking penalties."""

    public: int = 0
    pledged: Counter[int] = field(default_factory=Counter)
    """Contributions from partners and residents, by agreement number."""
    contract: dict[str, Any] = field(default_factory=dict)
    moved: dict[int, dict[int, int]] = field(default_factory=dict)
    """Each entry's change to `pledged`, by its first posting number, so that a reversal can undo it."""


def returned(
    entry: Entry, sources: Sources, *, unseen: AbstractSet[str] = frozenset()
) -> Iterator[ReportLine]:
    """Yield the verifier's report lines on a money log entry's refunds to contributors or late penalty, and update
    the project's funding `sources`.

    Call it in log order. `unseen` holds the posting types of earlier redacted entries.
    """
    facts = entry.facts
    assert facts is not None
    postings = [posting_of(line, entry.subject) for line in strict_json.get_list(facts, "postings")]
    unchecked_lines = [report_unchecked(entry.where, "rests_withheld")]
    pledged_before = sources.pledged.copy()
    if entry.kind == "money.strike":
        for number in strict_json.numbers(facts, "struck"):
            sources.pledged.subtract(sources.moved.pop(number, {}))
    elif "happened_on" in facts and entry.kind not in _DATED_ON_SCREEN:
        if "given_back" in facts:  # a share depends on later papers, and on which refunds were already sent
            yield report_unchecked(entry.where, "paper_refund")
    elif entry.kind == "money.penalty":
        fen = sum(posting.fen for posting in postings)
        yield from (
            unchecked_lines
            if unseen & {"contract", "correct"}
            else _check_penalty(entry, fen, sources.contract)
        )
    elif sources.pledged or "given_back" in facts:
        yield from unchecked_lines if unseen - WITHIN else _check_refund_shares(entry, postings, sources)
    if entry.kind == "money.contribute":
        sources.pledged[strict_json.number(facts, "number", 1)] += sum(posting.fen for posting in postings)
    if postings and entry.kind in ("money.contribute", "money.reclaim"):
        sources.moved[postings[0].number] = {
            pledge_number: fen - pledged_before[pledge_number]
            for pledge_number, fen in sources.pledged.items()
        }
    if entry.kind == "money.contract":
        sources.contract = facts
    if entry.kind == "money.correct":
        sources.contract = sources.contract | {"amount": strict_json.number(facts, "amount")}
    for posting in postings:
        sources.public += posting.fen * (
            (posting.gives not in OF_PROJECT) - (posting.receives not in OF_PROJECT)
        )


def _check_penalty(entry: Entry, fen: int, contract: dict[str, Any]) -> Iterator[ReportLine]:
    """Check that a late penalty of `fen` does not exceed what the contract allows. It may be lower."""
    if "penalty_share" not in contract:
        return
    daily_share, max_share = (
        strict_json.number(contract, name) for name in ("penalty_share", "penalty_most_share")
    )
    amount = Money(strict_json.number(contract, "amount"))
    days = strict_json.number(entry.facts, "days_late")
    limit = settlement_rules.penalty(amount, daily_share, max_share, days).fen
    if fen > limit:
        yield fault(entry.where, "sum_other", what="penalty", said=str(fen), right=limit)
    yield Checked(1)


def _check_refund_shares(entry: Entry, postings: list[Posting], sources: Sources) -> Iterator[ReportLine]:
    """Check that the refund to each contributor is proportional to their share, and deduct it from `sources`."""
    refunded: Counter[str] = Counter()
    for posting in postings:
        if posting.receives in BACK:
            refunded[posting.gives] += posting.fen
    numbers = sorted(sources.pledged)
    balances = [Money(max(sources.public, 0)), *(Money(sources.pledged[number]) for number in numbers)]
    expected: Counter[int] = Counter()
    for fen in refunded.values():
        shares = split(Money(fen), balances)
        balances = [balance - share for balance, share in zip(balances, shares, strict=True)]
        expected.update({number: share.fen for number, share in zip(numbers, shares[1:], strict=True)})
    assert entry.facts is not None
    lines = strict_json.get_list(entry.facts, "given_back") if "given_back" in entry.facts else []
    published = Counter(
        {strict_json.number(line, "number", 1): strict_json.number(line, "fen", 1) for line in lines}
    )
    for number in sorted(published.keys() | expected.keys()):
        if published[number] != expected[number]:
            label = f"given_back {number}"
            yield fault(
                entry.where, "sum_other", what=label, said=str(published[number]), right=expected[number]
            )
    sources.pledged.subtract(published)
    if refunded:
        yield Checked(1)
