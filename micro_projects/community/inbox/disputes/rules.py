"""What can be disputed, and who examines it. Pure."""

from __future__ import annotations

from datetime import timedelta

from micro_projects.kernel.refusal import N_, Refusal

KINDS = {
    "ballot": N_("以居民名义领取或投出的选票"),
    "account": N_("账号的找回或重设"),
    "flat": N_("一户的登记人数"),
    "meeting": N_("到会和表决记录"),
    "paper": N_("单据上的签字"),
    "seat": N_("议事会成员离任"),
    "role": N_("职务终止"),
    "roll": N_("被移出名册"),
}
ANSWER = "answer"
"""Marks an answer or a repair, which reaches the same readers and cannot be disputed."""
ENDINGS = ("seat", "role", "roll")
AFTER_SIGN_OUT = (*ENDINGS, "account", ANSWER)
"""What a phone is still told about somebody whom it no longer signs in."""
OUTCOMES = {"stands": N_("反映的情况不属实，原记录无误"), "upheld": N_("反映的情况属实，原记录有误")}
MEMBERS = frozenset({"council_member"})
"""The examining role of last resort. It takes two who agree."""
REPAIRS = {
    "flat": (("worker", "admin"), "people.roll"),
    "roll": (("worker", "admin"), "people.roll"),
    "role": (("admin",), "people.place_roles"),
    "account": (("worker",), "counter.counter"),
    "meeting": (("moderator",), "notices.show_corrections"),
    "paper": (("worker",), "projects.papers"),
}
"""Who puts each kind of record right, and where. A seat is given back at once; a ballot can only be marked."""
AWAITS_REPAIR = N_("记录有误，等待更正")
REPAIRED = N_("记录有误，已经更正")
MARKED = N_("记录有误，无法更正，特此标注")
ANSWER_DAYS = 3
SHOWN_FOR = timedelta(days=90)
MOST_BY_LETTER = 5

ANSWERED = Refusal("dispute_answered", N_("该反映已有答复。"), N_("请返回待办。"))
NOT_EXAMINER = Refusal(
    "not_examiner", N_("该反映不由您核查。"), N_("核查人的待办中列有该事项，无需您办理。"), 403
)


def list_examining_roles(kind: str) -> tuple[str, ...]:
    """Return who examines a dispute. A later role does so only if nobody in an earlier one can."""
    return ("district", "affairs", "auditor") if kind in ENDINGS else ("affairs", "district", "auditor")
