"""Task list items for service requests, the exchange and mediation, loaded in three queries."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from sqlalchemy import Executable, Select, exists, literal, select, union_all

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.db.query_cache import built_once
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.tasks import MOST, TaskItem
from micro_projects.neighbourhood.exchange import tasks as exchange_tasks
from micro_projects.neighbourhood.mediation import sealing
from micro_projects.neighbourhood.mediation import tasks as mediation_tasks
from micro_projects.neighbourhood.service_requests import queries
from micro_projects.neighbourhood.service_requests.models import ServiceRequest, ServiceRequestEvent

LOOK = N_("“%(title)s”：没有登录的人反映了问题，看一眼能不能公开")
ANSWER = {
    "concern": N_("“%(title)s”：答复居民反映的问题"),
    "defect": N_("“%(title)s”：处理质保期内的问题"),
    "unsolved": N_("“%(title)s”：居民说没有解决，重新办理"),
    "trouble": N_("“%(title)s”：答复居民反映的事"),
    "signal": N_("“%(title)s”：几位居民都反映，一起处置"),
}
CONFIRM = N_("“%(title)s”：您反映的问题有了答复，解决了吗？")
LINES = {
    "confirm": (CONFIRM, "neighbourhood.matter", "code"),
    **exchange_tasks.LINES,
    **mediation_tasks.LINES,
}
"""Task kind to (message, endpoint, URL argument name)."""


def list_tasks(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return the actor's neighbourhood task list items."""
    if actor.person_id is None:
        return []
    offices = [(holding.role, holding.path) for holding in actor.holdings]
    rows = [
        (ANSWER[service_request.kind], service_request, service_request.due_at)
        for service_request in queries.to_answer(actor.id, offices, MOST)
    ]
    rows += [(LOOK, service_request, None) for service_request in queries.list_awaiting_review(offices, MOST)]
    request_tasks = [
        TaskItem(
            label,
            "neighbourhood.matter",
            {"code": service_request.code},
            due,
            {"title": service_request.about_title},
        )
        for label, service_request, due in rows
    ]
    return [*request_tasks, *_list_other_tasks(actor)]


def _select_awaiting_confirmation(actor: Actor) -> Select[*tuple[Any, ...]]:
    """Build a query for answered service requests that await the actor's confirmation.

    Selects task kind, code, title and deadline.
    """
    own_answer = exists().where(
        ServiceRequestEvent.matter_id == ServiceRequest.id,
        ServiceRequestEvent.act == "answer",
        ServiceRequestEvent.by_id == actor.id,
    )
    return (
        select(literal("confirm"), SubjectRow.code, ServiceRequest.about_title, ServiceRequest.due_at)
        .join(SubjectRow, SubjectRow.id == ServiceRequest.id)
        .where(
            ServiceRequest.id.in_(queries.reported_by(actor.id)),
            ServiceRequest.state == "answered",
            ~own_answer,
        )
    )


def _list_other_tasks(actor: Actor) -> list[TaskItem]:
    """Return the actor's tasks for their own reports, the exchange and confidential cases."""
    rows = db.session.execute(*_select_tasks(actor, sealing.hash_person_id(actor.id)))
    items = []
    for kind, code, title, due in rows:
        label, endpoint, name = LINES[kind]
        items.append(TaskItem(label, endpoint, {name: code}, due, {"title": title} if title else {}))
    return items


@built_once
def _select_tasks(actor: Actor, own: bytes) -> Executable:
    """Build the query for the actor's confirmation, exchange and mediation tasks, earliest deadline first.

    `own` is the keyed hash of the actor's id, by which confidential cases are found.
    """
    query = union_all(
        _select_awaiting_confirmation(actor),
        *exchange_tasks.select_tasks(actor),
        *mediation_tasks.select_tasks(actor, own),
    )
    return query.order_by(query.selected_columns[3].nulls_last()).limit(MOST)
