"""Find applications from the joining link, and match them against the roll."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import Select, func, select

from micro_projects.community.people import queries
from micro_projects.community.people.activation import queries as activation_queries
from micro_projects.community.people.matching import fold_name, may_be_one_name, spell_name
from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.recovery.rules import derive_check_number
from micro_projects.community.people.requests import join_rules
from micro_projects.community.people.requests.join_models import JoinApplication, PendingAction
from micro_projects.community.people.requests.models import PersonRequest
from micro_projects.community.people.requests.queries import decrypt_form_data
from micro_projects.community.people.roll import blind_index
from micro_projects.community.people.roll.blind_index_rules import initials, plain
from micro_projects.community.people.roll.flat_rules import (
    FlatMatch,
    compare_flats,
    find_alike_flats,
    read_building,
)
from micro_projects.community.people.roll.models import RollClue
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.tables.cell_types import says_none


class Candidate(NamedTuple):
    """Somebody on record who may be the applicant. Only staff may see this."""

    person_id: int
    name: str
    flat: str
    """Empty for a role holder who is not on the roll."""
    is_exact: bool
    """Whether both the name and the flat are the same."""
    has_account: bool
    in_office: bool


class OnRecord(NamedTuple):
    """Who on record somebody with a given name and flat may be."""

    candidates: list[Candidate]
    """Those with that name or one like it."""
    housemates: list[Candidate]
    """The flat's other residents, unless a candidate is exact: a nickname resembles no name."""


@dataclass(frozen=True)
class Match:
    """A waiting application beside the people who may have made it."""

    application: JoinApplication
    name: str
    flat: str
    candidates: list[Candidate]
    may_be_added: bool
    """False for a recovery, for somebody who is listed, and where the roll needs ID numbers."""
    has_rival: bool
    housemates: list[Candidate]
    fellow_applicants: list[str]
    """The names in other waiting applications for this flat, if the applicant has no candidate."""
    claimed_ids: Collection[int]
    """The candidates of all waiting applications."""

    @property
    def set_apart(self) -> str:
        """The key of `join_rules.SET_APART` that keeps it from being confirmed by a tick, or an empty string."""
        reasons = {
            "competing": self.has_rival,
            "in_office": any(candidate.in_office for candidate in self.candidates),
            "namesake": len(self.candidates) > 1
            or any(fold_name(candidate.name) != fold_name(self.name) for candidate in self.candidates),
            "has_account": any(candidate.has_account for candidate in self.candidates),
            "doubtful_flat": any(not candidate.is_exact for candidate in self.candidates),
            "not_found": not self.candidates and not self.may_be_added,
            "occupied": bool(self.housemates or self.fellow_applicants),
        }
        return next((reason for reason, applies in reasons.items() if applies), "")

    @property
    def choice(self) -> str:
        """Identifies the application with the match that staff were shown."""
        return f"{self.application.request.token}:{self.candidates[0].person_id if self.candidates else 0}"

    @property
    def bulk_choices(self) -> dict[str, Candidate | None]:
        """Who the applicant may be confirmed as among many, by form value; None is somebody new."""
        if self.set_apart != "occupied":
            return {} if self.set_apart else {self.choice: next(iter(self.candidates), None)}
        token = self.application.request.token
        choices: dict[str, Candidate | None] = {
            f"{token}:{row.person_id}": row
            for row in self.housemates
            if not (row.has_account or row.in_office or row.person_id in self.claimed_ids)
        }
        # the count voids a choice that was made before somebody else appeared at the flat
        return choices | {f"{token}:0:{len(self.housemates) + len(self.fellow_applicants)}": None}


class ChatReading(NamedTuple):
    """What a pasted chat says about a community's applications."""

    found: list[tuple[join_rules.ChatLine, Match]]
    faults: list[tuple[join_rules.ChatLine, str]]
    """Lines that fit no application, with a key of `join_rules.LINE_FAULTS`."""
    decided: int
    """How many lines concern applications that are decided already."""


def joins_by_link(place: Place | int) -> bool:
    """Return whether a community's residents join by the link: it uses no ID numbers, or there is no SMS."""
    if "sms" not in activation_queries.open_channels():
        return True
    return not (db.session.get_one(Place, place) if isinstance(place, int) else place).needs_id_number


def get_check_number(application: JoinApplication) -> str:
    """Return the six digits that only the applicant's phone shows. Nobody can choose or predict them."""
    assert application.request.mac is not None
    return derive_check_number(application.request.mac)


def _select_applications() -> Select[JoinApplication]:
    return select(JoinApplication).join(PersonRequest, PersonRequest.id == JoinApplication.id)


def find_by_code(code: str) -> JoinApplication | None:
    """Return the application whose tracking code a phone holds."""
    return db.session.scalar(_select_applications().where(PersonRequest.mac == activation_queries.mac(code)))


def list_waiting(place_id: int) -> Sequence[JoinApplication]:
    """Return a community's undecided applications, oldest first."""
    query = _select_applications().where(
        PersonRequest.place_id == place_id, PersonRequest.decided_at.is_(None)
    )
    return db.session.scalars(query.order_by(JoinApplication.id)).all()


def list_decided(place_id: int, before_id: int, limit: int) -> Sequence[JoinApplication]:
    """Return a community's decided applications, newest first, below `before_id` if that is given."""
    query = _select_applications().where(
        PersonRequest.place_id == place_id, PersonRequest.decided_at.is_not(None)
    )
    query = query.where(JoinApplication.id < before_id) if before_id else query
    return db.session.scalars(query.order_by(JoinApplication.id.desc()).limit(limit)).all()


def find_last_recovery(person_id: int) -> datetime | None:
    """Return when a person's account was last recovered by the link."""
    query = select(func.max(PersonRequest.decided_at)).join(
        JoinApplication, JoinApplication.id == PersonRequest.id
    )
    return db.session.scalar(
        query.where(JoinApplication.person_id == person_id, JoinApplication.way == "recovered")
    )


def list_pending_actions(application_id: int) -> Sequence[PendingAction]:
    """Return what an applicant came to do, in order."""
    query = select(PendingAction).where(PendingAction.application_id == application_id)
    return db.session.scalars(query.order_by(PendingAction.id)).all()


def find_next_deadlines(now: datetime) -> dict[int, datetime]:
    """Return, by community id, when the next period ends for which an action is pending."""
    query = (
        select(PersonRequest.place_id, func.min(PendingAction.due_at))
        .join(PendingAction, PendingAction.application_id == PersonRequest.id)
        .where(PersonRequest.decided_at.is_(None), PendingAction.due_at > now)
        .group_by(PersonRequest.place_id)
    )
    return {place_id: due_at for place_id, due_at in db.session.execute(query) if due_at}


def list_buildings(place_id: int) -> set[str]:
    """Return the buildings in which somebody on a community's roll lives."""
    query = select(RollEntry.household).where(RollEntry.place_id == place_id, RollEntry.removed_at.is_(None))
    return {read_building(flat) for flat in db.session.scalars(query.distinct())} - {""}


def match_waiting(place: Place, now: datetime) -> list[Match]:
    """Match all of a community's waiting applications, oldest first, in a constant number of queries."""
    waiting = [(row, decrypt_form_data(row.request)) for row in list_waiting(place.id)]
    claims = [(details["name"], details["household"]) for _, details in waiting]
    on_record = find_on_record(place, claims, now) if claims else {}
    claimed_ids = {row.person_id for found in on_record.values() for row in found.candidates}
    flats_by_name: defaultdict[str, list[str]] = defaultdict(list)
    names_by_flat: defaultdict[str, list[str]] = defaultdict(list)
    for name, flat in claims:
        flats_by_name[fold_name(name)].append(flat)
        names_by_flat[flat].append(name)
    matches = []
    for (application, details), (name, flat) in zip(waiting, claims, strict=True):
        candidates, housemates = on_record[name, flat]
        is_listed = any(candidate.is_exact for candidate in candidates)
        namesake_flats = flats_by_name[fold_name(name)]
        shared_flats = [] if candidates else find_alike_flats(flat, names_by_flat)
        fellows = [other for shared in shared_flats for other in names_by_flat[shared] if other != name]
        matches.append(
            Match(
                application,
                name,
                flat,
                candidates,
                may_be_added=not (is_listed or details.get("recovery") or place.needs_id_number),
                # two unlisted namesakes may be one person twice, wherever they say that they live
                has_rival=len(find_alike_flats(flat, namesake_flats) if candidates else namesake_flats) > 1,
                housemates=housemates,
                fellow_applicants=fellows[: join_rules.MOST_HOUSEMATES],
                claimed_ids=claimed_ids,
            )
        )
    return matches


def find_on_record(
    place: Place, claims: Collection[tuple[str, str]], now: datetime
) -> dict[tuple[str, str], OnRecord]:
    """Return who on record each (name, flat) may be.

    Residents and role holders of that name are candidates. Unless one is listed at that flat, so are residents whose
    name sounds the same, and those of the flat with a similar name.
    """
    query = select(RollEntry.person_id, RollEntry.household).where(
        RollEntry.place_id == place.id, RollEntry.removed_at.is_(None)
    )
    homes = {row.person_id: row.household for row in db.session.execute(query.order_by(RollEntry.id))}
    names = _load_names_like(place.id, {name for name, _ in claims})
    by_name: defaultdict[str, list[int]] = defaultdict(list)
    by_sound: defaultdict[str, list[int]] = defaultdict(list)
    for person_id, name in names.items():
        by_name[fold_name(name)].append(person_id)
        by_sound[spell_name(name)].append(person_id)
    unlisted = {
        (name, flat)
        for name, flat in claims
        if not any(compare_flats(flat, homes[key]) is FlatMatch.SAME for key in by_name[fold_name(name)])
    }
    households = _find_households(homes, {flat for _, flat in unlisted})
    names |= queries.secrets(list({key for found in households.values() for key in found}), "name")
    for holder in queries.holders(place.path, now):
        names.setdefault(holder.person_id, holder.name)
        by_name[fold_name(holder.name)].append(holder.person_id)
    logins = activation_queries.logins(list(names))
    ties = activation_queries.ties(list(names), now)

    def describe(person_id: int, name: str, flat: str) -> Candidate:
        home = homes.get(person_id, "")
        has_name = fold_name(names[person_id]) == fold_name(name)
        return Candidate(
            person_id,
            names[person_id],
            home,
            is_exact=has_name and compare_flats(flat, home) is FlatMatch.SAME,
            has_account=person_id in logins,
            in_office=bool(ties[person_id].roles),
        )

    on_record = {}
    for name, flat in claims:
        alike = by_name[fold_name(name)]
        household = []
        if (name, flat) in unlisted:
            household = [key for key in households[flat] if key in names]
            similar = [key for key in household if may_be_one_name(fold_name(name), fold_name(names[key]))]
            alike = alike + by_sound[spell_name(name)] + similar
        on_record[name, flat] = OnRecord(
            [describe(key, name, flat) for key in dict.fromkeys(alike)],
            [describe(key, name, flat) for key in household if key not in alike],
        )
    return on_record


def _load_names_like(place_id: int, names: Collection[str]) -> dict[int, str]:
    """Return, by person id, the names of residents who may share one of these names or its pinyin initials."""
    spellings = {plain(spelling) for name in names for spelling in (name, fold_name(name))}
    clues = {f"name:{name}" for name in spellings}
    clues |= {f"read:{letters}" for name in spellings for letters in initials(name)}
    marks = [blind_index.mark(place_id, clue) for clue in clues]
    indexed = select(RollClue.entry_id).where(RollClue.place_id == place_id, RollClue.mark.in_(marks))
    query = select(RollEntry.person_id).where(
        RollEntry.place_id == place_id,
        RollEntry.removed_at.is_(None),
        RollEntry.id.in_(indexed) | RollEntry.has_clues.is_(None),  # imported entries are indexed later
    )
    return dict(sorted(queries.secrets(db.session.scalars(query).all(), "name").items()))


def _find_households(homes: Mapping[int, str], flats: Collection[str]) -> dict[str, list[int]]:
    """Return who may live in each flat, those who certainly do first. `homes` has the flats by person id."""
    residents: defaultdict[str, list[int]] = defaultdict(list)
    for person_id, home in homes.items():
        if flats and home and not says_none(home):
            residents[home].append(person_id)
    households = {}
    for flat in flats:
        alike = find_alike_flats(flat, residents)
        alike.sort(key=lambda home: compare_flats(flat, home) is not FlatMatch.SAME)
        households[flat] = [key for home in alike for key in residents[home]][: join_rules.MOST_HOUSEMATES]
    return households


def match_chat(place: Place, pasted: str, now: datetime) -> ChatReading:
    """Find the application behind each pasted line. Both its number and its name must fit.

    A number entered alone needs no name: the applicant is there, and staff are shown whose it is.
    """
    lines = join_rules.read_chat(pasted)
    is_number_alone = len(lines) == 1 and not lines[0].words
    by_number: defaultdict[str, list[Match]] = defaultdict(list)
    for match in match_waiting(place, now):
        by_number[get_check_number(match.application)].append(match)
    decided = {get_check_number(row) for row in list_decided(place.id, 0, join_rules.MOST_LINES)}
    found: dict[int, tuple[join_rules.ChatLine, Match]] = {}
    faults = []
    decided_count = 0
    for line in lines:
        numbered = by_number[line.number]
        named = [row for row in numbered if is_number_alone or join_rules.names_applicant(line, row.name)]
        if not line.number:
            faults.append((line, "no_number"))
        elif named and named[0].application.id in found:
            faults.append((line, "repeated"))
        elif named:
            found |= {match.application.id: (line, match) for match in named}
        elif line.number in decided:
            decided_count += 1
        else:
            faults.append((line, "other_name" if numbered else "unknown"))
    return ChatReading(list(found.values()), faults, decided_count)
