"""The scheduled job that finishes indexing long duty and service lists."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from sqlalchemy import Text, cast, exists, select

from micro_projects.community.audit_trail.models import DueWork
from micro_projects.extensions import db
from micro_projects.kernel.jobs import Due, Job
from micro_projects.neighbourhood.duty_lists.models import ListEdition
from micro_projects.portal import search_index

LIST = "search.list"
_NOT_INDEXED = ~exists().where(DueWork.job == LIST, DueWork.key == cast(ListEdition.id, Text))


def editions(now: datetime) -> Iterator[Due]:
    """Yield an item for each list edition that is not yet fully in the search index."""
    for edition_id, at in db.session.execute(select(ListEdition.id, ListEdition.at).where(_NOT_INDEXED)):
        yield Due(str(edition_id), at)


def index_some(due: Due, now: datetime) -> bool:
    """Index one more batch of the list; return whether there was any work."""
    edition = db.session.get_one(ListEdition, int(due.key))
    return search_index.index_list_batch(edition.place_id, edition.kind)


def finish_indexing(due: Due, now: datetime) -> None:
    """Do nothing: a final step is required, but `index_some` does all the work in batches."""


JOBS = (
    Job(
        LIST,
        editions,
        finish_indexing,
        among=exists(select(ListEdition.id).where(_NOT_INDEXED)),
        piece=index_some,
    ),
)
