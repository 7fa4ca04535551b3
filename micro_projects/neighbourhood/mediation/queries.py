"""Queries for confidential cases, restricted to what the given person may read."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, func, or_, select

from micro_projects.community.audit_trail.time_placeholders import Moment
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.leave import queries as leave_queries
from micro_projects.community.people.models import Person, RoleHolding
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.mentions import names_person
from micro_projects.kernel.refusal import require, require_found
from micro_projects.neighbourhood.mediation import rules, sealing
from micro_projects.neighbourhood.mediation.models import (
    LegalQuestion,
    Mediation,
    MediationLine,
    MediationPart,
)
from micro_projects.web import paging
from micro_projects.web.formatting import ZONE

COUNSEL = frozenset({"counsel"})


class Case(NamedTuple):
    """A mediation with its participants and the viewer's own participation."""

    mediation: Mediation
    parts: Sequence[MediationPart]
    mine: MediationPart

    def person(self, part: MediationPart) -> int:
        return int(sealing.opened(self.mediation.key, part.person)["person"])

    def people(self, *wanted: str) -> list[int]:
        return [self.person(part) for part in self.parts if part.part in wanted]

    @property
    def is_in_person(self) -> bool:
        """Whether the other party has not joined online, so that the mediator records both parties' answers."""
        return all(part.part != "other" for part in self.parts)


def case(by: Actor, token: str) -> Case:
    """Return the mediation with this token. Anyone but a party or the accepted mediator gets a 404."""
    mediation = require_found(
        db.session.scalar(select(Mediation).where(Mediation.token == token)), rules.NO_CASE
    )
    participants = parts(mediation.id)
    person_hash = sealing.hash_person_id(by.id)
    own_part = require_found(
        next((part for part in participants if part.who == person_hash), None), rules.NO_CASE
    )
    require(mediation.key is not None and _filter_readable([(mediation, own_part)]), rules.NO_CASE)
    return Case(mediation, participants, own_part)


def _filter_readable(
    participations: Sequence[tuple[Mediation, MediationPart]],
) -> list[tuple[Mediation, MediationPart]]:
    """Filter (mediation, participant) pairs to those of a party or of a mediator whom both parties accepted.

    For abandoned cases the state does not show acceptance, so their history is read in one extra query.
    """
    keys = {
        row.id: row.key
        for row, part in participations
        if part.part == "mediator" and row.state in rules.BROKEN_OFF
    }
    acts: dict[int, list[str]] = {key: [] for key in keys}
    if keys:
        query = select(MediationLine).where(MediationLine.mediation_id.in_(keys)).order_by(MediationLine.id)
        for line in db.session.scalars(query):
            acts[line.mediation_id].append(sealing.opened(keys[line.mediation_id], line.sealed)["act"])

    def is_mediator_accepted(row: Mediation) -> bool:
        """Return whether both parties accepted the mediation's latest mediator."""
        return rules.accepted(acts[row.id]) if row.id in acts else row.state != "choosing"

    return [
        (row, part)
        for row, part in participations
        if part.part in rules.PARTIES or (part.part == "mediator" and is_mediator_accepted(row))
    ]


def parts(mediation_id: int) -> Sequence[MediationPart]:
    query = select(MediationPart).where(MediationPart.mediation_id == mediation_id)
    return db.session.scalars(query.order_by(MediationPart.id)).all()


def invited(code: str) -> Mediation | None:
    return db.session.scalar(select(Mediation).where(Mediation.code == sealing.code_index(code)))


class HistoryEntry(NamedTuple):
    act: str
    by: str
    text: str
    at: datetime
    code: str
    """The invitation, in the first line."""
    until: str
    """For an agreement: the date by which it must be performed."""


def load_history(case_: Case) -> list[HistoryEntry]:
    query = select(MediationLine).where(MediationLine.mediation_id == case_.mediation.id)
    rows = db.session.scalars(query.order_by(MediationLine.id)).all()
    entries: list[tuple[dict[str, Any], datetime]] = [
        (sealing.opened(case_.mediation.key, row.sealed), row.at) for row in rows
    ]
    names = people_queries.names([entry["by"] for entry, _ in entries if entry["by"]])
    return [
        HistoryEntry(
            entry["act"],
            names.get(entry["by"], ""),
            entry["text"],
            at,
            entry.get("code", ""),
            entry.get("until", ""),
        )
        for entry, at in entries
        if entry["act"] != "consent" or case_.mine.part != "other"  # contact details are for the mediator
    ]


def get_performance_date(case_: Case) -> str:
    """Return the ISO date by which the latest drafted agreement must be performed."""
    return next(line.until for line in reversed(load_history(case_)) if line.act == "draft")


def list_own_cases(person_id: int, before: int = 0) -> paging.Page[tuple[Mediation, MediationPart]]:
    """Return a page of the mediations a person can read, newest first, with ids below `before`."""
    page = paging.page(_list_participations(person_id, before, paging.SIZE + 1), lambda row: row[0].id)
    return paging.Page(_filter_readable(page.rows), page.next_key)


def _list_participations(
    person_id: int, before: int = 0, limit: int | None = None
) -> list[tuple[Mediation, MediationPart]]:
    """Return a person's (mediation, participant) pairs, newest first.

    Leave out erased cases, and those where they are a rejected or merely proposed mediator.
    """
    query = (
        select(Mediation, MediationPart)
        .join(MediationPart, MediationPart.mediation_id == Mediation.id)
        .where(
            MediationPart.who == sealing.hash_person_id(person_id),
            Mediation.key.is_not(None),
            or_(
                MediationPart.part.in_(rules.PARTIES),
                (MediationPart.part == "mediator") & (Mediation.state != "choosing"),
            ),
        )
        .order_by(Mediation.id.desc())
        .limit(limit)
    )
    if before:
        query = query.where(Mediation.id < before)
    return [(row[0], row[1]) for row in db.session.execute(query)]


def has_any(person_id: int) -> bool:
    """Return whether a person has a readable mediation or legal question. The audit trail does not record this."""
    is_own = (LegalQuestion.who == sealing.hash_person_id(person_id)) & LegalQuestion.key.is_not(None)
    return bool(
        _filter_readable(_list_participations(person_id))
        or db.session.scalar(select(LegalQuestion.id).where(is_own).limit(1))
    )


def candidates(place: Place, now: datetime) -> dict[int, int]:
    """Return the current caseload of each mediator serving the community, by person id."""
    mediator_ids = leave_queries.find_available_holders(place.path, rules.OFFICES, now)
    keys = {sealing.hash_person_id(person): person for person in mediator_ids}
    query = (
        select(MediationPart.who, func.count())
        .join(Mediation, Mediation.id == MediationPart.mediation_id)
        .where(
            MediationPart.who.in_(keys),
            MediationPart.part == "mediator",
            Mediation.state.not_in(rules.MACHINE.finals),
        )
        .group_by(MediationPart.who)
    )
    caseloads = {keys[row[0]]: row[1] for row in db.session.execute(query)}
    return {person: caseloads.get(person, 0) for person in mediator_ids}


def list_office_holders(place: Place, roles: Sequence[str], now: datetime) -> Sequence[Person]:
    person_ids = [holder.person_id for holder in people_queries.holders(place.path, now, roles)]
    return db.session.scalars(select(Person).where(Person.id.in_(person_ids)).order_by(Person.id)).all()


def find_named(person_ids: Collection[int], text: str) -> set[int]:
    """Return those of these people whom the text names, by their public or their full name."""
    return {
        person_id
        for person_id, name in people_queries.names(list(person_ids)).items()
        if names_person(text, name) or names_person(text, people_queries.secret(person_id, "name") or "")
    }


def find_excluded(mediation: Mediation, candidate_ids: Collection[int]) -> set[int]:
    """Return the mediators whom the applicant excluded, or named in the request or the contact details."""
    lines = db.session.scalars(select(MediationLine.sealed).where(MediationLine.mediation_id == mediation.id))
    entries = [
        entry
        for line in lines
        if (entry := sealing.opened(mediation.key, line))["act"] in ("request", "consent")
    ]
    excluded = {int(person_id) for entry in entries for person_id in entry.get("excluded", "").split()}
    return excluded | find_named(candidate_ids, "|".join(entry["text"] for entry in entries))


def out_of_office(now: datetime, mediation_id: int | None = None) -> list[MediationPart]:
    """Return the mediators whose term has ended, in all active cases or in one."""
    query = (
        select(MediationPart, Mediation.key, Place.path)
        .join(Mediation, Mediation.id == MediationPart.mediation_id)
        .join(Place, Place.id == Mediation.place_id)
        .where(MediationPart.part == "mediator", Mediation.state.in_(rules.MEDIATED))
        .order_by(MediationPart.id)
    )
    rows = db.session.execute(query.where(Mediation.id == mediation_id) if mediation_id else query).all()
    terms = (
        select(RoleHolding.person_id, Place.path)
        .join(Place, Place.id == RoleHolding.place_id)
        .where(RoleHolding.role.in_(rules.OFFICES), people_queries.in_force(now.astimezone(ZONE).date()))
    )
    holdings = {(person, path) for person, path in db.session.execute(terms)} if rows else set()

    def is_in_office(part: MediationPart, key: bytes | None, path: str) -> bool:
        """Return whether the mediator still holds a mediating role for the area at `path`."""
        person = sealing.opened(key, part.person)["person"]
        return any((person, above) in holdings for above in people_queries.list_ancestor_paths(path))

    return [
        part
        for part, key, path in rows
        if key and not (sealing.is_lost(key) or is_in_office(part, key, path))
    ]


# Legal questions


def question(by: Actor, token: str) -> tuple[LegalQuestion, Place]:
    """Return a legal question and its community. Anyone but the asker or the question's counsel gets a 404."""
    query = select(LegalQuestion, Place).join(Place, Place.id == LegalQuestion.place_id)
    row = require_found(db.session.execute(query.where(LegalQuestion.token == token)).first(), rules.NO_CASE)
    legal_question = row[0]
    place = row[1]
    can_read = legal_question.who == sealing.hash_person_id(by.id) or (
        by.holds(COUNSEL, place.path) and not _is_about(legal_question, by)
    )
    require(
        can_read and legal_question.key is not None and not sealing.is_lost(legal_question.key), rules.NO_CASE
    )
    return legal_question, place


def _is_about(row: LegalQuestion, counsel: Actor) -> bool:
    """Return whether the asker kept the question from this counsel."""
    return counsel.id in sealing.opened(row.key, row.question).get("excluded", ())


def questions(by: Actor, before: int = 0) -> paging.Page[LegalQuestion]:
    """Return a page of legal questions that the actor asked or is the counsel for, newest first."""
    paths = [holding.path for holding in by.holdings if holding.role in COUNSEL]
    served = [Place.path.startswith(path) for path in paths]
    query = (
        select(LegalQuestion)
        .join(Place, Place.id == LegalQuestion.place_id)
        .where(
            LegalQuestion.key.is_not(None), or_(LegalQuestion.who == sealing.hash_person_id(by.id), *served)
        )
        .order_by(LegalQuestion.id.desc())
        .limit(paging.SIZE + 1)
    )
    if before:
        query = query.where(LegalQuestion.id < before)
    page = paging.page(db.session.scalars(query).all(), lambda row: row.id)
    return paging.Page([row for row in page.rows if not _is_about(row, by)], page.next_key)


def counsel_for(asker: int, place: Place, now: datetime, excluded: Collection[int] = ()) -> bool:
    """Return whether the community currently has a legal counsel other than `asker` and the `excluded`."""
    return any(
        holder.person_id not in (asker, *excluded)
        for holder in people_queries.holders(place.path, now, tuple(COUNSEL))
    )


def kept_too_long(now: Moment) -> ColumnElement[bool]:
    """Match expired legal questions that an earlier release left without an erasure deadline."""
    has_no_expiry = LegalQuestion.due_at.is_(None) & LegalQuestion.key.is_not(None)
    return has_no_expiry & (LegalQuestion.asked_at <= now - rules.FORGOTTEN)


# Public statistics


def counts(place_id: int, until: datetime) -> dict[tuple[str, str], int]:
    """Count mediations ended before `until` by (kind, outcome), rounded down for privacy."""
    query = (
        select(Mediation.kind, Mediation.state, func.count())
        .where(Mediation.place_id == place_id, Mediation.ended_at < until)
        .group_by(Mediation.kind, Mediation.state)
    )
    sums: dict[tuple[str, str], int] = {}
    for kind, state, count in db.session.execute(query):
        key = (kind, rules.outcome(state))
        sums[key] = sums.get(key, 0) + count
    return {key: rules.shown(count) for key, count in sums.items()}


def answered(place_id: int, until: datetime) -> tuple[int, int]:
    """Count the questions answered before `until`, and the late ones, rounded down for privacy."""
    query = select(func.count(), func.count().filter(LegalQuestion.late)).where(
        LegalQuestion.place_id == place_id, LegalQuestion.answered_at < until
    )
    total, late = db.session.execute(query).one()
    return rules.shown(total), rules.shown(late)


def list_barred_counsel(question: Mapping[str, Any]) -> set[int]:
    """Return who may not answer an opened legal question: its author, and whoever they excluded."""
    return {question["by"], *question.get("excluded", ())}
