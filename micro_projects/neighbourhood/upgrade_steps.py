"""After an upgrade, let the reports that an earlier release left behind follow their request into its cluster."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.upgrade_steps import UpgradeStep
from micro_projects.neighbourhood.problem_reports import clusters
from micro_projects.neighbourhood.service_requests.models import ServiceRequest


def _list_left_behind() -> Iterable[str]:
    return map(str, db.session.scalars(clusters.select_left_behind()))


def _gather(request_id: str, now: datetime) -> None:
    clusters.gather(CLOCK_ACTOR, db.session.get_one(ServiceRequest, int(request_id)), now)


STEPS = (UpgradeStep("matter.gather", _gather, _list_left_behind),)
