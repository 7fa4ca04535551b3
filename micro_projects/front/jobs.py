"""What the clock does for the search: the rest of a long list."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from sqlalchemy import Text, cast, exists, select

from micro_projects.community.journal.models import DueWork
from micro_projects.extensions import db
from micro_projects.front import indexing
from micro_projects.kernel.jobs import Due, Job
from micro_projects.neighbourhood.lists.models import ListEdition

LIST = "search.list"
_NEW = ~exists().where(DueWork.job == LIST, DueWork.key == cast(ListEdition.id, Text))


def editions(now: datetime) -> Iterator[Due]:
    """Those that the clock has not seen to."""
    for edition_id, at in db.session.execute(select(ListEdition.id, ListEdition.at).where(_NEW)):
        yield Due(str(edition_id), at)


def index_some(due: Due, now: datetime) -> bool:
    """Some lines more of the list that one is an edition of."""
    edition = db.session.get_one(ListEdition, int(due.key))
    return indexing.some_of_list(edition.place_id, edition.kind)


def whole(due: Due, now: datetime) -> None:
    """The pieces left nothing to do."""


JOBS = (Job(LIST, editions, whole, among=exists(select(ListEdition.id).where(_NEW)), piece=index_some),)
