"""Builders that take a community's proposals to any state, using real actions."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime, timedelta
from types import SimpleNamespace
from typing import TYPE_CHECKING

from builders import conditions, cycles
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.cycles import queries as cycle_queries
from micro_projects.deliberation.discussion import council_actions
from micro_projects.demo.founding import Founded
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.notices.actions import post_notice
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.money import Money
from micro_projects.proposals.proposal import actions, queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.text_fields import Text
from micro_projects.proposals.proposal.transitions import transition_proposal
from micro_projects.proposals.screening import actions as screening_actions
from micro_projects.server.scheduler import tick
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write
from support.state_cache import cached_state

if TYPE_CHECKING:
    from flask import Flask

    from micro_projects.cycles.models import Cycle
    from micro_projects.cycles.ruleset.definition import Ruleset
    from micro_projects.kernel.clock import ManualClock

TEXT = Text(
    "三号楼加装休息座椅",
    "三号楼前的老人等车没有地方坐，去年冬天有人摔倒。",
    "在三号楼前空地装四张带靠背的座椅，不占消防通道。",
    "莲花路 3 号楼前空地",
    "三号楼及周边约 120 位老人",
    "goods",
    Money.yuan(18_000),
)
OTHER = Text(
    "儿童活动角换软垫",
    "活动角的地垫破了，孩子摔过两次。",
    "换成符合标准的软垫，约 60 平方米。",
    "中心花园儿童活动角",
    "社区 200 个孩子",
    "works",
    Money.yuan(36_000),
)


@dataclass
class Story:
    """One community's year."""

    app: Flask
    clock: ManualClock
    founded: Founded
    cycle_id: int = 0

    @property
    def now(self) -> datetime:
        """The current time."""
        return self.clock.now()

    @property
    def cycle(self) -> Cycle:
        """The current cycle."""
        return cycle_queries.by_id(self.cycle_id)

    def as_(self, login: str) -> Actor:
        """Return the actor for a login, with their current roles."""
        return self.founded.actor(login, self.now)

    @cached_state
    def begin(self, pack: Ruleset | None = None) -> Story:
        """Open the cycle and let the notice of its rules end."""
        self.cycle_id = cycles.opened(self.founded, self.now, pack).id
        self.clock.forward(timedelta(days=13))  # nothing happens meanwhile but reminders
        self.pass_days(1)
        return self

    @cached_state
    def pass_days(self, days: float) -> None:
        """Advance the clock, running the scheduler each day."""
        for _ in range(int(days)):
            self.clock.forward(timedelta(days=1))
            tick(self.app)
            sign_due(self.app)
        db.session.rollback()
        db.session.expire_all()  # reload what the scheduler changed

    @cached_state
    def draft(self, words: Text = TEXT, who: str = "resident01") -> Proposal:
        """Create a draft proposal."""
        with begin_write() as now:
            return actions.draft(self.as_(who), self.cycle, words, now)

    @cached_state
    def submitted(self, words: Text = TEXT, who: str = "resident01") -> Proposal:
        """Create a submitted proposal."""
        proposal = self.draft(words, who)
        with begin_write() as now:
            actions.show_similar(self.as_(who), proposal, now)
        with begin_write() as now:
            actions.submit(self.as_(who), proposal, now)
        return proposal

    @cached_state
    def seconded(self, words: Text = TEXT, who: str = "resident01", by: int = 10) -> Proposal:
        """Create a proposal with enough supporters."""
        proposal = self.submitted(words, who)
        for n in range(by, by + self.cycle.pack.seconders):
            with begin_write() as now:
                actions.second(self.as_(f"resident{n:02d}"), proposal, now)
        return proposal

    @cached_state
    def screened(self, passed: bool = True, words: Text = TEXT, who: str = "resident01") -> Proposal:
        """Create a screened proposal."""
        proposal = self.seconded(words, who)
        ground = None if passed else "manager_duty"
        with begin_write() as now:
            screening_actions.screen(self.as_("officer"), proposal, passed, ground, "形式要件齐备。", now)
        return proposal

    @cached_state
    def deliberating(self, words: Text = TEXT, who: str = "resident01") -> Proposal:
        """Create a proposal in deliberation."""
        proposal = self.screened(True, words, who)
        self.pass_until(proposal, "deliberating")
        return queries.by_id(proposal.id)

    @cached_state
    def pass_until(self, proposal: Proposal, state: str) -> None:
        """Advance the clock until a proposal reaches a state."""
        for _ in range(60):
            if queries.by_id(proposal.id).state == state:
                return
            self.pass_days(1)
        raise AssertionError(queries.by_id(proposal.id).state)

    @cached_state
    def advanced(self, words: Text = TEXT, who: str = "resident01", days: int = 0) -> Proposal:
        """Create a proposal that the council advanced, post its D2 notice and let `days` pass."""
        proposal = self.deliberating(words, who)
        with begin_write() as now:
            conditions.give_opinions(self.as_("officer"), proposal, proposal.estimate, now)
        self.advance(proposal)
        self.pass_days(days)
        return queries.by_id(proposal.id)

    @cached_state
    def advance(self, proposal: Proposal) -> None:
        """Advance a proposal as a carried motion with final minutes would."""
        moderator = self.as_("moderator")
        with begin_write() as now:
            cycle_hookspecs.apply_motion_decision("proposal.advance", proposal.id, "carry", moderator, now)
        motion = SimpleNamespace(
            purpose="proposal.advance",
            subject_id=proposal.id,
            choice="carry",
            yes=15,
            no=2,
            abstain=1,
            text="同意交付表决",
        )
        with begin_write() as now:
            council_actions.post_d2(SimpleNamespace(id=0, code="FT-LH-2026-S01"), [motion], moderator, now)

    @cached_state
    def selected(self, words: Text = TEXT, who: str = "resident01", over: bool = True) -> Proposal:
        """Create a selected proposal on notice (D3), without counting a real vote."""
        proposal = self.advanced(words, who, days=20)
        with begin_write() as now:
            conditions.meet(self.as_("officer"), proposal, now)
            transition_proposal(proposal, "ballot", by=CLOCK_ACTOR, at=now)
            transition_proposal(proposal, "select", by=CLOCK_ACTOR, at=now)
        with begin_write() as now:
            sentence = build_message("决议公开")
            facts: dict[str, object] = {"proposals": [proposal.code]}
            post_notice(CLOCK_ACTOR, "D3", self.cycle.subject, [proposal.ref], sentence, now, facts=facts)
        while over and not self._released(proposal):
            self.pass_days(1)
        return queries.by_id(proposal.id)

    def _released(self, proposal: Proposal) -> bool:
        found = log_queries.newest(proposal.id, "D3")
        return found is not None and found[1].released_at is not None
