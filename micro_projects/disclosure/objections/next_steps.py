"""The next steps of open objections. An objector is named in them only on their own task list."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from sqlalchemy import Select, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.next_steps.scope import Scope
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.log.models import Notice, NoticeSubject, RandomDraw
from micro_projects.disclosure.notices import page_queries
from micro_projects.disclosure.notices.draw_steps import build_draw_step
from micro_projects.disclosure.notices.titles import format_objection_title
from micro_projects.disclosure.objections import conflict_queries, handler_assignment, rules
from micro_projects.disclosure.objections.models import Objection, ObjectionVote
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.subject import Subject, SubjectLink
from micro_projects.kernel.task_labels import Button, label_task

TEXTS = {
    ("handler", "received"): N_("受理异议%(code)s"),
    ("handler", "acknowledged"): N_("答复异议%(code)s"),
    ("panel", "received"): N_("代表抽签小组受理异议%(code)s"),
    ("panel", "acknowledged"): N_("作为抽签小组成员对异议%(code)s进行表决"),
    ("objector", "received"): N_("您的异议%(code)s：等待受理"),
    ("objector", "acknowledged"): N_("您的异议%(code)s：正在办理"),
    ("objector", "rejected"): N_("您的异议%(code)s已答复，如不同意可申请复核"),
}
APPEAL_PERIOD = N_("异议已答复，等待复核申请期满")
REASSIGNMENT = N_("等待系统另行指定异议办理人")
WITH_HANDLER = N_("等待办理人处理")

label_task("objection.acknowledge", NC_("task", "受理居民异议"), Button.OPEN)
label_task("objection.decide", NC_("task", "答复居民异议"), Button.ANSWER)
label_task("objection.vote", NC_("task", "对异议进行表决"), Button.VOTE)
label_task("objection.appeal", NC_("task", "查看异议答复"), Button.VIEW, N_("如不同意，可申请复核"))
label_task("objection.await_answer", NC_("task", "等待异议答复"), Button.VIEW)


def list_objection_steps(scope: Scope) -> list[NextStep]:
    """Return what each open objection waits for: a draw, its handler or panel, or the end of the time to appeal."""
    viewer = scope.viewer
    cases: dict[tuple[Objection, Notice, RandomDraw | None], list[SubjectRow]] = defaultdict(list)
    for objection, notice, draw, subject in db.session.execute(*_select_open_objections(scope.place_ids)):
        if viewer is None or viewer.roles or viewer.person_id == objection.person_id:
            cases[objection, notice, draw] += [subject] if subject else []
    links = page_queries.described(
        Subject(subject.kind, subject.id)
        for case, subjects in cases.items()
        if case[0].subject_id
        for subject in subjects
    )
    voters = _load_pending_voters([draw.id for *_case, draw in cases if draw and draw.drawn_at])
    steps = []
    for (objection, notice, draw), subjects in cases.items():
        record = _build_record(objection, notice, subjects, links.get(objection.subject_id or 0))
        if objection.state == "rejected":
            step = NextStep("objection.lapse", record, APPEAL_PERIOD, not_before=objection.due_at)
        elif draw and not draw.drawn_at:
            step = replace(build_draw_step(draw, record, scope), due=objection.due_at)
        else:
            step = _build_handler_step(objection, record, voters[draw.id] if draw else set(), scope)
        steps.append(replace(step, missed=objection.missed_at) if objection.is_late else step)
        if viewer and viewer.person_id == objection.person_id:
            steps.append(_build_objector_step(objection, record))
    return _drop_conflicted(steps, scope)


def _build_record(
    objection: Objection, notice: Notice, subjects: Sequence[SubjectRow], target: SubjectLink | None
) -> OpenRecord:
    return OpenRecord(
        kind="objection",
        code=objection.code,
        title=format_objection_title(notice, target),
        stage=objection.state_label,
        place_id=notice.place_id,
        page=Link("notices.objection", {"code": objection.code}),
        cycle_id=notice.cycle_id,
        concerns=tuple(subject.code for subject in subjects if subject.kind in ("proposal", "project")),
    )


def _build_handler_step(objection: Objection, record: OpenRecord, voters: set[int], scope: Scope) -> NextStep:
    """Return the step of the handler or panel. It is stuck only if the scheduler will find nobody either."""
    office = objection.office
    if office == "panel" or objection.handler_id:
        in_office = scope.find_people([rules.ROLES[office]], record.place_id)
        people = in_office & (voters if office == "panel" else {objection.handler_id})
        if not people:
            return NextStep("objection.reassign", record, REASSIGNMENT, not_before=scope.now)
    else:
        office = rules.get_substitute_office(objection.level)
        people = scope.find_people([office], record.place_id)
        people -= handler_assignment.barred(objection, list(people)) if people else set()
        if people and not scope.assumed:
            return NextStep("objection.reassign", record, REASSIGNMENT, not_before=objection.due_at)
    deciding = "objection.vote" if office == "panel" else "objection.decide"
    return NextStep(
        "objection.acknowledge" if objection.state == "received" else deciding,
        record,
        TEXTS["panel" if office == "panel" else "handler", objection.state],
        facts={"code": objection.code},
        roles=frozenset({office}),
        people=people,
        due=objection.due_at,
    )


def _build_objector_step(objection: Objection, record: OpenRecord) -> NextStep:
    may_appeal = objection.state == "rejected"
    return NextStep(
        "objection.appeal" if may_appeal else "objection.await_answer",
        record,
        TEXTS["objector", objection.state],
        facts={"code": objection.code},
        roles=frozenset({"objector"}),
        people=frozenset({objection.person_id}),
        due=objection.due_at,
        blocked=() if may_appeal else (WITH_HANDLER,),
        optional=True,
    )


def _drop_conflicted(steps: list[NextStep], scope: Scope) -> list[NextStep]:
    """Take the reader off the objections in which they have gained an interest since they were assigned."""
    reader = scope.viewer or scope.reader
    if reader is None:
        return steps
    handling = ("objection.acknowledge", "objection.decide", "objection.vote")
    own = {step.record.code for step in steps if step.name in handling and reader.id in step.people}
    conflicted = conflict_queries.find_conflicted_codes(reader.id, own) if own else set()

    def pass_on(step: NextStep) -> NextStep:
        if others := step.people - {reader.id}:
            return replace(step, people=others)
        return NextStep("objection.reassign", step.record, REASSIGNMENT, not_before=scope.now)

    return [pass_on(step) if step.record.code in conflicted else step for step in steps]


def _load_pending_voters(draw_ids: Sequence[int]) -> dict[int, set[int]]:
    """Return the panel members who have yet to vote, by draw id."""
    voters: dict[int, set[int]] = defaultdict(set)
    query = select(ObjectionVote).where(ObjectionVote.lot_id.in_(draw_ids), ObjectionVote.voted_at.is_(None))
    for seat in db.session.scalars(query) if draw_ids else ():
        voters[seat.lot_id].add(seat.person_id)
    return voters


@built_once
def _select_open_objections(place_ids: Sequence[int]) -> Select[*tuple[Any, ...]]:
    """Select each open objection once for each subject that it holds back."""
    is_held = (NoticeSubject.notice_id == Notice.id) & Objection.concerns(NoticeSubject.subject_id)
    return (
        select(Objection, Notice, RandomDraw, SubjectRow)
        .select_from(Objection)
        .join(Notice, Notice.id == Objection.notice_id)
        .outerjoin(RandomDraw, RandomDraw.id == Objection.panel_lot_id)
        .outerjoin(NoticeSubject, is_held)
        .outerjoin(SubjectRow, SubjectRow.id == NoticeSubject.subject_id)
        .where(Objection.state.in_(rules.OPEN), Notice.place_id.in_(place_ids))
        .order_by(Objection.due_at, Objection.id, SubjectRow.id)
    )
