"""The errors of a meeting's disputes, and the corrections that can repair them. Pure."""

from __future__ import annotations

from micro_projects.kernel.refusal import N_, Refusal

PRESENCE = {"present": N_("已到会"), "absent": N_("缺席")}
_REPAIRED_BY = {"own": ("attendance", "votes"), "others": ("attendance", "votes"), "setting": ("meeting",)}

NOT_A_MEMBER = Refusal(
    "not_listed_as_present",
    N_("纪要公开后，成员可反映本人的到会和表决记录；纸面记录的其他内容，由到会成员反映。"),
    N_("其他人员如有意见，请对公示提出异议。"),
    403,
)
ALREADY = Refusal(
    "disputed_already",
    N_("您已对该记录提出过意见。"),
    N_("如对核查结果有意见，请对公示提出异议，或向居务监督委员会反映。"),
)
VOTE_NEEDED = Refusal(
    "vote_needed",
    N_("尚未选择%(name)s对第%(item)d项的投票。"),
    N_("请按签字记录选择；到会但没有投票的，请选“未表态”。"),
    422,
)
AS_RECORDED = Refusal(
    "facts_as_recorded",
    N_("所选的实际情况与现有记录相同。"),
    N_("请改选实际的到会和投票情况；如记录无误，请选择“原记录无误”。"),
    422,
)


def may_repair(correction_kind: str, about: str) -> bool:
    """Return whether a kind of correction can change what a dispute is `about`. A note mends nothing."""
    return correction_kind in _REPAIRED_BY[about] if about in _REPAIRED_BY else correction_kind != "note"
