"""Search a community's roll by full or partial personal details."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass

from sqlalchemy import ColumnElement, select

from micro_projects.community.people import queries
from micro_projects.community.people.models import Account, Person, PersonSecret, RollEntry
from micro_projects.community.people.roll import blind_index, blind_index_rules
from micro_projects.community.people.roll.blind_index_rules import Interpretation, SearchableDetails
from micro_projects.community.people.roll.household_rules import door_order
from micro_projects.community.people.rules import NO_ENTRY, SHARED_PHONE
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel import text
from micro_projects.kernel.id_numbers import list_id_forms
from micro_projects.kernel.refusal import require

SHOWN = 20
LOOKED_AT = 300
"""Maximum candidates decrypted per search; beyond that, the user is asked to be more specific."""
_MOST_ROWS = 5_000
_MIN_NUMBER_LENGTH = 7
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
class SearchResult:
    """The results of a search; `more` means that there were too many to show."""

    typed: str
    hits: Sequence[Hit]
    more: bool = False
    too_short: bool = False

    @property
    def only(self) -> Hit | None:
        """Return the single unambiguous match, or None."""
        return self.hits[0] if len(self.hits) == 1 and not self.more else None


def search(place_id: int, typed: str) -> SearchResult:
    """Search a roll by full or partial ID number, phone, name, pinyin initials or household. All words must match."""
    return search_many(place_id, [typed])[0]


def search_many(place_id: int, typed: Sequence[str]) -> list[SearchResult]:
    """Search for each full or partial ID number, phone, name or household, in four queries in all."""
    exact_matches = _find_by_full_number(place_id, typed)
    partial_searches = {
        line: [blind_index_rules.interpret_word(word) for word in _split_search_words(line)]
        for line in typed
        if line not in exact_matches
    }
    keys = {
        clue
        for interpretations in partial_searches.values()
        for word in interpretations
        for interpretation in word
        for clue in interpretation.clues
    }
    ids_by_key = blind_index.find_entries_by_key(place_id, keys, _MOST_ROWS * len(typed)) if keys else {}
    ids = exact_matches | {
        line: _find_ids_matching_all(interpretations, ids_by_key)
        for line, interpretations in partial_searches.items()
    }
    candidate_ids = {
        entry_id
        for line, line_ids in ids.items()
        for entry_id in _rank_candidates(line_ids, partial_searches.get(line, []), ids_by_key)
    }
    rows = _load_entries(RollEntry.id.in_(candidate_ids)) if candidate_ids else {}
    secrets = blind_index.decrypt_search_fields([row[0].person_id for row in rows.values()])
    results = []
    for line in typed:
        interpretations = partial_searches.get(line, [])
        hits = []
        for entry_id in (entry_id for entry_id in rows if entry_id in ids[line]):
            details = blind_index.build_searchable_details(
                rows[entry_id][0], secrets[rows[entry_id][0].person_id]
            )
            if all(_matches_word(entry_id, details, word, ids_by_key) for word in interpretations):
                hits.append(_build_hit(rows[entry_id], details))
        more = len(hits) > SHOWN or len(ids[line]) > LOOKED_AT
        too_short = line in partial_searches and (not all(interpretations or [[]]) or (more and not hits))
        results.append(SearchResult(line, hits[:SHOWN], more, too_short))
    return results


def by_number(place_id: int, typed: str) -> RollEntry | None:
    """Return the one roll entry with this full ID or phone number, or None."""
    ids = _find_by_full_number(place_id, [typed]).get(typed, set())
    require(len(ids) < 2, SHARED_PHONE)
    return db.session.get_one(RollEntry, ids.pop()) if ids else None


def _split_search_words(search_text: str) -> list[str]:
    """Split a search into at most six words, joining a number typed in groups (138 6796)."""
    words = text.clean_line(search_text).split()[:6]
    joined = "".join(words)
    return [joined] if len(joined) >= _MIN_NUMBER_LENGTH and joined[:-1].isdigit() else words


def _find_ids_matching_all(
    interpretations: Sequence[Sequence[Interpretation]], ids_by_key: Mapping[str, set[int]]
) -> set[int]:
    """An entry must match every word in at least one of its interpretations."""
    ids_per_word = [
        {
            entry_id
            for interpretation in word
            for entry_id in _find_ids_for_interpretation(interpretation, ids_by_key)
        }
        for word in interpretations
    ]
    return set.intersection(*ids_per_word) if ids_per_word else set()


def _rank_candidates(
    ids: set[int], interpretations: Sequence[Sequence[Interpretation]], ids_by_key: Mapping[str, set[int]]
) -> list[int]:
    """Return up to `LOOKED_AT` entry ids, those matching the most search keys first."""
    id_sets = [
        ids_by_key[clue]
        for word in interpretations
        for interpretation in word
        for clue in interpretation.clues
    ]
    return sorted(ids, key=lambda entry_id: (-sum(entry_id in id_set for id_set in id_sets), entry_id))[
        :LOOKED_AT
    ]


def _find_ids_for_interpretation(
    interpretation: Interpretation, ids_by_key: Mapping[str, set[int]]
) -> set[int]:
    """An entry must match all search keys of the interpretation."""
    return set.intersection(*(ids_by_key[clue] for clue in interpretation.clues))


def _matches_word(
    entry_id: int,
    details: SearchableDetails,
    interpretations: Sequence[Interpretation],
    ids_by_key: Mapping[str, set[int]],
) -> bool:
    """An interpretation must match both the entry's search keys and its decrypted details."""
    return any(
        all(entry_id in ids_by_key[clue] for clue in interpretation.clues) and interpretation.fits(details)
        for interpretation in interpretations
    )


def _find_by_full_number(place_id: int, search_texts: Iterable[str]) -> dict[str, set[int]]:
    """Return the matching roll entry ids for each text that is a full ID or phone number."""
    vault = queries.vault()
    lines = {}
    for line in search_texts:
        for kind in ("national_id", "phone"):
            for spelling in {*list_id_forms(blind_index_rules.plain(line)), line.strip()}:
                lines[vault.index(kind, spelling)] = line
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
    ids_by_text: dict[str, set[int]] = defaultdict(set)
    for index, entry_id in db.session.execute(query.limit(SHOWN * len(lines))):
        ids_by_text[lines[index or b""]].add(entry_id)
    return dict(ids_by_text)


def get_by_code(place_id: int, code: str) -> Hit:
    hits = of_codes(place_id, [code])
    require(hits, NO_ENTRY)
    return hits[0]


def of_codes(place_id: int, codes: Collection[str]) -> list[Hit]:
    rows = _load_entries(RollEntry.code.in_(codes) & (RollEntry.place_id == place_id))
    secrets = blind_index.decrypt_search_fields([row[0].person_id for row in rows.values()])
    return [
        _build_hit(row, blind_index.build_searchable_details(row[0], secrets[row[0].person_id]))
        for row in rows.values()
    ]


_Row = tuple[RollEntry, Person, str | None, str | None]


def _load_entries(condition: ColumnElement[bool]) -> dict[int, _Row]:
    """Return (entry, person, login, grid name) by id for current entries, in door-to-door order."""
    query = (
        select(RollEntry, Person, Account.login, Place.name)
        .join(Person, Person.id == RollEntry.person_id)
        .outerjoin(Account, (Account.person_id == RollEntry.person_id) & (Account.password_hash != ""))
        .outerjoin(Place, Place.id == RollEntry.grid_id)
        .where(condition, RollEntry.removed_at.is_(None))
    )
    rows = sorted(db.session.execute(query), key=lambda row: (door_order(row[0].household), row[0].id))
    return {row[0].id: (row[0], row[1], row[2], row[3]) for row in rows}


def _build_hit(row: _Row, details: SearchableDetails) -> Hit:
    entry, person, login, grid = row
    phone = blind_index_rules.plain(details.phone)[-4:]
    return Hit(entry, person.public_name, person.token, login, grid, details.born, details.tail, phone)
