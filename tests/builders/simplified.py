"""A cycle with the simplified procedure, played through real actions."""

from dataclasses import replace
from datetime import timedelta

from builders import conditions
from builders.council import Council
from builders.objections import latest_notice
from builders.proposals import TEXT, Story
from builders.resolving import close_and_sign_minutes
from micro_projects.cycles import queries as cycle_queries
from micro_projects.deliberation.discussion.opinions.review_actions import Review, review_proposal
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.kernel.money import Money
from micro_projects.proposals.screening.decision_actions import Ruling, decide
from micro_projects.web.transactions import begin_write
from support.state_cache import cached_state

TEA = replace(TEXT, title="长者茶话会", kind="service", estimate=Money.yuan(6_000), location="活动室")


class Batch(Story):
    @property
    def council(self):
        return Council(self.app, self.clock, self.founded)

    def go_to(self, at):
        self.clock.move_to(max(at, self.now))
        self.council.tick()

    @cached_state
    def review(self, words=TEA, who="resident01", **findings):
        proposal = self.seconded(words, who)
        with begin_write() as now:
            review_proposal(self.as_("officer"), proposal, Review(True, "已询价。", **findings), now)
        return proposal

    @cached_state
    def close_window(self):
        self.go_to(cycle_queries.phases(self.cycle_id)["proposing"].ends_at)

    @cached_state
    def clear_notice(self, proposal, kind):
        self.go_to(latest_notice(proposal, kind).gate_unconfirmed_at + timedelta(minutes=1))
        assert log_queries.newest(proposal.id, kind)[1].released_at

    @cached_state
    def meet_conditions(self, *proposals):
        with begin_write() as now:
            for proposal in proposals:
                conditions.meet(self.as_("officer"), proposal, now)

    @cached_state
    def carry_all(self):
        """Hold a session that carries every item."""
        council = self.council
        council.convene()
        council.open(14)
        for number in range(1, len(council.hall.items) + 1):
            council.open_item(number)
            council.call(number)
            council.vote(number, yes=range(1, 15))
            council.declare(number)
        close_and_sign_minutes(council)
        council.tick()

    def approve(self, proposal):
        with begin_write() as now:
            decide(self.as_("officer"), proposal, Ruling(True, "街办〔2026〕1号", None, ""), now)
        self.council.tick()
