"""Load the values that corrections replaced, for the red flags."""

from __future__ import annotations

import json
from collections.abc import Collection, Mapping, Sequence

from sqlalchemy import func, select

from micro_projects.community.files.models import File
from micro_projects.deliberation.discussion.opinions.models import Opinion, OpinionItem
from micro_projects.deliberation.discussion.opinions.price_rows import Item
from micro_projects.disclosure.corrections.history import EarlierVersion, list_earlier_versions
from micro_projects.disclosure.corrections.models import Correction
from micro_projects.execution.on_screen.milestones.models import EvidenceFile
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.proposals.proposal.models import ProposalVersion
from micro_projects.supervision.audits.flags.deviation_rules import group_by
from micro_projects.supervision.audits.flags.earlier_rules import Undone

_FLAGGED_KINDS = ("category", "contract", "photos", "price", "quantities", "receipt", "title")


def load_history() -> list[Undone]:
    """Return the district's corrections of whatever a flag reads, newest first."""
    versions = list_earlier_versions(Correction.kind.in_(_FLAGGED_KINDS))
    prices = [version for version in versions if version.correction.kind == "price"]
    costs = _load_earlier_costs(prices) if prices else {}
    return [
        Undone(row.code, row.kind, row.record_id, {**values, **costs.get(row.id, {})}, shown)
        for row, values, shown in versions
    ]


def _load_earlier_costs(prices: Sequence[EarlierVersion]) -> dict[int, dict[str, int]]:
    """Return, by correction id, the ``total`` that it replaced, and the ``estimate`` if that followed the price."""
    opinion_id = (
        select(func.max(Opinion.id))
        .where(Opinion.proposal_id == Correction.record_id, Opinion.kind == "price")
        .where(Opinion.at <= Correction.decided_at)
        .correlate(Correction)
    )
    items = (
        select(Correction.id, OpinionItem)
        .join_from(Correction, OpinionItem, OpinionItem.opinion_id == opinion_id.scalar_subquery())
        .where(Correction.id.in_([price.correction.id for price in prices]))
    )
    lines = group_by(db.session.execute(items), lambda row: row.id)
    versions = select(ProposalVersion.proposal_id, ProposalVersion.estimate).where(
        ProposalVersion.proposal_id.in_({price.correction.record_id for price in prices})
    )
    estimates = {(proposal_id, estimate.fen) for proposal_id, estimate in db.session.execute(versions)}
    costs = {}
    for correction, values, _shown in prices:
        total = values.get("price") or sum(
            _compute_earlier_amount(line, values) for _id, line in lines.get(correction.id, ())
        )
        costs[correction.id] = {"total": total}
        # Staff fill in an estimate that the author left open.
        if {(correction.record_id, 0), (correction.record_id, total)} <= estimates:
            costs[correction.id]["estimate"] = total
    return costs


def _compute_earlier_amount(line: OpinionItem, prices: Mapping[str, int]) -> int:
    unit_price = Money(prices.get(f"price-{line.number}", line.unit_price.fen))
    return Item(line.item, line.unit, line.quantity, unit_price).amount.fen


def load_photo_successors() -> dict[int, int]:
    """Return the id of the delivery photo that now stands in the place of each replaced one."""
    query = select(Correction.changes).where(Correction.kind == "photos", Correction.accepted)
    successors: dict[int, int] = {}
    for changes in db.session.scalars(query.order_by(Correction.id.desc())):
        for old, new in json.loads(changes).values():
            successors[old] = successors.get(new, new)
    return successors


def load_files(ids: Collection[int]) -> dict[int, tuple[File, EvidenceFile | None]]:
    """Return files by id, a delivery photo with its time and position."""
    query = select(File, EvidenceFile).outerjoin(EvidenceFile, EvidenceFile.file_id == File.id)
    rows = db.session.execute(query.where(File.id.in_(ids))) if ids else ()
    return {file.id: (file, evidence) for file, evidence in rows}
