"""The outcomes and errors of disputes. Pure."""

from __future__ import annotations

from micro_projects.community.inbox.disputes.rules import AWAITS_REPAIR, MARKED, REPAIRED
from micro_projects.kernel.refusal import N_, Refusal

DECIDE_DAYS = 3
OPEN = N_("等待核实")
OUTCOMES = {
    "stands": N_("经核查，记录属实"),
    "upheld": AWAITS_REPAIR,
    "corrected": REPAIRED,
    "marked": MARKED,
    "void": N_("记录不实，表决无效，重新表决"),
}
"""An upheld dispute stays open until it has one of the last three."""
SUBJECTS = {
    "own": N_("我的到会或表决记录"),
    "others": N_("其他成员的到会或表决记录"),
    "setting": N_("会议的时间或地点"),
    "text": N_("其他内容"),
}

NOT_LISTED = Refusal(
    "not_listed_as_present",
    N_("纸面记录确认后，列为到会的成员可反映记录不实；如会议提前、改日召开或逾期补录，缺席成员也可反映。"),
    N_("其他人员如有意见，请对公示提出异议。"),
    403,
)
ALREADY = Refusal(
    "disputed_already",
    N_("您已对该记录提出过意见。"),
    N_("如对核查结果有意见，请对公示提出异议，或向居务监督委员会反映。"),
)
DECIDED = Refusal("dispute_decided", N_("暂无待核查的意见。"), N_("请刷新页面后再试。"))
INVOLVED = Refusal(
    "dispute_involved",
    N_("该反映不由您核查。"),
    N_("由未参会的街道专员或区专员核查；如无此类人员，由未录入、未确认该记录的两位其他成员核查。"),
    403,
)
NOT_CORRECTED = Refusal(
    "dispute_not_corrected",
    N_("成员提出意见后，其反映的记录尚未更正。"),
    N_("请先由召集人或社区工作者在纪要页提出更正，确认后再办理。"),
    422,
)


def list_outcomes(*, is_upheld: bool, has_changed: bool) -> list[str]:
    """Return what an examiner can find. Only a fact that has changed counts as corrected."""
    wrong = ["corrected"] if has_changed else ["marked"] if is_upheld else ["upheld", "marked"]
    return [*([] if is_upheld else ["stands"]), *wrong, "void"]
