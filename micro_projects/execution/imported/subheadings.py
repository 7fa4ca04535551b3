"""What a ledger's subheadings, such as 2024年度 or 一、莲花社区, say about the projects below them. Pure."""

from __future__ import annotations

import re
from typing import NamedTuple

from micro_projects.execution.imported.table import is_kind, is_stage
from micro_projects.tables import cell_types

TITLE_YEAR = re.compile(r"(?<!\d)(20\d\d)(?!\d|\s*[年./-]\s*\d{1,2}(?!\d))")  # zh only
_NUMERAL = "[一二三四五六七八九十]{1,3}"  # zh only
_ORDINAL = re.compile(
    rf"({_NUMERAL}(?:[、.,]|$))|(\({_NUMERAL}\)、?)|(\d\d?[、.](?!\d\D))|(\(\d\d?\))"
    rf"|(附?表(?:\d|{_NUMERAL})[:、]?|第{_NUMERAL}部分[:、]?)"  # zh only
)
SECTION_NUMBERING = (1, 2, 5)
"""The groups of `_ORDINAL` that number sections; Arabic numerals may number projects too."""
_ASIDE = re.compile(
    r"\((?:共|[小合]计|\d+[个项]|(?:金额)?单位|[万千]?元|续)[^()]*\)|共?\d+[个项]|[小合]计"  # zh only
    r"|20\d\d年?(?:填报|制表)|^\w{0,4}(?:单位|社区|名称|年度|年份|批次|类别)(?:\(\w+\))?:|以下[为是]"  # zh only
)
_YEAR = re.compile(rf"{TITLE_YEAR.pattern}(?:年度?)?")  # zh only
_BATCH = re.compile(rf"第(?:{_NUMERAL}|\d\d?)批次?")  # zh only
_DATE = r"(20\d\d)[年./-]\d\d?(?:月份?|[月./-]\d\d?日?)?"  # zh only
_APPROVAL_DATE = re.compile(
    rf"{_DATE}(?:立项|批复|批准|审批)的?|(?<=[批次目])\({_DATE}\)|{_DATE}(?=\(?{_BATCH.pattern})"  # zh only
)
"""Other dates may only say when the sheet was filled in."""
_COMMUNITY = re.compile(
    r"(?:\w+(?:街道办事处|街道|镇)(?=\w{3}))?"  # zh only
    r"(\w{1,12}?(?:社区|村(?!\w{0,2}社区)|居委会|工作站))(?:居委会|工作站|委会)?"  # zh only
)
_NOT_A_PLACE = re.compile("(?:[各全本个进入型乡农]|城中|街道)(?:社区|村)$")  # zh only
_FILLER = re.compile(r"民生|微?实事|项目|台账|清单|(?:一览|明细|汇总|情况)表?|\W")  # zh only
_DIGITS = str.maketrans("〇○零一二三四五六七八九", "000123456789")  # zh only


class Subheading(NamedTuple):
    text: str
    """Its words, without numbering and counts."""
    numbering: int
    """Which style of numbering it has; 0 for none."""
    values: dict[str, str]
    """What it says, by column key."""
    is_plain: bool
    """Whether it says nothing else, and so is unlikely to be a project's title."""


def parse_subheading(written: str) -> Subheading:
    """Return the year, batch, community, kind and stage that a line of text names."""
    text = cell_types.compact(written[:200])
    text = re.sub("二[〇○零].{2}(?=年)", lambda year: year[0].translate(_DIGITS), text)  # zh only
    text = _APPROVAL_DATE.sub(lambda day: f"{day[1] or day[2] or day[3]}年", text)  # zh only
    text = re.sub(r"(?<![\d./-])([12]\d)(?=年度|年$)", r"20\1", text)  # zh only
    ordinal = _ORDINAL.match(text)
    text = _ASIDE.sub("", text[ordinal.end() if ordinal else 0 :]).strip(":,、")
    values = {}
    if years := set(_YEAR.findall(text)):
        values["year"] = years.pop() if len(years) == 1 else "/".join(sorted(year[2:] for year in years))
    if batch := _BATCH.search(text):
        values["batch"] = batch[0]
    rest = _BATCH.sub(" ", _YEAR.sub(" ", text))
    if (community := _COMMUNITY.search(rest)) and not _NOT_A_PLACE.search(community[1]):
        values["community"] = community[1]
        rest = rest.replace(community[0], "")
    rest = _FILLER.sub("", rest)
    if is_kind(rest) and (len(rest) == 2 or rest.endswith("类")):  # zh only
        values["kind"] = rest
        rest = ""
    elif is_stage(rest) and rest not in ("实施", "立项", "开展"):  # zh only
        values["stage"] = rest
        rest = ""
    return Subheading(text, (ordinal.lastindex or 0) if ordinal else 0, values, bool(values) and not rest)


def nest_subheading(outer: list[Subheading], new: Subheading) -> list[Subheading]:
    """Return the subheadings in force after `new`, which ends the one at its own level and those below that."""
    for depth, old in enumerate(outer):
        if old.numbering != new.numbering:
            continue
        may_be_sibling = depth == len(outer) - 1 and not (
            old.values and re.search("类|项目", new.text)
        )  # zh only
        if new.numbering or (old.values.keys() <= new.values.keys() if new.values else may_be_sibling):
            if not new.values:
                # After 一、莲花社区, 二、香梅 is a community too; if it is not, the user is asked.
                new = new._replace(
                    values={key: new.text for key in ("community", "year") if key in old.values}
                )
            return [*outer[:depth], new]
    return [*outer, new]
