"""Part of `payment`: what is left goes back to whoever paid, in proportion; a penalty is what the contract says."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from collections.abc import Set as AbstractSet
from dataclasses import dataclass, field
from typing import Any

from micro_projects.compat.keywords import renamed
from micro_projects.execution.funds.rules import OF_PROJECT, split
from micro_projects.execution.settlement import rules as settlement_rules
from micro_projects.kernel.money import Money
from micro_projects.verification.verifying import shape
from micro_projects.verification.verifying.case import Entry
from micro_projects.verification.verifying.postings import Posting, posting_of
from micro_projects.verification.verifying.report import Checked, ReportLine, fault, report_unchecked

BACK = ("pool", "contributed")
WITHIN = frozenset({"pay", "reverse", "replace", "release_retention"})
"""Acts that change nobody's share in a project."""


@dataclass(slots=True)
class Sources:
    """Whose money is in a project, and what its contract says that a delay costs."""

    public: int = 0
    pledged: Counter[int] = field(default_factory=Counter)
    """What partners and residents have in it, by the agreement's number."""
    contract: dict[str, Any] = field(default_factory=dict)
    moved: dict[int, dict[int, int]] = field(default_factory=dict)
    """What each entry added to `pledged`, by the number of its first posting: a counter-entry takes that back."""


@renamed(held="sources")
def returned(
    entry: Entry, sources: Sources, *, unseen: AbstractSet[str] = frozenset()
) -> Iterator[ReportLine]:
    """Follow one disclosure about a project's money; those before it were followed, but for the acts `unseen`."""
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
    """It may be lowered, with a reason that is public; never raised."""
    if "penalty_share" not in contract:
        return
    daily, highest = (shape.number(contract, name) for name in ("penalty_share", "penalty_most_share"))
    amount, days = Money(shape.number(contract, "amount")), shape.number(entry.facts, "days_late")
    most = settlement_rules.penalty(amount, daily, highest, days).fen
    if fen > most:
        yield fault(entry.where, "sum_other", what="penalty", said=str(fen), right=most)
    yield Checked(1)


def _shares(entry: Entry, postings: list[Posting], sources: Sources) -> Iterator[ReportLine]:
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
