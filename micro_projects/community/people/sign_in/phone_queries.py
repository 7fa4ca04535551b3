"""Look up accounts by the phone number on record."""

from __future__ import annotations

from sqlalchemy import select

from micro_projects.community.people import queries
from micro_projects.community.people.identity import phone_forms
from micro_projects.community.people.models import Account, PersonSecret
from micro_projects.extensions import db

MAX_SHARING = 5
"""A family may share a phone. Each account costs a password check, so a number shared by more finds none."""


def list_accounts_by_phone(phone: str) -> list[Account]:
    indexes = [queries.vault().index("phone", form) for form in phone_forms(phone)]
    query = (
        select(Account)
        .join(PersonSecret, PersonSecret.person_id == Account.person_id)
        .where(PersonSecret.kind == "phone", PersonSecret.blind_index.in_(indexes))
        .where(Account.closed_at.is_(None), Account.password_hash != "")
    )
    accounts = list(db.session.scalars(query.limit(MAX_SHARING + 1)))
    return accounts if len(accounts) <= MAX_SHARING else []


def list_people_by_phone(phone: str, only: int | None = None) -> list[int]:
    """Return the ids of the people with this number, with or without an account; `only` checks one person."""
    indexes = [queries.vault().index("phone", form) for form in phone_forms(phone)]
    query = select(PersonSecret.person_id).where(
        PersonSecret.kind == "phone", PersonSecret.blind_index.in_(indexes)
    )
    if only is not None:
        query = query.where(PersonSecret.person_id == only)
    people = list(db.session.scalars(query.order_by(PersonSecret.person_id).limit(MAX_SHARING + 1)))
    return people if len(people) <= MAX_SHARING else []
