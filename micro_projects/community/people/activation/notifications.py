"""Message texts for activation codes and account access."""

from micro_projects.kernel.refusal import N_

CODE = N_("社区微实事激活码：%(code)s。用它给自己的账号定密码，%(until)s前有效，只能用一次，不要告诉别人。")
"""`code` is filled in only at sending, so it is never stored in plaintext."""
PHONE_CODE = N_("社区微实事：%(code)s 是更换手机号的验证码，十分钟内有效。不是您本人在办，请不要告诉别人。")
RENEWED = N_("您的密码刚刚用激活码重设过。不是您本人，请马上带身份证到社区服务窗口。")
ENDED_WITH_OFFICE = N_(
    "您有了任职，原来的激活码作废了。要开通账号或者重设密码，请带身份证找管理员领新的；社区窗口不能再打印。"
)
NEEDS_CODE = N_("有人任职以后，原来的激活码作废了，现在进不了账号。请给本人新的激活码。")
PASSWORD_ENDED = N_(
    "您有了任职，别人替您设的密码作废了。请带身份证找管理员领一张激活单，自己定密码，再核对登记的手机号。"
)
NEEDS_WAY_IN = N_("有人任职以后，别人替设的密码作废了，现在进不了账号。请打印一张激活单，当面交给本人。")
CHANGE_PASSWORD = N_(
    "您有了任职，可是密码还是别人替您设的，对方可能还记得。请马上换一个，并核对登记的手机号。"
)
PHONE_CORRECTED = N_(
    "社区改了您账号的手机号，%(days)d天内不能用它短信登录或自助重设密码。"
    "不是您要求的，请马上带身份证到社区服务窗口。"
)
