"""Issue and redeem activation codes."""

from __future__ import annotations

import secrets
from collections.abc import Collection, Mapping
from datetime import datetime, timedelta

from flask import url_for

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import actions, queries, rules
from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.community.people.activation import queries as activation_queries
from micro_projects.community.people.activation import revocation
from micro_projects.community.people.activation import rules as activation_rules
from micro_projects.community.people.activation.models import Activation
from micro_projects.community.people.activation.notifications import RENEWED
from micro_projects.community.people.models import Account
from micro_projects.community.people.office_queries import awaits_enrolment
from micro_projects.community.people.own_records import mark_disputable
from micro_projects.community.people.sign_in.two_step_actions import forget as forget_two_step
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel import base32
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

HOLDER = Actor(None, "持开通单的人")  # zh only


def generate_codes(person_ids: Collection[int]) -> dict[int, str]:
    """Generate a plaintext activation code per person id. Codes are valid only after `issue` or `put_in_force`."""
    return {
        person_id: base32.generate_code(activation_rules.LENGTH) for person_id in dict.fromkeys(person_ids)
    }


def issue(by: Actor, place: Place, drawn: dict[int, str], now: datetime) -> None:
    """Activate printed codes (by person id). Raises `Refused` unless `by` may help all these people."""
    require_help(by, place, drawn, now)
    put_in_force(by, place.id, drawn, now)


def require_help(by: Actor, place: Place, person_ids: Collection[int], now: datetime) -> None:
    """Raise `Refused` unless `by` may issue account activation codes in this area for all these people."""
    permit(by, "people.print_slips", place.id, place.path)
    require(
        activation_queries.helped_by(by, place.path, [*person_ids], now) == {*person_ids},
        rules.NOT_THEIR_ACCOUNT,
    )


def put_in_force(by: Actor, place_id: int, drawn: dict[int, str], now: datetime) -> None:
    """Replace earlier codes with these plaintext ones, with no permission check (setup and CLI)."""
    store_codes(
        by, place_id, {person_id: activation_queries.mac(code) for person_id, code in drawn.items()}, now
    )


def store_codes(
    by: Actor,
    place_id: int,
    macs: Mapping[int, bytes],
    now: datetime,
    *,
    channels: Mapping[int, str] | None = None,
    life: timedelta = activation_rules.LIFE,
) -> list[Activation]:
    """Replace earlier codes with these keyed hashes and audit it; `channels` is for unprinted ones."""
    revocation.end_codes(list(macs), now)
    activations = [
        Activation(
            person_id=person_id,
            place_id=place_id,
            mac=mac,
            issued_by=by.person_id,
            issued_at=now,
            expires_at=now
            + (min(life, activation_rules.SMS_LIFE) if (channels or {}).get(person_id) == "sms" else life),
            channel=(channels or {}).get(person_id, ""),
        )
        for person_id, mac in macs.items()
    ]
    db.session.add_all(activations)
    for act, sent in (("people.send_code", True), ("people.print_slip", False)):
        audit_targets = [
            (None, activation.person_id) for activation in activations if bool(activation.channel) == sent
        ]
        audit_trail.write_each(by, act, audit_targets, now, place=place_id)
    db.session.flush()
    return activations


def activate(
    by: Actor, slip_id: int, login: str, password_hash: str, now: datetime, *, origin: str = ""
) -> Account:
    """Redeem an activation code: set the password, and the login of a new account. Raises `Refused` if the code is
    not valid.

    Whoever printed the slip could have used it, so payments are blocked for some days, as after a reset. `origin`
    is a keyed hash of the client's IP address, which lets auditors spot many codes used from one address.
    Only a printed slip, which is handed over in person, removes two-step verification.
    """
    permit(by, "people.activate", 0, "")
    slip = db.session.get_one(Activation, slip_id)
    activation_rules.require_in_force(slip, now)
    require(not slip.is_stale_sms(now), activation_rules.EXPIRED)
    account = db.session.get(Account, slip.person_id)
    require(account is None or account.closed_at is None, rules.NO_ACCOUNT)
    slip.used_at = now
    if account is not None and account.password_hash:
        place = db.session.get_one(Place, slip.place_id)
        actions.force_password_reset(by, place, account, password_hash, now, keep_two_step=bool(slip.channel))
        if origin:
            audit_trail.write_audit_entry(
                by, "people.renew_password", None, now, on_behalf_of=slip.person_id, origin=origin
            )
        url = url_for("people.account")
        message = mark_disputable(build_message(RENEWED, alert=True), "account", place.id, slip.issued_by)
        people_hookspecs.notify_people.emit([slip.person_id], message, url, now, at_once=True)
        people_hookspecs.account_activated.emit(slip.person_id, now)
        return account
    facts = {"origin": origin} if origin else {}
    is_from_operator = slip.issued_by is None and not slip.channel
    act = "people.enrol_again" if is_from_operator and awaits_enrolment(slip.person_id) else "people.activate"
    audit_trail.write_audit_entry(
        by, act, None, now, on_behalf_of=slip.person_id, place=slip.place_id, **facts
    )
    account = set_credentials(slip.person_id, login, password_hash, now, keep_two_step=bool(slip.channel))
    people_hookspecs.account_activated.emit(slip.person_id, now)
    return account


def require_enrolment(by: Actor, account: Account, place_id: int, now: datetime) -> None:
    """End a password after a restore. The operator's slip that replaces it starts no waiting period.

    Two-step verification stays until then, so that a code sent by message is not enough.
    """
    account.password_hash = ""
    revocation.end_codes([account.person_id], now)
    revocation.end_wechat_link(account.person_id)
    audit_trail.write_audit_entry(
        by, "people.end_password", None, now, on_behalf_of=account.person_id, place=place_id
    )


def set_credentials(
    person_id: int, login: str, password_hash: str, now: datetime, *, keep_two_step: bool = False
) -> Account:
    """Set the password, creating the account if needed, for a person whose identity was verified."""
    revocation.end_codes([person_id], now)
    account = db.session.get(Account, person_id)
    if account is None:
        account = Account(person_id=person_id, login=_choose_login(login, None), password_hash=password_hash)
        db.session.add(account)
        return account
    if not account.password_hash:
        account.login = _choose_login(login, account)
        if not keep_two_step:
            forget_two_step(person_id)  # accounts closed by earlier releases may still have it
    account.password_hash = password_hash
    account.epoch += 1
    revocation.end_wechat_link(person_id)
    return account


def _choose_login(requested: str, account: Account | None) -> str:
    """A blank login means the existing one, or else a random number."""
    if not requested.strip():
        return account.login if account else generate_numeric_login()
    name = activation_rules.require_login(requested)
    require((account and account.login == name) or not queries.login_taken(name), rules.LOGIN_TAKEN)
    return name


def generate_numeric_login() -> str:
    while True:
        number = str(secrets.randbelow(900_000) + 100_000)
        if not queries.login_taken(number):
            return number
