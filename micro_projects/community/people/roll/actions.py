"""Remove residents from the roll, and create their accounts at the service counter."""

from __future__ import annotations

from collections.abc import Collection
from datetime import datetime

from sqlalchemy import update

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.people import hookspecs, queries, rules, second_person
from micro_projects.community.people.activation import revocation
from micro_projects.community.people.activation.queries import helped_by
from micro_projects.community.people.data_retention.actions import close_account_unchecked
from micro_projects.community.people.deaths.actions import report_death
from micro_projects.community.people.deaths.queries import list_remaining_terms, load_deceased
from micro_projects.community.people.models import Account, RollEntry
from micro_projects.community.people.own_records import notify_of_removal
from micro_projects.community.people.protection_record import note_change
from micro_projects.community.people.roll import blind_index, pending_removals
from micro_projects.community.people.roll.models import PendingRemoval
from micro_projects.community.people.roll.resident_rules import DIED, REASONS
from micro_projects.community.people.roll.restore_actions import require_restorable
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

_UNDONE = N_("对您的名册登记所作的变更未获确认，已恢复原状。")


def remove_from_roll(by: Actor, place: Place, entry: RollEntry, reason: str, now: datetime) -> None:
    """A death also closes the account, once any second person that is needed has confirmed it."""
    permit(by, "people.remove_from_roll", place.id, place.path)
    if reason == rules.VOTE_JOINED:  # this reason cancels a vote, which only merging duplicates may do
        reason = REASONS[-1]
    changed = db.session.execute(
        update(RollEntry)
        .where(RollEntry.id == entry.id, RollEntry.place_id == place.id, RollEntry.removed_at.is_(None))
        .values(removed_at=now, removed_reason=reason)
        .returning(RollEntry.id)
    ).first()
    require(changed, rules.REMOVED_ALREADY)
    blind_index.forget([entry.id])
    audit_trail.write_audit_entry(by, "people.remove_from_roll", None, now, entry=entry.id, place=place.id)
    told_reason = build_message(reason) if reason in REASONS else reason
    notify_of_removal(by, [entry.person_id], place.id, told_reason, now)
    is_held = pending_removals.hold_removals(by, place.id, [entry.id])
    if not DIED.fullmatch(reason) or load_deceased([entry.person_id]):
        return
    if list_remaining_terms(entry.person_id, now):
        report_death(by, place, entry.person_id, now, entry_id=entry.id)
    elif not is_held:
        close_account_unchecked(by, place, entry.person_id, now)


def list_removals_to_decide(by: Actor, place: Place) -> list[tuple[PendingRemoval, RollEntry]]:
    """Return the unconfirmed removals and moves in which `by` is not involved."""
    permit(by, "people.confirm_removal", place.id, place.path)
    involved = second_person.find_involved(by)
    rows = db.session.execute(pending_removals.select_pending([place.id]))
    return [(removal, entry) for removal, entry in rows if removal.by_id not in involved]


def decide_removals(
    by: Actor, place: Place, tokens: Collection[str], now: datetime, *, confirm: bool
) -> None:
    """Confirm colleagues' removals and moves, or undo them. A roll that is already frozen does not change."""
    chosen = [row for row in list_removals_to_decide(by, place) if row[0].token in tokens]
    require(chosen, second_person.NOTHING_CHOSEN)
    second_person.require_proven(by, now)
    for removal, entry in chosen:
        db.session.delete(removal)
        note_change(entry)
        act = "people.confirm_removal" if confirm else "people.refuse_removal"
        audit_trail.write_audit_entry(by, act, None, now, entry=entry.id, place=place.id)
        has_died = not removal.is_move and DIED.fullmatch(entry.removed_reason or "")
        if not confirm:
            _undo_removal(removal, entry, now)
        elif has_died and not list_remaining_terms(entry.person_id, now):
            close_account_unchecked(by, place, entry.person_id, now)


def _undo_removal(removal: PendingRemoval, entry: RollEntry, now: datetime) -> None:
    """Unlike a later restoration, this ends no sign-in: the resident never lost their vote."""
    if removal.is_move:
        entry.household = removal.household
    else:
        require_restorable(entry.person_id)
        entry.removed_at = None
        entry.removed_reason = None
    blind_index.forget([entry.id])
    entry.has_clues = None
    hookspecs.notify_people.emit([entry.person_id], build_message(_UNDONE), "/roll", now)


def open_resident_account(
    by: Actor, place: Place, entry: RollEntry, login: str, password_hash: str, now: datetime
) -> Account:
    permit(by, "people.open_resident_account", place.id, place.path)
    require(entry.place_id == place.id and entry.removed_at is None, rules.NO_ENTRY)
    require(helped_by(by, place.path, [entry.person_id], now), rules.NOT_THEIR_ACCOUNT)
    require(db.session.get(Account, entry.person_id) is None, rules.HAS_ACCOUNT)
    require(not queries.login_taken(login), rules.LOGIN_TAKEN)
    account = Account(person_id=entry.person_id, login=rules.typed_login(login), password_hash=password_hash)
    db.session.add(account)
    revocation.end_codes([entry.person_id], now)
    audit_trail.write_audit_entry(
        by,
        "people.open_resident_account",
        None,
        now,
        place=entry.place_id,
        on_behalf_of=entry.person_id,
        entry=entry.id,
    )
    return account
