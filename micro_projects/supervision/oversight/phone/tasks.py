"""The supervisor's mobile task list across all their projects."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from flask import url_for
from flask_babel import gettext as _
from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.next_steps.collector import collect_steps
from micro_projects.community.next_steps.scope import Scope
from micro_projects.execution.project.rules import REPORTED, WAITS
from micro_projects.extensions import db
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.next_steps import Link
from micro_projects.supervision.oversight import rules
from micro_projects.supervision.oversight.hookspecs import Task
from micro_projects.supervision.oversight.phone import queries
from micro_projects.supervision.oversight.phone.queries import PendingTask, SupervisedProject
from micro_projects.web.context import now
from micro_projects.web.formatting import ZONE

SHORT = 30
"""The maximum characters of a finding's text in a task."""


def today(person_id: int, projects: Sequence[SupervisedProject]) -> list[Task]:
    """Return a supervisor's inspections, reviews, visits and reports to do, most urgent first."""
    serving = {project.seat.project_id: project for project in projects if project.seat.state == "serving"}
    tasks = [*_list_pending_tasks(person_id, serving), *_list_review_tasks(person_id)]
    tasks += [
        _build_visit_task(project)
        for project in serving.values()
        if project.project_state in REPORTED and not project.stands_aside
    ]
    tasks += [_build_report_task(project) for project in projects if project.seat.asked_at is not None]
    return in_order(tasks)


def in_order(found: Sequence[Task]) -> list[Task]:
    """Put deadlines first, then recommended dates, each by date, and then undated tasks."""
    dated = [(not task.must, task.due_at, n) for n, task in enumerate(found) if task.due_at is not None]
    return [found[n] for _soft, _due, n in sorted(dated)] + [task for task in found if task.due_at is None]


def _list_pending_tasks(person_id: int, serving: Mapping[int, SupervisedProject]) -> list[Task]:
    turns = queries.turns(list(serving), person_id) if serving else []
    if not turns:
        return []
    places = db.session.execute(
        select(SubjectRow.place_id, SubjectRow.path).where(SubjectRow.id.in_(serving))
    )
    scope = Scope({row.place_id: row.path for row in places}, now())
    steps = {
        (step.record.code, step.name, step.facts.get("title")): step
        for step in collect_steps(scope, ["projects"])
        if person_id in step.people and step.is_ready(scope.now)
    }
    return [
        _build_pending_task(serving[turn.project_id], turn, step.get_form(scope.now))
        for turn in turns
        if (step := steps.get((serving[turn.project_id].code, f"project.{turn.what}", turn.title)))
    ]


def _build_pending_task(project: SupervisedProject, turn: PendingTask, form: Link) -> Task:
    what = _(WAITS[turn.what]) % {"title": turn.title}
    if turn.number is None:
        return Task(
            what,
            url_for(form.endpoint, **form.args),
            project.title,
            project.location,
            _("请对照验收清单逐项检查，并写明不合格项。"),
            turn.due_at,
            True,
            False,
        )
    return Task(
        what,
        url_for("oversight.phone_check", code=project.code, number=turn.number),
        project.title,
        project.location,
        _("查验内容：%(evidence)s", evidence=turn.evidence or _("完成情况")),
        turn.due_at,
        True,
        True,
    )


def _build_visit_task(project: SupervisedProject) -> Task:
    last = project.seen_on or project.seat.state_since.astimezone(ZONE).date()
    return Task(
        _("到现场查看"),
        url_for("oversight.phone_visit", code=project.code),
        project.title,
        project.location,
        _("请带上手机，对照清单查看六项内容，并拍一两张照片。"),
        midnight(last, ZONE, rules.VISIT_DAYS + 1),
        False,
        True,
    )


def _list_review_tasks(person_id: int) -> list[Task]:
    return [
        Task(
            _(
                "复查：%(text)s",
                text=finding.told if len(finding.told) <= SHORT else f"{finding.told[:SHORT]}…",
            ),
            url_for("oversight.finding", code=finding.code),
            "",
            "",
            _("请对照书面答复到现场查看。如已整改，予以办结，否则退回。"),
            finding.due_at,
            True,
            False,
        )
        for finding in queries.answered(person_id)
    ]


def _build_report_task(project: SupervisedProject) -> Task:
    return Task(
        _("填写监督小结（三句话）"),
        url_for("oversight.report_form", code=project.code),
        project.title,
        "",
        _("请写明查看的内容、优点和不足。"),
        None,
        False,
        False,
    )
