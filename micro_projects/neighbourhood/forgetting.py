"""Who reported without an account stands on no roll: their name and contact go some years after their matter."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from sqlalchemy import Select, exists, func, select

from micro_projects.community.journal.waiting import NOW, Moment, any_of
from micro_projects.community.people.jobs import AT_ONCE, forget
from micro_projects.community.people.models import Account, PersonSecret
from micro_projects.community.people.own_data.rules import KEPT
from micro_projects.extensions import db
from micro_projects.kernel.due import Due, Job
from micro_projects.neighbourhood.actions import FOLLOW_CODE
from micro_projects.neighbourhood.models import Matter
from micro_projects.neighbourhood.queries import OPEN
from micro_projects.statements import another


def select_forgotten(ended: Moment) -> Select[int]:
    """People known by a code alone whose matter, or what it was joined to, had ended by then."""
    own = another(Matter, "own")
    needed = exists().where(
        own.reporter_id == PersonSecret.person_id,
        Matter.id == func.coalesce(own.joined_id, own.id),
        OPEN | (Matter.state_since > ended),
    )
    account = exists().where(Account.person_id == PersonSecret.person_id)
    return select(PersonSecret.person_id).where(PersonSecret.kind == FOLLOW_CODE, ~needed, ~account)


def forgotten(now: datetime) -> Iterator[Due]:
    """The next of them."""
    for person_id in db.session.scalars(select_forgotten(now - KEPT).limit(AT_ONCE)).all():
        yield Due(str(person_id), now)


JOB = Job("matter.forget", forgotten, forget, among=any_of(select_forgotten(NOW - KEPT)))
