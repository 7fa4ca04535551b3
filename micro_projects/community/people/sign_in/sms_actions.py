"""Send and check six-digit SMS codes. A known and an unknown number get the same answers until a code is right."""

from __future__ import annotations

import secrets
from collections.abc import Sequence
from datetime import datetime
from hmac import compare_digest

from flask import current_app
from sqlalchemy import delete, select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import actions, queries
from micro_projects.community.people import hookspecs as people_hookspecs
from micro_projects.community.people.activation import queries as activation_queries
from micro_projects.community.people.activation.models import Activation
from micro_projects.community.people.models import Account
from micro_projects.community.people.requests.queries import find_recent_phone_change, has_id_number
from micro_projects.community.people.rules import FORGOTTEN, WINDOW, compute_wait_minutes
from micro_projects.community.people.sign_in import sms_rules
from micro_projects.community.people.sign_in.phone_queries import list_people_by_phone
from micro_projects.community.people.sign_in.sms_models import SmsCode
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import Refusal, require
from micro_projects.tables.cell_types import compact
from micro_projects.web.access import permit


def send_code(by: Actor, phone: str, address: str, now: datetime, person_id: int | None = None) -> None:
    """Send a code to `phone` if it gives access to an account. Raises `Refused` (429) over a limit.

    `address` is the client's IP address; `person_id` is given if registration has already identified the person.
    """
    permit(by, "people.sign_in", 0, "")
    people = [person_id] if person_id else list_people_by_phone(phone)
    recipient = next(
        (candidate_id for candidate_id in people if _find_access(candidate_id, now) is not None), None
    )
    earlier = _list_codes(phone)
    just_sent = (
        earlier and now - earlier[0].at < sms_rules.PAUSE and earlier[0].attempts < sms_rules.MAX_ATTEMPTS
    )
    if just_sent and (earlier[0].mac or not recipient):  # a double click
        return
    # A newcomer who tried to sign in a moment before registering was sent nothing, and need not wait.
    _count_request([earlier_code.at for earlier_code in earlier[1 if just_sent else 0 :]], address, now)
    code = f"{secrets.randbelow(1_000_000):06d}"
    expired = select(SmsCode.id).where(SmsCode.at < now - sms_rules.DAY).limit(FORGOTTEN)
    db.session.execute(delete(SmsCode).where(SmsCode.id.in_(expired)))
    db.session.add(
        SmsCode(
            phone_index=_hash_phone_code(phone),
            mac=_hash_phone_code(phone, code) if recipient else None,
            at=now,
            attempts=0,
        )
    )
    if recipient:
        people_hookspecs.send_sign_in_code(recipient, phone, code, now + sms_rules.LIFE, now)


def redeem_code(
    by: Actor, phone: str, code: str, identity: str, now: datetime, person_id: int | None = None
) -> Account | Activation | Refusal:
    """Use up a code and return the account to sign in to, or the activation that lets its owner set a password.

    An error is returned, not raised, so that the failed attempt is committed. `identity` is needed only if several
    people share the number.
    """
    permit(by, "people.sign_in", 0, "")
    newest = next(iter(_list_codes(phone)), None)
    if newest is None or now >= newest.at + sms_rules.LIFE or newest.attempts >= sms_rules.MAX_ATTEMPTS:
        return sms_rules.EXPIRED
    if not compare_digest(newest.mac or b"", _hash_phone_code(phone, code)):
        newest.attempts += 1
        return sms_rules.WRONG if newest.attempts < sms_rules.MAX_ATTEMPTS else sms_rules.EXPIRED
    people = list_people_by_phone(phone, person_id)
    if len(people) > 1:
        if not identity:
            return sms_rules.SHARED
        people = [candidate_id for candidate_id in people if _is_identified(candidate_id, identity)]
    access = _find_access(people[0], now) if len(people) == 1 else None
    if access is None:
        newest.attempts += 1
        return sms_rules.NOT_ELIGIBLE
    newest.mac = None
    newest.attempts = sms_rules.MAX_ATTEMPTS
    audit_trail.write_audit_entry(by, "people.redeem_sms_code", None, now, on_behalf_of=access.person_id)
    return access


def _find_access(person_id: int, now: datetime) -> Account | Activation | None:
    """Return what holding the person's phone gives access to.

    A phone alone never opens a role holder's account, nor does a newly changed number.
    """
    account = db.session.get(Account, person_id)
    if account is not None and account.closed_at:
        return None
    # Templates cannot carry an activation code, so proof of the phone that it was meant for stands in for it.
    activation = (
        activation_queries.last_code(person_id) if current_app.extensions["settings"].sms_provider else None
    )
    if (
        activation
        and activation.channel == "sms"
        and not (activation.used_at or activation.ended_at)
        and now < activation.expires_at
        and not activation.is_stale_sms(now)
    ):
        return activation
    if account is None or not account.password_hash or find_recent_phone_change(person_id, now):
        return None
    ties = activation_queries.ties([person_id], now)[person_id]
    return account if (ties.roll and not ties.roles) or queries.has_two_step(person_id) else None


def _is_identified(person_id: int, identity: str) -> bool:
    """Return whether `identity` is the person's ID number or, if they have none on record, their name."""
    if has_id_number(person_id):
        return queries.person_with("national_id", compact(identity)) == person_id
    return compact(queries.secret(person_id, "name") or "") == compact(identity)


def _count_request(sent_times: Sequence[datetime], address: str, now: datetime) -> None:
    """Record a request. Raises `Refused` (429) over the limits of the number, the IP address or the site."""
    limits = {f"sms|{address}": sms_rules.PER_ADDRESS, "sms": sms_rules.IN_TOTAL}
    keys = {queries.vault().index("attempt", key): limit for key, limit in limits.items()}
    minutes = max(
        sms_rules.compute_send_wait(sent_times, now),
        *(
            compute_wait_minutes(queries.attempts([key], now - WINDOW), now, limit)
            for key, limit in keys.items()
        ),
    )
    require(minutes == 0, sms_rules.TOO_MANY, minutes=minutes)
    actions.record_attempts(keys, now)


def _list_codes(phone: str) -> Sequence[SmsCode]:
    query = select(SmsCode).where(SmsCode.phone_index == _hash_phone_code(phone)).order_by(SmsCode.id.desc())
    return db.session.scalars(query).all()


def _hash_phone_code(phone: str, code: str = "") -> bytes:
    """Return the keyed hash of a number, in any spelling, and of its code."""
    return queries.vault().index("sms-code", f"{''.join(filter(str.isdigit, phone))}|{code}")
