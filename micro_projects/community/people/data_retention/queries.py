"""Queries for people whose personal data can be erased."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import ColumnElement, Select, exists, or_, select
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.audit_trail.time_placeholders import Day, Moment
from micro_projects.community.people.activation.queries import ties
from micro_projects.community.people.data_retention.rules import FIRMS_LONGER
from micro_projects.community.people.models import Account, PersonKey, RoleHolding, RollEntry
from micro_projects.community.people.rules import Ties
from micro_projects.extensions import db


def is_gone(person_id: int, now: datetime) -> bool:
    """Return whether a person is on no roll and has no current or future role."""
    return ties([person_id], now)[person_id] == Ties((), None)


def was_closed(person_id: int) -> bool:
    """Return whether a person's account was ever closed, by them or on their behalf."""
    by_owner = (AuditEntry.person_id == person_id, AuditEntry.act == "people.close_account")
    by_staff = (AuditEntry.on_behalf_of == person_id, AuditEntry.act == "people.close_account_for")
    return bool(db.session.scalar(select(exists().where(*by_owner) | exists().where(*by_staff))))


def select_forgotten(left: Moment, on: Day) -> Select[int, datetime | None]:
    """Select who left their last roll by `left`, with no role after `on` and no active account."""
    entry = aliased(RollEntry)
    other = aliased(RollEntry)
    later = exists().where(
        other.person_id == entry.person_id,
        or_(other.removed_at.is_(None), other.removed_at > entry.removed_at),
    )
    return (
        select(PersonKey.person_id, entry.removed_at)
        .join(entry, entry.person_id == PersonKey.person_id)
        .where(entry.removed_at <= left, ~later, *_build_erasable_conditions(on))
    )


def select_forgotten_staff(on: Day) -> Select[int]:
    """Select the ids of people never on a roll whose last role ended by `on` and who have no active account."""
    term = aliased(RoleHolding)
    listed = exists().where(RollEntry.person_id == PersonKey.person_id)
    ended = select(PersonKey.person_id).join(term, term.person_id == PersonKey.person_id)
    return ended.where(term.until_on <= on, ~listed, *_build_erasable_conditions(on))


def _build_erasable_conditions(on: Day) -> tuple[ColumnElement[bool], ...]:
    """Return the SQL conditions that a person's data can be erased.

    Erasing needs no active account and no role after `on`; contractors are kept 3 years longer.
    """
    is_recent_contractor = (RoleHolding.role == "contractor") & (RoleHolding.until_on > on - FIRMS_LONGER)
    office = exists().where(
        RoleHolding.person_id == PersonKey.person_id,
        or_(RoleHolding.until_on.is_(None), RoleHolding.until_on > on, is_recent_contractor),
    )
    account = exists().where(
        Account.person_id == PersonKey.person_id, Account.closed_at.is_(None), Account.password_hash != ""
    )
    return PersonKey.destroyed_at.is_(None), ~office, ~account
