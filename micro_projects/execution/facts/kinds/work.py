"""Papers that say what was done."""

from collections.abc import Iterator
from datetime import date
from typing import override

from micro_projects.execution.facts.balances import Standing
from micro_projects.execution.facts.case import Case, Contents
from micro_projects.execution.facts.fact import ProjectFact
from micro_projects.execution.facts.kinds.base import Kind
from micro_projects.execution.facts.outcomes import Outcome
from micro_projects.kernel.refusal import N_, NC_


class Delivery(Kind):
    code = "delivery"
    label = N_("完工或送货单")
    purpose = N_("完工、到货，或活动已举办")
    usual = ("is_partial", "text")
    labels = {"day": N_("实际完成日期"), "text": N_("完成的内容")}
    stage = "executing"
    task = (N_("做完或到货后，录入完工或送货单"), NC_("task", "记录完成情况"))

    @override
    def count(self, fact: ProjectFact, standing: Standing) -> None:
        if fact.is_partial and not fact.paper_id:  # a milestone on screen says nothing of how the work ended
            del standing.days[self.code]
        else:
            standing.is_partly_delivered = fact.is_partial


class Inspection(Kind):
    code = "inspection"
    label = N_("现场查看记录")
    purpose = N_("本单位到现场检查质量，或返工后复查")
    needed = ("is_passed",)
    usual = ("text",)
    labels = {"day": N_("查看日期"), "text": N_("查看情况")}
    stage = "executing"


class Acceptance(Kind):
    code = "acceptance"
    label = N_("验收单")
    purpose = N_("合格或不合格，每次一份")
    needed = ("is_passed",)
    usual = ("text",)
    folded = ("in_use_on", "maintainer")
    labels = {"day": N_("验收日期"), "text": N_("验收意见")}
    enclosure = N_("现场照片")
    notice, due_from = "E3", "accepted"
    task = (N_("做完后请居民监督员一起验收，录入验收单"), NC_("task", "组织验收"))

    @override
    def count(self, fact: ProjectFact, standing: Standing) -> None:
        standing.acceptances.append(fact)
        if standing.account is None:
            standing.stage = "accepted" if fact.is_passed else "rectifying"

    @override
    def check(self, fact: ProjectFact, contents: Contents, case: Case) -> Iterator[Outcome]:
        if not contents.has_supervisor:
            yield Outcome("no_supervisor")
        firsts = (facts[0].day for kind in ("contract", "delivery") if (facts := case.list_facts(kind)))
        if fact is case.final.acceptances[-1] and fact.is_passed and fact.day < max(firsts, default=date.min):
            yield Outcome("early_acceptance")
