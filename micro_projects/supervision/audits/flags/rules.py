"""Red flags (疑点): where an auditor looks first. Each is a plain figure over fixed rows; none accuses: pure.

Every limit stands here once, and is printed beside its figures on the desk.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import date, timedelta
from functools import cache
from statistics import median

from micro_projects.kernel.money import Money
from micro_projects.kernel.text import bigrams
from micro_projects.supervision.audits.flags.rows import Apart as Apart
from micro_projects.supervision.audits.flags.rows import Dear as Dear
from micro_projects.supervision.audits.flags.rows import Firm as Firm
from micro_projects.supervision.audits.flags.rows import Paper as Paper
from micro_projects.supervision.audits.flags.rows import Project as Project
from micro_projects.supervision.audits.flags.rows import Split as Split
from micro_projects.supervision.audits.flags.rows import Varied as Varied

NEAR_CAP = 97
"""Percent of the cap from which an estimate is close under it."""
SAME_FIRM = 5
"""Contracts of one firm in one place from which it is worth a look."""
SAME_FIRM_SHARE = 75
"""And so many percent of all that was contracted there: of three firms one has five contracts soon."""
SPLIT_DAYS = 60
"""Like contracts of one firm in one community signed within so many days are looked at together."""
VARIED = 90
"""Percent of the share over which the council decides (rule pack): variations from there up to it just evade it."""
MUCH = 300
"""Percent of the same share: so much is worth a look though the council agreed."""
DEARER = 150
"""Percent of what similar projects paid for one of the thing, by the median."""
DEARER_WHOLE = 250
"""Percent of their whole price, where nothing was counted: of two ramps one is twice as long."""
SIMILAR = 2
"""How many similar projects a comparison needs."""
ALIKE = 40
"""Percent of word pairs two titles of one kind share to be similar (Dice)."""
PAPER = 40
"""Percent of a round's votes that came by paper or booth, where there is no other round to compare it with."""
PAPER_TIMES = 2
"""So many times the share of the other rounds."""
PAPER_VOTES = 20
"""Votes by paper under which a share says nothing."""
ANSWERS = 10
"""Residents asked under whom a share says nothing."""
POSTING_DAYS = 1
"""Working days in which a notice should hang on the board."""
LAST = timedelta(minutes=60)
"""Before the end of a window."""
LAST_STEPS, LAST_SHARE = 20, 50
"""So many steps, and so many percent of all: everybody is in a hurry at the end."""
SAME_ORIGIN = 10
"""Accounts opened from one connection without a slip from which it is worth a look: a family has fewer."""
ORIGIN_DAYS = timedelta(days=90)
MOST = 50
"""Rows shown of one flag."""


def near_cap(amount: Money, cap: Money) -> bool:
    """Whether an amount is from `NEAR_CAP` percent of the cap up to the cap itself."""
    return amount.fen * 100 >= cap.fen * NEAR_CAP and amount.fen <= cap.fen


def percent(amount: Money, whole: Money) -> str:
    """``98.5``: for showing, rounded down."""
    return share(amount.fen, whole.fen)


def share(part: int, whole: int) -> str:
    """The same of plain numbers; ``0.0`` of nothing."""
    tenths = part * 1000 // whole if whole else 0
    return f"{tenths // 10}.{tenths % 10}"


def same_firm(projects: Iterable[Project]) -> list[Firm]:
    """Firms with `SAME_FIRM` contracts in one community or more, and most of its money; most contracts first."""
    alike: dict[tuple[int, str], list[Project]] = defaultdict(list)
    spent: dict[str, int] = defaultdict(int)
    for p in _once(projects):
        if p.firm_id is not None and p.contract is not None:
            alike[p.firm_id, p.place].append(p)
            spent[p.place] += p.contract.fen
    found = []
    for (_firm, place), theirs in alike.items():
        total = _total(theirs)
        if len(theirs) >= SAME_FIRM and total.fen * 100 >= spent[place] * SAME_FIRM_SHARE:
            codes = sorted(p.code for p in theirs)
            part = share(total.fen, spent[place])
            url = f"/projects/{codes[0]}"
            found.append(Firm(theirs[0].firm or "", place, len(theirs), total, part, "、".join(codes), url))
    return sorted(found, key=lambda f: (-f.contracts, -f.total.fen, f.firm))


def _once(contracts: Iterable[Project]) -> Iterable[Project]:
    """A firm that signs for the same work again has no further work: its first contract stands for both."""
    first: dict[tuple[str, int | None], Project] = {}
    for p in contracts:
        first.setdefault((p.code, p.firm_id), p)
    return first.values()


def split(projects: Iterable[Project]) -> list[Split]:
    """Contracts of one firm in one community within `SPLIT_DAYS`, each under the limit, together over it.

    Only works of one kind whose titles are like one of them: firms have many small contracts, and a year's are all
    signed in one season. Those that were compared all the same evade nothing.
    """
    alike: dict[tuple[int, str, str], list[Project]] = defaultdict(list)
    for p in _once(projects):
        if p.firm_id is None or p.contract is None or p.signed_on is None or p.compared:
            continue
        if p.contract.fen < p.compared_from.fen:
            alike[p.firm_id, p.place, p.kind].append(p)
    runs: dict[frozenset[str], Split] = {}
    for theirs in alike.values():
        theirs.sort(key=lambda p: (p.signed_on, p.code))
        words = _words(theirs)
        for seed in theirs:
            like = [p for p in theirs if p is seed or _alike(words[p.code], words[seed.code])]
            for run in _runs(like):
                if seed in run and (found := _split(run)):
                    runs[frozenset(p.code for p in run)] = found
    longest = [run for codes, run in runs.items() if not any(codes < other for other in runs)]
    return sorted(longest, key=lambda s: (-s.total.fen, s.codes))


def _split(run: Sequence[Project]) -> Split | None:
    """Contracts that together reach the limit."""
    limit, total = Money(max(p.compared_from.fen for p in run)), _total(run)
    first, last = run[0], run[-1]
    if len(run) < 2 or total < limit or first.signed_on is None or last.signed_on is None:
        return None
    codes = "、".join(p.code for p in run)
    return Split(
        first.firm or "", first.place, codes, total, limit, first.signed_on, last.signed_on, first.url
    )


def _runs(ordered: Sequence[Project]) -> Iterator[Sequence[Project]]:
    """Every run that fits in `SPLIT_DAYS` and in no longer one, wherever it begins."""
    days = [p.signed_on or date.min for p in ordered]
    reached = 0
    for first, day in enumerate(days):
        last = first
        while last < len(days) and days[last] - day <= timedelta(days=SPLIT_DAYS):
            last += 1
        if last > reached:
            yield ordered[first:last]
            reached = last


def varied(projects: Iterable[Project]) -> list[Varied]:
    """Variations from `VARIED` percent of the council's limit up to it, or `MUCH` percent; largest share first."""
    found = [
        (p.varied.fen * 1000 // p.contract.fen, p)
        for p in projects
        if p.contract
        and p.variations
        and _much_varied(p.varied.fen * 1_000_000, p.contract.fen * p.council_from)
    ]
    found.sort(key=lambda pair: (-pair[0], pair[1].code))
    return [
        Varied(p.title, p.url, p.contract, p.varied, percent(p.varied, p.contract), p.variations)
        for _share, p in found
        if p.contract
    ]


def _much_varied(sum_: int, limit: int) -> bool:
    return limit > 0 and (limit * VARIED <= sum_ <= limit * 100 or sum_ >= limit * MUCH)


def dear(projects: Sequence[Project]) -> list[Dear]:
    """Projects much dearer than the median of at least `SIMILAR` others alike, by one of the thing, else whole."""
    words = _words(projects)

    @cache
    def alike(kind: str, title: frozenset[str]) -> list[_Price]:
        like = (q for q in projects if q.kind == kind and _alike(title, words[q.code]))
        return [(q.code, q.contract.fen, q.unit, q.quantity) for q in like if q.contract]

    found = []
    for p in projects:
        if p.contract is None:
            continue
        prices, much = _prices(p, alike(p.kind, words[p.code]))
        if len(prices) >= SIMILAR and p.contract.fen * 100 >= (middle := int(median(prices))) * much:
            usual = Money(middle)
            found.append(Dear(p.title, p.url, p.contract, usual, percent(p.contract, usual), len(prices)))
    return sorted(found, key=lambda d: (-d.contract.fen, d.url))


_Price = tuple[str, int, str, int | None]
"""A project's code, its contract in fen, what its work is counted in, and how many."""


def _prices(p: Project, like: Sequence[_Price]) -> tuple[list[int], int]:
    """What as many would cost at the others' prices, else what they cost whole; and from which percent it is dear."""
    own, unit, many = p.code, p.unit, p.quantity
    counted = (
        [fen * many // n for code, fen, of, n in like if n and of == unit and code != own] if many else []
    )
    if len(counted) >= SIMILAR:
        return counted, DEARER
    return [fen for code, fen, _, _ in like if code != own], DEARER_WHOLE


def _words(projects: Iterable[Project]) -> dict[str, frozenset[str]]:
    return {p.code: frozenset(bigrams(p.title)) for p in projects}


def titles_alike(one: str, other: str) -> bool:
    """Whether two titles speak of the same."""
    return _alike(frozenset(bigrams(one)), frozenset(bigrams(other)))


def _alike(one: frozenset[str], other: frozenset[str]) -> bool:
    return 200 * len(one & other) >= ALIKE * (len(one) + len(other)) > 0


def apart(projects: Iterable[Project]) -> list[Apart]:
    """Accepted at the first look, but of at least `ANSWERS` residents too few say solved for the rule pack."""
    found = [
        (p, p.answers, p.yes)
        for p in projects
        if p.accepted and not p.failed and p.answers and p.yes is not None and p.answers >= ANSWERS
    ]
    return [
        Apart(p.title, p.url, answers, share(yes, answers))
        for p, answers, yes in found
        if yes * 10_000 < answers * p.solved_from
    ]


def paper(rounds: Mapping[str, Mapping[str, int]]) -> list[Paper]:
    """Rounds (code → channel → votes) with `PAPER_TIMES` the others' share of paper; one alone: `PAPER` percent."""
    counted = {
        code: (sum(by.values()), by.get("paper", 0) + by.get("booth", 0)) for code, by in rounds.items()
    }
    all_votes, all_paper = sum(v for v, _ in counted.values()), sum(p for _, p in counted.values())
    found = []
    for code, (votes, on_paper) in sorted(counted.items()):
        other_votes, other_paper = all_votes - votes, all_paper - on_paper
        odd = on_paper * other_votes >= PAPER_TIMES * other_paper * votes
        if not other_votes:
            odd = on_paper * 100 >= votes * PAPER
        if on_paper >= PAPER_VOTES and odd:
            others = share(other_paper, other_votes)
            found.append(
                Paper(code, f"/rounds/{code}/result", votes, on_paper, share(on_paper, votes), others)
            )
    return found


def _total(projects: Iterable[Project]) -> Money:
    return Money(sum(p.contract.fen for p in projects if p.contract))
