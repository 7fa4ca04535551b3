"""Assign objections to an impartial officer or a randomly drawn panel, and publish each step."""

from __future__ import annotations

from collections.abc import Sequence
from collections.abc import Set as AbstractSet
from datetime import date, datetime, timedelta
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, exists, func, select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail import interested_parties
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.household_queries import with_households
from micro_projects.community.people.leave import queries as leave_queries
from micro_projects.community.people.models import RoleHolding
from micro_projects.community.people.queries import in_force
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.db.expressions import starts_with
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.log import notifications, random_draws
from micro_projects.disclosure.log.models import LogEntry, Notice, RandomDraw
from micro_projects.disclosure.log.writer import disclose
from micro_projects.disclosure.objections import conflict_queries, queries, rules
from micro_projects.disclosure.objections.models import Objection, ObjectionVote
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.mentions import names_person
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.subject import Subject
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

NUMBER = N_("%(on)s当天（停售则为其后第一期）中国福利彩票3D开奖号码，按开奖次序的三位数字")
TO_SUBSTITUTE = N_("异议%(code)s此前没有人可以办理，现在由代理人办理，时限到%(due)s。")
MOST_SPLITS = 2
DRAW_HOUR = 22
"""The local hour by which the lottery number is published."""


def ruleset_of(notice: Notice) -> Ruleset:
    return cycle_queries.by_id(notice.cycle_id).pack


def barred(objection: Objection, people: Sequence[int]) -> set[int]:
    """Return the ids of people who may not decide an objection: the objector, interested households, and those of
    `people` whom it names, who acted on its subject or decided it before.
    """
    return interested(objection) | queries.took_part(objection, people) | find_named(objection, people)


def find_named(objection: Objection, people: Sequence[int]) -> set[int]:
    """Return those of `people` whom an objection names."""
    names = people_queries.names(people)
    return {person_id for person_id, name in names.items() if names_person(objection.text, name)}


def interested(objection: Objection) -> set[int]:
    """Return the ids of the objector and of everyone with an interest in the subject, including their households."""
    return {objection.person_id} | with_households(find_interested_people(objection))


def find_interested_people(objection: Objection) -> set[int]:
    """Return the ids of people with an interest in an objection's subjects: authors, contractors and relatives."""
    return interested_parties.in_any(
        Subject(subject.kind, subject.id) for subject in queries.against(objection)
    )


class ObjectionSubject(NamedTuple):
    """The subject an objection is filed under, and the ids of the people with an interest in it."""

    row: SubjectRow
    with_part: set[int]


def load_subjects(objections: Sequence[Objection], notice: Notice) -> dict[int | None, ObjectionSubject]:
    """Return the subject row and interested people for objections to one notice, keyed by `subject_id`."""
    rows = conflict_queries.subjects(objections)
    people = interested_parties.find_by_subject(Subject(row.kind, row.id) for row in rows)
    subjects: dict[int | None, ObjectionSubject] = {
        row.id: ObjectionSubject(row, people.get(row.id, set())) for row in rows
    }
    if any(objection.subject_id is None for objection in objections):
        subjects[None] = ObjectionSubject(queries.owner_row(notice), set().union(*people.values()))
    return subjects


def assign(
    by: Actor,
    objection: Objection,
    notice: Notice,
    now: datetime,
    *,
    after: str = "",
    without: AbstractSet[int] = frozenset(),
) -> None:
    """Choose a handler or panel for an objection (see `find`) and assign it with a deadline."""
    hand_to(by, objection, notice, find(objection, notice, now, after, without), now)


class Assignment(NamedTuple):
    """Who should decide an objection: an (authority, person id), or else the candidates for a panel, or nobody."""

    handler: tuple[str, int] | None
    members: Sequence[int] = ()


def list_with_departed_handler(now: datetime, *only: ColumnElement[bool]) -> Sequence[Objection]:
    """Return undecided objections whose handler, or every panellist yet to vote, has left or is away."""
    today = now.astimezone(ZONE).date()
    can_act = exists().where(
        in_force(today),
        Place.id == RoleHolding.place_id,
        starts_with(Notice.path, Place.path),
        leave_queries.is_available(RoleHolding.person_id, today),
    )
    has_handler = can_act.where(
        RoleHolding.person_id == Objection.handler_id, RoleHolding.role == Objection.office
    )
    on_panel = ObjectionVote.lot_id == Objection.panel_lot_id
    has_voter = can_act.where(
        on_panel,
        ObjectionVote.voted_at.is_(None),
        RoleHolding.person_id == ObjectionVote.person_id,
        RoleHolding.role == rules.ROLES["panel"],
    )
    query = (
        select(Objection)
        .join(Notice, Notice.id == Objection.notice_id)
        .where(Objection.state.in_(("received", "acknowledged")), *only)
        .where((Objection.handler_id.is_not(None) & ~has_handler) | (exists().where(on_panel) & ~has_voter))
    )
    return db.session.scalars(query).all()


def hand_to_substitute(holding: RoleHolding, cause: str, by: Actor, now: datetime) -> None:
    """Assign to a new substitute the area's objections for which nobody could be found."""
    query = (
        select(Objection, Notice)
        .join(Notice, Notice.id == Objection.notice_id)
        .where(Objection.state.in_(("received", "acknowledged")), Notice.place_id == holding.place_id)
        .where(Objection.handler_id.is_(None), Objection.office != "panel")
    )
    person_id = holding.person_id
    for objection, notice in db.session.execute(query.order_by(Objection.id)).all():
        if holding.role != rules.get_substitute_office(objection.level) or person_id in barred(
            objection, [person_id]
        ):
            continue
        hand_to(by, objection, notice, Assignment((holding.role, person_id)), now)
        audit_trail.write_audit_entry(
            by, "objection.escalate", Subject("objection", objection.id), now, to=objection.office
        )
        disclose_step(objection, notice, "objection.undecided", TO_SUBSTITUTE, now, due=objection.due_at)
        notifications.notify_about_objection(
            [objection.person_id],
            TO_SUBSTITUTE,
            objection.code,
            now,
            due=objection.due_at,
            private=objection.shielded,
        )


def find(
    objection: Objection, notice: Notice, now: datetime, after: str, without: AbstractSet[int]
) -> Assignment:
    """Choose an impartial handler for an objection at its level, or else the council members to draw a panel from.

    `after` is the authority that missed its deadline and `without` excludes people. An overdue objection goes from
    the sub-district to the district, then to a panel, then to a new panel. After `MOST_SPLITS`, one person decides.
    """
    officers, districts = queries.holders(notice.path, now)
    if is_deadlocked(objection):
        partial_ids = barred(objection, [*officers, *districts]) | without
        return Assignment(rules.chosen_handler(max(objection.level, 1), officers, districts, partial_ids))
    level = rules.LAST_LEVEL if after else objection.level
    if after in ("district", "panel"):
        districts = []
    excluded = barred(objection, [*officers, *districts]) | without
    related_handler = queries.handler_of_related(objection) if level == 0 else None
    if related_handler in officers:  # related objections go to the same handler
        officers = [related_handler, *officers]
    chosen = rules.chosen_handler(level, officers, districts, excluded)
    if chosen or not disclosure_hookspecs.list_council_members.is_implemented():
        return Assignment(chosen)
    return Assignment(None, _list_panel_candidates(objection, notice, now))


def _list_panel_candidates(objection: Objection, notice: Notice, now: datetime) -> list[int]:
    """Return the members to draw from. In a small council these can include the approver and the reviewer.

    Neither judges their own work, and the reviewer is kept free for the appeal if enough others remain.
    """
    members = sorted(
        leave_queries.find_available(disclosure_hookspecs.list_council_members(notice.place_id), now)
    )
    officers, districts = queries.holders(notice.path, now)
    excluded = interested(objection) | find_named(objection, members)
    excluded |= queries.took_part(objection, [*officers, *districts])
    candidates = queries.pick_panel_candidates(
        members, excluded, queries.earlier_panelists(objection.id), rules.PANEL
    )
    others = [member for member in candidates if member not in districts]
    return others if len(others) >= rules.PANEL else candidates


def is_deadlocked(objection: Objection) -> bool:
    """Return whether `MOST_SPLITS` panels have voted on an objection without any two members agreeing."""
    if objection.state != "acknowledged":
        return False
    splits = (
        select(ObjectionVote.lot_id)
        .where(ObjectionVote.objection_id == objection.id)
        .group_by(ObjectionVote.lot_id)
        .having(func.count() > 1, func.count(ObjectionVote.outcome.distinct()) == func.count())
    )
    return len(db.session.scalars(splits).all()) >= MOST_SPLITS


def hand_to(by: Actor, objection: Objection, notice: Notice, found: Assignment, now: datetime) -> None:
    """Assign an objection to `found` and set its deadline. If nobody was found, the district is responsible."""
    objection.due_at = _compute_deadline(objection, notice, now)
    if found.members:
        _prepare_panel(by, objection, notice, found.members, now)
        return
    objection.office, objection.handler_id = found.handler or ("district", None)
    objection.panel_lot_id = None
    if found.handler:
        notifications.notify_about_objection(
            [objection.handler_id], notifications.HANDLE, objection.code, now, due=objection.due_at
        )


def _compute_deadline(objection: Objection, notice: Notice, now: datetime) -> datetime:
    """Return the deadline, counted from `now`, for acknowledging or deciding an objection."""
    ruleset = ruleset_of(notice)
    received = objection.state == "received"
    return place_queries.due_after(now, ruleset.acknowledge_days if received else ruleset.decide_days)


def _prepare_panel(
    by: Actor, objection: Objection, notice: Notice, candidate_ids: Sequence[int], now: datetime
) -> None:
    """Prepare the public random draw of an objection's panel, using the next day's lottery number."""
    objection.handler_id = None
    draw_at = now.astimezone(ZONE).replace(hour=DRAW_HOUR, minute=0, second=0, microsecond=0)
    draw_at += timedelta(days=1)
    source = build_message(NUMBER, on={"day": draw_at.isoformat()}).chinese()
    preparer = CLOCK_ACTOR if by.person_id == objection.person_id else by  # the objector only set it off
    draw = random_draws.prepare(
        preparer, "panel", subject_row(objection, notice), candidate_ids, source, draw_at, now
    )
    objection.office = "panel"
    objection.panel_lot_id = draw.id
    db.session.flush()


def seat_panel(lot: RandomDraw, member_ids: Sequence[int], by: Actor, now: datetime) -> None:
    """Appoint the first three members of a completed draw as the objection's panel and notify them."""
    objection = queries.of_draw(lot.id)
    if objection is None or objection.state not in ("received", "acknowledged"):
        return  # withdrawn, or superseded by another draw
    seated = member_ids[: rules.PANEL]
    db.session.add_all(
        ObjectionVote(lot_id=lot.id, person_id=person, objection_id=objection.id) for person in seated
    )
    objection.due_at = _compute_deadline(objection, queries.notice_of(objection), now)
    ref = Subject("objection", objection.id)
    audit_trail.write_audit_entry(by, "objection.seat_panel", ref, now, lot=lot.code, members=list(seated))
    msgid = notifications.DRAWN if len(seated) == rules.PANEL else notifications.DRAWN_FEWER
    notifications.notify_about_objection(seated, msgid, objection.code, now, due=objection.due_at)


def subject_row(objection: Objection, notice: Notice) -> SubjectRow:
    """Return an objection's subject, or the notice's owner if it is against the procedure."""
    if objection.subject_id is None:
        return queries.owner_row(notice)
    return db.session.get_one(SubjectRow, objection.subject_id)


def disclose_step(
    objection: Objection,
    notice: Notice,
    kind: str,
    msgid: str,
    now: datetime,
    *,
    answer: str | None = None,
    given_on: date | None = None,
    row: SubjectRow | None = None,
    **params: Any,
) -> LogEntry:
    """Publish one step of an objection to the log, with codes and dates but no names, and return the entry.

    An `answer` is stored in full as a separate part. Pass `row` if the subject is already loaded.
    """
    row = row or subject_row(objection, notice)
    available = {"about": row.code, "code": objection.code, "notice": notice.code, **params}
    facts = {name: value for name, value in available.items() if f"%({name})" in msgid}
    return disclose(
        kind,
        build_message(msgid, **facts),
        place_id=notice.place_id,
        path=notice.path,
        at=now,
        ref=Subject(row.kind, row.id),
        code=row.code,
        facts={
            "against": row.code if objection.subject_id is not None else "procedure",
            "channel": objection.channel,
            "due_at": objection.due_at.isoformat() if objection.due_at else None,
            "level": objection.level,
            "notice": notice.code,
            "objection": objection.code,
            "office": objection.office,
            "outcome": objection.outcome,
            "received_at": objection.received_at.isoformat(),
            "state": objection.state,
            **({"happened_on": given_on.isoformat()} if given_on else {}),
        },
        attachments={"answer": ("text/plain", answer.encode())} if answer else None,
    )
