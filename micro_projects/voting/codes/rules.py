"""Pure rules for voting codes: format, lifetime, rate limits and errors."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Literal, Protocol

from micro_projects.kernel import base32
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.voting.rounds.rules import ROUND_VOID

# Six groups of three characters: 84.8 random bits plus a check character, too many to guess.
LETTER_LENGTH = 18
LETTER_GROUP = 3
# 34.8 random bits: `BOOTH_TRIES` guesses hit one of twenty active codes with a chance of 1 in 25 million.
BOOTH_LENGTH = 8
BOOTH_GROUP = 4
MOST_LETTERS = 200
"""Letters per PDF: what a worker can fold and seal in a morning, or reprint after a paper jam."""
BOOTH_LIFE = timedelta(minutes=15)
TICKET_LIFE = timedelta(minutes=15)
"""Time allowed between typing a code and casting the ballot."""
# Wrong codes allowed within `community.people.rules.WINDOW`: per IP address, in total, and per tablet.
LETTER_TRIES = 10
ALL_TRIES = 2_000
BOOTH_TRIES = 60
LATE_ENTRY = timedelta(minutes=10)
"""How long after its start a shift may still be announced."""

Kind = Literal["letter_code", "booth"]


@dataclass(frozen=True, slots=True)
class VerifiedCode:
    """A verified code that identifies the voter. `kind` is the channel, `id` the code's or check-in's row id."""

    kind: Kind
    id: int
    visit: str = ""
    """Random, and new each time the code is typed, so that the pages of an earlier visit cannot be sent again."""


MISTYPED = Refusal(
    "code_mistyped",
    N_("输入的码有误，可能错输、漏输或多输了字符。"),
    N_("请对照您收到的码逐组核对，共 %(length)d 个字符，不含字母 I、L、O、U。"),
    422,
)
UNKNOWN = Refusal(
    "code_unknown",
    N_("您输入的激活码不存在。"),
    N_("请核对是否为本社区的投票信。如信件丢失或看不清，请带身份证到社区服务窗口重新办理。"),
    422,
)
WAIT = Refusal(
    "code_wait",
    N_("激活码不存在，且您所在网络输错激活码的次数过多。"),
    N_("请 %(minutes)d 分钟后再试。正确的激活码不受此限制，可随时输入。"),
    429,
)
JOINED = Refusal(
    "code_of_double",
    N_("该投票码已失效。您在名册上的两条重复记录已合并，每人限投一票。"),
    N_("请使用另一封投票信或登录账号投票。如两者都没有，请带身份证到社区服务窗口办理。"),
)
CANCELLED = Refusal(
    "code_cancelled",
    N_("已为您补发新的投票信，原投票信已作废。"),
    N_("请使用最新收到的投票信。如找不到，请带身份证到社区服务窗口办理。"),
)
LAPSED = Refusal(
    "code_lapsed",
    N_("该现场码已过期或已被更换。"),
    N_("请向投票点工作人员重新领取。"),
)
USED = Refusal(
    "code_used",
    N_("该现场码已用于投票，不能再次使用。"),
    N_("如非本人投票，请立即告知工作人员。"),
)
OTHER_LETTER = Refusal(
    "other_letter",
    N_("选票未提交。打开本页后，有人在同一浏览器中再次输入了投票码。"),
    N_("请再次输入投票码或现场码，并重新选择项目。"),
)
TICKET_OVER = Refusal(
    "ticket_over",
    N_("操作已超时，选票未提交。"),
    N_("请再次输入投票码或现场码，并重新选择项目。"),
    403,
)
NO_LETTERS = Refusal(
    "no_letters",
    N_("本轮不支持凭投票信投票。"),
    N_("可用的投票方式见本轮投票页面。"),
)
LETTERS_OVER = Refusal(
    "letters_over",
    N_("投票已截止，无法再打印投票信。"),
    N_("截止时间为%(closes)s。"),
)
NOTHING_TO_PRINT = Refusal(
    "nothing_to_print",
    N_("没有需要打印的投票信。"),
    N_("所选范围内无账号的居民均已有投票信或已交纸质选票。如需补发，请在名单中单独办理。"),
)
LETTER_AGAIN = Refusal(
    "letter_again",
    N_("名单刚有变动，本批投票信未打印。"),
    N_("可能已由他人打印，请刷新页面，确认后再打印。"),
)
HAS_PAPER = Refusal(
    "has_paper",
    N_("该居民已交纸质选票。"),
    N_("不得再使用投票码。如本人表示没有投过票，请在“登记交票”页记下其声明。"),
)
NO_RUN = Refusal("no_code_run", N_("未找到该批投票信。"), N_("请从列表中选择。"), 404)
NO_BOOTHS = Refusal("no_booths", N_("本轮未设投票点。"), N_("可用的投票方式见本轮投票页面。"))
NO_SHIFT = Refusal("no_booth_shift", N_("未找到该投票点。"), N_("请从本轮投票页面重新查找。"), 404)
WRONG_HOURS = Refusal(
    "wrong_hours",
    N_("开放时段须在投票期间内，且关闭时间须晚于开放时间和当前时间。"),
    N_("投票时间为%(opens)s至%(closes)s，请修改后重新提交。"),
    422,
)
BOOTH_NOT_OPEN = Refusal(
    "booth_not_open",
    N_("该投票点当前未开放。"),
    N_("开放时间为%(starts)s至%(ends)s。"),
)
BOOTHS_OVER = Refusal("round_closed", N_("投票已截止，无法再公布投票点。"), N_("截止时间为%(closes)s。"))
BOOTH_TAKEN_BACK = Refusal(
    "booth_taken_back", N_("该投票点已取消，不再开放。"), N_("如仍需开放，请另行公布投票点。")
)
NO_VOTER = Refusal(
    "no_voter",
    N_("本轮名册中未找到该居民。"),
    N_("请核对证件号码或户号。本轮投票以选票冻结时的名册为准。"),
    422,
)


def require_typed(typed: str, length: int) -> str:
    """Return the normalised code. Raises `Refused` if its length or check character is wrong; no lookup is made."""
    code = base32.normalize_code(typed)
    require(base32.is_valid_code(code, length), MISTYPED, length=length)
    return code


def before_closing(state: str, closes_at: datetime, now: datetime) -> bool:
    """Return whether the round is frozen or open and not past closing, so letters and booths can still be prepared."""
    return state in ("frozen", "open") and now < closes_at


def require_letters(channels: str, state: str, closes_at: datetime, now: datetime) -> None:
    require("letter_code" in channels.split(), NO_LETTERS)
    require(state != "void", ROUND_VOID)
    require(before_closing(state, closes_at, now), LETTERS_OVER, closes=closes_at)


def require_hours(
    starts: datetime, ends: datetime, opens_at: datetime, closes_at: datetime, now: datetime
) -> None:
    """A shift must lie within the voting period, not be over, and have begun at most ten minutes ago."""
    in_voting_period = opens_at <= starts < ends <= closes_at
    require(
        in_voting_period and starts >= now - LATE_ENTRY and ends > now,
        WRONG_HOURS,
        opens=opens_at,
        closes=closes_at,
    )


class Hours(Protocol):
    """A shift's announced hours and, if it was closed early, when."""

    @property
    def starts_at(self) -> datetime: ...
    @property
    def ends_at(self) -> datetime: ...
    @property
    def closed_at(self) -> datetime | None: ...


def staffed(shift: Hours, now: datetime) -> bool:
    return shift.closed_at is None and shift.starts_at <= now < shift.ends_at


def accepts_checkins(state: str, shift: Hours, now: datetime) -> bool:
    return state == "open" and staffed(shift, now)


def expires(now: datetime, *ends: datetime) -> datetime:
    """Return a booth code's expiry: 15 minutes from now, capped by `ends` (the end of the shift and of the round)."""
    return min(now + BOOTH_LIFE, *ends)


@dataclass(frozen=True, slots=True)
class CodeAccount:
    """A round's counts of letter and booth codes by status. Names no voters."""

    letters_issued: int
    letters_cancelled: int
    letters_used: int
    checkins: int
    checkins_used: int
    checkins_lapsed: int


def root_lines(macs: Collection[bytes]) -> list[bytes]:
    """Return the codes' HMACs as Merkle leaves, sorted so that the order reveals nothing."""
    return sorted(macs)
