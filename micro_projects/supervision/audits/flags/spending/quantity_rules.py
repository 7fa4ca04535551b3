"""Reading promised quantities from Chinese prose. Where it is ambiguous, the smaller promise is read."""

from __future__ import annotations

import re
from unicodedata import normalize, numeric

_NUMERALS = "零一二两三四五六七八九十百千"  # zh only
_NUMBER = f"(?:[0-9]{{1,6}}|[{_NUMERALS}]{{1,7}})"
_COUNT = f"(?<![第0-9.{_NUMERALS}])({_NUMBER})(?:[-~—至到]{_NUMBER})?[多余]?"  # zh only
_SESSION = "(?:场(?![地所])|次(?!性)|[节堂讲期]|课(?!时))"  # zh only
_SESSIONS = re.compile(_COUNT + _SESSION)
_TOTAL = re.compile(f"[共计]\\D{{0,3}}?{_COUNT}{_SESSION}")  # zh only
_RATE = re.compile(f"每个?(两周|半个?月|周|星期|月|季度?)\\D{{0,8}}?([1-7一两二三]){_SESSION}")  # zh only
_DURATION = re.compile(f"{_COUNT}(个月|周(?!岁)|年(?!级))|([全半]年)")  # zh only
_PER_COURSE = re.compile(f"{_COUNT}期.{{0,12}}每期{_COUNT}{_SESSION}")  # zh only
_DAYS = {"两周": 14, "半月": 15, "周": 7, "星期": 7, "月": 30, "季": 90, "季度": 90}  # zh only
_DAYS |= {"年": 360, "全年": 360, "半年": 180}  # zh only
_PEOPLE = re.compile(f"{_COUNT}(?:[人位名户]|个(?:孩子|老人|儿童|家庭))")  # zh only
_NOT_GOODS = "月|小时|孩子|老人|儿童|家庭|小区|网格|楼|单元|社区"  # zh only
_PIECES = re.compile(f"{_COUNT}[个只件台套盏张把辆册本份组副块具部顶棵盆](?!{_NOT_GOODS})")  # zh only
_CONTAINS = "共(?![享用])|[合总]计|每|内?含|[配带]有"  # zh only
_PARTS = re.compile(f"({_PIECES.pattern}[^,;。、\\n]{{0,8}}?),?(?:{_CONTAINS})[^,;。\\n]*")  # zh only
"""A count of goods, and then of their parts: 4台，共40个插口."""
_UNIT = f"平方米|平米|m2|米(?![宽高深])|[个台套盏张把组块棵扇根座处](?!{_NOT_GOODS}|工作日)"  # zh only
_MEASURE = re.compile(f"{_COUNT}({_UNIT})")
_SQUARE_METRES = {"平米": "平方米", "m2": "平方米"}  # zh only
_CLAUSES = re.compile("[,;。、\n和及]")  # zh only
_BACKGROUND = re.compile("(?:去年|上次|以前|原有|现有|已有|最多|不超过)[^,;。\n]*")  # zh only
SESSION_UNITS = frozenset("场 场次 次 节 堂 讲 期".split())  # zh only
MOST_SESSIONS = 60
"""A larger number counts visits or haircuts, which are not recorded one by one."""


def parse_number(text: str) -> int:
    """Return the value of Arabic digits or Chinese numerals; of a range such as 三四, the lower end."""
    if text.isascii():
        return int(text)
    total = digit = 0
    for character in text:
        value = 2 if character == "两" else int(numeric(character))  # zh only
        if value < 10:
            digit = digit or value
        else:
            total = total + (digit or 1) * value
            digit = 0
    return total + digit


def _clean_text(text: str) -> str:
    """Return the text without spaces, and without clauses that promise nothing."""
    return _BACKGROUND.sub("", normalize("NFKC", text).replace(" ", ""))


def read_total(text: str) -> int:
    """Return the number of sessions that a text gives as its total, or 0."""
    return max(map(parse_number, _TOTAL.findall(_clean_text(text))), default=0)


def read_interval(text: str) -> float:
    """Return the days between sessions in a promise such as 每周两次, or 0."""
    rate = _RATE.search(_clean_text(text))
    return _DAYS[rate[1].replace("个", "")] / parse_number(rate[2]) if rate else 0  # zh only


def count_sessions(text: str) -> int:
    """Return how many sessions a text promises, or 0."""
    rest = _RATE.sub(",", _clean_text(text))
    counts = [parse_number(number) for number in _SESSIONS.findall(rest)]
    counts += [parse_number(courses) * parse_number(each) for courses, each in _PER_COURSE.findall(rest)]
    if not counts and (interval := read_interval(text)):
        counts = [
            int(parse_number(number or "1") * _DAYS[whole or unit[-1]] / interval)
            for number, unit, whole in _DURATION.findall(rest)
        ]
    return max((count for count in counts if count <= MOST_SESSIONS), default=0)


def count_people(text: str) -> int:
    """Return the largest number of people or households that a text names, or 0."""
    return max(map(parse_number, _PEOPLE.findall(_clean_text(text))), default=0)


def list_pieces(text: str) -> list[tuple[str, int]]:
    """Return each clause that counts goods, with its last count. Their parts are not goods."""
    return [
        (clause, parse_number(numbers[-1]))
        for clause in _CLAUSES.split(_PARTS.sub(r"\1", _clean_text(text)))
        if (numbers := _PIECES.findall(clause))
    ]


def count_pieces(text: str) -> int:
    """Return the largest number of goods that a text names, or 0."""
    return max((count for _clause, count in list_pieces(text)), default=0)


def count_contents(text: str) -> int:
    """Return how many pieces a pack holds, or 1."""
    return max(map(parse_number, _PIECES.findall(_clean_text(text))), default=1) or 1


def read_measures(text: str) -> list[tuple[str, int]]:
    """Return each (unit, count) of length, area or pieces that a text names."""
    return [
        (_SQUARE_METRES.get(unit, unit), parse_number(number))
        for number, unit in _MEASURE.findall(_clean_text(text))
    ]
