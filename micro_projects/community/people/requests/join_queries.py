"""Find applications from the joining link, and match them against the roll."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import Select, func, select

from micro_projects.community.people import queries
from micro_projects.community.people.activation import queries as activation_queries
from micro_projects.community.people.matching import bare, may_be_one_name
from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.recovery.rules import derive_check_number
from micro_projects.community.people.requests import join_rules
from micro_projects.community.people.requests.join_models import JoinApplication, PendingAction
from micro_projects.community.people.requests.models import PersonRequest
from micro_projects.community.people.requests.queries import decrypt_form_data
from micro_projects.community.people.roll.flat_queries import find_namesakes
from micro_projects.community.people.roll.flat_rules import FlatMatch, compare_flats, folded
from micro_projects.community.places.models import Place
from micro_projects.extensions import db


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

    @property
    def set_apart(self) -> str:
        """The key of `join_rules.SET_APART` that keeps it from being confirmed in bulk, or an empty string."""
        reasons = {
            "competing": self.has_rival,
            "in_office": any(candidate.in_office for candidate in self.candidates),
            "namesake": len(self.candidates) > 1
            or any(bare(candidate.name) != bare(self.name) for candidate in self.candidates),
            "has_account": any(candidate.has_account for candidate in self.candidates),
            "doubtful_flat": any(not candidate.is_exact for candidate in self.candidates),
            "not_found": not self.candidates and not self.may_be_added,
        }
        return next((reason for reason, applies in reasons.items() if applies), "")

    @property
    def choice(self) -> str:
        """Identifies the application with the match that staff were shown."""
        return f"{self.application.request.token}:{self.candidates[0].person_id if self.candidates else 0}"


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


def match_waiting(place: Place, now: datetime) -> list[Match]:
    """Match all of a community's waiting applications, oldest first, in a constant number of queries."""
    waiting = [(row, decrypt_form_data(row.request)) for row in list_waiting(place.id)]
    claims = [(details["name"], details["household"]) for _, details in waiting]
    candidates = find_candidates(place, claims, now) if claims else {}
    flats_by_name: defaultdict[str, list[str]] = defaultdict(list)
    for name, flat in claims:
        flats_by_name[bare(name)].append(flat)
    matches = []
    for (application, details), (name, flat) in zip(waiting, claims, strict=True):
        is_listed = any(candidate.is_exact for candidate in candidates[name, flat])
        alike = [compare_flats(flat, other) is not FlatMatch.DIFFERENT for other in flats_by_name[bare(name)]]
        matches.append(
            Match(
                application,
                name,
                flat,
                candidates[name, flat],
                may_be_added=not (is_listed or details.get("recovery") or place.needs_id_number),
                # two unlisted namesakes may be one person twice, wherever they say that they live
                has_rival=sum(alike) > 1 or (len(alike) > 1 and not candidates[name, flat]),
            )
        )
    return matches


def find_candidates(
    place: Place, claims: Collection[tuple[str, str]], now: datetime
) -> dict[tuple[str, str], list[Candidate]]:
    """Return who on record each (name, flat) may be: residents and role holders of that name or, if no resident has
    it, those with a similar name in that flat.
    """
    namesakes = find_namesakes(place.id, {name for name, _ in claims})
    households = _load_households(place.id, {folded(flat) for name, flat in claims if not namesakes[name]})
    holders: defaultdict[str, dict[int, tuple[str, str]]] = defaultdict(dict)
    for holder in queries.holders(place.path, now):
        holders[bare(holder.name)][holder.person_id] = (holder.name, "")
    people: dict[tuple[str, str], dict[int, tuple[str, str]]] = {}
    for name, flat in claims:
        listed = {row.person_id: (row.name, row.flat) for row in namesakes[name]} or {
            person_id: known
            for person_id, known in households[folded(flat)].items()
            if may_be_one_name(name, known[0])
        }
        people[name, flat] = holders[bare(name)] | listed
    person_ids = list({person_id for found in people.values() for person_id in found})
    logins = activation_queries.logins(person_ids)
    ties = activation_queries.ties(person_ids, now)
    return {
        (name, flat): [
            Candidate(
                person_id,
                known_name,
                known_flat,
                is_exact=bare(known_name) == bare(name) and compare_flats(flat, known_flat) is FlatMatch.SAME,
                has_account=person_id in logins,
                in_office=bool(ties[person_id].roles),
            )
            for person_id, (known_name, known_flat) in found.items()
        ]
        for (name, flat), found in people.items()
    }


def _load_households(place_id: int, flats: Collection[str]) -> defaultdict[str, dict[int, tuple[str, str]]]:
    """Return (name, flat) by person id for each of these folded flats."""
    query = select(RollEntry.person_id, RollEntry.household).where(
        RollEntry.place_id == place_id, RollEntry.removed_at.is_(None)
    )
    rows = db.session.execute(query).all() if flats else ()
    homes = {person_id: flat for person_id, flat in rows if folded(flat) in flats}
    households: defaultdict[str, dict[int, tuple[str, str]]] = defaultdict(dict)
    for person_id, name in queries.secrets(list(homes), "name").items():
        households[folded(homes[person_id])][person_id] = (name, homes[person_id])
    return households


def match_chat(place: Place, pasted: str, now: datetime) -> ChatReading:
    """Find the application behind each pasted line. Both its number and its name must fit.

    A number entered alone needs no name: the applicant is there, and staff are shown whose it is.
    """
    lines = join_rules.read_chat(pasted)
    is_number_alone = len(lines) == 1 and lines[0].text == lines[0].number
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
        if named:
            found |= {match.application.id: (line, match) for match in named}
        elif line.number in decided:
            decided_count += 1
        else:
            faults.append((line, "other_name" if numbered else "unknown"))
    return ChatReading(list(found.values()), faults, decided_count)
