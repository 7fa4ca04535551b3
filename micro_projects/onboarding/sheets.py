"""Pure recognition of a setup workbook's areas, staff and council members, on one sheet or several."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import NamedTuple

from micro_projects.kernel.refusal import N_, Refusal, Refused, require
from micro_projects.onboarding import cell_parsers, row_parser, table_detection
from micro_projects.onboarding.columns import COLUMNS
from micro_projects.onboarding.plan import Listed, Remark, WorkbookRow
from micro_projects.onboarding.rules import NOT_FILLED
from micro_projects.tables import (
    Choices,
    Column,
    Layout,
    Note,
    ParsedTable,
    Sheet,
    Table,
    Workbook,
    cell_types,
    headings,
)
from micro_projects.tables.choices import READ
from micro_projects.tables.columns import normalize_heading
from micro_projects.tables.headings import Headings
from micro_projects.tables.reading import NO_ROWS, PASSED, read_below
from micro_projects.tables.rows import format_rows

PLACES = Table(
    (
        Column(
            "subdistrict", "街道", cell_types.TEXT, ("镇街",), required=True, may_be_empty=True
        ),  # zh only
        Column("community", "社区", cell_types.TEXT, ("村居",), required=True, may_be_empty=True),  # zh only
        Column("grid", "网格", cell_types.TEXT, ("网格名称",)),  # zh only
        Column("address", "地址", cell_types.TEXT, ("办公地址", "服务地址")),  # zh only
        Column("phone", "电话", cell_types.PHONE, ("服务电话", "办公电话", "联系电话")),  # zh only
        Column("code", "辖区编号", cell_types.TEXT, ("编码", "代码")),  # zh only
        Column("district", "区", cell_types.TEXT, ("区县",)),  # zh only
        Column("households", "户数", cell_types.TEXT),  # zh only
        Column("warden", "网格员", cell_types.TEXT),  # zh only
    )
)
_PERSON = (
    Column("name", "姓名", cell_types.NAME, required=True),  # zh only
    Column(
        "national_id",
        "证件号码",  # zh only
        cell_types.IDENTITY,
        ("身份证号", "身份证号码", "公民身份号码", "证件号"),  # zh only
    ),
    Column(
        "phone", "手机", cell_types.PHONE, ("手机号", "手机号码", "联系电话", "电话", "联系方式")
    ),  # zh only
    Column("term", "任期", cell_types.TEXT, ("任职时间", "任期起止")),  # zh only
    Column("from", "任期开始", cell_types.TEXT, ("任职开始", "起始日期")),  # zh only
    Column("until", "任期结束", cell_types.TEXT, ("任职结束", "结束日期")),  # zh only
)
STAFF = Table(
    (
        *_PERSON[:3],
        Column("role", "职务", cell_types.TEXT, ("角色", "岗位"), required=True),  # zh only
        Column(
            "place",
            "所在单位",  # zh only
            cell_types.TEXT,
            ("单位", "辖区", "所在辖区", "任职单位"),  # zh only
            required=True,
        ),
        *_PERSON[3:],
    )
)
MEMBERS = Table(
    (
        Column("community", "社区", cell_types.TEXT, ("所在社区", "社区名称"), required=True),  # zh only
        *_PERSON[:3],
        Column("seat", "席位", cell_types.TEXT, ("席位号", "席次"), required=True),  # zh only
        Column("grid", "网格", cell_types.TEXT, ("所在网格",)),  # zh only
        Column("speaks_for", "代表", cell_types.TEXT, ("代表什么", "席位名称")),  # zh only
        *_PERSON[3:],
        Column("employer", "工作单位", cell_types.TEXT),  # zh only
        Column("standing", "是否常务委员", cell_types.TEXT, ("常务委员",)),  # zh only
    )
)
LISTS = {
    "members": ("议事会成员", MEMBERS),
    "staff": ("工作人员", STAFF),
    "places": ("辖区", PLACES),
}  # zh only
"""The template's tables with their sheet names. Files are read with the more lenient `COLUMNS`."""

GUIDE = "填写说明"  # zh only
"""The name of the template's instructions sheet."""

NO_LIST = Refusal(
    "no_list",
    N_("无法识别该表格的内容。"),
    N_("请指定各工作表和各列对应的内容，或改用样表。"),
    422,
)
NOT_READ = N_("未读取工作表“%(sheet)s”：其列名与辖区、工作人员或议事会成员表均不符。")
OF_PEOPLE = N_(
    "该表含“姓名”列，可能是人员名单。目前仅读取了辖区，未登记人员、地址和电话。如需登记人员，"
    "请指定该表为工作人员名单或议事会成员名单。"
)
NO_NAMES = N_("未能识别姓名列，请手动指定。")


class Rows(NamedTuple):
    """A workbook's rows by table, with notes on skipped content and cell errors."""

    places: Sequence[WorkbookRow] = ()
    staff: Sequence[WorkbookRow] = ()
    members: Sequence[WorkbookRow] = ()
    left_out: Sequence[Remark] = ()
    faults: Sequence[Remark] = ()
    title: str = ""
    """The district name found in a sheet's title."""
    lists: Sequence[Listed] = ()
    unread: Sequence[str] = ()
    """Unrecognised column headings."""
    layouts: Sequence[Layout] = ()


def rows(book: Workbook, told: Mapping[str, str] | None = None) -> Rows:
    """Read all area, staff and member tables; `told` holds the user's choices."""
    located = max(
        (_locate_tables(sheets, told) for sheets in book.ways()),
        key=lambda headers: sum(len(header.places) for header in headers),
    )
    layouts = [replace(headings.describe(header), kind=_choose_kind(header)) for header in located]
    lines_by_kind: dict[str, list[WorkbookRow]] = {name: [] for name in LISTS}
    left_out: list[Remark] = []
    faults: list[Remark] = []
    lists: list[Listed] = []
    unread: list[str] = []
    for header, layout in zip(located, layouts, strict=True):
        sheet = layout.sheet
        kind = layout.kind
        if not kind:
            left_out.append(Remark("", 0, NOT_READ, {"sheet": sheet}))
            unread += [column.label for column in layout.columns if not column.key]
            continue
        sections = row_parser.find_sections(header)
        with headings.offer_layouts(layouts):
            table = _read_table(replace(header, layouts=(layout,)), sections)
        if table is None:
            continue
        lists.append(Listed(sheet, kind, table))
        unread += table.unread
        if kind == "places" and "姓名" in map(normalize_heading, header.written.values()):  # zh only
            table = replace(table, rows=[replace(row, cells={**row.cells, "name": ""}) for row in table.rows])
            left_out.append(Remark(sheet, 0, OF_PEOPLE))
        elif kind != "places" and header.places.keys().isdisjoint(("name", "area")):
            faults.append(Remark(sheet, 0, NO_NAMES))
            continue
        for name, line in row_parser.read_lines(header, table, kind, sections):
            lines_by_kind[name].append(line)
        left_out += [Remark(sheet, 0, note.why, note.facts) for note in table.notes]
        faults += [
            Remark(sheet, fault.line, fault.why, fault.facts, fault.key, fault.value)
            for fault in table.faults
        ]
    empty = any(layout.kind for layout in layouts)
    require(
        any(lines_by_kind.values()) or faults,
        NOT_FILLED if empty else NO_LIST,
        headings=unread,
        layouts=layouts,
    )
    return Rows(
        **lines_by_kind,
        left_out=left_out,
        faults=faults,
        title=_find_district(located),
        lists=lists,
        unread=list(dict.fromkeys(unread)),
        layouts=layouts,
    )


def _locate_tables(sheets: Sequence[Sheet], user_choices: Mapping[str, str] | None) -> list[Headings]:
    """Return the headings of each table in the workbook, except the template's instructions."""
    tables = [
        block
        for sheet in sheets
        if sheet.name != GUIDE and sheet.top_rows
        for block in table_detection.split_blocks(sheet)
    ]
    names = [table.name for table in tables]
    require(Choices.of(user_choices).sheets.keys() <= set(names), headings.NO_SHEET, sheets="、".join(names))
    choices = Choices.of(user_choices).recall(tables)
    return [table_detection.locate_columns(table, choices) for table in tables]


def _choose_kind(header: Headings) -> str:
    """Return what the user said a table lists, or else what its columns suggest."""
    chosen = header.choices.sheets.get(
        header.sheet.name, "" if READ in header.choices.sheets.values() else READ
    )
    chosen = next((key for key, (name, _) in LISTS.items() if name == chosen), chosen)
    return chosen if chosen in ("", *LISTS) else table_detection.classify(header)


def _read_table(header: Headings, sections: Mapping[int, str]) -> ParsedTable | None:
    """Parse a table's rows apart from its subheadings; None if it has none."""
    headings.require_no_doubts(header, COLUMNS)
    records = [() if number in sections else row for number, row in enumerate(header.sheet.rows)]
    try:
        table = read_below(replace(header, sheet=replace(header.sheet, rows=records)), COLUMNS)
    except Refused as refused:
        if refused.refusal is NO_ROWS:
            return None
        raise
    remarks = [number + 1 for number, text in sections.items() if not cell_parsers.find_areas(text)]
    return (
        replace(table, notes=[*table.notes, Note(PASSED, {"rows": format_rows(remarks)})])
        if remarks
        else table
    )


def _find_district(located: Sequence[Headings]) -> str:
    """Return the district named in a title, a cell above a table, a sheet's name or a cover sheet; else ""."""
    titles = [title for header in located for title in table_detection.list_titles(header)]
    covers = (header.sheet for header in located if not table_detection.classify(header))
    titles += [str(cell) for sheet in covers for row in sheet.rows[:10] for cell in row]
    names = (cell_parsers.find_areas(title).get("district", "") for title in titles)
    return next((name for name in names if name and name not in COLUMNS.names), "")
