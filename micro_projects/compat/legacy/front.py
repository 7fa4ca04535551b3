"""Former definitions of `micro_projects.portal`."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from micro_projects.community.places.models import Place
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.portal.menu import Link, list_jobs
from micro_projects.portal.models import SearchEntry
from micro_projects.portal.search_index import project_funded
from micro_projects.portal.search_queries import search_any
from micro_projects.proposals.proposal.models import Proposal

# From front.indexing


def proposal_approved(proposal: Proposal, by: Actor, now: datetime) -> None:
    """Index the project of an approved proposal."""
    db.session.flush()
    project_funded(project_queries.project(proposal.code), by, now)


# From front.search_queries


def search(terms: Sequence[str], kind: str, path: str, before: int, limit: int) -> Sequence[SearchEntry]:
    """Return search entries containing every term, newest first, with ids below `before` (0: no limit), in one
    query.
    """
    return search_any([terms] if terms else [], [kind] if kind else [], path, before, limit)


# From portal.menu

MOST_STAFF_ENTRIES = 8


def build_staff_links(who: Actor | None, place: Place | None) -> list[Link]:
    """Return the menu for a user's roles."""
    return [Link(job.label, job.url, job.icon, job.current) for job in list_jobs(who, place)]
