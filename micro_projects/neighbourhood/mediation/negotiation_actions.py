"""Actions during a mediation: messages, the agreement, its follow-up and expired deadlines."""

from __future__ import annotations

from datetime import date, datetime, time, timedelta

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.kernel.subject import Subject
from micro_projects.kernel.text import clean_paragraphs
from micro_projects.neighbourhood.mediation import notifications, queries, rules, sealing
from micro_projects.neighbourhood.mediation.actions import add_history_entry, transition
from micro_projects.neighbourhood.mediation.models import Mediation
from micro_projects.neighbourhood.mediation.queries import Case
from micro_projects.neighbourhood.mediation.rules import MACHINE
from micro_projects.neighbourhood.mediation.sealing import UNNAMED
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE


def say(by: Actor, case: Case, text: str, now: datetime, *, sitting: bool = False) -> None:
    """Add a participant's message to the mediation.

    A message extends the deadline. With `sitting`, the mediator announces a meeting.
    """
    permit(by, "mediation.speak", 0, "")
    require(case.mediation.state == "talking", rules.NOT_NOW)
    require(not sitting or case.mine.part == "mediator", rules.NOT_NOW)
    require(clean_paragraphs(text), rules.SAYS_NOTHING)
    add_history_entry(case.mediation, "sitting" if sitting else "say", by.id, now, clean_paragraphs(text))
    case.mediation.due_at = now + rules.TO_TALK
    audit_trail.write_audit_entry(UNNAMED, "mediation.say", Subject("mediation", case.mediation.id), now)
    _notify_others(by, case, now)


def draft(by: Actor, case: Case, text: str, perform_by: date, now: datetime) -> None:
    """Record the mediator's draft agreement and its performance date, and ask the parties to sign."""
    permit(by, "mediation.speak", 0, "")
    require(case.mine.part == "mediator", rules.NOT_NOW)
    require(clean_paragraphs(text), rules.SAYS_NOTHING)
    today = now.astimezone(ZONE).date()
    require(today < perform_by <= today + rules.LONGEST_TERM, rules.WRONG_DAY)
    _clear_answers(case)
    add_history_entry(
        case.mediation, "draft", by.id, now, clean_paragraphs(text), until=perform_by.isoformat()
    )
    transition(case.mediation, "draft", now, now + rules.TO_SIGN)
    _notify_others(by, case, now)


def retract_draft(by: Actor, case: Case, now: datetime) -> None:
    """Take back, as the mediator, a draft that not both parties have signed."""
    permit(by, "mediation.speak", 0, "")
    require(case.mine.part == "mediator" and case.mediation.state == "signing", rules.NOT_NOW)
    add_history_entry(case.mediation, "retract", by.id, now)
    transition(case.mediation, "reopen", now, now + rules.TO_TALK)
    _notify_others(by, case, now)


def answer_agreement(by: Actor, case: Case, agreed: bool, now: datetime) -> None:
    """Record a party's signature on the draft agreement, or reopen talks. It takes effect once both sign."""
    permit(by, "mediation.speak", 0, "")
    _require_pending_answer(case, "signing")
    add_history_entry(case.mediation, "sign" if agreed else "object", by.id, now)
    if not agreed:
        transition(case.mediation, "reopen", now, now + rules.TO_TALK)
        _notify_others(by, case, now)
        return
    case.mine.said = True
    if _have_all_agreed(case):
        _conclude_agreement(case, now)
        _notify_others(by, case, now)


def _conclude_agreement(case: Case, now: datetime) -> None:
    """Put the agreement into effect until the day after it is due."""
    until = date.fromisoformat(queries.get_performance_date(case))
    after = datetime.combine(until + timedelta(days=1), time(), ZONE)
    transition(case.mediation, "agree", now, max(after, now))


def record_in_person(by: Actor, case: Case, yes: bool, now: datetime) -> None:
    """Record, as the mediator, the parties' answer to the current question of `rules.IN_PERSON`."""
    permit(by, "mediation.speak", 0, "")
    mediation = case.mediation
    require(
        case.mine.part == "mediator" and case.is_in_person and mediation.state in rules.IN_PERSON,
        rules.NOT_NOW,
    )
    mediation.code = None
    if mediation.state == "requested":
        add_history_entry(mediation, "met" if yes else "declined", by.id, now)
        transition(mediation, "join" if yes else "refuse", now)
        if yes:
            transition(mediation, "begin", now, now + rules.TO_TALK)
    elif mediation.state == "asked":
        add_history_entry(mediation, "kept" if yes else "broken", by.id, now)
        transition(mediation, "keep" if yes else "break", now)
    elif yes:
        add_history_entry(mediation, "signed", by.id, now)
        _conclude_agreement(case, now)
    else:
        add_history_entry(mediation, "object", by.id, now)
        transition(mediation, "reopen", now, now + rules.TO_TALK)
    _notify_others(by, case, now)


def answer_kept(by: Actor, case: Case, kept: bool, now: datetime) -> None:
    """Record whether a party considers the agreement performed. It counts as performed only if both say so."""
    permit(by, "mediation.speak", 0, "")
    _require_pending_answer(case, "asked")
    add_history_entry(case.mediation, "kept" if kept else "broken", by.id, now)
    if not kept:
        transition(case.mediation, "break", now)
        _notify_others(by, case, now)
        return
    case.mine.said = True
    if _have_all_agreed(case):
        transition(case.mediation, "keep", now)


def leave(by: Actor, case: Case, now: datetime) -> None:
    permit(by, "mediation.speak", 0, "")
    require(case.mine.part in rules.PARTIES, rules.NOT_NOW)
    add_history_entry(case.mediation, "leave", by.id, now)
    recipients = _get_reader_ids(case) - {by.id}
    case.mediation.code = None
    transition(case.mediation, "withdraw", now)
    notifications.tell(recipients, now)


def fail(by: Actor, case: Case, text: str, now: datetime) -> None:
    """End the mediation without agreement, with the mediator's advice on what to do next."""
    permit(by, "mediation.speak", 0, "")
    require(case.mine.part == "mediator", rules.NOT_NOW)
    require(clean_paragraphs(text), rules.SAYS_NOTHING)
    add_history_entry(case.mediation, "fail", by.id, now, clean_paragraphs(text))
    transition(case.mediation, "fail", now)
    _notify_others(by, case, now)


def handle_deadline(by: Actor, mediation: Mediation, now: datetime) -> None:
    """Handle a mediation's expired deadline: advance or end the case, or destroy the key of an ended one."""
    permit(by, "mediation.keep_time", 0, "")
    require(mediation.due_at is not None and mediation.due_at <= now, rules.NOT_DUE)
    if mediation.state in MACHINE.finals or sealing.is_lost(mediation.key):
        # makes the case unreadable
        mediation.key = None
        mediation.due_at = None
        audit_trail.write_audit_entry(UNNAMED, "mediation.forget", Subject("mediation", mediation.id), now)
        return
    case = Case(mediation, participants := queries.parts(mediation.id), participants[0])
    recipients = _get_reader_ids(case)
    if mediation.state == "signing":
        transition(mediation, "reopen", now, now + rules.TO_TALK)
    elif mediation.state == "agreed":
        _clear_answers(case)
        transition(mediation, "ask", now, now + rules.TO_SAY)
        recipients = set(case.people("mediator") if case.is_in_person else case.people(*rules.PARTIES))
    elif mediation.state == "asked":
        transition(mediation, "rest", now)
    else:
        mediation.code = None
        transition(mediation, "lapse", now)
    notifications.tell(
        recipients, now, notifications.EXPIRED if mediation.state == "lapsed" else notifications.WAITS
    )


def _require_pending_answer(case: Case, state: str) -> None:
    must_answer = case.mine.part in rules.PARTIES and rules.has_turn(
        state, case.mine.part, has_answered=case.mine.said is not None, is_in_person=case.is_in_person
    )
    require(case.mediation.state == state and must_answer, rules.NOT_NOW)


def _clear_answers(case: Case) -> None:
    """Clear the mediation participants' stored yes/no answers before a new question is put to them."""
    for part in case.parts:
        part.said = None
    db.session.flush()


def _have_all_agreed(case: Case) -> bool:
    db.session.flush()
    return all(part.said for part in case.parts if part.part in rules.PARTIES)


def _get_reader_ids(case: Case) -> set[int]:
    """Return the person ids that may read an open case, excluding a mediator who is only proposed."""
    return set(case.people(*(rules.PARTIES if case.mediation.state == "choosing" else rules.READERS)))


def _notify_others(by: Actor, case: Case, now: datetime) -> None:
    notifications.tell(set(case.people(*rules.READERS)) - {by.id}, now)
