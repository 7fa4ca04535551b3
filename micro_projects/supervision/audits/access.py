"""Permissions for audits. An audit never changes the records it examines."""

from micro_projects.community.files.rules import READERS
from micro_projects.kernel.refusal import N_
from micro_projects.web.access import ANYONE, THE_CLOCK, role

ACTS = {
    "audits.read": ANYONE,
    "audit.read": role("auditor"),
    "audit.unmask": role("auditor"),
    "audit.examine_flag": role("auditor"),
    "audit.review_flag": role("district"),
    "audit.search_again": role("auditor", "district"),
    "audit.remark_on_flag": role("officer", "district", "worker", "finance", "supervisor"),
    "audit.compare_pictures": role(*sorted(READERS), "council_member", "auditor"),
    "audit.open": role("auditor"),
    "audit.extend": role("auditor"),
    "audit.sample": role("auditor"),
    "audit.write_paper": role("auditor"),
    "audit.hear": role("auditor"),
    "audit.resume": role("auditor"),
    "audit.respond": role("officer", "worker", "district"),
    "audit.report": role("auditor"),
    "audit.end": role("auditor"),
    "audit.set_follow_up": role("auditor"),
    "audit.follow_up": role("auditor"),
    "audit.remind": THE_CLOCK,
}

AUDIT_LABELS = {
    "audit.end": N_("终止审计"),
    "audit.examine_flag": N_("记录疑点核查情况"),
    "audit.extend": N_("延长审计期限"),
    "audit.extend_hearing": N_("因系统中断顺延期限"),
    "audit.follow_up": N_("开展后续检查"),
    "audit.hear": N_("就报告草稿征求意见"),
    "audit.open": N_("开始审计"),
    "audit.read_objection": N_("审计员查看异议原文"),
    "audit.remark_on_flag": N_("就疑点作出说明"),
    "audit.report": N_("公开审计报告"),
    "audit.respond": N_("反馈对报告草稿的意见"),
    "audit.resume": N_("收回报告草稿"),
    "audit.sample": N_("审计抽样"),
    "audit.set_follow_up": N_("确定后续检查日期"),
    "audit.unmask": N_("审计员查看实名"),
    "audit.write_paper": N_("编制审计底稿"),
}

AUDIT_TOPICS = {"audit.": N_("审计")}
