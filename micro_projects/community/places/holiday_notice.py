"""Parse the text of the State Council's annual holiday notice into days off and working days."""

from __future__ import annotations

import re
from dataclasses import replace
from datetime import date, timedelta

from micro_projects.community.places.calendar_file import Day
from micro_projects.kernel.refusal import N_, Refusal, Refused, require

FEWEST = 7
"""Number of statutory holidays; a notice with fewer is incomplete."""

NO_HOLIDAYS = Refusal(
    "no_holidays",
    N_("未能从文字中识别出完整的放假安排：应有%(wanted)d个节日，实际识别%(found)d个。"),
    N_("请完整复制通知中从“一、元旦”到“国庆节”的各条内容。"),
    422,
)
NO_SUCH_DAY = replace(NO_HOLIDAYS, why=N_("通知中含有无效日期。"))
OTHER_YEAR = Refusal(
    "other_year",
    N_("通知所载%(day)s为%(said)s，与%(year)s年日历不符。"),
    N_("请核对通知的年份。"),
    422,
)
NO_YEAR = Refusal(
    "notice_without_year",
    N_("未能从通知中识别出年份。"),
    N_("请一并复制通知标题，或用 --year 指定年份。"),
    422,
)
_HEAD = r"[一二三四五六七八九十]+[、.．]([^:：\n]{2,20})[:：]"  # zh only
_ITEM = re.compile(rf"(?m)^{_HEAD}(.+)$")
_WRAPPED_LINE = re.compile(rf"(?<!。)\n(?!{_HEAD})|\n(?=\d)")  # zh only
"""Matches a line break inside an item, as in text copied from a PDF."""
_DAY = r"(?:(\d{4})年)?(?:(\d{1,2})月)?(\d{1,2})日(?:[(（]([^)）]*)[)）])?"  # zh only
_SINGLE_DATE = re.compile(_DAY)
_SPAN = re.compile(rf"{_DAY}(?:\s*[至到—-]\s*{_DAY})?")  # zh only
_SUBSTITUTE_DAYS = re.compile(r"([^，,]+)补[休假]")  # zh only
"""Matches the days off in lieu of a holiday that falls on a weekend."""
_WEEK = "一二三四五六日"  # zh only
_FEASTS = ("元旦", "春节", "清明", "劳动", "端午", "中秋", "国庆")  # zh only


def is_notice(text: str) -> bool:
    """Return whether the text is the State Council's holiday notice.

    The notice differs from a table by having an item such as 一、元旦：1月1日…
    """
    return re.search(rf"{_HEAD}{_DAY}", "".join(text.split())) is not None


def find_year(text: str) -> int:
    """Return the year in the notice's title or first sentence. Raises `Refused` (422) if there is none."""
    match = re.search(r"(20\d\d)年(?:部分节假日|元旦)", "".join(text.split()))  # zh only
    if match is None:
        raise Refused(NO_YEAR)
    return int(match[1])


def read(text: str, year: int) -> list[Day]:
    """Parse the State Council's notice into any days of the previous December, then all of `year`."""
    special: dict[date, tuple[bool, str]] = {}
    lines = filter(None, ("".join(line.split()) for line in text.splitlines()))
    for name, item_text in _ITEM.findall(_WRAPPED_LINE.sub("", "\n".join(lines))):
        for sentence in re.split(r"[。；;]", item_text):  # zh only
            if "上班" in sentence:  # zh only
                special |= dict.fromkeys(_parse_dates(sentence, year), (True, f"{name}调休上班"))  # zh only
            elif "放假" in sentence:  # zh only
                special |= dict.fromkeys(_parse_date_range(sentence, year), (False, name))
            for clause in _SUBSTITUTE_DAYS.findall(sentence):
                special |= dict.fromkeys(_parse_dates(clause, year), (False, name))
    holiday_names = "".join(name for working, name in special.values() if not working)
    festival_count = sum(feast in holiday_names for feast in _FEASTS)
    require(festival_count >= FEWEST, NO_HOLIDAYS, found=festival_count, wanted=FEWEST)
    source = f"国务院办公厅关于{year}年部分节假日安排的通知"  # zh only
    first = date(year, 1, 1)
    count = (date(year + 1, 1, 1) - date(year, 1, 1)).days
    all_days = (first + timedelta(days=offset) for offset in range(count))
    december = sorted(day for day in special if (day.year, day.month) == (year - 1, 12))
    return [
        Day(day, *special.get(day, (day.weekday() < 5, "")), source=source, provisional=False)
        for day in (*december, *all_days)
    ]


def _parse_date_range(sentence: str, year: int) -> list[date]:
    """Return every date of the first date range in the sentence; empty if it has none."""
    match = _SPAN.search(sentence)
    if match is None:
        return []
    first = _build_date(match.groups()[:4], year, 1)
    last = _build_date(match.groups()[4:], year, first.month) if match[7] else first
    return [first + timedelta(days=offset) for offset in range((last - first).days + 1)]


def _parse_dates(sentence: str, year: int) -> list[date]:
    days: list[date] = []
    for match in _SINGLE_DATE.finditer(sentence):
        same_month = days and not match[2]  # a day without a month is in the last month mentioned
        defaults = (days[-1].year, days[-1].month) if same_month else (year, 1)
        days.append(_build_date(match.groups(), *defaults))
    return days


def _build_date(groups: tuple[str | None, ...], year: int, month: int) -> date:
    """Build a date from its parts in a holiday notice.

    `year` and `month` are defaults. The date must fall on the weekday that the notice states.
    """
    own_year, own_month, day, remark = groups
    try:
        parsed = date(int(own_year or year), int(own_month or month), int(day or 0))
    except ValueError as error:
        raise Refused(NO_SUCH_DAY) from error
    weekday = re.search(rf"(?:周|星期)([{_WEEK}])", remark or "")  # zh only
    if weekday and _WEEK.index(weekday[1]) != parsed.weekday():
        raise Refused(OTHER_YEAR, day=parsed.isoformat(), said=weekday[0], year=str(year))
    return parsed
