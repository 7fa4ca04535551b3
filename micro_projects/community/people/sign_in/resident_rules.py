"""Rules for residents' accounts that were opened without a password."""

from __future__ import annotations

from micro_projects.kernel.refusal import N_, Refusal

NO_PASSWORD = "!"
"""The `password_hash` of an account that is in use, but only on a remembered phone. An empty one is not in use."""

HOLDS_ROLE = Refusal(
    "role_needs_slip",
    N_("任职人员的账号不能以这种方式开通或找回。"),
    N_("请用密码登录；如没有密码，请向管理员领取激活单。"),
    403,
)
HAS_PASSWORD = Refusal("has_password", N_("您已设置密码。"), N_("如需更改，请前往“我的账号”。"))
