"""Pure recognition of a setup workbook's three tables by their headings: areas, staff and council members."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from micro_projects.founding.plan import Line, Remark
from micro_projects.founding.rules import NOT_FILLED
from micro_projects.kernel.refusal import N_, Refusal, Refused, require
from micro_projects.tables import Column, Read, Sheet, Table, Workbook, kinds, read
from micro_projects.tables.columns import normalize_heading

PLACES = Table(
    (
        Column("subdistrict", "街道", kinds.TEXT, ("镇街",), required=True, may_be_empty=True),  # zh only
        Column("community", "社区", kinds.TEXT, ("村居",), required=True, may_be_empty=True),  # zh only
        Column("grid", "网格", kinds.TEXT, ("网格名称",)),  # zh only
        Column("address", "地址", kinds.TEXT, ("办公地址", "服务地址")),  # zh only
        Column("phone", "电话", kinds.PHONE, ("服务电话", "办公电话", "联系电话")),  # zh only
        Column("code", "辖区编号", kinds.TEXT, ("编码", "代码")),  # zh only
        Column("district", "区", kinds.TEXT, ("区县",)),  # zh only
        Column("households", "户数", kinds.TEXT),  # zh only
        Column("warden", "网格员", kinds.TEXT),  # zh only
    )
)
_PERSON = (
    Column("name", "姓名", kinds.NAME, required=True),  # zh only
    Column(
        "national_id",
        "证件号码",  # zh only
        kinds.IDENTITY,
        ("身份证号", "身份证号码", "公民身份号码", "证件号"),  # zh only
    ),
    Column("phone", "手机", kinds.PHONE, ("手机号", "手机号码", "联系电话", "电话", "联系方式")),  # zh only
    Column("term", "任期", kinds.TEXT, ("任职时间", "任期起止")),  # zh only
    Column("from", "任期开始", kinds.TEXT, ("任职开始", "起始日期")),  # zh only
    Column("until", "任期结束", kinds.TEXT, ("任职结束", "结束日期")),  # zh only
)
STAFF = Table(
    (
        *_PERSON[:3],
        Column("role", "职务", kinds.TEXT, ("角色", "岗位"), required=True),  # zh only
        Column(
            "place",
            "所在单位",  # zh only
            kinds.TEXT,
            ("单位", "辖区", "所在辖区", "任职单位"),  # zh only
            required=True,
        ),
        *_PERSON[3:],
    )
)
MEMBERS = Table(
    (
        Column("community", "社区", kinds.TEXT, ("所在社区", "社区名称"), required=True),  # zh only
        *_PERSON[:3],
        Column("seat", "席位", kinds.TEXT, ("席位号", "席次"), required=True),  # zh only
        Column("grid", "网格", kinds.TEXT, ("所在网格",)),  # zh only
        Column("speaks_for", "代表", kinds.TEXT, ("代表什么", "席位名称")),  # zh only
        *_PERSON[3:],
        Column("employer", "工作单位", kinds.TEXT),  # zh only
        Column("standing", "是否常务委员", kinds.TEXT, ("常务委员",)),  # zh only
    )
)
LISTS = {
    "members": ("议事会成员", MEMBERS),
    "staff": ("工作人员", STAFF),
    "places": ("辖区", PLACES),
}  # zh only
"""Each table with its sheet name in the template, the most distinctive headings first."""

COLUMNS = Table(tuple({c.key: c for name in reversed(LISTS) for c in LISTS[name][1].columns}.values()))
"""All distinct columns of the three tables, to which a user can map a heading by hand."""

_NAME = _PERSON[0].heading

GUIDE = "填写说明"  # zh only
"""The name of the template's instructions sheet."""

NO_LIST = Refusal(
    "no_list",
    N_("没有认出这个表格里列的是什么。"),
    N_(
        "请用样表的列名。辖区：街道、社区、网格；工作人员：姓名、职务、所在单位；议事会成员：社区、姓名、席位。"
    ),
    422,
)
NOT_READ = N_("没有读“%(sheet)s”这个工作表：它的列名不是辖区、工作人员或者议事会成员的。")
OF_PEOPLE = N_(
    "有“姓名”一列，像是人员名单：只读了里面的辖区，人员、地址和电话都没有登记。"
    "工作人员要有职务、所在单位两列；议事会成员要有席位一列。"
)


class Listed(NamedTuple):
    """A parsed table and the name of its sheet."""

    sheet: str
    name: str
    """A key of `LISTS`."""
    read: Read


class Rows(NamedTuple):
    """A workbook's rows by table, with notes on skipped content and cell errors."""

    places: Sequence[Line] = ()
    staff: Sequence[Line] = ()
    members: Sequence[Line] = ()
    left_out: Sequence[Remark] = ()
    faults: Sequence[Remark] = ()
    title: str = ""
    """The district name found in a sheet's title."""
    lists: Sequence[Listed] = ()
    unread: Sequence[str] = ()
    """Unrecognised column headings."""


def rows(book: Workbook, told: Mapping[str, str] | None = None) -> Rows:
    """Read all of a workbook's area, staff and member tables.

    Raises `Refused` if there are none. `told` maps headings to column keys by hand.
    """
    found: dict[str, list[Line]] = {name: [] for name in LISTS}
    empty = False
    left_out: list[Remark] = []
    faults: list[Remark] = []
    lists: list[Listed] = []
    unread: list[str] = []
    for at, one in _apart(book):
        known = _known(one, told or {})
        if isinstance(known, list):
            left_out.append(Remark("", 0, NOT_READ, {"sheet": at}))
            unread += known
        if not isinstance(known, tuple):
            empty = empty or isinstance(known, str)
            continue
        name, lines = known
        lists.append(Listed(at, name, lines))
        unread += lines.unread
        own: dict[str, str] = {}
        if name == "places" and _NAME in map(normalize_heading, lines.unread):
            # a community's contact details are public, but these may be personal
            own = {"address": "", "phone": ""}
            left_out.append(Remark(at, 0, OF_PEOPLE))
        found[name] += [Line(at, row.line, {**row.cells, **own}) for row in lines.rows]
        left_out += [Remark(at, 0, note.why, note.facts) for note in lines.notes]
        faults += [Remark(at, fault.line, fault.why, fault.facts) for fault in lines.faults]
    require(any(found.values()) or faults, NOT_FILLED if empty else NO_LIST, headings=unread)
    return Rows(
        **found,
        left_out=left_out,
        faults=faults,
        title=_titled(book.sheets),
        lists=lists,
        unread=list(dict.fromkeys(unread)),
    )


def _apart(book: Workbook) -> Iterator[tuple[str, Workbook]]:
    """Yield (sheet name, single-sheet workbook) for each non-empty sheet except the instructions."""
    if not book.sheets:
        yield "", book
    for sheet in book.sheets:
        if sheet.name != GUIDE and any(any(row) for row in sheet.rows):
            yield sheet.name, Workbook((sheet,))


def _known(book: Workbook, told: Mapping[str, str]) -> tuple[str, Read] | str | list[str]:
    """Identify which setup table (areas, staff or council members) a single-sheet workbook holds, and return (table
    name, parsed rows).

    Returns only the name if the table has no rows, or the list of unrecognised headings if it is none of the
    tables.
    """
    strange: list[list[str]] = []
    for name, (_, table) in LISTS.items():
        said = {h: key for h, key in told.items() if key in ("", *table.by_key)}
        # the form preselects "ignore" for the name column, but the rows still list people
        if name == "places":
            said = {h: key for h, key in said.items() if key or normalize_heading(h) != _NAME}
        try:
            return name, read(book, table, said)
        except Refused as refused:
            if refused.refusal.code == "no_lines":
                return name
            if refused.refusal.code != "no_column":
                raise
            strange += [refused.facts["headings"]] if "headings" in refused.facts else []
    return (
        [heading for heading in strange[0] if all(heading in others for others in strange)] if strange else []
    )


def _titled(sheets: Sequence[Sheet]) -> str:
    """Return the district name with which a sheet title begins, or an empty string."""
    titles = (str(cell) for sheet in sheets for row in sheet.rows[:3] for cell in row)
    found = (re.match(r"\w{1,6}?(?<!社)区(?=\w{4})", title) for title in titles)  # zh only
    return next((match[0] for match in found if match), "")
