"""Builders for council sessions, using real actions."""

from __future__ import annotations

from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import TYPE_CHECKING, Any

from micro_projects.community.audit_trail import hookspecs as audit_trail_hookspecs
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.deliberation.council import hookspecs as council_hookspecs
from micro_projects.deliberation.council.convening import actions as convening_actions
from micro_projects.deliberation.council.minutes import actions as minutes_actions
from micro_projects.deliberation.council.motions import actions as motion_actions
from micro_projects.deliberation.council.motions import vote_actions
from micro_projects.deliberation.council.recusals import actions as recusal_actions
from micro_projects.deliberation.council.sessions import actions, queries, state
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession, Motion
from micro_projects.demo.founding import Founded
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.kernel.subject import Subject
from micro_projects.server.scheduler import tick
from micro_projects.web.i18n.messages import AgendaDue, build_message
from micro_projects.web.transactions import begin_write
from support.state_cache import cached_state

if TYPE_CHECKING:
    from flask import Flask

    from micro_projects.kernel.clock import ManualClock


@dataclass
class FakeAgendaSource:
    """A stand-in package with one subject awaiting a motion. It records the council's decision."""

    subject: Subject
    text: str = "同意提案一交付居民表决。"
    due: bool = True
    interested: set[int] = field(default_factory=set)
    decided: list[str] = field(default_factory=list)
    amount: Money | None = None

    def agenda_due(self, place_id: int, now: datetime) -> list[AgendaDue]:
        """List the subject while it is waiting."""
        if not self.due:
            return []
        return [
            AgendaDue(self.subject, "X-1", build_message("提案一"), build_message("%(text)s", text=self.text))
        ]

    def motion_decided(self, subject_id: int, choice: str, by: Actor, now: datetime) -> None:
        """Record the decision."""
        self.decided.append(choice)

    def answer(self, purpose: str, monkeypatch: Any, *, alone: bool = True) -> FakeAgendaSource:
        """Implement the hooks for a purpose. With `alone`, other packages add no agenda items."""
        due, decided = cycle_hookspecs.list_due_motions, cycle_hookspecs.apply_motion_decision
        for hook in (due, cycle_hookspecs.list_due_motions_for_subject, decided) if alone else ():
            own = {
                kind: functions for kind, functions in hook.functions.items() if kind.startswith("committee.")
            }
            monkeypatch.setattr(hook, "functions", own)
        bindings = [
            due.bind(purpose, self.agenda_due),
            decided.bind(purpose, self.motion_decided),
            audit_trail_hookspecs.find_interested_people.bind(self.subject.kind, lambda _: self.interested),
        ]
        if self.amount is not None:
            bindings.append(
                council_hookspecs.get_motion_amounts.bind(
                    purpose, lambda ids: dict.fromkeys(ids, self.amount)
                )
            )
        for hook, kind, function in bindings:
            monkeypatch.setattr(hook, "functions", hook.functions | {kind: (function,)})
        return self


@dataclass
class Council:
    """The demo community's council of 21 and its current session."""

    app: Flask
    clock: ManualClock
    founded: Founded
    code: str = ""
    _known: dict[tuple[str, datetime], Actor] = field(default_factory=dict)

    @property
    def now(self) -> datetime:
        """The current time."""
        return self.clock.now()

    @property
    def session(self) -> CouncilSession:
        """The current session."""
        return queries.session(self.code)

    @property
    def hall(self) -> hall.SessionState:
        """The session's full state."""
        return state.load_session_state(self.session)

    @property
    def moderator(self) -> Actor:
        """The moderator who chairs the session."""
        return self.as_("moderator")

    def as_(self, login: str) -> Actor:
        """Return the actor for a login, with their current roles."""
        cache_key = (login, self.now)
        if cache_key not in self._known:
            self._known[cache_key] = self.founded.actor(login, self.now)
        return self._known[cache_key]

    def member(self, n: int) -> Actor:
        """A council member."""
        return self.as_(f"council{n:02d}")

    @cached_state
    def convene(self, *topics: str, days: int = 4, **more: Any) -> CouncilSession:
        """Convene a session."""
        by = self.as_("officer") if more.get("third") else self.moderator
        with begin_write() as now:
            session = convening_actions.convene(
                by, self.founded.place(), now + timedelta(days=days), "二楼会议室", now, topics=topics, **more
            )
        self.code = session.code
        return session

    @cached_state
    def begin(self) -> None:
        """Start check-in at the scheduled time."""
        self.clock.move_to(self.session.starts_at)
        with begin_write() as now:
            actions.begin(self.moderator, self.session, now)

    @cached_state
    def come(self, *members: int, channel: str = "in_person") -> None:
        """Members check in."""
        for n in members:
            with begin_write() as now:
                actions.check_in_all(self.moderator, self.session, [self.member(n).id], channel, now)

    def go(self, *members: int) -> None:
        """Members leave."""
        for n in members:
            with begin_write() as now:
                actions.leave(self.member(n), self.session, self.member(n).id, now)

    @cached_state
    def open(self, present: int = 16) -> None:
        """Convene a session, check members in and open it."""
        self.begin()
        self.come(*range(1, present + 1))
        with begin_write() as now:
            actions.open_session(self.moderator, self.session, now)

    def item(self, number: int = 1) -> AgendaItem:
        """Return an agenda item."""
        return queries.item(self.session.id, number)

    def motion(self, number: int = 1) -> Motion:
        """Return a motion."""
        return queries.motion(self.session.id, number)

    @cached_state
    def open_item(self, number: int = 1) -> None:
        """The chair begins an item."""
        with begin_write() as now:
            motion_actions.open_item(self.moderator, self.session, self.item(number), now)

    def put_off(self, number: int = 1) -> None:
        """The chair postpones an item to the next session."""
        with begin_write() as now:
            actions.put_off(self.moderator, self.session, self.item(number), now)

    def move(self, kind: str, text: str = "", by: int = 1, item: int = 1) -> Motion:
        """A member proposes a motion."""
        with begin_write() as now:
            return motion_actions.move_motion(self.member(by), self.session, self.item(item), kind, text, now)

    def second(self, motion: int, by: int = 2) -> None:
        """A member seconds."""
        with begin_write() as now:
            motion_actions.second(self.member(by), self.session, self.motion(motion), now)

    def call(self, motion: int = 1, form: str = "open") -> str:
        """The chair calls a vote of the given form."""
        with begin_write() as now:
            return vote_actions.call_vote(self.moderator, self.session, self.motion(motion), now, form)

    def call_off(self, motion: int = 1) -> None:
        """The chair stops a secret vote."""
        with begin_write() as now:
            vote_actions.call_off(self.moderator, self.session, self.motion(motion), now)

    def pass_over(self, n: int, motion: int = 1) -> None:
        """Skip a member who does not answer the roll call."""
        with begin_write() as now:
            vote_actions.pass_over(self.moderator, self.session, self.motion(motion), self.member(n).id, now)

    def divide(self, motion: int, *parts: str) -> list[Motion]:
        """The chair divides a motion."""
        with begin_write() as now:
            return motion_actions.divide(self.moderator, self.session, self.motion(motion), parts, now)

    def withdraw(self, motion: int, by: int = 1) -> None:
        """The mover withdraws the motion."""
        with begin_write() as now:
            motion_actions.withdraw(self.member(by), self.session, self.motion(motion), now)

    def challenge(self, n: int, item: int = 1, by: int = 21) -> None:
        """A member alleges in writing that another has a conflict of interest."""
        with begin_write() as now:
            recusal_actions.challenge(
                self.member(by), self.session, self.item(item), self.member(n).id, "同一家公司", now
            )

    def vote(self, motion: int = 1, *, yes: Any = (), no: Any = (), abstain: Any = ()) -> None:
        """Members vote."""
        for choice, members in (("yes", yes), ("no", no), ("abstain", abstain)):
            for n in members:
                with begin_write() as now:
                    vote_actions.vote(self.member(n), self.session, self.motion(motion), choice, now)

    def recuse(self, n: int, item: int = 1, reason: str = "亲属住在三号楼") -> None:
        """Recuse a member."""
        with begin_write() as now:
            recusal_actions.recuse(
                self.member(n), self.session, self.item(item), self.member(n).id, reason, now
            )

    def declare(self, motion: int = 1) -> str:
        """The chair declares the result after the waiting time for missing votes."""
        try:
            with begin_write() as now:
                return vote_actions.declare(self.moderator, self.session, self.motion(motion), now)
        except Refused as refused:
            if refused.refusal.code != "too_soon":
                raise
            self.clock.move_to(refused.facts["until"])
        with begin_write() as now:
            return vote_actions.declare(self.moderator, self.session, self.motion(motion), now)

    def close(self) -> bool:
        """The chair closes the session."""
        with begin_write() as now:
            return actions.close(self.moderator, self.session, now)

    def draw(self, number: str = "352164") -> None:
        """Draw the signers of the minutes, with two people entering the dice roll, unless they rotate."""
        if queries.rotates_signers(self.session):
            self.clock.forward(timedelta(minutes=6))
            return
        with begin_write() as now:
            minutes_actions.announce_signer_draw(self.moderator, self.session, "", None, now)
        self.clock.forward(timedelta(minutes=6))
        for login in ("moderator", "worker1"):
            with begin_write() as now:
                minutes_actions.enter_number(self.as_(login), self.session, number, now)

    def sign(self) -> None:
        """Have every required signer sign the minutes."""
        for line in queries.sign_lines(self.session.id):
            if self.session.state == "minutes_drafted":
                with begin_write() as now:
                    actor = self._actor(line.person_id)
                    minutes_actions.sign(actor, self.session, now)

    def _actor(self, person_id: int) -> Actor:
        from micro_projects.community.people.queries import actor

        found = actor(person_id, self.now)
        assert found is not None
        return found

    def pass_days(self, days: int) -> None:
        """Advance the clock, running the scheduler each day."""
        for _ in range(days):
            self.clock.forward(timedelta(days=1))
            self.tick()

    def tick(self) -> None:
        """Run due jobs and expire the rows that the test has loaded."""
        tick(self.app)
        sign_due(self.app)
        db.session.rollback()
        db.session.expire_all()
