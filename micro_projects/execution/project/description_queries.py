"""The public description that stands in for a hidden proposal's text in its project."""

from __future__ import annotations

from dataclasses import replace

from flask_babel import gettext as _
from sqlalchemy import ColumnElement, exists

from micro_projects.deliberation.council.motions.queries import find_reduction
from micro_projects.disclosure.corrections import queries as correction_queries
from micro_projects.disclosure.corrections.models import Correction
from micro_projects.disclosure.masks.rules import PLACEHOLDERS
from micro_projects.execution.project.models import Project
from micro_projects.proposals.proposal.models import Proposal, ProposalVersion
from micro_projects.proposals.proposal.text_fields import Text

KIND = "description"


def is_proposal_hidden() -> ColumnElement[bool]:
    """Return the SQL condition that the public can read neither the title nor the content that `Project` rests on."""
    return (
        exists()
        .where(Proposal.id == Project.proposal_id, ProposalVersion.proposal_id == Proposal.id)
        .where(ProposalVersion.number == Proposal.version)
        .where(ProposalVersion.title.in_(PLACEHOLDERS), ProposalVersion.wish.in_(PLACEHOLDERS))
        .correlate(Project)
    )


def lacks_description() -> ColumnElement[bool]:
    """Return the SQL condition that `Project` needs a description and has none, or a hidden one."""
    is_described = exists().where(
        Correction.subject_id == Project.id, Correction.kind == KIND, Correction.accepted
    )
    return is_proposal_hidden() & (Project.title.in_(PLACEHOLDERS) | ~is_described.correlate(Project))


def load_description(project: Project) -> dict[str, str]:
    """Return the description's texts by field name; empty if there is none, or if it was hidden in its turn."""
    if not project.subject.is_corrected or project.title in PLACEHOLDERS:
        return {}
    values = correction_queries.load_new_values(project.code, KIND)
    return values and values | {"title": project.title, "location": project.location}


def apply_description(project: Project, text: Text) -> Text:
    """Return the approved text as corrected, with the project's description in place of what is hidden.

    What the council reduced it to follows: that may name only the cut.
    """
    described = load_description(project) if text.wish in PLACEHOLDERS else {}
    if described:
        text = replace(
            text, title=project.title, wish=described.get("wish", text.wish), location=project.location
        )
    if project.asked and text.wish not in PLACEHOLDERS and (reduction := find_reduction(project.proposal_id)):
        facts = {"scope": reduction.scope, "cost": project.asked, "wish": text.wish}
        text = replace(text, wish=_("%(wish)s（原申请%(cost)s，议事会缩减数量后通过：%(scope)s）", **facts))
    return text
