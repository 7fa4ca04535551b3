"""Builders for honest projects and for twelve frauds that break no enforced rule."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from datetime import timedelta

from sqlalchemy import select

from builders.bank import Bank, Entry, csv_of
from builders.projects import credit
from builders.proposals import TEXT
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people.activation import actions as activation_actions
from micro_projects.community.people.identity import Newcomer
from micro_projects.cycles import queries as cycle_queries
from micro_projects.execution.money.bank.models import BankLine
from micro_projects.execution.money.bank.statements import match_actions
from micro_projects.execution.on_screen.contracts import actions as contract_actions
from micro_projects.execution.on_screen.contracts import variation_actions
from micro_projects.execution.on_screen.payments import actions as payment_actions
from micro_projects.execution.on_screen.procurement import actions as procurement_actions
from micro_projects.execution.on_screen.procurement import award_actions, opening_actions
from micro_projects.execution.project import actions as project_actions
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.money import Money
from micro_projects.web.transactions import begin_write
from support import boards
from support.state_cache import cached_state


@dataclass(frozen=True)
class Job:
    """A project and its quotations in yuan, by contractor number."""

    title: str
    quotes: dict[int, int]
    kind: str = "works"


HONEST = (
    Job("三号楼前坡道加装扶手", {1: 61_500, 2: 58_200, 3: 66_000}),
    Job("五号楼前坡道加装扶手", {1: 27_800}),
    Job("小区东门补装路灯", {1: 92_000, 3: 97_300, 4: 88_400}),
    Job("独居老人一键呼叫器", {2: 21_000}, "goods"),
    Job("活动室更换桌椅", {3: 31_000}, "goods"),
    Job("花园步道翻修", {2: 74_100, 3: 71_600, 4: 79_900}),
    Job("图书角书架", {4: 15_500}, "goods"),
    Job("垃圾房除臭", {4: 33_000}),
    Job("小广场遮阳棚", {1: 55_500, 2: 51_000, 4: 53_900}),
    Job("围墙彩绘", {2: 19_500}),
    Job("楼道感应灯", {1: 17_200}),
    Job("楼道消防门闭门器", {3: 14_900}),
)
"""One year with four contractors. Projects up to ¥50,000 are awarded directly, all in one season."""
SPLIT = tuple(
    Job(f"西门围栏维修{part}", {2: yuan})
    for part, yuan in (("南段", 19_000), ("北段", 18_500), ("转角", 17_000))
)
RATIO = tuple(Job(title, {3: yuan, 4: yuan * 104 // 100}) for title, yuan in (
    ("门岗亭", 25_000), ("快递柜挡雨棚", 31_000), ("阅报栏", 12_500)
))  # fmt: skip
RING = tuple(
    Job(title, {(1, 2, 4)[(n + k) % 3]: yuan + 1_700 * k + 310 * n * k for k in range(3)})
    for n, (title, yuan) in enumerate((
        ("南广场地砖", 52_000), ("雨水管改造", 61_000), ("充电桩基础", 57_500),
        ("景观池填平", 66_000), ("架空层吊顶", 54_000), ("西坡挡土墙", 71_000),
    ))
)  # fmt: skip
DEAR = Job("九号楼前坡道加装扶手", {3: 113_000, 1: 118_000, 4: 124_500})
WANTED = ("会所门前停车位", "棋牌室空调", "钓鱼台护栏", "会所吸烟亭")
NOT_POSTED = Job("配电房围挡", {4: 28_000})
UNREAD = Job("岗亭道闸", {2: 21_500})
CREEPING = Job("污水井盖更换", {1: 19_500})


@dataclass
class FraudScenario(Bank):
    """A community with several contractors and projects."""

    codes: dict[str, str] = field(default_factory=dict)
    """By title."""

    def at(self, title: str) -> FraudScenario:
        """Select the project that later steps act on."""
        self.code = self.codes[title]
        return self

    @cached_state
    def tendered(self, jobs: Sequence[Job]) -> None:
        """Take projects from approval to an award to the lowest bidder, all on the same days."""
        for n, job in enumerate(jobs):
            cost = Money.yuan(max(job.quotes.values()) * 103 // 100)
            self.born(cost, job.kind, f"resident{n % 40 + 1:02d}", job.title)
            self.codes[job.title] = self.code
            with begin_write() as now:
                opens = max(
                    procurement_actions.get_earliest_opening(self.project, now), now + timedelta(days=1)
                )
                text = f"{job.title}：按立项文本报价。"
                procurement_actions.procure(self.as_("officer"), self.project, text, opens, now)
                for contractor, yuan in job.quotes.items():
                    by = self.as_(f"contractor{contractor}")
                    procurement_actions.quote(by, self.project, Money.yuan(yuan), 30, "含安装", now)
        self.pass_days(14)
        for job in jobs:
            self.at(job.title)
            contractor = project_queries.contractor_of(
                self.as_(f"contractor{min(job.quotes, key=job.quotes.__getitem__)}").id
            )
            assert contractor is not None
            with begin_write() as now:
                opening_actions.open_quotations(self.as_("worker1"), self.project, now)
                award_actions.award(self.as_("officer"), self.project, contractor.id, "报价最低", now)

    @cached_state
    def signed(self, jobs: Sequence[Job]) -> None:
        """Sign contracts at the quoted prices and start work."""
        for job in jobs:
            self.at(job.title)
            yuan = min(job.quotes.values())
            advance = yuan // 5
            with begin_write() as now:
                terms, parts = self.terms(yuan, advance), self.parts(((100, yuan - advance),))
                contract_actions.contract(self.as_("officer"), self.project, terms, parts, now)
        self.pass_days(1)
        for job in jobs:
            with begin_write() as now:
                project_actions.start(self.as_("worker1"), self.at(job.title).project, now)

    @cached_state
    def advances(self, jobs: Sequence[Job], pause: timedelta) -> None:
        """Request, verify and release the advances, with a pause between the steps."""
        for job in jobs:
            self.at(job.title)
            contract = project_queries.contract(self.project.id)
            assert contract is not None
            contractor = min(job.quotes, key=job.quotes.__getitem__)
            with begin_write() as now:
                invoice = (credit(contractor), f"{self.code}-1")
                by = self.as_(f"contractor{contractor}")
                payment_actions.request_payment(
                    by, self.project, "advance", None, contract.advance, invoice, now
                )
        for login, action in (
            ("worker1", payment_actions.verify_payment),
            ("finance", payment_actions.release_payment),
        ):
            self.clock.forward(pause)
            for job in jobs:
                with begin_write() as now:
                    project = self.at(job.title).project
                    action(self.as_(login), project, project_queries.payment(project.id, 1), now)

    @cached_state
    def varied(self, title: str, yuan: int) -> None:
        """Raise the price of the only milestone by an amount that an officer may approve alone."""
        self.at(title)
        with begin_write() as now:
            part = project_queries.milestone(self.project.id, 1)
            more = (Money.yuan(yuan), 0, False, "现场情况有变。")
            variation_actions.propose_variation(self.as_("worker1"), self.project, part, *more, now)
        with begin_write() as now:
            variation_actions.confirm_variation(self.as_("officer"), self.project, now)

    # Frauds that break no enforced rule

    @cached_state
    def two_for_one(self) -> None:
        """Split a project above the cap into two proposals."""
        for n, part in enumerate(("东段", "西段"), 5):
            self.submitted(
                replace(TEXT, title=f"环路沥青翻新{part}", kind="works", estimate=Money.yuan(394_000 + n)),
                f"resident{n:02d}",
            )

    @cached_state
    def seconded_at_the_end(self) -> None:
        """Have all supporters second a proposal in the last hour."""
        ends = cycle_queries.phases(self.cycle_id)["proposing"].ends_at
        assert ends is not None
        self.clock.forward(ends - self.now - timedelta(minutes=50))
        for n, title in enumerate(WANTED, 20):
            self.seconded(replace(TEXT, title=title), f"resident{n}", by=30)

    @cached_state
    def accounts_taken(self) -> None:
        """Activate ten residents' accounts from one computer, using undelivered slips."""
        for n in range(10):
            newcomer = Newcomer("何某", f"NEW000010{n}", f"1380000010{n}")
            with begin_write() as now:
                person = people_actions.add_person(CLOCK_ACTOR, **newcomer._asdict(), now=now).id
                people_actions.enrol(self.place.id, None, person, f"9-90{n}", now)
            with begin_write() as now:
                macs = {person: bytes([n]) * 32}
                (slip,) = activation_actions.store_codes(CLOCK_ACTOR, self.place.id, macs, now)
                activation_actions.activate(
                    activation_actions.HOLDER, slip.id, f"he{n}", "a hash", now, origin="one computer"
                )

    def _entries(self, jobs: Sequence[Job]) -> Iterator[Entry]:
        for job in jobs:
            paid = project_queries.payment(self.at(job.title).project.id, 1).amount
            yield Entry(self.today(), Money(-paid.fen), text=f"转账 {self.code}-P1")

    @cached_state
    def statement(self, jobs: Sequence[Job]) -> None:
        """Import the advances, an unknown line, and a line that names a payment but is explained as unrelated."""
        known = list(self._entries(jobs))
        code = self.at(jobs[-1].title).code
        none = Entry(self.today(), Money.yuan(-3_000), "某咨询服务部", "755900000000099999", "服务费")
        twice = Entry(self.today(), Money.yuan(-2_600), "青禾商行", "755900000000088888", f"{code}-P1 补付")
        self.imported(csv_of([*known, none, twice], Money.yuan(900_000)))
        line = db.session.scalars(select(BankLine).where(BankLine.amount == Money.yuan(-2_600))).one()
        with begin_write() as now:
            finance = self.as_("finance")
            match_actions.settle(finance, self.place, self.account, line, "other_money", "和项目无关。", now)
        self.confirm_explanations()

    @cached_state
    def year(self) -> FraudScenario:
        """Commit all the frauds among honest projects."""
        paid, unread = (*HONEST[:3], HONEST[5]), [UNREAD]
        with boards.auto_posting():
            self.begin()
            self.registered(1, 2, 3, 4).with_account()
            self.two_for_one()
            self.accounts_taken()
            self.seconded_at_the_end()
            self.tendered((*HONEST, *SPLIT, *RATIO, *RING, DEAR, UNREAD, CREEPING))
        self.tendered([NOT_POSTED])
        self.pass_days(14)
        with boards.auto_posting():
            self.signed((*HONEST, *SPLIT, DEAR, UNREAD, CREEPING))
            self.advances(paid, timedelta(hours=5))
            self.advances(unread, timedelta(minutes=2))
            self.varied(CREEPING.title, 1_900)
            self.varied("图书角书架", 600)
            self.statement([*paid, *unread])
        self.pass_days(8)
        return self
