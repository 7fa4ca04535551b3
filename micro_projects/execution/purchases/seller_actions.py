"""Naming a claim's one seller as its payee, so that nobody advances the money. Callers check permissions.

A seller's record stands for one name with one account. So namesakes stay apart, and no later claim can redirect an
earlier one's money.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from sqlalchemy import select

from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.household_queries import with_households
from micro_projects.execution.bank import rules as bank_rules
from micro_projects.execution.bank.accounts import actions as account_actions
from micro_projects.execution.bank.accounts.encryption import AccountDetails, number_index
from micro_projects.execution.contractors.actions import store_details
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.contractors.rules import Registration
from micro_projects.execution.procurement.actions import require_not_suspended
from micro_projects.execution.procurement.conflict_queries import is_tied
from micro_projects.execution.project import award_queries, parties
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.queries import VOID_PAYMENTS
from micro_projects.execution.purchases import payer_actions, queries, rules, seller_queries
from micro_projects.execution.purchases.rules import Payee, Receipt
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.payee_codes import LOCAL_PREFIX
from micro_projects.kernel.refusal import require


def resolve_payee(
    by: Actor, project: Project, receipts: Sequence[Receipt], payee: Payee | None, now: datetime
) -> str | None:
    """Return the code of the seller or other payer that a new claim pays, or None if it pays the claimant.

    Without a `payee`, or without an account for the seller, the previous claim's choice stands.
    """
    if payee and payee.payer:
        return payer_actions.resolve_payer(by, project, payee, now)
    earlier = queries.find_claim(project.id)
    require(payee or not (earlier and earlier.pays_other_payer), rules.PAYER_NEEDED)
    earlier_code = earlier.direct_payee if earlier and earlier.pays_seller else None
    if not (payee.is_seller if payee else earlier_code):
        return None
    if payee is None or not (payee.bank or payee.account_number):
        require(earlier_code and _has_same_seller(project, receipts), rules.SELLER_ACCOUNT_NEEDED)
        require(earlier and seller_queries.find_account_state(earlier), rules.SELLER_ACCOUNT_NEEDED)
        return earlier_code
    require(payee.bank and payee.account_number, rules.SELLER_ACCOUNT_NEEDED)
    name = receipts[0].seller
    require(all(bank_rules.same_name(receipt.seller, name) for receipt in receipts), rules.SEVERAL_SELLERS)
    seller = _find_registered_firm(name, payee.account_number) or _register_seller(by, name, payee, now)
    require_not_suspended(seller, now)
    claimants = with_households([by.id, parties.contract_in_force(project).by_id])
    require(not any(is_tied(person_id, seller.id, now) for person_id in claimants), rules.SELLER_IS_CLAIMANT)
    return seller.credit_code


def require_same_seller(project: Project, receipts: Sequence[Receipt]) -> None:
    """Raise `Refused` if corrected receipts would name another seller than the one that their claim pays."""
    claim = queries.find_claim(project.id)
    if claim and claim.pays_seller and claim.state not in VOID_PAYMENTS:
        require(_has_same_seller(project, receipts), rules.SELLER_FIXED)


def _has_same_seller(project: Project, receipts: Sequence[Receipt]) -> bool:
    """Return whether all receipts name the latest claim's payee, as registered or as shown after a redaction."""
    claim = queries.find_claim(project.id)
    if claim is None or claim.direct_payee is None:
        return False
    name = award_queries.contractor(claim.direct_payee).name
    shown = {receipt.seller for receipt in queries.list_redacted_receipts(claim.id)}
    return all(receipt.seller in shown or bank_rules.same_name(receipt.seller, name) for receipt in receipts)


def _find_registered_firm(name: str, account_number: str) -> Contractor | None:
    """Return the firm whose verified account this is. Raises `Refused` for a colleague's or another firm's."""
    owners = seller_queries.list_account_owners(number_index(account_number))
    require(all(owner.kind != "staff" for owner, _account in owners), rules.NOT_SELLERS_ACCOUNT)
    for owner, account in owners:
        if owner.kind != "seller" and account.state == "confirmed":
            require(bank_rules.same_name(owner.name, name), rules.NOT_SELLERS_ACCOUNT)
            return owner
    return None


def _register_seller(by: Actor, name: str, payee: Payee, now: datetime) -> Contractor:
    """Return the seller with this name and account, adding it for finance to verify if it is new."""
    key = f"{bank_rules.plain_name(name)} {bank_rules.digits(payee.account_number)}"
    code = LOCAL_PREFIX + people_queries.vault().index("seller", key).hex()[:12].upper()
    seller = db.session.scalar(select(Contractor).filter_by(credit_code=code))
    if seller is None:
        person = people_actions.add_person(by, name, now)
        seller = Contractor(person_id=person.id, kind="seller", registered_at=now)
        store_details(seller, Registration(name, code, address="", phone="", owner=name), now)
    account_actions.enter_seller_account(by, seller, AccountDetails(payee.account_number, payee.bank), now)
    return seller
