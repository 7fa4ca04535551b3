"""Rules for residents' accounts that were opened without a password."""

from __future__ import annotations

import re

from micro_projects.kernel.refusal import N_, Refusal

NO_PASSWORD = "!"
"""The `password_hash` of an account that is in use, but only on a remembered phone. An empty one is not in use."""
MOST_ON_PHONE = 4

NO_ROOM = Refusal(
    "phone_taken",
    N_("本机已有他人登录。一部手机只能由同一户的最多四人共用。"),
    N_("请在本人的手机上重新申请；或先退出本机的登录，再打开本页。"),
)
NOT_ON_PHONE = Refusal(
    "not_on_phone", N_("此人在本机的登录已失效。"), N_("请打开群里的链接，重新申请找回账号。"), 403
)
HOLDS_ROLE = Refusal(
    "role_needs_slip",
    N_("任职人员的账号不能以这种方式开通或找回。"),
    N_("请用密码登录；如没有密码，请向管理员领取激活单。"),
    403,
)
BARE_NAME = Refusal("login_is_name", N_("账号不能只有姓名。"), N_("请在姓名后加上房号，或改用手机号。"), 422)
HAS_PASSWORD = Refusal("has_password", N_("您已设置密码。"), N_("如需更改，请前往“我的账号”。"))


def suggest_login(name: str, flat: str) -> str:
    """Return a login that its owner can remember, such as 刘芳302."""
    door = re.findall("[0-9]+", flat)[-1:]
    return "".join(filter(str.isalnum, name)).lower() + "".join(door)


def looks_like_name(login: str) -> bool:
    """Return whether staff could type this login as somebody's name, and so appoint the wrong person."""
    return not re.search("[0-9a-z]", login)
