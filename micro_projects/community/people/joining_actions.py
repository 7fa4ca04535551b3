"""Find and merge duplicate people without losing track of anything they did."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import Select, delete, func, or_, select

from micro_projects.community.journal import actions as journal
from micro_projects.community.journal.models import JournalEntry
from micro_projects.community.people import actions, queries, rules
from micro_projects.community.people import hookspecs as people_hooks
from micro_projects.community.people.activation import ending
from micro_projects.community.people.alike import bare
from micro_projects.community.people.models import Account, Person, PersonSecret, RollEntry
from micro_projects.community.people.own_data.rules import CONTACTS
from micro_projects.community.people.roll import clues
from micro_projects.db.copying import copy_columns
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require, require_found

MOVED = ("national_id", *CONTACTS)
REASON = N_("重复登记，已合并")


class Frozen(NamedTuple):
    """A person's entry on the frozen roll of an unfinished round."""

    entry_id: int
    voter_id: int
    """The roll entry that it votes under."""
    shared: bool
    """Whether it shares a ballot with other household members."""
    voted: bool

    @property
    def idle(self) -> bool:
        """Return whether this entry on a round's frozen voter roll can be dropped: it has not voted and shares no
        household ballot.
        """
        return not (self.shared or self.voted)


def doubles() -> Iterator[tuple[int, ...]]:
    """Yield groups of duplicate person ids: the same ID number, or the same phone and name without conflicting
    numbers.
    """
    by_number = _sharing("national_id")
    yield from by_number
    numbers = dict(
        db.session.execute(
            select(PersonSecret.person_id, PersonSecret.blind_index).where(
                PersonSecret.kind == "national_id",
                PersonSecret.person_id.in_(_of_several("phone", PersonSecret.person_id)),
            )
        ).all()
    )
    for group in _sharing("phone"):
        named: defaultdict[str, list[int]] = defaultdict(list)
        for person_id, name in queries.secrets(group, "name").items():
            named[bare(name)].append(person_id)
        for same in named.values():
            known = any(set(same) <= set(group) for group in by_number)
            if len(same) > 1 and not known and len({numbers[one] for one in same if one in numbers}) < 2:
                yield tuple(sorted(same))


def _sharing(kind: str) -> list[tuple[int, ...]]:
    """Return the groups of person ids that share a value of the personal field `kind`."""
    query = _of_several(kind, PersonSecret.blind_index, PersonSecret.person_id)
    groups: defaultdict[bytes | None, list[int]] = defaultdict(list)
    for index, person_id in db.session.execute(query.order_by(PersonSecret.person_id)):
        groups[index].append(person_id)
    return [tuple(group) for group in groups.values()]


def _of_several(kind: str, *columns: Any) -> Select[Any]:
    """Select `columns` from the `PersonSecret` rows of `kind` whose value several people share."""
    several = (
        select(PersonSecret.blind_index)
        .where(PersonSecret.kind == kind)
        .group_by(PersonSecret.blind_index)
        .having(func.count() > 1)
    )
    return select(*columns).where(PersonSecret.kind == kind, PersonSecret.blind_index.in_(several))


def has_acted(person_id: int) -> bool:
    """Return whether anything beyond account, roll and inbox changes was done by or for a person, which prevents
    merging them away.
    """
    query = select(JournalEntry.id).where(
        or_(JournalEntry.person_id == person_id, JournalEntry.on_behalf_of == person_id),
        ~JournalEntry.act.startswith("people."),
        ~JournalEntry.act.startswith("letters."),
    )
    named = db.session.scalar(query.limit(1)) is not None
    return named or any(people_hooks.check_anonymous_activity.emit(person_id))


def join(by: Actor, kept: Person, double: Person, now: datetime) -> list[str]:
    """Merge `double` into `kept`: move the roll entry and personal data, and close the account. For the CLI.

    Returns the codes of unfinished rounds in which both still have a vote. Raises `Refused` if `double` holds a
    role or took part in anything, since merging could hide a conflict of interest.
    """
    require(kept.id != double.id, rules.SAME_PERSON)
    require(_may_go(double.id, now), rules.DOUBLE_HAS_ACTED)
    own, theirs = _frozen_on(kept.id), _frozen_on(double.id)
    twice = [code for code in theirs if code in own and own[code].voter_id != theirs[code].voter_id]
    if any(theirs[code].voted and not theirs[code].shared and own[code].idle for code in twice):
        # merging the other way round would leave just one vote
        require(not _may_go(kept.id, now), rules.DOUBLE_HAS_ACTED)
    _keep_vote(kept.id, double.id, {one.entry_id for code, one in theirs.items() if code not in own}, now)
    _enrol(kept.id, double.id, now)
    twice = _end_second_vote(theirs, twice)
    ending.end_wechat_link(double.id)
    _hand_over(kept.id, double.id)
    account = db.session.get(Account, double.id)
    if account is not None and account.closed_at is None:
        account.closed_at, account.epoch = now, account.epoch + 1
    ending.end_codes([double.id], now)
    journal.write_audit_entry(by, "people.join", None, now, person=kept.id, double=double.id)
    return twice


def _may_go(person_id: int, now: datetime) -> bool:
    """Return whether a person can be merged away: they hold no role and took part in nothing."""
    return not require_found(queries.actor(person_id, now), rules.NO_PERSON).holdings and not has_acted(
        person_id
    )


def _frozen_on(person_id: int) -> dict[str, Frozen]:
    """Return a person's entries on the frozen voter rolls of unfinished voting rounds, by round code."""
    told = people_hooks.list_frozen_roll_entries.emit(person_id)
    return {code: Frozen(*one) for some in told for code, one in some.items()}


def _end_second_vote(theirs: Mapping[str, Frozen], twice: list[str]) -> list[str]:
    """When merging duplicate people, block the duplicate's frozen roll entries (`theirs`, by round code) from
    voting unless they voted or are needed; return those of the rounds `twice` where two votes remain.
    """
    needed = {one.entry_id for code, one in theirs.items() if code not in twice or not one.idle}
    for entry_id in {one.entry_id for one in theirs.values()} - needed:
        db.session.get_one(RollEntry, entry_id).removed_reason = rules.VOTE_JOINED
    return [code for code in twice if theirs[code].entry_id in needed]


def _keep_vote(kept: int, double: int, entry_ids: set[int], now: datetime) -> None:
    """Reassign to `kept` the frozen roll entries that only the duplicate has, since a frozen roll cannot change."""
    for entry_id in entry_ids:
        entry = db.session.get_one(RollEntry, entry_id)
        if entry.removed_at is None and queries.entry_of(kept) is not None:
            entry.removed_at, entry.removed_reason = now, REASON
        entry.person_id, entry.has_clues = kept, None
        clues.forget([entry.id])
        # Leave the duplicate a removed entry, which starts the retention period for their name.
        if queries.entry_of(double) is None:
            left = actions.enrol(entry.place_id, None, double, "", now)
            left.removed_at, left.removed_reason = now, REASON


def _enrol(kept: int, double: int, now: datetime) -> None:
    """When merging duplicate people, remove the duplicate's roll entry, recreating it for the person `kept` if they
    have none.
    """
    entry = queries.entry_of(double)
    if entry is None:
        return
    entry.removed_at, entry.removed_reason = now, REASON
    clues.forget([entry.id])
    db.session.flush()
    if queries.entry_of(kept) is None:
        actions.enrol(
            entry.place_id,
            entry.grid_id,
            kept,
            entry.household,
            now,
            age_band=entry.age_band,
            sex=entry.sex,
        )


def _hand_over(kept: int, double: int) -> None:
    """When merging duplicate people, re-encrypt for the person `kept` the ID number and contacts that only `double`
    has, and delete them from `double`.
    """
    vault = queries.vault()
    key, old = require_found(queries.key_of(kept), rules.NO_PERSON), queries.key_of(double)
    there = set(db.session.scalars(select(PersonSecret.kind).where(PersonSecret.person_id == kept)))
    own = PersonSecret.person_id == double
    rows = db.session.scalars(select(PersonSecret).where(own, PersonSecret.kind.in_(MOVED))).all()
    for row in rows:
        if row.kind not in there and old is not None:
            clear = vault.open(old, row.kind, row.ciphertext) if row.ciphertext else None
            sealed = vault.seal(key, row.kind, clear) if clear is not None else None
            secret = PersonSecret(person_id=kept, ciphertext=sealed)
            copy_columns(row, secret, exclude=("person_id", "ciphertext"))
            db.session.add(secret)
    db.session.execute(delete(PersonSecret).where(own, PersonSecret.kind.in_(MOVED)))
