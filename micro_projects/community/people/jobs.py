"""What the clock does for people: who came by a file is soon found half typed; requests nobody decides lapse."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from sqlalchemy import select, true

from micro_projects.community.journal.waiting import NOW, TODAY, any_of
from micro_projects.community.people.models import PersonKey, RollEntry
from micro_projects.community.people.own_data import actions as data_actions
from micro_projects.community.people.own_data import queries as data_queries
from micro_projects.community.people.own_data import rules as data_rules
from micro_projects.community.people.requests.actions import lapse
from micro_projects.community.people.requests.models import PersonRequest
from micro_projects.community.people.requests.rules import LAPSES
from micro_projects.community.people.roll import clues, seen
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.jobs import Due, Job, require_due
from micro_projects.web.formatting import ZONE

AT_ONCE = 150
"""So many in one act: others wait for it no longer than for any."""
_WITHOUT = RollEntry.has_clues.is_(None) & RollEntry.removed_at.is_(None)


def without_clues(now: datetime) -> Iterator[Due]:
    """The next entries that can be found by their whole numbers only."""
    first = db.session.scalar(select(RollEntry.id).where(_WITHOUT).order_by(RollEntry.id).limit(1))
    if first is not None:
        yield Due(f"{first}:{now.isoformat()}", now)


def read_ahead(due: Due) -> clues.Prepared:
    """Open and hash before the act begins."""
    query = select(RollEntry).where(_WITHOUT).order_by(RollEntry.id).limit(AT_ONCE)
    return clues.prepare(db.session.scalars(query).all())


def keep_clues(due: Due, now: datetime, ready: clues.Prepared) -> None:
    """Write them, unless somebody was mended meanwhile: then at the next tick."""
    seen.require_same(ready.seen)
    clues.put(ready)


_UNDECIDED = PersonRequest.decided_at.is_(None)


def old_requests(now: datetime) -> Iterator[Due]:
    """Requests that nobody decided for so long that what was typed should not be kept."""
    query = select(PersonRequest.id, PersonRequest.asked_at).where(
        _UNDECIDED, PersonRequest.asked_at <= now - LAPSES
    )
    for key, asked_at in db.session.execute(query.order_by(PersonRequest.id).limit(AT_ONCE)):
        yield Due(str(key), asked_at + LAPSES)


def lapse_request(due: Due, now: datetime) -> None:
    """One of them."""
    lapse(CLOCK_ACTOR, db.session.get_one(PersonRequest, int(due.key)), now)


def forgotten(now: datetime) -> Iterator[Due]:
    """People whose secrets nobody needs any more."""
    left = now - data_rules.KEPT
    day = left.astimezone(ZONE).date()
    for person_id, since in db.session.execute(data_queries.select_forgotten(left, day).limit(AT_ONCE)):
        assert since is not None
        yield Due(str(person_id), since + data_rules.KEPT)
    for person_id in db.session.scalars(data_queries.select_forgotten_staff(day).distinct().limit(AT_ONCE)):
        yield Due(str(person_id), now)


def forget(due: Due, now: datetime) -> None:
    """One of them."""
    left = now - data_rules.KEPT
    day, this = left.astimezone(ZONE).date(), PersonKey.person_id == int(due.key)
    require_due(
        db.session.scalar(data_queries.select_forgotten(left, day).where(this))
        or db.session.scalar(data_queries.select_forgotten_staff(day).where(this))
    )
    data_actions.forget_person(CLOCK_ACTOR, int(due.key), now)


_RESIDENTS = any_of(data_queries.select_forgotten(NOW - data_rules.KEPT, TODAY - data_rules.KEPT))
_STAFF = any_of(data_queries.select_forgotten_staff(TODAY - data_rules.KEPT))
JOBS = (
    Job("roll.clues", without_clues, keep_clues, ahead=read_ahead, among=_WITHOUT),
    Job("people.requests", old_requests, lapse_request, among=_UNDECIDED),
    Job(
        "people.forget",
        forgotten,
        forget,
        among=any_of(select(true()).where(_RESIDENTS | _STAFF)),
    ),
)
