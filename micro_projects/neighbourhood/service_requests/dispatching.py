"""Whose a matter is: found by rule, never chosen by who would have to answer. And the lines of its course."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime

from micro_projects.community.journal import hookspecs as journal_hooks
from micro_projects.community.places.queries import due_after
from micro_projects.cycles import queries as cycles
from micro_projects.deliberation.conduct.rules import concerned
from micro_projects.execution.project import award_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.neighbourhood.lists import queries as lists
from micro_projects.neighbourhood.service_requests import notifications, queries, rules
from micro_projects.neighbourhood.service_requests.models import Matter, MatterTurn

pack_of = cycles.pack_for


def assign(matter: Matter, office: str, now: datetime, *, anew: bool = True) -> None:
    """Give a matter to an office, or to the first above it in which somebody is free to act; with its limit.

    Unless `anew`, the office that has it already does not begin its days again.
    """
    assign_all([matter], office, now, {matter.id: queries.reporters(matter)}, anew=anew)


def assign_all(
    matters: Sequence[Matter],
    office: str,
    now: datetime,
    reporters: Mapping[int, set[int]],
    *,
    anew: bool = True,
) -> None:
    """The same for several of one place, office and duty; who gets many at once has one message."""
    first, limits = matters[0], dict[str, datetime]()
    found = queries.holders(first.path, first.firm_id, now, in_grid=first.grid_id is not None)
    told: dict[int, int] = {}
    for matter in matters:
        aside = apart(matter, found.names, reporters[matter.id])
        was, until = matter.office, matter.due_at
        matter.office = rules.first_free(office, found.by_office, aside)
        if matter.office not in limits:
            limits[matter.office] = due_after(now, _days(matter))
        matter.due_at = limits[matter.office]
        if not anew and matter.office == was and until is not None:
            matter.due_at = min(matter.due_at, max(until, due_after(matter.state_since, _days(matter))))
        holds = found.by_office.get(matter.office, frozenset()) - aside
        if len(matters) > rules.ONE_BY_ONE:
            told |= {person: told.get(person, 0) + 1 for person in holds}
        else:
            notifications.notify_about_request(holds, notifications.TO_ANSWER, matter, now)
            copied = found.by_office.get(rules.copied(matter.office, matter.kind), frozenset())
            notifications.notify_about_request(copied - aside - holds, notifications.TO_KNOW, matter, now)
    for person, number in told.items():
        notifications.many(person, number, now)
    db.session.flush()


def invite(matter: Matter, office: str, by: Actor, now: datetime) -> bool:
    """Another level helps: told, and on its desk until it said what it did. Whether there was anybody to ask."""
    found = queries.holders(matter.path, matter.firm_id, now, in_grid=matter.grid_id is not None)
    aside = apart(matter, found.names)
    office = rules.first_free(office, found.by_office, aside)
    if office != matter.office:  # else who has it does all of it
        add_history_entry(matter, "invite", by, now, office=office)
        notifications.notify_about_request(
            found.by_office.get(office, frozenset()) - aside, notifications.TO_HELP, matter, now
        )
    return office != matter.office


def _days(matter: Matter) -> int:
    """Working days until the answer: by the duty list where a line fits and nothing is dangerous, else by rule."""
    duty = lists.line(matter.line_id) if matter.topic != "danger" else None
    if duty is not None and duty.days is not None:
        return duty.days
    pack = pack_of(matter)
    return rules.days(matter.office, matter.topic, pack.matter_days, pack.defect_days)


def apart(matter: Matter, names: Mapping[int, str], reporters: set[int] | None = None) -> set[int]:
    """Who may not handle a matter: its reporters; of money and honesty also who is named, or has an interest."""
    aside = set(queries.reporters(matter) if reporters is None else reporters)
    if matter.topic == "honesty":
        words = queries.complained(matter)
        aside |= {person for person, name in names.items() if concerned(words, {name})}
        aside |= (
            journal_hooks.find_interested_people(matter.about_kind, matter.about_id)
            if matter.about_id
            else set()
        )
    return aside


def require_somebody_left(matter: Matter, joining: set[int], now: datetime) -> None:
    """Refuse that so many more stand apart that nobody of the office that holds a matter could answer it."""
    if matter.state == "dispatched":
        found = queries.holders(matter.path, matter.firm_id, now, in_grid=matter.grid_id is not None)
        free = found.by_office.get(matter.office, frozenset()) - apart(matter, found.names)
        require(not free or free - joining, rules.NOBODY_LEFT)


def handles(by: Actor | None, matter: Matter) -> bool:
    """Whether a matter is somebody's to answer now."""
    if by is None or by.person_id is None:
        return False
    if matter.office == "contractor":
        assert matter.firm_id is not None
        mine = award_queries.firm_person(matter.firm_id) == by.id
    else:
        mine = answers_as(by, matter.office, matter)
    return mine and by.id not in apart(matter, {by.id: by.name})


def answers_as(by: Actor, office: str, matter: Matter) -> bool:
    """Whether somebody holds an office over a matter's place; a grid's is the worker of that very grid."""
    if office == "grid":
        return any(h.role == "worker" and h.path == matter.path for h in by.holdings)
    return by.holds(frozenset({office}), matter.home)


def add_history_entry(
    matter: Matter,
    act: str,
    by: Actor,
    now: datetime,
    text: str = "",
    *,
    file_id: int | None = None,
    helper: Actor | None = None,
    shown: bool = True,
    office: str = "",
) -> MatterTurn:
    """One turn of a matter's course; written before the state moves, which the database looks at. `office`: another
    than holds it, that helps."""
    made = turn(matter, act, by, now, text, file_id=file_id, helper=helper, shown=shown, office=office)
    db.session.add(made)
    db.session.flush()
    return made


def turn(
    matter: Matter,
    act: str,
    by: Actor,
    now: datetime,
    text: str = "",
    *,
    file_id: int | None = None,
    helper: Actor | None = None,
    shown: bool = True,
    office: str = "",
) -> MatterTurn:
    """The same, to be written together with others."""
    return MatterTurn(
        matter_id=matter.id,
        act=act,
        office=office or matter.office,
        by_id=by.person_id,
        helper_id=helper.id if helper else None,
        text=text,
        file_id=file_id,
        at=now,
        shown_at=now if shown else None,
    )
