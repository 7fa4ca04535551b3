"""Search a community's roll by full or partial personal details."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass

from sqlalchemy import ColumnElement, select

from micro_projects.community.people import queries
from micro_projects.community.people.models import Account, Person, PersonSecret, RollEntry
from micro_projects.community.people.roll import clue_rules, clues
from micro_projects.community.people.roll.clue_rules import Known, Way
from micro_projects.community.people.roll.household_rules import door_order
from micro_projects.community.people.rules import NO_ENTRY, SHARED_PHONE
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel import text
from micro_projects.kernel.refusal import require

SHOWN = 20
LOOKED_AT = 300
"""Maximum candidates decrypted per search; beyond that, the user is asked to be more specific."""
_MOST_ROWS = 5_000
_NUMBER = 7
"""Length from which digits are an ID or phone number rather than a household."""


@dataclass(frozen=True, slots=True)
class Hit:
    """A search result: masked, but with enough detail to distinguish people with the same name."""

    entry: RollEntry
    name: str
    """The public name."""
    token: str
    """The person's URL token."""
    login: str | None
    grid: str | None
    born: str
    tail: str
    """Last four characters of the ID number."""
    phone: str
    """Last four digits of the phone number."""


@dataclass(frozen=True, slots=True)
class Found:
    """The results of a search; `more` means that there were too many to show."""

    typed: str
    hits: Sequence[Hit]
    more: bool = False
    too_short: bool = False

    @property
    def only(self) -> Hit | None:
        """Return the single unambiguous match, or None."""
        return self.hits[0] if len(self.hits) == 1 and not self.more else None


def search(place_id: int, typed: str) -> Found:
    """Search a roll by full or partial ID number, phone, name, pinyin initials or household. All words must match."""
    return several(place_id, [typed])[0]


def several(place_id: int, typed: Sequence[str]) -> list[Found]:
    """Search a community's roll for each text in `typed` (full or partial ID number, phone, name or household);
    return the results in order. Four indexed queries in total.
    """
    whole = _whole(place_id, typed)
    asked = {line: [clue_rules.ways(word) for word in _words(line)] for line in typed if line not in whole}
    wanted = {clue for ways in asked.values() for word in ways for way in word for clue in way.clues}
    led = clues.leading_to(place_id, wanted, _MOST_ROWS * len(typed)) if wanted else {}
    ids = whole | {line: _meant(ways, led) for line, ways in asked.items()}
    looked_at = {one for line, some in ids.items() for one in _likeliest(some, asked.get(line, []), led)}
    rows = _rows(RollEntry.id.in_(looked_at)) if looked_at else {}
    secrets = clues.opened([row[0].person_id for row in rows.values()])
    found = []
    for line in typed:
        ways, fitting = asked.get(line, []), []
        for one in (one for one in rows if one in ids[line]):
            known = clues.known(rows[one][0], secrets[rows[one][0].person_id])
            if all(_fits(one, known, word, led) for word in ways):
                fitting.append(_hit(rows[one], known))
        more = len(fitting) > SHOWN or len(ids[line]) > LOOKED_AT
        too_short = line in asked and (not all(ways or [[]]) or (more and not fitting))
        found.append(Found(line, fitting[:SHOWN], more, too_short))
    return found


def by_number(place_id: int, typed: str) -> RollEntry | None:
    """Return the roll entry with this full ID or phone number, or None.

    Raises `Refused` (422) if several residents match.
    """
    ids = _whole(place_id, [typed]).get(typed, set())
    require(len(ids) < 2, SHARED_PHONE)
    return db.session.get_one(RollEntry, ids.pop()) if ids else None


def _words(typed: str) -> list[str]:
    """Split a search into at most six words, joining a number typed in groups (138 6796)."""
    words = text.clean_line(typed).split()[:6]
    joined = "".join(words)
    return [joined] if len(joined) >= _NUMBER and joined[:-1].isdigit() else words


def _meant(ways: Sequence[Sequence[Way]], led: Mapping[str, set[int]]) -> set[int]:
    """Return the ids of the roll entries that match every search word in at least one interpretation; `led` maps
    search keys to entry ids.
    """
    each = [{one for way in word for one in _of_way(way, led)} for word in ways]
    return set.intersection(*each) if each else set()


def _likeliest(ids: set[int], ways: Sequence[Sequence[Way]], led: Mapping[str, set[int]]) -> list[int]:
    """Return up to `LOOKED_AT` of the candidate roll entry ids, those matching the most search keys first; `led`
    maps keys to entry ids.
    """
    behind = [led[clue] for word in ways for way in word for clue in way.clues]
    return sorted(ids, key=lambda one: (-sum(one in some for some in behind), one))[:LOOKED_AT]


def _of_way(way: Way, led: Mapping[str, set[int]]) -> set[int]:
    """Return the ids of the roll entries that match all search keys of one interpretation of a word; `led` maps
    keys to entry ids.
    """
    return set.intersection(*(led[clue] for clue in way.clues))


def _fits(entry_id: int, known: Known, ways: Sequence[Way], led: Mapping[str, set[int]]) -> bool:
    """Return whether a roll entry matches any interpretation of a search word, both by its search keys and by its
    decrypted details.
    """
    return any(all(entry_id in led[clue] for clue in way.clues) and way.fits(known) for way in ways)


def _whole(place_id: int, typed: Iterable[str]) -> dict[str, set[int]]:
    """Return the matching roll entry ids for each text that is a full ID or phone number."""
    vault, lines = queries.vault(), {}
    for line in typed:
        for kind in ("national_id", "phone"):
            for one in {clue_rules.plain(line), line.strip()}:
                lines[vault.index(kind, one)] = line
    query = (
        select(PersonSecret.blind_index, RollEntry.id)
        .join(RollEntry, RollEntry.person_id == PersonSecret.person_id)
        .where(
            PersonSecret.kind.in_(("national_id", "phone")),
            PersonSecret.blind_index.in_(lines),
            RollEntry.place_id == place_id,
            RollEntry.removed_at.is_(None),
        )
    )
    found: dict[str, set[int]] = defaultdict(set)
    for index, entry_id in db.session.execute(query.limit(SHOWN * len(lines))):
        found[lines[index or b""]].add(entry_id)
    return dict(found)


def listed(place_id: int, code: str) -> Hit:
    """Return a current roll entry, by code, as a search result. Raises `Refused` (404) if there is none."""
    found = of_codes(place_id, [code])
    require(found, NO_ENTRY)
    return found[0]


def of_codes(place_id: int, codes: Collection[str]) -> list[Hit]:
    """Return the current roll entries with these codes as search results, in two queries."""
    rows = _rows(RollEntry.code.in_(codes) & (RollEntry.place_id == place_id))
    secrets = clues.opened([row[0].person_id for row in rows.values()])
    return [_hit(row, clues.known(row[0], secrets[row[0].person_id])) for row in rows.values()]


_Row = tuple[RollEntry, Person, str | None, str | None]


def _rows(wanted: ColumnElement[bool]) -> dict[int, _Row]:
    """Return (entry, person, login, grid name) by id for the current roll entries that match `wanted`, in
    door-to-door order.
    """
    query = (
        select(RollEntry, Person, Account.login, Place.name)
        .join(Person, Person.id == RollEntry.person_id)
        .outerjoin(Account, (Account.person_id == RollEntry.person_id) & (Account.password_hash != ""))
        .outerjoin(Place, Place.id == RollEntry.grid_id)
        .where(wanted, RollEntry.removed_at.is_(None))
    )
    rows = sorted(db.session.execute(query), key=lambda row: (door_order(row[0].household), row[0].id))
    return {row[0].id: (row[0], row[1], row[2], row[3]) for row in rows}


def _hit(row: _Row, known: Known) -> Hit:
    """Build a masked search result from a row and its decrypted details."""
    entry, person, login, grid = row
    phone = clue_rules.plain(known.phone)[-4:]
    return Hit(entry, person.public_name, person.token, login, grid, known.born, known.tail, phone)
