"""Open residents' accounts without a password, set the first one, and end sign-ins."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import queries, rules
from micro_projects.community.people.activation import revocation
from micro_projects.community.people.activation.actions import set_credentials
from micro_projects.community.people.activation.queries import ties
from micro_projects.community.people.activation.rules import require_login
from micro_projects.community.people.models import Account
from micro_projects.community.people.sign_in import resident_rules, two_step_actions
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.web.access import NOT_ALLOWED, permit


def open_without_password(person_id: int, now: datetime) -> Account:
    """Give a resident whom staff identified an account without a password. An existing account loses its password,
    two-step verification and sign-ins. The caller checks the permission and writes the audit entry.

    Raises `Refused` for a current or future role holder, or a closed account.
    """
    require(not ties([person_id], now)[person_id].roles, resident_rules.HOLDS_ROLE)
    existing = db.session.get(Account, person_id)
    require(existing is None or existing.closed_at is None, rules.NO_ACCOUNT)
    two_step_actions.forget(person_id)
    account = set_credentials(person_id, "", resident_rules.NO_PASSWORD, now)
    db.session.flush()
    return account


def end_sign_ins(account: Account) -> None:
    """End all sessions, remembered phones, app tokens and the WeChat link. The caller audits."""
    account.epoch += 1
    revocation.end_wechat_link(account.person_id)


def end_access(person_id: int, now: datetime) -> None:
    """End the password, sign-ins and unused codes, until the owner recovers the account. The caller audits."""
    if (account := db.session.get(Account, person_id)) is not None:
        account.password_hash = ""
        end_sign_ins(account)
    revocation.end_codes([person_id], now)


def end_own_sign_ins(by: Actor, epoch: int, now: datetime) -> Account:
    """End the actor's sign-ins and return their account, so that the caller can renew the current one."""
    permit(by, "people.account", 0, "")
    account = _load_own_account(by, epoch)
    end_sign_ins(account)
    audit_trail.write_audit_entry(by, "people.end_sign_ins", None, now)
    return account


def set_first_password(by: Actor, epoch: int, login: str, password_hash: str, now: datetime) -> Account:
    """Set the login and password of the actor's account. This also ends the account's sign-ins."""
    permit(by, "people.change_password", 0, "")
    account = _load_own_account(by, epoch)
    require(account.password_hash == resident_rules.NO_PASSWORD, resident_rules.HAS_PASSWORD)
    chosen_login = require_login(login)
    require(not resident_rules.looks_like_name(chosen_login), resident_rules.BARE_NAME)
    require(chosen_login == account.login or not queries.login_taken(chosen_login), rules.LOGIN_TAKEN)
    account.login = chosen_login
    audit_trail.write_audit_entry(by, "people.set_password", None, now)
    return set_credentials(by.id, "", password_hash, now)


def _load_own_account(by: Actor, epoch: int) -> Account:
    """Return the actor's account.

    Refuse if the sign-in ended while waiting for the lock, or a thief could outlast a recovery.
    """
    account = db.session.get_one(Account, by.id)
    require(account.epoch == epoch, NOT_ALLOWED)
    return account
