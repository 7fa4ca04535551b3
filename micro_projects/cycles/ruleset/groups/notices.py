"""Rule definitions for public notice periods and objections."""

from micro_projects.cycles.ruleset.rule_spec import YES, Group, RuleSpec
from micro_projects.kernel.refusal import N_

NOTICES = {
    "C1": N_("实施细则"),
    "D1": N_("提议"),
    "D2": N_("商议"),
    "D3": N_("决议"),
    "E1": N_("中选"),
    "E3": N_("验收"),
    "E6": N_("变更"),
    "E7": N_("暂停承接"),
    "E8": N_("应急立项"),
}
"""The notices whose period must end before the next step."""

NOTICE_RULES = Group(
    "notices",
    N_("公示和异议"),
    N_("每一步公示几天，提了异议多久答复。"),
    (
        RuleSpec(
            "notice_days",
            N_("公示工作日"),
            N_("每一种公示挂多久；期满而且没有未答复的异议，才能进入下一步。"),
            1,
            30,
            why=N_("太短看不到，太长后面的步骤都要往后推。"),
            words=NOTICES,
        ),
        RuleSpec(
            "posting_photo_optional",
            N_("登记张贴可以不附照片"),
            N_("张贴地点、时间和登记人照常公开；没有贴的，居民可以反映。"),
            unit=YES,
        ),
        RuleSpec(
            "no_objection_box",
            N_("不设实体意见箱"),
            N_("无须开箱检查；书面异议交给公示上写明的人员。"),
            unit=YES,
        ),
        RuleSpec(
            "streamlined",
            N_("精简日常手续"),
            N_("日常事项不抽签；实际情况与计划不符的，说明原因后登记并公开。"),
            unit=YES,
        ),
        RuleSpec(
            "skip_repeated_notice",
            N_("规则不变的批次不再公示"),
            N_("同一年里沿用已生效规则的批次，只在网上公布，不用张贴和等待。"),
            unit=YES,
        ),
        RuleSpec(
            "acknowledge_days",
            N_("异议受理时限"),
            N_("收到异议后，在这个期限内告诉提出的人已经受理、由谁处理。"),
            high=10,
        ),
        RuleSpec(
            "decide_days",
            N_("异议答复时限"),
            N_("受理以后，由没有参与这件事的人在这个期限内答复；答复以前不进入下一步。"),
            high=30,
        ),
        RuleSpec(
            "appeal_days",
            N_("不服答复的申请时限"),
            N_("对异议的答复不服，或者自己的发言被隐藏，可以在这个期限内请上一级再看一次。"),
            high=30,
            why=N_("太短来不及申请，太长事情定不下来。"),
        ),
    ),
)
