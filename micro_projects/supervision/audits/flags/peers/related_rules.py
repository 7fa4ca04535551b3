"""Red flags for projects related by place, time and provider, whatever their titles."""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Hashable, Iterator, Sequence
from dataclasses import dataclass
from itertools import product

from micro_projects.deliberation.council.recusals.rules import metres
from micro_projects.kernel.text import bigrams
from micro_projects.supervision.audits.flags.name_rules import measure_likeness
from micro_projects.supervision.audits.flags.peers.bid_rules import list_linked
from micro_projects.supervision.audits.flags.peers.rows import (
    Lead,
    Party,
    Records,
    Work,
    format_fen,
)

AUTHOR_DAYS, SPLIT_DAYS, REPEAT_DAYS = 30, 90, 730
NEAR_METRES = 50
CELL = 1_500
"""The side of a map cell in millionths of a degree: over twice `NEAR_METRES`."""
NEIGHBOURS = 60
"""The most later projects of one community or cell that a project is compared with."""
_NUMBER = re.compile(r"[0-9A-Za-z]+|[一二三四五六七八九十]+")  # zh only
_EVERYWHERE = re.compile("全社区|全辖区|各网格|各小区")  # zh only


@dataclass(frozen=True, slots=True)
class _Site:
    """A project with the terms of its title and location."""

    work: Work
    title: frozenset[str]
    location: frozenset[str]
    numbers: frozenset[str]

    def is_near(self, other: _Site) -> bool:
        """Return whether two projects are at one spot, on the map or by their descriptions."""
        one, two = self.work, other.work
        if one.point and two.point and metres(one.point, two.point) <= NEAR_METRES:
            return True
        if one.community != two.community or self.numbers != other.numbers:  # building 3 is not building 5
            return False
        shorter, longer = sorted((self.location, other.location), key=len)
        return (len(shorter) >= 3 and shorter <= longer) or measure_likeness(shorter, longer) >= 0.65


def find_related_projects(records: Records) -> Iterator[Lead]:
    """Yield groups that look like one job, each part under a limit that they exceed together."""
    owner: dict[Party | None, Party] = {firm: firms[0] for firms in list_linked(records) for firm in firms}
    groups: dict[str, dict[str, Work]] = {}
    for one, other in _pair_sites([w for w in records.works if w.provider], SPLIT_DAYS):
        a, b = one.work, other.work
        if owner.get(a.provider, a.provider) == owner.get(b.provider, b.provider):
            same_author = any(person.role == "author" for person in a.people & b.people)
            related = one.is_near(other) or (same_author and (b.day - a.day).days <= AUTHOR_DAYS)
        else:
            related = measure_likeness(one.title, other.title) >= 0.6 and one.is_near(other)
        if related:
            groups.setdefault(a.code, {a.code: a})[b.code] = b
    reported: set[str] = set()
    for group in sorted(groups.values(), key=len, reverse=True):
        for limit in sorted({limit for w in group.values() for limit in w.limits}, reverse=True):
            parts = [w for w in group.values() if limit in w.limits and w.amount <= limit]
            total, codes = sum(w.amount for w in parts), tuple(sorted(w.code for w in parts))
            if total > limit and not reported.issuperset(codes):
                reported.update(codes)
                providers = tuple(sorted({w.provider for w in parts if w.provider}))
                days = f"{min(w.day for w in parts)} – {max(w.day for w in parts)}"
                yield Lead(codes, format_fen(total), format_fen(limit), None, providers, days)


def find_repeated_work(records: Records) -> list[Lead]:
    """Find works and goods paid for again at the same spot. Services recur by nature."""
    works = [w for w in (*records.works, *records.imported) if w.kind != "service" and w.amount]
    leads = set()
    for one, other in _pair_sites(works, REPEAT_DAYS):
        a, b = one.work, other.work
        if (b.day - a.day).days <= SPLIT_DAYS or a.kind != b.kind or one.numbers != other.numbers:
            continue
        # Titles often repeat the location, which says nothing about the work.
        place = one.location | other.location
        likeness = measure_likeness(one.title - place, other.title - place)
        if likeness >= (0.3 if a.provider == b.provider else 0.5) and one.is_near(other):
            figures = format_fen(b.amount), format_fen(a.amount)
            leads.add(Lead((b.code, a.code), *figures, None, (b.community,), f"{a.day} – {b.day}"))
    return sorted(leads, key=lambda lead: lead.subjects)


def _pair_sites(works: Sequence[Work], days: int) -> Iterator[tuple[_Site, _Site]]:
    """Yield (earlier, later) projects within `days`, in one community or map cell. A pair may come repeatedly."""
    uses, totals = Counter((w.community, w.location) for w in works), Counter(w.community for w in works)
    blocks: dict[Hashable, list[_Site]] = defaultdict(list)
    for w in sorted(works, key=lambda w: (w.day, w.code)):
        # An address that most of a community's projects give identifies no spot.
        vague = uses[w.community, w.location] > max(6, totals[w.community] / 2) or _EVERYWHERE.search(
            w.location
        )
        location = frozenset(() if vague else bigrams(w.location))
        site = _Site(w, frozenset(bigrams(w.title)), location, frozenset(_NUMBER.findall(w.location)))
        blocks[w.community].append(site)
        if w.point:
            for east, north in product((0, CELL // 2), repeat=2):  # overlapping, so no edge separates a pair
                blocks[east, north, (w.point.lon + east) // CELL, (w.point.lat + north) // CELL].append(site)
    for sites in blocks.values():
        for start, one in enumerate(sites, 1):
            later = sites[start : start + NEIGHBOURS]
            yield from ((one, other) for other in later if (other.work.day - one.work.day).days <= days)
