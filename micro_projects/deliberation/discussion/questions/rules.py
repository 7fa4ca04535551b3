"""Pure rules for questions: who can be asked, and how lateness is counted."""

from __future__ import annotations

from datetime import datetime, timedelta

from micro_projects.kernel.refusal import N_, Refusal

RECORD_KIND = "reply"
"""The kind of correction of an answer."""
AUTHOR = "author"
ROLES_ASKED = {
    "worker": N_("社区工作者"),
    "officer": N_("街道专员"),
    "committee": N_("社区党委 · 居委会"),
    AUTHOR: N_("提案人"),
}
"""Roles to which a question can be addressed, with labels."""
ASKING = {
    "worker": N_("向社区工作者提问"),
    "officer": N_("向街道专员提问"),
    "committee": N_("向社区党委、居委会提问"),
    AUTHOR: N_("向提案人提问"),
}

NO_QUESTION = Refusal("no_question", N_("未找到该提问。"), N_("请从提案的讨论页查找。"), 404)
ALREADY_ANSWERED = Refusal(
    "already_answered", N_("该提问已答复。"), N_("答复公开后不可修改。如需补充，请发表评论。")
)
NO_COMMITTEE_MEMBER = Refusal(
    "no_committee_member", N_("本社区尚未登记居委会成员，暂无人可答复。"), N_("请改向社区工作者提问。"), 422
)
NOT_ASKED = Refusal("not_asked", N_("该提问应由他人答复。"), N_("请由被提问人答复。"), 403)
OWN_PROPOSAL = Refusal(
    "own_proposal",
    N_("您是提案人，无法向自己提问。"),
    N_("如需补充说明，请发表评论，也可选择其他提问对象。"),
    422,
)
QUESTION_HIDDEN = Refusal("question_hidden", N_("该提问已隐藏，无需答复。"), N_("隐藏理由显示在原发言位置。"))


def days_since(then: datetime, now: datetime) -> int:
    """Return the number of full days from `then` to `now`, never negative."""
    return max((now - then).days, 0)


def days_late(due_at: datetime, at: datetime) -> int:
    """Return how many days `at` is past the deadline, rounded up and at least 1; 0 if it is before the deadline."""
    return 0 if at < due_at else -((due_at - at) // timedelta(days=1)) or 1
