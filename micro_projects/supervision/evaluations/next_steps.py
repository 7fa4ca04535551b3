"""The next steps of settled projects: waiting for the residents' evaluation, and answering it."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence

from sqlalchemy import (
    Executable,
    exists,
    func,
    select,
)

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.next_steps.assignment import assign_confirmation
from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.rules import SECOND_PERSON_ROLES
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.notices.draw_steps import list_draw_steps
from micro_projects.execution.next_steps.queries import (
    build_record,
    is_in_scope,
    load_relations,
    select_records,
)
from micro_projects.execution.project.evaluation_models import Evaluation
from micro_projects.execution.project.interest_queries import RECUSED
from micro_projects.execution.project.models import Project, ProjectTask
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link, NextStep
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.supervision.evaluations.due_queries import (
    compute_confirming_deadline,
    compute_min_answers,
    compute_opening_time,
)
from micro_projects.supervision.evaluations.models import EvaluationInvitation, EvaluationMark
from micro_projects.supervision.evaluations.queries import is_silent, select_unconfirmed

ANSWER = N_("请您评价：该项目是否解决了问题？")
HELP = N_("尚有%(silent)d位居民未评价，可电话联系或发放问卷")
CONFIRM = N_("有%(count)d份评价由工作人员代录，经您核实确认后才计入结论")
AWAIT_START = N_("使用一段时间后，邀请居民评价")
AWAIT_END = N_("等待受邀居民评价")
HELPERS = frozenset({"worker", "affairs"})

label_task("evaluation.answer", NC_("task", "评价项目成效"), Button.RATE)
label_task("evaluation.confirm", NC_("task", "确认代录的评价"), Button.CONFIRM)
label_task("evaluation.collect", NC_("task", "收集居民评价"), Button.RECORD)


def list_steps(scope: Scope) -> list[NextStep]:
    """Return what each settled project waits for, and the viewer's part in its evaluation."""
    viewer = scope.viewer
    steps = []
    rows = db.session.execute(
        *_select_projects(scope.place_ids, scope.code, viewer.id if viewer else 0, by_code=bool(scope.code))
    ).all()
    lagging = {  # staff chase a whole roll only while a verdict lacks answers
        row.id
        for row in rows
        if row.silent and row.closes_at > scope.now and not scope.code and scope.is_for(HELPERS)
        if row.selection != "open"
        or row.answers < compute_min_answers(Ruleset.thawed(row.pack_json.encode()), row.asked)
    }
    unconfirmed = {row.evaluation_id: row.id for row in rows if row.has_unconfirmed}
    typist_ids = defaultdict(list)
    if unconfirmed and scope.is_for(SECOND_PERSON_ROLES):
        for mark, _entry in db.session.execute(select_unconfirmed(list(unconfirmed))):
            typist_ids[unconfirmed[mark.evaluation_id]].append(mark.by_id)
    relations = load_relations([*lagging, *typist_ids])
    recused = {
        key: {person for reason in RECUSED for person in relations[key][reason]}
        for key in {*lagging, *typist_ids}
    }
    for row in rows:
        record = build_record(row)
        args = {"code": row.code}
        if scope.code and row.lacks_number:  # boards and task lists already have every draw
            steps += [step for step in list_draw_steps(scope) if row.code in step.record.concerns]
            continue
        if row.closes_at is None:
            opens_at = compute_opening_time(row.in_use_on, row.pack_json, 1)
            steps.append(NextStep("evaluation.await_start", record, AWAIT_START, not_before=opens_at))
            continue
        ends_at = compute_confirming_deadline(row.closes_at) if row.has_unconfirmed else row.closes_at
        steps.append(NextStep("evaluation.await_end", record, AWAIT_END, not_before=ends_at))
        if typists := typist_ids.get(row.id):
            page = Link("evaluations.show_unconfirmed", args)
            steps.append(
                assign_confirmation(
                    scope,
                    record,
                    "evaluation.confirm",
                    CONFIRM,
                    page,
                    typists,
                    excluding=recused[row.id],
                    due=ends_at,
                )
            )
        if viewer and row.is_invited and row.closes_at > scope.now:
            roles = frozenset({"resident"})
            people = frozenset({viewer.id})
            steps.append(
                NextStep(
                    name="evaluation.answer",
                    record=record,
                    what=ANSWER,
                    page=Link("evaluations.evaluate", args),
                    facts={},
                    roles=roles,
                    people=people,
                    due=row.closes_at,
                    optional=True,
                )
            )
        if row.id in lagging:
            people = scope.find_people(HELPERS, row.place_id, excluding=recused[row.id])
            steps.append(
                NextStep(
                    name="evaluation.collect",
                    record=record,
                    what=HELP,
                    page=Link("evaluations.asked", args),
                    facts={"silent": row.silent},
                    roles=HELPERS,
                    people=people,
                    due=row.closes_at,
                    optional=True,
                )
            )
    return steps


@built_once
def _select_projects(place_ids: Sequence[int], code: str, person_id: int, *, by_code: bool) -> Executable:
    """Select the projects before or in an evaluation; `silent` counts who ignored its reminder."""
    silent = select(func.count()).where(EvaluationInvitation.evaluation_id == Evaluation.id, is_silent())
    answers = select(func.count()).where(EvaluationMark.evaluation_id == Evaluation.id, EvaluationMark.drawn)
    unconfirmed = exists().where(EvaluationMark.evaluation_id == Evaluation.id, EvaluationMark.awaits_check)
    own_entries = select(RollEntry.id).where(RollEntry.person_id == person_id)
    lacks_number = exists().where(
        ProjectTask.project_id == Project.id,
        ProjectTask.what == "draw_evaluation",
        ProjectTask.met_at.is_(None),
    )
    is_open = ((Project.state == "settled") & Project.in_use_on.is_not(None)) | Evaluation.id.is_not(None)
    return (
        select_records()
        .add_columns(
            Project.in_use_on, Cycle.pack_json, Evaluation.closes_at, lacks_number.label("lacks_number")
        )
        .add_columns(Evaluation.selection, Evaluation.asked, answers.label("answers"))
        .add_columns(Evaluation.id.label("evaluation_id"), unconfirmed.label("has_unconfirmed"))
        .add_columns(silent.where(Evaluation.reminded_at.is_not(None)).label("silent"))
        .add_columns(silent.where(EvaluationInvitation.entry_id.in_(own_entries)).label("is_invited"))
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .outerjoin(Evaluation, (Evaluation.project_id == Project.id) & Evaluation.closed_at.is_(None))
        .where(is_in_scope(place_ids, code, by_code), is_open | lacks_number if by_code else is_open)
        .order_by(Project.id)
    )
