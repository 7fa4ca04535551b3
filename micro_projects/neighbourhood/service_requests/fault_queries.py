"""The faults reported on a project, in or out of warranty, and whether their repair is confirmed."""

from datetime import date, datetime
from itertools import groupby
from typing import NamedTuple

from flask_babel import gettext as _
from sqlalchemy import select
from sqlalchemy.orm import undefer

from micro_projects.disclosure.masks.rules import PLACEHOLDERS
from micro_projects.extensions import db
from micro_projects.neighbourhood.service_requests import rules
from micro_projects.neighbourhood.service_requests.models import ServiceRequest, ServiceRequestEvent
from micro_projects.supervision.oversight.visits.models import Inspection
from micro_projects.web.formatting import ZONE

_AFTER_ANSWER = ("answered", "silent", "failed")


class Step(NamedTuple):
    day: date
    at: datetime
    text: str = ""


class Fault(NamedTuple):
    request: ServiceRequest
    report: Step
    repair: Step | None
    """The latest answer, unless the reporter has since had the fault reopened."""
    check: Inspection | None
    """The update in which a second person confirmed that repair on site."""
    answerer_ids: set[int | None]

    @property
    def is_repaired(self) -> bool:
        """Neither an answer nor the reporter's silence confirms a repair."""
        return self.request.state in ("solved", "closed") or self.check is not None

    @property
    def awaits_check(self) -> bool:
        return self.request.state in _AFTER_ANSWER and not self.is_repaired

    @property
    def status(self) -> str:
        if self.check:
            return str(
                _("已修复，经工作人员现场确认") if self.check.by_staff else _("已修复，经居民监督员现场确认")
            )
        is_unconfirmed = self.request.state in ("answered", "silent")
        return str(_("已答复，修复情况待确认") if is_unconfirmed else _(rules.STATES[self.request.state]))


def list_faults(project_id: int) -> list[Fault]:
    """Return them oldest first. A duplicate is followed under the report that it was merged into."""
    query = (
        select(ServiceRequest, ServiceRequestEvent)
        .join(ServiceRequestEvent, ServiceRequestEvent.matter_id == ServiceRequest.id)
        .where(ServiceRequest.about_id == project_id, ServiceRequest.topic.in_(rules.FAULT_TOPICS))
        .where(ServiceRequest.joined_id.is_(None), ServiceRequestEvent.act.in_(("report", "answer", "deny")))
        .order_by(ServiceRequest.id, ServiceRequestEvent.id)
    )
    rows = db.session.execute(query).all()
    if not rows:
        return []
    confirming = (
        select(Inspection)
        .options(undefer(Inspection.told))
        .where(
            Inspection.project_id == project_id,
            Inspection.fault_id.is_not(None),
            Inspection.told.not_in(PLACEHOLDERS),
        )
    )
    checks = {check.fault_id: check for check in db.session.scalars(confirming.order_by(Inspection.id))}
    return [
        _build_fault(request, [event for _request, event in group], checks.get(request.id))
        for request, group in groupby(rows, key=lambda row: row[0])
    ]


def _build_fault(
    request: ServiceRequest, events: list[ServiceRequestEvent], check: Inspection | None
) -> Fault:
    answers = [event for event in events if event.act == "answer"]
    is_answered = bool(answers) and request.state != "dispatched"
    is_checked = check is not None and is_answered and check.at >= events[-1].at
    return Fault(
        request,
        _read_step(events[0]),
        _read_step(answers[-1]) if is_answered else None,
        check if is_checked else None,
        {answer.by_id for answer in answers},
    )


def _read_step(event: ServiceRequestEvent) -> Step:
    return Step(event.day or event.at.astimezone(ZONE).date(), event.at, event.text if event.shown_at else "")
