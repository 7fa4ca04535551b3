"""Actions for requesting mediation, answering an invitation and choosing a mediator."""

from __future__ import annotations

import secrets
from datetime import datetime

from micro_projects.community.journal import actions as journal
from micro_projects.community.journal.actions import apply_transition
from micro_projects.community.people import queries as people
from micro_projects.community.places.models import Place
from micro_projects.deliberation.council.recusals.finding import close_to
from micro_projects.extensions import db
from micro_projects.kernel import base32
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require, require_found
from micro_projects.kernel.subject import Subject
from micro_projects.kernel.text import clean_paragraphs
from micro_projects.neighbourhood.limits import whole_days
from micro_projects.neighbourhood.mediation import notifications, queries, rules, sealing
from micro_projects.neighbourhood.mediation.models import Mediation, MediationLine, MediationPart
from micro_projects.neighbourhood.mediation.queries import Case
from micro_projects.neighbourhood.mediation.rules import MACHINE
from micro_projects.neighbourhood.mediation.sealing import UNNAMED
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE


def request(by: Actor, place: Place, kind: str, text: str, now: datetime) -> Mediation:
    """Create and return a mediation case, with an invitation code for the requester to hand to the other party."""
    permit(by, "mediation.request", place.id, place.path)
    require(kind in rules.KINDS and clean_paragraphs(text), rules.SAYS_NOTHING)
    code = base32.generate_code(rules.CODE_LENGTH)
    made = Mediation(
        place_id=place.id,
        token=secrets.token_urlsafe(12),
        kind=kind,
        key=sealing.new_key(),
        code=sealing.code_index(code),
        due_at=now + rules.TO_JOIN,
        ended_at=None,
        state=MACHINE.start,
        state_since=now,
    )
    db.session.add(made)
    db.session.flush()
    _add_part(made, "party", by.id)
    note(made, "request", by.id, now, clean_paragraphs(text), code=code)
    journal.write_audit_entry(UNNAMED, "mediation.request", Subject("mediation", made.id), now)
    return made


def answer_invitation(by: Actor, typed: str, willing: bool, now: datetime) -> Mediation:
    """Accept or refuse the invitation with code `typed` and return its mediation.

    Raises `Refused` for an unknown code or the actor's own.
    """
    permit(by, "mediation.join", 0, "")
    mediation = require_found(queries.invited(base32.normalize_code(typed)), rules.NO_CODE)
    there = queries.parts(mediation.id)
    require(all(part.who != sealing.hash_person_id(by.id) for part in there), rules.OWN_CODE)
    mediation.code = None
    asked = [_person(mediation, part) for part in there]
    if not willing:
        step(mediation, "refuse", now)
        notifications.tell(asked, now)
        return mediation
    _add_part(mediation, "other", by.id)
    note(mediation, "join", by.id, now)
    step(mediation, "join", now, now + rules.TO_CHOOSE)
    _propose(mediation, now)
    return mediation


def _propose(mediation: Mediation, now: datetime) -> None:
    """Propose the next mediator with no conflict of interest; end the case if there is none."""
    there = queries.parts(mediation.id)
    for part in there:
        part.said = None
    parties = [_person(mediation, part) for part in there if part.part in rules.PARTIES]
    place = db.session.get_one(Place, mediation.place_id)
    apart = {_person(mediation, part) for part in there}
    for home in {place.id, *(place_id for place_id, _name in people.rolls_of(parties).values())}:
        apart |= close_to(home, parties, now.astimezone(ZONE).date())
    person = rules.chosen(queries.candidates(place, now), apart)
    notifications.tell(parties, now)
    if person is None:
        note(mediation, "nobody", None, now)
        step(mediation, "lapse", now)
        return
    _add_part(mediation, "mediator", person)
    note(mediation, "propose", person, now)


def answer_mediator(by: Actor, case: Case, agreed: bool, now: datetime) -> None:
    """Record a party's acceptance or rejection of the proposed mediator. Mediation begins once both accept."""
    permit(by, "mediation.speak", 0, "")
    mediation, mine = case.mediation, case.mine
    require(mediation.state == "choosing" and mine.part in rules.PARTIES and mine.said is None, rules.NOT_NOW)
    if _replace(mediation, now):  # the scheduler has not replaced them yet
        return
    note(mediation, "accept" if agreed else "reject", by.id, now)
    if not agreed:
        _set_aside(case)
        mediation.due_at = now + rules.TO_CHOOSE
        journal.write_audit_entry(UNNAMED, "mediation.change", Subject("mediation", mediation.id), now)
        _propose(mediation, now)
        return
    mine.said = True
    if all(part.said for part in case.parts if part.part in rules.PARTIES):
        step(mediation, "begin", now, now + rules.TO_TALK)
        notifications.tell(case.people(*rules.READERS), now)


def recuse(by: Actor, case: Case, now: datetime) -> None:
    """Recuse the actor as mediator of the case and propose another."""
    permit(by, "mediation.speak", 0, "")
    require(case.mine.part == "mediator", rules.NOT_NOW)
    note(case.mediation, "recuse", by.id, now)
    step(case.mediation, "change", now, now + rules.TO_CHOOSE)
    _set_aside(case)
    _propose(case.mediation, now)


def replace_mediator(by: Actor, mediation: Mediation, now: datetime) -> None:
    """Replace a mediator whose term has ended. Called by the scheduler."""
    permit(by, "mediation.keep_time", 0, "")
    require(_replace(mediation, now), rules.NOT_DUE)


def _replace(mediation: Mediation, now: datetime) -> bool:
    """Replace the case's mediator if their term has ended; return whether it had."""
    gone = next(iter(queries.out_of_office(now, mediation.id)), None)
    if gone is None:
        return False
    note(mediation, "gone", _person(mediation, gone), now)
    until = whole_days(now, rules.TO_CHOOSE)
    if mediation.state == "talking":
        step(mediation, "change", now, until)
    else:
        mediation.due_at = until
        journal.write_audit_entry(UNNAMED, "mediation.change", Subject("mediation", mediation.id), now)
    gone.part = "aside"
    db.session.flush()
    _propose(mediation, now)
    return True


def _set_aside(case: Case) -> None:
    """Mark the current mediator as removed from the case."""
    for part in case.parts:
        if part.part == "mediator":
            part.part = "aside"
    db.session.flush()


# Helpers


def _add_part(mediation: Mediation, part: str, person_id: int) -> None:
    """Add a participant to the mediation, with their identity encrypted."""
    sealed = sealing.seal(mediation.key, {"person": person_id})
    row = MediationPart(
        mediation_id=mediation.id, part=part, who=sealing.hash_person_id(person_id), person=sealed, said=None
    )
    db.session.add(row)
    db.session.flush()


def _person(mediation: Mediation, part: MediationPart) -> int:
    """Decrypt and return a participant's person id."""
    return int(sealing.opened(mediation.key, part.person)["person"])


def note(mediation: Mediation, act: str, by: int | None, now: datetime, text: str = "", **more: str) -> None:
    """Append an encrypted entry, including its author, to the mediation's history."""
    sealed = sealing.seal(mediation.key, {"act": act, "by": by, "text": text, **more})
    db.session.add(MediationLine(mediation_id=mediation.id, sealed=sealed, at=now))
    db.session.flush()


def step(mediation: Mediation, act: str, now: datetime, due_at: datetime | None = None) -> None:
    """Apply state transition `act` to a mediation with an anonymous audit entry, and set its next deadline to
    `due_at`. If the case ends, the deadline is instead when its encryption key is destroyed.
    """
    apply_transition(mediation, MACHINE, act, by=UNNAMED, at=now)
    over = mediation.state in MACHINE.finals
    mediation.due_at = now + rules.FORGOTTEN if over else due_at
    mediation.ended_at = now if over else None
    db.session.flush()
