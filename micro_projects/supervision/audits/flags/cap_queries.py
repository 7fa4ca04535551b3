"""The red flag for work that may have been split into several proposals, each just under the cost cap."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import NamedTuple

from sqlalchemy import Executable, and_, false, or_, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.disclosure.corrections.models import Correction
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.supervision.audits.flags import rules
from micro_projects.supervision.audits.flags.earlier_rules import (
    Rewind,
    Undone,
    keep_earlier_leads,
    list_rewinds,
)
from micro_projects.supervision.audits.flags.scope import is_district, subjects, within

GONE = ("withdrawn", "merged")
"""Proposal states that do not count as separate work."""


class NearCap(NamedTuple):
    """A proposal estimated just under its cap; `others` lists similar proposals in the same cycle."""

    code: str
    title: str
    url: str
    estimate: Money
    cap: Money
    percent: str
    others: str = ""
    is_corrected: bool = False


def near_cap(
    paths: Sequence[str], by_cycle: dict[int, Ruleset], history: Sequence[Undone] = ()
) -> list[NearCap]:
    """Return proposals estimated at 97–100% of their cap that have a similarly titled proposal in the same cycle."""
    caps = {(kind, cap) for ruleset in by_cycle.values() for kind, cap in ruleset.caps.items()}
    repriced = any("estimate" in row.values for row in history)
    query = _select_near_cap_pairs(
        paths, caps=tuple(sorted(caps)), whole=is_district(paths), repriced=repriced
    )
    pairs = [(proposal, code, title, kind) for proposal, code, title, kind in db.session.execute(*query)]
    leads = {"near_cap": _find_near_cap(pairs, by_cycle, Rewind({}, frozenset()))}
    for rewind in list_rewinds(history, "category", "price", "title"):
        earlier = _find_near_cap(pairs, by_cycle, rewind)
        # The corrected proposal may be the other one of a pair.
        keep_earlier_leads(leads, {"near_cap": earlier}, frozenset(row.code for row in earlier))
    return leads["near_cap"]


def _find_near_cap(
    pairs: Iterable[tuple[Proposal, str, str, str]], by_cycle: dict[int, Ruleset], rewind: Rewind
) -> list[NearCap]:
    flagged: dict[str, NearCap] = {}
    for proposal, code, title, other_kind in pairs:
        kind = rewind.read(proposal.code, "category").get("kind", proposal.kind)
        if (
            proposal.cycle_id not in by_cycle
            or kind != rewind.read(code, "category").get("kind", other_kind)
            or not rules.titles_alike(
                rewind.read_title(proposal.code, proposal.title), rewind.read_title(code, title)
            )
        ):
            continue
        cap = by_cycle[proposal.cycle_id].cap(kind)
        estimate = Money(rewind.read(proposal.code, "price").get("estimate", proposal.estimate.fen))
        if rules.near_cap(estimate, cap):
            others = f"{flagged[proposal.code].others}、{code}" if proposal.code in flagged else code
            url = f"/proposals/{proposal.code}"
            flagged[proposal.code] = NearCap(
                proposal.code,
                proposal.title,
                url,
                estimate,
                cap,
                rules.percent(estimate, cap),
                others,
            )
    return list(flagged.values())


@built_once
def _select_near_cap_pairs(
    below: Sequence[str], *, caps: tuple[tuple[str, int], ...], whole: bool, repriced: bool
) -> Executable:
    """Build the red-flag query pairing each proposal estimated near a cost cap with the others of its
    cycle. Selects the proposal and the other's code, title and kind; `whole` means the entire district.
    `repriced` adds the proposals whose price was corrected.
    """
    near = [
        and_(
            Proposal.estimate >= Money(cap * rules.NEAR_CAP // 100),
            Proposal.estimate <= Money(cap),
        )
        for cap in sorted({cap for _kind, cap in caps})
    ]
    if repriced:
        near.append(Proposal.id.in_(select(Correction.record_id).where(Correction.kind == "price")))
    near_cap_ids = select(Proposal.id).where(
        or_(false(), *near)
    )  # filter first, or every pair in a cycle is read
    if not whole:
        near_cap_ids = near_cap_ids.join(SubjectRow, SubjectRow.id == Proposal.id).where(
            subjects("proposal", below, whole)
        )
    other = get_alias(Proposal, "other")
    other_subject = get_alias(SubjectRow, "its")
    same_cycle = and_(other_subject.cycle_id == SubjectRow.cycle_id, other_subject.id != SubjectRow.id)
    return (
        select(Proposal, other_subject.code, other.title, other.kind)
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .join(other_subject, same_cycle)
        .join(other, and_(other.id == other_subject.id, other.number.is_not(None)))
        .where(within(SubjectRow.path, below), Proposal.number.is_not(None), Proposal.id.in_(near_cap_ids))
        .where(Proposal.state.not_in(GONE), other.state.not_in(GONE))
        .order_by(Proposal.id.desc(), other.id)
    )
