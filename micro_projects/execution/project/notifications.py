"""Notification messages about projects."""

from __future__ import annotations

from micro_projects.execution.project.models import Project
from micro_projects.kernel.refusal import N_

INVITED = N_("项目“%(title)s”邀请报价，请在%(at)s前提交密封报价。")
QUOTE_AGAIN = N_(
    "系统恢复到了%(since)s的备份，之后对项目“%(title)s”提交、修改、撤回的报价没有留下。那以后办过的，请在%(at)s前再办一次。"
)
QUOTATIONS_LOST = N_(
    "系统恢复到了%(since)s的备份，之后对项目“%(title)s”提交、修改、撤回的报价没有留下，这次邀请不能补办。那以后办过的，请马上告诉街道。"
)
AWARDED = N_("您的单位被确定为项目“%(title)s”的承接单位，正在公示；公示结束后签订合同。")
NOT_AWARDED = N_(
    "项目“%(title)s”选定由%(firm)s承接，您的单位没有中选。理由和全部报价已经公开，公示期内可以提出异议。"
)
CONTRACT_READY = N_("项目“%(title)s”的中选公示已结束，可以签订合同。")
DELIVERED = N_("项目“%(title)s”的节点“%(milestone)s”已提交，请在%(at)s前查验。")
INSPECTED = N_("项目“%(title)s”的节点“%(milestone)s”已查验，请在%(at)s前核实。")
RETURNED = N_("项目“%(title)s”的节点“%(milestone)s”没有通过，请改好后重新提交。理由：%(reason)s")
# Earlier wording, listed so that stored notifications are still translated.
N_("项目“%(title)s”的节点“%(milestone)s”没有通过，理由：%(reason)s请改好后重新提交。")
PAYMENT_RETURNED = N_("项目“%(title)s”的第%(number)d号付款申请被退回，理由：%(reason)s")
PAYMENT_RELEASED = N_("项目“%(title)s”的第%(number)d号付款申请已拨付%(amount)s。")
PAYMENT_RELEASED_NET = N_(
    "项目“%(title)s”的第%(number)d号付款申请已拨付%(amount)s，另有质保金%(withheld)s暂扣。"
)
REVERSAL_ASKED = N_("项目“%(title)s”第%(number)d号付款说是退回来了，请在%(at)s前查看账户，确认钱到了没有。")
PAYMENT_REVERSED = N_(
    "项目“%(title)s”第%(number)d号付款%(amount)s被银行退回。请核对收款账户，再请一次款；原来的发票可以再用。"
)
REVERSAL_DECLINED = N_("项目“%(title)s”第%(number)d号付款没有冲回，照旧有效。理由：%(reason)s")
VARIED = N_("项目“%(title)s”第%(number)d号变更已经生效。")
NOT_VARIED = N_("项目“%(title)s”第%(number)d号变更没有生效，原来的内容、金额和期限不变。")
NOT_POSSIBLE = N_("项目“%(title)s”第%(number)d号变更已无法生效：%(why)s")
FIRM_KEPT = N_("项目“%(title)s”不更换承接单位，合同继续。财务的理由：%(reason)s")
GOES_ON = N_("议事会没有同意终止项目“%(title)s”，项目继续。")
GOES_ON_BY_OFFICE = N_("街道代为决定，没有同意终止项目“%(title)s”，项目继续。")
WORK_ENDED = N_("项目“%(title)s”已终止，没有做完的工作请不要再做。")
TO_COSIGN = N_("项目“%(title)s”申请验收，请在%(at)s前到现场查看并签署。")
TO_RECTIFY = N_("项目“%(title)s”验收有不合格的项目，请在各自的期限前整改，并附上照片。")
TO_REINSPECT = N_("项目“%(title)s”的“%(item)s”已整改，请在%(at)s前到现场复验。")
IMPRESSION_ANSWERED = N_("您说项目“%(title)s”用着有毛病，社区已经答复。")
ACCOUNT_DRAFTED = N_("项目“%(title)s”的决算草案已生成，请在%(at)s前核对：同意，或写明哪里不对。")
ACCOUNT_DISPUTED = N_("项目“%(title)s”的承接单位对决算草案有不同意见，请在%(at)s前逐条答复。")
ACCOUNT_INSISTED = N_(
    "项目“%(title)s”的承接单位不接受对决算的答复。您没有经手过这个项目，请您在%(at)s前裁定。"
)
ACCOUNT_NOBODY = N_(
    "项目“%(title)s”的决算分歧要在%(at)s前办理，街道和区里的专员都要回避：请管理员再登记一位专员。"
)
ACCOUNT_ANSWERED = N_("您的单位对项目“%(title)s”决算的意见有了答复，请看决算页。")
PENALTY_WAIVED = N_("项目“%(title)s”的逾期违约金由%(was)s减为%(stands)s，理由见决算页。")
LONGER_BY_HOLIDAYS = N_("放假安排有变，项目“%(title)s”：您的单位“%(what)s”的期限顺延到%(at)s。")
TO_SAY_ITS_SIDE = N_("有人提请终止项目“%(title)s”，您的单位可以在%(at)s前说明情况，议事会表决时会看到。")
TO_SAY_ITS_SIDE_FIRST = N_(
    "有人提请更换项目“%(title)s”的承接单位，您的单位可以在%(at)s前说明情况，财务决定前会看到。"
)
CONTRACT_ENDED = N_("项目“%(title)s”换了承接单位，您单位的合同到此为止，没有做完的工作请不要再做。")
TO_PAY_BACK_REPLACED = N_("项目“%(title)s”换了承接单位。您的单位没有挣得的预付款%(amount)s请在%(at)s前退回。")
TO_ASK_REST = N_(
    "项目“%(title)s”换了承接单位。您的单位已经核实的工作还有%(amount)s没有付，请在%(at)s前请款。"
)
MAY_ASK_ADVANCE = N_("项目“%(title)s”的合同已经签订，您的单位可以请预付款%(amount)s。")
MAY_ASK = N_("项目“%(title)s”的节点“%(milestone)s”已经核实，您的单位可以请款%(amount)s。")
MAY_ASK_RETENTION = N_(
    "项目“%(title)s”的质保期满了，您的单位可以请回质保金%(amount)s，不用另开发票。还有缺陷没修好的，修好后再请。"
)
TO_ASK_IN_TIME = N_(
    "项目“%(title)s”就要决算。您的单位还有%(amount)s没有请款，请在%(at)s前请；过了期限钱仍留着，随时可以请。"
)
TO_ASK_LEFT = N_(
    "项目“%(title)s”已经结清，您的单位有%(amount)s没有请款。钱留着，请在%(at)s前请；晚了也可以请。"
)
TO_ASK_BEFORE_END = N_(
    "项目“%(title)s”就要终止。您的单位已经核实的工作还有%(amount)s没有付，请在%(at)s前请款；过了期限钱仍留着，随时可以请。"
)
STILL_YOURS = N_("项目“%(title)s”有您单位的%(amount)s，一直没有请款。期限过了，钱仍留着，随时可以请。")
TO_PAY_BACK = N_("项目“%(title)s”已终止，没有挣得的预付款%(amount)s请在%(at)s前退回。")
OWES_LESS = N_(
    "项目“%(title)s”第%(number)d号付款%(amount)s已经冲回，您的单位要退回的预付款减为%(owed)s，期限不变。"
)
OWES_NOTHING = N_("项目“%(title)s”第%(number)d号付款%(amount)s已经冲回，您的单位不用再退回预付款。")
OWES_NOTHING_MAY_ASK = N_(
    "项目“%(title)s”第%(number)d号付款%(amount)s已经冲回，您的单位不用再退回预付款。"
    "核实的工作还有%(left)s没有付，请核对收款账户后请款。"
)
TO_MEND = N_("请您的单位代修项目“%(title)s”的缺陷，费用最多%(amount)s，从质保金支付。")
MENDING_LAPSED = N_("您的单位%(days)d天没有为项目“%(title)s”的代修请款，这笔费用不再从质保金里留出。")
MENDED_BY_OTHERS = N_("项目“%(title)s”的缺陷没有按期修好，改由别的单位代修，费用最多%(amount)s，从质保金扣。")
ALL_APART = N_("项目“%(title)s”有一步要由%(holder)s办理，但现任的%(holder)s都要回避：请管理员再登记一位。")
OVERDUE = N_("项目“%(title)s”有一步已逾期，由%(holder)s办理，请督促。")


def url(project: Project) -> str:
    """Return the URL path of the project's public page."""
    return f"/projects/{project.code}"
