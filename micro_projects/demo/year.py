"""Simulate a community's annual cycle through the web pages, from the council's motion to the returned funds."""

from __future__ import annotations

from datetime import datetime, time, timedelta
from itertools import cycle

from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.cycles.schedule import find_earliest_start
from micro_projects.demo import (
    banking,
    batches,
    debating,
    deliberating,
    evaluating,
    executing,
    funding,
    gathering,
    mapping,
    meeting,
    mishaps,
    neighbours,
    proposing,
    resolving,
    viewpoints,
    watching,
)
from micro_projects.demo.casting import VISITOR
from micro_projects.demo.checking import confirm_voters
from micro_projects.demo.ideas import LAST_YEAR, THIS_YEAR, Idea
from micro_projects.demo.stage import Stage
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.web.formatting import ZONE

FIRST_DAYS = {
    "proposing_from": 14,
    "proposing_to": 35,
    "deliberating_from": 50,
    "voting_from": 75,
    "executing_from": 110,
}
"""Days after the plan on which each phase may begin."""

MONEY = {"pool": "350000", "cap_works": "300000", "carry_over": "20"}
"""Amounts in yuan, too small to fund every proposal. 20% of the remainder is carried over."""


_STANDARD_RULES = {"procedure": "standard"}
SIMPLIFIED_RULES = {"procedure": "simplified"}
_EARLIER_RULES = ("supervisor_panel", "evaluation_by_roll", "by_kind")
"""Left out when tests play the year, so that they cover older batches: a draw for each project, and all as works."""
_VOTES = ((16, 0, 0), (12, 3, 1), (14, 0, 2), (13, 3, 0), (15, 1, 0), (12, 2, 2))

FIT = "要件齐全，不在负面清单内。"


class Year:
    """The script of one annual cycle in the demo community."""

    def __init__(self, stage: Stage, year: int) -> None:
        """Prepare the demo script for the annual cycle `year`; `stage` supplies the community, clock and users."""
        self.stage = stage
        self.year = year
        self.place = stage.cast.code
        self.code = f"{self.place}-{year}"
        self.base = f"/c/{self.place}/{year}"
        self.planned = stage.clock.at
        self.codes: dict[str, Idea] = {}
        self.first_days = FIRST_DAYS
        self.money = MONEY
        self.rules = _STANDARD_RULES
        """Answers on the planning form."""
        self.plan_url = f"/c/{self.place}/cycles/new"
        self._is_demo = stage.app.extensions["settings"].demo
        self._votes = cycle(_VOTES if self._is_demo else [(13, 2, 1)])

    def choose_votes(self, _page_text: str) -> meeting.Counts:
        """Return the council's votes on the next proposal. In the demo they differ from item to item."""
        return next(self._votes)

    def play(self) -> None:
        """Demo step: simulate the complete cycle: deliberation, vote and delivery."""
        self.play_deliberation()
        self.resolve()
        self.execute()

    def play_deliberation(self) -> None:
        """Demo step: simulate the cycle from its opening to the end of deliberation."""
        self.open_cycle()
        self.propose(LAST_YEAR)
        self.screen()
        self.deliberate()

    def play_proposing(self) -> None:
        """Demo step: simulate the start of a cycle: proposals, some screening and an open conversation."""
        self.open_cycle()
        self.propose(THIS_YEAR, every=3)
        for code in list(self.codes)[:2]:
            proposing.screen(self.stage, code, reason=FIT)
        viewpoints.converse(self.stage, days=30)

    def open_cycle(self) -> None:
        """Demo step: plan the cycle, pass the council's motion, open the cycle and post its rules (C1)."""
        stage = self.stage
        self.plan_cycle()
        code = meeting.hold(stage, self.place, lambda text: (14, 1, 1))
        stage.step("C1", "议事会表决通过启动年度工作", f"/sessions/{code}")
        page = stage.by("officer").submit(f"{self.base}/open")
        stage.step("C1", "街道启动年度工作，实施细则公示", page)
        proposing.see_through(stage, f"{self.code}-C1")
        stage.step("C2", "名册核对，实施细则公示期满", f"{self.base}")

    def plan_cycle(self) -> None:
        """Demo step: put the cycle's plan before the council (C1)."""
        stage = self.stage
        days = {name: f"{self._day(n):%Y-%m-%d}" for name, n in self.first_days.items()}
        with stage.app.app_context():  # holidays lengthen the notice of the rules
            earliest = find_earliest_start(Ruleset(), Ruleset(), stage.clock.at)
        days["proposing_from"] = max(days["proposing_from"], earliest.isoformat())
        plan = stage.by("moderator").submit(
            self.plan_url,
            year=str(self.year),
            **self.money,
            **self.rules,
            preview="1",
            **days,
        )
        page = stage.by("moderator").send(plan, confirm="1")
        if self.rules is _STANDARD_RULES and not self._is_demo:
            batches.store_plan_without(stage, self.place, _EARLIER_RULES)
        stage.step("C1", "年度方案提交议事会", page)

    def propose(self, ideas: tuple[Idea, ...], every: int = 1) -> None:
        """Demo step: submit and second one proposal `every` so many days (P1–P3).

        With over six ideas, the last but one gets too few seconds. In the demo, popular ideas get more than they need.
        """
        stage = self.stage
        stage.go(self._at("proposing_from", 10))
        for n, idea in enumerate(ideas, 1):
            began = stage.clock.at
            behalf = {"resident": stage.cast.identity(n - 1)} if n == 4 else {}
            author = "worker1" if behalf else f"resident{n:02d}"
            code = proposing.propose(stage, self.base, author, idea, **behalf)
            mapping.put_on_map(stage, author, code, idea.title)
            self.codes[code] = idea
            lacks_support = len(ideas) > 6 and n == len(ideas) - 1
            count = max(5, 2 * idea.liked - 2 - n % 4) if self._is_demo else 5
            logins = (f"resident{(n + 7 * k) % 60 + 1:02d}" for k in range(1, 17))
            seconders = [login for login in logins if not (self._is_demo and login == VISITOR)]
            proposing.second(stage, code, seconders[: 2 if lacks_support else count])
            stage.go(began + timedelta(days=every))
        stage.stand(self.base)

    def screen(self) -> None:
        """Demo step: screen the proposals, rejecting the last, and complete the first public notice (P4, P5)."""
        stage = self.stage
        codes = list(self.codes)
        for code in codes[:-2]:
            proposing.screen(stage, code, reason=FIT)
        stage.go(self._at("proposing_to", 10) + timedelta(days=1))
        painting = "楼道粉刷属于物业服务合同约定的日常维护。"
        proposing.screen(stage, codes[-1], ground="manager_duty", reason=painting)
        proposing.see_through(stage, f"{self.code}-D1")
        stage.step("P5", "提议公开期满", f"/notices/{self.code}-D1")

    def deliberate(self) -> None:
        """Demo step: simulate discussion, amendments, cost opinions, the council session and the second public
        notice (P6–P9).
        """
        stage = self.stage
        stage.go(self._at("deliberating_from", 10))
        proposal_codes = self.in_state("deliberating")
        deliberating.discuss(stage, proposal_codes[0])
        gathering.moderate(stage, proposal_codes[0])
        viewpoints.argue(stage, proposal_codes[0])
        viewpoints.converse(stage)
        forum_url, begins = gathering.call(stage, "坡道怎么装，住户和物业当面谈", proposal_codes[0])
        deliberating.amend(stage, proposal_codes[1], "resident02")
        for code in proposal_codes:
            deliberating.opine(stage, code, self.codes[code].price, self.codes[code].counted)
        stage.stand(f"{self.base}/proposals")
        gathering.hold(stage, forum_url, begins)
        code = meeting.hold(
            stage, self.place, self.choose_votes, topic=debating.TOPIC, debate=debating.debate
        )
        stage.step("P8", "议事会逐项表决", f"/sessions/{code}")
        proposing.see_through(stage, f"{self.code}-D2")
        stage.step("P9", "商议公开期满", f"/notices/{self.code}-D2")

    def resolve(self) -> None:
        """Demo step: simulate conditions, the residents' vote, adoption, the last public notice and approval
        (P10–P14).
        """
        self.prepare_vote()
        self.decide()

    def prepare_vote(self) -> None:
        """Demo step: top up the budget and meet the conditions of each advanced proposal (P10)."""
        document = f"青财预〔{self.year}〕12号"
        funding.top_up(self.stage, self.base, "6000", document, "今年老旧小区较多，补助适老改造。")
        for proposal in self.in_state("advanced"):
            deliberating.meet_conditions(self.stage, proposal)

    def decide(self) -> None:
        """Demo step: simulate the residents' vote, then adoption, the last public notice and approval (P11–P14)."""
        stage = self.stage
        code = f"{self.code}-R1"
        ballot_ideas = {
            proposal_code: self.codes[proposal_code]
            for state in ("advanced", "on_ballot")
            for proposal_code in self.in_state(state)
        }
        resolving.vote(stage, code, ballot_ideas)
        self.adopt()

    def adopt(self) -> None:
        """Demo step: check and adopt the vote's result, complete its public notice and approve the winners
        (P12–P14).
        """
        stage = self.stage
        confirm_voters(stage.app, f"{self.code}-R1")
        stage.step("P12", "议事会成员核查投票人", f"/rounds/{self.code}-R1")
        session = meeting.hold(stage, self.place, lambda text: (15, 0, 1))
        stage.step("P12", "议事会采纳投票结果", f"/sessions/{session}")
        proposing.see_through(stage, f"{self.code}-D3")
        stage.step("P13", "决议公开期满", f"/notices/{self.code}-D3")
        for n, proposal in enumerate(self.in_state("selected"), 7):
            resolving.approve(stage, proposal, n)

    def execute(self) -> None:
        """Demo step: deliver every approved project, return the unspent funds and close the cycle (X1–X11, C3)."""
        stage = self.stage
        works = [executing.known(stage, code) for code in self.in_state("approved")]
        executing.register(stage)
        executing.draw_supervisors(stage, works)
        funding.pledge(stage, works[1], "莲花药店", "2000", "要装一个能坐下量血压的位置。")
        executing.procure(stage, works)
        executing.contract(stage, works)
        banking.open_accounts(stage, works)
        banking.open_contributors(stage, works[1], "莲花药店")
        stage.pass_days(15)
        for work in works:
            executing.milestone(stage, work, 1)
        mishaps.unread(stage, works[2], "milestone:1", works[2].parts[0])
        other_works = [work for work in works if work is not works[2]]
        executing.pay(stage, [(work, "milestone:1", work.parts[0]) for work in other_works])
        banking.hand_over(stage)
        mishaps.came_back(stage, works[0], "milestone:1", works[0].parts[0])
        watching.visit(stage, works[0])
        watching.find(stage, works[0])
        with mishaps.standing_still(stage, works[-1]):
            executing.vary(stage, works[0])
        for work in works:
            executing.milestone(stage, work, 2)
        executing.accept(stage, works, rectified=works[1])
        banking.hand_over(stage)
        watching.report(stage, works)
        executing.settle(stage, works)
        neighbours.mend(stage, works[1].code, works[1].contractor)
        evaluating.evaluate(stage, works, {code: idea.lesson for code, idea in self.codes.items()})
        stage.pass_days(3)
        batches.close_year(stage, self.base)
        stage.step("C3", "年度结束，余款退回", self.base)
        banking.bring_statement(stage, banking.FEE)
        if self._is_demo:
            banking.confirm_receipts(stage, works)

    def release_retention(self) -> None:
        """Demo step: release the retention of each project after its warranty year (X11)."""
        for code in self.in_state("approved"):
            executing.release_retention(self.stage, code)

    def in_state(self, state: str) -> list[str]:
        """Return the codes of this cycle's proposals that are in `state`."""
        with self.stage.app.app_context():
            return [code for code in self.codes if proposal_queries.by_code(code).state == state]

    def _day(self, days: int) -> datetime:
        """Return the local time `days` days after the cycle was planned."""
        return (self.planned + timedelta(days=days)).astimezone(ZONE)

    def _at(self, phase: str, hour: int) -> datetime:
        """Return the given local hour on the first day of the demo cycle's `phase`."""
        return datetime.combine(self._day(self.first_days[phase]).date(), time(hour), ZONE)
