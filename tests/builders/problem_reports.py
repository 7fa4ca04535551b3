"""Builders for problem reports, with published duty lists and a grid worker."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from builders.projects import Works
from builders.proposals import TEXT
from micro_projects.community.people import actions as people_actions
from micro_projects.community.places import queries as place_queries
from micro_projects.extensions import db
from micro_projects.neighbourhood.duty_lists import actions as duty_list_actions
from micro_projects.neighbourhood.duty_lists.table import Entry
from micro_projects.neighbourhood.problem_reports import actions, funding_actions
from micro_projects.neighbourhood.problem_reports.rules import Spot
from micro_projects.neighbourhood.service_requests import handler_actions, queries, reply_actions
from micro_projects.neighbourhood.service_requests.actions import VISITOR
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.proposals.proposal import actions as proposal_actions
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.text_fields import Text
from micro_projects.web.transactions import begin_write
from support.state_cache import cached_state

DUTIES = (
    Entry("路灯不亮", "灯坏了 没有灯 黑漆漆", "街道城建办", "officer", "", 3, "城市照明管理规定"),
    Entry("垃圾堆放", "垃圾没人收 臭", "社区环卫站", "grid", "", 1, "市容和环境卫生条例"),
    Entry("井盖缺失", "窨井盖 井盖", "社区居委会", "worker", "officer", 1, "城市道路管理条例"),
    Entry("噪音扰民", "太吵", "社区居委会", "worker", "", 5, "噪声污染防治法"),
)
SERVICES = (
    Entry(
        "长者食堂",
        "饭堂 吃饭",
        "街道民政办",
        whom="60 岁以上居民",
        how="凭身份证登记",
        spot="莲花路 6 号一楼",
    ),
    Entry("免费配钥匙", "", "莲花物业", added=True, whom="独居老人", how="打电话约", spot="上门"),
)
GRID = "FT-LH-G1"


@dataclass
class Neighbourhood(Works):
    """A community in which residents report problems."""

    matter_code: str = ""

    @cached_state
    def listed(self) -> Neighbourhood:
        """Publish the duty and service lists, and assign worker3 to the first grid."""
        with begin_write() as now:
            duty_list_actions.publish(self.as_("officer"), place_queries.place("FT"), "duties", DUTIES, now)
        with begin_write() as now:
            duty_list_actions.publish(
                self.as_("worker1"), place_queries.place("FT-LH"), "services", SERVICES, now
            )
        with begin_write() as now:
            person = self.as_("resident40").id
            people_actions.add_role_holding(
                self.as_("admin"), place_queries.place(GRID).id, person, "worker", self.today(), None, now
            )
        return self

    def trouble(
        self, text: str = "路灯不亮", who: str = "resident05", grid: str = GRID, **more: Any
    ) -> ServiceRequest:
        """Report a problem in a grid; an empty login reports anonymously."""
        with begin_write() as now:
            by = self.as_(who) if who else VISITOR
            spot = Spot(grid=grid)
            return actions.report(by, place_queries.place("FT-LH"), text, now, spot=spot, **more)

    def answer(self, matter: ServiceRequest, who: str, text: str = "已经修好") -> ServiceRequest:
        """Have the responsible office answer."""
        with begin_write() as now:
            handler_actions.answer(self.as_(who), matter, text, now)
        return self.read(matter)

    def says(self, matter: ServiceRequest, solved: bool, who: str = "resident05") -> ServiceRequest:
        """Record the reporter's reply."""
        with begin_write() as now:
            if solved:
                reply_actions.confirm(self.as_(who), matter, now)
            else:
                reply_actions.deny(self.as_(who), matter, "还是老样子", now)
        return self.read(matter)

    def read(self, matter: ServiceRequest) -> ServiceRequest:
        """Reload a service request."""
        code = matter.code
        db.session.rollback()
        db.session.expire_all()
        return queries.by_code(code)

    def draft(self, words: Text = TEXT, who: str = "resident01") -> Proposal:
        """Create a draft; with `matter_code`, from a service request that is too costly. `words` complete it."""
        if not self.matter_code:
            return super().draft(words, who)
        with begin_write() as now:
            proposal = funding_actions.propose(self.as_(who), queries.by_code(self.matter_code), now)
        with begin_write() as now:
            proposal_actions.edit(self.as_(who), proposal, words, now)
        return proposal


_SUBJECTS = """
INSERT INTO subject (id, kind, code, place_id, path)
WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < :most)
SELECT (SELECT MAX(id) FROM subject) + i, s.kind, CAST(:prefix AS TEXT) || ((SELECT MAX(id) FROM subject) + i), s.place_id, s.path FROM n, subject s WHERE s.id = :id
"""


def insert_request_copies(like: ServiceRequest, most: int) -> None:
    """Insert dispatched copies of a request directly, bypassing the actions."""
    params = {"id": like.id, "most": most, "prefix": like.code.partition("-M")[0] + "-M"}
    with begin_write():
        first = db.session.scalars(db.text("SELECT MAX(id) + 1 FROM subject")).one()
        db.session.execute(db.text(_SUBJECTS), params)
        for table, key, own in (("matter", "id", "s.id"), ("matter_turn", "matter_id", "s.id")):
            columns = [c.name for c in ServiceRequest.metadata.tables[table].columns if c.name != "id"]
            start = {"state": "'reported'", key: own}
            taken = [start.get(name, f"m.{name}") for name in columns]
            into = ["id", *columns] if table == "matter" else columns
            values = [own, *taken] if table == "matter" else taken
            copied = (
                f"INSERT INTO {table} ({', '.join(into)}) SELECT {', '.join(values)} "
                f"FROM subject s, {table} m WHERE m.{key} = :id AND s.kind = 'matter' AND s.id >= :first"
            )
            db.session.execute(db.text(copied), {"id": like.id, "first": first})
        later = "UPDATE matter SET state = 'dispatched' WHERE id >= :first"
        db.session.execute(db.text(later), {"first": first})
        if db.engine.dialect.name == "postgresql":
            db.session.execute(db.text("SELECT setval('subject_id_seq', (SELECT MAX(id) FROM subject))"))
