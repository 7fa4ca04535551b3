"""Actions for requesting mediation, answering an invitation and choosing a mediator."""

from __future__ import annotations

import secrets
from collections.abc import Collection
from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import RollEntry
from micro_projects.community.places.models import Place
from micro_projects.deliberation.council.recusals.conflict_detection import close_to
from micro_projects.extensions import db
from micro_projects.kernel import base32
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require, require_found
from micro_projects.kernel.subject import Subject
from micro_projects.kernel.text import clean_paragraphs
from micro_projects.neighbourhood.deadline_jobs import whole_days
from micro_projects.neighbourhood.mediation import notifications, queries, rules, sealing
from micro_projects.neighbourhood.mediation.models import Mediation, MediationLine, MediationPart
from micro_projects.neighbourhood.mediation.queries import Case
from micro_projects.neighbourhood.mediation.rules import MACHINE
from micro_projects.neighbourhood.mediation.sealing import UNNAMED
from micro_projects.web.access import NOT_ALLOWED, permit
from micro_projects.web.formatting import ZONE


def request(
    by: Actor,
    place: Place,
    kind: str,
    text: str,
    now: datetime,
    *,
    contact: str = "",
    resident: RollEntry | None = None,
    excluded: Collection[int] = (),
) -> Mediation:
    """Create and return a mediation case, with an invitation code for the other party.

    Giving `contact`, how to reach both parties, is consent for a mediator to read it and approach them. A worker
    passes the `resident` at the counter, and cannot read the case afterwards. No mediator in `excluded` gets it.
    """
    permit(by, "mediation.request", place.id, place.path)
    if resident:
        require(by.holds(frozenset({"worker"}), place.path) and resident.place_id == place.id, NOT_ALLOWED)
        require(contact, rules.CONSENT_NEEDED)
    else:
        require(by.roll_entry(place.id) is not None, NOT_ALLOWED)
    applicant = resident.person_id if resident else by.id
    require(kind in rules.KINDS and clean_paragraphs(text), rules.SAYS_NOTHING)
    code = base32.generate_code(rules.CODE_LENGTH)
    mediation = Mediation(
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
    db.session.add(mediation)
    db.session.flush()
    _add_participant(mediation, "party", applicant)
    add_history_entry(
        mediation,
        "request",
        applicant,
        now,
        clean_paragraphs(text),
        code=code,
        excluded=" ".join(map(str, excluded)),
    )
    audit_trail.write_audit_entry(UNNAMED, "mediation.request", Subject("mediation", mediation.id), now)
    if contact:
        _call_mediator(mediation, applicant, contact, now)
    return mediation


def consent(by: Actor, case: Case, contact: str, now: datetime, *, excluded: Collection[int] = ()) -> None:
    """Pass the applicant's waiting request to a mediator, who approaches the other party."""
    permit(by, "mediation.speak", 0, "")
    require(case.mediation.state == "requested" and not case.people("mediator"), rules.NOT_NOW)
    _call_mediator(case.mediation, by.id, contact, now, excluded)


def _call_mediator(
    mediation: Mediation, applicant: int, contact: str, now: datetime, excluded: Collection[int] = ()
) -> None:
    """Record the consent and assign a mediator. Raises `Refused` if the community has none who is free to act."""
    require(clean_paragraphs(contact), rules.SAYS_NOTHING)
    add_history_entry(
        mediation, "consent", applicant, now, clean_paragraphs(contact), excluded=" ".join(map(str, excluded))
    )
    audit_trail.write_audit_entry(UNNAMED, "mediation.consent", Subject("mediation", mediation.id), now)
    mediation.due_at = now + rules.TO_JOIN
    require(_propose_mediator(mediation, now), rules.NO_MEDIATOR)


def answer_invitation(by: Actor, typed: str, willing: bool, now: datetime) -> Mediation:
    """Accept or refuse the invitation with the code `typed`, which must not be the actor's own."""
    permit(by, "mediation.join", 0, "")
    mediation = require_found(queries.invited(base32.normalize_code(typed)), rules.NO_CODE)
    participants = queries.parts(mediation.id)
    require(
        all(participant.who != sealing.hash_person_id(by.id) for participant in participants), rules.OWN_CODE
    )
    mediation.code = None
    recipients = [
        _decrypt_person_id(mediation, participant)
        for participant in participants
        if participant.part in rules.READERS
    ]
    if not willing:
        transition(mediation, "refuse", now)
        notifications.tell(recipients, now)
        return mediation
    _add_participant(mediation, "other", by.id)
    add_history_entry(mediation, "join", by.id, now)
    transition(mediation, "join", now, now + rules.TO_CHOOSE)
    _propose_mediator(mediation, now)
    return mediation


def _propose_mediator(mediation: Mediation, now: datetime) -> bool:
    """Find the next mediator with no conflict of interest; return whether there is one.

    Two parties online are asked to accept; otherwise the mediator approaches them. Without one, a begun case ends.
    """
    participants = queries.parts(mediation.id)
    for participant in participants:
        participant.said = None
    parties = [
        _decrypt_person_id(mediation, participant)
        for participant in participants
        if participant.part in rules.PARTIES
    ]
    place = db.session.get_one(Place, mediation.place_id)
    recused = {
        _decrypt_person_id(mediation, participant)
        for participant in participants
        if participant.part != "mediator"
    }
    for home in {place.id, *(place_id for place_id, _name in people_queries.rolls_of(parties).values())}:
        recused |= close_to(home, parties, now.astimezone(ZONE).date())
    candidates = queries.candidates(place, now)
    recused |= queries.find_excluded(mediation, candidates)
    notifications.tell(parties, now)
    if current := next(
        (participant for participant in participants if participant.part == "mediator"), None
    ):  # who made the approach
        if _decrypt_person_id(mediation, current) in candidates.keys() - recused:
            add_history_entry(mediation, "propose", _decrypt_person_id(mediation, current), now)
            return True
        current.part = "aside"
    person = rules.chosen(candidates, recused)
    if person is None:
        add_history_entry(mediation, "nobody", None, now)
        if mediation.state != "requested":
            transition(mediation, "lapse", now)
        return False
    _add_participant(mediation, "mediator", person)
    online = any(participant.part == "other" for participant in participants)
    add_history_entry(mediation, "propose" if online else "intake", person, now)
    if not online:
        notifications.tell([person], now, notifications.ASSIGNED)
        if mediation.state == "choosing":
            transition(mediation, "begin", now, now + rules.TO_TALK)
    return True


def may_change_mediator(case: Case) -> bool:
    """Return whether the viewer is a party who can ask to replace a mediator who already has the case."""
    is_mediated = case.mediation.state in ("requested", "talking") and bool(case.people("mediator"))
    return is_mediated and case.mine.part in rules.PARTIES


def answer_mediator(by: Actor, case: Case, agreed: bool, now: datetime) -> None:
    """Record a party's acceptance or rejection of the proposed mediator. Mediation begins once both accept."""
    permit(by, "mediation.speak", 0, "")
    mediation = case.mediation
    own_part = case.mine
    if not agreed and may_change_mediator(case):
        add_history_entry(mediation, "reject", by.id, now)
        _change_mediator(case, now)
        return
    require(
        mediation.state == "choosing" and own_part.part in rules.PARTIES and own_part.said is None,
        rules.NOT_NOW,
    )
    if _replace_expired_mediator(mediation, now):  # the scheduler has not replaced them yet
        return
    add_history_entry(mediation, "accept" if agreed else "reject", by.id, now)
    if not agreed:
        _remove_mediator(case)
        mediation.due_at = now + rules.TO_CHOOSE
        audit_trail.write_audit_entry(UNNAMED, "mediation.change", Subject("mediation", mediation.id), now)
        _propose_mediator(mediation, now)
        return
    own_part.said = True
    if all(part.said for part in case.parts if part.part in rules.PARTIES):
        transition(mediation, "begin", now, now + rules.TO_TALK)
        notifications.tell(case.people(*rules.READERS), now)


def recuse(by: Actor, case: Case, now: datetime) -> None:
    permit(by, "mediation.speak", 0, "")
    require(case.mine.part == "mediator", rules.NOT_NOW)
    add_history_entry(case.mediation, "recuse", by.id, now)
    _change_mediator(case, now)


def _change_mediator(case: Case, now: datetime) -> None:
    if case.mediation.state == "requested":
        case.mediation.due_at = now + rules.TO_JOIN
        audit_trail.write_audit_entry(
            UNNAMED, "mediation.change", Subject("mediation", case.mediation.id), now
        )
    else:
        transition(case.mediation, "change", now, now + rules.TO_CHOOSE)
    _remove_mediator(case)
    _propose_mediator(case.mediation, now)


def replace_mediator(by: Actor, mediation: Mediation, now: datetime) -> None:
    """Replace a mediator whose term has ended. Called by the scheduler."""
    permit(by, "mediation.keep_time", 0, "")
    require(_replace_expired_mediator(mediation, now), rules.NOT_DUE)


def _replace_expired_mediator(mediation: Mediation, now: datetime) -> bool:
    """Replace the case's mediator if their term has ended; return whether it had."""
    expired = next(iter(queries.out_of_office(now, mediation.id)), None)
    if expired is None:
        return False
    add_history_entry(mediation, "gone", _decrypt_person_id(mediation, expired), now)
    until = whole_days(now, rules.TO_JOIN if mediation.state == "requested" else rules.TO_CHOOSE)
    if mediation.state == "talking":
        transition(mediation, "change", now, until)
    else:
        mediation.due_at = until
        audit_trail.write_audit_entry(UNNAMED, "mediation.change", Subject("mediation", mediation.id), now)
    expired.part = "aside"
    db.session.flush()
    _propose_mediator(mediation, now)
    return True


def _remove_mediator(case: Case) -> None:
    for part in case.parts:
        if part.part == "mediator":
            part.part = "aside"
    db.session.flush()


# Helpers


def _add_participant(mediation: Mediation, role: str, person_id: int) -> None:
    sealed = sealing.seal(mediation.key, {"person": person_id})
    row = MediationPart(
        mediation_id=mediation.id, part=role, who=sealing.hash_person_id(person_id), person=sealed, said=None
    )
    db.session.add(row)
    db.session.flush()


def _decrypt_person_id(mediation: Mediation, part: MediationPart) -> int:
    return int(sealing.opened(mediation.key, part.person)["person"])


def add_history_entry(
    mediation: Mediation, act: str, by: int | None, now: datetime, text: str = "", **more: str
) -> None:
    """Append an encrypted entry, including its author, to the mediation's history."""
    sealed = sealing.seal(mediation.key, {"act": act, "by": by, "text": text, **more})
    db.session.add(MediationLine(mediation_id=mediation.id, sealed=sealed, at=now))
    db.session.flush()


def transition(mediation: Mediation, act: str, now: datetime, due_at: datetime | None = None) -> None:
    """Apply state transition `act` to a mediation with an anonymous audit entry, and set its next deadline to
    `due_at`. If the case ends, the deadline is instead when its encryption key is destroyed.
    """
    apply_transition(mediation, MACHINE, act, by=UNNAMED, at=now)
    has_ended = mediation.state in MACHINE.finals
    mediation.due_at = now + rules.FORGOTTEN if has_ended else due_at
    mediation.ended_at = now if has_ended else None
    db.session.flush()
