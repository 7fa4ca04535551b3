"""Pure parsers for the job titles, terms of office and seat labels found in workbooks."""

from __future__ import annotations

import re
from collections.abc import Sequence
from datetime import date, timedelta
from typing import NamedTuple

from micro_projects.community.people.rules import ROLES
from micro_projects.kernel.clock import YEARS

_OF_SYSTEM = "系统|平台|后台|网站|网络|信息化?|IT|[账帐][号户]|用户|权限|微实事(项目)?"  # zh only
_OF_OFFICE = "(?<![小片园景])区|[县市镇乡局办]|街道|办事处|办公室|居委会|信息中心"  # zh only
_TITLES: Sequence[tuple[str, str]] = (
    ("council_member", r"议事会?(?:成员|委员|代表)|议事员"),  # zh only
    ("moderator", r"召集人|主持人"),  # zh only
    ("affairs", r"监督委员会|监委|[居村]务监督"),  # zh only
    ("supervisor", r"监督员"),  # zh only
    ("admin", rf"(^|{_OF_SYSTEM}|{_OF_OFFICE}|[总主副级兼、，,/（(]|兼任|[兼专]职)管理员"),  # zh only
    ("worker", r"网格管理员"),  # zh only
    ("", r"管理员"),  # zh only
    ("finance", r"财务|会计|出纳"),  # zh only
    ("auditor", r"审计"),  # zh only
    ("mediator", r"调解"),  # zh only
    ("counsel", r"法律顾问|律师"),  # zh only
    ("contractor", r"承接|施工"),  # zh only
    ("committee", r"[居村]委|[居村]民委员会|两委|党委|党总支|党支部|书记"),  # zh only
    ("worker", r"社区工作者|社工|网格员|专干|社区工作人员"),  # zh only
    ("by_level", r"专员|审核|民政|经办|科员"),  # zh only
)
"""(Role, title pattern) pairs; the first match wins, so 居务监督委员会主任 is supervisory rather than residents'
committee. Other kinds of 管理员, such as an archivist, map to no role.
"""
_BY_LEVEL = {"district": "district", "subdistrict": "officer"}


def role(title: str, level: str) -> str | None:
    """Return the role that a job title means in an area of this level, or None if it is not recognised."""
    compact_title = re.sub(r"\s", "", title)
    exact_role = next(
        (key for key, name in ROLES.items() if compact_title in (key, re.sub(r"\s", "", name))), None
    )
    if exact_role is not None:
        return exact_role
    matched_role = next((key for key, pattern in _TITLES if re.search(pattern, compact_title)), None)
    if (
        matched_role is None and level == "community" and re.fullmatch("(?:社区)?副?主任", compact_title)
    ):  # zh only
        return "committee"
    return _BY_LEVEL.get(level) if matched_role == "by_level" else matched_role or None


class Term(NamedTuple):
    """A term of office. `until_on` is exclusive; None means open-ended."""

    from_on: date
    until_on: date | None


_DAY = re.compile(r"(\d{4})\s*[-./年]\s*(\d{1,2})\s*(?:[-./月]\s*(\d{1,2})(?!\d)\s*日?|月)?")  # zh only
_FROM = re.compile(rf"起?\s*{_DAY.pattern}[\s起至到\-—~]*(今|长期)?")  # zh only
"""Matches a start date alone. An end date alone is not a valid term."""


def term(first: str, last: str = "") -> Term | None:
    """Parse a term written in one cell (2027.1.1-2029.12.31) or two. Returns None if it is invalid."""
    first, last = (re.sub(r"(?<!\d)(\d{4})(\d\d)(\d\d)(?!\d)", r"\1.\2.\3", text) for text in (first, last))
    if years := re.fullmatch(r"(\d{4})年?[\s至到\-—–~～]+(\d{4})年?", f"{first} {last}".strip()):  # zh only
        first = f"{years[1]}.1"
        last = f"{years[2]}.12"
    matches = [*_DAY.finditer(first), *_DAY.finditer(last)]
    if not matches or len(matches) > 2 or (last.strip() and len(matches) < 2 and not is_open(last)):
        return None
    if int(matches[0][1]) not in YEARS or (len(matches) == 1 and not _FROM.fullmatch(first.strip())):
        return None
    has_end = (
        len(matches) == 2 and int(matches[1][1]) < date.max.year
    )  # 9999-12-31 conventionally means no end
    if has_end and int(matches[1][1]) not in YEARS:
        return None
    try:
        begins = _parse_date(matches[0], last=False)
        ends = _parse_date(matches[1], last=True) + timedelta(days=1) if has_end else None
    except ValueError:
        return None
    return Term(begins, ends)


def is_open(text: str) -> bool:
    """Return whether the text means "no end date" (至今 or 长期)."""
    return text.strip() in ("至今", "长期", "在任", "在职")  # zh only


def _parse_date(match: re.Match[str], *, last: bool) -> date:
    """Return the date in a regex match. Without a day, use the month's first day, or its last if `last`."""
    year = int(match[1])
    month = int(match[2])
    day = int(match[3] or 0)
    if day or not last:
        return date(year, month, day or 1)
    return date(year + month // 12, month % 12 + 1, 1) - timedelta(days=1)


_DIGITS = {character: digit for digit, character in enumerate("零一二三四五六七八九")}  # zh only
_SPELT = r"([0-9]{1,3}|[一二三四五六七八九十]{1,3})"  # zh only
_NUMBER = re.compile(rf"第?\s*{_SPELT}\s*号?席位?|^第?\s*{_SPELT}\s*号?$")  # zh only


def seat_number(text: str) -> int | None:
    """Parse a seat number from text such as 第3席, 3 or 第十二席; None if there is none."""  # zh only
    match = _NUMBER.search(text.strip())
    if match is None:
        return None
    numeral = match[1] or match[2]
    if numeral.isdigit():
        return int(numeral) or None
    tens, ten, ones = numeral.rpartition("十")  # zh only
    return (_DIGITS.get(tens, 1) * 10 if ten else 0) + _DIGITS.get(ones, 0) or None


def seat_name(text: str) -> str:
    """Return the constituency written beside a seat number, such as 老年人 in 第3席（老年人）."""  # zh only
    return _NUMBER.sub("", text.strip()).strip(" （）()：:、-")


def seat_kind(name: str) -> str:
    """Return ``building`` if the seat's name refers to a building, otherwise ``group``."""
    return "building" if re.search(r"楼|栋|幢|座|单元", name) else "group"  # zh only


def find_term(title: str) -> str:
    """Return the term of office that a title states for the whole table, or ""."""
    stated = title.partition("任期")[2].strip(" :：()（）为")  # zh only
    return stated if term(stated) else ""


_PATH = re.compile(
    r"(?:\w{2,3}省)?(?:\w{2,4}?市(?=\w{1,5}?(?:(?<!社)区|县)))?"  # zh only
    r"(?P<district>(?:(?!街道|社区)\w){1,6}?(?:(?<![社辖小片全各本地])区|县)(?!街道$|社区$))?"  # zh only
    r"(?:(?P<subdistrict>(?:(?!社区)\w){2,8}?(?:街道|(?<!乡)镇|乡(?!镇))(?!社区$|村$))(?:办事处|办)?)?"  # zh only
    r"(?P<community>\w{2,10}?社区|\w{1,8}?村)?(?P<grid>\w*网格\w{0,3}$)?"  # zh only
)
_NOT_A_NAME = re.compile("各|所[属在]|全[区部体]|及|与|实事|名单|人员|议事|20\\d\\d|^街道|届")  # zh only


def split_path(text: str) -> dict[str, str]:
    """Return the areas, by level, with which a text such as 云岭区青石街道桃源社区居委会 begins."""  # zh only
    match = _PATH.match(re.sub(r"[\s/>\-—·]", "", text[:100]))
    return {level: name for level, name in match.groupdict().items() if name} if match else {}


def find_areas(title: str) -> dict[str, str]:
    """Return the district, sub-district and community that a title, label or sheet name mentions."""
    areas: dict[str, str] = {}
    for part in re.split(r"\W|\d{4}年度?|关于|中共|附件\d*", title):  # zh only
        areas = {
            level: name
            for level, name in split_path(part).items()
            if level != "grid" and not _NOT_A_NAME.search(name)
        } | areas
    return areas


def list_grids(text: str) -> list[str]:
    """Return the grids that one cell lists, naming a bare number 第N网格; [""] for an empty cell."""  # zh only
    names = re.findall(r"(?:[(（][^()（）]*[)）]|[^、,，;；])+", text) or [""]
    return [f"第{name}网格" if name.isdecimal() and len(name) < 4 else name for name in names]  # zh only
