"""Notes on a red flag's row: conclusions, and reasons for proceeding despite it."""

from __future__ import annotations

from collections.abc import Collection
from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.supervision.audits.actions import require_independent
from micro_projects.supervision.audits.flags.examination_models import FlagExamination
from micro_projects.web.access import permit

NO_NOTE = Refusal("no_flag_note", N_("未填写核查说明。"), N_("请写明核查内容和结论。"), 422)
_OWN_ACT = Refusal(
    "own_lead", N_("该疑点涉及您本人办理的事项，不得由您作出结论。"), N_("请由区里或其他审计员核查。"), 403
)


def record_examination(
    by: Actor,
    place: Place,
    flag: str,
    key: str,
    note: str,
    now: datetime,
    *,
    examined: bool = True,
    finding_id: int | None = None,
    about: Collection[int | None] = (),
) -> None:
    """Mark a row as examined, or reopen it.

    Auditors may not mark rows where they handle the area's affairs, nor close one about their act.
    """
    permit(by, "audit.examine_flag", place.id, place.path)
    require_independent(by, place.path)
    require(not examined or by.id not in about, _OWN_ACT)
    row = FlagExamination(flag=flag, key=key, note=note, examined=examined, finding_id=finding_id)
    _save_note(by, place, row, now)
    audit_trail.write_audit_entry(by, "audit.examine_flag", None, now, place=place.id, examination=row.id)


def record_remark(
    by: Actor, place: Place, flag: str, key: str, note: str, now: datetime, *, concludes: bool = False
) -> None:
    """Record a reason for proceeding, or a reviewer's opinion. That `concludes` a row about an auditor."""
    permit(by, "audit.review_flag" if concludes else "audit.remark_on_flag", place.id, place.path)
    row = FlagExamination(flag=flag, key=key, note=note, examined=concludes, is_remark=not concludes)
    _save_note(by, place, row, now)
    audit_trail.write_audit_entry(by, "audit.remark_on_flag", None, now, place=place.id, examination=row.id)


def _save_note(by: Actor, place: Place, row: FlagExamination, now: datetime) -> None:
    require(row.note.strip(), NO_NOTE)
    row.path = place.path
    row.by_id = by.id
    row.at = now
    db.session.add(row)
    db.session.flush()
