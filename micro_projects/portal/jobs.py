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
    """Yield a scheduler job item for each edition of a duty or service list that is not yet fully in the search
    index.
    """
    for edition_id, at in db.session.execute(select(ListEdition.id, ListEdition.at).where(_NOT_INDEXED)):
        yield Due(str(edition_id), at)


def index_some(due: Due, now: datetime) -> bool:
    """Add one more batch of a job item's duty or service list to the search index; return whether there was any
    work.
    """
    edition = db.session.get_one(ListEdition, int(due.key))
    return search_index.index_list_batch(edition.place_id, edition.kind)


def finish_indexing(due: Due, now: datetime) -> None:
    """Do nothing. This is the required final step of the search indexing job, whose work is all done in batches by
    `index_some`.
    """


JOBS = (
    Job(
        LIST,
        editions,
        finish_indexing,
        among=exists(select(ListEdition.id).where(_NOT_INDEXED)),
        piece=index_some,
    ),
)
