"""The next steps by which a project gets its supervisors, and their visits and findings."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from datetime import timedelta
from typing import Any

from micro_projects.community.next_steps.scope import Scope, get_roles
from micro_projects.execution.next_steps.queries import build_record
from micro_projects.execution.project.machine import TERMINABLE
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.next_steps import Link, NextStep, Remedy
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.supervision.oversight import rules, task_queries
from micro_projects.supervision.oversight.findings.next_steps import list_finding_steps
from micro_projects.supervision.oversight.outside.next_steps import list_copy_steps

LOT = N_("准备监督员抽签")
PANEL_DRAW = N_("准备居民监督小组的抽签")
CALL = N_("居民监督员征集中，欢迎报名")
PANEL_CALL = N_("居民监督小组征集成员，欢迎报名")
SERVE = N_("到现场查看并记录")
RECRUIT = N_("缺少监督员：请邀请居民报名")
RECRUIT_OR_NAME = N_("缺少监督员：请邀请居民报名，或由召集人指定成员代任")
UNFILLED = N_("长期无人报名担任监督员")
GIVE_UP = N_("提请终止，由议事会决定是否继续等待")
LONGEST_VACANCY = timedelta(days=30)
AWAIT_VOLUNTEERS = N_("等待居民报名担任监督员")
AWAIT_DRAW = N_("等待监督员抽签的公开号码")

label_task("supervision.prepare_lot", NC_("task", "准备监督抽签"), Button.PREPARE)
label_task("supervision.recruit", NC_("task", "招募居民监督员"), Button.INVITE)
label_task("supervision.fill_vacancy", NC_("task", "招募居民监督员"), Button.INVITE)
label_task("supervision.visit", NC_("task", "到现场查看"), Button.RECORD, detail="")
label_task("supervision.volunteer", NC_("task", "报名参加监督"), Button.JOIN)


def list_steps(scope: Scope) -> list[NextStep]:
    viewer = scope.viewer
    own = []
    if viewer and ("supervisor" in viewer.roles or (viewer.rolls and not viewer.is_bound_by(rules.NOT_FREE))):
        own = list(task_queries.own_projects(viewer, scope.now))
    calls = task_queries.list_calls(scope) if viewer is None or viewer.roles or own else []
    steps = list(_list_call_steps(scope, calls))
    if viewer:
        steps += _list_resident_steps(viewer, own, {call.code: call for call in calls})
    return steps + list_finding_steps(scope) + list_copy_steps(scope)


def _list_call_steps(scope: Scope, calls: Sequence[Any]) -> Iterator[NextStep]:
    """Yield what each project that lacks a supervisor waits for. One draw serves all projects of a panel."""
    roles = get_roles("supervision.prepare_lot")
    panels = set()
    for call in calls:
        is_vacant = call.vacant_since or (call.panel_id and call.is_neglected)
        if call.is_served and not (call.lot_due_at or is_vacant):
            continue
        record = build_record(call)
        args = {"code": call.code}
        is_needed = not call.is_served or call.is_neglected
        if call.draw_at or (call.lot_due_at and call.panel_id in panels):
            yield NextStep("supervision.await_draw", record, AWAIT_DRAW, not_before=call.draw_at)
        elif (scope.now < call.consent_until and not call.vacant_since) or not (call.lot_due_at or is_vacant):
            yield NextStep(
                "supervision.await_volunteers", record, AWAIT_VOLUNTEERS, not_before=call.consent_until
            )
        elif call.lot_due_at:
            panels |= {call.panel_id} - {None}
            what = PANEL_DRAW if call.panel_id else LOT
            people = scope.find_people(roles, call.place_id)
            yield NextStep(
                name="supervision.prepare_lot",
                record=record,
                what=what,
                page=Link("oversight.lot", args),
                facts={},
                roles=roles,
                people=people,
                due=call.lot_due_at,
            )
        elif is_needed:
            yield from _iter_vacancy_steps(scope, call)
            yield NextStep(
                name="supervision.recruit",
                record=record,
                what=RECRUIT_OR_NAME if call.panel_id and call.vacant_since else RECRUIT,
                page=Link("oversight.project", args),
                facts={},
                roles=roles,
                people=scope.find_people(roles, call.place_id),
            )


def _iter_vacancy_steps(scope: Scope, call: Any) -> Iterator[NextStep]:
    """Yield a stuck step once recruiting has failed. If the council keeps the project, recruiting starts again."""
    if call.vacant_since is None or call.is_ending or call.state not in TERMINABLE:
        return
    if max(call.vacant_since, call.continued_at or call.vacant_since) + LONGEST_VACANCY <= scope.now:
        officer = frozenset({"officer"})
        page = Link("projects.propose_termination", {"code": call.code})
        remedy = Remedy(GIVE_UP, page, officer, scope.find_people(officer, call.place_id))
        yield NextStep(
            "supervision.fill_vacancy",
            build_record(call),
            UNFILLED,
            roles=frozenset({"resident"}),
            remedy=remedy,
        )


def _list_resident_steps(
    viewer: Actor, projects: Sequence[task_queries.ProjectSupervision], calls: Mapping[str, Any]
) -> Iterator[NextStep]:
    """Yield the viewer's optional steps: to visit what they supervise, and to volunteer once per call."""
    people = frozenset({viewer.id})
    panels = set()
    for project in projects:
        if (call := calls.get(project.code)) is None:
            continue
        record = build_record(call)
        args = {"code": call.code}
        if project.serves and call.state not in rules.REPORTING:
            yield NextStep(
                name="supervision.visit",
                record=record,
                what=SERVE,
                page=Link("oversight.phone_visit", args),
                facts={},
                roles=frozenset({"supervisor"}),
                people=people,
                optional=True,
            )
        elif not project.serves and call.panel_id not in panels:
            panels |= {call.panel_id} - {None}
            what = PANEL_CALL if call.panel_id else CALL
            due = None if call.vacant_since or call.is_neglected else call.consent_until
            yield NextStep(
                name="supervision.volunteer",
                record=record,
                what=what,
                page=Link("oversight.call", args),
                facts={},
                roles=frozenset({"resident"}),
                people=people,
                due=due,
                optional=True,
            )
