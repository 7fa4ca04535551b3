"""Permissions for forums."""

from micro_projects.kernel.refusal import N_
from micro_projects.web.access import ANYONE, SIGNED_IN, THE_CLOCK, on_roll_or, role

ACTS = {
    "forum.read": ANYONE,
    "forum.call": role("moderator", "worker", "officer"),
    "forum.cancel": role("moderator", "worker", "officer"),
    "forum.sign_up": on_roll_or("worker"),
    "forum.reply": SIGNED_IN,
    "forum.confirm": role("worker", "moderator", "officer"),
    "forum.prepare_draw": role("moderator", "worker", "officer"),
    "forum.open": role("moderator", "worker", "officer"),
    "forum.check_in": role("moderator", "worker", "officer"),
    "forum.note": role("moderator", "worker", "officer"),
    "forum.hold": role("moderator", "worker", "officer"),
    "forum.feedback": role("committee", "officer", "worker"),
    "forum.overdue": THE_CLOCK,
    "forum.forgotten": THE_CLOCK,
    "forum.silent": THE_CLOCK,
}

AUDIT_LABELS = {
    "forum.answer": N_("公开协商会反馈"),
    "forum.call": N_("发出协商会通知"),
    "forum.cancel": N_("协商会取消"),
    "forum.check_in": N_("协商会签到"),
    "forum.drop": N_("协商会随提案终止而取消"),
    "forum.hold": N_("协商会结束"),
    "forum.lapse": N_("协商会未如期举行"),
    "forum.note": N_("记录协商会意见"),
    "forum.resume": N_("因补录恢复协商会"),
    "forum.open": N_("协商会开始"),
    "forum.overdue": N_("协商会反馈逾期"),
    "forum.prepare_draw": N_("准备协商会抽签"),
    "forum.sign_up": N_("报名参加协商会"),
    "forum_participant.decline": N_("谢绝协商会邀请"),
    "forum_participant.leave": N_("退出协商会"),
    "forum_participant.pass": N_("抽中后未按时答复"),
    "forum_participant.take": N_("参加协商会"),
}

AUDIT_TOPICS = {"forum": N_("协商会")}
