"""The opened quotations that can win, for the award form and the step that leads to it."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from functools import cache
from typing import Any

from sqlalchemy import (
    Executable,
    exists,
    func,
    select,
)
from sqlalchemy.orm import defer

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.db.query_cache import built_once
from micro_projects.execution.contractors import tie_rules
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.contractors.queries import select_suspended
from micro_projects.execution.money.funds.models import LedgerAccount
from micro_projects.execution.on_screen.contracts.models import Variation
from micro_projects.execution.on_screen.external_awards.rules import OWN_PROCEDURE
from micro_projects.execution.on_screen.procurement.actions import is_cut_short
from micro_projects.execution.on_screen.procurement.models import Award, BidderTie, Procurement, Quotation
from micro_projects.execution.project import rules
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.money import Money


@dataclass(frozen=True, slots=True)
class AwardOption:
    """A bidder that can be awarded the project, except by the people `tied` to it."""

    contractor_id: int
    tied: frozenset[int]
    needs_reason: bool


@dataclass(frozen=True, slots=True)
class AwardChoice:
    """A project's latest invitation and what can be made of it."""

    invitation: Procurement
    options: list[AwardOption]
    lacks_money: bool
    """Whether a quotation could win if the project had more money."""
    shortfall: Money | None = None
    """How much more the cheapest of them needs."""
    may_reinvite: bool = False


def load_award_choices(proposers: Mapping[int, set[int]], now: datetime) -> dict[int, AwardChoice]:
    """Return each project's choice. `proposers` maps project ids to the people whose companies may not win."""
    bids: dict[Procurement, list[Any]] = defaultdict(list)
    for row in db.session.execute(*_select_bids(list(proposers), now)) if proposers else ():
        bids[row.Procurement] += [row]
    ties: dict[int, list[tie_rules.Tie]] = defaultdict(list)
    if ids := [invitation.id for invitation, rows in bids.items() if any(row.amount for row in rows)]:
        for tie in db.session.scalars(select(BidderTie).where(BidderTie.procurement_id.in_(ids))):
            ties[tie.procurement_id].append(
                tie_rules.Tie(tie.contractor_id, tie.why, tie.other_id, tie.person_id)
            )
    choices = {}
    load_calendar = cache(place_queries.calendar)
    for invitation, rows in bids.items():
        ruleset = Ruleset.thawed(rows[0].pack_json.encode())
        cut_short = invitation.method == "several" and is_cut_short(
            invitation, ruleset.quote_days, load_calendar()
        )
        priced = [row for row in rows if row.amount]
        choice = _build_choice(
            invitation, priced, ties[invitation.id], proposers[invitation.project_id], cut_short
        )
        choices[invitation.project_id] = replace(
            choice, may_reinvite=cut_short or _has_attempt_left(invitation, rows, ruleset)
        )
    return choices


def _has_attempt_left(invitation: Procurement, bids: Sequence[Any], ruleset: Ruleset) -> bool:
    """Apply `actions.may_reinvite` to rows that are already loaded."""
    method = rules.method(max(bids[0].approved, bids[0].balance), ruleset.quotations_from)
    return (
        invitation.attempt == 1
        or invitation.void_at is not None
        or any(bid.won_before or bid.rescoped for bid in bids)
        or (invitation.method, method) == ("single", "several")
    )


def _build_choice(
    invitation: Procurement,
    bids: Sequence[Any],
    ties: Sequence[tie_rules.Tie],
    proposers: set[int],
    cut_short: bool,
) -> AwardChoice:
    count = tie_rules.independent([bid.contractor_id for bid in bids], ties)
    is_enough = (
        rules.has_enough_quotations(count, invitation.need, invitation.attempt)
        or invitation.source in OWN_PROCEDURE
    )
    if not (bids and is_enough) or invitation.void_at or (count < invitation.need and cut_short):
        return AwardChoice(invitation, [], lacks_money=False)
    threshold = Ruleset.thawed(bids[0].pack_json.encode()).quotations_from
    eligible = [
        bid
        for bid in bids
        if not (bid.won_before or bid.suspended or bid.person_id in proposers)
        and (invitation.method != "single" or rules.method(bid.amount, threshold) == "single")
    ]
    method = "several" if invitation.source and count > 1 else invitation.method
    options = [
        AwardOption(
            bid.contractor_id,
            frozenset(tie.person for tie in ties if tie.firm == bid.contractor_id and tie.person),
            rules.reason_needed(method, count, invitation.need, bid.amount == bids[0].amount),
        )
        for bid in eligible
        if bid.amount <= bid.balance
    ]
    shortfall = eligible[0].amount - eligible[0].balance if eligible and not options else None
    return AwardChoice(invitation, options, lacks_money=shortfall is not None, shortfall=shortfall)


@built_once
def _select_bids(project_ids: Sequence[int], now: datetime) -> Executable:
    latest = (
        select(func.max(Procurement.id))
        .where(Procurement.project_id.in_(project_ids))
        .group_by(Procurement.project_id)
    )
    return (
        select(Procurement, Quotation.contractor_id, Quotation.amount, Contractor.person_id)
        .add_columns(LedgerAccount.balance, Cycle.pack_json)
        .add_columns(func.coalesce(Project.asked, Project.approved).label("approved"))
        .add_columns(
            exists()
            .where(
                Variation.project_id == Procurement.project_id,
                Variation.contract_id.is_(None),
                Variation.effective_at >= Procurement.opened_at,
            )
            .label("rescoped")
        )
        .add_columns(
            exists()
            .where(Award.project_id == Procurement.project_id, Award.quotation_id == Quotation.id)
            .label("won_before")
        )
        .add_columns(Contractor.person_id.in_(select_suspended(now).correlate(None)).label("suspended"))
        .options(defer(Procurement.text_told))
        .join_from(Procurement, SubjectRow, SubjectRow.id == Procurement.project_id)
        .join(Project, Project.id == SubjectRow.id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .join(LedgerAccount, (LedgerAccount.owner_id == SubjectRow.id) & (LedgerAccount.kind == "committed"))
        .outerjoin(Quotation, Quotation.procurement_id == Procurement.id)
        .outerjoin(Contractor, Contractor.id == Quotation.contractor_id)
        .where(Procurement.id.in_(latest.correlate(None)))
        .order_by(Quotation.amount, Quotation.id)
    )
