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


MISTYPED = Refusal(
    "code_mistyped",
    N_("这个码有一个字符不对，或者少抄、多抄了。"),
    N_("请对照给您的码逐组核对：一共 %(length)d 个字符，没有字母 I、L、O、U。"),
    422,
)
UNKNOWN = Refusal(
    "code_unknown",
    N_("没有这个码。"),
    N_("请核对是不是本社区的投票信；信丢了或者看不清，带身份证到社区服务窗口重新办理。"),
    422,
)
WAIT = Refusal(
    "code_wait",
    N_("没有这个码。从这里输错的次数太多了。"),
    N_("请 %(minutes)d 分钟后再试。正确的码不受影响，随时可以输入。"),
    429,
)
JOINED = Refusal(
    "code_of_double",
    N_("这个码不能用了：您在名册上登记了两次，已经合并，一人一票。"),
    N_("请用另一封投票信或者您的账号投票；都没有，带身份证到社区服务窗口。"),
)
CANCELLED = Refusal(
    "code_cancelled",
    N_("这封投票信已经作废，因为后来给您补发过一封。"),
    N_("请用最后收到的那一封；找不到的，带身份证到社区服务窗口。"),
)
LAPSED = Refusal(
    "code_lapsed",
    N_("这个现场码已经过了时间，或者已经换成新的。"),
    N_("请找投票点的工作人员，再给您一个。"),
)
USED = Refusal(
    "code_used",
    N_("这个现场码已经投过一次票，不能再用。"),
    N_("如果不是您投的，请马上告诉工作人员；要改票，请工作人员再给您一个码。"),
)
OTHER_LETTER = Refusal(
    "other_letter",
    N_("打开这一页以后，这个浏览器里又输入了另一封信的码；这一页的选票没有提交。"),
    N_("请重新输入码，再选一次。"),
)
TICKET_OVER = Refusal(
    "ticket_over",
    N_("时间过了，选票没有提交。"),
    N_("请重新输入码，再选一次。"),
    403,
)
NO_LETTERS = Refusal(
    "no_letters",
    N_("这一轮不能用投票信投票。"),
    N_("可用的投票方式在这一轮投票的页面上。"),
)
LETTERS_OVER = Refusal(
    "letters_over",
    N_("投票已经截止，不能再印投票信。"),
    N_("截止时间是%(closes)s。"),
)
NOTHING_TO_PRINT = Refusal(
    "nothing_to_print",
    N_("没有要印的投票信。"),
    N_("这里没有账号的居民都已经有投票信，或者已经交了纸质选票。需要补发的，请从名单里单独办理。"),
)
LETTER_AGAIN = Refusal(
    "letter_again",
    N_("名单刚才变了，这一批投票信没有印。"),
    N_("可能是别人刚刚印过。请刷新页面，看清楚再印。"),
)
HAS_PAPER = Refusal(
    "has_paper",
    N_("这位居民已经交了纸质选票。"),
    N_("只算一张选票，以纸质选票为准，不能再用投票码。本人说没有交过的，请马上核对。"),
)
NO_RUN = Refusal("no_code_run", N_("没有这一批投票信。"), N_("请从列表中选择。"), 404)
NO_BOOTHS = Refusal("no_booths", N_("这一轮没有投票点。"), N_("可用的投票方式在这一轮投票的页面上。"))
NO_SHIFT = Refusal("no_booth_shift", N_("没有这个投票点。"), N_("请从这一轮投票的页面重新查找。"), 404)
WRONG_HOURS = Refusal(
    "wrong_hours",
    N_("开放时间要在投票时间之内，结束晚于开始，并且还没有过去。"),
    N_("投票从%(opens)s到%(closes)s；请改好再提交。"),
    422,
)
BOOTH_NOT_OPEN = Refusal(
    "booth_not_open",
    N_("这个投票点现在没有开放。"),
    N_("开放时间：%(starts)s到%(ends)s。"),
)
BOOTHS_OVER = Refusal("round_closed", N_("投票已经截止，不能再公布投票点。"), N_("截止时间是%(closes)s。"))
BOOTH_TAKEN_BACK = Refusal(
    "booth_taken_back", N_("这个投票点已取消，不再开放。"), N_("还要开的，请另外公布一个投票点。")
)
NO_VOTER = Refusal(
    "no_voter",
    N_("本轮名册上没有查到。"),
    N_("请核对证件号码或户号；名册在投票冻结时已经确定。"),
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
    """Raise `Refused` unless the round allows voting letters and is between freezing and closing."""
    require("letter_code" in channels.split(), NO_LETTERS)
    require(state != "void", ROUND_VOID)
    require(before_closing(state, closes_at, now), LETTERS_OVER, closes=closes_at)


def require_hours(
    starts: datetime, ends: datetime, opens_at: datetime, closes_at: datetime, now: datetime
) -> None:
    """Raise `Refused` unless a booth shift lies within the voting period, is not over, and began at most ten
    minutes ago.
    """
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
    """Return whether the shift is in progress and has not been closed."""
    return shift.closed_at is None and shift.starts_at <= now < shift.ends_at


def accepts_checkins(state: str, shift: Hours, now: datetime) -> bool:
    """Return whether the booth accepts check-ins now: the round is open and the shift is in progress."""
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

    @property
    def checkins_live(self) -> int:
        """The number of booth codes neither used nor lapsed; 0 after closing."""
        return self.checkins - self.checkins_used - self.checkins_lapsed


def root_lines(macs: Collection[bytes]) -> list[bytes]:
    """Return the HMACs of a print run's voting codes in Merkle leaf order: sorted, so that the order reveals
    nothing.
    """
    return sorted(macs)
