"""Permissions for supervision and findings.

Commands also check that a supervisor serves on the particular project.
"""

from micro_projects.kernel.refusal import N_
from micro_projects.supervision.oversight.outside.rules import STAFF
from micro_projects.web.access import ANYONE, ON_ROLL, SIGNED_IN, THE_CLOCK, role

ACTS = {
    "oversight.read": ANYONE,
    "supervision.consent": ON_ROLL,
    "supervision.withdraw": ON_ROLL,
    "supervision.prepare_lot": role("moderator", "worker"),
    "supervision.name_stand_in": role("moderator", "officer"),
    "supervision.leave": role("supervisor"),
    "supervision.disclose_overdue": THE_CLOCK,
    "supervision.discharge": THE_CLOCK,
    "supervision.review_call": THE_CLOCK,
    "supervision.review_panel": THE_CLOCK,
    "supervision.tasks": SIGNED_IN,
    "supervision.read_guide": role("supervisor"),
    "supervision.report": SIGNED_IN,
    "supervision.ask_report": THE_CLOCK,
    "inspection.post_photo": role("worker", "officer", "supervisor"),
    "inspection.record": role("supervisor"),
    "finding.raise": role("supervisor", "auditor", "affairs"),
    "finding.answer": role("worker", "officer", "moderator", "contractor", "finance", "district"),
    "finding.review": role("supervisor", "auditor", "affairs"),
    "finding.record_recovery": role("finance"),
    "finding.escalate": THE_CLOCK,
    "finding.hold": role("supervisor"),
    "finding.disclose_overdue": THE_CLOCK,
    "outside_inspection.enter": role(*STAFF),
    "outside_inspection.confirm": role(*STAFF),
}

AUDIT_LABELS = {
    "finding.answer": N_("答复发现事项"),
    "finding.answer_in_part": N_("部分责任方答复发现事项"),
    "finding.close": N_("发现事项办结"),
    "finding.drop": N_("撤回发现事项"),
    "finding.escalate": N_("提请督办发现事项"),
    "finding.hold": N_("因发现事项暂缓付款"),
    "finding.lift_hold": N_("解除暂缓付款"),
    "finding.overdue": N_("发现事项逾期未答复"),
    "finding.raise": N_("新增发现事项"),
    "finding.record_close": N_("登记整改办结"),
    "finding.record_drop": N_("撤回整改通知"),
    "finding.record_recovery": N_("登记追回款项"),
    "finding.record_send_back": N_("登记继续整改的要求"),
    "finding.send_back": N_("答复被退回"),
    "inspection.post_photo": N_("发布进展"),
    "inspection.record": N_("记录现场查看情况"),
    "outside_inspection.confirm": N_("确认上级检查记录"),
    "outside_inspection.delete": N_("删除未确认的上级检查记录"),
    "outside_inspection.enter": N_("录入上级检查记录"),
    "outside_inspection.return": N_("退回上级检查记录"),
    "people.end_role": N_("结束任职"),
    "project.overdue": N_("办理逾期"),
    "supervision.ask_report": N_("请监督员撰写监督小结"),
    "supervision.consent": N_("报名担任监督员"),
    "supervision.disclose_overdue": N_("公开监督员抽签逾期情况"),
    "supervision.form_panel": N_("监督小组成立"),
    "supervision.name_stand_in": N_("指定成员代任监督员"),
    "supervision.open": N_("征集监督员"),
    "supervision.read_guide": N_("确认已阅读监督员须知"),
    "supervision.report": N_("撰写监督小结"),
    "supervision.review_call": N_("检查监督员空缺"),
    "supervision.withdraw": N_("撤回监督员报名"),
    "supervisor.excuse": N_("监督员免职"),
    "supervisor.leave": N_("监督员卸任"),
    "supervisor.take_seat": N_("候补监督员接任"),
}

AUDIT_TOPICS = {
    "finding.": N_("发现事项"),
    "inspection.": N_("现场查看"),
    "outside_inspection.": N_("上级检查"),
    "supervis": N_("居民监督"),
}
