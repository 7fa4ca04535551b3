"""Audit-trail labels for acceptance, the final account and the warranty."""

from __future__ import annotations

from micro_projects.kernel.refusal import N_

WORDS = {
    "check_item.answer": N_("验收项已整改"),
    "check_item.fail": N_("验收项不合格"),
    "check_item.pass": N_("验收项合格"),
    "check_item.skip": N_("验收项不适用"),
    "project.answer_impression": N_("答复居民使用反馈"),
    "project.clear_up": N_("办结已终止项目的遗留事项"),
    "project.lapse_mending": N_("代修费用逾期未申请支付"),
    "award_withdrawal.confirm": N_("同意撤回"),
    "award_withdrawal.decline": N_("不同意撤回"),
    "award_withdrawal.lapse": N_("撤回申请失效"),
    "project.request_withdrawal": N_("撤回申请"),
    "project.withdraw_invitation": N_("撤回报价邀请"),
    "project.confirm_day": N_("确认实际完成日期"),
    "project.limit_anew": N_("重新计算期限（因暂缓或冻结解除、分歧解决或放假安排调整）"),
    "project.order_mending": N_("安排其他单位代修"),
    "project.schedule_activity": N_("安排活动"),
    "project.change_activity": N_("调整活动"),
    "project.cancel_activity": N_("取消活动"),
    "project.join_activity": N_("报名参加活动"),
    "project.leave_activity": N_("取消活动报名"),
    "project.take_attendance": N_("活动签到"),
    "project.rate_activity": N_("评价活动"),
    "project.announce_date": N_("预告活动或到货日期"),
    "project.enter_paper": N_("代录承接单位的纸质材料"),
    "project.invite_provider": N_("邀请承接单位"),
    "project.record_external_award": N_("登记系统外的采购结果"),
    "project.purchase": N_("登记小额采购或自办活动"),
    "project.set_on_paper": N_("设置是否代录纸质材料"),
    "settlement_draft.reimburse": N_("按票据决算"),
    "project.rectified": N_("整改合格"),
    "project.say_impression": N_("反馈使用感受"),
    "project.open_hearing": N_("请承接单位说明情况"),
    "project.answer_hearing": N_("就是否暂停承接说明情况"),
    "project.decide_hearing": N_("决定是否暂停承接"),
    "project.review_suspension": N_("维持暂停承接"),
    "suspension.lift": N_("解除暂停承接"),
    "project.say_its_side": N_("承接单位说明情况"),
    "project.waive_penalty": N_("减免违约金"),
    "settlement_draft.agree": N_("决算草案获同意"),
    "settlement_draft.answer": N_("答复对决算的不同意见"),
    "settlement_draft.decide": N_("裁定决算分歧"),
    "settlement_draft.dispute": N_("对决算提出不同意见"),
    "settlement_draft.insist": N_("不接受决算答复"),
    "settlement_draft.stand": N_("逾期未回复，维持决算草案"),
    "variation.lapse": N_("变更无法生效"),
}
"""Audit-trail action -> label."""
TOPICS = {
    "award_withdrawal.": N_("撤回申请"),
    "check_item.": N_("逐项验收"),
    "settlement_draft.": N_("决算草案"),
}
"""Action prefix -> topic label."""
