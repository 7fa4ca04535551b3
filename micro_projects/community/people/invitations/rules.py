"""Limits and errors for invitation codes. Their format and lifetime are those of activation codes."""

from micro_projects.kernel.refusal import N_, Refusal

MOST_AT_ONCE = 60
ID_NUMBER_NEEDED = Refusal(
    "id_number_needed",
    N_("这个社区凭证件号码登记居民。"),
    N_("请从登录页注册。管理员可以在“社区设置”里改用邀请码。"),
)
INVALID = Refusal(
    "invitation_invalid",
    N_("这个邀请码不对，或者已经用过、过期、作废。"),
    N_("请核对邀请码；也可以空着不填，由工作人员确认。"),
    422,
)
REGISTERED_ALREADY = Refusal(
    "registered_already",
    N_("您已经登记过，不用邀请码。"),
    N_("有账号的请先登录。没有账号或忘记密码的，请空着邀请码再提交，由工作人员确认。"),
)
