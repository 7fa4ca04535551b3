"""Moderation permissions. `rules.choose_deciding_role` additionally picks the role that decides each review."""

from micro_projects.kernel.refusal import N_
from micro_projects.web.access import ANYONE, SIGNED_IN, THE_CLOCK, on_roll_or, role

ACTS = {
    "conduct.read": ANYONE,
    "conduct.say": on_roll_or("worker"),
    "conduct.report": SIGNED_IN,
    "conduct.report_as_guest": ANYONE,
    "conduct.decide": role("council_member", "moderator", "affairs", "officer", "district"),
    "conduct.hide": role("council_member", "moderator", "affairs", "officer", "district"),
    "conduct.set_policy": role("admin"),
    "conduct.appeal": SIGNED_IN,
    "conduct.abridge": SIGNED_IN,
    "conduct.decide_appeal": role("council_member", "affairs", "officer", "district"),
    "conduct.read_hidden": role(
        "moderator",
        "affairs",
        "officer",
        "district",
        "auditor",
        "council_member",
        "worker",
        "finance",
        "contractor",
    ),
    "conduct.hold": THE_CLOCK,
    "conduct.close": THE_CLOCK,
    "conduct.note_overdue": THE_CLOCK,
}

AUDIT_LABELS = {
    "conduct.extend": N_("顺延申诉期限"),
    "conduct.overdue": N_("发言举报处理逾期"),
    "conduct.read_hidden": N_("查看隐藏的发言"),
    "conduct.report": N_("举报发言"),
    "conduct.set_policy": N_("设置先审后发"),
    "words_review.abridge": N_("略去不当内容后公开"),
    "words_review.appeal": N_("对隐藏发言提出申诉"),
    "words_review.close": N_("隐藏发言的申诉期结束"),
    "words_review.confirm": N_("维持隐藏"),
    "words_review.hide": N_("隐藏发言"),
    "words_review.hold": N_("内容转入审核"),
    "words_review.keep": N_("保留发言"),
    "words_review.restore": N_("恢复显示发言"),
    "words_review.rewrite": N_("改写被隐藏的提案"),
    "words_review.suspend": N_("先行隐藏内容"),
}

AUDIT_TOPICS = {
    "conduct.": N_("发言管理"),
    "words_review.": N_("举报处理"),
}
