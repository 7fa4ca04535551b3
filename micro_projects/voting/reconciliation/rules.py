"""Pure rules for reconciliation: the counts that must match, deadlines and errors."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass

from micro_projects.kernel.refusal import N_, Refusal

EXPLAIN_DAYS = 3
"""Working days allowed for explaining a difference in writing."""
REMIND_DAYS = 1
"""Working days before a deadline at which a reminder is sent."""

LONGEST_EXPLANATION = 2000
PILES = {
    "sealed": N_("网上、投票点和投票码投出的选票"),
    "paper": N_("票箱内的纸质选票"),
    "sheets": N_("发出的空白选票"),
}
"""The *piles*, each reconciled separately: `sealed` and `paper` ballots against their roll marks, and `sheets`
handed out against those accounted for.
"""
EXPECTED = {
    "sealed": N_("名册登记的投票数"),
    "paper": N_("名册登记的交票数"),
    "sheets": N_("已发出的张数"),
}
ACTUAL = {
    "sealed": N_("保存的密封选票"),
    "paper": N_("开箱录入的选票（含无效票）"),
    "sheets": N_("已投、写坏、退回合计"),
}
STEPS = {"entering": N_("录入纸质选票"), "explaining": N_("说明票数差异")}
"""Labels of the steps that can be overdue between closing and the count."""

TOO_LATE = Refusal(
    "too_late_to_explain",
    N_("已超过差异说明时限（%(until)s），本轮只能作废。"),
    N_("作废动议已自动列入议程，将由议事会表决。"),
)
ONLY_VOID = Refusal(
    "difference_overdue",
    N_("本轮票数差异逾期未说明，只能作废。"),
    N_("作废动议已自动列入议程，将由议事会表决。"),
)
NOTHING_TO_EXPLAIN = Refusal(
    "nothing_to_explain", N_("本轮没有待说明的差异。"), N_("请刷新页面，查看最新进展。")
)
SAY_WHAT = Refusal("explanation_missing", N_("每项差异均须说明情况。"), N_("请逐项填写后再提交。"), 422)
NOT_SETTLED = Refusal(
    "difference_not_settled",
    N_("本轮票数存在差异，且尚未证实不影响入选项目，无法确认结果。"),
    N_("计票后，系统将验证差异是否可能改变结果，详见本轮核对页面。"),
)
COULD_CHANGE = Refusal(
    "difference_could_change",
    N_("本轮票数差异可能改变入选项目，结果无法确认，须作废后重新投票。"),
    N_("作废动议已自动列入议程，将由议事会表决。"),
)
NO_PROOF_NEEDED = Refusal(
    "no_proof_needed", N_("本轮票数没有差异，或已验证过差异对结果的影响。"), N_("请刷新页面，查看最新进展。")
)


@dataclass(frozen=True, slots=True)
class PileCount:
    pile: str
    expected: int
    actual: int

    @property
    def missing(self) -> int:
        return max(0, self.expected - self.actual)

    @property
    def surplus(self) -> int:
        return max(0, self.actual - self.expected)

    @property
    def differs(self) -> bool:
        return self.expected != self.actual


def differing(lines: Collection[PileCount]) -> list[PileCount]:
    return [line for line in lines if line.differs]


def count_missing_and_surplus(lines: Collection[PileCount]) -> tuple[int, int]:
    """Return upper bounds (missing, surplus); a sheet unaccounted for counts as a missing ballot."""
    return sum(line.missing for line in lines), sum(line.surplus for line in lines)


def figures(line: PileCount) -> dict[str, str | int]:
    return {"actual": line.actual, "expected": line.expected, "pile": line.pile}
