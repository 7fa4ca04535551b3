"""The yearly notice on holidays is read as it is published."""

from __future__ import annotations

import re
from datetime import date

import pytest

from micro_projects.community.places import holiday_notice
from micro_projects.community.places.calendar_source import rows
from micro_projects.kernel.refusal import Refused
from support.first_day import NOTICE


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
def test_half_a_notice_or_another_years_is_refused(text: str, year: int, code: str) -> None:
    with pytest.raises(Refused) as refused:
        holiday_notice.read(text, year)
    assert refused.value.refusal.code == code


@pytest.mark.parametrize("width", [17, 28, 31, 40, 200])
@pytest.mark.parametrize("spaced", [False, True])
def test_copied_from_a_pdf_with_its_lines_and_spaces_it_says_the_same(width: int, spaced: bool) -> None:
    signed = f"{NOTICE}\n国务院办公厅\n2025年11月4日\n相关稿件：明年怎么放假"
    lines = [line[at : at + width] for line in signed.splitlines() for at in range(0, len(line), width)]
    copied = "\r\n".join(re.sub(r"\d+", r" \g<0> ", line) if spaced else line for line in lines)
    assert holiday_notice.read(copied, 2026) == holiday_notice.read(NOTICE, 2026)
