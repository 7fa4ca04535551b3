"""The objector's actions on an objection (异议): file, enter on someone's behalf, withdraw, accept and appeal."""

from __future__ import annotations

from dataclasses import dataclass, replace
from datetime import date, datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import directory
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.identity import phone_forms
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.extensions import outage_deadlines
from micro_projects.disclosure.extensions.queries import awaits_extension, gains_days
from micro_projects.disclosure.extensions.rules import DAYS_OWED
from micro_projects.disclosure.log import notifications
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.objections import (
    corrections,
    filing_queries,
    handler_assignment,
    hold_messages,
    queries,
    rules,
)
from micro_projects.disclosure.objections.models import Objection, ObjectionAppeal
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.mentions import names_person
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.kernel.subject import Subject
from micro_projects.web.access import may, permit
from micro_projects.web.formatting import ZONE

SHIELDED = "不公开"  # a confidential objector's public name; stored in Chinese
WITHDRAWN = N_("异议%(code)s由提出人撤回。")
ACCEPTED = {
    rules.REJECTED: N_("异议%(code)s的提出人接受答复，按不成立办结。"),
    rules.HEEDED: N_("异议%(code)s的意见已采纳，提出人接受答复，就此办结。"),
}
WITHDRAWN_BY_STAFF = N_("异议%(code)s由工作人员代提出人撤回。")
ACCEPTED_BY_STAFF = {
    rules.REJECTED: N_("异议%(code)s由工作人员代提出人接受答复，按不成立办结。"),
    rules.HEEDED: N_("异议%(code)s的意见已采纳，由工作人员代提出人接受答复，就此办结。"),
}
APPEALED = {
    "officer": N_("异议%(code)s的提出人申请复核，由街道另一位专员办理，最迟%(due)s受理。"),
    "district": N_("异议%(code)s的提出人申请复核，由区里办理，最迟%(due)s受理。"),
    "panel": N_("异议%(code)s的提出人申请复核，由公开抽签的小组办理，最迟%(due)s受理。"),
}


@dataclass(frozen=True, slots=True)
class ObjectionInput:
    """The content of a new objection. `subject` is None for an objection to the procedure."""

    subject: Subject | None
    text: str
    shielded: bool = False
    affected: str = ""
    """How an objector who is not on the roll is affected."""
    reading_code: bytes | None = None


def file_objection(by: Actor, notice: Notice, said: ObjectionInput, now: datetime) -> Objection:
    """File an objection online and return it."""
    permit(by, "objection.file", notice.place_id, notice.path)
    _require_objection_period(notice, now)
    filed_today = filing_queries.filed_since(notice.id, by.id, rules.day_began(now, ZONE))
    require(filed_today < rules.MOST_A_DAY, rules.TOO_MANY, count=filed_today)
    said = replace(said, subject=_follow_merges(said.subject))
    legal_standing = standing_of(by, notice, said.affected)
    return _create_objection(
        by,
        notice,
        said,
        by.id,
        public_name=by.name,
        channel="web",
        legal_standing=legal_standing,
        received_at=now,
        now=now,
    )


def _follow_merges(subject: Subject | None) -> Subject | None:
    """Return what an objection to a subject holds: the subject, or the one that it was merged into."""
    if subject and disclosure_hookspecs.find_merge_target.is_implemented(subject.kind):
        return disclosure_hookspecs.find_merge_target(subject.kind, subject.id)
    return subject


def standing_of(by: Actor, notice: Notice, affected: str = "") -> str:
    """Return the actor's standing to object (`roll`, `supplier` or `affected`), or an empty string if none."""
    supplier = notice.kind in rules.OF_SUPPLIERS and "contractor" in by.roles
    return rules.standing(by.roll_entry(notice.place_id) is not None, supplier, affected)


def enter_objection(
    by: Actor,
    notice: Notice,
    said: ObjectionInput,
    name: str,
    phone: str,
    box_on: date | None,
    now: datetime,
    *,
    person_id: int | None = None,
    by_phone: bool = False,
) -> Objection:
    """Record and return an objection made at the service counter, or by a letter put in the box on `box_on`.

    A letter that arrived in time counts whenever it is found and holds its subject again, unless everything it
    concerns has already moved on (`Refused`). If the subject has since been merged, it applies to the merged
    proposal.
    """
    permit(by, "objection.enter", notice.place_id, notice.path)
    require(notice.ends_at is not None, rules.NO_PERIOD)
    said = replace(said, subject=_follow_merges(said.subject))
    received_at = now
    if box_on is None:
        _require_objection_period(notice, now, rules.ENTERED_LATE)
    else:
        today = now.astimezone(ZONE).date()
        received_at = rules.in_box_at(box_on, now, ZONE)
        timely = box_on <= today and rules.running(notice.posted_at, notice.ends_at, received_at)
        require(box_on > today or not _is_extension_pending(notice, received_at, now), DAYS_OWED)
        require(timely, rules.BOX_DATE, posted=notice.posted_at, ends=notice.ends_at)
        require(not _has_subject_advanced(notice, said.subject), rules.MOVED_ON)
    person_id = person_id or queries.with_phone_and_name(phone, name)
    namesakes = [] if said.affected.strip() or not name else _list_residents_named(notice, name)
    # A phone that the roll lacks gets a record of its own: it is kept, and no namesake hears of the objection.
    confirmed = [
        person for person in namesakes if not phone or phone_forms(phone) & phone_forms(person.phone)
    ]
    if person_id is None and len(confirmed) == 1:
        person_id = confirmed[0].id
    if person_id is None:
        person_id = people_actions.add_person(by, name, now, phone=phone, objector=notice.code).id
    entry = people_queries.entry_of(person_id)
    is_on_roll = bool(namesakes) or (entry is not None and entry.place_id == notice.place_id)
    legal_standing = rules.standing(is_on_roll, False, said.affected)
    require(legal_standing, rules.NAME_NOT_ON_ROLL)
    public_name = people_queries.names([person_id])[person_id]
    channel = "letter" if box_on else "phone" if by_phone else "counter"
    return _create_objection(
        by, notice, said, person_id, public_name, channel, legal_standing, received_at, now
    )


def _list_residents_named(notice: Notice, name: str) -> list[directory.KnownPerson]:
    place = place_queries.by_id(notice.place_id)
    people = directory.list_namesakes(place, name) or directory.list_namesakes(place, "".join(name.split()))
    return [
        person
        for person in people
        if (entry := people_queries.entry_of(person.id)) and entry.place_id == place.id
    ]


def _has_subject_advanced(notice: Notice, subject: Subject | None) -> bool:
    """Return whether it is too late to enter an objection because its subject has gone on to the next step."""
    # no eligible proposals: only the cycle can move on
    if notice.kind == "D1" and not log_queries.subjects(notice.id):
        return cycle_queries.by_id(notice.cycle_id).state == "ended"
    if notice.kind == "E7":  # suspensions are independent: only its own correction replaces one
        notice = corrections.corrected_by(notice, queries.owner_row(notice).id) or notice
    return queries.moved_on(notice.id, subject.id if subject else None)


def withdraw(by: Actor, objection: Objection, now: datetime) -> None:
    """Withdraw an undecided objection for the objector, lifting its hold and notifying those involved."""
    notice = queries.notice_of(objection)
    behalf = _require_objector_or_helper(by, "objection.withdraw", objection, notice)
    objection.ended_by_staff = behalf is not None
    audit_trail.apply_transition(objection, rules.MACHINE, "withdraw", by=by, at=now, on_behalf_of=behalf)
    _notify_if_assisted(objection, behalf, now)
    objection.due_at = None
    msgid = WITHDRAWN_BY_STAFF if behalf else WITHDRAWN
    handler_assignment.disclose_step(objection, notice, "objection.withdrawn", msgid, now)
    panel = queries.panel(objection) if objection.panel_lot_id else []
    recipients = {
        objection.handler_id,
        *(seat.person_id for seat in panel),
        *handler_assignment.find_interested_people(objection),
    }
    notifications.notify_about_objection(recipients - {objection.person_id}, msgid, objection.code, now)


def accept(by: Actor, objection: Objection, now: datetime) -> None:
    """Record that the objector accepts the answer, closing the objection before the appeal period ends."""
    notice = queries.notice_of(objection)
    behalf = _require_objector_or_helper(by, "objection.accept", objection, notice)
    objection.ended_by_staff = behalf is not None
    audit_trail.apply_transition(objection, rules.MACHINE, "accept", by=by, at=now, on_behalf_of=behalf)
    _notify_if_assisted(objection, behalf, now)
    objection.due_at = None
    msgid = (ACCEPTED_BY_STAFF if behalf else ACCEPTED)[objection.outcome or ""]
    handler_assignment.disclose_step(objection, notice, "objection.settled", msgid, now)


def is_renewable(objection: Objection) -> bool:
    """Return whether a worker ended an objection, it was not filed again, and its subject has not moved on."""
    return (
        objection.ended_by_staff
        and not filing_queries.has_successor(objection)
        and not _has_subject_advanced(queries.notice_of(objection), _get_subject(objection))
    )


def renew_objection(by: Actor, objection: Objection, now: datetime) -> Objection:
    """File again what a worker ended in the actor's name. Like a letter found late, it keeps its first date."""
    notice = queries.notice_of(objection)
    permit(by, "objection.file", notice.place_id, notice.path)
    require(by.id == objection.person_id, rules.NOT_OBJECTOR)
    require(is_renewable(objection), rules.NOT_RENEWABLE)
    content = ObjectionInput(
        _get_subject(objection),
        objection.text,
        objection.shielded,
        objection.affected,
        objection.reading_code,
    )
    return _create_objection(
        by,
        notice,
        content,
        by.id,
        public_name=by.name,
        channel="web",
        legal_standing=objection.standing,
        received_at=objection.received_at,
        now=now,
    )


def _get_subject(objection: Objection) -> Subject | None:
    row = db.session.get(SubjectRow, objection.subject_id) if objection.subject_id else None
    return _follow_merges(Subject(row.kind, row.id)) if row else None


def appeal(by: Actor, objection: Objection, text: str, now: datetime) -> None:
    """Appeal a rejected objection to the next level: the sub-district, then the district. Its hold continues.

    Raises `Refused` if the appeal period is over or the actor is not the objector or a worker assisting them.
    """
    notice = queries.notice_of(objection)
    behalf = _require_objector_or_helper(by, "objection.appeal", objection, notice)
    in_time = objection.due_at is not None and now < objection.due_at
    if not in_time and objection.state == "rejected":
        since = objection.state_since
        days = handler_assignment.ruleset_of(notice).appeal_days
        outage_deadlines.require_none_owed(since, place_queries.due_after(since, days), now)
    require(in_time, rules.APPEAL_LATE)
    audit_trail.apply_transition(objection, rules.MACHINE, "appeal", by=by, at=now, on_behalf_of=behalf)
    objection.level += 1
    objection.outcome = objection.answer = objection.decided_at = None
    db.session.add(ObjectionAppeal(objection_id=objection.id, level=objection.level, text=text, at=now))
    db.session.flush()
    handler_assignment.assign(by, objection, notice, now)
    msgid = APPEALED[objection.office]
    handler_assignment.disclose_step(
        objection, notice, "objection.appealed", msgid, now, due=objection.due_at
    )
    params = {"due": objection.due_at, "private": objection.shielded}
    notifications.notify_about_objection(
        [objection.person_id], hold_messages.TELL_APPEALED.choose(notice), objection.code, now, **params
    )


def _notify_if_assisted(objection: Objection, objector_id: int | None, now: datetime) -> None:
    """Tell the objector that a worker ended the objection in their name."""
    if objector_id is not None:
        message = N_(
            "工作人员已代您办结异议%(code)s。如非您本人意愿，请尽快在异议页面重新提出，或向居务监督委员会反映。"
        )
        notifications.notify_about_objection(
            [objector_id], message, objection.code, now, private=objection.shielded
        )


def _require_objection_period(notice: Notice, now: datetime, too_late: Refusal = rules.PERIOD_OVER) -> None:
    require(notice.ends_at is not None, rules.NO_PERIOD)
    require(not awaits_extension(notice, now), DAYS_OWED)
    require(rules.running(notice.posted_at, notice.ends_at, now), too_late, ends=notice.ends_at)


def _is_extension_pending(notice: Notice, received_at: datetime, now: datetime) -> bool:
    """Return whether the letter arrived after the notice's end while an extension is still pending."""
    return notice.ends_at is not None and notice.ends_at <= received_at and gains_days(notice, now)


def _require_objector_or_helper(by: Actor, act: str, objection: Objection, notice: Notice) -> int | None:
    """Require the objector, or a worker who acts for them.

    Return the objector's id if a worker acts for an offline objector, or None for the objector.
    """
    permit(by, act, notice.place_id, notice.path)
    if by.id == objection.person_id:
        return None
    is_helper = objection.channel != "web" and may(by, "objection.enter", notice.place_id, notice.path)
    require(is_helper and not names_person(objection.text, by.name), rules.NOT_OBJECTOR)
    return objection.person_id


def _create_objection(
    by: Actor,
    notice: Notice,
    content: ObjectionInput,
    person_id: int,
    public_name: str,
    channel: str,
    legal_standing: str,
    received_at: datetime,
    now: datetime,
) -> Objection:
    """Validate, store, assign and publish a new objection, notify those involved and return it."""
    subject_id = content.subject.id if content.subject else None
    require(subject_id is None or filing_queries.in_notice(notice.id, subject_id), rules.NOT_IN_NOTICE)
    if content.subject and content.subject.kind == rules.WHOLE:
        subject_id = None
    require(legal_standing, rules.SAY_HOW)
    # A refusal would tell a worker or a housemate that this person has objected in confidence.
    may_be_other = by.id != person_id or content.reading_code is not None
    duplicate = filing_queries.open_of_person(notice.id, person_id, subject_id, only_named=may_be_other)
    require(duplicate is None, rules.ALREADY_OPEN, code=duplicate.code if duplicate else "")
    number = filing_queries.next_number(notice.id)
    objection = Objection(
        code=f"{notice.code}-O{number}",
        number=number,
        notice_id=notice.id,
        subject_id=subject_id,
        person_id=person_id,
        shielded=content.shielded,
        objector=SHIELDED if content.shielded else public_name,
        standing=legal_standing,
        affected=content.affected,
        reading_code=content.reading_code,
        channel=channel,
        text=content.text,
        received_at=received_at,
        entered_at=now,
        level=0,
        office="officer",
        state=rules.MACHINE.start,
        state_since=now,
    )
    db.session.add(objection)
    db.session.flush()
    handler_assignment.assign(by, objection, notice, now)
    msgid = (hold_messages.RECEIVED_PROCEDURE if subject_id is None else hold_messages.RECEIVED).choose(
        notice
    )
    handler_assignment.disclose_step(
        objection, notice, "objection.received", msgid, now, due=objection.due_at
    )
    behalf = person_id if by.id != person_id else None
    ref = Subject("objection", objection.id)
    audit_trail.write_audit_entry(
        by, "objection.receive", ref, now, on_behalf_of=behalf, objection=objection.code
    )
    notifications.notify_about_objection(
        [person_id],
        notifications.RECEIVED,
        objection.code,
        now,
        due=objection.due_at,
        private=content.shielded,
    )
    row = handler_assignment.subject_row(objection, notice)
    notifications.notify_about_objection(
        handler_assignment.find_interested_people(objection) - {person_id},
        hold_messages.TELL_RECEIVED.choose(notice),
        objection.code,
        now,
        subject=row.code,
        due=objection.due_at,
    )
    return objection
