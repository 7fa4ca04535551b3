"""The page on which residents volunteer for a panel. It shares its URL with a project's own call."""

from __future__ import annotations

from flask import render_template

from micro_projects.execution.project.announce_actions import uses_receipts
from micro_projects.execution.project.models import Project
from micro_projects.kernel.refusal import Refused
from micro_projects.supervision.oversight import forms
from micro_projects.supervision.oversight import queries as oversight_queries
from micro_projects.supervision.oversight.panel import queries
from micro_projects.supervision.oversight.panel.models import SupervisorPanel
from micro_projects.supervision.oversight.rules import NOT_FREE
from micro_projects.supervision.oversight.visits import guide_texts
from micro_projects.web.access import may
from micro_projects.web.context import get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines


def render_panel(
    project: Project, panel: SupervisorPanel, form: forms.Consent, refused: Refused | None
) -> str:
    actor = get_actor_or_none()
    volunteers = queries.list_volunteers(project, now())
    return render_template(
        "supervision/oversight/panel/call.html",
        project=project,
        panel=panel,
        call=oversight_queries.supervision(project.id),
        form=form,
        count=len(volunteers),
        position=volunteers.index(actor.id) + 1 if actor and actor.id in volunteers else None,
        member_code=queries.get_member_code(panel, actor.id) if actor else "",
        is_over=not queries.list_unfinished_projects(panel),
        on_roll=may(actor, "supervision.consent", project.place_id, project.path),
        handles_projects=actor is not None and actor.is_bound_by(NOT_FREE),
        extra=format_refusal_lines(refused),
        now=now(),
        hours=guide_texts.HOURS,
        by_receipts=uses_receipts(project),
    )
