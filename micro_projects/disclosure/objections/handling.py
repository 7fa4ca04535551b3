"""Who holds an objection: an officer without part, else a panel drawn by lot; and how each step is disclosed."""

from __future__ import annotations

from collections.abc import Sequence
from collections.abc import Set as AbstractSet
from datetime import datetime, timedelta
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, exists, select

from micro_projects.community.journal import actions as journal
from micro_projects.community.journal import interested as parts
from micro_projects.community.journal.models import SubjectRow
from micro_projects.community.people.household_queries import with_households
from micro_projects.community.people.models import RoleHolding
from micro_projects.community.people.queries import in_force
from micro_projects.community.places import queries as places
from micro_projects.community.places.models import Place
from micro_projects.cycles import queries as cycles
from micro_projects.cycles.pack import Pack
from micro_projects.db.expressions import starts_with
from micro_projects.disclosure import hookspecs as disclosure_hooks
from micro_projects.disclosure.log import lots, notifications
from micro_projects.disclosure.log.disclosing import disclose
from micro_projects.disclosure.log.models import LogEntry, Lot, Notice
from micro_projects.disclosure.objections import bearing, queries, rules
from micro_projects.disclosure.objections.models import Objection, ObjectionVote
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.subject import Subject
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

NUMBER = N_("%(on)s当天（停售则为其后第一期）中国福利彩票3D开奖号码，按开奖次序的三位数字")
DRAW_HOUR = 22
"""The draw is published before ten in the evening."""


def pack_of(notice: Notice) -> Pack:
    """The rule pack whose deadlines hold."""
    return cycles.by_id(notice.cycle_id).pack


def barred(objection: Objection, people: Sequence[int]) -> set[int]:
    """Those of `people` who may not decide it: they took part, have an interest, or made it."""
    return interested(objection) | queries.took_part(objection, people)


def interested(objection: Objection) -> set[int]:
    """The objector, and everybody with an interest in what it bears on, with their households."""
    return {objection.person_id} | with_households(with_part(objection))


def with_part(objection: Objection) -> set[int]:
    """Everybody with a part in what it bears on: authors, contractors, kin."""
    return parts.in_any(Subject(one.kind, one.id) for one in queries.against(objection))


class About(NamedTuple):
    """What an objection is filed under, and everybody with a part in what it bears on."""

    row: SubjectRow
    with_part: set[int]


def about_each(objections: Sequence[Objection], notice: Notice) -> dict[int | None, About]:
    """For objections to one notice, by their `subject_id`."""
    rows = bearing.subjects(objections)
    people = parts.of(Subject(one.kind, one.id) for one in rows)
    found: dict[int | None, About] = {one.id: About(one, people.get(one.id, set())) for one in rows}
    if any(one.subject_id is None for one in objections):
        found[None] = About(queries.owner_row(notice), set().union(*people.values()))
    return found


def assign(
    by: Actor,
    objection: Objection,
    notice: Notice,
    now: datetime,
    *,
    after: str = "",
    without: AbstractSet[int] = frozenset(),
) -> None:
    """Find who decides it (`find`), and set the deadline."""
    hand_to(by, objection, notice, find(objection, notice, now, after, without), now)


class Found(NamedTuple):
    """Who is to decide: an office's person, else a panel out of some members, else nobody."""

    handler: tuple[str, int] | None
    members: Sequence[int] = ()


def left_behind(now: datetime, *only: ColumnElement[bool]) -> Sequence[Objection]:
    """Objections whose handler is out of the office that holds them, in their notice's place and above it."""
    in_office = exists().where(
        RoleHolding.person_id == Objection.handler_id,
        RoleHolding.role == Objection.office,
        in_force(now.astimezone(ZONE).date()),
        Place.id == RoleHolding.place_id,
        starts_with(Notice.path, Place.path),
    )
    query = (
        select(Objection)
        .join(Notice, Notice.id == Objection.notice_id)
        .where(Objection.state.in_(("received", "acknowledged")), Objection.handler_id.is_not(None))
    )
    return db.session.scalars(query.where(~in_office, *only)).all()


def find(objection: Objection, notice: Notice, now: datetime, after: str, without: AbstractSet[int]) -> Found:
    """Who can decide it, at its level.

    `after` is the office it is taken from because its time ran out, `without` the person: overdue at the
    sub-district it goes to the district, overdue there to a panel, overdue with a panel to a fresh one.
    """
    officers, districts = queries.holders(notice.path, now)
    level = rules.LAST_LEVEL if after else objection.level
    if after in ("district", "panel"):
        districts = []
    out = barred(objection, [*officers, *districts]) | without
    like = queries.handler_of_like(objection) if level == 0 else None
    if like in officers:  # what belongs together is answered by one
        officers = [like, *officers]
    chosen = rules.chosen_handler(level, officers, districts, out)
    if chosen or not disclosure_hooks.list_council_members.is_implemented():
        return Found(chosen)
    members = list(disclosure_hooks.list_council_members(notice.place_id))
    used = queries.earlier_panelists(objection.id)
    return Found(None, queries.fresh(members, interested(objection), used, rules.PANEL))


def hand_to(by: Actor, objection: Objection, notice: Notice, found: Found, now: datetime) -> None:
    """Give it to who was found, with a deadline; when that is nobody, the district holds it, publicly."""
    objection.due_at = _due(objection, notice, now)
    if found.members:
        _prepare_panel(by, objection, notice, found.members, now)
        return
    objection.office, objection.handler_id = found.handler or ("district", None)
    objection.panel_lot_id = None
    if found.handler:
        notifications.about(
            [objection.handler_id], notifications.HANDLE, objection.code, now, due=objection.due_at
        )


def _due(objection: Objection, notice: Notice, now: datetime) -> datetime:
    pack = pack_of(notice)
    received = objection.state == "received"
    return places.due_after(now, pack.acknowledge_days if received else pack.decide_days)


def _prepare_panel(
    by: Actor, objection: Objection, notice: Notice, drawn_from: Sequence[int], now: datetime
) -> None:
    """Draw three members by public lot."""
    objection.handler_id = None
    draw_at = now.astimezone(ZONE).replace(hour=DRAW_HOUR, minute=0, second=0, microsecond=0)
    draw_at += timedelta(days=1)
    source = build_message(NUMBER, on={"day": draw_at.isoformat()}).chinese()
    lot = lots.prepare(by, "panel", subject_row(objection, notice), drawn_from, source, draw_at, now)
    objection.office, objection.panel_lot_id = "panel", lot.id
    db.session.flush()


def seat_panel(lot: Lot, member_ids: Sequence[int], by: Actor, now: datetime) -> None:
    """The lot is drawn: its first three are the panel."""
    objection = queries.of_lot(lot.id)
    if objection is None or objection.state not in ("received", "acknowledged"):
        return  # withdrawn, or another panel was drawn meanwhile
    seated = member_ids[: rules.PANEL]
    db.session.add_all(
        ObjectionVote(lot_id=lot.id, person_id=person, objection_id=objection.id) for person in seated
    )
    objection.due_at = _due(objection, queries.notice_of(objection), now)
    ref = Subject("objection", objection.id)
    journal.write_audit_entry(by, "objection.seat_panel", ref, now, lot=lot.code, members=list(seated))
    drawn = notifications.DRAWN if len(seated) == rules.PANEL else notifications.DRAWN_FEWER
    notifications.about(seated, drawn, objection.code, now, due=objection.due_at)


def subject_row(objection: Objection, notice: Notice) -> SubjectRow:
    """What it is filed under: its subject, or the notice's owner when against the procedure."""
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
    row: SubjectRow | None = None,
    **told: Any,
) -> LogEntry:
    """Put one step of an objection in the log: codes and dates, no names; an answer in full as its own part.

    `row`: what it is filed under, where that was read already.
    """
    row = row or subject_row(objection, notice)
    known = {"about": row.code, "code": objection.code, "notice": notice.code, **told}
    facts = {name: value for name, value in known.items() if f"%({name})" in msgid}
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
        },
        attachments={"answer": ("text/plain", answer.encode())} if answer else None,
    )
