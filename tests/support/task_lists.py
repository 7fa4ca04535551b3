"""Read a user's task list: as its page shows it, or from the next steps behind it."""

from types import SimpleNamespace

from flask import current_app

from micro_projects.execution.project.models import ProjectTask
from micro_projects.execution.project.step_rules import OBSTACLES
from micro_projects.extensions import db
from micro_projects.portal import task_list
from micro_projects.web import context
from support.lookups import list_own_steps


def find_task_lines(actor, now, words):
    """Return the actor's task list lines containing `words`; ``waits`` marks those waiting for others."""
    with current_app.test_request_context():
        shown = task_list.build_page_context(actor, now)
    every = shown["lines"] + shown["others"]
    return [line for line in every if any(words in line[key] for key in ("what", "title", "code", "step"))]


def list_package_tasks(package, actor, now):
    """Return the actor's steps of one package with their forms; a stuck step appears as its remedy."""
    return [
        SimpleNamespace(
            what=step.remedy.what if step.remedy and step.is_stuck(now) else step.what,
            endpoint=step.get_form(now).endpoint,
            args={name: value for name, value in step.get_form(now).args.items() if name != "_anchor"},
            deadline=step.due,
            facts={"code": step.record.code, "title": step.record.title, **step.facts},
            blocked=step.blocked,
            waits=not step.is_ready(now),
        )
        for step in list_own_steps(actor, now, [package])
    ]


def list_named_steps(package, actor, *names):
    """Return the steps with these names that the actor can take themselves."""
    steps = list_own_steps(actor, context.now(), [package])
    return [step for step in steps if step.name in names and actor.id in step.people]


def list_project_tasks(actor):
    """Return the open `ProjectTask` rows that the actor may do, soonest first."""
    ids = [
        step.facts["task"]
        for step in list_own_steps(actor, context.now(), ["projects"])
        if "task" in step.facts and actor.id in step.people and OBSTACLES["unverified"] not in step.blocked
    ]
    query = db.select(ProjectTask).where(ProjectTask.id.in_(ids))
    return db.session.scalars(query.order_by(ProjectTask.due_at.nulls_last(), ProjectTask.id)).all()
