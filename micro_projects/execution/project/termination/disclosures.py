"""The kinds of public log entry for acceptance, settlement, sending, termination and warranty."""

from __future__ import annotations

from micro_projects.execution.on_screen.sending import rules as sending_rules
from micro_projects.execution.on_screen.settlement.rules import DECIDED, DRAFT_STATES, FAULTS, POINTS
from micro_projects.kernel.disclosure import DisclosureKind, Fact
from micro_projects.kernel.refusal import N_

KINDS = (
    DisclosureKind(
        "project.rectified",
        N_("整改合格"),
        N_("不合格项全部完成整改、复验合格并签署后公开。"),
    ),
    DisclosureKind(
        "project.account_drafted",
        N_("决算草案"),
        N_("验收公示期满时公开决算草案，包括合同、变更、已付金额、逾期天数、违约金及承接单位的核对期限。"),
        days="settle_days",
        facts={
            "paid": Fact(N_("拨付和暂扣合计")),
            "planned": Fact(N_("按合同及变更应付承接单位金额"), "money"),
            "variations": Fact(
                N_("变更"),
                labels={"days": N_("工期变化（天）"), "fen": N_("金额变化"), "number": N_("变更序号")},
            ),
        },
    ),
    DisclosureKind(
        "project.account_reply",
        N_("决算核对"),
        N_("承接单位对决算草案的意见及街道的答复、裁定，均在作出时公开。"),
        days="settle_days",
        facts={
            "answer": Fact(N_("答复"), "prose"),
            "disagreements": Fact(
                N_("不同意见"),
                labels={"about": N_("意见所涉事项"), "answer": N_("街道答复"), "text": N_("承接单位陈述")},
            ),
            "how": Fact(N_("办结方式")),
        },
    ),
    DisclosureKind(
        "project.penalty_waived",
        N_("减免违约金"),
        N_("街道减免逾期违约金时，公开原金额、减免后金额和理由。"),
        facts={"penalty_was": Fact(N_("原违约金"), "money")},
    ),
    DisclosureKind(
        "project.firm_heard",
        N_("承接单位说明情况"),
        N_("承接单位就终止项目或更换承接单位的提议作出说明时，公开其说明。"),
        days="answer_days",
    ),
    DisclosureKind(
        "project.sending",
        N_("支付情况"),
        N_("已拨付款项完成支付、支付失败、暂缓或解除暂缓时，公开金额、方式和日期。"),
        facts={"number": Fact(N_("付款申请序号")), "on_hold": Fact(N_("暂缓支付"))},
    ),
    DisclosureKind(
        "project.debt_written_off",
        N_("核销欠款"),
        N_("承接单位所欠预付款无法收回、决定核销时，公开金额、理由和两名经手人。"),
    ),
    DisclosureKind(
        "project.mending",
        N_("代修"),
        N_("承接单位未按期修复、改由其他单位代修时，公开缺陷、单位、费用上限和理由。"),
        days="defect_days",
        facts={"defect": Fact(N_("未修复的缺陷"))},
    ),
)
CODES = {
    "about": POINTS,
    "fault": FAULTS,
    "how": DECIDED,
    "reply": DRAFT_STATES,
    "sending": sending_rules.STATES,
    "sent_via": sending_rules.METHODS,
}
