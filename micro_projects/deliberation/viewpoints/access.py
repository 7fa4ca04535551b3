"""Permissions for viewpoint surveys (conversations) and arguments."""

from micro_projects.kernel.refusal import N_
from micro_projects.web.access import ANYONE, THE_CLOCK, on_roll_or, role

ACTS = {
    "viewpoint.read": ANYONE,
    "conversation.open": role("moderator", "worker"),
    "conversation.answer": on_roll_or("worker"),
    "conversation.answer_for": role("worker"),
    "conversation.say": on_roll_or("worker"),
    "conversation.group": THE_CLOCK,
    "conversation.close": THE_CLOCK,
    "argument.write": on_roll_or("worker"),
    "argument.pick": on_roll_or("moderator"),
    "argument.mark": on_roll_or("worker"),
}

AUDIT_LABELS = {
    "argument.mark": N_("对理由表态"),
    "argument.pick": N_("摘录评论中的理由"),
    "argument.write": N_("撰写理由"),
    "conversation.answer": N_("参加观点征集"),
    "conversation.close": N_("观点征集结束"),
    "conversation.group": N_("观点分组"),
    "conversation.open": N_("发起观点征集"),
    "conversation.say": N_("发表观点"),
}

AUDIT_TOPICS = {
    "argument.": N_("赞成和反对的理由"),
    "conversation.": N_("观点征集"),
}
