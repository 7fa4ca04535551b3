"""The yearly notice on holidays is read as it is published."""

from __future__ import annotations

import re
from datetime import date

import pytest

from micro_projects.community.places import holiday_notice
from micro_projects.community.places.calendar_source import rows
from micro_projects.kernel.refusal import Refused
from support.setup_workbooks import NOTICE


def test_a_years_notice_gives_the_same_days_as_the_announced_table() -> None:
    days = holiday_notice.read(NOTICE, 2026)
    assert len(days) == 365
    assert {day.on: day.working for day in days} == {row.date: row.working for row in rows([2026])}
    assert next(day.name for day in days if day.on == date(2026, 2, 28)) == "春节调休上班"


@pytest.mark.parametrize(
    ("text", "year", "code"),
    [
        ("一、元旦：1月1日放假。", 2026, "no_holidays"),
        (NOTICE, 2027, "other_year"),
        ("", 2026, "no_holidays"),
        (NOTICE.partition("至7日")[0], 2026, "no_holidays"),
    ],
)
def test_partial_or_wrong_year_notice_is_refused(text: str, year: int, code: str) -> None:
    with pytest.raises(Refused) as refused:
        holiday_notice.read(text, year)
    assert refused.value.refusal.code == code


@pytest.mark.parametrize("width", [17, 28, 31, 40, 200])
@pytest.mark.parametrize("spaced", [False, True])
def test_notice_pasted_from_pdf_parses_identically(width: int, spaced: bool) -> None:
    signed = f"{NOTICE}\n国务院办公厅\n2025年11月4日\n相关稿件：明年怎么放假"
    lines = [line[at : at + width] for line in signed.splitlines() for at in range(0, len(line), width)]
    copied = "\r\n".join(re.sub(r"\d+", r" \g<0> ", line) if spaced else line for line in lines)
    assert holiday_notice.read(copied, 2026) == holiday_notice.read(NOTICE, 2026)


OF_2017 = """一、元旦：1月1日放假，1月2日（星期一）补休。
二、春节：1月27日至2月2日放假调休，共7天。1月22日（星期日）、2月4日（星期六）上班。
三、清明节：4月2日至4日放假调休，共3天。4月1日（星期六）上班。
四、劳动节：5月1日放假，与周末连休。
五、端午节：5月28日至30日放假调休，共3天。5月27日（星期六）上班。
六、中秋节、国庆节：10月1日至8日放假调休，共8天。9月30日（星期六）上班。"""


@pytest.mark.parametrize("text", [OF_2017, OF_2017.replace("放假，1月2日", "放假。1月2日")])
def test_day_in_lieu_of_weekend_festival_is_a_holiday(text: str) -> None:
    days = holiday_notice.read(text, 2017)
    assert {day.on: day.working for day in days} == {row.date: row.working for row in rows([2017])}


def test_wrong_year_is_detected_with_older_weekday_wording() -> None:
    with pytest.raises(Refused, match="other_year"):
        holiday_notice.read(OF_2017, 2027)
