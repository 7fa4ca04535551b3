"""Parsing of rough amounts as people say them. For estimates only: accounts use `Money.parse`."""

from __future__ import annotations

import re
from contextlib import suppress

from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refusal, Refused
from micro_projects.kernel.text import normalize_width

NOT_AN_ESTIMATE = Refusal(
    "not_an_estimate", N_("无法识别该金额。"), N_("请填写具体金额，如 5000、五千或 3万5，不要填写范围。"), 422
)
MAX_LENGTH = 40
_SPELLINGS = str.maketrans("wk萬兩塊錢約點圆圓", "万千万两块钱约点元元")  # zh only
_PREFIX = re.compile(r"^(?:大约|大概|差不多|估计|预计|约|要|人民币|about|around|rmb|[~¥ ])+")  # zh only
_SUFFIX = re.compile(r"(?:左右|上下|以内|块钱|yuan|rmb|[块元多整正吧。 ])+$")  # zh only
_NUMERAL = re.compile(r"[0-9零一二两三四五六七八九十百千万点壹贰叁肆伍陆柒捌玖拾佰仟]+")  # zh only
_RANGE = re.compile(r"[一二两三四五六七八九]{2}")  # zh only


def parse_estimate(typed: str) -> Money:
    """Parse an amount such as 五千, 3万5, 3.5w or 3万左右, but not a range such as 两三万."""
    if len(typed) <= MAX_LENGTH:
        number = normalize_width(typed).strip().lower().translate(_SPELLINGS)
        number = _SUFFIX.sub("", _PREFIX.sub("", number))
        with suppress(Refused):
            return Money.parse(number)
        with suppress(Refused, ValueError):
            return Money.parse(_convert_numerals(number))
    raise Refused(NOT_AN_ESTIMATE)


def _convert_numerals(number: str) -> str:
    """Rewrite Chinese or mixed numerals in digits. Raises `ValueError` unless they are one number."""
    import cn2an  # slow to import, and rarely needed

    integer_part, point, _fraction = number.partition("点")
    if not _NUMERAL.fullmatch(number) or _RANGE.search(integer_part):
        raise ValueError(number)
    unit = "万" if point and number.endswith("万") else ""  # cn2an rejects 三点五万
    return f"{cn2an.cn2an(number.removesuffix(unit), 'smart')}{unit}"
