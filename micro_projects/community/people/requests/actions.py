"""Residents' requests for an account or a correction, and how staff confirm or refuse them."""

from __future__ import annotations

import json
import secrets
from collections.abc import Mapping
from datetime import datetime

from flask import url_for
from sqlalchemy import update

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.community.people import queries, rules
from micro_projects.community.people.activation import actions as activation_actions
from micro_projects.community.people.activation import message_actions
from micro_projects.community.people.activation import queries as activation_queries
from micro_projects.community.people.activation import rules as activation_rules
from micro_projects.community.people.identity import Newcomer, match_people
from micro_projects.community.people.recovery.queries import find_administrator
from micro_projects.community.people.recovery.rules import NEEDS_TWO
from micro_projects.community.people.requests import queries as request_queries
from micro_projects.community.people.requests import rules as request_rules
from micro_projects.community.people.requests.join_models import JoinApplication, PendingAction
from micro_projects.community.people.requests.models import PersonRequest
from micro_projects.community.people.roll import resident_actions, resident_rules
from micro_projects.community.people.roll.flat_queries import find_namesakes
from micro_projects.community.people.roll.resident_actions import Details
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel import base32
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

VISITOR = Actor(None, "没有登录的居民")  # zh only
REFUSED = N_("您申请的“%(what)s”未能办理：%(reason)s")
PHONE_CHANGED = N_(
    "您账号的手机号刚刚更改，%(days)d天内无法用该号码自助重设密码。如非本人操作，请立即更改密码，"
    "并带身份证到社区服务窗口核实。"
)
LAPSED = N_("您申请的“%(what)s”因六十天内无人核对，未能办理，所填内容已删除。请带身份证到社区服务窗口办理。")


def send_code(by: Actor, person_id: int, said: Newcomer, now: datetime) -> None:
    """Send the code to the registered address, if the resident's details still match the roll."""
    permit(by, "people.register", 0, "")
    entry = queries.entry_of(person_id)
    require(entry and request_queries.confirmed_by_roll(said, now) == person_id, activation_rules.TICKET_OVER)
    assert entry is not None
    message_actions.send_to_asker(by, db.session.get_one(Place, entry.place_id), person_id, now)


def file_request(
    by: Actor, place: Place, kind: str, typed: Mapping[str, str], now: datetime, code: str = ""
) -> str:
    """File a resident's registration or correction request (`typed` is the form data) for a community's staff;
    return its tracking code, or "" if the requester is signed in.

    Idempotent for a `code` that already tracks a request. Raises `Refused` (503) if too many requests are pending.
    """
    permit(by, "people.ask_counter", place.id, place.path)
    if code and request_queries.by_mac(activation_queries.mac(code)):
        return code
    require(
        request_queries.count_undecided(place.id) < request_rules.MOST_WAITING,
        request_rules.FULL,
        most=request_rules.MOST_WAITING,
    )
    code = "" if by.person_id else code or base32.generate_code(activation_rules.LENGTH)
    wrapped = queries.vault().new_key()
    request = PersonRequest(
        token=secrets.token_urlsafe(9),
        mac=activation_queries.mac(code) if code else None,
        kind=kind,
        person_id=by.person_id,
        place_id=place.id,
        wrapped=wrapped,
        sealed=queries.vault().seal(wrapped, "request", json.dumps(dict(typed))),
        asked_at=now,
    )
    if kind == "register" and code:
        request.administrator_id = find_administrator(place, request, now)
    db.session.add(request)
    db.session.flush()
    audit_trail.write_audit_entry(
        by, "people.ask_counter", None, now, kind=kind, place=place.id, request=request.id
    )
    return code


def require_confirmable(by: Actor, place: Place, request: PersonRequest, now: datetime) -> None:
    """Raise `Refused` unless `by` can confirm the request.

    The page also uses this to decide whether to offer the button.
    """
    permit(by, "people.decide_request", place.id, place.path)
    require(request.place_id == place.id, request_rules.NO_REQUEST)
    require(request.decided_at is None, request_rules.DECIDED)
    require(db.session.get(JoinApplication, request.id) is None, request_rules.NEEDS_NUMBER)
    details = _to_resident_details(request_queries.decrypt_form_data(request))
    person_id = request_queries.find_requester(request)
    ties = activation_queries.ties([person_id], now)[person_id] if person_id else rules.Ties((), None)
    if request.kind != "register":
        require(ties.roll == place.path, request_rules.LEFT)
        return
    if request.administrator_id:
        require(person_id and activation_queries.helped_by(by, place.path, [person_id], now), NEEDS_TWO)
    require(person_id or not match_people([details])[0], request_rules.BY_PHONE_ALONE)
    if person_id is None and not details.national_id:
        require(not find_namesakes(place.id, [details.name])[details.name], request_rules.HAS_NAMESAKE)
    if ties.roll != place.path:
        resident_rules.derive_age_band_and_sex(details.national_id, now.astimezone(ZONE).date())
        if person_id:
            resident_actions.require_on_none(person_id, place)
    require(rules.may_help(by, place.path, rules.Ties(ties.roles, place.path)), request_rules.IN_OFFICE)


def confirm(by: Actor, place: Place, request: PersonRequest, now: datetime) -> None:
    """Confirm a request after checking the person's identity, and apply the registration or correction."""
    require_confirmable(by, place, request, now)
    form_data = request_queries.decrypt_form_data(request)
    if request.kind == "register":
        _admit_requester(by, place, request, form_data, now)
    else:
        entry = queries.entry_of(request.person_id or 0)
        require(entry, rules.NO_ENTRY)
        assert entry is not None
        resident_actions.correct_resident(by, place, entry, _to_resident_details(form_data), now)
    record_outcome(by, request, "confirmed", None, now)


def _to_resident_details(form_data: Mapping[str, str]) -> Details:
    return Details(
        form_data.get("name", ""),
        form_data.get("national_id", ""),
        form_data.get("phone", ""),
        form_data.get("household", ""),
    )


def _admit_requester(
    by: Actor, place: Place, request: PersonRequest, form_data: Mapping[str, str], now: datetime
) -> None:
    """Add or update the requester's roll entry, and turn their tracking code into an activation code."""
    details = _to_resident_details(form_data)
    person_id = request_queries.find_requester(request)
    entry = queries.entry_of(person_id) if person_id else None
    if entry is None or entry.place_id != place.id:
        entry = resident_actions.add_resident(by, place, details, now)
    elif not request_queries.is_known(
        entry.person_id, Newcomer(details.name, details.national_id, details.phone)
    ):
        resident_actions.correct_resident(
            by, place, entry, Details(name=details.name, phone=details.phone), now
        )
    activation_actions.require_help(by, place, [entry.person_id], now)
    assert request.mac is not None
    activation_actions.store_codes(by, place.id, {entry.person_id: request.mac}, now)


def refuse(by: Actor, place: Place, request: PersonRequest, reason: str, now: datetime) -> None:
    """Reject a request with a reason that the requester can read, and notify them if they have an account."""
    permit(by, "people.decide_request", place.id, place.path)
    require(request.place_id == place.id, request_rules.NO_REQUEST)
    require(request.decided_at is None, request_rules.DECIDED)
    require(reason.strip(), request_rules.SAY_WHY)
    record_outcome(by, request, "refused", reason.strip(), now)
    if request.person_id:
        message = build_message(
            REFUSED, what=build_message(request_rules.KINDS[request.kind]), reason=reason.strip()
        )
        people_hookspecs.notify_people.emit([request.person_id], message, url_for("people.roll_check"), now)


def lapse(by: Actor, request: PersonRequest, now: datetime) -> None:
    """Expire an undecided request, deleting its data and notifying the requester if they have an account."""
    permit(by, "people.lapse_request", request.place_id, "")
    require(request.decided_at is None, request_rules.DECIDED)
    record_outcome(by, request, "lapsed", None, now)
    if request.person_id:
        message = build_message(LAPSED, what=build_message(request_rules.KINDS[request.kind]))
        people_hookspecs.notify_people.emit([request.person_id], message, "/roll", now)


def record_outcome(
    by: Actor, request: PersonRequest, outcome: str, reason: str | None, now: datetime
) -> None:
    """Record and audit a request's outcome, and delete its encrypted data."""
    if outcome != "confirmed":
        _unlink_applicant(request)
    request.decided_at = now
    request.decided_by = by.person_id
    request.outcome = outcome
    request.reason = reason
    request.wrapped = request.sealed = None
    audit_trail.write_audit_entry(
        by,
        f"people.{outcome}_request",
        None,
        now,
        on_behalf_of=request.person_id,
        place=request.place_id,
        kind=request.kind,
        request=request.id,
        **({"withdrawn": True} if by is VISITOR else {}),
    )


def _unlink_applicant(request: PersonRequest) -> None:
    """Clear whatever ties an unsuccessful application from the joining link to a person or a phone."""
    if application := db.session.get(JoinApplication, request.id):
        db.session.execute(update(PendingAction).filter_by(application_id=request.id).values(sealed=None))
        application.person_id = None
        application.phone_mac = None
        request.administrator_id = None


def require_own_number(by: Actor, national_id: str) -> None:
    """Raise `Refused` (422) unless `national_id` is the actor's own ID number, or is empty because they have none."""
    if not national_id and not request_queries.has_id_number(by.id):
        return
    require(queries.person_with("national_id", national_id) == by.id, request_rules.NOT_CONFIRMED)


def send_phone_code(by: Actor, national_id: str, phone: str, now: datetime, code: str = "") -> str:
    """Check the actor's ID number, send a verification code to their new phone, and return the code."""
    permit(by, "people.change_phone", 0, "")
    require_own_number(by, national_id)
    code = code or f"{secrets.randbelow(1_000_000):06d}"
    until = now + request_rules.PHONE_CODE_LIFE
    people_hookspecs.send_phone_code(by.id, phone, code, until, now)
    return code


def change_phone(by: Actor, national_id: str, phone: str, now: datetime) -> None:
    """Change the actor's phone number after checking their ID number."""
    permit(by, "people.change_phone", 0, "")
    require_own_number(by, national_id)
    take_phone(by, phone, now)


def take_phone(by: Actor, phone: str, now: datetime) -> None:
    """Store the actor's new, already verified phone number, audit the change and notify them."""
    permit(by, "people.change_phone", 0, "")
    resident_actions.write_phone(by.id, phone, now)
    audit_trail.write_audit_entry(by, "people.change_phone", None, now)
    message = build_message(PHONE_CHANGED, days=request_rules.NEW_PHONE_WAIT.days)
    people_hookspecs.notify_people.emit([by.id], message, url_for("people.account"), now)
