"""The kinds of public log entry for acceptance, settlement, sending, termination and warranty."""

from __future__ import annotations

from micro_projects.execution.sending import rules as sending_rules
from micro_projects.execution.settlement.rules import DECIDED, DRAFT_STATES, FAULTS, POINTS
from micro_projects.kernel.disclosure import DisclosureKind
from micro_projects.kernel.refusal import N_

KINDS = (
    DisclosureKind(
        "project.rectified",
        N_("整改合格"),
        N_("不合格的项目全部整改、复验合格并签署时公开。"),
        "project.cosign",
    ),
    DisclosureKind(
        "project.account_drafted",
        N_("决算草案"),
        N_("验收公示期满时公开决算草案：合同、变更、已付、逾期天数和违约金，承接单位何时前核对。"),
        "project.begin_settling",
        days="settle_days",
    ),
    DisclosureKind(
        "project.account_reply",
        N_("决算核对"),
        N_("承接单位同意决算草案或提出不同意见，街道答复、裁定时公开。"),
        "project.reply_account",
        days="settle_days",
    ),
    DisclosureKind(
        "project.penalty_waived",
        N_("减免违约金"),
        N_("街道减免逾期违约金时公开原来多少、还扣多少和理由。"),
        "project.waive_penalty",
    ),
    DisclosureKind(
        "project.firm_heard",
        N_("承接单位说明情况"),
        N_("有人提请终止项目或更换承接单位，承接单位说明情况时公开。"),
        "project.say_its_side",
        days="answer_days",
    ),
    DisclosureKind(
        "project.sending",
        N_("付出情况"),
        N_("已拨付的款付出、没有付成、暂缓或解除暂缓时公开金额、方式和日期。"),
        "project.record_sending",
    ),
    DisclosureKind(
        "project.debt_written_off",
        N_("核销欠款"),
        N_("承接单位欠的预付款收不回来、决定核销时公开金额、理由和两个经手人。"),
        "project.confirm_write_off",
    ),
    DisclosureKind(
        "project.mending",
        N_("代修"),
        N_("承接单位没有按期修好、改由别的单位代修时公开缺陷、单位、费用上限和理由。"),
        "project.order_mending",
        days="defect_days",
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
