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
from micro_projects.tables.row_kinds import sort_rows
from micro_projects.tables.workbook import Value

_RESIDENTS = (
    "居民 村民 家人 家庭成员 业主家属 业主家人 常住 常住人口 常住居民 户籍 户籍人口 自住 "  # zh only
    "业主卡 住户卡 家属卡 owner resident family"  # zh only
)
_VISITORS = (
    "访客 临时访客 访客卡 来访人员 装修人员 装修工 装修工人 施工人员 快递员 外卖员 "  # zh only
    "送货员 visitor"  # zh only
)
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
    "^(?:门禁)?卡片?类[型别]|身份(?!证|号)|角色|"  # zh only
    r"是否.{0,4}(?:业主|访客|租[户客]|常住|居民|住户)|[您你]是\W*$|role"  # zh only
)
RELATION = re.compile("与.{1,6}关系|(?<![织会案资动])关系[0-9]?$|称谓")  # zh only
_USE = re.compile("用途")  # zh only
_REMARK = re.compile("备注|说明")  # zh only
_PREFERRED_KEYS = {"relation": RELATION, "use": _USE, "status": re.compile("状态|备注")}  # zh only
_SORTED = sort_rows(_RESIDENTS, _VISITORS)
_SORTED_BY_USE = sort_rows("住宅 成套住宅", _PARKING)  # zh only
"""Under any other heading, a parking space may be one that a resident has."""
_LONGEST = 10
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
        asks_blank = self.asks_all and self.person is None and not RELATION.search(heading)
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
    rows: Sequence[Sequence[Value]],
    *,
    needs_id_number: bool,
) -> dict[int, Sorter]:
    """Return the columns that staff chose, and those of `headings` whose heading or words sort people.

    In a roll with ID numbers, which is an official one, relations and tenancies alone raise no question.
    """
    sorters = {at: Sorter(key, True) for at, key in chosen.items() if key in KIND_COLUMNS}
    is_telling = _is_visitor if needs_id_number else _is_doubtful
    asks_all: dict[int, bool] = {}
    for at, heading in headings.items():
        cells = Counter(row[at] for row in rows if at < len(row) and row[at] != "")
        if cells and (names_kinds(heading) or (not needs_id_number and _holds_roles(heading, cells))):
            asks_all[at] = True
        elif any(
            is_telling(fold_heading(cell))
            for cell in cells
            if isinstance(cell, str) and len(cell) <= _LONGEST
        ):
            asks_all[at] = False
    for at in sorted(asks_all, key=lambda at: not asks_all[at]):
        preferred = (key for key, pattern in _PREFERRED_KEYS.items() if pattern.search(headings[at]))
        taken = {sorter.key for sorter in sorters.values()}
        if key := next((key for key in (*preferred, *KIND_COLUMNS) if key not in taken), ""):
            sorters[at] = Sorter(key, asks_all[at])
    return sorters


def _holds_roles(heading: str, cells: Counter[Value]) -> bool:
    if RELATION.search(heading):
        return True
    if len(cells) > _MOST_KINDS or _REMARK.search(heading):
        return False
    return 2 * sum(count for cell, count in cells.items() if is_role(str(cell))) >= cells.total()


def _is_visitor(word: str) -> bool:
    return word in _VISITORS.split()


def _is_doubtful(word: str) -> bool:
    return is_tenant(word) or _DOUBTFUL.fullmatch(word) is not None


def _is_counted(
    known: Kind, value: Value, cell_format: ColumnFormat, *, asks_all: bool, reads_remarks: bool
) -> bool:
    word = fold_heading(cell_types.as_text(value))
    is_plain = is_role(word) or (reads_remarks and says_absent(word)) if asks_all else not _is_doubtful(word)
    return (is_plain and word not in known.words.values()) or bool(known.read(value, cell_format))
