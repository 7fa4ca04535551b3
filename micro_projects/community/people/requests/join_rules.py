"""Pure rules for joining by the link: limits, reading a pasted chat, and which applications are set apart."""

from __future__ import annotations

import re
from datetime import timedelta
from typing import NamedTuple
from unicodedata import normalize

from micro_projects.kernel.chinese import to_simplified
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.kernel.text import clean_line

# Applications allowed per `community.people.rules.WINDOW`: twice a full meeting room from one address, and in total.
PER_ADDRESS = 120
IN_ALL = 1_000
MOST_ACTIONS = 10
"""Pending actions per application."""
MOST_HOUSEMATES = 20
MOST_COMPARED = 60
"""Flats compared with one that an applicant wrote, those of the same spelling first."""
"""Residents shown beside one applicant; a flat written vaguely may fit the whole roll."""
MOST_LINES = 1_000
LONGEST_LINE = 200
"""Characters of a line that are shown and searched for names. Check numbers are read from all of it."""
SIGN_IN_WITHIN = timedelta(days=365)
"""How long after confirmation the applicant's phone can still be signed in."""
SIGN_IN_RETRY = timedelta(minutes=2)
"""How long it can be signed in again, in case the first response was lost."""

WAYS = {"listed": N_("已确认，名册原有"), "added": N_("已确认，新列入名册"), "recovered": N_("已找回账号")}
SET_APART = {
    "competing": N_("另有同名的申请"),
    "several_flats": N_("同一部手机为不同房号提交了申请"),
    "other_sender": N_("这一行写有另一户的房号或居民，可能是他人代发"),
    "removed": N_("与已移出名册的居民同名同房号"),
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
    "no_number": N_("这一行没有六位核对号"),
    "repeated": N_("与另一行是同一份申请"),
    "ended": N_("该申请已撤回、退回或过期"),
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
NO_RELATIVE = Refusal(
    "no_relative_on_phone",
    N_("这部手机不能再加入家人。"),
    N_("请家人在自己的手机上打开群里的链接，或到社区服务窗口办理。"),
)

_NUMBER = re.compile(
    r"(?:核对[号码]|check number)\W{0,3}((?:[0-9][ -]?){5}[0-9])(?![0-9])|(?<![0-9])([0-9]{6})(?![0-9])",  # zh only
    re.IGNORECASE,
)
# Retyped without its label: in groups, or run on from the door. The last reading counts.
_RETYPED_NUMBER = re.compile(
    r".*(?<![0-9])(?:([0-9]{3}-[0-9]{3}|[0-9](?: ?[0-9]){5})|[0-9]{3,4}([0-9]{6}))(?![0-9])"
)
_NUMBERING = re.compile(r"\(?[0-9]{1,4}(?:[.、):](?![0-9]{3,4}(?![0-9]))| (?![0-9]))")
_LOST_BREAK = re.compile(r"\s(?=[0-9]{1,3}\. )")
_ADDRESS = re.compile("https?://[!-~]+")
_HEADINGS = ("#接龙", "#接龍", "#Group Note")  # zh only


class ChatLine(NamedTuple):
    """A check number in a pasted line, or a line that has none."""

    text: str
    number: str
    words: str
    """What the line says up to this number or, for its last, to its end; without numbering and check numbers."""


def read_chat(pasted: str) -> list[ChatLine]:
    """Return the check numbers of the distinct lines, and the lines with none, bar a 接龙's heading."""
    texts = [
        text
        for row in _LOST_BREAK.sub("\n", normalize("NFKC", pasted)).splitlines()
        if (text := clean_line(row))
    ]
    require(len(texts) <= MOST_LINES, TOO_MANY_LINES, most=MOST_LINES)
    lines = [line for entry in dict.fromkeys(_join_entries(texts)) for line in _read_entry(entry)]
    require(len(lines) <= MOST_LINES, TOO_MANY_LINES, most=MOST_LINES)
    require(any(line.number for line in lines), NO_NUMBER)
    return lines


def _join_entries(texts: list[str]) -> list[str]:
    """Drop headings, and join a line to the one before if that only began its entry, as a nickname does."""
    entries: list[str] = []
    in_heading = is_open = False
    for text in texts:
        is_numbered = bool(_NUMBERING.match(text))
        has_number = bool(_read_entry(text)[0].number)
        in_heading = text.startswith(_HEADINGS) or (in_heading and not is_numbered)
        if in_heading and not has_number:
            is_open = False
        elif is_open and not is_numbered:
            entries[-1] += f" {text}"
            is_open = not has_number
        else:
            entries.append(text)
            is_open = not has_number and (is_numbered or text.endswith(":"))
    return entries


def _read_entry(entry: str) -> list[ChatLine]:
    numbering = _NUMBERING.match(entry)
    rest = _ADDRESS.sub(" ", to_simplified(entry[numbering.end() if numbering else 0 :]))
    numbers = list(_NUMBER.finditer(rest)) or list(filter(None, [_RETYPED_NUMBER.match(rest)]))
    # Six digits before the first labelled number belong to a nickname.
    numbers = numbers[next((at for at, number in enumerate(numbers) if number[1]), 0) :]
    shown = entry[:LONGEST_LINE]
    lines = []
    words = ""
    position = 0
    for number in numbers:
        start, end = number.span(number.lastindex or 0)
        said = rest[position:start] + (f" {rest[end:]}" if number is numbers[-1] else "")
        words = f"{words[:LONGEST_LINE]} {said[:LONGEST_LINE]}".strip()
        lines.append(ChatLine(shown, re.sub("[ -]", "", rest[start:end]), words))
        position = end
    return lines or [ChatLine(shown, "", shown)]
