"""Pure red-flag rules (疑点). A flag shows an auditor where to look first; it is not an accusation.

The thresholds here are also stated in the flags' descriptions.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import date, timedelta
from functools import cache
from math import log
from statistics import median

from micro_projects.kernel.money import Money
from micro_projects.kernel.text import bigrams
from micro_projects.supervision.audits.flags.deviation_rules import measure_spread
from micro_projects.supervision.audits.flags.name_rules import NameIndex
from micro_projects.supervision.audits.flags.rows import (
    AcceptedButUnsolved,
    DominantContractor,
    ExpensiveProject,
    HighPaperShare,
    Project,
    Split,
    SuspiciousVariation,
)

NEAR_CAP = 97
"""The percentage of the cap from which an estimate is flagged."""
SAME_FIRM = 5
"""The minimum number of one contractor's contracts in a community to flag."""
SAME_FIRM_SHARE = 75
"""The minimum percentage of the community's contract value, since five contracts alone are common where there are
few contractors.
"""
SPLIT_DAYS = 60
"""The window, in days, within which a contractor's similar contracts in one community are added up."""
VARIED = 90
"""Variations from this percentage of the council's threshold up to the threshold may be evading it."""
MUCH = 300
"""Variations from this percentage of the council's threshold are flagged even if approved."""
DEARER = 150
"""The percentage of similar projects' median unit price from which a project is flagged."""
DEARER_WHOLE = 250
"""The higher percentage used for total prices, since similar projects vary in size."""
SIMILAR = 2
"""How many similar projects a comparison needs."""
ALIKE = 40
"""The minimum Dice coefficient of two titles' bigrams, in percent, to count as similar."""
PAPER = 40
"""The percentage of paper and booth votes flagged when there is no other round to compare with."""
PAPER_TIMES = 2
"""The multiple of other rounds' paper share that is flagged."""
PAPER_VOTES = 20
"""The minimum number of paper votes for the share to be meaningful."""
CROWD = 100
"""Among fewer participants, help for a few older residents makes a high share."""
ANSWERS = 10
"""The minimum number of answers for the share to be meaningful."""
POSTING_DAYS = 1
"""The working days within which a notice should be on the board."""
LAST = timedelta(minutes=60)
"""The period before the proposing deadline that counts as last-minute."""
# The minimum count and percentage of last-minute actions. Both apply, because some rush is normal.
LAST_STEPS = 20
LAST_SHARE = 50
SAME_ORIGIN = 10
"""The minimum accounts opened or recovered from one network origin to flag. A family has fewer."""
ORIGIN_DAYS = timedelta(days=90)
MOST = 50
"""The maximum rows displayed per flag."""


def near_cap(amount: Money, cap: Money) -> bool:
    return amount.fen * 100 >= cap.fen * NEAR_CAP and amount.fen <= cap.fen


def percent(amount: Money, whole: Money) -> str:
    """Format `amount` as a percentage of `whole`, rounded down to one decimal, such as ``98.5``."""
    return share(amount.fen, whole.fen)


def share(part: int, whole: int) -> str:
    """Format `part` as a percentage of `whole`, rounded down to one decimal; ``0.0`` if `whole` is zero."""
    tenths = part * 1000 // whole if whole else 0
    return f"{tenths // 10}.{tenths % 10}"


def find_dominant_contractors(projects: Iterable[Project]) -> list[DominantContractor]:
    """Find those with at least `SAME_FIRM` contracts and most of a community's contract value."""
    groups: dict[tuple[int | str, str], list[Project]] = defaultdict(list)
    spent: dict[str, int] = defaultdict(int)
    for project in _deduplicate_contracts(projects):
        if project.firm_id is not None and project.contract is not None:
            groups[project.firm_id, project.place].append(project)
            spent[project.place] += project.contract.fen
    flagged = []
    for (_contractor_id, place), contracts in groups.items():
        total = _sum_contracts(contracts)
        if len(contracts) >= SAME_FIRM and total.fen * 100 >= spent[place] * SAME_FIRM_SHARE:
            codes = sorted(project.code for project in contracts)
            part = share(total.fen, spent[place])
            url = f"/projects/{codes[0]}"
            flagged.append(
                DominantContractor(
                    firm=contracts[0].firm or "",
                    place=place,
                    contracts=len(contracts),
                    total=total,
                    percent=part,
                    codes="、".join(codes),
                    url=url,
                )
            )
    return sorted(flagged, key=lambda row: (-row.contracts, -row.total.fen, row.firm))


def _deduplicate_contracts(contracts: Iterable[Project]) -> Iterable[Project]:
    """Return only the first contract for each project and contractor, so that re-signing is not counted twice."""
    first: dict[tuple[str, int | str | None], Project] = {}
    for project in contracts:
        first.setdefault((project.code, project.firm_id), project)
    return first.values()


def split(projects: Iterable[Project]) -> list[Split]:
    """Return groups of one contractor's contracts that may have been split to avoid competitive quotations, largest
    first.

    A group shares a community and kind, has similar titles and was signed within `SPLIT_DAYS`. Each contract is
    below the threshold and had no competitor; together they reach it.
    """
    groups: dict[tuple[int | str, str, str], list[Project]] = defaultdict(list)
    for project in _deduplicate_contracts(projects):
        if (
            project.firm_id is None
            or project.contract is None
            or project.signed_on is None
            or project.compared
        ):
            continue
        if project.contract.fen < project.compared_from.fen:
            groups[project.firm_id, project.place, project.kind].append(project)
    runs: dict[frozenset[str], Split] = {}
    for contracts in groups.values():
        contracts.sort(key=lambda project: (project.signed_on, project.code))
        title_terms = _index_title_bigrams(contracts)
        for seed in contracts:
            similar = [
                project
                for project in contracts
                if project is seed or _are_similar(title_terms[project.code], title_terms[seed.code])
            ]
            for run in _iter_signing_runs(similar):
                if seed in run and (flagged := _flag_split_run(run)):
                    runs[frozenset(project.code for project in run)] = flagged
    longest = [run for codes, run in runs.items() if not any(codes < other for other in runs)]
    return sorted(longest, key=lambda row: (-row.total.fen, row.codes))


def _flag_split_run(run: Sequence[Project]) -> Split | None:
    """Flag two or more contracts that together reach the threshold for competitive quotations."""
    limit = Money(max(project.compared_from.fen for project in run))
    total = _sum_contracts(run)
    first = run[0]
    last = run[-1]
    if len(run) < 2 or total < limit or first.signed_on is None or last.signed_on is None:
        return None
    codes = "、".join(project.code for project in run)
    return Split(
        firm=first.firm or "",
        place=first.place,
        codes=codes,
        total=total,
        limit=limit,
        first_on=first.signed_on,
        last_on=last.signed_on,
        url=first.url,
    )


def _iter_signing_runs(ordered: Sequence[Project]) -> Iterator[Sequence[Project]]:
    """Yield each maximal run of date-ordered contracts signed within `SPLIT_DAYS`."""
    days = [project.signed_on or date.min for project in ordered]
    reached = 0
    for first, day in enumerate(days):
        last = first
        while last < len(days) and days[last] - day <= timedelta(days=SPLIT_DAYS):
            last += 1
        if last > reached:
            yield ordered[first:last]
            reached = last


def find_suspicious_variations(projects: Iterable[Project]) -> list[SuspiciousVariation]:
    """Return projects whose variations are just under the council's threshold or far over it, largest share first."""
    flagged = [
        (project.varied.fen * 1000 // project.contract.fen, project)
        for project in projects
        if project.contract
        and project.variations
        and _is_suspicious_variation(
            project.varied.fen * 1_000_000, project.contract.fen * project.council_from
        )
    ]
    flagged.sort(key=lambda pair: (-pair[0], pair[1].code))
    return [
        SuspiciousVariation(
            project.title,
            project.url,
            project.contract,
            project.varied,
            percent=percent(project.varied, project.contract),
            variations=project.variations,
        )
        for _share, project in flagged
        if project.contract
    ]


def _is_suspicious_variation(total: int, limit: int) -> bool:
    """Flag 90–100% of the council's `limit`, or three times it or more; `total` is multiplied by 100."""
    return limit > 0 and (limit * VARIED <= total <= limit * 100 or total >= limit * MUCH)


def find_expensive_projects(projects: Sequence[Project]) -> list[ExpensiveProject]:
    """Compare with the median of at least `SIMILAR` similar projects, by unit price or else total."""
    index = NameIndex(
        (project.kind, project.title, (project.code, project.contract.fen, project.unit, project.quantity))
        for project in projects
        if project.contract
    )
    find_similar = cache(index.find_similar)
    compared = defaultdict(list)
    for project in projects:
        if not project.contract:
            continue
        prices, threshold = _list_comparable_prices(
            project, find_similar(project.kind, project.title, ALIKE / 100)
        )
        if len(prices) >= SIMILAR and (usual := Money(int(median(prices)))):
            row = ExpensiveProject(
                project.title,
                project.url,
                project.contract,
                median=usual,
                percent=percent(project.contract, usual),
                similar=len(prices),
            )
            compared[threshold].append((project.contract.fen / usual.fen, row))
    flagged = []
    for threshold, rows in compared.items():
        # Many comparisons show how much honest prices vary, which may be more than the threshold allows.
        spread = measure_spread([log(ratio) for ratio, _ in rows], 0)[1] if len(rows) >= 15 else 0
        flagged += [row for ratio, row in rows if ratio >= threshold / 100 and log(ratio) >= 3 * spread]
    return sorted(flagged, key=lambda flag_row: (-float(flag_row.percent), flag_row.url))


_Price = tuple[str, int, str, int | None]
"""A project's code, contract amount in fen, unit and quantity."""


def _list_comparable_prices(project: Project, similar: Sequence[_Price]) -> tuple[list[int], int]:
    """Return (prices in fen of the similar projects `similar`, percentage of their median from which `project` is
    flagged as expensive). Prices are scaled to its quantity if enough projects share its unit.
    """
    own_code = project.code
    unit = project.unit
    quantity = project.quantity
    scaled_prices = (
        [
            fen * quantity // peer_quantity
            for code, fen, peer_unit, peer_quantity in similar
            if peer_quantity and peer_unit == unit and code != own_code
        ]
        if quantity
        else []
    )
    if len(scaled_prices) >= SIMILAR:
        return scaled_prices, DEARER
    return [fen for code, fen, _, _ in similar if code != own_code], DEARER_WHOLE


def _index_title_bigrams(projects: Iterable[Project]) -> dict[str, frozenset[str]]:
    return {project.code: frozenset(bigrams(project.title)) for project in projects}


def titles_alike(one: str, other: str) -> bool:
    return _are_similar(frozenset(bigrams(one)), frozenset(bigrams(other)))


def _are_similar(terms: frozenset[str], other_terms: frozenset[str]) -> bool:
    return 200 * len(terms & other_terms) >= ALIKE * (len(terms) + len(other_terms)) > 0


def find_accepted_but_unsolved(projects: Iterable[Project]) -> list[AcceptedButUnsolved]:
    """Return projects that passed acceptance first time but that too few residents consider solved."""
    flagged = [
        (project, project.answers, project.yes)
        for project in projects
        if project.accepted
        and not project.failed
        and project.answers
        and project.yes is not None
        and project.answers >= project.least_answers
    ]
    return [
        AcceptedButUnsolved(project.title, project.url, answers, share(yes, answers))
        for project, answers, yes in flagged
        if yes * 10_000 < answers * project.solved_from
    ]


def find_high_paper_shares(rounds: Mapping[str, Mapping[str, int]]) -> list[HighPaperShare]:
    """Flag a paper and booth share at least twice that of the other rounds, or 40% for a sole round."""
    counted = {
        code: (sum(by_channel.values()), by_channel.get("paper", 0) + by_channel.get("booth", 0))
        for code, by_channel in rounds.items()
    }
    all_votes = sum(vote_count for vote_count, _ in counted.values())
    all_paper = sum(paper_count for _, paper_count in counted.values())
    flagged = []
    for code, (votes, on_paper) in sorted(counted.items()):
        other_votes = all_votes - votes
        other_paper = all_paper - on_paper
        is_unusual = on_paper * other_votes >= PAPER_TIMES * other_paper * votes
        if not other_votes:
            is_unusual = votes >= CROWD and on_paper * 100 >= votes * PAPER
        if on_paper >= PAPER_VOTES and is_unusual:
            others = share(other_paper, other_votes)
            flagged.append(
                HighPaperShare(
                    round=code,
                    url=f"/rounds/{code}/result",
                    votes=votes,
                    paper=on_paper,
                    percent=share(on_paper, votes),
                    others=others,
                )
            )
    return flagged


def _sum_contracts(projects: Iterable[Project]) -> Money:
    return Money(sum(project.contract.fen for project in projects if project.contract))
