"""Bring the masks of earlier releases up to date."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import select

from micro_projects.db.text_copies import get_correction_kinds
from micro_projects.disclosure.masks import (
    actions,
    corrected_texts,
    deadlines,
    log_entries,
    redacted_records,
    signed_parts,
)
from micro_projects.disclosure.masks.models import Mask, ShownPart
from micro_projects.disclosure.masks.rules import HIDDEN
from micro_projects.disclosure.masks.sources import Sources
from micro_projects.disclosure.redactions import queries as redaction_queries
from micro_projects.disclosure.redactions.models import Redaction
from micro_projects.extensions import db
from micro_projects.kernel.upgrade_steps import UpgradeStep

_IS_OLD = Mask.is_linked.is_(None)


def _list_areas_with_old_masks() -> list[str]:
    """Return one key for each area, whose masks may overlap."""
    causes = db.session.execute(select(Mask.place_id, Mask.cause).where(_IS_OLD).order_by(Mask.id))
    return [f"{place_id}:{cause}" for place_id, cause in dict(causes.all()).items()]


def _upgrade_masks(key: str, now: datetime) -> None:
    place_id = int(key.partition(":")[0])
    masks = db.session.scalars(select(Mask).where(_IS_OLD, Mask.place_id == place_id).order_by(Mask.id)).all()
    for mask in masks:
        actions.upgrade_mask(mask, now)
        if mask.pending_ground:
            deadlines.open_request(mask, mask.pending_ground, now)
        elif (
            mask.placeholder == HIDDEN
            and (earlier := redaction_queries.list_in_force(mask.cause))
            and signed_parts.find_signed_copies(mask.cause)
        ):
            deadlines.open_request(mask, earlier[0].ground, now)  # for the copies that were overlooked
    causes = [mask.cause for mask in masks if mask.placeholder == HIDDEN]
    sealed = db.session.scalars(
        select(Redaction)
        .where(Redaction.cause.in_(causes), Redaction.state == "hidden")
        .order_by(Redaction.id)
    ).all()
    for row in sealed:
        redacted_records.sync_masks(row.log_id, row.index)
    log_entries.publish_replacements(sealed, now)


def _sign_copies(_key: str, now: datetime) -> None:
    """Releases up to 1.5.0 did not disclose their masked copies, so that is done once for all."""
    if keys := {
        (log_id, index) for log_id, index in db.session.execute(select(ShownPart.log_id, ShownPart.index))
    }:
        log_entries.disclose_copies(keys, now)


def _list_correctable_masks() -> list[str]:
    """Releases up to 2.0.0 left a hidden post readable in the history of its corrections."""
    masks = db.session.scalars(select(Mask).where(Mask.placeholder == HIDDEN, Mask.phrases.is_(None)))
    return [str(mask.id) for mask in masks if get_correction_kinds(mask.table_name)]


def _mask_corrections(key: str, now: datetime) -> None:
    mask = db.session.get_one(Mask, int(key))
    if corrected_texts.is_corrected(mask, Sources()):
        actions.upgrade_mask(mask, now)


STEPS = (
    UpgradeStep("mask.upgrade", _upgrade_masks, _list_areas_with_old_masks),
    UpgradeStep("mask.sign_copies", _sign_copies, lambda: ["all"]),
    UpgradeStep("mask.reach_corrections", _mask_corrections, _list_correctable_masks),
)
