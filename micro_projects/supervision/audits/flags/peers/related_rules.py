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

AUTHOR_DAYS = 30
SPLIT_DAYS = 90
REPEAT_DAYS = 730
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
    authors: frozenset[Party]

    def is_near(self, other: _Site) -> bool:
        """Return whether two projects are at one spot, on the map or by their descriptions."""
        first = self.work
        second = other.work
        if first.point and second.point and metres(first.point, second.point) <= NEAR_METRES:
            return True
        if (
            first.community != second.community or self.numbers != other.numbers
        ):  # building 3 is not building 5
            return False
        shorter, longer = sorted((self.location, other.location), key=len)
        return (len(shorter) >= 3 and shorter <= longer) or measure_likeness(shorter, longer) >= 0.65


def find_related_projects(records: Records) -> Iterator[Lead]:
    """Yield groups that look like one job, each part under a limit that they exceed together."""
    owner: dict[Party | None, Party] = {
        contractor: contractors[0] for contractors in list_linked(records) for contractor in contractors
    }
    groups: dict[str, dict[str, Work]] = {}
    for site, other in _pair_sites([work for work in records.works if work.provider], SPLIT_DAYS):
        earlier = site.work
        later = other.work
        if owner.get(earlier.provider, earlier.provider) == owner.get(later.provider, later.provider):
            same_author = not site.authors.isdisjoint(other.authors)
            related = (same_author and (later.day - earlier.day).days <= AUTHOR_DAYS) or site.is_near(other)
        else:
            related = measure_likeness(site.title, other.title) >= 0.6 and site.is_near(other)
        if related:
            groups.setdefault(earlier.code, {earlier.code: earlier})[later.code] = later
    reported: set[str] = set()
    for group in sorted(groups.values(), key=len, reverse=True):
        for limit in sorted({limit for work in group.values() for limit in work.limits}, reverse=True):
            parts = [work for work in group.values() if limit in work.limits and work.amount <= limit]
            total = sum(work.amount for work in parts)
            codes = tuple(sorted(work.code for work in parts))
            if total > limit and not reported.issuperset(codes):
                reported.update(codes)
                providers = tuple(sorted({work.provider for work in parts if work.provider}))
                days = f"{min(work.day for work in parts)} – {max(work.day for work in parts)}"
                yield Lead(
                    codes,
                    figure=format_fen(total),
                    usual=format_fen(limit),
                    deviation=None,
                    parties=providers,
                    detail=days,
                )


def find_repeated_work(records: Records) -> list[Lead]:
    """Find works and goods paid for again at the same spot. Services recur by nature."""
    works = [work for work in (*records.works, *records.imported) if work.kind != "service" and work.amount]
    leads = set()
    for site, other in _pair_sites(works, REPEAT_DAYS):
        earlier = site.work
        later = other.work
        if (
            (later.day - earlier.day).days <= SPLIT_DAYS
            or earlier.kind != later.kind
            or site.numbers != other.numbers
        ):
            continue
        # Titles often repeat the location, which says nothing about the work.
        place = site.location | other.location
        likeness = measure_likeness(site.title - place, other.title - place)
        if likeness >= (0.3 if earlier.provider == later.provider else 0.5) and site.is_near(other):
            figures = format_fen(later.amount), format_fen(earlier.amount)
            leads.add(
                Lead(
                    (later.code, earlier.code),
                    *figures,
                    None,
                    (later.community,),
                    f"{earlier.day} – {later.day}",
                )
            )
    return sorted(leads, key=lambda lead: lead.subjects)


def _pair_sites(works: Sequence[Work], days: int) -> Iterator[tuple[_Site, _Site]]:
    """Yield (earlier, later) projects within `days`, in one community or map cell. A pair may come repeatedly."""
    uses = Counter((work.community, work.location) for work in works)
    totals = Counter(work.community for work in works)
    blocks: dict[Hashable, list[_Site]] = defaultdict(list)
    for work in sorted(works, key=lambda work: (work.day, work.code)):
        # An address that most of a community's projects give identifies no spot.
        vague = uses[work.community, work.location] > max(
            6, totals[work.community] / 2
        ) or _EVERYWHERE.search(work.location)
        location = frozenset(() if vague else bigrams(work.location))
        site = _Site(
            work,
            frozenset(bigrams(work.title)),
            location,
            frozenset(_NUMBER.findall(work.location)),
            frozenset(person for person in work.people if person.role == "author"),
        )
        blocks[work.community].append(site)
        if work.point:
            for east, north in product((0, CELL // 2), repeat=2):  # overlapping, so no edge separates a pair
                blocks[east, north, (work.point.lon + east) // CELL, (work.point.lat + north) // CELL].append(
                    site
                )
    for sites in blocks.values():
        for start, first in enumerate(sites, 1):
            later = sites[start : start + NEIGHBOURS]
            yield from ((first, other) for other in later if (other.work.day - first.work.day).days <= days)
