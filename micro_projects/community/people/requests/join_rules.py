"""Pure rules for joining by the link: limits, reading a pasted chat, and which applications are set apart."""

from __future__ import annotations

import re
from datetime import timedelta
from typing import NamedTuple
from unicodedata import normalize

from micro_projects.community.people.roll.flat_rules import folded
from micro_projects.kernel.chinese import to_simplified
from micro_projects.kernel.refusal import N_, Refusal, require

# Applications allowed per `community.people.rules.WINDOW`: twice a full meeting room from one address, and in total.
PER_ADDRESS = 120
IN_ALL = 1_000
MOST_ACTIONS = 10
"""Pending actions per application."""
MOST_HOUSEMATES = 20
"""Residents shown beside one applicant; a flat written vaguely may fit the whole roll."""
MOST_LINES = 1_000
LONGEST_LINE = 200
SIGN_IN_WITHIN = timedelta(days=60)
"""How long after confirmation the applicant's phone can still be signed in."""
SIGN_IN_RETRY = timedelta(minutes=2)
"""How long it can be signed in again, in case the first response was lost."""

WAYS = {"listed": N_("已确认，名册原有"), "added": N_("已确认，新列入名册"), "recovered": N_("已找回账号")}
SET_APART = {
    "competing": N_("另有同名的申请"),
    "in_office": N_("与任职人员同名"),
    "has_account": N_("已有账号"),
    "namesake": N_("名册中有同名或姓名相近的居民"),
    "doubtful_flat": N_("房号与名册不完全一致"),
    "not_found": N_("名册中无此人，不能直接新增"),
    "occupied": N_("不在名册中，但该房号已有居民或其他申请人"),
}
"""Why an application is never confirmed by a tick."""
LINE_FAULTS = {
    "unknown": N_("没有此核对号的申请"),
    "other_name": N_("姓名与该核对号的申请不符"),
    "no_number": N_("这一行没有六位核对号"),
    "repeated": N_("与前面的一行是同一份申请"),
}

TOO_MANY_ACTIONS = Refusal(
    "too_many_pending",
    N_("身份确认前，最多可提交 %(most)d 项附议、发言或提案。"),
    N_("请先把核对号告知工作人员，确认后再继续。"),
)
TOO_MANY_LINES = Refusal("too_many_lines", N_("一次最多粘贴 %(most)d 行。"), N_("请分几次粘贴。"), 422)
NO_NUMBER = Refusal(
    "no_check_number", N_("未找到六位核对号。"), N_("请输入核对号，或粘贴居民发到群里的整行文字。"), 422
)
WRONG_NUMBER = Refusal(
    "wrong_check_number",
    N_("核对号与该申请不符。"),
    N_("请向本人再次询问核对号；如仍不符，该申请可能系他人冒名提交。"),
    422,
)
NONE_CHOSEN = Refusal("none_chosen", N_("尚未选择居民。"), N_("请选择后再确认。"), 422)
MATCH_CHANGED = Refusal(
    "match_changed", N_("申请或名册刚有变动，本次未确认任何人。"), N_("请按最新结果重新核对。")
)
CHOSEN_TWICE = Refusal(
    "resident_chosen_twice",
    N_("多份申请选了同一位居民%(name)s，本次未确认任何人。"),
    N_("请向本人核实哪一份是其申请。"),
    422,
)
NOT_ADDED = Refusal(
    "applicant_not_added",
    N_("该申请不能新增居民。"),
    N_("请从名册中选择申请人；如确为另一人，请先在名册中登记。"),
)
SIGNED_IN_ALREADY = Refusal(
    "signed_in_already",
    N_("当前登录的是%(name)s，不能用此账号为他人登记。"),
    N_("为本人登记，请填写本人姓名和邀请码；为他人登记，请先退出登录。"),
)

_NUMBER = re.compile(r"(?<![0-9])([0-9]{6})(?![0-9])")
# A lookahead finds overlapping readings, so that the last in "302 481 167" is "481 167".
_SPACED_NUMBER = re.compile(r"(?<![0-9])(?=([0-9]{3}-[0-9]{3}|[0-9](?: ?[0-9]){5})(?![0-9]))")
_NUMBERING = re.compile(r"^\(?[0-9]{1,4}(?:[.、):]| (?![0-9]))")
_OWN_WORDS = re.compile("核对号|check number|[,:;.。、]", re.IGNORECASE)  # zh only
_HEADING = "#接龙"  # zh only


class ChatLine(NamedTuple):
    """A pasted line and the check number in it, if any."""

    text: str
    number: str
    words: str
    """The line without its check number."""


def read_chat(pasted: str) -> list[ChatLine]:
    """Return a chat's distinct lines. Only a line's last number counts, so that one line is one claim.

    Raises `Refused` if there are too many lines, or none with a number.
    """
    texts = [" ".join(text.split()) for text in normalize("NFKC", pasted).splitlines() if text.strip()]
    require(len(texts) <= MOST_LINES, TOO_MANY_LINES, most=MOST_LINES)
    lines = [_read_line(text[:LONGEST_LINE]) for text in dict.fromkeys(texts) if text != _HEADING]
    require(any(line.number for line in lines), NO_NUMBER)
    return lines


def _read_line(text: str) -> ChatLine:
    numbers = list(_NUMBER.finditer(text)) or list(_SPACED_NUMBER.finditer(text))
    if not numbers:
        return ChatLine(text, "", text)
    start, end = numbers[-1].span(1)
    return ChatLine(text, re.sub("[ -]", "", text[start:end]), to_simplified(text[:start] + text[end:]))


def _build_name_pattern(name: str) -> re.Pattern[str]:
    letters = r"\s*".join(map(re.escape, "".join(to_simplified(normalize("NFKC", name)).split())))
    return re.compile(rf"(?<![^\W\d_]){letters}(?![^\W\d_])", re.IGNORECASE)


def names_applicant(line: ChatLine, name: str) -> bool:
    """Return whether a line gives this whole name: 张明华's line does not name 张明."""
    return bool(_build_name_pattern(name).search(line.words))


def is_plain(line: ChatLine, name: str, flat: str) -> bool:
    """Return whether a line holds only numbering, the name, the flat and the ready line's own words.

    Anything more, such as a second name, suggests that somebody else sent it.
    """
    rest = _build_name_pattern(name).sub(" ", _NUMBERING.sub("", line.words), count=1)
    rest, own_flat = (_OWN_WORDS.sub(" ", text).strip() for text in (rest, to_simplified(flat)))
    return not rest or folded(rest) == folded(own_flat)
