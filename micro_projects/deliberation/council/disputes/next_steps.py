"""The next step of a disputed paper record."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence

from flask_babel import gettext as _
from sqlalchemy import (
    Executable,
    select,
)

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.next_steps.assignment import assign_step, involves_viewer
from micro_projects.community.next_steps.scope import Scope, get_roles
from micro_projects.community.people import office_queries
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.council.disputes import queries
from micro_projects.deliberation.council.disputes.models import RecordDispute
from micro_projects.deliberation.council.paper_records.models import PaperRecord
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task

label_task("session.decide_dispute", NC_("task", "核查纸面记录"), Button.CHECK)


def list_steps(scope: Scope) -> list[NextStep]:
    """Return one examination for each disputed record, due with its first dispute."""
    rows = db.session.execute(*_select_open(scope.place_ids)).all() if involves_viewer(scope) else []
    just_reset = office_queries.load_reset_waits(scope.actors, scope.now) if rows else {}
    steps = {}
    roles = get_roles("session.decide_dispute")
    disputer_ids: dict[int, list[int]] = defaultdict(list)
    for subject, paper, due_at, disputer_id in rows:
        disputer_ids[subject.id].append(disputer_id)
        page = Link("council.show_disputes", {"code": subject.code})
        title = _("议事会会议%(code)s", code=subject.code)
        record = OpenRecord(
            kind="session",
            code=subject.code,
            title=title,
            stage=N_("有成员提出记录不实"),
            place_id=subject.place_id,
            page=page,
            cycle_id=subject.cycle_id,
        )
        outcomes = {
            person.id: queries.list_outcomes(paper, person, disputer_ids[subject.id])
            for person in scope.actors.values()
        }
        involved = [person_id for person_id, allowed in outcomes.items() if "stands" not in allowed]
        if not scope.find_people(roles, subject.place_id, excluding={*involved, *just_reset}):
            involved = [person_id for person_id, allowed in outcomes.items() if not allowed]
        steps[subject.id] = assign_step(
            scope,
            record,
            roles,
            "session.decide_dispute",
            N_("核查纸面记录"),
            excluding=[*involved, *just_reset],
            due=due_at,
        )
    return list(steps.values())


@built_once
def _select_open(place_ids: Sequence[int]) -> Executable:
    return (
        select(SubjectRow, PaperRecord, RecordDispute.due_at, RecordDispute.person_id)
        .join_from(RecordDispute, SubjectRow, SubjectRow.id == RecordDispute.session_id)
        .join(PaperRecord, (PaperRecord.session_id == RecordDispute.session_id) & PaperRecord.confirmed)
        .where(RecordDispute.decided_at.is_(None), SubjectRow.place_id.in_(place_ids))
        .order_by(RecordDispute.due_at.desc())
    )
