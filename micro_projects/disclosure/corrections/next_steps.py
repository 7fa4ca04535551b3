"""The next step of a correction that waits for a second person."""

from __future__ import annotations

from functools import partial

from flask_babel import gettext as _
from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.next_steps.scope import Scope
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.corrections.actions import require_second_person
from micro_projects.disclosure.corrections.models import Correction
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


def _build_step(scope: Scope, correction: Correction, title: str, cycle_id: int | None) -> NextStep:
    code = correction.code
    place_id = correction.place_id
    roles = correction.confirming_roles
    page = Link("notices.show_corrections", {"code": code, "_anchor": f"correction-{correction.number}"})
    check = partial(require_second_person, correction=correction, path=scope.paths[place_id], now=scope.now)
    return NextStep(
        "correction.confirm",
        OpenRecord(
            kind="correction",
            code=code,
            title=title,
            stage=N_("更正待确认"),
            place_id=place_id,
            page=page,
            cycle_id=cycle_id,
            concerns=(code,),
        ),
        N_("核对并确认更正"),
        page,
        roles=roles,
        people=scope.find_people(roles, place_id, check=check),
        due=correction.due_at,
    )
