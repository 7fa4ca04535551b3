"""Queries for residents' accounts that were opened without a password."""

from __future__ import annotations

from sqlalchemy import func, select

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.people.models import Account
from micro_projects.community.people.requests.join_models import JoinApplication
from micro_projects.community.people.rules import SET_BY_OTHERS
from micro_projects.community.people.sign_in.resident_rules import NO_PASSWORD
from micro_projects.community.people.sign_in.token_models import SignInToken
from micro_projects.extensions import db


def has_no_password(person_id: int) -> bool:
    """Return whether the person's account is in use, but has no password yet."""
    account = db.session.get(Account, person_id)
    return account is not None and account.password_hash == NO_PASSWORD


def was_recovered_after(person_id: int, epoch: int) -> bool:
    """Return whether a recovery by the joining link ended the sign-ins of this session version."""
    query = select(JoinApplication.id).where(
        JoinApplication.person_id == person_id,
        JoinApplication.way == "recovered",
        JoinApplication.epoch > epoch,
    )
    return bool(db.session.scalar(select(query.exists())))


def rests_on_phone(person_id: int) -> bool:
    """Return whether access to an account comes only from a phone that staff admitted: it has no password, or got it
    on that phone, and no activation code was used since. That is not enough for a role.
    """
    account = db.session.get(Account, person_id)
    if account is None or account.password_hash in ("", NO_PASSWORD):
        return has_no_password(person_id)
    last_id = select(func.coalesce(func.max(AuditEntry.id), 0))
    chosen = last_id.where(
        AuditEntry.person_id == person_id,
        AuditEntry.subject_id.is_(None),
        AuditEntry.act == "people.set_password",
    )
    activated = last_id.where(AuditEntry.on_behalf_of == person_id, AuditEntry.act.in_(SET_BY_OTHERS))
    return bool(db.session.scalar(select(chosen.scalar_subquery() > activated.scalar_subquery())))


def is_on_a_phone(person_id: int) -> bool:
    """Return whether a phone remembers the person, and so shows them what is recorded in their name."""
    query = select(SignInToken.id).join(Account, Account.person_id == SignInToken.person_id)
    is_live = (SignInToken.epoch == Account.epoch) & Account.closed_at.is_(None)
    query = query.where(SignInToken.person_id == person_id, SignInToken.phone.is_not(None), is_live)
    return bool(db.session.scalar(select(query.exists())))
