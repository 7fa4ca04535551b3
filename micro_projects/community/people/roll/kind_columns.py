"""Pure rules for the columns that sort a list's people into kinds, of which not all are residents."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial

from micro_projects.community.people.roll.name_rules import is_role, is_tenant, says_absent
from micro_projects.tables import Column, Kind, cell_types
from micro_projects.tables.columns import ColumnFormat, fold_heading
from micro_projects.tables.row_kinds import SORTS, SORTS_NOTHING, sort_rows
from micro_projects.tables.workbook import Value

_RESIDENTS = (
    "居民 村民 家人 家庭成员 业主家属 业主家人 常住 常住人口 常住居民 户籍 户籍人口 自住 "  # zh only
    "业主卡 住户卡 家属卡 owner resident family"  # zh only
)
_VISITORS = (
    "访客 临时访客 访客卡 来访人员 装修人员 装修工 装修工人 施工人员 快递员 外卖员 "  # zh only
    "送货员 visitor"  # zh only
)
_HOMES = "住宅 成套住宅"  # zh only
_PARKING = "车位 车库 储藏室"  # zh only
_DOUBTFUL = re.compile(
    "(?:临时|外来|物业|住家|已)?"  # zh only
    "(?:访客|来访|客人|朋友|同事|保姆|家政|护工|月嫂|钟点工|司机|保安|保洁|快递|外卖|送货|"  # zh only
    "中介|员工|工作人员|物业|临时|(?:装修|施工|维修)(?=[人工师卡])|商户|商铺|商业(?:服务|用房)?|"  # zh only
    "办公|车位|车库|储藏室|停用|禁用|冻结|过期|失效|删除|黑名单|visitor|guest|staff|tenant)"  # zh only
    "(?:人员|工人|师傅|[员工卡组])?"  # zh only
)
"""Words that question a person's place on the roll under whatever heading they stand."""
_KINDS = re.compile(
    "(?:人员|人口|用户|住户|居民|成员|客户|持卡人?)(?:类[型别]|分[类组]|性质|属性)|"  # zh only
    "^(?:门禁)?卡片?(?:类[型别]|[别种])|与(?:房屋|房产|业主)的?关系|身份(?!证|号)|角色|"  # zh only
    r"是否.{0,4}(?:业主|访客|租[户客]|常住|居民|住户)|[您你]是\W*$|role"  # zh only
)
RELATION = re.compile("与.{1,6}关系|(?<![织会案资动])关系[0-9]?$|称谓")  # zh only
_USE = re.compile("用途")  # zh only
_REMARK = re.compile("备注|说明")  # zh only
_PREFERRED_KEYS = {"relation": RELATION, "use": _USE, "status": re.compile("状态|备注")}  # zh only
_SORTED = sort_rows(_RESIDENTS, _VISITORS)
_SORTED_BY_USE = sort_rows(_HOMES, _PARKING)
"""Under any other heading, a parking space may be one that a resident has."""
_ORDINARY = re.compile(
    "性别|民族|国籍|籍贯|政治|党|团员|学历|文化|教育|婚|宗教|血型|健康|兵役|职[业务称]|单位|"  # zh only
    "年龄|出生|日期|时间|证件|电话|手机|姓名|[户房]主|(?:业主|产权人|人口|数)$|称谓|"  # zh only
    "(?:家庭|亲属|成员|^)关系|户[籍口别型]|地址|住址|[楼栋幢层]|单元|朝向|面积|小区|社区|"  # zh only
    "街道|[省市区县镇乡村]$|[村居]民?小?组|^小?组别?$|网格|管家|[组片]长|民警|经办|负责|"  # zh only
    "登记人|录入|[填制]表|费|共有|sex|gender"  # zh only
)
"""Headings of facts that recur but do not decide who is a resident. One that is missing here costs one question."""
_SHORT_WORD = re.compile(r"\D{1,8}|[0-4]|\d[类级]")  # zh only
"""A bare number is a code only if it is small; larger ones count something."""
_FOOTER_ROWS = 2
_MOST_KINDS = 20

KIND_COLUMNS = {
    key: Column(key, heading, _SORTED)
    for key, heading in (
        ("person_kind", "人员类型"),  # zh only
        ("relation", "与户主关系"),  # zh only
        ("status", "状态"),  # zh only
        ("use", "房屋用途"),  # zh only
    )
}
"""They are read alike. There are several because a list may sort its rows in several ways."""


@dataclass(frozen=True, slots=True)
class Sorter:
    """A column of kinds in a sheet."""

    key: str
    asks_all: bool
    """Whether every unknown word is a question, or as in a column of remarks only a doubtful one."""
    person: int | None = None
    """The column of further names that it is about, if not about its whole row."""

    def declare(self, heading: str, *, reads_remarks: bool) -> Column:
        """With `reads_remarks`, a word about death or leaving is settled later, with the row's other remarks."""
        asks_blank = (
            self.asks_all
            and self.person is None
            and not (RELATION.search(heading) or _REMARK.search(heading))
        )
        known = _SORTED_BY_USE if _USE.search(heading) else _SORTED
        kind = replace(
            known,
            read=partial(_is_counted, known, asks_all=self.asks_all, reads_remarks=reads_remarks),
            blank=None if asks_blank else True,
            sorts=self.person is None,
        )
        return replace(KIND_COLUMNS[self.key], kind=kind)


def names_kinds(heading: str) -> bool:
    return _KINDS.search(heading) is not None


def find_sorters(
    headings: Mapping[int, str],
    chosen: Mapping[int, str],
    answers: Mapping[str, str],
    rows: Sequence[Sequence[Value]],
    *,
    needs_id_number: bool,
) -> tuple[dict[int, Sorter], dict[int, list[str]]]:
    """Return the columns that sort people, and the words of those about which staff must say so in `answers`.

    In a roll with ID numbers, which is an official one, a relation or a stray tenancy raises no question.
    """
    sorters = {at: Sorter(key, True) for at, key in chosen.items() if key in KIND_COLUMNS}
    certain: list[int] = []
    marked: list[int] = []
    shaped: dict[int, list[str]] = {}
    for at, heading in headings.items():
        words: Counter[str] = Counter()
        for cell, count in Counter(row[at] for row in rows if at < len(row) and row[at] != "").items():
            words[fold_heading(cell_types.as_text(cell))] += count
        is_ordinary = _ORDINARY.search(heading) is not None
        is_named = names_kinds(heading) or (RELATION.search(heading) and not needs_id_number)
        is_official = is_ordinary and needs_id_number
        if words and (is_named or (not is_official and _holds_kinds(heading, words))):
            certain.append(at)
        else:
            if not is_ordinary and _is_shaped_like_kinds(words, len(rows)):
                shaped[at] = [*words]
            if any(_is_telling(word, needs_id_number, is_ordinary) for word in words):
                marked.append(at)
    confirmed = [at for at in shaped if answers.get(headings[at]) == SORTS]
    for at in dict.fromkeys((*certain, *confirmed, *marked)):
        preferred = (key for key, pattern in _PREFERRED_KEYS.items() if pattern.search(headings[at]))
        taken = {sorter.key for sorter in sorters.values()}
        if key := next((key for key in (*preferred, *KIND_COLUMNS) if key not in taken), ""):
            sorters[at] = Sorter(key, at in certain or at in confirmed)
    return sorters, {
        at: words
        for at, words in shaped.items()
        if answers.get(headings[at]) != SORTS_NOTHING and not (at in confirmed and at in sorters)
    }


def _holds_kinds(heading: str, words: Counter[str]) -> bool:
    """Return whether so many cells name a kind of people that the others probably do too."""
    if not 0 < len(words) <= _MOST_KINDS:
        return False
    residents = sum(count for word, count in words.items() if _is_resident(word))
    others = sum(count for word, count in words.items() if _is_doubtful(word))
    if _REMARK.search(heading):  # it may say anything, so must show both sides
        return bool(residents and others) and 2 * (residents + others) > words.total()
    is_varied = sum(map(_is_doubtful, words)) > 1
    return bool(residents or is_varied) and 2 * (residents + others) >= words.total()


def _is_shaped_like_kinds(words: Counter[str], row_count: int) -> bool:
    """Return whether a few short words recur and divide the rows, and some of them are unknown."""
    # Beside a single word, the empty cells are the other kind; a few may be only totals and signatures.
    divides = len(words) > 1 or row_count - words.total() > _FOOTER_ROWS
    short = {word: count for word, count in words.items() if _SHORT_WORD.fullmatch(word)}
    return (
        divides
        and len(short) <= _MOST_KINDS
        and sum(short.values()) >= max(2 * len(short), 0.8 * words.total())
        and not all(
            _is_resident(word) or _is_doubtful(word) or says_absent(word)
            for word in short.keys() - _HOMES.split()
        )
    )


def _is_telling(word: str, needs_id_number: bool, is_ordinary: bool) -> bool:
    """Return whether one such cell makes its column worth reading."""
    if not needs_id_number:
        return _is_doubtful(word)
    return word in _VISITORS.split() or (not is_ordinary and _is_doubtful(word) and not is_tenant(word))


def _is_resident(word: str) -> bool:
    return is_role(word) or word in _RESIDENTS.split()


def _is_doubtful(word: str) -> bool:
    return is_tenant(word.removesuffix("卡")) or _DOUBTFUL.fullmatch(word) is not None  # zh only


def _is_counted(
    known: Kind, value: Value, cell_format: ColumnFormat, *, asks_all: bool, reads_remarks: bool
) -> bool:
    word = fold_heading(cell_types.as_text(value))
    is_plain = is_role(word) or (reads_remarks and says_absent(word)) if asks_all else not _is_doubtful(word)
    return (is_plain and word not in known.words.values()) or bool(known.read(value, cell_format))
