"""Possible splitting under the simplified limit, for the auditor's dashboard and the proposal's own page."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime

from flask import render_template
from markupsafe import Markup
from sqlalchemy import ColumnElement, exists, select
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.discussion.opinions.models import Opinion
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.machine import MACHINE
from micro_projects.proposals.proposal.models import Proposal, ProposalVersion
from micro_projects.supervision.audits.flags.scope import within
lazy from micro_projects.supervision.audits.flags.earlier_rules import (
    Rewind,
    Undone,
    keep_earlier_leads,
    list_rewinds,
)
lazy from micro_projects.supervision.audits.flags.limit_rules import LimitSplit, Part, find_split

_ENDED = sorted(set(MACHINE.finals) - {"approved"})


def list_splits(
    paths: Sequence[str], packs: Mapping[int, Ruleset], history: Sequence[Undone] = ()
) -> list[LimitSplit]:
    """Return the possible splits in these areas, largest first. `packs` holds the rules of their cycles."""
    if all(ruleset.procedure == "standard" for ruleset in packs.values()):
        return []
    groups = _load_parts(within(SubjectRow.path, paths))
    leads = {"limit_split": _find_splits(groups)}
    for rewind in list_rewinds(history, "price", "title"):
        earlier = (
            [_rewind_part(part, rewind) for part in parts]
            for parts in groups
            if any(part.code in rewind.changed for part in parts)
        )
        keep_earlier_leads(leads, {"limit_split": _find_splits(earlier)}, rewind.changed)
    return leads["limit_split"]


def _rewind_part(part: Part, rewind: Rewind) -> Part:
    cost = Money(rewind.read(part.code, "price").get("total", part.cost.fen))
    return part._replace(title=rewind.read_title(part.code, part.title), cost=cost)


def _find_splits(groups: Iterable[Sequence[Part]]) -> list[LimitSplit]:
    splits = {split.codes: split for parts in groups for part in parts if (split := find_split(part, parts))}
    return sorted(splits.values(), key=lambda split: split.total, reverse=True)


def render_split_warning(proposal: Proposal, actor: Actor | None, now: datetime) -> str:
    """Render the warning on a proposal's page, where the council and residents see it before the vote."""
    if not proposal.simplified:
        return ""
    for parts in _load_parts(
        SubjectRow.place_id == proposal.place_id, Cycle.year == proposal_queries.cycle_of(proposal).year
    ):
        for part in parts:
            if part.code == proposal.code and (split := find_split(part, parts)):
                warning = render_template("proposals/_split_warning.html", split=split, code=part.code)
                return Markup(warning)  # nosec B704 - the template escapes its values
    return ""


def _load_parts(*conditions: ColumnElement[bool]) -> list[list[Part]]:
    """Return the simplified proposals that are or may yet be approved, grouped by community and year."""
    price = (
        select(Opinion.price)
        .where(
            Opinion.proposal_id == Proposal.id, Opinion.version == Proposal.version, Opinion.kind == "price"
        )
        .order_by(Opinion.id.desc())
        .limit(1)
    )
    carried_on = exists().where(aliased(Proposal).carried_from_id == Proposal.id)
    query = (
        select(Proposal, Cycle, ProposalVersion.location, price.scalar_subquery())
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .join(
            ProposalVersion,
            (ProposalVersion.proposal_id == Proposal.id) & (ProposalVersion.number == Proposal.version),
        )
        .where(Proposal.simplified, Proposal.state.not_in(_ENDED), ~carried_on, *conditions)
        .order_by(Proposal.id.desc())
    )
    groups: dict[tuple[int, int], list[Part]] = {}
    for proposal, cycle, location, priced in db.session.execute(query):
        limit = Money(cycle.pack.simplified_limit)
        part = Part(
            proposal.code, proposal.title, proposal.author_id, location, priced or proposal.estimate, limit
        )
        groups.setdefault((proposal.place_id, cycle.year), []).append(part)
    return list(groups.values())
