"""Delete contact details, close accounts and erase personal data."""

from __future__ import annotations

import secrets
from datetime import datetime

from sqlalchemy import delete, select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.community.people import queries
from micro_projects.community.people.activation import revocation
from micro_projects.community.people.activation.queries import administered, logins
from micro_projects.community.people.data_retention import rules
from micro_projects.community.people.data_retention.queries import is_gone
from micro_projects.community.people.models import FORMER_PHONE, Account, PersonKey, PersonSecret, RollEntry
from micro_projects.community.people.roll import blind_index
from micro_projects.community.people.sign_in.two_step_actions import forget as forget_two_step
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.web.access import permit


def forget_contacts(by: Actor, now: datetime) -> None:
    """Delete the actor's phone number and other contact details. Raises `Refused` if they hold a role."""
    permit(by, "people.forget_contacts", 0, "")
    require(not by.bound_by, rules.HOLDS_OFFICE)
    _delete_personal_fields(by.id, rules.CONTACTS)
    revocation.end_sent([by.id], rules.CONTACTS, now)
    audit_trail.write_audit_entry(by, "people.forget_contacts", None, now)


def close_account(by: Actor, now: datetime) -> None:
    """The actor's contacts are deleted too, but their roll entry stays."""
    permit(by, "people.close_account", 0, "")
    require(not by.bound_by, rules.HOLDS_OFFICE)
    _clear_account_access(by.id, now)
    audit_trail.write_audit_entry(by, "people.close_account", None, now)


def close_account_for(by: Actor, place: Place, person_id: int, now: datetime) -> None:
    """Close the account of someone who died or left, and so has no roll entry or role."""
    require_closable(by, place, person_id, now)
    close_account_unchecked(by, place, person_id, now)


def require_closable(by: Actor, place: Place, person_id: int, now: datetime) -> None:
    """`by` must administer all past areas of the person, who must have no roll entry or role."""
    permit(by, "people.close_account_for", place.id, place.path)
    require(administered(by, person_id), rules.NOT_OF_HERE)
    require(is_gone(person_id, now), rules.STILL_HERE)


def close_account_unchecked(by: Actor, place: Place, person_id: int, now: datetime) -> None:
    """Close someone's account and audit it, without checks; also used when the deceased are removed from the roll."""
    if logins([person_id]):
        people_hookspecs.inbox_unreachable.emit(person_id, now)
    _clear_account_access(person_id, now)
    audit_trail.write_audit_entry(
        by, "people.close_account_for", None, now, on_behalf_of=person_id, place=place.id
    )


def _clear_account_access(person_id: int, now: datetime) -> None:
    """Clear a person's password, contacts, two-step verification and codes, ending their sessions."""
    if (account := db.session.get(Account, person_id)) is not None:
        account.password_hash = ""
        account.epoch = account.epoch + 1
    _delete_personal_fields(person_id, rules.CONTACTS)
    forget_two_step(person_id)
    revocation.end_codes([person_id], now)
    people_hookspecs.personal_data_erased.emit(person_id)


def forget_person(by: Actor, person_id: int, now: datetime) -> None:
    """Erase a person's data key, encrypted fields, demographics, login and private writing. The public name remains."""
    permit(by, "people.forget_person", 0, "")
    key = db.session.get_one(PersonKey, person_id)
    key.wrapped = None
    key.destroyed_at = now
    db.session.execute(delete(PersonSecret).where(PersonSecret.person_id == person_id))
    people_hookspecs.personal_data_erased.emit(person_id)
    people_hookspecs.person_erased.emit(person_id)
    entries = db.session.scalars(select(RollEntry).where(RollEntry.person_id == person_id)).all()
    blind_index.forget([entry.id for entry in entries])
    for entry in entries:
        entry.household = ""
        entry.age_band = None
        entry.sex = None
    if (account := db.session.get(Account, person_id)) is not None:
        account.login = secrets.token_hex(12)
        account.closed_at = account.closed_at or now
    audit_trail.write_audit_entry(by, "people.forget_person", None, now, person=person_id)


def _delete_personal_fields(person_id: int, kinds: tuple[str, ...]) -> None:
    """Delete a person's fields of these kinds and their former phone numbers, and reindex their roll entry."""
    condition = PersonSecret.kind.in_(kinds) | PersonSecret.kind.startswith(FORMER_PHONE)
    db.session.execute(delete(PersonSecret).where(PersonSecret.person_id == person_id, condition))
    if (entry := queries.entry_of(person_id)) is not None:
        blind_index.put(blind_index.prepare([entry]))
