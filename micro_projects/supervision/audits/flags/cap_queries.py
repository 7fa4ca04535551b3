"""The red flag for work that may have been split into several proposals, each just under the cost cap."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from sqlalchemy import Executable, and_, false, or_, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.tuples import unpacks_until
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.supervision.audits.flags import rules
from micro_projects.supervision.audits.flags.scope import is_district, subjects, within

GONE = ("withdrawn", "merged")
"""Proposal states that do not count as separate work."""


@unpacks_until("percent")
class NearCap(NamedTuple):
    """A proposal estimated just under its cap; `others` lists similar proposals in the same cycle."""

    code: str
    title: str
    url: str
    estimate: Money
    cap: Money
    percent: str
    others: str = ""


def near_cap(paths: Sequence[str], by_cycle: dict[int, Ruleset]) -> list[NearCap]:
    """Return proposals estimated at 97–100% of their cap that have a similarly titled proposal in the same cycle."""
    caps = {(kind, cap) for ruleset in by_cycle.values() for kind, cap in ruleset.caps.items()}
    flagged: dict[str, NearCap] = {}
    pairs = _select_near_cap_pairs(paths, caps=tuple(sorted(caps)), whole=is_district(paths))
    for proposal, code, title in db.session.execute(*pairs):
        if proposal.cycle_id not in by_cycle or not rules.titles_alike(proposal.title, title):
            continue
        cap = by_cycle[proposal.cycle_id].cap(proposal.kind)
        if rules.near_cap(proposal.estimate, cap):
            others = f"{flagged[proposal.code].others}、{code}" if proposal.code in flagged else code
            url = f"/proposals/{proposal.code}"
            flagged[proposal.code] = NearCap(
                proposal.code,
                proposal.title,
                url,
                proposal.estimate,
                cap,
                rules.percent(proposal.estimate, cap),
                others,
            )
    return list(flagged.values())


@built_once
def _select_near_cap_pairs(
    below: Sequence[str], *, caps: tuple[tuple[str, int], ...], whole: bool
) -> Executable:
    """Build the red-flag query pairing each proposal estimated near its cost cap with the others of its kind and
    cycle. Selects the proposal and the other's code and title; `whole` means the entire district.
    """
    near = [
        and_(
            Proposal.kind == kind,
            Proposal.estimate >= Money(cap * rules.NEAR_CAP // 100),
            Proposal.estimate <= Money(cap),
        )
        for kind, cap in caps
    ]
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
        select(Proposal, other_subject.code, other.title)
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .join(other_subject, same_cycle)
        .join(
            other, and_(other.id == other_subject.id, other.kind == Proposal.kind, other.number.is_not(None))
        )
        .where(within(SubjectRow.path, below), Proposal.number.is_not(None), Proposal.id.in_(near_cap_ids))
        .where(Proposal.state.not_in(GONE), other.state.not_in(GONE))
        .order_by(Proposal.id.desc(), other.id)
    )
