"""Issue, revoke and redeem invitation codes."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.activation import queries as activation_queries
from micro_projects.community.people.activation.actions import generate_numeric_login
from micro_projects.community.people.activation.models import Activation
from micro_projects.community.people.activation.rules import LENGTH, LIFE, require_login
from micro_projects.community.people.identity import Newcomer, person_for
from micro_projects.community.people.invitations import queries, rules
from micro_projects.community.people.invitations.models import ResidentInvitation
from micro_projects.community.people.matching import bare, fold_name
from micro_projects.community.people.models import Account, Person
from micro_projects.community.people.requests.join_queries import find_on_record
from micro_projects.community.people.requests.join_rules import SIGNED_IN_ALREADY
from micro_projects.community.people.roll import blind_index, households
from micro_projects.community.people.roll.flat_rules import FlatMatch, compare_flats
from micro_projects.community.people.roll.growth import record_growth
from micro_projects.community.people.roll.removed_queries import find_removed, find_removed_people
from micro_projects.community.people.roll.resident_actions import Details, require_on_none
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel import base32
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require, require_found
from micro_projects.web.access import permit


def issue_invitations(by: Actor, place: Place, count: int, now: datetime) -> list[str]:
    """Create and return `count` codes. Only their hashes are stored."""
    permit(by, "people.invite", place.id, place.path)
    require(not place.needs_id_number, rules.ID_NUMBER_NEEDED)
    issued = [base32.generate_code(LENGTH) for _ in range(count)]
    db.session.add_all(
        ResidentInvitation(
            place_id=place.id,
            mac=activation_queries.mac(code),
            issued_by=by.id,
            issued_at=now,
            expires_at=now + LIFE,
        )
        for code in issued
    )
    audit_trail.write_audit_entry(by, "people.invite", None, now, place=place.id, count=count)
    return issued


def revoke_invitations(by: Actor, place: Place, now: datetime) -> None:
    permit(by, "people.invite", place.id, place.path)
    unused = queries.list_valid(place.id, now)
    for invitation in unused:
        invitation.revoked_at = now
    audit_trail.write_audit_entry(
        by, "people.revoke_invitations", None, now, place=place.id, count=len(unused)
    )


def may_be_registered(by: Actor, place: Place, details: Details, now: datetime) -> bool:
    """Return whether somebody on record, other than the actor, may be the person described. Staff must then decide.

    A visitor may be anybody with a similar name or at that flat or, once a list is imported, anybody on it under an
    invented name. Who is signed in has a known name.
    """
    permit(by, "people.register", 0, "")
    if by.person_id is None and queries.has_imported_list(place.id):
        return True
    claim = (details.name, details.household)
    if any(row.person_id != by.person_id for row in find_removed(place.id, [claim])[claim]):
        return True
    candidates, housemates = find_on_record(place, [claim], now)[claim]
    person_ids = {
        candidate.person_id
        for candidate in candidates + housemates
        if by.person_id is None
        or (
            fold_name(candidate.name) == fold_name(details.name)
            and compare_flats(details.household, candidate.flat) is not FlatMatch.DIFFERENT
        )
    }
    by_phone = queries.find_person(place.id, details.name, details.phone, details.household)
    return bool({*person_ids, by_phone} - {None, by.person_id})


def spend_invitation(by: Actor, invitation: ResidentInvitation, now: datetime) -> None:
    """End a code whose holder must apply instead, so that it cannot be used to find out who is listed."""
    permit(by, "people.register", 0, "")
    invitation.revoked_at = now
    audit_trail.write_audit_entry(
        by, "people.spend_invitation", None, now, place=invitation.place_id, person=invitation.issued_by
    )


def redeem_invitation(by: Actor, code: str, details: Details, now: datetime) -> Activation | None:
    """Put the code's holder on the roll. For a newcomer, the code becomes the returned activation code.

    An invitation names nobody, so it never opens the account of someone already registered.
    """
    permit(by, "people.register", 0, "")
    invitation = require_found(queries.find_valid(code, now), rules.INVALID)
    place = db.session.get_one(Place, invitation.place_id)
    require(not place.needs_id_number, rules.ID_NUMBER_NEEDED)
    if by.person_id:
        own_name = people_queries.secret(by.person_id, "name") or ""
        require(bare(own_name) == bare(details.name), SIGNED_IN_ALREADY, name=by.name)
    require(not may_be_registered(by, place, details, now), rules.REGISTERED_ALREADY)
    person_id = by.person_id or people_actions.add_person(by, details.name, now, phone=details.phone).id
    require_on_none(person_id, place)
    require(not find_removed_people(place.id, [person_id]), rules.WAS_REMOVED)
    entry = people_actions.enrol(
        place.id, None, person_id, households.match_household(place.id, details.household)[0], now
    )
    blind_index.put(blind_index.prepare([entry]))
    invitation.used_at = now
    record_growth(place, invitation.issued_by, "invitation", 1, now)
    audit_trail.write_audit_entry(
        by,
        "people.redeem_invitation",
        None,
        now,
        on_behalf_of=person_id,
        place=place.id,
        person=invitation.issued_by,
    )
    if by.person_id:
        return None
    activation = Activation(
        person_id=person_id,
        place_id=place.id,
        mac=invitation.mac,
        issued_by=invitation.issued_by,
        issued_at=now,
        expires_at=now + LIFE,
    )
    db.session.add(activation)
    db.session.flush()
    return activation


def reserve_account(by: Actor, place: Place, newcomer: Newcomer, login: str, now: datetime) -> int:
    """Register a future role holder, whom a slip activates; an empty `login` becomes a number."""
    permit(by, "people.add_account", place.id, place.path)
    person = db.session.get_one(Person, person_for(by, newcomer, now))
    if db.session.get(Account, person.id) is None:
        login = require_login(login) if login else generate_numeric_login()
        people_actions.add_account(by, place, person, login=login, password_hash="", now=now)
    return person.id
