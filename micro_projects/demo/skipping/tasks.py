"""A piece of waiting work, and the simulated community that does it."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from functools import partial

from sqlalchemy import ColumnElement, func, select

from micro_projects.community.audit_trail.models import AuditEntry, IsSubject, SubjectRow
from micro_projects.community.people.models import Account
from micro_projects.community.places import queries as place_queries
from micro_projects.demo import phases
from micro_projects.demo.founding import RESIDENTS
from micro_projects.demo.stage import Stage
from micro_projects.disclosure.log.models import Notice
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.voting.rounds.models import Round

LAST_DAYS = timedelta(days=2)
"""Simulated residents vote and rate this long before the deadline."""


@dataclass(frozen=True, slots=True)
class Task:
    """Work on the record with this code. It runs outside the application context, so it must hold no rows."""

    code: str
    run: Callable[[], object]


class Community:
    """A demo community during a skip. Creating it and reading from it need an application context."""

    def __init__(self, stage: Stage, person_id: int | None) -> None:
        """Prepare the community of `stage`; `person_id` is whoever asked for the skip."""
        self.stage = stage
        self.place_id = place_queries.place(stage.cast.code).id
        self.visitor_ids = phases.list_visitor_ids(stage.cast, person_id)
        taken = {self.get_login(visitor_id) for visitor_id in self.visitor_ids}
        logins = (f"resident{number:02d}" for number in range(RESIDENTS, 0, -1))
        self.residents = [login for login in logins if login not in taken]
        """The simulated residents. Nobody votes, supports or rates in the visitor's name."""
        self.focus: tuple[int | None, bool] | None = None
        """The followed proposal's batch, and whether it is simplified."""
        self.ends_at: datetime | None = None
        """When the followed project is about to be evaluated, once it is in use. Councils then stop waiting."""
        self.awaited: set[datetime] = set()
        """The times for which work is waiting."""
        self._seen: tuple[int | None, ...] = ()

    @property
    def now(self) -> datetime:
        """The demo's time."""
        return self.stage.clock.at

    def wait_for(self, at: datetime | None) -> bool:
        """Return whether a time has come. If it lies ahead, the clock will stop for it."""
        if at and at > self.now:
            self.awaited.add(at)
        return at is not None and at <= self.now

    def has_news(self) -> bool:
        """Return whether work may have arisen since the last call: an awaited time came, or something happened."""
        entries = select(func.max(AuditEntry.id)).join(SubjectRow, SubjectRow.id == AuditEntry.about_id)
        notices = select(func.max(Notice.id)).where(Notice.place_id == self.place_id)
        before = self._seen
        self._seen = (
            db.session.scalar(entries.where(SubjectRow.place_id == self.place_id)),
            db.session.scalar(notices),
            sum(at <= self.now for at in self.awaited),
        )
        return self._seen != before

    def is_aside(self, row: Proposal | Round | Project) -> bool:
        """Return whether a record takes another way than the followed proposal, so that only its deadlines count."""
        return self.focus not in (None, (row.cycle_id, row.simplified))

    def get_login(self, person_id: int) -> str:
        """Return a person's script login, or an empty string if they have no account."""
        account = db.session.get(Account, person_id)
        return account.login.removeprefix(self.stage.cast.mark) if account else ""

    def list_rows[Row: IsSubject](self, model: type[Row], *conditions: ColumnElement[bool]) -> Sequence[Row]:
        """Return the community's records that meet the conditions, oldest first."""
        query = select(model).join(SubjectRow, SubjectRow.id == model.id).order_by(SubjectRow.id)
        return db.session.scalars(query.where(SubjectRow.place_id == self.place_id, *conditions)).all()

    def plan_form(self, code: str, login: str, url: str, action: str = "", /, **fields: str) -> Task:
        """Return the task of submitting one form."""
        return Task(code, partial(self._submit_form, login, url, action, fields))

    def _submit_form(self, login: str, url: str, action: str, fields: dict[str, str]) -> None:
        """Submit the form on a page whose URL ends in `action`."""
        self.stage.by(login).submit(url, action, None, **fields)

    def invite_residents(self, count: int, url: str, action: str, /, **fields: str) -> None:
        """Submit a form as the first `count` simulated residents to whom the page offers it."""
        for login in self.residents:
            if count <= 0:
                return
            resident = self.stage.by(login)
            page = resident.get(url)
            if any(form.action.endswith(action) for form in page.forms):
                self.stage.spend_minutes(9)
                resident.send(page, action, None, **fields)
                count -= 1
