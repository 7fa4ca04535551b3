"""The kinds of entry that projects publish in the public log."""

from __future__ import annotations

from micro_projects.disclosure.objections.rules import OUTCOMES
from micro_projects.execution.contractors.rules import GROUNDS
from micro_projects.execution.contractors.tie_rules import OVERSEERS, WHYS
from micro_projects.execution.imported import disclosures as imported_disclosures
from micro_projects.execution.on_screen.external_awards.rules import SOURCES
from micro_projects.execution.on_screen.payments.rules import SENT_BACK
from micro_projects.execution.on_screen.procurement.rules import FIRM_SUSPENDED, VOID, WITHDRAWN
from micro_projects.execution.on_screen.purchases.rules import ENTRY_METHODS, METHODS
from micro_projects.execution.papers import disclosures as paper_disclosures
from micro_projects.execution.project.machine import MILESTONE_STATES, PAYMENT_KINDS, STATES, VARIATION_STATES
from micro_projects.execution.project.rules import HOLDERS, WAITS
from micro_projects.execution.project.termination import disclosures as termination_disclosures
from micro_projects.execution.project.updates.rules import STATUS_CHOICES
from micro_projects.kernel.disclosure import DisclosureKind, Fact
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
        days="notice_days.E1",
        facts={
            "price_change": Fact(N_("本次中选价与之相比")),
            "quotations": Fact(N_("收到报价份数")),
            "winner_written_off": Fact(N_("该单位此前被核销的欠款"), "money"),
            "withdrawn_awards": Fact(
                N_("此前撤回的中选结果"),
                labels={"name": N_("单位名称"), "reason": N_("撤回理由")},
                order=("name", "fen", "price_change", "reason"),
            ),
        },
        order=("contractor", "fen", "reason", "quotations", "independent"),
    ),
    DisclosureKind(
        "notice.E2",
        N_("进度公开"),
        N_("实施中的项目每月公开进度、付款、各节点状态和逾期事项。"),
        facts={
            "last_entered_on": Fact(N_("最近录入单据的日期")),
            "month": Fact(N_("月份")),
            "paid": Fact(N_("拨付和暂扣合计")),
            "paid_this_month": Fact(N_("本月已付"), "money"),
            "updates": Fact(
                N_("项目进展"),
                labels={"text": N_("一句话说明"), "visit": N_("编号")},
                order=("happened_on", "work_status", "text", "resume_on", "finish_on", "entered_on"),
            ),
        },
        order=("month", "percent", "paid_this_month", "paid", "as_of"),
    ),
    DisclosureKind(
        "notice.E3",
        N_("验收公示"),
        N_("验收合格后公开验收清单、启用日期和管养单位。"),
        days="notice_days.E3",
        facts={
            "checks": Fact(N_("验收清单"), labels={"text": N_("检查内容")}),
            "in_use_on": Fact(N_("启用日期")),
            "maintainer": Fact(N_("管养单位")),
            "number": Fact(N_("验收序号")),
            "passed": Fact(N_("是否通过")),
        },
    ),
    DisclosureKind(
        "notice.E4",
        N_("决算公开"),
        N_("决算后公开合同、已付金额、质保金、结余及该项目的每笔账目。"),
        facts={
            "paid": Fact(N_("已拨付")),
            "retention_to_withhold": Fact(N_("质保金中待付尾款时扣留的部分"), "money"),
            "signing_savings": Fact(N_("签约时已退回的财政资金"), "money"),
            "supplements": Fact(N_("追加金额"), "money"),
            "text": Fact(N_("决算说明")),
        },
        order=(
            *("contracted", "supplements", "done_on", "entered_on", "days_late", "penalty"),
            *("paid", "retention", "retention_to_withhold", "owed", "remainder", "signing_savings", "reply"),
            *("text",),
        ),
    ),
    DisclosureKind(
        "notice.E6",
        N_("变更公示"),
        N_("变更经议事会同意、街道确认后，公示金额、工期和范围的变化。"),
        days="notice_days.E6",
        facts={
            "days": Fact(N_("工期变化（天）")),
            "fen": Fact(N_("金额变化")),
            "number": Fact(N_("变更序号")),
            "scope": Fact(N_("实施内容是否改变")),
        },
        order=("number", "fen", "days", "scope", "council"),
    ),
    DisclosureKind(
        "notice.E7",
        N_("暂停承接公示"),
        N_(
            "因承接单位原因导致更换单位或终止项目，或承接单位提供不实佐证、逾期未修复缺陷的，公示其名称、"
            "相关事实和暂停承接期限。"
        ),
        days="notice_days.E7",
        facts={"months": Fact(N_("月数"))},
    ),
    DisclosureKind(
        "project.firm_suspended",
        N_("暂停承接"),
        N_("暂停承接公示期满，无异议或异议不成立的，公开单位名称和暂停截止日期。"),
    ),
    DisclosureKind(
        "project.suspension_void",
        N_("不予暂停承接"),
        N_("对暂停承接公示提出的异议成立时，公开不予暂停的结果。"),
    ),
    DisclosureKind(
        "project.suspension_decided",
        N_("暂停承接的核实和复核"),
        N_("决定不予暂停，或复核后解除、维持暂停承接时，公开理由。"),
    ),
    DisclosureKind(
        "project.speaker_changed",
        N_("更换经办人"),
        N_("更换经办人经街道专员提出、财务确认后，公开单位名称、更换理由和查出的关联关系。"),
    ),
    DisclosureKind(
        "project.invite",
        N_("报价邀请"),
        N_("街道邀请报价时公开要求、方式和开启时间。"),
        facts={"attempt": Fact(N_("采购轮次"))},
    ),
    DisclosureKind(
        "project.opened",
        N_("报价开启"),
        N_("报价统一开启时，公开各单位的报价、回执及单位之间的关联。"),
        facts={
            "bidder_origins": Fact(N_("报价单位的邀请人")),
            "code_issued_by": Fact(N_("激活码发放人")),
            "invited_by": Fact(N_("邀请人")),
            "receipt": Fact(N_("回执")),
        },
    ),
    DisclosureKind(
        "project.awarded_elsewhere",
        N_("系统外采购"),
        N_("登记系统外的采购结果时，公开采购方式、各单位报价和采购记录的校验值。"),
        facts={"awarded_on": Fact(N_("中选日期"))},
    ),
    DisclosureKind(
        "project.quotations_void",
        N_("报价作废"),
        N_("因报价无法开启、程序不合规定或邀请被撤回，全部报价作废时，公开作废情况。"),
    ),
    DisclosureKind(
        "project.award_withdrawal",
        N_("撤回申请"),
        N_("申请撤回中选结果或报价邀请，或财务不同意撤回时，公开理由。"),
    ),
    DisclosureKind(
        "project.award_cancelled",
        N_("中选取消"),
        N_("签合同前，因异议成立、单位被暂停承接或经确认撤回而取消中选时，公开有关情况。"),
    ),
    DisclosureKind(
        "project.start",
        N_("项目开工"),
        N_("项目开工时，公开开工情况。"),
        is_news=True,
    ),
    DisclosureKind(
        "project.suspend",
        N_("项目暂停"),
        N_("街道暂停实施时公开理由和预计恢复的日期。"),
        is_news=True,
    ),
    DisclosureKind(
        "project.resume",
        N_("项目恢复"),
        N_("街道恢复实施时公开暂停天数和说明。"),
        facts={"days": Fact(N_("暂停天数")), "reason": Fact(N_("说明"))},
        is_news=True,
    ),
    DisclosureKind(
        "project.milestone_submitted",
        N_("完成情况提交"),
        N_("完成情况提交后即公开提交记录，此后等待查验的时间不计入逾期天数。"),
    ),
    DisclosureKind(
        "project.milestone",
        N_("完成情况核实"),
        N_("完成情况核实后公开进度。"),
        days="verify_days",
    ),
    DisclosureKind(
        "project.milestone_returned",
        N_("节点退回"),
        N_("节点未通过查验或核实、被退回重做时，公开退回情况。"),
        days="inspect_days",
    ),
    DisclosureKind(
        "project.variation_proposed",
        N_("变更申请"),
        N_("提出变更时，公开金额、工期和范围的变化。"),
    ),
    DisclosureKind(
        "project.variation",
        N_("变更已生效"),
        N_("不涉及金额的变更生效时，公开生效情况。"),
        is_news=True,
    ),
    DisclosureKind(
        "project.variation_ended",
        N_("变更终止"),
        N_("变更未通过、作废或无法生效时，公开有关情况。"),
    ),
    DisclosureKind(
        "project.acceptance_requested",
        N_("验收申请"),
        N_("项目申请验收时，公开申请情况。"),
    ),
    DisclosureKind(
        "project.rectify",
        N_("要求整改"),
        N_("验收不合格、要求整改时，公开不合格项、原因和整改期限。"),
        facts={
            "failed": Fact(N_("不合格项")),
            "faults": Fact(
                N_("不合格情况"),
                labels={"due_at": N_("整改期限"), "item": N_("具体事项"), "reason": N_("不合格情况")},
            ),
        },
    ),
    DisclosureKind(
        "project.overdue",
        N_("项目环节逾期"),
        N_("项目环节逾期时公开责任方。"),
    ),
    DisclosureKind(
        "project.termination_proposed",
        N_("提议终止或更换承接单位"),
        N_("提议终止项目或更换承接单位时公开理由。"),
        is_news=True,
    ),
    DisclosureKind(
        "project.termination_lost",
        N_("终止未通过"),
        N_("议事会不同意终止项目，或财务不同意更换承接单位时，公开该结果。"),
        is_news=True,
    ),
    DisclosureKind(
        "project.terminated",
        N_("终止项目"),
        N_("项目终止且无余款时，公开终止情况。"),
        is_news=True,
    ),
    DisclosureKind(
        "project.moved",
        N_("项目进展"),
        N_("项目状态变化且无其他相应公开记录时，公开变化前后的状态。"),
    ),
    DisclosureKind(
        "project.date_announced",
        N_("日期预告"),
        N_("提前公布社区自办或直接购买项目的活动日期或到货日期。"),
        facts={"planned_on": Fact(N_("预计活动或到货日期"))},
        is_news=True,
    ),
    DisclosureKind(
        "project.activities",
        N_("活动安排"),
        N_("安排、调整或取消活动时，公开时间、地点和名额，不公开参加者。"),
        facts={
            "activities": Fact(
                N_("活动安排"),
                labels={"ends_at": N_("结束时间")},
                order=("number", "title", "starts_at", "ends_at", "venue", "places"),
            ),
            "called_off": Fact(N_("活动已取消")),
        },
        is_news=True,
    ),
    DisclosureKind(
        "project.delivered",
        N_("场次和到货"),
        N_("提交完成情况时公开服务的场次和参加人数，或货物的到货日期和数量。"),
        facts={
            "attendance": Fact(N_("参加人数")),
            "delivered_on": Fact(N_("日期")),
            "deliveries": Fact(N_("场次和到货")),
        },
    ),
    DisclosureKind(
        "project.receipts",
        N_("报销票据"),
        N_("申请报销时公开经办人和每张票据的商家、用途、金额。"),
        facts={
            "claimant": Fact(N_("报销人")),
            "expenses": Fact(
                N_("票据"),
                order=(
                    *("title", "seller", "issued_on", "receipt_number", "fen", "project_share"),
                    *("reimbursed",),
                ),
            ),
            "issued_on": Fact(N_("开票日期")),
            "project_share": Fact(N_("本项目分摊"), "money"),
            "read_from": Fact(N_("登记方式")),
            "receipt_number": Fact(N_("票据号码")),
            "reimbursed": Fact(N_("报销金额"), "money"),
            "seller": Fact(N_("商家")),
            "shared_with": Fact(N_("共同分摊的项目")),
        },
    ),
    DisclosureKind(
        "project.paper_entered",
        N_("代录材料"),
        N_("工作人员代承接单位录入纸质材料时，公开代录人和材料的校验值。"),
        facts={"clerk": Fact(N_("代录人"))},
    ),
    *termination_disclosures.KINDS,
    *paper_disclosures.KINDS,
)

CODES = termination_disclosures.CODES | {
    "read_from": ENTRY_METHODS,
    **imported_disclosures.CODES,
    **paper_disclosures.CODES,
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
    "work_status": STATUS_CHOICES,
    "role": {"author": OVERSEERS["author"]},
}
"""Labels for the codes in log facts, by fact key (see `kernel.disclosure.Codes`)."""

FACTS = {
    "accepted_on": Fact(N_("验收日期")),
    "contracted_as_changed": Fact(N_("变更后合同金额"), "money"),
    "contracted_as_signed": Fact(N_("签订时的合同金额"), "money"),
    "is_stopped": Fact(N_("已停止，未完成"), "flag"),
    "contracted": Fact(N_("合同金额"), "money"),
    "entered_on": Fact(N_("录入日期")),
    "finish_on": Fact(N_("预计完成日期")),
    "resume_on": Fact(N_("预计恢复日期")),
    "work_status": Fact(N_("项目现在的情况")),
    "holder": Fact(N_("办理方")),
    "imported": Fact(N_("导入的项目")),
    "independent": Fact(N_("相互独立的报价单位数")),
    "ledger_kind": Fact(N_("类别")),
    "ledger_stage": Fact(N_("导入时的进展")),
    "other": Fact(N_("另一家单位")),
    "paper_number": Fact(N_("依据的单据序号"), "count"),
    "percent": Fact(N_("进度（%）")),
    "reply": Fact(N_("承接单位的意见")),
    "tied": Fact(
        N_("需留意的利害关系"),
        labels={"name": N_("单位名称")},
        order=("name", "why", "other", "role", "person"),
    ),
}
