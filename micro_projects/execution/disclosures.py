"""The kinds of entry that projects publish in the public log."""

from __future__ import annotations

from micro_projects.disclosure.objections.rules import OUTCOMES
from micro_projects.execution.contractors.rules import GROUNDS
from micro_projects.execution.external_awards.rules import SOURCES
from micro_projects.execution.imported import disclosures as imported_disclosures
from micro_projects.execution.payments.rules import SENT_BACK
from micro_projects.execution.procurement.rules import FIRM_SUSPENDED, OVERSEERS, VOID, WHYS, WITHDRAWN
from micro_projects.execution.project.machine import MILESTONE_STATES, PAYMENT_KINDS, STATES, VARIATION_STATES
from micro_projects.execution.project.rules import HOLDERS, WAITS
from micro_projects.execution.purchases.rules import ENTRY_METHODS, METHODS
from micro_projects.execution.termination import disclosures as termination_disclosures
from micro_projects.kernel.disclosure import DisclosureKind
from micro_projects.kernel.refusal import N_

NAMELESS = {
    "deliver": N_("完成节点"),
    "inspect": N_("查验节点"),
    "verify": N_("核实节点"),
    "rectify": N_("整改不合格的项目"),
    "reinspect": N_("复验整改过的项目"),
    "verify_payment": N_("核对付款申请"),
    "release_payment": N_("拨付付款申请"),
    "confirm_reversal": N_("确认付款已经冲回"),
    "request_again": N_("重新申请付款"),
}
"""Labels for tasks whose usual label includes an item's name; log facts carry that name separately."""
KINDS = (
    *imported_disclosures.KINDS,
    DisclosureKind(
        "notice.E1",
        N_("中选公示"),
        N_("街道确定承接单位后，公开单位名称、金额、报价份数、关联情况和理由。"),
        "project.award",
        days="notice_days.E1",
    ),
    DisclosureKind(
        "notice.E2",
        N_("进度公开"),
        N_("实施中的项目每月公开进度、付款、各节点状态和逾期事项。"),
        "project.disclose_progress",
    ),
    DisclosureKind(
        "notice.E3",
        N_("验收公示"),
        N_("验收合格后公开验收清单、启用日期和管养单位。"),
        "project.accept",
        days="notice_days.E3",
    ),
    DisclosureKind(
        "notice.E4",
        N_("决算公开"),
        N_("决算后公开合同、已付金额、质保金、结余及该项目的每笔账目。"),
        "project.settle",
    ),
    DisclosureKind(
        "notice.E6",
        N_("变更公示"),
        N_("变更经议事会同意、街道确认后，公示金额、工期和范围的变化。"),
        "project.decide_variation",
        days="notice_days.E6",
    ),
    DisclosureKind(
        "notice.E7",
        N_("暂停承接公示"),
        N_(
            "因承接单位原因导致更换单位或终止项目，或承接单位提供不实佐证、逾期未修复缺陷的，公示其名称、"
            "相关事实和暂停承接期限。"
        ),
        "project.replace",
        days="notice_days.E7",
    ),
    DisclosureKind(
        "project.firm_suspended",
        N_("暂停承接"),
        N_("暂停承接公示期满，无异议或异议不成立的，公开单位名称和暂停截止日期。"),
        "project.impose_suspension",
    ),
    DisclosureKind(
        "project.suspension_void",
        N_("不予暂停承接"),
        N_("对暂停承接公示提出的异议成立时，公开不予暂停的结果。"),
        "objection.decide",
    ),
    DisclosureKind(
        "project.suspension_decided",
        N_("暂停承接的核实和复核"),
        N_("决定不予暂停，或复核后解除、维持暂停承接时，公开理由。"),
        "project.review_suspension",
    ),
    DisclosureKind(
        "project.speaker_changed",
        N_("更换经办人"),
        N_("更换经办人经街道专员提出、财务确认后，公开单位名称、更换理由和查出的关联关系。"),
        "project.confirm_speaker",
    ),
    DisclosureKind(
        "project.invite",
        N_("报价邀请"),
        N_("街道邀请报价时公开要求、方式和开启时间。"),
        "project.procure",
    ),
    DisclosureKind(
        "project.opened",
        N_("报价开启"),
        N_("报价统一开启时，公开各单位的报价、回执及单位之间的关联。"),
        "project.open_quotations",
    ),
    DisclosureKind(
        "project.awarded_elsewhere",
        N_("系统外采购"),
        N_("登记系统外的采购结果时，公开采购方式、各单位报价和采购记录的校验值。"),
        "project.award",
    ),
    DisclosureKind(
        "project.quotations_void",
        N_("报价作废"),
        N_("因报价无法开启、程序不合规定或邀请被撤回，全部报价作废时，公开作废情况。"),
        "project.open_quotations",
    ),
    DisclosureKind(
        "project.award_withdrawal",
        N_("撤回申请"),
        N_("申请撤回中选结果或报价邀请，或财务不同意撤回时，公开理由。"),
        "project.request_withdrawal",
    ),
    DisclosureKind(
        "project.award_cancelled",
        N_("中选取消"),
        N_("签合同前，因异议成立、单位被暂停承接或经确认撤回而取消中选时，公开有关情况。"),
        "objection.decide",
    ),
    DisclosureKind(
        "project.start",
        N_("项目开工"),
        N_("项目开工时，公开开工情况。"),
        "project.start",
    ),
    DisclosureKind(
        "project.suspend",
        N_("项目暂停"),
        N_("街道暂停实施时公开理由和预计恢复的日期。"),
        "project.suspend",
    ),
    DisclosureKind(
        "project.resume",
        N_("项目恢复"),
        N_("街道恢复实施时公开暂停天数和说明。"),
        "project.resume",
    ),
    DisclosureKind(
        "project.milestone_submitted",
        N_("完成情况提交"),
        N_("完成情况提交后即公开提交记录，此后等待查验的时间不计入逾期天数。"),
        "project.deliver",
    ),
    DisclosureKind(
        "project.milestone",
        N_("完成情况核实"),
        N_("完成情况核实后公开进度。"),
        "project.verify",
        days="verify_days",
    ),
    DisclosureKind(
        "project.milestone_returned",
        N_("节点退回"),
        N_("节点未通过查验或核实、被退回重做时，公开退回情况。"),
        "project.inspect",
        days="inspect_days",
    ),
    DisclosureKind(
        "project.variation_proposed",
        N_("变更申请"),
        N_("提出变更时，公开金额、工期和范围的变化。"),
        "project.propose_variation",
    ),
    DisclosureKind(
        "project.variation",
        N_("变更已生效"),
        N_("不涉及金额的变更生效时，公开生效情况。"),
        "project.take_effect",
    ),
    DisclosureKind(
        "project.variation_ended",
        N_("变更终止"),
        N_("变更未通过、作废或无法生效时，公开有关情况。"),
        "project.decide_variation",
    ),
    DisclosureKind(
        "project.acceptance_requested",
        N_("验收申请"),
        N_("项目申请验收时，公开申请情况。"),
        "project.request_acceptance",
    ),
    DisclosureKind(
        "project.rectify",
        N_("要求整改"),
        N_("验收不合格、要求整改时，公开不合格项、原因和整改期限。"),
        "project.cosign",
    ),
    DisclosureKind(
        "project.overdue",
        N_("项目环节逾期"),
        N_("项目环节逾期时公开责任方。"),
        "project.disclose_overdue",
    ),
    DisclosureKind(
        "project.termination_proposed",
        N_("提议终止或更换承接单位"),
        N_("提议终止项目或更换承接单位时公开理由。"),
        "project.propose_termination",
    ),
    DisclosureKind(
        "project.termination_lost",
        N_("终止未通过"),
        N_("议事会不同意终止项目，或财务不同意更换承接单位时，公开该结果。"),
        "motion.declare",
    ),
    DisclosureKind(
        "project.terminated",
        N_("终止项目"),
        N_("项目终止且无余款时，公开终止情况。"),
        "project.terminate",
    ),
    DisclosureKind(
        "project.moved",
        N_("项目进展"),
        N_("项目状态变化且无其他相应公开记录时，公开变化前后的状态。"),
        "project.move",
    ),
    DisclosureKind(
        "project.date_announced",
        N_("日期预告"),
        N_("提前公布社区自办或直接购买项目的活动日期或到货日期。"),
        "project.announce_date",
    ),
    DisclosureKind(
        "project.activities",
        N_("活动安排"),
        N_("安排、调整或取消活动时，公开时间、地点和名额，不公开参加者。"),
        "project.schedule_activity",
    ),
    DisclosureKind(
        "project.delivered",
        N_("场次和到货"),
        N_("提交完成情况时公开服务的场次和参加人数，或货物的到货日期和数量。"),
        "project.deliver",
    ),
    DisclosureKind(
        "project.receipts",
        N_("报销票据"),
        N_("申请报销时公开经办人和每张票据的商家、用途、金额。"),
        "project.claim_receipts",
    ),
    DisclosureKind(
        "project.paper_entered",
        N_("代录材料"),
        N_("工作人员代承接单位录入纸质材料时，公开代录人和材料的校验值。"),
        "project.enter_paper",
    ),
    *termination_disclosures.KINDS,
)

CODES = termination_disclosures.CODES | {
    "read_from": ENTRY_METHODS,
    **imported_disclosures.CODES,
    "holder": HOLDERS,
    "method": {"single": N_("一家报价"), "several": N_("多家报价"), **METHODS, **SOURCES},
    "money.cause": SENT_BACK,
    "money.kind": PAYMENT_KINDS,
    "notice.state": MILESTONE_STATES,
    "notice.what": WAITS | NAMELESS,
    "notice.ground": GROUNDS,
    "notice.why": WHYS,
    "project.became": STATES,
    "project.ground": GROUNDS,
    "project.outcome": {**OUTCOMES, FIRM_SUSPENDED: N_("暂停承接"), WITHDRAWN: VOID[WITHDRAWN]},
    "project.state": VARIATION_STATES,
    "project.was": STATES,
    "project.what": WAITS | NAMELESS,
    "project.why": WHYS | VOID,
    "role": {"author": OVERSEERS["author"]},
}
"""Labels for the codes in log facts, by fact key (see `kernel.disclosure.Codes`)."""
