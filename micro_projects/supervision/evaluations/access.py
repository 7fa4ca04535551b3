"""Permissions for evaluations. An answer entered by staff records who entered it, and the resident is notified."""

from micro_projects.community.people.rules import SECOND_PERSON_ROLES
from micro_projects.kernel.refusal import N_
from micro_projects.web.access import ANYONE, ON_ROLL, THE_CLOCK, role

ACTS = {
    "evaluation.read": ANYONE,
    "evaluation.answer": ON_ROLL,
    "evaluation.record": role("worker", "affairs"),
    "evaluation.confirm": role(*SECOND_PERSON_ROLES),
    "evaluation.draw": THE_CLOCK,
    "evaluation.await_number": THE_CLOCK,
    "evaluation.begin": THE_CLOCK,
    "evaluation.remind": THE_CLOCK,
    "evaluation.close": THE_CLOCK,
}

AUDIT_LABELS = {
    "evaluation.answer": N_("居民评价"),
    "evaluation.await_number": N_("待录入评价抽签号码"),
    "evaluation.begin": N_("邀请居民评价"),
    "evaluation.close": N_("评价结束"),
    "evaluation.confirm": N_("确认代录的评价"),
    "evaluation.note_call": N_("登记未完成的电话评价"),
    "evaluation.print_slips": N_("打印评价问卷"),
    "evaluation.remind": N_("提醒居民评价"),
    "evaluation.show_phone": N_("查看居民电话号码（评价）"),
}

AUDIT_TOPICS = {"evaluation.": N_("居民评价")}
