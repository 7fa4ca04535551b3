"""The next steps of projects: one for each open task, and those that follow from a project's state."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime

from micro_projects.community.next_steps.assignment import keep_signers, load_calendar
from micro_projects.community.next_steps.scope import Scope, get_roles
from micro_projects.community.places.calendar_rules import add_working_days
from micro_projects.cycles.hookspecs import AwaitedMotion
from micro_projects.cycles.next_steps import load_batches
from micro_projects.execution.next_steps import claim_steps, procurement_steps
from micro_projects.execution.next_steps.description_steps import list_description_steps
from micro_projects.execution.next_steps.people import (
    NO_SUPERVISOR,
    OFFICER,
    SUPERVISOR_AWAY,
    WORKER,
    PeopleFinder,
)
from micro_projects.execution.next_steps.queries import OpenProject, load_open_projects
from micro_projects.execution.next_steps.rows import TaskRow
from micro_projects.execution.on_screen.procurement.award_options import load_award_choices
from micro_projects.execution.on_screen.settlement import rules as settlement_rules
from micro_projects.execution.project import interest_queries, queries, rules
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.step_rules import FALLEN_VOTE, LABELS, OBSTACLES, STEPS
from micro_projects.execution.project.task_actions import OF_PAYMENTS, WORK
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.money import Money
from micro_projects.kernel.next_steps import NextStep
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.web.formatting import ZONE

STOP = N_("议事会未予追认：提请终止，退回资金")
UNDO = N_("重新表决未通过：提请终止；如仅涉及变更，也可撤销变更")
WRONG_BUYER = N_("发票购买方有误：退回付款申请，重开发票")
_UNEARNED_ADVANCE = N_("项目提前结束：退回预付款的付款申请")
AWAIT_NOTICE = N_("待公示生效")
NOT_STARTED = N_("尚未登记开始实施。")
PAUSED = N_("项目暂停实施。")
PAYMENT_HELD = N_("居民监督员已暂缓付款，须先答复发现事项。")
STILL_HEARING = N_("承接单位的说明期限尚未届满。")
DISPUTED = N_("针对决算提出的不同意见尚未办结。")
MOTIONS = {
    "vary_council": ("project.vary", N_("待议事会开会表决变更")),
    "terminate_council": ("project.terminate", N_("待议事会开会表决终止")),
}
"""The purpose of the motion that decides a task, and the wait for it."""
AWAIT_OFFICE = N_("议事会无法表决，待街道决定")

_NAMES = {
    "verify_payment": "payment.verify",
    "release_payment": "payment.release",
    "confirm_reversal": "payment.confirm_reversal",
}
_NUMBERED = ("deliver", "inspect", "verify", "rectify", "reinspect", *OF_PAYMENTS)
_ROLES = frozenset({"moderator", "committee", "affairs", "admin"}) | rules.HOLDERS.keys()

label_task("project.procure", NC_("task", "邀请报价"), Button.INVITE)
label_task("project.open", NC_("task", "开启报价"), Button.OPEN)
label_task("project.award", NC_("task", "确定中选单位"), Button.DECIDE)
label_task("project.contract", NC_("task", "签订合同"), Button.RECORD)
label_task("project.start", NC_("task", "登记开始实施"), Button.RECORD)
label_task("project.deliver", NC_("task", "提交完成节点"), Button.SUBMIT)
label_task("project.inspect", NC_("task", "现场查验节点"), Button.CHECK)
label_task("project.verify", NC_("task", "核实完成节点"), Button.CHECK)
label_task("project.resume", NC_("task", "恢复实施"), Button.RECORD)
label_task("project.request_acceptance", NC_("task", "申请验收"), Button.REQUEST)
label_task("project.rectify", NC_("task", "完成整改"), Button.SUBMIT)
label_task("project.reinspect", NC_("task", "复验整改结果"), Button.CHECK)
label_task("project.cosign", NC_("task", "逐项验收"), Button.CHECK)
label_task("project.accept", NC_("task", "确认验收"), Button.CONFIRM)
label_task("project.answer_impression", NC_("task", "答复居民"), Button.ANSWER, detail="")
label_task("project.settle", NC_("task", "办理决算"), Button.OPEN)
label_task("project.reply_account", NC_("task", "核对决算草案"), Button.CHECK)
label_task("project.answer_account", NC_("task", "答复决算意见"), Button.ANSWER)
label_task("project.decide_account", NC_("task", "裁定决算分歧"), Button.DECIDE)
label_task("project.request_again", NC_("task", "重新申请付款"), Button.REQUEST)
label_task("project.ask_rest", NC_("task", "申请剩余款项"), Button.REQUEST)
label_task("project.mend", NC_("task", "代修缺陷"), Button.REQUEST)
label_task("project.vary_officer", NC_("task", "确认变更"), Button.DECIDE)
label_task("project.hear_firm", NC_("task", "说明本单位意见"), Button.WRITE)
label_task("project.replace_finance", NC_("task", "决定是否更换单位"), Button.DECIDE, detail="")
label_task("project.propose_termination", NC_("task", "提请终止项目"), Button.REQUEST)
label_task("project.terminate_officer", NC_("task", "确认终止"), Button.CONFIRM)
label_task("payment.verify", NC_("task", "核对付款申请"), Button.CHECK)
label_task("payment.release", NC_("task", "批准拨付资金"), Button.APPROVE)
label_task("payment.return", NC_("task", "退回付款申请"), Button.RETURN)
label_task("payment.confirm_reversal", NC_("task", "确认付款冲回"), Button.CHECK)


def list_steps(scope: Scope) -> list[NextStep]:
    """Return the steps of the scope's projects. The fact `task` of a step is the id of its `ProjectTask`."""
    if not scope.is_for(_ROLES):
        return []
    projects = scope.load_once(load_open_projects)
    finder = PeopleFinder(scope)
    awarding = [project for project in projects if any(task.what == "award" for task in project.tasks)]
    choices = load_award_choices(
        {project.row.id: project.get_related(*interest_queries.PROPOSERS) for project in awarding}, scope.now
    )
    steps = []
    for project in projects:
        for step in _list_project_steps(finder, project):
            if step.name == "project.award" and project.row.id in choices:
                step = procurement_steps.adapt_award_step(finder, step, project, choices[project.row.id])
            steps.append(step)
    return steps


def _list_project_steps(finder: PeopleFinder, project: OpenProject) -> Iterator[NextStep]:
    row = project.row
    claimable = claim_steps.compute_claimable(project, finder.scope)
    is_delivering = any(task.what == "deliver" for task in project.tasks)
    for task in project.tasks:
        if task.what in MOTIONS:
            what = MOTIONS[task.what][1] if task.holder == "council" else AWAIT_OFFICE
            yield NextStep(
                f"project.{task.what}", project.record, what, due=task.due_at, not_before=task.hear_until
            )
        elif task.what == "request_again" and claim_steps.is_unearned_advance(project, task):
            continue
        elif reason := _find_reason_to_return(finder, project, task):
            page = project.build_link("projects.return_payment", number=task.number)
            roles = frozenset({"finance"})
            yield NextStep(
                name="payment.return",
                record=project.record,
                what=reason,
                page=page,
                facts={"task": task.id},
                roles=roles,
                people=finder.find_holders(project, roles),
                due=task.due_at,
            )
        elif task.what in STEPS and not (task.what == "request_acceptance" and is_delivering):
            yield from _assign_step(
                finder, project, task, _build_task_step(project, task, claimable, finder.scope)
            )
        if task.what == "open":
            yield from procurement_steps.list_quote_steps(finder, project, task)
    if (row.not_ratified or row.vote_reversed) and not row.termination_open:
        page = project.build_link("projects.propose_termination")
        yield NextStep(
            "project.propose_termination",
            project.record,
            STOP if row.not_ratified else UNDO,
            page,
            roles=OFFICER,
            people=finder.find_holders(project, OFFICER),
        )
    yield from list_description_steps(finder, project)
    if row.on_paper or row.purchase:
        return
    if row.notice_ends_at and row.state != "terminated":
        blocked = (OBSTACLES["objected"],) if row.objected else ()
        yield NextStep(
            "project.await_notice",
            project.record,
            AWAIT_NOTICE,
            not_before=row.notice_ends_at,
            blocked=blocked,
        )
    yield from claim_steps.list_claim_steps(finder, project, claimable)


def _find_reason_to_return(finder: PeopleFinder, project: OpenProject, task: TaskRow) -> str:
    """Return why the task's payment can never be released; empty if it can."""
    if claim_steps.is_unearned_advance(project, task):
        return _UNEARNED_ADVANCE
    if task.what != "release_payment":
        return ""
    return WRONG_BUYER if finder.has_wrong_buyer(project, task) else ""


def list_awaited_motions(scope: Scope) -> list[AwaitedMotion]:
    """Return the variations and terminations on which the council could vote now."""
    return [
        AwaitedMotion(MOTIONS[task.what][0], project.row.id, project.record, task.due_at)
        for project in scope.load_once(load_open_projects)
        for task in project.tasks
        if task.what in MOTIONS and (task.hear_until or scope.now) <= scope.now
    ]


def _build_task_step(project: OpenProject, task: TaskRow, claimable: Money, scope: Scope) -> NextStep:
    """Return a task's step, without its people."""
    row = project.row
    what = task.what
    label = LABELS[what]
    if what == "start" and row.by_kind and row.kind != "works":
        label = N_("登记开始实施")
    args = {"number": task.number} if what in _NUMBERED else {"token": task.token} if task.token else {}
    return NextStep(
        _NAMES.get(what, f"project.{what}"),
        project.record,
        label,
        project.build_link(STEPS[what].endpoint, **args),
        {"title": task.title, "task": task.id},
        due=task.due_at,
        missed=task.missed_at,
        not_before=_find_earliest_time(project, task, claimable, scope),
        blocked=tuple(_list_obstacles(project, task, scope.now)),
    )


def _list_obstacles(project: OpenProject, task: TaskRow, now: datetime) -> Iterator[str]:
    row = project.row
    what = task.what
    yield from (OBSTACLES[name] for name in STEPS[what].waits_for if getattr(row, name))
    if task.hear_until and now < task.hear_until:
        yield STILL_HEARING
    if what in WORK and row.state != "executing":
        yield PAUSED if row.state == "suspended" else NOT_STARTED
    if what == "release_payment":
        yield from (OBSTACLES[name] for name in FALLEN_VOTE if getattr(row, name))
        yield from [PAYMENT_HELD] if project.get_related("hold") else ()
    if (
        what in ("release_payment", "request_again")
        and task.payment_kind == "retention"
        and (project.get_related("defect") or row.state in rules.BEING_ACCEPTED)
    ):
        yield claim_steps.DEFECTS_OPEN
    if what == "settle" and row.open_payments:
        yield OBSTACLES["open_payments"]
    if what == "settle" and row.draft_state in ("disputed", "insisted"):
        yield DISPUTED


def _find_earliest_time(
    project: OpenProject, task: TaskRow, claimable: Money, scope: Scope
) -> datetime | None:
    """Return the time before which a task's action is refused, if there is one."""
    row = project.row
    times = [task.opens_at, task.hear_until]
    if task.what in ("settle", "terminate_officer"):
        times += [other.due_at for other in project.tasks if other.what in rules.ASKS]
    if task.what == "settle":
        awaits_reply = row.draft_state in settlement_rules.SILENT
        times += [row.draft_due_at] if claimable or awaits_reply else []
    elif task.what == "terminate_officer" and claimable and task.carried_at:
        batch = scope.load_once(load_batches).get(row.cycle_id)
        ruleset = batch.ruleset if batch else get_ruleset(queries.by_id(row.id))
        times.append(add_working_days(task.carried_at, ruleset.vary_days, scope.load_once(load_calendar)))
    elif task.what == "deliver" and row.by_kind and row.kind == "service" and project.contract:
        times.append(midnight(project.contract.starts_on, ZONE))
    return max(filter(None, times), default=None)


def _assign_step(
    finder: PeopleFinder, project: OpenProject, task: TaskRow, step: NextStep
) -> Iterator[NextStep]:
    """Yield a task's step for those responsible and, on the project's page, as an option for others who may act."""
    if task.holder == "contractor":
        yield from _assign_to_provider(finder, project, task, step)
        return
    barred = finder.find_barred(project, task)
    permitted = get_roles(STEPS[task.what].permission)
    if task.what == "verify_payment":
        permitted -= OFFICER
    if (task.what, task.holder) == ("verify", "worker") and task.delivered_by not in finder.find_holders(
        project, WORKER
    ):
        permitted -= OFFICER

    def assign(roles: frozenset[str]) -> NextStep:
        assigned = replace(step, roles=roles, people=finder.find_holders(project, roles) - barred)
        first_ids = [task.proposed_by] if task.what == "confirm_reversal" else []
        return keep_signers(finder.scope, assigned, first_ids) if task.what in OF_PAYMENTS else assigned

    own = assign(frozenset({task.holder}))
    if permitted != own.roles:
        others = assign(permitted - own.roles)
        if others.people and not own.people:
            own = others
        elif task.overdue_at or task.what == "confirm_reversal" or task.holder == "district":
            own = assign(permitted) if others.people else own
        elif finder.scope.code:
            yield replace(others, people=others.people - own.people, optional=True)
    if own.people or task.holder != "supervisor":
        yield own
    elif permitted != own.roles:  # a substitute can do it
        yield assign(permitted - own.roles)
    elif not project.get_related("supervisor"):
        yield replace(own, blocked=(*own.blocked, NO_SUPERVISOR))
    else:
        yield own if own.blocked else replace(own, blocked=(SUPERVISOR_AWAY,), not_before=task.due_at)


def _assign_to_provider(
    finder: PeopleFinder, project: OpenProject, task: TaskRow, step: NextStep
) -> Iterator[NextStep]:
    reply_due_at = project.row.draft_due_at
    if task.what == "reply_account" and reply_due_at and reply_due_at <= finder.scope.now:
        return  # the draft stands
    if task.repairer_id:
        yield finder.assign_repairer(step, project, task.repairer_id)
        return
    contract_id = task.ref_id if task.what == "ask_rest" else task.contract_id
    contract = next(
        (contract for contract in project.contracts if contract.id == contract_id), project.contract
    )
    if contract is None:
        return
    step = finder.assign_provider(step, project, contract)
    # Silence ends a hearing, so it needs no way out.
    yield (
        replace(step, optional=True)
        if task.what in ("hear_firm", "reply_account") and not step.people
        else step
    )
