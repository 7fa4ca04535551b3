"""Labels for fact keys about project completion and the related lists."""

from __future__ import annotations

from micro_projects.kernel.refusal import N_

LABELS = {
    "answer": N_("答复"),
    "contract": N_("合同序号"),
    "days_late": N_("逾期天数"),
    "defect": N_("未修复的缺陷"),
    "disagreements": N_("不同意见"),
    "done_on": N_("实际完成日期"),
    "entered_on": N_("录入日期"),
    "fault": N_("责任方"),
    "faults": N_("不合格情况"),
    "how": N_("办结方式"),
    "lines": N_("项数"),
    "list": N_("所用清单"),
    "penalty": N_("逾期违约金"),
    "penalty_was": N_("原违约金"),
    "planned": N_("按合同及变更应付承接单位金额"),
    "reply": N_("承接单位的意见"),
    "batches": N_("批次"),
    "figure": N_("款项"),
    "figures": N_("全年合计"),
    "open_items": N_("未结清的款项"),
    "struck": N_("被冲销的账目序号"),
    "variations": N_("变更"),
    "activities": N_("活动安排"),
    "advanced_by": N_("垫付人"),
    "attendance": N_("参加人数"),
    "awarded_on": N_("中选日期"),
    "called_off": N_("活动已取消"),
    "claimant": N_("报销人"),
    "clerk": N_("代录人"),
    "delivered_on": N_("日期"),
    "deliveries": N_("场次和到货"),
    "expenses": N_("票据"),
    "issued_on": N_("开票日期"),
    "planned_on": N_("预计活动或到货日期"),
    "receipt_number": N_("票据号码"),
    "paid_to_seller": N_("直接付给商家"),
    "eligible_residents": N_("可参加评价的居民人数"),
    "everybody_asked": N_("全部邀请，未抽样"),
    "asked_later": N_("评价开始后加入的人数"),
    "staff_answers": N_("工作人员代录的回答数"),
    "staff_yes": N_("代录的回答中认为已解决的人数"),
    "participants_asked": N_("当场反馈的参加者人数"),
    "participants_satisfied": N_("其中满意的人数"),
    "seller": N_("商家"),
}
AT = {
    "activities": {"ends_at": N_("结束时间")},
    "disagreements": {"about": N_("意见所涉事项"), "answer": N_("街道答复"), "text": N_("承接单位陈述")},
    "faults": {"due_at": N_("整改期限"), "item": N_("具体事项"), "reason": N_("不合格情况")},
    "variations": {"days": N_("工期变化（天）"), "fen": N_("金额变化"), "number": N_("变更序号")},
}
"""Labels that apply only under a given parent key (see `places.LABELS_AT`)."""
