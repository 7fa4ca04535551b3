"""Permissions for planning and opening a cycle."""

from micro_projects.kernel.refusal import N_
from micro_projects.web.access import ANYONE, THE_CLOCK, role

ACTS = {
    "cycle.read": ANYONE,
    "cycle.plan": role("moderator", "worker"),
    "cycle.carry": role("moderator"),
    "cycle.open": role("officer"),
    "cycle.open_batch": role("moderator", "worker", "officer"),
    "cycle.postpone": THE_CLOCK,
    "cycle.end": THE_CLOCK,
}

AUDIT_LABELS = {
    "cycle.carry": N_("启动年度工作的动议通过"),
    "cycle.drop": N_("启动年度工作的动议未通过"),
    "cycle.end": N_("年度结束"),
    "cycle.open": N_("启动年度工作"),
    "cycle.open_batch": N_("开启下一批次"),
    "cycle.plan": N_("筹备年度工作"),
    "cycle.postpone": N_("年度顺延"),
    "cycle.repeat": N_("沿用上一批的规则"),
    "cycle.replan": N_("重新筹备未获通过的批次"),
}

AUDIT_TOPICS = {"cycle.": N_("年度")}
