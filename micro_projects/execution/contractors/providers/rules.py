"""What staff enter for a provider, and the errors of inviting one."""

from __future__ import annotations

from micro_projects.kernel.refusal import N_, Refusal

PAPERS = {
    "quote": N_("报价单"),
    "deliver": N_("节点完成材料"),
    "request_payment": N_("付款申请单"),
    "claim_receipts": N_("报销单"),
    "payer_claim": N_("垫付确认单"),
    "request_acceptance": N_("验收申请"),
    "mend_item": N_("整改说明"),
    "reply_account": N_("对决算的意见"),
    "say_its_side": N_("对终止合同的说明"),
    "enter_account": N_("收款账户证明"),
}
"""The names of the documents that staff entered for a provider before 2.0."""
STATEMENTS = {"repair": N_("维修答复"), "finding": N_("对发现事项的答复"), "hearing": N_("情况说明")}
"""What a provider may say by phone, so that there is no scan. Somebody else checks each, and none moves money."""

REGISTERED = Refusal(
    "provider_registered", N_("该单位已在名录中。"), N_("请在承接单位名录中查看，无需再次邀请。"), 422
)
INDIVIDUAL_HAS_NO_CODE = Refusal(
    "individual_has_no_code",
    N_("个人没有统一社会信用代码。"),
    N_("请清空代码，勿填写身份证号；如有营业执照，请按企业或个体户登记。"),
    422,
)
NOT_INVITED = Refusal(
    "provider_not_invited",
    N_("激活码仅可发放给本辖区邀请且尚无账号的单位。"),
    N_("如已有账号但忘记密码，请联系管理员。"),
)
CODE_OR_KIND = Refusal(
    "wrong_credit_code",
    N_("企业和个体户须填写统一社会信用代码。"),
    N_("如为维修师傅等个人，请勾选“属于个人”，无需填写代码。"),
    422,
)
OWN_INVITATION = Refusal(
    "own_invitation",
    N_("激活码不得交给该单位的邀请人。"),
    N_("请由管理员或区专员联系对方并发放激活码，此事项已列入其待办。"),
    403,
)
