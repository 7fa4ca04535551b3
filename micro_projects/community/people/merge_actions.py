"""Find and merge duplicate people without losing track of anything they did."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import Select, delete, func, or_, select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.people import actions, hookspecs, queries, rules
from micro_projects.community.people.activation import revocation
from micro_projects.community.people.data_retention.rules import CONTACTS
from micro_projects.community.people.matching import bare
from micro_projects.community.people.models import Account, Person, PersonSecret, RollEntry
from micro_projects.community.people.roll import blind_index
from micro_projects.db.copying import copy_columns
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require, require_found

MOVED = ("national_id", *CONTACTS)
REASON = N_("重复登记，已合并")


class FrozenRollEntry(NamedTuple):
    """A person's entry on the frozen roll of an unfinished round."""

    entry_id: int
    voter_id: int
    """The roll entry that it votes under."""
    shared: bool
    """Whether it shares a ballot with other household members."""
    voted: bool

    @property
    def idle(self) -> bool:
        """Whether the entry can be dropped from the frozen roll: it has not voted and shares no household ballot."""
        return not (self.shared or self.voted)


def doubles() -> Iterator[tuple[int, ...]]:
    """Yield groups of duplicate person ids.

    Duplicates share an ID number, or a phone and name without conflicting numbers.
    """
    by_number = _list_groups_sharing_field("national_id")
    yield from by_number
    numbers = dict(
        db.session.execute(
            select(PersonSecret.person_id, PersonSecret.blind_index).where(
                PersonSecret.kind == "national_id",
                PersonSecret.person_id.in_(_select_shared_secrets("phone", PersonSecret.person_id)),
            )
        ).all()
    )
    for group in _list_groups_sharing_field("phone"):
        by_name: defaultdict[str, list[int]] = defaultdict(list)
        for person_id, name in queries.secrets(group, "name").items():
            by_name[bare(name)].append(person_id)
        for namesakes in by_name.values():
            already_reported = any(set(namesakes) <= set(group) for group in by_number)
            if (
                len(namesakes) > 1
                and not already_reported
                and len({numbers[namesake_id] for namesake_id in namesakes if namesake_id in numbers}) < 2
            ):
                yield tuple(sorted(namesakes))


def _list_groups_sharing_field(kind: str) -> list[tuple[int, ...]]:
    query = _select_shared_secrets(kind, PersonSecret.blind_index, PersonSecret.person_id)
    groups: defaultdict[bytes | None, list[int]] = defaultdict(list)
    for index, person_id in db.session.execute(query.order_by(PersonSecret.person_id)):
        groups[index].append(person_id)
    return [tuple(group) for group in groups.values()]


def _select_shared_secrets(kind: str, *columns: Any) -> Select[*tuple[Any, ...]]:
    shared_indexes = (
        select(PersonSecret.blind_index)
        .where(PersonSecret.kind == kind)
        .group_by(PersonSecret.blind_index)
        .having(func.count() > 1)
    )
    return select(*columns).where(PersonSecret.kind == kind, PersonSecret.blind_index.in_(shared_indexes))


def has_acted(person_id: int) -> bool:
    """Anything beyond account, roll and inbox changes, by or for a person, prevents merging them."""
    query = select(AuditEntry.id).where(
        or_(AuditEntry.person_id == person_id, AuditEntry.on_behalf_of == person_id),
        ~AuditEntry.act.startswith("people."),
        ~AuditEntry.act.startswith("letters."),
    )
    has_audit_entry = db.session.scalar(query.limit(1)) is not None
    return has_audit_entry or any(hookspecs.check_anonymous_activity.emit(person_id))


def join(by: Actor, kept: Person, double: Person, now: datetime) -> list[str]:
    """Merge `double` into `kept`: move the roll entry and personal data, and close the account. For the CLI.

    Returns the codes of unfinished rounds in which both still have a vote. Raises `Refused` if `double` holds a
    role or took part in anything, since merging could hide a conflict of interest.
    """
    require(kept.id != double.id, rules.SAME_PERSON)
    require(_can_be_merged_away(double.id, now), rules.DOUBLE_HAS_ACTED)
    kept_entries = _load_frozen_entries(kept.id)
    duplicate_entries = _load_frozen_entries(double.id)
    double_vote_rounds = [
        code
        for code in duplicate_entries
        if code in kept_entries and kept_entries[code].voter_id != duplicate_entries[code].voter_id
    ]
    if any(
        duplicate_entries[code].voted and not duplicate_entries[code].shared and kept_entries[code].idle
        for code in double_vote_rounds
    ):
        # merging the other way round would leave just one vote
        require(not _can_be_merged_away(kept.id, now), rules.DOUBLE_HAS_ACTED)
    _reassign_frozen_entries(
        kept.id,
        double.id,
        {frozen.entry_id for code, frozen in duplicate_entries.items() if code not in kept_entries},
        now,
    )
    _transfer_roll_entry(kept.id, double.id, now)
    double_vote_rounds = _block_second_vote(duplicate_entries, double_vote_rounds)
    revocation.end_wechat_link(double.id)
    _transfer_personal_data(kept.id, double.id)
    account = db.session.get(Account, double.id)
    if account is not None and account.closed_at is None:
        account.closed_at = now
        account.epoch = account.epoch + 1
    revocation.end_codes([double.id], now)
    audit_trail.write_audit_entry(by, "people.join", None, now, person=kept.id, double=double.id)
    return double_vote_rounds


def _can_be_merged_away(person_id: int, now: datetime) -> bool:
    """Return whether a person can be merged away: they hold no role and took part in nothing."""
    return not require_found(queries.actor(person_id, now), rules.NO_PERSON).holdings and not has_acted(
        person_id
    )


def _load_frozen_entries(person_id: int) -> dict[str, FrozenRollEntry]:
    results = hookspecs.list_frozen_roll_entries.emit(person_id)
    return {code: FrozenRollEntry(*values) for by_round in results for code, values in by_round.items()}


def _block_second_vote(
    duplicate_entries: Mapping[str, FrozenRollEntry], double_vote_rounds: list[str]
) -> list[str]:
    """When merging duplicate people, block the duplicate's frozen roll entries (`duplicate_entries`, by round code)
    from voting unless they voted or are needed; return those of the rounds `double_vote_rounds` where two votes
    remain.
    """
    needed = {
        frozen.entry_id
        for code, frozen in duplicate_entries.items()
        if code not in double_vote_rounds or not frozen.idle
    }
    for entry_id in {frozen.entry_id for frozen in duplicate_entries.values()} - needed:
        db.session.get_one(RollEntry, entry_id).removed_reason = rules.VOTE_JOINED
    return [code for code in double_vote_rounds if duplicate_entries[code].entry_id in needed]


def _reassign_frozen_entries(kept_id: int, duplicate_id: int, entry_ids: set[int], now: datetime) -> None:
    """Reassign to `kept_id` the frozen roll entries that only the duplicate has, since a frozen roll cannot change."""
    for entry_id in entry_ids:
        entry = db.session.get_one(RollEntry, entry_id)
        if entry.removed_at is None and queries.entry_of(kept_id) is not None:
            entry.removed_at = now
            entry.removed_reason = REASON
        entry.person_id = kept_id
        entry.has_clues = None
        blind_index.forget([entry.id])
        # Leave the duplicate a removed entry, which starts the retention period for their name.
        if queries.entry_of(duplicate_id) is None:
            placeholder = actions.enrol(entry.place_id, None, duplicate_id, "", now)
            placeholder.removed_at = now
            placeholder.removed_reason = REASON


def _transfer_roll_entry(kept_id: int, duplicate_id: int, now: datetime) -> None:
    """Remove the duplicate's entry, recreating it for `kept_id` if they have none."""
    entry = queries.entry_of(duplicate_id)
    if entry is None:
        return
    entry.removed_at = now
    entry.removed_reason = REASON
    blind_index.forget([entry.id])
    db.session.flush()
    if queries.entry_of(kept_id) is None:
        actions.enrol(
            entry.place_id,
            entry.grid_id,
            kept_id,
            entry.household,
            now,
            age_band=entry.age_band,
            sex=entry.sex,
        )


def _transfer_personal_data(kept_id: int, duplicate_id: int) -> None:
    """Move the ID number and contacts that only the duplicate has, re-encrypted for `kept_id`."""
    vault = queries.vault()
    key = require_found(queries.key_of(kept_id), rules.NO_PERSON)
    duplicate_key = queries.key_of(duplicate_id)
    existing_kinds = set(
        db.session.scalars(select(PersonSecret.kind).where(PersonSecret.person_id == kept_id))
    )
    of_duplicate = PersonSecret.person_id == duplicate_id
    rows = db.session.scalars(select(PersonSecret).where(of_duplicate, PersonSecret.kind.in_(MOVED))).all()
    for row in rows:
        if row.kind not in existing_kinds and duplicate_key is not None:
            plaintext = vault.open(duplicate_key, row.kind, row.ciphertext) if row.ciphertext else None
            sealed = vault.seal(key, row.kind, plaintext) if plaintext is not None else None
            secret = PersonSecret(person_id=kept_id, ciphertext=sealed)
            copy_columns(row, secret, exclude=("person_id", "ciphertext"))
            db.session.add(secret)
    db.session.execute(delete(PersonSecret).where(of_duplicate, PersonSecret.kind.in_(MOVED)))
