"""What an activation code is, how long it serves, and when it is refused: pure."""

from __future__ import annotations

import re
from datetime import datetime, timedelta
from typing import Protocol

from micro_projects.community.people.rules import typed_login
from micro_projects.kernel import base32
from micro_projects.kernel.refusal import N_, Refusal, require

LENGTH, GROUP = 12, 4
"""Three groups of four; 54.8 random bits and the check."""
LIFE = timedelta(days=30)
ASKED_LIFE = timedelta(hours=1)
"""Of a code that somebody asked for themselves and waits for."""
ADDRESSES = {"sms": "phone", "mail": "mail", "wecom": "wecom"}
"""The channels that reach one person, the surest first, and under which secret each one's address is kept."""
CODES_GO_BY = frozenset({"sms", "mail", "wecom"})
"""Those whose messages only that person reads: a code leaves by no other. They come first above."""
TICKET_LIFE = timedelta(minutes=30)
"""From the code being typed to the password being chosen."""
TRIES, ALL_TRIES = 10, 2_000
"""Wrong codes within `community.people.rules.WINDOW` from one address, from everywhere.

A month of that, with ten thousand codes in force, hits one of them once in half a million times.
"""
AT_ONCE = 100
"""Codes sent in one act, which holds the write lock for some 30 ms."""
MOST = 200
"""Slips in one file: what can be cut and handed out in a morning, and printed again when it jams."""
NAMED = 500
"""People in office that a page lists by name; its buttons serve all."""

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
    """What is known of a code that was found."""

    @property
    def expires_at(self) -> datetime: ...
    @property
    def used_at(self) -> datetime | None: ...
    @property
    def ended_at(self) -> datetime | None: ...


def require_typed(typed: str) -> str:
    """The plain code; refused when it was mistyped, without anything being looked up."""
    code = base32.normalize_code(typed)
    require(base32.is_valid_code(code, LENGTH), MISTYPED)
    return code


def require_in_force(code: Code, now: datetime) -> None:
    """Good once, until it expires or another takes its place."""
    require(code.used_at is None, USED)
    require(code.ended_at is None, ENDED)
    require(now < code.expires_at, EXPIRED)


def require_login(login: str) -> str:
    """An account name that can be typed again, in small letters."""
    plain = typed_login(login)
    require(_LOGIN.fullmatch(plain), LOGIN_WRONG)
    return plain
