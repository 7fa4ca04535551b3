"""Repairs that the fund pays for although a warranty covers them."""

from __future__ import annotations

from collections.abc import Iterator
from unicodedata import normalize

from micro_projects.deliberation.council.recusals.rules import metres
from micro_projects.kernel.money import Money
from micro_projects.kernel.text import bigrams
from micro_projects.supervision.audits.flags.deviation_rules import group_by
from micro_projects.supervision.audits.flags.peers.related_rules import NEAR_METRES
from micro_projects.supervision.audits.flags.peers.rows import Lead, Party, Records, Work, format_fen
from micro_projects.supervision.audits.flags.spending.text_rules import PATTERNS, find_word


def find_warranty_repairs(records: Records) -> Iterator[Lead]:
    """Yield repairs approved while an earlier project's warranty covered the same thing."""
    covered = group_by((work for work in records.works if work.warranty), lambda work: work.community)
    for repair in (work for work in records.works if find_word("repair", work.title)):
        for built in covered.get(repair.community, ()):
            if not (built.warranty and built.provider and repair.approved_on) or built is repair:
                continue
            first_day, last_day = built.warranty
            if first_day <= repair.approved_on <= last_day and _is_same_thing(built, repair):
                yield Lead(
                    (repair.code, built.code),
                    format_fen(repair.amount or repair.approved),
                    str(last_day),
                    parties=(built.provider,),
                    detail=built.title,
                    shows_loss=_is_same_firm(built.provider, repair.provider),
                    amount=Money(repair.amount or repair.approved),
                )


def _is_same_firm(builder: Party, repairer: Party | None) -> bool:
    """Return whether the builder is paid again. A receipt knows its seller only by name."""
    if repairer is None or repairer.role != "shop":
        return repairer == builder
    return normalize("NFKC", str(repairer.id)) == normalize("NFKC", "".join(builder.name.split()))


def _is_same_thing(built: Work, repair: Work) -> bool:
    """Return whether the titles name one thing, and nothing puts it in two places."""
    title = PATTERNS["job"].sub(" ", built.title)
    terms = set(bigrams(PATTERNS["spot"].sub(" ", title)))
    terms = terms - set(bigrams(built.location)) or terms or set(bigrams(title))
    if terms.isdisjoint(bigrams(repair.title)):
        return False
    if built.point and repair.point:
        return metres(built.point, repair.point) <= 4 * NEAR_METRES
    texts = [f"{work.title} {work.location}" for work in (built, repair)]
    houses, other_houses = (set(PATTERNS["house_number"].findall(text)) for text in texts)
    if houses and other_houses:
        return not houses.isdisjoint(other_houses)
    spots, other_spots = (set(PATTERNS["spot"].findall(text)) for text in texts)
    return not (spots and other_spots) or not spots.isdisjoint(other_spots)
