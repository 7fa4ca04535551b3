"""The next steps of outside inspections: confirm or mend the copy, answer its notice, record the verdict."""

from dataclasses import replace

from micro_projects.community.next_steps.assignment import assign_step, involves_viewer, keep_signers
from micro_projects.community.next_steps.scope import Scope
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.supervision.oversight.findings.models import Finding
from micro_projects.supervision.oversight.outside import queries, rules

_CONFIRM = N_("对照原件，确认上级检查的记录")
_MEND = N_("上级检查的记录被退回，请修改或删除")
_ANSWER = N_("答复整改通知；已经答复的，请按实际日期补录")
_ANSWER_SOON = N_("整改期限为%(due)s，答复尚未登记；已经答复的，请按实际日期补录")
_VERDICT = N_("整改通知已答复，请登记检查单位是否认可")
_WAITING = N_("待确认")

label_task("outside_inspection.confirm", NC_("task", "确认上级检查"), Button.CONFIRM)
label_task("outside_inspection.mend", NC_("task", "修改上级检查"), Button.EDIT)
label_task(_ANSWER, NC_("task", "答复整改通知"), Button.ANSWER)
label_task(_ANSWER_SOON, NC_("task", "答复整改通知"), Button.ANSWER)
label_task("finding.record_verdict", NC_("task", "登记整改结果"), Button.RECORD)


def list_copy_steps(scope: Scope) -> list[NextStep]:
    """Unconfirmed copies are private, so no record's page lists them."""
    if scope.code or not involves_viewer(scope, *rules.STAFF):
        return []
    steps = []
    for inspection in db.session.scalars(*queries.select_waiting(scope.place_ids)):
        record = OpenRecord(
            kind="outside_inspection",
            code=inspection.code,
            title=inspection.office_name,
            stage=_WAITING,
            place_id=inspection.place_id,
            page=Link("oversight.show_outside_inspection", {"code": inspection.code}),
            confidential=True,
        )
        if inspection.returned_reason:
            step = assign_step(scope, record, rules.STAFF, "outside_inspection.mend", _MEND)
            typist = step.people & {inspection.entered_by}
            steps.append(replace(step, people=typist, optional=not typist))
        else:
            step = assign_step(scope, record, rules.STAFF, "outside_inspection.confirm", _CONFIRM)
            steps.append(keep_signers(scope, step, [inspection.entered_by]))
    return steps


def adapt_answer_step(scope: Scope, step: NextStep, finding: Finding) -> NextStep:
    """Between the office's deadline and the end of the grace, the task is to type, and nobody is late."""
    if finding.due_at and finding.due_at <= scope.now and not finding.is_late(scope.now):
        return replace(step, what=_ANSWER_SOON, facts={"due": finding.due_at}, due=None)
    return replace(step, what=_ANSWER)


def assign_verdict(scope: Scope, record: OpenRecord, finding: Finding, answerer_id: int) -> NextStep:
    """Ask the colleagues who know the paper, or else everybody who may. The office sets its own pace."""
    assert finding.outside is not None
    step = assign_step(scope, record, rules.STAFF, "finding.record_verdict", _VERDICT)
    step = keep_signers(scope, step, [answerer_id])
    acquainted = step.people & {finding.outside.entered_by, finding.raised_by}
    return replace(step, people=acquainted or step.people)
