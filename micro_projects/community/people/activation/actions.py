"""Codes printed or sent, and used: somebody gets into their account and chooses the password."""

from __future__ import annotations

import secrets
from collections.abc import Collection, Mapping
from datetime import datetime, timedelta

from flask import url_for

from micro_projects.community.journal import actions as journal
from micro_projects.community.people import actions, queries, rules
from micro_projects.community.people import hookspecs as people_hooks
from micro_projects.community.people.activation import ending
from micro_projects.community.people.activation import queries as codes
from micro_projects.community.people.activation import rules as code_rules
from micro_projects.community.people.activation.models import Activation
from micro_projects.community.people.activation.notifications import RENEWED
from micro_projects.community.people.models import Account
from micro_projects.community.people.sign_in.two_step_actions import forget as forget_two_step
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel import base32
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

HOLDER = Actor(None, "持开通单的人")  # zh only


def draw(person_ids: Collection[int]) -> dict[int, str]:
    """A fresh plain code for each person, to be printed; it serves once `issue` or `put_in_force` has taken it."""
    return {person_id: base32.generate_code(code_rules.LENGTH) for person_id in dict.fromkeys(person_ids)}


def issue(by: Actor, place: Place, drawn: dict[int, str], now: datetime) -> None:
    """Put codes in force that were printed: for whom a worker or an administrator may help."""
    require_help(by, place, drawn, now)
    put_in_force(by, place.id, drawn, now)


def require_help(by: Actor, place: Place, person_ids: Collection[int], now: datetime) -> None:
    """Refuse who may not let all of these people into their accounts."""
    permit(by, "people.print_slips", place.id, place.path)
    require(codes.helped_by(by, place.path, [*person_ids], now) == {*person_ids}, rules.NOT_THEIR_ACCOUNT)


def put_in_force(by: Actor, place_id: int, drawn: dict[int, str], now: datetime) -> None:
    """What `issue` does; founding and whoever operates the machine do it too. An earlier slip ends."""
    let_serve(by, place_id, {person_id: codes.mac(code) for person_id, code in drawn.items()}, now)


def let_serve(
    by: Actor,
    place_id: int,
    macs: Mapping[int, bytes],
    now: datetime,
    *,
    channels: Mapping[int, str] | None = None,
    life: timedelta = code_rules.LIFE,
) -> list[Activation]:
    """The same for codes of which only the hash is known; `channels` says by what each leaves, if not on paper."""
    ending.end_codes(list(macs), now)
    made = [
        Activation(
            person_id=person_id,
            place_id=place_id,
            mac=mac,
            issued_by=by.person_id,
            issued_at=now,
            expires_at=now + life,
            channel=(channels or {}).get(person_id, ""),
        )
        for person_id, mac in macs.items()
    ]
    db.session.add_all(made)
    for act, sent in (("people.send_code", True), ("people.print_slip", False)):
        whose = [(None, one.person_id) for one in made if bool(one.channel) == sent]
        journal.write_each(by, act, whose, now, place=place_id)
    db.session.flush()
    return made


def activate(
    by: Actor, slip_id: int, login: str, password_hash: str, now: datetime, *, origin: str = ""
) -> Account:
    """The holder of a slip chooses the password, and the account's name where there is none yet.

    Who printed the slip could have kept it: as after a password set by others, payments wait for some days.
    `origin` is a keyed hash of the client's IP address, so that auditors see many codes used from one place.
    """
    permit(by, "people.activate", 0, "")
    slip = db.session.get_one(Activation, slip_id)
    code_rules.require_in_force(slip, now)
    account = db.session.get(Account, slip.person_id)
    require(account is None or account.closed_at is None, rules.NO_ACCOUNT)
    slip.used_at = now
    if account is not None and account.password_hash:
        place = db.session.get_one(Place, slip.place_id)
        actions.set_anew(by, place, account, password_hash, now)
        if origin:
            journal.write_audit_entry(
                by, "people.renew_password", None, now, on_behalf_of=slip.person_id, origin=origin
            )
        url = url_for("people.account")
        people_hooks.notify_people.emit([slip.person_id], build_message(RENEWED), url, now, at_once=True)
        return account
    facts = {"origin": origin} if origin else {}
    journal.write_audit_entry(
        by, "people.activate", None, now, on_behalf_of=slip.person_id, place=slip.place_id, **facts
    )
    return choose(slip.person_id, login, password_hash, now)


def choose(person_id: int, login: str, password_hash: str, now: datetime) -> Account:
    """The password of somebody whose identity is shown, and the account's name where there is none yet."""
    ending.end_codes([person_id], now)
    account = db.session.get(Account, person_id)
    if account is None:
        account = Account(person_id=person_id, login=_login(login, None), password_hash=password_hash)
        db.session.add(account)
        return account
    if not account.password_hash:
        account.login = _login(login, account)
        forget_two_step(person_id)  # an account that an earlier release closed has it still
    account.password_hash = password_hash
    account.epoch += 1
    return account


def _login(wished: str, account: Account | None) -> str:
    """The name somebody wished for, when it is free; a number to write down when they wished for none."""
    if not wished.strip():
        return account.login if account else _free_number()
    name = code_rules.require_login(wished)
    require((account and account.login == name) or not queries.login_taken(name), rules.LOGIN_TAKEN)
    return name


def _free_number() -> str:
    while True:
        number = str(secrets.randbelow(900_000) + 100_000)
        if not queries.login_taken(number):
            return number
