"""What can be disputed, and what an examiner can find. Pure."""

from __future__ import annotations

from datetime import timedelta

from micro_projects.kernel.refusal import N_, Refusal

KINDS = {
    "ballot": N_("以居民名义领取或投出的选票"),
    "account": N_("账号的找回或重设"),
    "flat": N_("一户的登记人数"),
    "meeting": N_("到会和表决记录"),
    "paper_record": N_("会议的纸面记录"),
    "paper": N_("单据上的签字"),
    "seat": N_("议事会成员离任"),
    "role": N_("职务终止"),
    "roll": N_("被移出名册"),
}
SUBJECTS = {
    "own": N_("我的到会或表决记录"),
    "others": N_("其他成员的到会或表决记录"),
    "setting": N_("会议的时间或地点"),
    "text": N_("其他内容"),
}
"""What can be disputed in a meeting's paper record. All other disputes are about one's `own` record."""
ANSWER = "answer"
"""Marks an answer or a repair, which reaches the same readers and cannot be disputed."""
LOSSES = ("seat", "role", "roll")
AFTER_SIGN_OUT = (*LOSSES, "account", ANSWER)
"""What a phone is still told about somebody whom it no longer signs in."""

OUTCOMES = {"stands": N_("反映的情况不属实，原记录无误"), "upheld": N_("反映的情况属实，原记录有误")}
ENDINGS = {
    "corrected": N_("记录有误，已经更正"),
    "marked": N_("记录有误，无法更正，特此标注"),
    "void": N_("记录不实，表决无效，重新表决"),
}
"""An upheld dispute stays open until it has one of these."""
OPEN = N_("等待核实")
STATUSES = {"stands": N_("经核查，记录属实"), "upheld": N_("记录有误，等待更正"), **ENDINGS}
MEMBERS = frozenset({"council_member"})
"""The examining role of last resort. It takes two who agree."""
ANSWER_DAYS = 3
SHOWN_FOR = timedelta(days=90)
MOST_BY_LETTER = 5

ANSWERED = Refusal("dispute_answered", N_("该反映已有答复。"), N_("请返回待办。"))
NOT_EXAMINER = Refusal(
    "not_examiner", N_("该反映不由您核查。"), N_("核查人的待办中列有该事项，无需您办理。"), 403
)
NOT_CORRECTED = Refusal(
    "dispute_not_corrected",
    N_("所反映的记录尚未更正。"),
    N_("请先由召集人或社区工作者提出更正，确认后再办理。"),
    422,
)
