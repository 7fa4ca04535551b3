"""Commands for bank accounts (X7).

To prevent payment fraud, a payee account is used only after finance verifies it by phone.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people import matching, second_person
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.household_queries import with_households
from micro_projects.community.places.models import Place
from micro_projects.execution.contractors.conflict_queries import require_untied
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.contractors.rules import PAYEE_KINDS
from micro_projects.execution.money.bank import notifications, queries, refusals, rules
from micro_projects.execution.money.bank.accounts import encryption
from micro_projects.execution.money.bank.accounts.encryption import AccountDetails
from micro_projects.execution.money.bank.models import PayeeAccount, PayingAccount
from micro_projects.execution.money.bank.rules import PAYEE_ACCOUNT
from micro_projects.execution.money.funds.pledges.models import Pledge
from micro_projects.execution.on_screen.purchases import seller_queries
from micro_projects.execution.project import award_queries
from micro_projects.execution.project.hook_queries import list_recused_people
from micro_projects.execution.project.refusals import HAS_INTEREST
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.kernel.state_machine import WRONG_STATE
from micro_projects.web.access import NOT_ALLOWED, permit
from micro_projects.web.i18n.messages import Sentence, build_message

_PAYEE_ERASED = replace(
    refusals.NUMBER_LOST,
    why=N_("收款人的个人信息已删除，该账户只剩尾号%(tail)s，也不能重新登记。"),
    next=N_("请向收款人本人询问完整账号，核对尾号后转账，再在付款页登记支付情况。"),
)


def enter_account(by: Actor, holder: str, details: AccountDetails, now: datetime) -> PayeeAccount:
    """Record and return the contractor's new bank account, pending verification.

    The previously confirmed account stays in use until then. Raises `Refused` if `holder` is not the contractor's
    registered name.
    """
    office = require_found(
        next((holding for holding in by.holdings if holding.role == "contractor"), None), NOT_ALLOWED
    )
    permit(by, "bank.enter_account", office.place_id, office.path)
    contractor = require_found(award_queries.contractor_of(by.id), refusals.NO_FIRM)
    require(
        rules.same_name(holder, contractor.name), refusals.NOT_THE_FIRM, typed=holder, name=contractor.name
    )
    live_accounts = queries.live_accounts(contractor=contractor.id)
    account, is_new = _store_payee_account(
        by, contractor.name, details, live_accounts, now, contractor_id=contractor.id, pledge_id=None
    )
    if is_new:
        inbox.send_notification(
            [by.id],
            build_message(notifications.ENTERED, tail=account.tail),
            "/contractor/account",
            now,
            at_once=True,
        )
    return account


def enter_refund_account(
    by: Actor, project: SubjectRow, pledge: Pledge, details: AccountDetails, now: datetime
) -> PayeeAccount:
    """Record the account to which a contribution is refunded.

    The account awaits verification. An organisation's account must be in its own name.
    """
    permit(by, "bank.enter_refund_account", project.place_id, project.path)
    holder = details.holder
    name_matches = pledge.party != "organisation" or rules.same_name(holder, pledge.name)
    require(name_matches, refusals.NOT_THE_CONTRIBUTOR, typed=holder, name=pledge.name)
    live_accounts = queries.live_accounts(pledge=pledge.id)
    return _store_payee_account(
        by, pledge.name, details, live_accounts, now, contractor_id=None, pledge_id=pledge.id
    )[0]


def _store_payee_account(
    by: Actor,
    holder: str,
    details: AccountDetails,
    live_accounts: dict[str, PayeeAccount],
    now: datetime,
    **owner: int | None,
) -> tuple[PayeeAccount, bool]:
    """Store a payee account, replacing any pending one, and return (account, is new).

    Re-entering the confirmed account only cancels the pending change. Raises `Refused` for an invalid number or an
    unchanged account.
    """
    number = rules.digits(details.number)
    bank_code = rules.digits(details.bank_code)
    details = replace(details, number=number, bank_code=bank_code)
    require(rules.is_account_number(number), refusals.NOT_A_NUMBER)
    wrapped = require_found(people_queries.key_of(by.id), refusals.NO_FIRM)
    pending = live_accounts.get("entered")
    identical = _find_identical_account(live_accounts, holder, details)
    require(identical is None or (pending is not None and identical is not pending), refusals.SAME_ACCOUNT)
    if pending is not None:
        apply_transition(pending, PAYEE_ACCOUNT, "replace", by=by, at=now)
    if identical is not None:
        return identical, False
    account = PayeeAccount(
        **owner,
        person_id=by.id,
        holder=holder,
        sealed=encryption.seal(wrapped, encryption.PAYEE, details),
        number_index=encryption.number_index(number),
        tail=encryption.tail(number),
        entered_at=now,
        checked_by=None,
        checked_at=None,
        state=PAYEE_ACCOUNT.start,
        state_since=now,
    )
    db.session.add(account)
    db.session.flush()
    audit_trail.write_audit_entry(by, "bank.enter_account", None, now, account=account.id, **owner)
    return account, True


def _find_identical_account(
    live_accounts: dict[str, PayeeAccount], holder: str, details: AccountDetails
) -> PayeeAccount | None:
    for account in live_accounts.values():
        wrapped = people_queries.key_of(account.person_id)
        if wrapped is None or account.holder != holder:
            continue
        if encryption.details(wrapped, encryption.PAYEE, account.sealed) == details:
            return account
    return None


def confirm_account(
    by: Actor,
    whose: queries.ContractorInArea | SubjectRow,
    account: PayeeAccount,
    heard: str,
    called: str,
    now: datetime,
) -> None:
    """Confirm a payee account after finance's call-back, replacing the previous one, and notify the payee.

    `called` is the previously known phone number (for a contributor, the agreement containing it) and `heard` the
    account number given on the call. Raises `Refused` if that differs, another contractor uses the account, or the
    actor entered it or has a conflict of interest.
    """
    permit(by, "bank.check_account", whose.place_id, whose.path)
    second_person.require_independent(by, [account.person_id], now, NOT_ALLOWED)
    require_untied(by.id, account.contractor_id, now)
    mismatch_error = refusals.HEARD_OTHER if account.contractor_id else refusals.HEARD_OTHER_REFUND
    if isinstance(whose, queries.ContractorInArea) and seller_queries.is_named_by_claim(whose.firm):
        _require_independent_check(by, whose.firm, called)
        mismatch_error = refusals.HEARD_OTHER_SELLER
    require(encryption.number_index(heard) == account.number_index, mismatch_error)
    if isinstance(whose, queries.ContractorInArea):
        _retire_seller_account(by, account, now)
    require(not queries.is_used_elsewhere(account), refusals.ACCOUNT_ELSEWHERE)
    live_accounts = queries.live_accounts(contractor=account.contractor_id, pledge=account.pledge_id)
    if (previous := live_accounts.get("confirmed")) is not None:
        apply_transition(previous, PAYEE_ACCOUNT, "replace", by=by, at=now)
    account.checked_by = by.id
    account.checked_at = now
    account.called = called
    apply_transition(account, PAYEE_ACCOUNT, "confirm", by=by, at=now)
    sentence = notifications.CONFIRMED if account.contractor_id else notifications.CONFIRMED_REFUND
    _notify_verification_result(
        whose, account, build_message(sentence, tail=account.tail, name=account.holder), now
    )


def _require_independent_check(by: Actor, seller: Contractor, called: str) -> None:
    """Raise `Refused` if somebody recused from a seller's project made the call, or answered it."""
    for claim in seller_queries.list_claims(seller):
        recused = list_recused_people(claim.project_id) | {claim.requested_by}
        require(by.id not in recused, HAS_INTEREST)
        phone = ("phone", matching.mark("phone", called))
        # Another payer is recused too, but is the one to call.
        others = ((recused - with_households([seller.person_id])) | {claim.requested_by}) - {seller.person_id}
        require(
            all(phone not in marks for marks in matching.marks_of(others).values()), refusals.CALLED_CLAIMANT
        )


def _retire_seller_account(by: Actor, account: PayeeAccount, now: datetime) -> None:
    """Free an account's number from a seller that has since registered as a firm, or was misspelt and never paid."""
    for owner, other in seller_queries.list_account_owners(account.number_index):
        if owner.kind != "seller" or other.state != "confirmed" or owner.id == account.contractor_id:
            continue
        is_unpaid = all(claim.state == "reversed" for claim in seller_queries.list_claims(owner))
        if is_unpaid or rules.same_name(owner.name, account.holder):
            apply_transition(other, PAYEE_ACCOUNT, "replace", by=by, at=now)


def reveal_account(by: Actor, whose: queries.ContractorInArea, now: datetime) -> AccountDetails:
    """Return a payee's confirmed account in full to whoever pays it, and audit that."""
    permit(by, "bank.check_account", whose.place_id, whose.path)
    require_untied(by.id, whose.firm.id, now)
    confirmed = queries.live_accounts(contractor=whose.firm.id).get("confirmed")
    account = require_found(confirmed, WRONG_STATE)
    # Another payer's account is encrypted under the claimant's key, which outlives the payer's own.
    if whose.firm.kind == "staff":
        require(people_queries.key_of(whose.firm.person_id), _PAYEE_ERASED, tail=account.tail)
    wrapped = require_found(people_queries.key_of(account.person_id), refusals.NUMBER_LOST, tail=account.tail)
    audit_trail.write_audit_entry(
        by, "bank.reveal_account", None, now, account=account.id, place=whose.place_id
    )
    details = encryption.details(wrapped, encryption.PAYEE, account.sealed)
    require(details.number, refusals.NUMBER_LOST, tail=account.tail)
    return details


def refuse_account(
    by: Actor, whose: queries.ContractorInArea | SubjectRow, account: PayeeAccount, reason: str, now: datetime
) -> None:
    permit(by, "bank.check_account", whose.place_id, whose.path)
    require(reason.strip(), refusals.REASON_NEEDED)
    account.checked_by = by.id
    account.checked_at = now
    account.reason = reason
    apply_transition(account, PAYEE_ACCOUNT, "refuse", by=by, at=now)
    sentence = notifications.REFUSED if account.contractor_id else notifications.REFUSED_REFUND
    _notify_verification_result(
        whose, account, build_message(sentence, tail=account.tail, name=account.holder, reason=reason), now
    )


def _notify_verification_result(
    owner: queries.ContractorInArea | SubjectRow, account: PayeeAccount, sentence: Sentence, now: datetime
) -> None:
    if isinstance(owner, SubjectRow):
        inbox.send_notification([account.person_id], sentence, f"/projects/{owner.code}/sources", now)
    elif owner.firm.on_paper or owner.firm.kind in PAYEE_KINDS:
        page = f"/contractors/{owner.firm.credit_code}"
        inbox.send_notification({account.person_id, owner.firm.person_id}, sentence, page, now)
    else:
        inbox.send_notification([owner.firm.person_id], sentence, "/contractor/account", now)


def open_account(
    by: Actor, place: Place, holder: str, details: AccountDetails, now: datetime
) -> PayingAccount:
    """Register the account that pays an area's projects, closing the previous one."""
    permit(by, "bank.open_account", place.id, place.path)
    details = AccountDetails(rules.digits(details.number), details.bank, rules.digits(details.bank_code))
    require(rules.is_account_number(details.number), refusals.NOT_A_NUMBER)
    overlapping_place = queries.overlapping(place)
    require(overlapping_place is None, refusals.OVERLAPS, place=overlapping_place)
    previous = queries.paying_account(place.id)
    if previous is not None:
        previous.closed_at = now
        db.session.flush()
    wrapped = people_queries.vault().new_key()
    account = PayingAccount(
        place_id=place.id,
        path=place.path,
        holder=holder,
        wrapped=wrapped,
        sealed=encryption.seal(wrapped, encryption.OWN, details),
        tail=encryption.tail(details.number),
        opened_by=by.id,
        opened_at=now,
        closed_at=None,
    )
    db.session.add(account)
    db.session.flush()
    audit_trail.write_audit_entry(by, "bank.open_account", None, now, account=account.id, place=place.id)
    return account
