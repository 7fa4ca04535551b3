"""Hook implementations for the project library."""

from __future__ import annotations

from datetime import datetime

from flask import url_for
from flask_babel import gettext as _

from micro_projects.community.next_steps import hookspecs as next_step_hookspecs
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.execution import hookspecs as execution_hookspecs
from micro_projects.execution.project import evaluation_actions
from micro_projects.execution.project.models import Project
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.subject import Subject
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.supervision.evaluations import queries as evaluation_queries
from micro_projects.supervision.library import actions
from micro_projects.supervision.library.next_steps import list_steps
from micro_projects.supervision.library.price_hints import price_guidance
from micro_projects.web.i18n.messages import Sentence


def disclosed(ref: Subject, kind: str, sentence: Sentence, at: datetime) -> None:
    """Add an entry on a final account (E4), and update its verdict on an evaluation result (E5)."""
    if kind == "notice.E4":
        actions.enter(ref.id, at)
    elif kind == "notice.E5":
        evaluation = evaluation_queries.newest(ref.id)
        if evaluation is not None:
            actions.record_verdict(evaluation)


def project_links(project: Project, actor: Actor | None) -> list[tuple[str, str]]:
    if project.state not in evaluation_actions.SETTLED:
        return []
    return [(_("资料库：单价、经验和提案模板"), url_for("library.past", code=project.code))]


BINDINGS = (
    disclosure_hookspecs.mask_changed.bind("project", actions.reindex),
    disclosure_hookspecs.title_corrected.bind("project", actions.retitle_entry),
    proposal_hookspecs.render_price_guidance.bind(price_guidance),
    next_step_hookspecs.list_next_steps.bind("library", list_steps),
    disclosure_hookspecs.entry_disclosed.bind("project", disclosed),
    execution_hookspecs.collect_project_links.bind(project_links),
)
