"""Part of the `payment` check: refunds must be proportional to contributions, and penalties within the contract."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from collections.abc import Set as AbstractSet
from dataclasses import dataclass, field
from typing import Any

from micro_projects.execution.funds.rules import OF_PROJECT, split
from micro_projects.execution.settlement import rules as settlement_rules
from micro_projects.kernel.arguments import renamed
from micro_projects.kernel.money import Money
from micro_projects.verification.verifying import shape
from micro_projects.verification.verifying.case import Entry
from micro_projects.verification.verifying.postings import Posting, posting_of
from micro_projects.verification.verifying.report import Checked, ReportLine, fault, report_unchecked

BACK = ("pool", "contributed")
WITHIN = frozenset({"pay", "reverse", "replace", "release_retention"})
"""Posting types that do not change the funders' shares of a project."""


@dataclass(slots=True)
class Sources:
    """A project's funding by source, and its contract's facts for checking penalties."""

    public: int = 0
    pledged: Counter[int] = field(default_factory=Counter)
    """Contributions from partners and residents, by agreement number."""
    contract: dict[str, Any] = field(default_factory=dict)
    moved: dict[int, dict[int, int]] = field(default_factory=dict)
    """Each entry's change to `pledged`, by its first posting number, so that a reversal can undo it."""


@renamed(held="sources")
def returned(
    entry: Entry, sources: Sources, *, unseen: AbstractSet[str] = frozenset()
) -> Iterator[ReportLine]:
    """Yield the verifier's report lines on a money log entry's refunds to contributors or late penalty, and update
    the project's funding `sources`.

    Call it in log order. `unseen` holds the posting types of earlier redacted entries.
    """
    facts = entry.facts
    assert facts is not None
    postings = [posting_of(line, entry.subject) for line in shape.get_list(facts, "postings")]
    rests = [report_unchecked(entry.where, "rests_withheld")]
    before = sources.pledged.copy()
    if entry.kind == "money.strike":
        for number in shape.numbers(facts, "struck"):
            sources.pledged.subtract(sources.moved.pop(number, {}))
    elif entry.kind == "money.penalty":
        fen = sum(one.fen for one in postings)
        yield from rests if "contract" in unseen else _penalty(entry, fen, sources.contract)
    elif sources.pledged or "given_back" in facts:
        yield from rests if unseen - WITHIN else _shares(entry, postings, sources)
    if entry.kind == "money.contribute":
        sources.pledged[shape.number(facts, "number", 1)] += sum(one.fen for one in postings)
    if postings and entry.kind in ("money.contribute", "money.reclaim"):
        sources.moved[postings[0].number] = {n: fen - before[n] for n, fen in sources.pledged.items()}
    if entry.kind == "money.contract":
        sources.contract = facts
    for one in postings:
        sources.public += one.fen * ((one.gives not in OF_PROJECT) - (one.receives not in OF_PROJECT))


def _penalty(entry: Entry, fen: int, contract: dict[str, Any]) -> Iterator[ReportLine]:
    """Check that a late penalty of `fen` does not exceed what the contract allows. It may be lower."""
    if "penalty_share" not in contract:
        return
    daily, highest = (shape.number(contract, name) for name in ("penalty_share", "penalty_most_share"))
    amount, days = Money(shape.number(contract, "amount")), shape.number(entry.facts, "days_late")
    most = settlement_rules.penalty(amount, daily, highest, days).fen
    if fen > most:
        yield fault(entry.where, "sum_other", what="penalty", said=str(fen), right=most)
    yield Checked(1)


def _shares(entry: Entry, postings: list[Posting], sources: Sources) -> Iterator[ReportLine]:
    """Check that the refund to each contributor is proportional to their share, and deduct it from `sources`."""
    left: Counter[str] = Counter()
    for one in postings:
        if one.receives in BACK:
            left[one.gives] += one.fen
    numbers = sorted(sources.pledged)
    has = [Money(max(sources.public, 0)), *(Money(sources.pledged[number]) for number in numbers)]
    right: Counter[int] = Counter()
    for fen in left.values():
        shares = split(Money(fen), has)
        has = [one - share for one, share in zip(has, shares, strict=True)]
        right.update({number: share.fen for number, share in zip(numbers, shares[1:], strict=True)})
    assert entry.facts is not None
    lines = shape.get_list(entry.facts, "given_back") if "given_back" in entry.facts else []
    said = Counter({shape.number(line, "number", 1): shape.number(line, "fen", 1) for line in lines})
    for number in sorted(said.keys() | right.keys()):
        if said[number] != right[number]:
            what = f"given_back {number}"
            yield fault(entry.where, "sum_other", what=what, said=str(said[number]), right=right[number])
    sources.pledged.subtract(said)
    if left:
        yield Checked(1)
