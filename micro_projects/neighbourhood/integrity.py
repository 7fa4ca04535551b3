"""Data check for invariant 9: only a reporter can confirm that a service request is solved."""

from __future__ import annotations

from collections.abc import Iterator

from sqlalchemy import exists, select
from sqlalchemy.orm import aliased

from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding
from micro_projects.neighbourhood.service_requests.models import ServiceRequest, ServiceRequestEvent

CHECK = "9 three people"


def solved_by_reporter() -> Iterator[Finding]:
    """Yield a finding for each solved service request that no reporter confirmed after its last answer."""
    answer = aliased(ServiceRequestEvent)
    other = aliased(ServiceRequest)
    answered_later = exists().where(
        answer.matter_id == ServiceRequest.id, answer.act == "answer", answer.id > ServiceRequestEvent.id
    )
    by_reporter = exists().where(
        (other.id == ServiceRequest.id) | (other.joined_id == ServiceRequest.id),
        other.reporter_id == ServiceRequestEvent.by_id,
    )
    answered_later = answered_later.correlate(ServiceRequest, ServiceRequestEvent)
    by_reporter = by_reporter.correlate(ServiceRequest, ServiceRequestEvent)
    confirmed = exists().where(
        ServiceRequestEvent.matter_id == ServiceRequest.id,
        ServiceRequestEvent.act == "confirm",
        by_reporter,
        ~answered_later,
    )
    query = select(ServiceRequest).where(ServiceRequest.state.in_(("solved", "closed")), ~confirmed)
    for service_request in db.session.scalars(query):
        yield Finding(
            CHECK, f"service request {service_request.code} is marked as solved, but no reporter confirmed it"
        )


CHECKS = (solved_by_reporter,)
