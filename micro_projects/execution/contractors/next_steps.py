"""The next steps of suspensions: the contractor's answer, the officer's decision and the district's review."""

from __future__ import annotations

from collections.abc import Iterator

from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.next_steps.assignment import load_calendar
from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.places.calendar_rules import add_working_days
from micro_projects.disclosure.log.models import Notice
from micro_projects.execution.contractors.models import Contractor, Hearing, Suspension
from micro_projects.execution.contractors.rules import HEARING_DAYS
from micro_projects.execution.money.funds.step_people import Assigner
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task

_ANSWER = N_("就是否暂停承接说明情况")
_ENTER = N_("告知承接单位可就是否暂停承接说明情况，并代录其说明")

label_task("suspension.answer", NC_("task", "说明本单位意见"), Button.WRITE)
label_task(_ENTER, NC_("task", "代录承接单位说明"), Button.ENTER)
label_task("suspension.decide", NC_("task", "决定是否暂停承接"), Button.DECIDE, detail="")
label_task("suspension.review", NC_("task", "复核暂停承接"), Button.CHECK)


def list_steps(scope: Scope) -> list[NextStep]:
    """Return the steps of open hearings, and the reviews of what an earlier release's scheduler started."""
    if scope.code:
        return []
    steps = (
        list(_iter_hearing_steps(scope)) if scope.is_for({"contractor", "worker", "officer", "admin"}) else []
    )
    return steps + (list(_iter_reviews(scope)) if scope.is_for({"district", "admin"}) else [])


def _describe_contractor(contractor: Contractor, place_id: int) -> OpenRecord:
    page = Link("projects.contractor", {"credit_code": contractor.credit_code})
    stage = N_("待决定是否暂停承接")
    return OpenRecord(
        "suspension", contractor.credit_code, contractor.name, stage, place_id, page, confidential=True
    )


def _iter_hearing_steps(scope: Scope) -> Iterator[NextStep]:
    rows = db.session.execute(
        select(Hearing, Contractor, SubjectRow)
        .join_from(Hearing, Contractor)
        .join(SubjectRow, SubjectRow.id == Hearing.project_id)
        .where(Hearing.decided_at.is_(None), SubjectRow.place_id.in_(scope.place_ids))
    ).all()
    assigner = Assigner(scope, [contractor.id for _hearing, contractor, _project in rows])
    for hearing, contractor, project in rows:
        record = _describe_contractor(contractor, project.place_id)
        args = {"code": project.code, "number": hearing.number}
        until = add_working_days(hearing.opened_at, HEARING_DAYS, scope.load_once(load_calendar))
        if not hearing.answer and scope.now < until:
            role = "worker" if contractor.on_paper else "contractor"
            people = scope.find_people([role], project.place_id)
            people = people if contractor.on_paper else people & {contractor.person_id}
            yield NextStep(
                "suspension.answer",
                record,
                _ENTER if contractor.on_paper else _ANSWER,
                Link("projects.answer_hearing", args),
                roles=frozenset({role}),
                people=people,
                due=until,
                optional=not people,
            )
        page = Link("projects.decide_hearing", args)
        step = NextStep("suspension.decide", record, N_("决定是否暂停承接"), page, not_before=until)
        yield assigner.assign(step, "project.decide_hearing", untied_from=contractor.id)


def _iter_reviews(scope: Scope) -> Iterator[NextStep]:
    rows = db.session.execute(
        select(Notice, Contractor)
        .join_from(Suspension, Contractor)
        .join(Notice, Notice.id == Suspension.notice_id)
        .where(Suspension.awaits_review, Suspension.state != "void", Notice.place_id.in_(scope.place_ids))
    ).all()
    assigner = Assigner(scope, [contractor.id for _notice, contractor in rows])
    for notice, contractor in rows:
        step = NextStep(
            "suspension.review",
            _describe_contractor(contractor, notice.place_id),
            N_("复核系统自动发起的暂停承接"),
            Link("projects.review_suspension", {"code": notice.code}),
        )
        yield assigner.assign(step, "project.review_suspension", untied_from=contractor.id)
