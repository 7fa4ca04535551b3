"""The next step of a correction that waits for a second person."""

from __future__ import annotations

from datetime import datetime

from flask_babel import gettext as _
from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.next_steps.assignment import keep_signers, load_calendar
from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.people.office_queries import load_barred_signers
from micro_projects.community.people.rules import THEIRS_AFTER
from micro_projects.community.places.calendar_rules import add_working_days
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.corrections.actions import needs_independent_signer
from micro_projects.disclosure.corrections.models import Correction
from micro_projects.disclosure.corrections.rules import CONFIRM_DAYS
from micro_projects.disclosure.notices.titles import find_titles
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task

label_task("correction.confirm", NC_("task", "确认一项更正"), Button.CHECK, detail="")


def list_correction_steps(scope: Scope) -> list[NextStep]:
    if scope.viewer is not None and not scope.viewer.holdings:
        return []
    query = (
        select(Correction, SubjectRow)
        .join(SubjectRow, SubjectRow.id == Correction.subject_id)
        .where(Correction.decided_at.is_(None), Correction.place_id.in_(scope.place_ids))
    )
    rows = db.session.execute(query).all()
    if not rows:
        return []
    codes = [correction.code for correction, _subject in rows]
    titles = find_titles(codes) | disclosure_hookspecs.get_proposal_titles(codes)
    titles |= {
        subject.code: _("议事会会议%(code)s", code=subject.code)
        for _correction, subject in rows
        if subject.kind == "session"
    }
    return [
        _build_step(scope, correction, titles.get(correction.code, correction.code), subject.cycle_id)
        for correction, subject in rows
    ]


def compute_deadline(scope: Scope, correction: Correction) -> datetime:
    """Return when a confirmation is due. If every confirmer's account was too new, the days count from the first."""
    if not needs_independent_signer(correction):
        return correction.due_at
    waits = load_barred_signers(correction.requested_at)
    starts = (waits.get(key, correction.requested_at) for key in _find_confirmers(scope, correction))
    first = min(filter(None, starts), default=correction.requested_at)
    if first == correction.requested_at or first - THEIRS_AFTER > correction.due_at:
        return correction.due_at  # a password that is reset after the deadline excuses nothing
    return add_working_days(first, CONFIRM_DAYS, scope.load_once(load_calendar))


def _find_confirmers(scope: Scope, correction: Correction) -> frozenset[int]:
    return scope.find_people(
        correction.confirming_roles, correction.place_id, excluding=correction.barred_ids
    )


def _build_step(scope: Scope, correction: Correction, title: str, cycle_id: int | None) -> NextStep:
    code = correction.code
    page = Link("notices.show_corrections", {"code": code, "_anchor": f"correction-{correction.number}"})
    step = NextStep(
        "correction.confirm",
        OpenRecord(
            kind="correction",
            code=code,
            title=title,
            stage=N_("更正待确认"),
            place_id=correction.place_id,
            page=page,
            cycle_id=cycle_id,
            concerns=(code,),
        ),
        N_("核对并确认更正"),
        page,
        roles=correction.confirming_roles,
        people=_find_confirmers(scope, correction),
        due=compute_deadline(scope, correction),
    )
    return (
        keep_signers(scope, step, [correction.requested_by]) if needs_independent_signer(correction) else step
    )
