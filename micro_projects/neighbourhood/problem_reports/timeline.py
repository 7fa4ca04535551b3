"""The timeline from a service request through its proposal and project to later complaints."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from flask_babel import gettext as _
from sqlalchemy import Select, and_, or_, select

from micro_projects.db.query_cache import built_once
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.neighbourhood.service_requests.models import ServiceRequest, ServiceRequestEvent
from micro_projects.neighbourhood.service_requests.rules import ACTS, OFFICES
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.display import build_timeline as proposal_life
from micro_projects.web.formatting import moment

TOLD = ("report", "answer", "deny", "confirm", "overdue", "price", "propose", "resume", "build")
"""Kinds of history entry shown in the timeline."""
MOST = 100


def build_timeline(matter: ServiceRequest) -> list[dict[str, Any]]:
    """Return the entries that link a request to its proposal and project, if any."""
    proposal_id = matter.proposal_id or _find_proposal_id(matter)
    if proposal_id is None:
        return []
    before: list[dict[str, Any]] = []
    after: list[dict[str, Any]] = []
    for linked_request, entry in _list_linked_history(proposal_id):
        (before if linked_request.proposal_id == proposal_id else after).append(
            _to_timeline_item(linked_request, entry)
        )
    if not before:
        return []  # the project page has its own timeline
    proposal = proposal_queries.by_id(proposal_id)
    return [*before, *([] if not proposal.is_public else _iter_proposal_items(proposal)), *after]


def _find_proposal_id(service_request: ServiceRequest) -> int | None:
    if service_request.about_id is None:
        return None
    return db.session.scalar(select(Project.proposal_id).where(Project.id == service_request.about_id))


def _iter_proposal_items(proposal: Any) -> Iterator[dict[str, Any]]:
    yield {"title": _("提案：%(title)s", title=proposal.title), "url": f"/proposals/{proposal.code}"}
    yield from proposal_life(proposal)


def _list_linked_history(proposal_id: int) -> list[tuple[ServiceRequest, ServiceRequestEvent]]:
    """Return (request, entry) for requests that led to a proposal or reported its project unsolved."""
    return [(row[0], row[1]) for row in db.session.execute(*_select_linked_history(proposal_id))]


@built_once
def _select_linked_history(proposal_id: int) -> Select[ServiceRequest, ServiceRequestEvent]:
    project = select(Project.id).where(Project.proposal_id == proposal_id).scalar_subquery()
    return (
        select(ServiceRequest, ServiceRequestEvent)
        .join(ServiceRequestEvent, ServiceRequestEvent.matter_id == ServiceRequest.id)
        .where(
            or_(
                ServiceRequest.proposal_id == proposal_id,
                and_(ServiceRequest.about_id == project, ServiceRequest.kind == "unsolved"),
            )
        )
        .where(ServiceRequestEvent.act.in_(TOLD))
        .order_by(ServiceRequestEvent.id)
        .limit(MOST)
    )


def _to_timeline_item(service_request: ServiceRequest, entry: ServiceRequestEvent) -> dict[str, Any]:
    is_unsolved_report = entry.act == "report" and service_request.kind == "unsolved"
    return {
        "when": moment(entry.at),
        "title": _("居民评价为未解决，重新反映") if is_unsolved_report else _(ACTS[entry.act]),
        "url": f"/matters/{service_request.code}",
        "by": "" if entry.act in ("report", "confirm", "deny") else _(OFFICES[entry.office]),
    }
