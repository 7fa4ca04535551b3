"""Papers that are only filed. They change no money and no stage, and move no project from the screen to papers."""

from collections.abc import Iterator
from typing import override

from micro_projects.execution.facts.case import Case, Contents
from micro_projects.execution.facts.fact import ProjectFact
from micro_projects.execution.facts.kinds.base import Kind
from micro_projects.execution.facts.outcomes import Outcome
from micro_projects.kernel.money import ZERO
from micro_projects.kernel.refusal import N_


class _Filed(Kind):
    is_filed_only = True


class Application(_Filed):
    code = "application"
    label = N_("项目申报表")
    purpose = N_("签字盖章后存档；不改变金额和进度")
    usual = ("text",)
    labels = {"day": N_("申报日期")}
    may_precede_approval = True
    due_from = "approved"


class Reply(_Filed):
    code = "reply"
    label = N_("上级批复")
    purpose = N_("上级对申报的书面答复；不代替决议公开和立项")
    usual = ("document_number", "amount", "text")
    labels = {
        "day": N_("批复日期"),
        "document_number": N_("批复文号"),
        "amount": N_("批复的金额"),
        "text": N_("批复单位和批复意见"),
    }
    has_signers = False
    may_precede_approval = True


class Review(_Filed):
    code = "review"
    label = N_("结算审核")
    purpose = N_("上级或造价机构审定的金额；决算表据此填写")
    needed = ("amount",)
    usual = ("document_number", "text")
    labels = {
        "day": N_("审核日期"),
        "amount": N_("审定金额（含质保金）"),
        "text": N_("审核单位和审核意见"),
    }
    has_signers = False

    @override
    def check(self, fact: ProjectFact, contents: Contents, case: Case) -> Iterator[Outcome]:
        """A review may cover only the largest contract, so the costs beside it are left out."""
        if fact is not case.list_facts(self.code)[-1]:
            return
        final = case.final
        costs = [max(balance.spent, balance.settled or ZERO) for balance in final.contracts]
        cost = max(costs, default=max(final.spent, final.final or ZERO))
        if cost > fact.amount:
            yield Outcome("above_review", cost - fact.amount)


class Handover(_Filed):
    code = "handover"
    label = N_("移交单")
    purpose = N_("把建成或购置的东西交给管养单位")
    needed = ("maintainer",)
    usual = ("lines", "text")
    labels = {"day": N_("移交日期"), "maintainer": N_("接收和管养单位"), "lines": N_("移交的资产")}
    lines, rows = "assets", 2
    is_repeated = True


class Assessment(_Filed):
    code = "assessment"
    label = N_("绩效自评表")
    purpose = N_("签字盖章后存档；不改变金额和进度")
    usual = ("text",)
    labels = {"day": N_("自评日期"), "text": N_("偏差原因和改进措施")}


class Note(_Filed):
    code = "note"
    label = N_("其他记录")
    purpose = N_("其他需要存档的签字材料；不改变金额和进度")
    needed = ("text",)
    labels = {"day": N_("发生日期"), "text": N_("发生了什么")}
    scan_hint = N_("现场照片、聊天截图或事后补写的说明都可以。原件不公开。")
    may_precede_approval = True
