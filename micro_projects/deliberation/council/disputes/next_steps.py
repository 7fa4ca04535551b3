"""The next step of a disputed paper record."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence

from flask_babel import gettext as _
from sqlalchemy import (
    Executable,
    select,
)

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.inbox.disputes.rules import MEMBERS, REPAIRS
from micro_projects.community.next_steps.assignment import assign_step, involves_viewer
from micro_projects.community.next_steps.scope import Scope
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.council.disputes import queries
from micro_projects.deliberation.council.disputes.models import RecordDispute
from micro_projects.deliberation.council.paper_records.models import PaperRecord
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task

label_task("session.decide_dispute", NC_("task", "核查纸面记录"), Button.CHECK)


def list_steps(scope: Scope) -> list[NextStep]:
    """Return the examination of each disputed record, and the correction that an upheld dispute waits for."""
    rows = (
        db.session.execute(*_select_open(scope.place_ids)).all() if involves_viewer(scope, *MEMBERS) else []
    )
    disputes = defaultdict(list)
    for session, paper, dispute in rows:
        disputes[session, paper].append(dispute)
    return [step for key, own in disputes.items() for step in _iter_steps(scope, *key, own)]


def _iter_steps(
    scope: Scope, session: CouncilSession, paper: PaperRecord, disputes: Sequence[RecordDispute]
) -> Iterator[NextStep]:
    args = {"code": session.code}
    record = OpenRecord(
        kind="session",
        code=session.code,
        title=_("议事会会议%(code)s", code=session.code),
        stage=N_("有成员提出记录不实"),
        place_id=session.place_id,
        page=Link("council.show_disputes", args),
        cycle_id=session.cycle_id,
    )
    unrepaired = [row for row in disputes if row.upheld_at and not queries.has_changed(session, row)]
    if unrepaired:
        roles, endpoint = REPAIRS["meeting"]
        yield assign_step(scope, record, roles, "dispute.correct", N_("更正有误的记录"), Link(endpoint, args))
    if dispute := queries.find_next(disputes):
        examining, people = queries.find_examiners(scope, session, paper, dispute)
        yield NextStep(
            "session.decide_dispute",
            record,
            N_("核查纸面记录"),
            roles=examining,
            people=people,
            due=None if dispute.upheld_at else dispute.due_at,
            optional=dispute in unrepaired,
        )


@built_once
def _select_open(place_ids: Sequence[int]) -> Executable:
    return (
        select(CouncilSession, PaperRecord, RecordDispute)
        .join_from(RecordDispute, CouncilSession, CouncilSession.id == RecordDispute.session_id)
        .join(SubjectRow, SubjectRow.id == RecordDispute.session_id)
        .join(PaperRecord, (PaperRecord.session_id == RecordDispute.session_id) & PaperRecord.confirmed)
        .where(RecordDispute.decided_at.is_(None), SubjectRow.place_id.in_(place_ids))
        .order_by(RecordDispute.id)
    )
