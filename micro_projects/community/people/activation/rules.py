"""Pure rules for activation codes: format, lifetime and limits."""

from __future__ import annotations

import re
from datetime import datetime, timedelta
from typing import Protocol

from micro_projects.community.people.rules import typed_login
from micro_projects.kernel import base32
from micro_projects.kernel.refusal import N_, Refusal, require

# Three groups of four characters: 54.8 random bits and a check character.
LENGTH = 12
GROUP = 4
LIFE = timedelta(days=30)
SMS_LIFE = timedelta(days=2)
"""Lifetime of a code sent by SMS, which whoever holds the phone can use."""
ASKED_LIFE = timedelta(hours=1)
"""Lifetime of a code requested through self-service."""
ADDRESSES = {"sms": "phone", "mail": "mail", "wecom": "wecom", "wechat": "wechat"}
"""The `PersonSecret` kind that holds each personal channel's address, in order of preference."""
CODES_GO_BY = frozenset({"sms", "mail", "wecom"})
"""Channels private enough for codes; they must come first in `ADDRESSES`."""
TICKET_LIFE = timedelta(minutes=30)
"""Time allowed between entering the code and choosing the password."""
# Wrong codes allowed per `community.people.rules.WINDOW`: from one IP address, and in total.
#
# A month of guessing at that rate against ten thousand valid codes succeeds once in half a million.
TRIES = 10
ALL_TRIES = 2_000
AT_ONCE = 100
"""Codes sent per transaction, which holds the write lock for about 30 ms."""
MOST = 200
"""Slips per PDF: about what one person can cut and hand out in a morning."""
NAMED = 500
"""Maximum role holders listed by name on the page; its buttons still cover all."""

MISTYPED = Refusal(
    "activation_mistyped",
    N_("激活码有误，可能输错、少输或多输了一个字符。"),
    N_("请对照收到的码再看一遍：一共 12 个字，分三组。"),
    422,
)
UNKNOWN = Refusal(
    "activation_unknown",
    N_("没有这个码。"),
    N_("请核对收到的码；看不清或者丢了，带身份证到社区服务窗口再打印一张。"),
    422,
)
WAIT = Refusal(
    "activation_wait",
    N_("没有这个码。从这里输错的次数太多了。"),
    N_("请 %(minutes)d 分钟后再试。正确的码不受影响，随时可以输入。"),
    429,
)
ENDED = Refusal(
    "activation_ended",
    N_("这个码已经作废：后来发过新的码，或者密码、联系方式、职务有了变动。"),
    N_(
        "有密码的，请直接登录；有更新的码，请用最后收到的那一个；都没有，带身份证到社区服务窗口再打印。"
        "有任职的，请找管理员再打印，居民监督员和议事会成员也是。"
    ),
)
USED = Refusal(
    "activation_used",
    N_("这个码已经用过，账号已经开通。"),
    N_("请直接登录。如果不是您本人开通的，请马上带身份证到社区服务窗口。"),
)
EXPIRED = Refusal(
    "activation_expired",
    N_("这个码过了有效期。"),
    N_("请带身份证到社区服务窗口再打印一张，当场就能用。"),
)
TICKET_OVER = Refusal(
    "activation_ticket_over", N_("操作已超时，账号还没有开通。"), N_("请重新输入收到的码。"), 403
)
NO_SLIPS = Refusal(
    "no_slips", N_("没有要打印的激活单。"), N_("这里的人都已经有账号，或者已经有一张没用过的激活单。")
)
NOT_REACHED = Refusal(
    "code_not_sent",
    N_("没有可以发送的号码或者地址，一个码也没有发。"),
    N_("请打印激活单交给本人；或者先登记手机号，再发。"),
)
SLIPS_AGAIN = Refusal(
    "slips_again",
    N_("名单刚才变了，这一批没有打印，也没有发。"),
    N_("可能是别人刚刚办过。请刷新页面，看清楚再办。"),
)
LOGIN_WRONG = Refusal(
    "login_wrong",
    N_("账号要 2 到 80 个字，中间不能有空格。"),
    N_("可以用手机号，或者您记得住的字母和数字；也可以空着，由我们给您一个。"),
    422,
)

_LOGIN = re.compile(r"[^\W_][\w.@+\-]{1,79}")


class Code(Protocol):
    """The validity fields of a stored activation code."""

    @property
    def expires_at(self) -> datetime: ...
    @property
    def used_at(self) -> datetime | None: ...
    @property
    def ended_at(self) -> datetime | None: ...


def require_typed(typed: str) -> str:
    """Return a typed code normalised. Raises `Refused` (422) if its length or check character is wrong."""
    code = base32.normalize_code(typed)
    require(base32.is_valid_code(code, LENGTH), MISTYPED)
    return code


def require_in_force(code: Code, now: datetime) -> None:
    """Raise `Refused` if the activation code is used, cancelled or expired."""
    require(code.used_at is None, USED)
    require(code.ended_at is None, ENDED)
    require(now < code.expires_at, EXPIRED)


def require_login(login: str) -> str:
    """Return a login normalised to lower case. Raises `Refused` (422) if its format is invalid."""
    normalized = typed_login(login)
    require(_LOGIN.fullmatch(normalized), LOGIN_WRONG)
    return normalized
