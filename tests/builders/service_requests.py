"""Builders that report, answer and confirm service requests."""

from __future__ import annotations

from dataclasses import dataclass

from builders.projects import Works
from micro_projects.extensions import db
from micro_projects.neighbourhood.service_requests import actions, handler_actions, queries, reply_actions
from micro_projects.neighbourhood.service_requests.actions import GuestReporter
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.web.transactions import begin_write


@dataclass
class ServiceRequestScenario(Works):
    """A community with a project about which residents report problems."""

    def report(
        self,
        topic: str = "work",
        text: str = "座椅松了，坐上去会晃",
        who: str = "resident05",
        **more: GuestReporter,
    ) -> ServiceRequest:
        """Report a problem; an empty login reports anonymously."""
        with begin_write() as now:
            by = self.as_(who) if who else actions.VISITOR
            return actions.report(by, self.project, topic, text, now, **more)

    def answer(self, matter: ServiceRequest, who: str, text: str = "已经修好，复查过") -> ServiceRequest:
        """Have the responsible office answer."""
        with begin_write() as now:
            handler_actions.answer(self.as_(who), matter, text, now)
        return self.read(matter)

    def solved(self, matter: ServiceRequest, who: str = "resident05") -> ServiceRequest:
        """Have the reporter confirm that the problem is solved."""
        with begin_write() as now:
            reply_actions.confirm(self.as_(who), matter, now)
        return self.read(matter)

    def not_solved(self, matter: ServiceRequest, who: str = "resident05") -> ServiceRequest:
        """Have the reporter reply that the problem is not solved."""
        with begin_write() as now:
            reply_actions.deny(self.as_(who), matter, "还是晃", now)
        return self.read(matter)

    def read(self, matter: ServiceRequest) -> ServiceRequest:
        """Reload a service request."""
        code = matter.code
        db.session.rollback()
        db.session.expire_all()  # the scheduler writes in its own session
        return queries.by_code(code)
