"""The people behind a finding's addressees."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from micro_projects.community.people.queries import holders
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.parties import CLERKS
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.supervision.oversight.findings import queries, rules
from micro_projects.supervision.oversight.findings.models import Finding


def find_people(finding: Finding, offices: Sequence[str], now: datetime) -> set[int]:
    """Return the ids of those who hold `offices` for a finding, except the person who raised it."""
    roles = set(offices)
    if rules.ANY_HANDLER in roles:
        roles |= set(rules.HANDLERS) - set(finding.offices)
    if "contractor" in roles and find_paper_provider(finding):
        roles.add("worker")
    staff = sorted(roles - {rules.ANY_HANDLER, "contractor"})
    people = {holder.person_id for holder in holders(finding.path, now, staff)} if staff else set()
    if "contractor" in roles and (contractor := queries.contractor_person(finding.about_id)):
        people.add(contractor)
    return people - {finding.raiser_id}


def find_paper_provider(finding: Finding) -> Contractor | None:
    """Return the contractor that a finding addresses, if staff enter its answer because it works on paper."""
    contract = project_queries.contract(finding.about_id) if "contractor" in finding.offices else None
    contractor = db.session.get(Contractor, contract.contractor_id) if contract else None
    return contractor if contractor and contractor.on_paper else None


def find_roles(actor: Actor, finding: Finding) -> set[str]:
    """Return the roles in which the actor handles a finding's subject."""
    staff = rules.OFFICES.keys() - {rules.ANY_HANDLER, "contractor"}
    roles = {role for role in staff if actor.holds(frozenset({role}), finding.path)}
    if "contractor" in actor.roles and queries.contracts_for(actor.id, finding.about_id):
        roles.add("contractor")
    if roles & CLERKS and find_paper_provider(finding):
        roles.add("contractor")
    return roles


def list_answerable(actor: Actor | None, finding: Finding) -> list[str]:
    """Return the addressees for which the actor may answer now."""
    if actor is None or actor.person_id in (None, finding.raiser_id) or not finding.pending:
        return []
    return rules.list_answerable(
        find_roles(actor, finding), finding.offices, finding.pending, overdue=finding.overdue_at is not None
    )
