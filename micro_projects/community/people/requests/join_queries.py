"""Find applications from the joining link, and match them against the roll."""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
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
from micro_projects.community.people.requests.sender_rules import Directory, Sender
from micro_projects.community.people.roll import blind_index
from micro_projects.community.people.roll.blind_index_rules import initials, plain
from micro_projects.community.people.roll.flat_rules import (
    FlatIndex,
    FlatMatch,
    compare_flats,
    find_alike_flats,
    folded,
    index_roll,
    read_building,
)
from micro_projects.community.people.roll.models import RollClue
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
lazy from micro_projects.community.people.roll.removed_queries import RemovedResident, find_removed

_ASKED_TOGETHER = ("namesake", "doubtful_flat", "occupied")
"""Keys of `join_rules.SET_APART` that staff answer beside the ticks. The others need the applicant's own page."""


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
    """The names in other waiting applications for this flat, unless the applicant is `listed`."""
    claimed_ids: Collection[int]
    """Those whom any waiting application fits."""
    listed: Candidate | None = None
    """The one resident whom the name and flat fit."""
    removed: Sequence[RemovedResident] = ()
    """Former residents of that name and flat, unless the applicant is `listed`."""
    homes: Sequence[str] = ()
    """The flats in which the applicant could be added: the listed ones that theirs may be, then theirs."""
    other_flats: Sequence[str] = ()
    """The other flats for which the same phone has applied."""
    sender: Sender = field(default_factory=Sender)
    """What their line in a pasted chat shows."""
    nickname_flats: Sequence[str] = ()
    """The other flats whose lines in that chat begin with the same nickname."""

    @property
    def namesakes(self) -> list[Candidate]:
        """The candidates who have exactly the applicant's name."""
        return [row for row in self.candidates if fold_name(row.name) == fold_name(self.name)]

    @property
    def set_apart(self) -> str:
        """The key of `join_rules.SET_APART` that keeps it from being confirmed by a tick, or an empty string."""
        # a role holder who is on no roll may be the listed resident too
        suspects = [row for row in self.namesakes if not self.listed or row == self.listed or not row.flat]
        is_unlisted = self.listed is None
        reasons = {
            "competing": self.has_rival,
            "in_office": any(row.in_office for row in suspects),
            "has_account": any(row.has_account for row in suspects),
            "removed": bool(self.removed),
            "several_flats": bool(self.other_flats),
            "other_sender": bool(self.sender.other_home),
            "doubtful_flat": is_unlisted and len(self.namesakes) == len(self.candidates) == 1,
            "namesake": is_unlisted and bool(self.candidates),
            "not_found": is_unlisted and not self.may_be_added,
            "occupied": is_unlisted and bool(self.housemates or self.fellow_applicants),
        }
        return next((reason for reason, applies in reasons.items() if applies), "")

    @property
    def joined_namesakes(self) -> list[Candidate]:
        """Namesakes at other flats who have an account or want one: one owner of two flats would vote twice."""
        return [row for row in self.namesakes if row != self.listed and not self._is_free(row)]

    @property
    def is_undoubted(self) -> bool:
        """Whether only its sender remains to be checked."""
        is_clear = self.listed is not None and not self.set_apart
        return is_clear and self.sender.gives_name and not (self.joined_namesakes or self.nickname_flats)

    @property
    def choice(self) -> str:
        """Identifies the application with the match that staff were shown."""
        return f"{self.application.request.token}:{self.listed.person_id if self.listed else 0}"

    @property
    def additions(self) -> dict[str, str]:
        """The `homes` by form value, if staff are asked who the applicant is."""
        # the count voids a choice that was made before somebody else appeared at the flat
        known = len(self.candidates) + len(self.housemates) + len(self.fellow_applicants)
        return {f"{self.application.request.token}:0:{known}:{home}": home for home in self.homes}

    @property
    def bulk_choices(self) -> dict[str, Candidate | None]:
        """Who the applicant may be confirmed as among many, by form value; None is somebody new."""
        if self.set_apart not in _ASKED_TOGETHER:
            return {} if self.set_apart else {self.choice: self.listed}
        token = self.application.request.token
        residents = filter(self._is_free, self.candidates + self.housemates)
        return {**{f"{token}:{row.person_id}": row for row in residents}, **dict.fromkeys(self.additions)}

    def _is_free(self, resident: Candidate) -> bool:
        return not (resident.has_account or resident.in_office or resident.person_id in self.claimed_ids)


class ChatReading(NamedTuple):
    """What a pasted chat says about a community's applications. Each of its numbers is in one of the lists."""

    found: list[tuple[join_rules.ChatLine, Match]]
    faults: list[tuple[join_rules.ChatLine, str]]
    """Lines that fit no waiting application, with a key of `join_rules.LINE_FAULTS`."""
    decided: int
    """How many lines concern applications that are decided already."""
    confirmed: Sequence[join_rules.ChatLine] = ()
    absent: Sequence[Match] = ()
    """The waiting applications whose numbers it lacks."""

    def find_named(self, line: join_rules.ChatLine) -> list[Match]:
        """Return the `absent` applicants whom a line names: they may have mistyped or left out their number."""
        text = fold_name(line.text)
        return [match for match in self.absent if fold_name(match.name) in text][: join_rules.MOST_HOUSEMATES]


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
    return db.session.scalar(_select_applications().where(PersonRequest.mac == activation_queries.mac(code)))


def list_waiting(place_id: int) -> Sequence[JoinApplication]:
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
    query = select(func.max(PersonRequest.decided_at)).join(
        JoinApplication, JoinApplication.id == PersonRequest.id
    )
    return db.session.scalar(
        query.where(JoinApplication.person_id == person_id, JoinApplication.way == "recovered")
    )


def list_last_actions(person_id: int) -> Sequence[PendingAction]:
    """Return what a resident came to do when they last applied."""
    last_id = db.session.scalar(select(func.max(JoinApplication.id)).filter_by(person_id=person_id))
    return list_pending_actions(last_id) if last_id else []


def list_pending_actions(application_id: int) -> Sequence[PendingAction]:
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
    query = select(RollEntry.household).where(RollEntry.place_id == place_id, RollEntry.removed_at.is_(None))
    return {read_building(flat) for flat in db.session.scalars(query.distinct())} - {""}


def match_waiting(place: Place, now: datetime) -> list[Match]:
    """Match all of a community's waiting applications, oldest first, in a constant number of queries."""
    waiting = [(row, decrypt_form_data(row.request)) for row in list_waiting(place.id)]
    claims = [(details["name"], details["household"]) for _, details in waiting]
    on_record = find_on_record(place, claims, now) if claims else {}
    removed = find_removed(place.id, claims)
    fitting = {
        claim: [row for row in found.candidates if _fits(row, *claim)] for claim, found in on_record.items()
    }
    claim_counts = Counter(row.person_id for claim in claims for row in fitting[claim])
    flats_by_phone = _list_flats_by_phone(place.id, [(row, details["household"]) for row, details in waiting])
    flats_by_name: defaultdict[str, list[str]] = defaultdict(list)
    names_by_flat: defaultdict[str, list[str]] = defaultdict(list)
    for name, flat in claims:
        flats_by_name[fold_name(name)].append(flat)
        names_by_flat[flat].append(name)
    claimed_flats = FlatIndex(names_by_flat)
    matches = []
    for (application, details), (name, flat) in zip(waiting, claims, strict=True):
        candidates, housemates = on_record[name, flat]
        fits = fitting[name, flat]
        listed = fits[0] if len(fits) == 1 else None
        may_be_added = not (
            any(row.is_exact for row in fits) or details.get("recovery") or place.needs_id_number
        )
        # two unlisted namesakes may be one person twice, wherever they say that they live
        rival_flats = flats_by_name[fold_name(name)]
        if candidates and len(rival_flats) <= join_rules.MOST_COMPARED:
            rival_flats = find_alike_flats(flat, rival_flats)
        shared_flats = [] if listed else claimed_flats.find_alike(flat, join_rules.MOST_COMPARED)
        fellows = [other for shared in shared_flats for other in names_by_flat[shared] if other != name]
        phone_flats = flats_by_phone.get(application.phone_mac, {})
        matches.append(
            Match(
                application,
                name,
                flat,
                candidates,
                may_be_added=may_be_added,
                has_rival=len(rival_flats) > 1 or any(claim_counts[row.person_id] > 1 for row in fits),
                housemates=housemates,
                fellow_applicants=fellows[: join_rules.MOST_HOUSEMATES],
                claimed_ids=claim_counts.keys(),
                listed=listed,
                removed=[] if listed else removed[name, flat],
                homes=_list_homes(flat, candidates + housemates) if may_be_added else [],
                other_flats=[
                    other
                    for other in phone_flats
                    if compare_flats(listed.flat if listed else flat, other) is FlatMatch.DIFFERENT
                    and other != flat
                ],
            )
        )
    return matches


def _fits(candidate: Candidate, name: str, flat: str) -> bool:
    """Return whether a candidate has this name and door, in a flat that may differ only by a part left out."""
    if candidate.is_exact or fold_name(candidate.name) != fold_name(name):
        return candidate.is_exact
    typed, listed = (re.sub("[^0-9]", "", folded(written))[-3:] for written in (flat, candidate.flat))
    return (
        len(typed) == 3 and typed == listed and compare_flats(flat, candidate.flat) is not FlatMatch.DIFFERENT
    )


def _list_homes(flat: str, residents: Sequence[Candidate]) -> list[str]:
    """Return a flat's listed spelling or, if it has none, the listed flats that it may be and then itself."""
    alike = find_alike_flats(flat, dict.fromkeys(row.flat for row in residents if row.flat))
    return [home for home in alike if compare_flats(flat, home) is FlatMatch.SAME][:1] or [*alike, flat]


def _list_flats_by_phone(
    place_id: int, waiting: Sequence[tuple[JoinApplication, str]]
) -> dict[bytes | None, dict[str, None]]:
    """Return the distinct flats of the waiting and the confirmed applications of each phone that has one waiting."""
    marked = [(row.phone_mac, flat) for row, flat in waiting if row.phone_mac]
    query = select(JoinApplication.phone_mac, RollEntry.household).where(
        JoinApplication.phone_mac.in_({mac for mac, _flat in marked}),
        RollEntry.person_id == JoinApplication.person_id,
        RollEntry.place_id == place_id,
        RollEntry.removed_at.is_(None),
    )
    flats: defaultdict[bytes | None, dict[str, None]] = defaultdict(dict)
    for mac, flat in [*marked, *(db.session.execute(query) if marked else ())]:
        if len(flats[mac]) < join_rules.MOST_HOUSEMATES:
            flats[mac][flat] = None
    return flats


def _load_homes(place_id: int) -> dict[int, str]:
    query = select(RollEntry.person_id, RollEntry.household).where(
        RollEntry.place_id == place_id, RollEntry.removed_at.is_(None)
    )
    return {row.person_id: row.household for row in db.session.execute(query.order_by(RollEntry.id))}


def find_on_record(
    place: Place, claims: Collection[tuple[str, str]], now: datetime
) -> dict[tuple[str, str], OnRecord]:
    """Return who on record each (name, flat) may be.

    Residents and role holders of that name are candidates. Unless one is listed at that flat, so are residents whose
    name sounds the same, and those of the flat with a similar name.
    """
    homes = _load_homes(place.id)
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
    if not flats:
        return {}
    residents: defaultdict[str, list[int]] = defaultdict(list)
    for person_id, home in homes.items():
        residents[home].append(person_id)
    index = index_roll(tuple(residents))
    return {
        flat: [key for home in index.find_alike(flat, join_rules.MOST_COMPARED) for key in residents[home]][
            : join_rules.MOST_HOUSEMATES
        ]
        for flat in flats
    }


def match_chat(place: Place, pasted: str, now: datetime, directory: Directory | None = None) -> ChatReading:
    """Find the application behind each pasted number, and what its line shows of the sender.

    A number entered alone needs no name: the applicant is there, and staff are shown whose it is. A caller that
    holds the write lock brings the `directory`.
    """
    lines = join_rules.read_chat(pasted)
    by_number: defaultdict[str, list[Match]] = defaultdict(list)
    for match in match_waiting(place, now):
        by_number[get_check_number(match.application)].append(match)
    outcomes = _load_outcomes(place.id)
    directory = directory or (load_directory(place.id, pasted) if by_number else None)
    readings: defaultdict[int, list[tuple[join_rules.ChatLine, Match]]] = defaultdict(list)
    faults = []
    confirmed = []
    for line in lines:
        if line.number in by_number:
            for match in _read_senders(line, by_number[line.number], directory):
                readings[match.application.id].append((line, match))
        elif outcomes.get(line.number) == "confirmed":
            confirmed.append(line)
        else:
            faults.append(
                (line, "ended" if line.number in outcomes else "unknown" if line.number else "no_number")
            )
    found = []
    for repeats in readings.values():  # somebody who was asked to post again is judged by the better line
        repeats.sort(key=lambda row: (bool(row[1].sender.other_home), not row[1].sender.gives_name))
        found.append(repeats[0])
        faults += [(line, "repeated") for line, _match in repeats[1:]]
    decided_count = sum(line.number in outcomes for line in lines)
    absent = [
        match for matches in by_number.values() for match in matches if match.application.id not in readings
    ]
    return ChatReading(_add_nickname_flats(found), faults, decided_count, confirmed, absent)


def _add_nickname_flats(
    found: list[tuple[join_rules.ChatLine, Match]],
) -> list[tuple[join_rules.ChatLine, Match]]:
    flats: defaultdict[str, list[str]] = defaultdict(list)
    for _line, match in found:
        if match.sender.nickname and len(flats[match.sender.nickname]) < join_rules.MOST_HOUSEMATES:
            flats[match.sender.nickname].append((match.listed or match).flat)

    def list_others(match: Match) -> list[str]:
        shared = dict.fromkeys(flats[match.sender.nickname])
        return [flat for flat in shared if compare_flats(match.flat, flat) is FlatMatch.DIFFERENT]

    return [(line, replace(match, nickname_flats=list_others(match))) for line, match in found]


def _load_outcomes(place_id: int) -> dict[str, str | None]:
    """Return by check number how a community's latest decided applications ended."""
    decided = list_decided(place_id, 0, join_rules.MOST_LINES)
    return {get_check_number(row): row.request.outcome for row in reversed(decided)}


def load_directory(place_id: int, pasted: str) -> Directory | None:
    """Return the roll's names and flats to look for in a chat; None for a number alone. It decrypts every name."""
    lines = join_rules.read_chat(pasted)
    if len(lines) == 1 and not lines[0].words:
        return None
    homes = _load_homes(place_id)
    names = queries.secrets(list(homes), "name")
    return Directory([(names[key], home) for key, home in homes.items() if key in names])


def _read_senders(
    line: join_rules.ChatLine, numbered: list[Match], directory: Directory | None
) -> list[Match]:
    """Return the applications with a line's number. If two have it by chance, the name decides."""
    if directory is None:
        return numbered
    matches = [
        replace(row, sender=directory.read_sender(line.words, row.name, (row.listed or row).flat))
        for row in numbered
    ]
    return [match for match in matches if match.sender.gives_name] or matches
