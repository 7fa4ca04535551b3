"""Peer comparisons of contracts and their outcomes."""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections import Counter
from collections.abc import Iterator, Sequence

from micro_projects.supervision.audits.flags.deviation_rules import (
    compute_binomial_tail,
    convert_to_deviation,
    group_by,
    is_significant,
)
from micro_projects.supervision.audits.flags.peers.pattern_rules import (
    Case,
    compare_works,
    find_patterns,
    group_by_party,
    is_excess,
    merge_leads,
)
from micro_projects.supervision.audits.flags.peers.rows import (
    Lead,
    Records,
    Work,
    format_count,
)

BAND = 0.005
"""Variations within half a percentage point count as the same."""
BAND_CHANCE = 0.05
"""The least chance assumed for a variation to fall in one band: there are twenty below 10%."""


def find_variation_patterns(records: Records) -> list[Lead]:
    """Find parties whose contracts grow unusually often or much, or repeatedly by the same percentage."""
    shares = {work.code: work.varied / work.amount for work in _list_contracted(records)}
    approvals = group_by(
        (step for step in records.steps if step.person.role == "variation"), lambda step: step.code
    )
    varied = [
        Case(
            work.code,
            shares[work.code],
            [*work.parties, *sorted({step.person for step in approvals.get(work.code, ())})],
        )
        for work in records.works
        if shares.get(work.code)
    ]
    often = compare_works(records, shares, 0.02, "≥ {:.1%}")
    large = find_patterns(varied, 0.02, "≥ {:.1%}".format)
    return merge_leads([*often, *large, *_find_repeated_values(varied)])


def _find_repeated_values(cases: Sequence[Case]) -> Iterator[Lead]:
    """Yield parties with many values in one narrow band. This also works in a community without peers."""
    everyone = sorted(case.value for case in cases)
    groups = group_by_party(cases)
    compared = Counter(party.role for party in groups)
    for party, party_cases in groups.items():
        values = sorted(case.value for case in party_cases)
        hits, low = max((_count_in_band(values, value), value) for value in values)
        peer_hits = _count_in_band(everyone, low) - hits
        peers = len(cases) - len(party_cases)
        rate = max(BAND_CHANCE, peer_hits / (peers + 1))
        chance = len(party_cases) * compute_binomial_tail(hits - 1, len(party_cases) - 1, rate)
        if is_excess(hits, len(party_cases), rate) and is_significant(chance, compared[party.role]):
            codes = tuple(sorted(case.code for case in party_cases if low <= case.value <= low + BAND))
            figures = format_count(hits, len(party_cases)), format_count(peer_hits, peers)
            yield Lead(codes, *figures, convert_to_deviation(chance), (party,), f"{low:.1%}–{low + BAND:.1%}")


def _count_in_band(ordered: Sequence[float], low: float) -> int:
    return bisect_right(ordered, low + BAND) - bisect_left(ordered, low)


def find_amounts_under_limits(records: Records) -> list[Lead]:
    """Find parties whose amounts bunch below the point at which a stricter procedure applies."""
    shares = {
        work.code: max((work.amount / limit for limit in work.limits if work.amount <= limit), default=0)
        for work in records.works
        if work.amount
    }
    return compare_works(records, shares, 0.8, "≥ {:.1%}")


def find_prices_at_budget(records: Records) -> list[Lead]:
    """Find parties whose contracts use up the approved amount."""
    shares = {
        work.code: round(work.amount / work.approved, 3)
        for work in _list_contracted(records)
        if work.approved
    }
    return compare_works(records, shares, 0.98, "≥ {:.1%}")


def find_leniency(records: Records) -> list[Lead]:
    """Find parties whose projects get extensions or waived penalties unusually often."""
    return compare_works(
        records, {work.code: work.extra_days > 0 or work.waived > 0 for work in _list_contracted(records)}, 1
    )


def find_poor_outcomes(records: Records) -> list[Lead]:
    """Find parties whose accepted projects residents rate unusually badly."""
    shares = {work.code: work.unsolved for work in records.works if work.unsolved is not None}
    return compare_works(records, shares, 0.25, "≥ {:.0%}")


def _list_contracted(records: Records) -> list[Work]:
    return [work for work in records.works if work.amount and not work.reimbursed]
