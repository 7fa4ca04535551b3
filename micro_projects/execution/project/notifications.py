"""Notification messages about projects."""

from __future__ import annotations

from micro_projects.execution.project.models import Project
from micro_projects.kernel.refusal import N_

INVITED = N_("项目“%(title)s”邀请报价，请在%(at)s前提交密封报价。")
QUOTE_AGAIN = N_(
    "系统已恢复至%(since)s的备份。如您此后提交、修改或撤回过项目“%(title)s”的报价，相关记录已丢失，"
    "请在%(at)s前重新办理。"
)
QUOTATIONS_LOST = N_(
    "系统已恢复至%(since)s的备份。如您此后提交、修改或撤回过项目“%(title)s”的报价，相关记录已丢失，"
    "且在本次邀请中无法补办，请立即告知街道。"
)
AWARDED = N_("您的单位被确定为项目“%(title)s”的承接单位，正在公示；公示结束后签订合同。")
NOT_AWARDED = N_(
    "项目“%(title)s”已选定由%(firm)s承接，您的单位未中选。理由和全部报价均已公开，公示期内可提出异议。"
)
CONTRACT_READY = N_("项目“%(title)s”的中选公示已结束，可以签订合同。")
DELIVERED = N_("项目“%(title)s”的节点“%(milestone)s”已提交，请在%(at)s前查验。")
INSPECTED = N_("项目“%(title)s”的节点“%(milestone)s”已查验，请在%(at)s前核实。")
RETURNED = N_("项目“%(title)s”的节点“%(milestone)s”未通过，请整改后重新提交。理由：%(reason)s")
# Earlier wording, listed so that stored notifications are still translated.
N_("项目“%(title)s”的节点“%(milestone)s”没有通过，理由：%(reason)s请改好后重新提交。")
PAYMENT_RETURNED = N_("项目“%(title)s”的第%(number)d号付款申请被退回，理由：%(reason)s")
PAYMENT_RELEASED = N_("项目“%(title)s”的第%(number)d号付款申请已拨付%(amount)s。")
PAYMENT_RELEASED_NET = N_(
    "项目“%(title)s”的第%(number)d号付款申请已拨付%(amount)s，另有质保金%(withheld)s暂扣。"
)
REVERSAL_ASKED = N_("项目“%(title)s”第%(number)d号付款已登记为退回，请在%(at)s前核对账户，确认款项是否到账。")
PAYMENT_REVERSED = N_(
    "项目“%(title)s”第%(number)d号付款%(amount)s被银行退回。请核对收款账户后重新申请付款，原发票可继续使用。"
)
REVERSAL_DECLINED = N_("项目“%(title)s”第%(number)d号付款未予冲回，仍然有效。理由：%(reason)s")
VARIED = N_("项目“%(title)s”第%(number)d号变更已经生效。")
NOT_VARIED = N_("项目“%(title)s”第%(number)d号变更未生效，原定内容、金额和期限不变。")
NOT_POSSIBLE = N_("项目“%(title)s”第%(number)d号变更已无法生效：%(why)s")
FIRM_KEPT = N_("项目“%(title)s”不更换承接单位，合同继续履行。财务给出的理由：%(reason)s")
GOES_ON = N_("议事会未同意终止项目“%(title)s”，项目继续实施。")
GOES_ON_BY_OFFICE = N_("经街道代为决定，项目“%(title)s”不予终止，继续实施。")
WORK_ENDED = N_("项目“%(title)s”已终止，请停止尚未完成的工作。")
TO_COSIGN = N_("项目“%(title)s”已申请验收，请在%(at)s前到现场查看并签署验收意见。")
TO_RECTIFY = N_("项目“%(title)s”验收存在不合格项，请按各项期限完成整改，并附上照片。")
TO_REINSPECT = N_("项目“%(title)s”的“%(item)s”已整改，请在%(at)s前到现场复验。")
IMPRESSION_ANSWERED = N_("社区已答复您反映的项目“%(title)s”在使用中出现的问题。")
ACCOUNT_DRAFTED = N_("项目“%(title)s”的决算草案已生成，请在%(at)s前核对确认或提出不同意见。")
ACCOUNT_DISPUTED = N_("项目“%(title)s”的承接单位对决算草案有不同意见，请在%(at)s前逐条答复。")
ACCOUNT_INSISTED = N_(
    "项目“%(title)s”的承接单位不接受对其决算意见的答复，须由未经办该项目的人员裁定。请您在%(at)s前办理。"
)
ACCOUNT_NOBODY = N_(
    "项目“%(title)s”的决算分歧须在%(at)s前处理，但街道和区里的专员均须回避。请管理员另行登记一位专员。"
)
ACCOUNT_ANSWERED = N_("您的单位对项目“%(title)s”决算提出的意见已有答复，请在决算页查看。")
PENALTY_WAIVED = N_("项目“%(title)s”的逾期违约金由%(was)s减为%(stands)s，理由见决算页。")
LONGER_BY_HOLIDAYS = N_("因放假安排调整，您的单位在项目“%(title)s”中办理“%(what)s”的期限顺延至%(at)s。")
TO_SAY_ITS_SIDE = N_("现已提请终止项目“%(title)s”。您的单位可在%(at)s前说明情况，供议事会表决时参考。")
TO_SAY_ITS_SIDE_FIRST = N_(
    "项目“%(title)s”已提请更换承接单位。您的单位可在%(at)s前说明情况，供财务决定时参考。"
)
CONTRACT_ENDED = N_("项目“%(title)s”已更换承接单位，您单位的合同随之终止，请停止尚未完成的工作。")
TO_PAY_BACK_REPLACED = N_("项目“%(title)s”已更换承接单位。请您的单位在%(at)s前退回未抵扣的预付款%(amount)s。")
TO_ASK_REST = N_(
    "项目“%(title)s”已更换承接单位。您的单位经核实的工作尚有%(amount)s未支付，请在%(at)s前申请付款。"
)
MAY_ASK_ADVANCE = N_("项目“%(title)s”的合同已签订，您的单位可申请预付款%(amount)s。")
MAY_ASK = N_("项目“%(title)s”的节点“%(milestone)s”已核实，您的单位可申请付款%(amount)s。")
MAY_ASK_RETENTION = N_(
    "项目“%(title)s”质保期已满，您的单位可申请退还质保金%(amount)s，无需另开发票。如仍有缺陷，请修复后再申请。"
)
TO_ASK_IN_TIME = N_(
    "项目“%(title)s”即将决算。您的单位尚有%(amount)s未申请付款，请在%(at)s前申请；逾期后款项仍予保留，可随时申请。"
)
TO_ASK_LEFT = N_(
    "项目“%(title)s”已结账，您的单位尚有%(amount)s未申请付款。款项已保留，请在%(at)s前申请，逾期仍可办理。"
)
TO_ASK_BEFORE_END = N_(
    "项目“%(title)s”即将终止。您的单位经核实的工作尚有%(amount)s未支付，请在%(at)s前申请付款；"
    "逾期后款项仍予保留，可随时申请。"
)
STILL_YOURS = N_(
    "您的单位在项目“%(title)s”中尚有%(amount)s未申请付款。申请期限已过，但款项仍予保留，可随时申请。"
)
TO_PAY_BACK = N_("项目“%(title)s”已终止，请在%(at)s前退回未抵扣的预付款%(amount)s。")
OWES_LESS = N_(
    "项目“%(title)s”第%(number)d号付款%(amount)s已冲回，您的单位应退回的预付款减为%(owed)s，期限不变。"
)
OWES_NOTHING = N_("项目“%(title)s”第%(number)d号付款%(amount)s已冲回，您的单位无需再退回预付款。")
OWES_NOTHING_MAY_ASK = N_(
    "项目“%(title)s”第%(number)d号付款%(amount)s已冲回，您的单位无需再退回预付款。"
    "经核实的工作尚有%(left)s未支付，请核对收款账户后申请付款。"
)
TO_MEND = N_("现委托您的单位代为修复项目“%(title)s”的缺陷，费用不超过%(amount)s，从质保金中支付。")
MENDING_LAPSED = N_(
    "%(days)d天内未登记您的单位就项目“%(title)s”代修提出的付款申请，该笔费用不再从质保金中预留。"
)
MENDED_BY_OTHERS = N_(
    "项目“%(title)s”的缺陷未按期修复，改由其他单位代修，费用不超过%(amount)s，从质保金中扣除。"
)
ALL_APART = N_(
    "项目“%(title)s”有一个环节须由%(holder)s办理，但现任%(holder)s均须回避。请管理员另行登记一位。"
)
OVERDUE = N_("项目“%(title)s”中由%(holder)s办理的一个环节到期尚无办理记录，请核实并督促登记。")


def url(project: Project) -> str:
    return f"/projects/{project.code}"
