"""Message texts for activation codes and account access."""

from micro_projects.kernel.refusal import N_

CODE = N_("社区微实事激活码：%(code)s。用于设置账号密码，%(until)s前有效，仅限使用一次，请勿告诉他人。")
"""`code` is filled in only at sending, so it is never stored in plaintext."""
PHONE_CODE = N_(
    "社区微实事：您正在更换手机号，验证码为 %(code)s，十分钟内有效，请勿告诉他人。如非本人操作，请忽略。"
)
RENEWED = N_("您的密码刚刚通过激活码重设。如非本人操作，请向居务监督委员会反映。")
ENDED_WITH_OFFICE = N_(
    "因您已担任职务，原激活码已作废。如需开通账号或重设密码，请带身份证向管理员领取新激活码，社区窗口无法再为您打印。"
)
NEEDS_CODE = N_("一名新任职人员的原激活码已作废，目前无法登录。请向其发放新激活码。")
PASSWORD_ENDED = N_(
    "因您已担任职务，他人代您设置的密码已作废。请带身份证向管理员领取激活单，自行设置密码，并核对登记的手机号。"
)
NEEDS_WAY_IN = N_(
    "一名新任职人员的密码由他人代设，现已作废，该人员目前无法登录。请打印激活单，当面交给本人。"
)
PHONE_ENDED = N_(
    "您已担任职务，请向管理员领取激活单，重新设置密码。激活前，原来的手机只能附议、评论、提案、投票、评价和报名活动。"
)
NEEDS_SLIP = N_("一名新任职人员原以居民身份登录，须重新激活账号。请打印激活单，当面交给本人。")
CHANGE_PASSWORD = N_(
    "您已担任职务，但仍在使用他人代设的密码，存在泄露风险。请立即更改密码，并核对登记的手机号。"
)
PHONE_CORRECTED = N_(
    "社区已更改您账号的手机号，%(days)d天内无法用该号码进行短信登录或自助重设密码。如非您本人要求，"
    "请立即带身份证到社区服务窗口核实。"
)
