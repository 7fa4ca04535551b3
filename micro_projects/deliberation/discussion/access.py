"""Permissions for the discussion of proposals (P6-P7, P9)."""

from micro_projects.kernel.refusal import N_
from micro_projects.web.access import ANYONE, ON_ROLL, THE_CLOCK, on_roll_or, role

ACTS = {
    "deliberation.read": ANYONE,
    "deliberation.comment": on_roll_or("worker"),
    "deliberation.ask": on_roll_or("worker"),
    "deliberation.revise": ON_ROLL,
    "deliberation.answer": on_roll_or("worker", "officer", "committee"),
    "deliberation.remind": THE_CLOCK,
    "deliberation.note_unanswered": THE_CLOCK,
    "deliberation.opinion": role("officer", "counsel"),
    "deliberation.quotation": role("moderator"),
    "deliberation.agenda_opinion": role("committee"),
    "deliberation.note_silence": THE_CLOCK,
    "deliberation.note_overdue": THE_CLOCK,
    "deliberation.amend": on_roll_or("worker", "committee"),
    "deliberation.merge": on_roll_or("worker", "committee"),
    "deliberation.answer_merge": on_roll_or("worker", "committee"),
    "deliberation.end_merge": THE_CLOCK,
    "deliberation.plan_visit": on_roll_or("worker", "officer", "moderator", "committee"),
    "deliberation.join_visit": on_roll_or("worker"),
    "deliberation.leave_visit": ON_ROLL,
    "deliberation.report_visit": on_roll_or("worker", "officer", "moderator", "committee"),
    "deliberation.cancel_visit": on_roll_or("worker", "officer", "moderator", "committee"),
}

AUDIT_LABELS = {
    "deliberation.agenda_opinion": N_("居委会对议程提出意见"),
    "deliberation.answer": N_("答复提问"),
    "deliberation.ask": N_("提问"),
    "deliberation.cancel_visit": N_("现场踏勘取消"),
    "deliberation.comment": N_("发布评论"),
    "deliberation.correct": N_("更正本人评论"),
    "deliberation.edit": N_("修改本人评论"),
    "deliberation.join_visit": N_("报名参加现场踏勘"),
    "deliberation.leave_visit": N_("退出现场踏勘"),
    "deliberation.note_silence": N_("记录居委会未提出意见"),
    "deliberation.opinion": N_("出具专业意见"),
    "deliberation.overdue": N_("专业意见或答复逾期"),
    "deliberation.plan_visit": N_("确定现场踏勘安排"),
    "deliberation.quotation": N_("委托报价"),
    "deliberation.report_visit": N_("公开踏勘情况"),
    "deliberation.unanswered": N_("提问到期未登记答复"),
    "proposal.amend": N_("修改提案文本"),
    "proposal.answer_merge": N_("答复合并建议"),
    "proposal.end_merge": N_("合并建议到期或失效"),
    "proposal.offer_merge": N_("提出合并"),
}

AUDIT_TOPICS = {"deliberation.": N_("商议")}
