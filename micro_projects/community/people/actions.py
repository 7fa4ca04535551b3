"""Write operations for people, accounts, passwords and roles."""

from __future__ import annotations

import secrets
from base64 import b64encode
from collections.abc import Collection, Iterable
from datetime import date, datetime

from argon2 import PasswordHasher
from argon2.exceptions import InvalidHashError, VerifyMismatchError
from sqlalchemy import delete, select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import (
    hookspecs,
    office_queries,
    queries,
    role_conflict_queries,
    rules,
    term_queries,
)
from micro_projects.community.people.activation import revocation
from micro_projects.community.people.activation.queries import helped_by
from micro_projects.community.people.deaths.queries import load_deceased
from micro_projects.community.people.deaths.rules import DECEASED
from micro_projects.community.people.leave import rules as leave_rules
from micro_projects.community.people.models import (
    Account,
    Person,
    PersonKey,
    PersonSecret,
    RoleHolding,
    RollEntry,
    SignInAttempt,
)
from micro_projects.community.people.own_records import mark_disputable, notify_of_ending
from micro_projects.community.people.role_conflicts import SUPERVISES_ITSELF
from micro_projects.community.people.roll.blind_index_rules import part_of
from micro_projects.community.people.sign_in.two_step_actions import forget as forget_two_step
from micro_projects.community.people.vault import MASTER_VERSION
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refused, require
from micro_projects.kernel.text import is_masked, public_name
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

_ROLE_ENDED = N_("%(name)s已登记您自%(day)s起不再担任%(role)s。")
_RESET = N_("%(name)s重设了您的密码，原有的登录均已失效。如非您本人要求，请向居务监督委员会反映。")


def _generate_random_base64(length: int) -> str:
    return b64encode(secrets.token_bytes(length)).decode().rstrip("=")


# Argon2id with OWASP's minimum parameters, so that sign-in stays fast on a small server.
_HASHER = PasswordHasher(time_cost=2, memory_cost=19 * 1024, parallelism=1)
_DUMMY_HASH = (  # a dummy hash, so that an unknown account takes as long to check as a real one
    f"$argon2id$v=19$m={_HASHER.memory_cost},t={_HASHER.time_cost},p={_HASHER.parallelism}"
    f"${_generate_random_base64(_HASHER.salt_len)}${_generate_random_base64(_HASHER.hash_len)}"
)


def hash_password(password: str) -> str:
    """Return an Argon2id hash. It takes tens of milliseconds, so call it outside the write transaction."""
    return _HASHER.hash(password)


def hash_if_strong(password: str) -> str:
    """Hash a user-chosen password. Raises `Refused` if it is too weak."""
    require(rules.is_strong_password(password), rules.WEAK_PASSWORD)
    return hash_password(password)


def password_fits(account: Account | None, password: str) -> bool:
    """Return whether the password is the account's. It takes equally long if there is no account or no password."""
    stored_hash = account.password_hash if account else ""
    try:
        _HASHER.verify(stored_hash or _DUMMY_HASH, password)
    except VerifyMismatchError, InvalidHashError:
        return False
    return bool(stored_hash)


def note_attempt(login: str, address: str, now: datetime) -> None:
    record_attempts(attempt_keys(login, address), now)


def record_attempts(keys: Iterable[bytes], now: datetime) -> None:
    """Record a rate-limited attempt under each key, and delete some expired records."""
    expired = select(SignInAttempt.id).where(SignInAttempt.at < now - rules.WINDOW).order_by(SignInAttempt.at)
    db.session.execute(
        delete(SignInAttempt).where(SignInAttempt.id.in_(expired.limit(rules.FORGOTTEN))),
        execution_options={"synchronize_session": False},
    )
    db.session.add_all(SignInAttempt(key=key, at=now) for key in keys)


def attempt_keys(login: str, address: str) -> list[bytes]:
    """Return a sign-in's rate-limit keys.

    The rate-limit keys combine login and IP address, so that nobody can lock others out.
    """
    return [queries.vault().index("attempt", f"{rules.typed_login(login)}|{address}")]


def record_sign_in(by: Actor, now: datetime) -> None:
    audit_trail.write_audit_entry(by, "people.sign_in", None, now)


def change_password(by: Actor, account: Account, new_hash: str, now: datetime) -> None:
    """Set the actor's new password hash, invalidating existing sessions and unused activation codes."""
    permit(by, "people.change_password", 0, "")
    account.password_hash = new_hash
    account.epoch += 1
    revocation.end_codes([account.person_id], now)
    revocation.end_wechat_link(account.person_id)
    audit_trail.write_audit_entry(by, "people.change_password", None, now)


def add_person(by: Actor, name: str, now: datetime, *, in_full: bool = False, **fields: str) -> Person:
    """Encrypt the name and `fields` (phone, address, national_id); mask the name unless `in_full`."""
    person = Person(
        token=secrets.token_urlsafe(12), public_name=name if in_full else public_name(name), created_at=now
    )
    db.session.add(person)
    db.session.flush()
    vault = queries.vault()
    key = PersonKey(person_id=person.id, master_version=MASTER_VERSION, wrapped=vault.new_key())
    db.session.add(key)
    assert key.wrapped is not None
    for kind, value in {"name": name, **fields}.items():
        if value:
            db.session.add(
                PersonSecret(
                    person_id=person.id,
                    kind=kind,
                    # a full ID number is stored only as a blind index
                    ciphertext=vault.seal(
                        key.wrapped, kind, part_of(value) if kind == "national_id" else value
                    ),
                    blind_index=None if kind == "name" else vault.index(kind, value),
                )
            )
    audit_trail.write_audit_entry(by, "people.add_person", None, now, person=person.id)
    return person


def keep_secret(person_id: int, kind: str, value: str) -> None:
    """Replace one encrypted personal field and its blind index."""
    db.session.execute(
        delete(PersonSecret).where(PersonSecret.person_id == person_id, PersonSecret.kind == kind)
    )
    key = db.session.get_one(PersonKey, person_id)
    assert key.wrapped is not None
    vault = queries.vault()
    sealed = vault.seal(key.wrapped, kind, value)
    db.session.add(
        PersonSecret(person_id=person_id, kind=kind, ciphertext=sealed, blind_index=vault.index(kind, value))
    )
    db.session.flush()


def keep_address(person_id: int, kind: str, value: str, now: datetime) -> None:
    """Set a contact address.

    An empty `value` deletes it. Codes sent to the old one are cancelled; the caller audits.
    """
    if value == (queries.secret(person_id, kind) or ""):
        return
    revocation.end_sent([person_id], [kind], now)
    if value:
        keep_secret(person_id, kind, value)
    else:
        db.session.execute(
            delete(PersonSecret).where(PersonSecret.person_id == person_id, PersonSecret.kind == kind)
        )


def unmask_name(person_id: int) -> str:
    """Unmask the public name of a person taking a public role, and return it. The caller writes the audit entry."""
    person = db.session.get_one(Person, person_id)
    if is_masked(person.public_name) and (name := queries.secret(person_id, "name")):
        person.public_name = name
        db.session.flush()
    return person.public_name


def add_account(
    by: Actor, place: Place, person: Person, login: str, password_hash: str, now: datetime
) -> Account:
    """Create an account for a person, as an administrator of the area. Raises `Refused` if the login is taken."""
    permit(by, "people.add_account", place.id, place.path)
    require(not queries.login_taken(login), rules.LOGIN_TAKEN)
    return make_account(by, place.id, person, login, password_hash, now)


def make_account(
    by: Actor, place_id: int, person: Person, login: str, password_hash: str, now: datetime
) -> Account:
    """Create an account on a person's behalf without a permission check; for `add_account` and the CLI."""
    account = Account(person_id=person.id, login=rules.typed_login(login), password_hash=password_hash)
    db.session.add(account)
    if password_hash:
        revocation.end_codes([person.id], now)
    audit_trail.write_audit_entry(by, "people.add_account", None, now, on_behalf_of=person.id, place=place_id)
    return account


def open_account(
    by: Actor, place: Place, name: str, login: str, password_hash: str, now: datetime, *, in_full: bool
) -> Account:
    """Create a new person and their account, as an administrator. `in_full` publishes the unmasked name."""
    permit(by, "people.add_account", place.id, place.path)
    person = add_person(by, name, now, in_full=in_full)
    return add_account(by, place, person, login, password_hash, now)


def reset_password(by: Actor, place: Place, account: Account, new_hash: str, now: datetime) -> None:
    """Reset a password at the counter, ending the person's sessions and two-step verification."""
    permit(by, "people.reset_password", place.id, place.path)
    require(helped_by(by, place.path, [account.person_id], now), rules.NOT_THEIR_ACCOUNT)
    force_password_reset(by, place, account, new_hash, now)
    message = mark_disputable(
        build_message(_RESET, name=by.name, alert=True), "account", place.id, by.person_id
    )
    hookspecs.notify_people.emit([account.person_id], message, "/account", now, at_once=True)


def force_password_reset(
    by: Actor, place: Place, account: Account, new_hash: str, now: datetime, *, keep_two_step: bool = False
) -> None:
    """Reset someone's password without a permission check, ending their sessions, codes and two-step verification."""
    account.password_hash = new_hash
    account.epoch += 1
    revocation.end_codes([account.person_id], now)
    revocation.end_wechat_link(account.person_id)
    if not keep_two_step:
        forget_two_step(account.person_id)  # this is also the recovery path for a lost phone
    audit_trail.write_audit_entry(
        by, "people.reset_password", None, now, on_behalf_of=account.person_id, place=place.id
    )
    hookspecs.password_reset.emit(account.person_id, place, now)


def require_independent_signer(by: Actor, now: datetime) -> None:
    """Raise `Refused` if the actor is an administrator, or others recently set their password."""
    barred = office_queries.load_barred_signers(now, by.id)
    if by.id in barred:
        require(barred[by.id], rules.GIVES_ACCOUNTS)
        raise Refused(rules.NOT_YET_THEIRS, until=barred[by.id])


def require_own_password(by: Actor, now: datetime) -> None:
    """Raise `Refused` if somebody else recently reset the actor's password. A first activation is no reset."""
    until = office_queries.load_reset_waits([by.id], now).get(by.id)
    require(until is None, rules.JUST_RESET, until=until)


def give_role(
    by: Actor, place: Place, person_id: int, role: str, from_on: date, until_on: date | None, now: datetime
) -> RoleHolding:
    """Grant a role in an area for a term, at once. Pages use `appointments`, which asks a second person."""
    require_grantable(by, place, person_id, role, from_on, until_on)
    if role not in rules.UNNAMED:
        unmask_name(person_id)
    return add_role_holding(by, place.id, person_id, role, from_on, until_on, now)


def require_grantable(
    by: Actor, place: Place, person_id: int, role: str, from_on: date, until_on: date | None
) -> None:
    """Raise `Refused` for an invalid role or term, if the person cannot take it, or if `by` may not grant it."""
    permit(by, "people.give_role", place.id, place.path)
    require(person_id != by.id or by.holds_own(frozenset({"admin"}), place.path), leave_rules.NOT_ONESELF)
    require(role in rules.ROLES, rules.UNKNOWN_ROLE)
    require(role not in rules.BY_SEATS, rules.THROUGH_SEATS)
    require(term_queries.open_holding(person_id, role, place.id, from_on) is None, rules.HOLDS_ALREADY)
    require(until_on is None or until_on >= from_on, rules.WRONG_TERM)
    require_living([person_id])
    barring = role_conflict_queries.list_barring_terms(person_id, role, place.path, from_on, until_on)
    require(not barring, SUPERVISES_ITSELF)


def require_living(person_ids: Collection[int]) -> None:
    """Raise `Refused` if the death of one of these people has been confirmed."""
    if deceased := load_deceased(person_ids):
        raise Refused(DECEASED, name=deceased[min(deceased)])


def add_role_holding(
    by: Actor,
    place_id: int,
    person_id: int,
    role: str,
    from_on: date,
    until_on: date | None,
    now: datetime,
    *,
    acting: bool = False,
    confirmed_by: int | None = None,
) -> RoleHolding:
    """Grant a role without checks; for `give_role` and packages that appoint supervisors or contractors."""
    holding = RoleHolding(
        person_id=person_id,
        role=role,
        place_id=place_id,
        from_on=from_on,
        until_on=until_on,
        acting=acting,
        confirmed_by=confirmed_by,
    )
    if by.person_id and role not in rules.MONEY_ROLES and confirmed_by is None:
        holding.granted_alone_at = now
    db.session.add(holding)
    revocation.after_new_role(person_id, now)
    audit_trail.write_audit_entry(
        by, "people.give_role", None, now, person=person_id, role=role, place=place_id
    )
    hookspecs.role_granted.emit(holding, now)
    return holding


def end_role(by: Actor, place: Place, holding: RoleHolding, on: date, now: datetime) -> None:
    """End a role from the date `on`. A council seat and the district's last administrator cannot be ended this way."""
    permit(by, "people.end_role", place.id, place.path)
    require(holding.place_id == place.id, rules.NO_HOLDING)
    require(holding.role not in rules.BY_SEATS, rules.THROUGH_SEATS)
    require(on >= holding.from_on, rules.WRONG_TERM)
    require(on >= now.astimezone(ZONE).date(), rules.ENDED_IN_PAST)
    require(holding.until_on is None or on <= holding.until_on, rules.ENDED_ALREADY)
    if holding.role == "admin" and not holding.acting and place.parent_id is None:
        before = min(holding.until_on or date.max, on + rules.SUCCEEDED)
        uncovered_day = office_queries.first_day_alone(holding, on, before)
        require(uncovered_day is None, rules.LAST_ADMINISTRATOR, day=uncovered_day)
    end_role_holding(by, holding, on, now)
    role = build_message(rules.ROLES[holding.role])
    message = build_message(_ROLE_ENDED, name=by.name, day={"day": on.isoformat()}, role=role, alert=True)
    notify_of_ending(by, holding.person_id, message, "role", place.id, now)


def end_role_holding(by: Actor, holding: RoleHolding, on: date, now: datetime) -> None:
    """End a term without checks; for `end_role` and re-elections."""
    holding.until_on = on
    audit_trail.write_audit_entry(
        by, "people.end_role", None, now, person=holding.person_id, role=holding.role, place=holding.place_id
    )
    hookspecs.role_ended.emit(holding, now)


def enrol(
    place_id: int,
    grid_id: int | None,
    person_id: int,
    household: str,
    now: datetime,
    *,
    age_band: str | None = None,
    sex: str | None = None,
) -> RollEntry:
    """Add one roll entry without checks and return it. File imports use the `roll` package instead."""
    entry = RollEntry(
        code=secrets.token_urlsafe(9),
        place_id=place_id,
        grid_id=grid_id,
        person_id=person_id,
        household=household,
        age_band=age_band,
        sex=sex,
        added_at=now,
    )
    db.session.add(entry)
    db.session.flush()
    return entry
