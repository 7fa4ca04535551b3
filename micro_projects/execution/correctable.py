"""What can be corrected in a project: its texts, its contract and its delivery."""

from __future__ import annotations

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.disclosure.corrections.records import Correctable
from micro_projects.execution.contracts.correctable import list_contract_records
from micro_projects.execution.milestones.correctable import list_delivery_records
from micro_projects.execution.project.correctable import list_description_records
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.proposals.correctable import list_shared_records
from micro_projects.proposals.proposal.models import Proposal


def list_project_records(subject: SubjectRow) -> list[Correctable]:
    """Return a project's correctable records."""
    project = db.session.get_one(Project, subject.id)
    proposal = db.session.get(Proposal, project.proposal_id or 0)
    proposals = [proposal] if proposal and proposal.is_public else []
    papers = [] if project.purchase else list_contract_records(project)
    title, *notes = list_shared_records([project, *proposals], "projects.project")
    return [title, *list_description_records(project), *papers, *list_delivery_records(project), *notes]
