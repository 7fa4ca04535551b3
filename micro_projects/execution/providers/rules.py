"""The documents that staff may enter for a provider, and the related errors."""

from __future__ import annotations

from micro_projects.kernel.refusal import N_, Refusal

PAPERS = {
    "quote": N_("报价单"),
    "deliver": N_("节点完成材料"),
    "request_payment": N_("付款申请单"),
    "claim_receipts": N_("报销单"),
    "request_acceptance": N_("验收申请"),
    "mend_item": N_("整改说明"),
    "reply_account": N_("对决算的意见"),
    "say_its_side": N_("对终止合同的说明"),
    "enter_account": N_("收款账户证明"),
}
"""The name of the paper document behind each of a provider's actions."""

SCAN_NEEDED = Refusal(
    "paper_scan_needed", N_("代录要附上对方签字或盖章的材料。"), N_("请上传照片或 PDF，再提交。"), 422
)
MUST_BE_SEALED = Refusal(
    "quotation_must_be_sealed",
    N_("多家竞争的报价要密封，不能代录。"),
    N_("请管理员给这家单位激活码，由它自己提交。"),
)
REGISTERED = Refusal(
    "provider_registered", N_("这家单位已经在名录里。"), N_("请在承接单位名录里打开它，不用再邀请。"), 422
)
INDIVIDUAL_HAS_NO_CODE = Refusal(
    "individual_has_no_code",
    N_("个人没有统一社会信用代码。"),
    N_("请清空代码，不要填身份证号；有营业执照的按企业或个体户登记。"),
    422,
)
NOT_INVITED = Refusal(
    "provider_not_invited",
    N_("只能给本辖区邀请的、还没有账号的单位发激活码。"),
    N_("已有账号而忘记密码的，请找管理员。"),
)
CODE_OR_KIND = Refusal(
    "wrong_credit_code",
    N_("企业和个体户要填统一社会信用代码。"),
    N_("请的是维修师傅等个人的，勾选“这是个人”，不用填代码。"),
    422,
)
OWN_INVITATION = Refusal(
    "own_invitation",
    N_("激活码不交给邀请这家单位的人。"),
    N_("请由管理员或区专员联系对方并发给激活码；这件事已经列入他们的待办。"),
    403,
)
