"""The additional actions offered on a service request's page, by viewer."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from flask import url_for
from sqlalchemy import select

from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.neighbourhood.duty_lists import queries as duty_list_queries
from micro_projects.neighbourhood.duty_lists.rules import LEVELS
from micro_projects.neighbourhood.exchange.queries import time_to_propose
from micro_projects.neighbourhood.problem_reports import urgent_queries
from micro_projects.neighbourhood.problem_reports.forms import (
    AssistanceReportForm,
    ClassifyForm,
    RequestAssistanceForm,
    UrgentProjectForm,
)
from micro_projects.neighbourhood.problem_reports.models import UrgentRequest
from micro_projects.neighbourhood.problem_reports.rules import UNFUNDED, list_pending_assistance
from micro_projects.neighbourhood.service_requests import page_queries
from micro_projects.neighbourhood.service_requests.dispatching import answers_as, get_recused_ids
from micro_projects.neighbourhood.service_requests.forms import Reason
from micro_projects.neighbourhood.service_requests.models import ServiceRequest, ServiceRequestEvent
from micro_projects.web.access import may
from micro_projects.web.context import now
from micro_projects.web.optimistic_lock import Values, record_values


def is_asked_to_assist(who: Actor, matter: ServiceRequest, turns: Sequence[ServiceRequestEvent]) -> bool:
    """Return whether the actor is asked to assist with this request.

    The request to assist must be open, and the actor not recused.
    """
    is_invited = matter.state == "dispatched" and any(
        answers_as(who, office, matter) for office in list_pending_assistance(turns)
    )
    return is_invited and who.id not in get_recused_ids(matter, {who.id: who.name})


def build_available_forms(
    matter: ServiceRequest,
    who: Actor | None,
    turns: Sequence[ServiceRequestEvent],
    *,
    handles: bool,
    in_cycle: bool = True,
) -> dict[str, Any]:
    """Return the extra blank forms the viewer may use on a service request (classify, ask for help, request funding
    and so on), by name. `handles` means the viewer is its handler; `in_cycle` that an open cycle has urgent reserve
    money.
    """
    forms: dict[str, Any] = {}
    if who is None:
        return forms
    if handles and matter.about_id is None:
        if matter.line_id is None and (duties := duty_list_queries.duties(matter.home)):
            forms["sort"] = ClassifyForm(formdata=None, prefix="sort-", duties=duties)
        involved_offices = {matter.office, *(entry.office for entry in turns if entry.act == "invite")}
        levels = [
            level for level in LEVELS if level not in involved_offices and (level != "grid" or matter.grid_id)
        ]
        if levels:
            forms["help"] = RequestAssistanceForm(formdata=None, prefix="help-", levels=levels)
    can_need_funding = matter.kind != "defect" and matter.office != "contractor"
    if handles and can_need_funding and may(who, "matter.price", matter.place_id, matter.path):
        forms["price"] = Reason(formdata=None, prefix="price-")
    if matter.about_id is None and matter.state in UNFUNDED:
        forms |= _build_urgent_forms(matter, who, in_cycle)
    if is_asked_to_assist(who, matter, turns):
        forms["part"] = AssistanceReportForm(formdata=None, prefix="part-")
    if matter.state == "costly" and _can_propose(who, matter):
        in_time = db.session.scalar(select(time_to_propose(matter.place_id, now())))
        forms["propose" if in_time else "propose_later"] = True
    return forms


def read_urgent_request(request: UrgentRequest | None) -> Values:
    """Return the undecided request that a further request, or the approval, replaces."""
    return {name: getattr(request, name, None) for name in ("title", "why", "wish", "kind", "estimate")}


def _build_urgent_forms(matter: ServiceRequest, who: Actor, has_reserve: bool) -> dict[str, Any]:
    """Return the forms to request or decide on an urgent project, filled with any undecided request."""
    approves = may(who, "proposal.urge", matter.place_id, matter.path)
    if not (approves or may(who, "matter.request_urgent", matter.place_id, matter.path)):
        return {}
    request = dict(urgent_queries.list_open_requests([matter.id])).get(matter.id)
    forms: dict[str, Any] = {"approves_urgent": approves, "urgent_request": request}
    if has_reserve:
        forms["urgent"] = UrgentProjectForm(formdata=None, prefix="urgent-", obj=request)
        endpoint = "neighbourhood.urgent" if approves else "neighbourhood.request_urgent_project"
        record_values(read_urgent_request(request), url_for(endpoint, code=matter.code))
    if approves and request:
        forms["decline_urgent"] = Reason(formdata=None, prefix="decline-")
    return forms


def _can_propose(actor: Actor, service_request: ServiceRequest) -> bool:
    """Return whether the actor may make the request a proposal.

    A resident on the roll may propose it, as may a worker who knows the reporter.
    """
    if not may(actor, "matter.propose", service_request.place_id, service_request.path):
        return False
    return actor.roll_entry(service_request.place_id) is not None or page_queries.knows_reporter(
        actor.id, service_request
    )
