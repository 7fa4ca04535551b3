"""Hook implementations for evaluations."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from flask import url_for
from flask_babel import gettext as _
from sqlalchemy import ColumnElement, exists

from micro_projects.community.next_steps import hookspecs as next_step_hookspecs
from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.log.models import RandomDraw
from micro_projects.execution import hookspecs as execution_hookspecs
from micro_projects.execution.project.models import Project
from micro_projects.kernel.actor import Actor
from micro_projects.supervision.evaluations import answer_box, rules
from micro_projects.supervision.evaluations.next_steps import list_steps
from micro_projects.supervision.evaluations.queries import has_answered
lazy from micro_projects.supervision.evaluations import actions


def drawn(lot: RandomDraw, members: Sequence[int], by: Actor, now: datetime) -> None:
    actions.drawn(lot, now)


def is_draw_needed() -> ColumnElement[bool]:
    """Return the SQL condition that an evaluation draw is still needed, meaning its project is not terminated."""
    return exists().where(Project.id == RandomDraw.subject_id, Project.state != "terminated")


def project_links(project: Project, actor: Actor | None) -> list[tuple[str, str]]:
    if project.in_use_on is None or project.state == "terminated":
        return []
    return [(_("居民评价的方式和结果"), url_for("evaluations.evaluation", code=project.code))]


BINDINGS = (
    people_hookspecs.personal_data_erased.bind(answer_box.unlink_answers_of),
    disclosure_hookspecs.select_lot_needed.bind(rules.PURPOSE, is_draw_needed),
    next_step_hookspecs.list_next_steps.bind("evaluations", list_steps),
    disclosure_hookspecs.lot_drawn.bind(rules.PURPOSE, drawn),
    execution_hookspecs.has_evaluated.bind(has_answered),
    execution_hookspecs.collect_project_links.bind(project_links),
)
