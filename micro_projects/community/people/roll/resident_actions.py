"""Add or correct a single resident."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

from sqlalchemy import delete, select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import actions, queries, rules
from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.community.people.activation import revocation
from micro_projects.community.people.activation.queries import in_office_beyond
from micro_projects.community.people.identity import keep_number, match_people, phone_forms
from micro_projects.community.people.matching import bare
from micro_projects.community.people.models import FORMER_PHONE, Person, PersonSecret, RollEntry
from micro_projects.community.people.roll import (
    blind_index,
    households,
    import_encryption,
    pending_removals,
    resident_rules,
)
from micro_projects.community.people.roll.flat_queries import find_namesakes
from micro_projects.community.people.roll.flat_rules import FlatMatch, compare_flats
from micro_projects.community.people.roll.growth import record_growth
from micro_projects.community.people.roll.removed_queries import (
    RemovedResident,
    find_removed,
    find_removed_people,
)
from micro_projects.community.people.roll.restore_actions import reinstate_entry, restore_resident
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require, require_found
from micro_projects.kernel.text import public_name
from micro_projects.web import slips
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message


@dataclass(frozen=True, slots=True)
class Details:
    """A resident's details. In a correction, empty fields stay unchanged."""

    name: str = ""
    national_id: str = ""
    phone: str = ""
    household: str = ""
    grid_id: int | None = None


def add_resident(by: Actor, place: Place, said: Details, now: datetime) -> RollEntry:
    """Add a resident to the roll, reusing an existing person if one matches, and return the entry.

    A person who was removed from this roll is restored. Raises `Refused` if they are under 18 or already on a roll.
    """
    permit(by, "people.add_resident", place.id, place.path)
    band, sex = resident_rules.derive_age_band_and_sex(said.national_id, now.astimezone(ZONE).date())
    person_id = match_people([said])[0]
    if person_id is None and not (said.national_id and place.needs_id_number):
        _check_namesakes(place, said)
    corrections = Details()
    if person_id is not None:
        require_on_none(person_id, place)
        corrections = _find_changed_details(person_id, said)
        if not in_office_beyond(by, place.path, [person_id], now):
            keep_number(person_id, said.national_id)
    else:
        slips.warn(
            *(resident.describe() for resident in list_removed_namesakes(place, said) if said.national_id)
        )
        person = actions.add_person(by, said.name, now, national_id=said.national_id, phone=said.phone)
        person_id = person.id
    household, _ = households.match_household(place.id, said.household, said.grid_id)
    if removed := find_removed_people(place.id, [person_id]).get(person_id):
        slips.warn(removed.describe(resident_rules.RESTORED))
        entry = db.session.get_one(RollEntry, removed.entry_id)
        pending_removals.hold_moves(by, place.id, {entry.id: household})
        entry.household = household
        entry.grid_id = said.grid_id or entry.grid_id
        entry.age_band = band or entry.age_band
        reinstate_entry(by, entry, now)
    else:
        entry = actions.enrol(place.id, said.grid_id, person_id, household, now, age_band=band, sex=sex)
        audit_trail.write_audit_entry(
            by, "people.add_resident", None, now, on_behalf_of=person_id, entry=entry.id, place=place.id
        )
        db.session.flush()
    record_growth(place, by.person_id, "counter", 1, now)
    if corrections.name or corrections.phone:
        correct_resident(by, place, entry, corrections, now)
    else:
        blind_index.put(blind_index.prepare([entry]))
    return entry


def list_removed_namesakes(place: Place, details: Details) -> list[RemovedResident]:
    """Return the removed residents with this name and flat, other than those whom an ID number tells apart."""
    claim = (details.name, details.household)
    removed = find_removed(place.id, [claim])[claim]
    numbered = (
        queries.secrets([resident.person_id for resident in removed], "national_id")
        if removed and details.national_id
        else {}
    )
    return [resident for resident in removed if resident.person_id not in numbered]


def restore_with_details(by: Actor, place: Place, entry_id: int, said: Details, now: datetime) -> RollEntry:
    """Restore a removed resident whom staff recognised, with the ID number and phone that they entered."""
    entry = db.session.get_one(RollEntry, entry_id)
    restore_resident(by, place, entry, now)
    details = Details(national_id=said.national_id, phone=_find_changed_details(entry.person_id, said).phone)
    if details != Details():
        correct_resident(by, place, entry, details, now, why="missing")
    return entry


def _check_namesakes(place: Place, details: Details) -> None:
    """Refuse a name that is listed at the same flat, and warn where it may be. ID numbers tell namesakes apart."""
    namesakes = find_namesakes(place.id, [details.name])[details.name]
    person_ids = [namesake.person_id for namesake in namesakes]
    distinct_ids = queries.secrets(person_ids, "national_id") if details.national_id else {}
    for namesake in namesakes:
        match = compare_flats(details.household, namesake.flat)
        if match is not FlatMatch.DIFFERENT and namesake.person_id not in distinct_ids:
            is_listed = match is FlatMatch.SAME and not details.national_id
            require(not is_listed, resident_rules.HERE_ALREADY, household=namesake.flat)
            slips.warn(
                build_message(resident_rules.MAY_BE_LISTED, name=namesake.name, household=namesake.flat)
            )


def _find_changed_details(person_id: int, details: Details) -> Details:
    """Return the name and phone from `details`, blanking those that equal the stored ones."""
    name = queries.secret(person_id, "name") or ""
    phone = queries.secret(person_id, "phone") or ""
    return Details(
        name="" if bare(name) == bare(details.name) else details.name,
        phone="" if phone_forms(phone) & phone_forms(details.phone) else details.phone,
    )


def require_on_none(person_id: int, place: Place) -> None:
    entry = queries.entry_of(person_id)
    if entry is None:
        return
    require(entry.place_id != place.id, resident_rules.HERE_ALREADY, household=entry.household)
    other_place = db.session.get_one(Place, entry.place_id)
    require(False, resident_rules.ON_ANOTHER_ROLL, place=other_place.name)


def correct_resident(
    by: Actor, place: Place, entry: RollEntry, said: Details, now: datetime, *, why: str = ""
) -> None:
    """Apply what is filled in `said` and notify; a new ID number needs `why`, a `WHY_NUMBER` key."""
    permit(by, "people.mend_resident", place.id, place.path)
    require(entry.place_id == place.id and entry.removed_at is None, rules.NO_ENTRY)
    changed_fields = [
        name for name in ("name", "national_id", "phone", "household", "grid_id") if getattr(said, name)
    ]
    require(changed_fields, resident_rules.NOTHING_TO_MEND)
    if said.national_id or said.phone:
        require(not in_office_beyond(by, place.path, [entry.person_id], now), resident_rules.IN_OFFICE)
    if said.national_id:
        _correct_number(entry, said.national_id, why, now)
    if said.name:
        _update_public_name(entry.person_id, said.name)
    if _store_encrypted_details(entry.person_id, said, now):
        revocation.start_phone_wait([entry.person_id], now)
    if said.household not in ("", entry.household):
        household, _ = households.match_household(place.id, said.household, said.grid_id, but=entry.id)
        pending_removals.hold_moves(by, place.id, {entry.id: household})
        entry.household = household
    entry.grid_id = said.grid_id or entry.grid_id
    facts = {"why": why} if said.national_id else {}
    audit_trail.write_audit_entry(
        by,
        "people.mend_resident",
        None,
        now,
        on_behalf_of=entry.person_id,
        entry=entry.id,
        place=entry.place_id,
        what=changed_fields,
        **facts,
    )
    db.session.flush()
    blind_index.put(blind_index.prepare([entry]))
    people_hookspecs.resident_corrected.emit(entry.person_id, now)


def merge_flats(by: Actor, place: Place, kept: str, merged: str, now: datetime) -> None:
    """Move everybody from one flat to another that may be the same, as corrections. Raises `Refused` if it is not."""
    permit(by, "people.mend_resident", place.id, place.path)
    entries = households.list_members(place.id, [kept, merged])
    is_pair = len({entry.household for entry in entries}) == 2
    require(is_pair and compare_flats(kept, merged) is not FlatMatch.DIFFERENT, resident_rules.NOT_ALIKE)
    pending_removals.hold_moves(by, place.id, {entry.id: kept for entry in entries})
    for entry in entries:
        if entry.household == merged:
            correct_resident(by, place, entry, Details(household=kept), now)


def write_phone(person_id: int, phone: str, now: datetime) -> None:
    """Store a person's new phone number and update their search indexes. The caller writes the audit entry."""
    _store_encrypted_details(person_id, Details(phone=phone), now)
    db.session.flush()
    if (entry := queries.entry_of(person_id)) is not None:
        blind_index.put(blind_index.prepare([entry]))


def _correct_number(entry: RollEntry, number: str, reason: str, now: datetime) -> None:
    """Validate a corrected ID number and its reason, and update the entry's age band and sex."""
    require(reason in resident_rules.WHY_NUMBER, resident_rules.SAY_WHY)
    owner_id = queries.person_with("national_id", number)
    require(owner_id in (None, entry.person_id), resident_rules.NUMBER_OF_ANOTHER)
    band, sex = resident_rules.derive_age_band_and_sex(number, now.astimezone(ZONE).date())
    entry.age_band = band or entry.age_band
    entry.sex = sex or entry.sex


def _update_public_name(person_id: int, name: str) -> None:
    """Update the public name, masking it unless it is currently shown in full."""
    person = db.session.get_one(Person, person_id)
    in_full = person.public_name == queries.secret(person_id, "name")
    person.public_name = name if in_full else public_name(name)


def _store_encrypted_details(person_id: int, details: Details, now: datetime) -> bool:
    """Encrypt and store the non-empty name, ID number and phone; return whether the phone number changed."""
    key = require_found(queries.key_of(person_id), rules.NO_ENTRY)
    new_secrets = import_encryption.sealed(
        key, name=details.name, national_id=details.national_id, phone=details.phone
    )
    index = queries.vault().index("phone", details.phone)
    phone_changed = bool(details.phone and revocation.before_new_phones({person_id: index}, now))
    if phone_changed:
        new_secrets += _build_former_phone_record(person_id)
    # a number taken back into use is no longer a former one
    kinds = [*(secret.kind for secret in new_secrets), _format_former_phone_kind(index)]
    db.session.execute(
        delete(PersonSecret).where(PersonSecret.person_id == person_id, PersonSecret.kind.in_(kinds))
    )
    db.session.add_all(
        PersonSecret(
            person_id=person_id, kind=secret.kind, ciphertext=secret.ciphertext, blind_index=secret.index
        )
        for secret in new_secrets
    )
    return phone_changed


def _build_former_phone_record(person_id: int) -> list[import_encryption.Secret]:
    """Return the former-number record (blind index only) for the person's current phone, if they have one."""
    query = select(PersonSecret.blind_index).where(
        PersonSecret.person_id == person_id, PersonSecret.kind == "phone"
    )
    index = db.session.scalar(query)
    return [import_encryption.Secret(_format_former_phone_kind(index), None, index)] if index else []


def _format_former_phone_kind(index: bytes) -> str:
    return FORMER_PHONE + index.hex()[:8]
