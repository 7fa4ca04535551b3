"""What a restore keeps of accounts, sign-ins, codes, roles, the roll and erasures."""

from __future__ import annotations

from datetime import date, datetime
from typing import Any

from sqlalchemy import ColumnElement, case, delete, select
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.actions import write_audit_entry
from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.people import actions, hookspecs, queries
from micro_projects.community.people.activation.actions import generate_numeric_login
from micro_projects.community.people.activation.models import Activation
from micro_projects.community.people.data_retention.actions import forget_person
from micro_projects.community.people.invitations.models import ResidentInvitation
from micro_projects.community.people.models import (
    Account,
    Person,
    PersonKey,
    PersonSecret,
    RoleHolding,
    RollEntry,
)
from micro_projects.community.people.protection_record import Protection, State, copy_state, protect
from micro_projects.community.people.requests.join_models import JoinApplication
from micro_projects.community.people.roll import blind_index
from micro_projects.community.people.roll.models import PendingRemoval
from micro_projects.community.people.roll.resident_rules import MERGED
from micro_projects.community.people.rules import SET_BY_OTHERS, VOTE_JOINED
from micro_projects.community.people.sign_in.token_models import SignInToken
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR

_CLOSURES = ("people.close_account", "people.close_account_for")
# Waiting periods, and what a new role ends, are computed from these audit entries.
_OWN_ACTS = ("people.set_password", "people.change_password", "people.change_phone", "delivery.choose")


def select_token(person_id: Any) -> ColumnElement[str]:
    """Select a second person's token, to be kept in place of their id."""
    person = aliased(Person)
    return select(person.token).where(person.id == person_id).correlate_except(person).scalar_subquery()


def find_person_id(token: str | None) -> int | None:
    return db.session.scalar(select(Person.id).filter_by(token=token))


def _keep_account(row: Account | None, state: State, now: datetime) -> None:
    if (row is None or row.login != state["login"]) and queries.login_taken(state["login"]):
        state["login"] = row.login if row else generate_numeric_login()
    copy_state(row or Account(), state, now)


def _keep_key(row: PersonKey | None, state: State, now: datetime) -> None:
    if row is not None and row.wrapped is not None and state["wrapped"] is None:
        forget_person(CLOCK_ACTOR, row.person_id, now)
    copy_state(row, state, now)


def _keep_secret(row: PersonSecret | None, state: State, now: datetime) -> None:
    copy_state(row or PersonSecret(), state, now)
    if entry := queries.entry_of(state["person_id"]):
        entry.has_clues = None  # the scheduler indexes it again


def _keep_sign_in(row: SignInToken | None, state: State, now: datetime) -> None:
    copy_state(row or SignInToken(), state, now)


def _keep_code_spent(row: Activation | ResidentInvitation | None, state: State, now: datetime) -> None:
    if row is not None and not any(getattr(row, name) for name in state if name.endswith("_at")):
        copy_state(row, state, now)


def _keep_role_ended(row: RoleHolding | None, state: State, now: datetime) -> None:
    if row is not None and (state["until_on"] or date.max) < (row.until_on or date.max):
        actions.end_role_holding(CLOCK_ACTOR, row, max(state["until_on"], row.from_on), now)


def _keep_audit_entry(row: AuditEntry | None, state: State, now: datetime) -> None:
    if row is None:
        state["person_id"] = find_person_id(state.pop("actor"))
        copy_state(AuditEntry(), state, now)
        if state["act"] in _CLOSURES:
            hookspecs.personal_data_erased.emit(state.get("on_behalf_of") or state["person_id"])


def _keep_roll_entry(row: RollEntry | None, state: State, now: datetime) -> None:
    """Repeat a removal or move, with its wait for a second person. An addition is published, so staff repeat it."""
    if row is None:
        return
    if row.removed_at and not state["removed_at"] and not db.session.get(PendingRemoval, (row.id, False)):
        return
    facts = {"entry": row.id, "place": row.place_id}
    if row.removed_at != state["removed_at"]:
        row.removed_at, row.removed_reason = state["removed_at"], state["removed_reason"]
        act = "people.remove_from_roll" if row.removed_at else "people.restore_entry"
        write_audit_entry(CLOCK_ACTOR, act, None, row.removed_at or now, **facts)
    if row.household != state["household"]:
        row.household = state["household"]
        write_audit_entry(CLOCK_ACTOR, "people.mend_resident", None, now, what=["household"], **facts)
    row.grid_id = db.session.scalar(select(Place.id).filter_by(code=state["grid"])) or row.grid_id
    row.has_clues = None
    blind_index.forget([row.id])
    db.session.execute(delete(PendingRemoval).filter_by(entry_id=row.id))
    for kind, is_move in _PENDING.items():
        if (flat := state[f"{kind}_flat"]) is not None:
            by_id = find_person_id(state[f"{kind}_by"])
            db.session.add(PendingRemoval(entry_id=row.id, is_move=is_move, household=flat, by_id=by_id))


_PENDING = {"removal": False, "move": True}
_ROLL_COLUMNS = (
    RollEntry.household,
    RollEntry.removed_at,
    # A merged duplicate's reason would tell whether it had voted.
    case({VOTE_JOINED: MERGED}, value=RollEntry.removed_reason, else_=RollEntry.removed_reason).label(
        "removed_reason"
    ),
    select(Place.code).where(Place.id == RollEntry.grid_id).label("grid"),
    *(
        select(value)
        .select_from(PendingRemoval)
        .where(PendingRemoval.entry_id == RollEntry.id, PendingRemoval.is_move == is_move)
        .label(f"{kind}_{name}")
        for kind, is_move in _PENDING.items()
        for name, value in (("flat", PendingRemoval.household), ("by", select_token(PendingRemoval.by_id)))
    ),
)
_AUDITED = (select_token(AuditEntry.person_id).label("actor"), AuditEntry.place_id, AuditEntry.facts)

protect(
    Protection(
        "account",
        [Account.person_id],
        [Account.login, Account.password_hash, Account.epoch, Account.closed_at, Account.phone_corrected_at],
        _keep_account,
        is_new_kept=lambda row: True,
    ),
    Protection("data key", [PersonKey.person_id], [PersonKey.wrapped, PersonKey.destroyed_at], _keep_key),
    Protection(
        "personal field",
        [PersonSecret.person_id, PersonSecret.kind],
        [PersonSecret.ciphertext, PersonSecret.blind_index],
        _keep_secret,
        is_new_kept=lambda row: True,
    ),
    Protection(
        "sign-in",
        [SignInToken.person_id, SignInToken.token_hash],
        [SignInToken.epoch, SignInToken.phone],
        _keep_sign_in,
    ),
    Protection(
        "application", [JoinApplication.person_id, JoinApplication.id], [JoinApplication.signed_in_at]
    ),
    Protection("roll entry", [RollEntry.person_id, RollEntry.code], _ROLL_COLUMNS, _keep_roll_entry),
    Protection(
        "activation code",
        [Activation.person_id, Activation.mac],
        [Activation.used_at, Activation.ended_at],
        _keep_code_spent,
    ),
    Protection(
        "invitation",
        [ResidentInvitation.issued_by, ResidentInvitation.mac],
        [ResidentInvitation.used_at, ResidentInvitation.revoked_at],
        _keep_code_spent,
    ),
    Protection(
        "role",
        [RoleHolding.person_id, RoleHolding.id, RoleHolding.role, RoleHolding.place_id],
        [RoleHolding.until_on],
        _keep_role_ended,
    ),
    Protection(
        "action on an account",
        [AuditEntry.on_behalf_of, AuditEntry.act, AuditEntry.at],
        _AUDITED,
        _keep_audit_entry,
        is_new_kept=lambda row: row.act in (*SET_BY_OTHERS, *_CLOSURES, "people.enrol_again"),
    ),
    Protection(
        "own action",
        [AuditEntry.person_id, AuditEntry.act, AuditEntry.at],
        _AUDITED,
        _keep_audit_entry,
        is_new_kept=lambda row: row.on_behalf_of is None and row.act in (*_OWN_ACTS, *_CLOSURES),
    ),
)
