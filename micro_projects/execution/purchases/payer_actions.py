"""Repaying a person who paid: the claimant, or somebody else, who then confirms the claim.

Each person has one payee record under their public name. The full name is stored only with the encrypted account.
"""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people import directory
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.household_queries import with_households
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.departures.actions import disclose_departure
from micro_projects.execution.acceptance.models import Acceptance
from micro_projects.execution.bank.accounts.actions import enter_seller_account
from micro_projects.execution.bank.accounts.encryption import AccountDetails
from micro_projects.execution.bank.accounts.queries import usable_or_pending
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.milestones.models import Milestone
from micro_projects.execution.payments.models import PaymentRequest
from micro_projects.execution.procurement.actions import require_not_suspended
from micro_projects.execution.project import award_queries, parties, refusals
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.notifications import url
from micro_projects.execution.providers.actions import enter_paper
from micro_projects.execution.purchases import rules
from micro_projects.execution.purchases.payee_queries import build_payee_facts, get_payee
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.payee_codes import STAFF_PREFIX
from micro_projects.kernel.refusal import N_, Refusal, require, require_found
from micro_projects.kernel.state_machine import WRONG_STATE
from micro_projects.kernel.text import is_masked
from micro_projects.web.access import NOT_ALLOWED, permit
from micro_projects.web.i18n.messages import build_message

_ADVANCED = N_("项目%(code)s第%(number)d号报销单的款项由他人垫付，经其确认后付给垫付人。")
_PLEASE_CONFIRM = N_("项目“%(title)s”的报销单写明由您垫付，将向您支付%(amount)s。请核对并确认。")
_PAYER_CHECKED = Refusal(
    "payer_checked",
    N_("垫付人或其同户成员查验或验收过本次采购，不能作为收款人。"),
    N_("请核对垫付人。确由其垫付的，只能用项目以外的资金偿还。"),
    422,
)


def get_personal_payee(person_id: int, now: datetime) -> Contractor:
    """Return a person's payee record, creating it when they are first repaid."""
    payee = award_queries.contractor_of(person_id)
    name = people_queries.names([person_id])[person_id]
    if payee is None:
        code = STAFF_PREFIX + people_queries.vault().index("payee", str(person_id)).hex()[:12].upper()
        payee = Contractor(
            person_id=person_id,
            kind="staff",
            name=name,
            credit_code=code,
            address="",
            phone="",
            owner="",
            registered_at=now,
        )
        db.session.add(payee)
        db.session.flush()
    require(payee.kind == "staff", refusals.HAS_INTEREST)
    require_not_suspended(payee, now)
    if is_masked(payee.name):  # a resident may have taken office since
        payee.name = name
    return payee


def resolve_payer(by: Actor, project: Project, payee: rules.Payee, now: datetime) -> str:
    """Return the code of the other person who paid, and enter their account. The caller checks permission."""
    require(payee.reason.strip(), rules.PAYER_NEEDED)
    found = directory.find_typed(place_queries.by_id(project.place_id), payee.payer, with_former=True)
    person = require_found(found, rules.UNKNOWN_PAYER, name=payee.payer)
    payer = get_personal_payee(person.id, now)
    require(payer.id != parties.contract_in_force(project).contractor_id, rules.PAYER_IS_CLAIMANT)
    require(_list_checkers(project).isdisjoint(with_households([person.id])), _PAYER_CHECKED)
    if payee.bank or payee.account_number or not usable_or_pending(payer.name, contractor=payer.id):
        require(payee.bank and payee.account_number, rules.SELLER_ACCOUNT_NEEDED)
        details = AccountDetails(payee.account_number, payee.bank, holder=person.name)
        enter_seller_account(by, payer, details, now)
    return payer.credit_code


def _list_checkers(project: Project) -> set[int]:
    """Return who has inspected or accepted the purchase, which stands when a claim is returned."""
    milestones = select(Milestone.inspected_by, Milestone.verified_by).filter_by(project_id=project.id)
    acceptances = select(Acceptance.cosigned_by, Acceptance.confirmed_by).filter_by(project_id=project.id)
    rows = db.session.execute(milestones.union(acceptances))
    return {person_id for row in rows for person_id in row if person_id}


def announce_payer(by: Actor, project: Project, claim: PaymentRequest, reason: str, now: datetime) -> None:
    """Disclose who paid instead of the claimant and why, and ask them to confirm it."""
    summary = build_message(_ADVANCED, code=project.code, number=claim.number)
    disclose_departure(
        by, project, "other_payer", summary, now, reason=reason, facts=build_payee_facts(claim)
    )
    message = build_message(_PLEASE_CONFIRM, title=project.title, amount=claim.amount)
    inbox.send_notification([get_payee(claim).person_id], message, f"{url(project)}/purchase/payer", now)


def require_confirmable(by: Actor, project: Project, claim: PaymentRequest) -> None:
    """Raise `Refused` unless the claim awaits its payer, and `by` is that person or may enter their paper."""
    permit(by, "project.confirm_claim", project.place_id, project.path)
    require(claim.awaits_payer, WRONG_STATE)
    require(parties.acts_for(by, project, get_payee(claim)), NOT_ALLOWED)


def confirm_claim(
    by: Actor, project: Project, claim: PaymentRequest, scan_id: int | None, now: datetime
) -> None:
    """Record that the payer confirms the claim: in person, or on the signed paper `scan_id`."""
    require_confirmable(by, project, claim)
    payer = get_payee(claim)
    if payer.person_id != by.id:
        enter_paper(by, project, payer, "payer_claim", scan_id, now)
    claim.payer_confirmed_at = now
    audit_trail.write_audit_entry(by, "project.confirm_claim", project.ref, now, number=claim.number)
