"""The kinds of public log entry that evaluations write."""

from __future__ import annotations

from micro_projects.kernel.disclosure import DisclosureKind, Fact
from micro_projects.kernel.refusal import N_

KINDS = (
    DisclosureKind(
        "evaluation.asked",
        N_("评价开始"),
        N_("居民评价开始时公开抽中的签号，任何人均可按抽签顺序核对。"),
        facts={"gone": Fact(N_("因已不在名册而跳过的签号")), "number": Fact(N_("评价序号"))},
    ),
    DisclosureKind(
        "evaluation.invited",
        N_("评价开始"),
        N_("不公开抽签的居民评价开始时，公开邀请方式（全部邀请或系统抽样）和人数。"),
        facts={"eligible_residents": Fact(N_("可参加评价的居民人数")), "number": Fact(N_("评价序号"))},
    ),
    DisclosureKind(
        "notice.E5",
        N_("评价公开"),
        N_(
            "居民评价结束后，公开邀请人数、回答人数、认为已解决的人数、满意度和推算范围。人数过少时不公布比例。"
        ),
        facts={
            "asked": Fact(N_("邀请人数")),
            "asked_later": Fact(N_("评价开始后加入的人数")),
            "good": Fact(N_("是否正常结项")),
            "least_answers": Fact(N_("公布比例所需的最少回答人数")),
            "least_by_roll": Fact(N_("评价人数随名册调整")),
            "not_drawn": Fact(
                N_("未受邀居民的回答"),
                labels={"satisfaction": N_("平均满意度（满分5分）"), "yes": N_("认为已解决的人数")},
            ),
            "number": Fact(N_("评价序号")),
            "open_findings": Fact(N_("未办结的发现事项")),
            "participants_asked": Fact(N_("当场反馈的参加者人数")),
            "participants_satisfied": Fact(N_("其中满意的人数")),
            "satisfaction": Fact(N_("平均满意度（满分5分）")),
            "share_high": Fact(N_("认为已解决的比例（推算上限）"), "percent"),
            "share_low": Fact(N_("认为已解决的比例（推算下限）"), "percent"),
            "solved_from": Fact(N_("认定为已解决所需的比例"), "percent"),
            "staff_answers": Fact(N_("工作人员代录的回答数")),
            "staff_yes": Fact(N_("代录的回答中认为已解决的人数")),
            "unconfirmed_answers": Fact(N_("未经确认、未计入的代录回答数")),
            "yes": Fact(N_("认为已解决的人数")),
        },
        order=(
            *("number", "asked", "answers", "yes", "satisfaction", "share_low"),
            *("share_high", "solved_from", "good", "open_findings", "marks", "least_answers"),
        ),
    ),
)

FACTS = {
    "everybody_asked": Fact(N_("全部邀请，未抽样")),
    "open_findings": Fact(N_("未答复的发现事项")),
    "satisfaction": Fact(N_("满意度"), "tenths"),
}
