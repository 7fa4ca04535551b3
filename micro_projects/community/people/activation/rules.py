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
    N_("请核对您收到的激活码：共 12 个字符，分为三组。"),
    422,
)
UNKNOWN = Refusal(
    "activation_unknown",
    N_("您输入的激活码不存在。"),
    N_("请核对您收到的激活码。如看不清或已丢失，请带身份证到社区服务窗口重新打印。"),
    422,
)
WAIT = Refusal(
    "activation_wait",
    N_("激活码不存在，且您所在网络输错激活码的次数过多。"),
    N_("请 %(minutes)d 分钟后再试。正确的激活码不受此限制，可随时输入。"),
    429,
)
ENDED = Refusal(
    "activation_ended",
    N_("该激活码已作废，原因是已发放新激活码，或密码、联系方式、职务有变动。"),
    N_(
        "请使用已有密码登录，或输入最新收到的激活码。如两者均无，请带身份证到社区服务窗口重新打印。"
        "任职人员（含居民监督员和议事会成员）请联系管理员重新打印。"
    ),
)
USED = Refusal(
    "activation_used",
    N_("该激活码已使用，账号已开通。"),
    N_("请直接登录。如账号非您本人开通，请立即带身份证到社区服务窗口核实。"),
)
EXPIRED = Refusal(
    "activation_expired",
    N_("该激活码已过期。"),
    N_("请带身份证到社区服务窗口重新打印，当场即可使用。"),
)
TICKET_OVER = Refusal(
    "activation_ticket_over", N_("操作已超时，账号尚未开通。"), N_("请重新输入您收到的激活码。"), 403
)
NO_SLIPS = Refusal(
    "no_slips", N_("暂无待打印的激活单。"), N_("所列人员均已开通账号，或已持有未使用的激活单。")
)
NOT_REACHED = Refusal(
    "code_not_sent",
    N_("没有可用的号码或地址，未发送任何激活码。"),
    N_("请打印激活单交给本人，或先登记手机号再发送。"),
)
SLIPS_AGAIN = Refusal(
    "slips_again",
    N_("名单已发生变动，本次未打印或发送。"),
    N_("可能已由他人办理，请刷新页面，核对后再操作。"),
)
LOGIN_WRONG = Refusal(
    "login_wrong",
    N_("账号须为 2 至 80 个字符，且不能含空格。"),
    N_("可使用手机号，或便于记忆的字母和数字；如不填写，系统将自动分配。"),
    422,
)

_LOGIN = re.compile(r"[^\W_][\w.@+\-]{1,79}")


class Code(Protocol):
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
    require(code.used_at is None, USED)
    require(code.ended_at is None, ENDED)
    require(now < code.expires_at, EXPIRED)


def require_login(login: str) -> str:
    """Return a login normalised to lower case. Raises `Refused` (422) if its format is invalid."""
    normalized = typed_login(login)
    require(_LOGIN.fullmatch(normalized), LOGIN_WRONG)
    return normalized
