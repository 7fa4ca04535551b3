"""The general comparison: whose projects have high values more often than everybody else's?"""

from __future__ import annotations

from bisect import bisect_left
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import cache
from typing import NamedTuple

from micro_projects.supervision.audits.flags.deviation_rules import (
    MIN_CASES,
    MIN_PEERS,
    compute_fisher_tail,
    convert_to_deviation,
    is_significant,
)
from micro_projects.supervision.audits.flags.peers.rows import (
    Lead,
    Party,
    Records,
    format_count,
)

MIN_SHARE = 0.25
MIN_RATIO = 3
"""Honest people differ too: a pattern covers `MIN_SHARE` of a party's cases, at this multiple of the peers' rate."""
MAX_WEIGHT = 15
"""A party's cases weigh at most as much as this many. Otherwise any habit of a busy party would be significant."""
SAME_KIND_PEERS = 20
"""With this many peers in a party's own kinds of project, the other kinds are left out."""


class Case(NamedTuple):
    """One project's value of a measure, and the parties it counts for."""

    code: str
    value: float
    parties: Sequence[Party]
    kind: str = ""


def compare_works(records: Records, values: Mapping[str, float], least: float, label: str = "") -> list[Lead]:
    """Compare a value, given by project code, across all parties. `label` formats the cut-off."""
    cases = [
        Case(work.code, values[work.code], work.parties, work.kind)
        for work in records.works
        if work.code in values
    ]
    return find_patterns(cases, least, label.format)


def group_by_party(cases: Iterable[Case]) -> dict[Party, list[Case]]:
    """Return the cases of each party that has enough of them for a pattern."""
    groups = defaultdict(list)
    for case in cases:
        for party in case.parties:
            groups[party].append(case)
    return {party: party_cases for party, party_cases in groups.items() if len(party_cases) >= MIN_CASES}


def find_patterns(cases: Sequence[Case], least: float, describe: Callable[[float], str]) -> list[Lead]:
    """Return the parties with improbably many high values.

    Every value from `least` up is tried as the cut-off, so there is no threshold to stay below.
    """

    @cache
    def sort_values(kinds: frozenset[str] | None) -> list[float]:
        return sorted(case.value for case in cases if kinds is None or case.kind in kinds)

    if sum(case.value >= least for case in cases) < MIN_CASES:
        return []
    groups = group_by_party(cases)
    compared = Counter(party.role for party in groups)
    leads = []
    for party, party_cases in groups.items():
        if sum(case.value >= least for case in party_cases) < max(MIN_CASES, MIN_SHARE * len(party_cases)):
            continue
        all_values = sort_values(frozenset(case.kind for case in party_cases))
        if len(all_values) - len(party_cases) < SAME_KIND_PEERS:
            all_values = sort_values(None)
        chance, cut, peer_hits = min(_try_cuts(party_cases, all_values, least), default=(1.0, 0.0, 0))
        chance **= min(1, MAX_WEIGHT / len(party_cases))
        if is_significant(chance, compared[party.role]):
            codes = tuple(sorted(case.code for case in party_cases if case.value >= cut))
            figures = (
                format_count(len(codes), len(party_cases)),
                format_count(peer_hits, len(all_values) - len(party_cases)),
            )
            leads.append(Lead(codes, *figures, convert_to_deviation(chance), (party,), describe(cut)))
    return merge_leads(leads)


def _try_cuts(
    party_cases: Sequence[Case], all_values: Sequence[float], least: float
) -> Iterator[tuple[float, float, int]]:
    """Yield (chance, cut-off, peers that reach it) for each cut-off at which the difference is large."""
    peers = len(all_values) - len(party_cases)
    high = sorted(case.value for case in party_cases if case.value >= least)
    for cut in set(high):
        hits = len(high) - bisect_left(high, cut)
        peer_hits = len(all_values) - bisect_left(all_values, cut) - hits
        if peers >= MIN_PEERS and is_excess(hits, len(party_cases), peer_hits / peers):
            yield compute_fisher_tail(hits, len(party_cases), peer_hits, peers), cut, peer_hits


def is_excess(hits: int, cases: int, usual: float) -> bool:
    """Return whether a count is far enough above the usual rate to matter."""
    return hits >= MIN_CASES and hits / cases >= max(MIN_SHARE, MIN_RATIO * usual)


def merge_leads(leads: Iterable[Lead]) -> list[Lead]:
    """Keep the strongest lead for each set of projects, naming together the parties with identical figures.

    Otherwise one contractor's pattern would return for each person who happened to handle its projects.
    """
    merged: dict[tuple[tuple[str, ...], str], Lead] = {}
    explained: set[str] = set()
    for lead in sorted(leads, key=lambda lead: -(lead.deviation or 0)):
        key = lead.subjects, lead.figure
        if key in merged:
            merged[key] = merged[key]._replace(
                parties=tuple(dict.fromkeys(merged[key].parties + lead.parties))
            )
        elif 2 * len(explained.intersection(lead.subjects)) < len(lead.subjects):
            merged[key] = lead
            explained.update(lead.subjects)
    return list(merged.values())
