"""Erase the originals that masks still keep of text whose redaction is final."""

from __future__ import annotations

import json
from collections.abc import Iterator
from datetime import datetime

from sqlalchemy import ColumnElement, Select, String, cast, exists, select

from micro_projects.community.audit_trail.models import DueWork
from micro_projects.community.audit_trail.time_placeholders import NOW, Moment, any_of
from micro_projects.community.people.data_retention.rules import KEPT
from micro_projects.db.expressions import inline_literal
from micro_projects.disclosure.masks import queries
from micro_projects.disclosure.masks.entry_texts import load_texts
from micro_projects.disclosure.masks.layers import load_layers
from micro_projects.disclosure.masks.models import Mask, MaskedPassage
from micro_projects.disclosure.redactions.models import Redaction
from micro_projects.extensions import db
from micro_projects.kernel.jobs import Due, Job

_ERASE = "mask.erase"


def erase_originals(which: ColumnElement[bool]) -> None:
    """Erase what these masks keep, if a destroyed redaction caused them and no signed part still has it."""
    for mask in db.session.scalars(_select_final().where(which).order_by(Mask.id)).all():
        if _is_in_log(mask):
            continue
        phrases = set(json.loads(mask.phrases or "[]"))
        load_layers(mask).erase(mask)
        for other in db.session.scalars(select(Mask).filter_by(**queries.get_record(mask)._asdict())).all():
            passages = db.session.scalars(select(MaskedPassage).filter_by(mask_id=other.id)).all()
            rows: list[Mask | MaskedPassage] = [other, *passages]
            for row in rows:
                if row.phrases:
                    row.phrases = json.dumps(
                        sorted(set(json.loads(row.phrases)) - phrases), ensure_ascii=False
                    )


def _is_in_log(mask: Mask) -> bool:
    """Return whether a part that is not destroyed quotes the text, and so needs it to stay masked."""
    passages = db.session.scalars(select(MaskedPassage).filter_by(mask_id=mask.id)).all()
    entries = load_texts({(passage.log_id, passage.index) for passage in passages})
    return any(passage.name in entries[passage.log_id, passage.index].bodies for passage in passages)


def _select_final() -> Select[Mask]:
    return (
        select(Mask)
        .join(Redaction, Redaction.code == Mask.cause)
        .where(Redaction.state == inline_literal("destroyed"))
    )


def _select_due(before: Moment) -> Select[Mask]:
    is_done = exists().where(DueWork.job == _ERASE, DueWork.key == cast(Mask.id, String))
    return _select_final().where(Redaction.state_since <= before, ~is_done)


def _find_due(now: datetime) -> Iterator[Due]:
    """The text is usually about somebody else, so it does not wait for its author's erasure."""
    for mask in db.session.scalars(_select_due(now - KEPT)).all():
        yield Due(str(mask.id), now)


JOB = Job(
    _ERASE,
    _find_due,
    lambda due, _now: erase_originals(Mask.id == int(due.key)),
    among=any_of(_select_due(NOW - KEPT)),
)
