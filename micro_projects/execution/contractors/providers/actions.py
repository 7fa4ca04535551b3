"""Commands to invite a provider and to enter the answers of one that has no account."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime

from sqlalchemy import select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.activation import actions as activation_actions
from micro_projects.community.places.models import Place
from micro_projects.disclosure.facts.redactable_parts import mark_person_name
from micro_projects.execution.contractors import actions as contractor_actions
from micro_projects.execution.contractors import queries as contractor_queries
from micro_projects.execution.contractors.conflict_queries import require_untied
from micro_projects.execution.contractors.log_names import name_in_summary
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.contractors.providers import queries, rules
from micro_projects.execution.contractors.providers.origin_queries import load_origins
from micro_projects.execution.contractors.representative_actions import WORKS_ELSEWHERE
from micro_projects.execution.contractors.rules import Registration, is_credit_code
from micro_projects.execution.project import refusals
from micro_projects.execution.project.disclosure_actions import disclose
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.notifications import url
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.payee_codes import LOCAL_PREFIX
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.web.access import NOT_ALLOWED, permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

_STATED = N_("项目%(code)s“%(title)s”：%(firm)s的%(paper)s由工作人员代录。")


def invite_provider(
    by: Actor,
    details: Registration,
    contact: str,
    now: datetime,
    *,
    social: bool = False,
    individual: bool = False,
) -> Contractor:
    """An individual, or an organisation only on file with the sub-district, gets a local code."""
    offices = sorted(
        (holding for holding in by.holdings if holding.role == "officer"), key=lambda holding: holding.path
    )
    office = require_found(next(iter(offices), None), NOT_ALLOWED)
    permit(by, "project.invite_provider", office.place_id, office.path)
    kind = "individual" if individual else "social" if social else "company"
    require(details.credit_code or kind != "company", rules.CODE_OR_KIND)
    require(kind != "individual" or not details.credit_code, rules.INDIVIDUAL_HAS_NO_CODE)
    if kind != "company" and not details.credit_code:
        digest = people_queries.vault().index("provider", f"{office.path}{details.name}").hex()
        details = replace(details, credit_code=LOCAL_PREFIX + digest[:12].upper())
    else:
        require(is_credit_code(details.credit_code), refusals.WRONG_CREDIT_CODE)
    require(
        not db.session.scalar(select(Contractor.id).filter_by(credit_code=details.credit_code)),
        rules.REGISTERED,
    )
    person = people_actions.add_person(by, contact, now)
    people_actions.add_role_holding(
        by,
        office.place_id,
        person.id,
        "contractor",
        from_on=now.astimezone(ZONE).date(),
        until_on=None,
        now=now,
    )
    contractor = Contractor(person_id=person.id, registered_at=now, kind=kind)
    contractor_actions.store_details(contractor, details, now)
    audit_trail.write_audit_entry(
        by, "project.invite_provider", None, now, contractor=contractor.id, place=office.place_id
    )
    require_untied(by.id, contractor.id, now)
    return contractor


def require_code_issuer(by: Actor, firm: Contractor, now: datetime) -> Place:
    """Return where a provider was invited. Raises `Refused` unless `by` may hand it its activation code."""
    area = require_found(queries.find_inviting_area(firm), rules.NOT_INVITED)
    permit(by, "project.issue_provider_code", area.id, area.path)
    # Whoever holds the code can act as the provider, so the limits on changing its representative apply.
    if not by.holds(frozenset({"district", "admin"}), area.path):
        require_found(contractor_queries.office_for(by, firm), WORKS_ELSEWHERE)
    require_untied(by.id, firm.id, now)
    origin = load_origins([firm.id]).get(firm.id)
    require(origin is None or origin.inviter_id != by.id, rules.OWN_INVITATION)
    people_actions.require_own_password(by, now)
    return area


def issue_activation_code(by: Actor, firm: Contractor, now: datetime) -> str:
    """Return a new code with which an invited provider opens its account; earlier codes stop working."""
    area = require_code_issuer(by, firm, now)
    codes = activation_actions.generate_codes([firm.person_id])
    activation_actions.put_in_force(by, area.id, codes, now)
    return codes[firm.person_id]


def enter_statement(by: Actor, project: Project, firm: Contractor, kind: str, now: datetime) -> None:
    """Publish who entered one of `rules.STATEMENTS` for a provider, and notify it."""
    permit(by, "project.enter_paper", project.place_id, project.path)
    require(firm.on_paper, NOT_ALLOWED)
    audit_trail.write_audit_entry(by, "project.enter_paper", project.ref, now, contractor=firm.id, kind=kind)
    message = build_message(
        _STATED,
        code=project.code,
        title=project.title,
        firm=name_in_summary(firm),
        paper=build_message(rules.STATEMENTS[kind]),
    )
    inbox.send_notification([firm.person_id], message, f"{url(project)}/delivery", now)
    clerk = mark_person_name(people_queries.names([by.id])[by.id])
    disclose(project, "paper_entered", message, now, {"clerk": clerk})
