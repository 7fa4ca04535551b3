"""Builders for supervision: residents volunteer, and supervisors are drawn, using real actions."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import timedelta

from builders.projects import Works
from micro_projects.community.people.models import Account
from micro_projects.disclosure.log import random_draws
from micro_projects.disclosure.log.models import RandomDraw
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.server.scheduler import tick
from micro_projects.supervision.oversight import queries
from micro_projects.supervision.oversight.findings import actions as finding_actions
from micro_projects.supervision.oversight.models import Finding
from micro_projects.supervision.oversight.supervisors import seat_actions, supervision_actions
from micro_projects.web.transactions import begin_write
from support.state_cache import cached_state

VOLUNTEERS = ("resident11", "resident13", "resident15", "resident17", "resident19")
"""Each is from a different household."""


@dataclass
class SupervisionScenario(Works):
    """A community's year with a project whose supervisors are really drawn."""

    @cached_state
    def pass_days(self, days: float) -> None:
        """Advance the clock in one step, then run all due jobs."""
        db.session.rollback()
        self.clock.forward(timedelta(days=days))
        tick(self.app)
        sign_due(self.app)
        db.session.rollback()
        db.session.expire_all()

    @cached_state
    def called(self, who: tuple[str, ...] = VOLUNTEERS) -> SupervisionScenario:
        """Create a funded project, have `who` volunteer, and end the call for supervisors."""
        self.born()
        for login in who:
            with begin_write() as now:
                supervision_actions.consent(self.as_(login), self.project, now)
        self.pass_days(5)
        return self

    @cached_state
    def prepared(self) -> RandomDraw:
        """Prepare the draw, which then awaits its random number."""
        with begin_write() as now:
            return seat_actions.prepare_lot(
                self.as_("moderator"), self.project, "福彩3D第2026123期", now + timedelta(hours=1), now
            )

    @cached_state
    def drawn(self, who: tuple[str, ...] = VOLUNTEERS) -> SupervisionScenario:
        """Complete the draw of supervisors."""
        self.called(who)
        return self.numbered(self.prepared())

    @cached_state
    def numbered(self, lot: RandomDraw) -> SupervisionScenario:
        """Have two people enter a draw's random number."""
        self.pass_days(0.1)
        for login in ("worker1", "affairs"):
            with begin_write() as now:
                random_draws.enter_number(self.as_(login), lot, "385", now)
        return self

    def person(self, login: str) -> int:
        """Return a user's person id."""
        return self.as_(login).id

    def seated(self) -> list[str]:
        """The logins of the supervisors in office, in order."""
        return self._logins("serving")

    def standing_by(self) -> list[str]:
        """The logins of the reserve, in order."""
        return self._logins("reserve")

    def _logins(self, state: str) -> list[str]:
        query = db.select(Account.person_id, Account.login).where(Account.login.in_(self.logins()))
        login_by_id = dict(db.session.execute(query).all())
        return [
            login_by_id.get(seat.person_id, str(seat.person_id))
            for seat in queries.seats(self.project.id)
            if seat.state == state
        ]

    def logins(self) -> list[str]:
        """Everybody who may be drawn."""
        return [f"resident{n:02d}" for n in range(1, 31)] + [f"council{n:02d}" for n in range(1, 22)]

    @cached_state
    def found(self, severity: str = "defect", text: str = "座椅螺丝没有拧紧") -> Finding:
        """Have the first supervisor raise a finding."""
        with begin_write() as now:
            return finding_actions.raise_finding(
                self.as_(self.seated()[0]), self.project.subject, severity, text, now
            )

    @cached_state
    def answered(self, finding: Finding, text: str = "已经拧紧并复检") -> Finding:
        """Have a worker answer a finding."""
        with begin_write() as now:
            finding_actions.answer(self.as_("worker1"), finding, text, now)
        return finding
