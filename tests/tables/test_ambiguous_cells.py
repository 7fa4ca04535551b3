"""Ambiguous cells, and rows that only resemble a signature line, are not misread."""

from __future__ import annotations

from datetime import date

import pytest

from micro_projects.community.people.roll.file_columns import ROLL
from micro_projects.deliberation.discussion.opinions.price_rows import read_prices
from micro_projects.kernel.money import Money
from micro_projects.tables import Column, Table, cell_types, read, read_workbook
from micro_projects.tables.reading import PASSED, SHARED, is_foot
from micro_projects.tables.workbook import pasted


def cell_error(kind, cell: str) -> str:
    with pytest.raises(cell_types.CellError) as wrong:
        kind.read(cell, cell_types.ColumnFormat(""))
    return wrong.value.why


@pytest.mark.parametrize(
    "name",
    ["打印机", "打印", "打印（彩色）", "签字笔", "注浆", "说明牌", "负责人工资", "统计调查", "公章刻制"],
)
def test_item_starting_like_a_signature_line_is_read_as_data(name):
    found = read_prices(pasted(f"扶手，米，12，380\n{name}，台，2，3400\n制表人：王一\n"))
    assert [row.cells["item"] for row in found.rows] == ["扶手", name]
    spoilt = read_prices(pasted(f"名称,单位,数量,单价\n扶手,米,12,380\n{name},台,两,3400\n{name},台,2,\n"))
    assert [fault.line for fault in spoilt.faults] == [3, 4]
    bare = read_prices(pasted(f"扶手，米，12，380\n{name}，台，两，3400\n"))
    assert [fault.line for fault in bare.faults] == [2]


@pytest.mark.parametrize(
    "words",
    """合计金额 本页小计 共3人 制表 制表人王一 填表单位（盖章） 审核：李禾 负责人签字： 打印日期：2026-03-02 统计员
    注：可空 注1 注意事项 说明 填表说明：可空 备注 以上属实 （以下空白） （公章） 盖章处""".split(),
)
def test_totals_signatures_and_remarks_are_recognised_as_footers(words):
    assert is_foot(words)


@pytest.mark.parametrize(
    "cell",
    [
        "2026-10-01 至 2026-10-08",
        "2026年10月1日 至8日",
        "2026/10/1 ~ 10/8",
        "2026-10-01 - 10-08",
        "2026-10-01 2026-10-02",
        "2026年10月1日 （周四）—8日",
    ],
)
def test_cell_with_several_dates_is_refused(cell):
    assert cell_error(cell_types.DAY, cell) == cell_types.SEVERAL_DAYS


@pytest.mark.parametrize(
    "behind", [" 09:00", "T09:00:00.250-05:00", " 星期日", " （周四）", " 10.15.30", " 到期"]
)
def test_date_may_be_followed_by_time_or_weekday(behind):
    assert cell_types.DAY.read(f"2026-10-01{behind}", cell_types.ColumnFormat("")) == date(2026, 10, 1)


@pytest.mark.parametrize(
    ("cell", "heading", "yuan"),
    [
        ("¥-1,200.00", "", -1200),
        ("-¥1,200.00", "", -1200),
        ("5000元", "单价（万元）", 5000),
        ("0.5万元", "单价（万元）", 5000),
        ("0.5万", "单价（元）", 5000),
        ("5", "单价（千元）", 5000),
        ("5000", "单价（元/万块）", 5000),
        ("0.5", "单价（万）", 5000),
    ],
)
def test_an_amount_keeps_its_sign_and_its_own_unit(cell, heading, yuan):
    assert cell_types.money(cell, heading) == Money.yuan(yuan)


@pytest.mark.parametrize("cell", ["13800000001 80000004", "80000004\n80000005", "13800000001 13800000002"])
def test_two_space_separated_phone_numbers_are_refused(cell):
    assert cell_error(cell_types.PHONE, cell) == cell_types.TWO_PHONES


@pytest.mark.parametrize("name", ["审核", "说明", "制表", "备注牌"])
def test_complete_price_row_is_read_whatever_its_item_name(name):
    typed = f"扶手，米，12，380\n{name}，项，1，3000\n合计，项，1，7560\n审核：李禾\n说明，含税\n"
    found = read_prices(pasted(typed))
    assert ([row.cells["item"] for row in found.rows], found.faults) == (["扶手", name], [])
    assert [note.facts["rows"] for note in found.notes] == ["3、4、5"]


def test_line_of_only_commas_is_reported_as_row_error():
    assert [fault.line for fault in read_prices(pasted("扶手，米，12，380\n，，，\n")).faults] == [2]


HOMES = Table(
    (
        Column("name", "姓名", cell_types.NAME, required=True),
        Column("household", "户号", cell_types.HOUSEHOLD),
        Column("phone", "电话", cell_types.PHONE),
    )
)


def as_xml(*rows: str) -> bytes:
    lines = "".join(f"<Row>{row}</Row>" for row in ("<Cell>姓名<Cell>户号<Cell>电话", *rows))
    space = "urn:schemas-microsoft-com:office:spreadsheet"
    return f'<?xml version="1.0"?><Workbook xmlns:ss="{space}"><Table>{lines}</Table></Workbook>'.encode()


def test_cell_spanning_two_columns_does_not_shift_next_cell():
    data = as_xml('<Cell ss:MergeAcross="1">张莲<Cell>13800000001')
    (row,) = read(read_workbook(data), HOMES).rows
    assert row.cells == {"name": "张莲", "household": "", "phone": "13800000001"}


@pytest.mark.parametrize(
    "data",
    [
        as_xml(
            '<Cell>张莲<Cell ss:MergeDown="1">1-101<Cell>80000001',
            '<Cell>李禾<Cell ss:Index="3">80000002',
            "<Cell>王一<Cell>1-102<Cell>80000003",
        ),
        """<table><tr><td>姓名<td>户号<td>电话<tr><td>张莲<td rowspan=2>1-101<td>80000001
        <tr><td>李禾<td>80000002<tr><td>王一<td>1-102<td>80000003</table>""".encode(),
    ],
    ids=["xml", "html"],
)
def test_html_cell_spanning_two_rows_applies_to_both(data):
    found = read(read_workbook(data), HOMES)
    assert [row.cells["household"] for row in found.rows] == ["1-101", "1-101", "1-102"]
    assert [row.cells["phone"] for row in found.rows] == ["80000001", "80000002", "80000003"]
    assert [note.why for note in found.notes] == [SHARED]


def test_rowspan_in_nested_table_does_not_shift_outer_table():
    title = "<table><tr><td rowspan=3>莲花社区<td>名册<tr><td>一<tr><td>二</table>"
    rows = "<tr><td>姓名<td>户号<tr><td>张莲<td>1-101<tr><td>李禾<td>1-102"
    page = f"<table><tr><td>{title}{rows}</table>"
    found = read(read_workbook(page.encode()), HOMES)
    assert [(row.cells["name"], row.cells["household"]) for row in found.rows] == [
        ("张莲", "1-101"),
        ("李禾", "1-102"),
    ]


FOOTERS = [
    "负责人张三",
    "统计截止日期：2026年3月2日",
    "签字确认",
    "说明如下：",
    "注意事项请逐条核对",
    "审核通过",
]


@pytest.mark.parametrize(
    "foot",
    [
        *FOOTERS,
        "统计截止日期：,2026-03-02",
        "负责人张三,,13800000001",
        "负责人张三,审核人李四,,制表人王五,2026年3月",
    ],
)
def test_roll_footer_is_recognised_by_its_first_word(foot):
    found = read(pasted(f"姓名,证件号码,电话,户号,网格\n张莲,,,1-101,\n{foot}\n"), ROLL)
    assert ([row.cells["name"] for row in found.rows], found.faults) == (["张莲"], [])
    assert [(note.why, note.facts) for note in found.notes] == [(PASSED, {"rows": "3"})]


def test_footer_may_start_in_row_number_column():
    found = read(pasted("序号,姓名,证件号码,户号\n1,张莲,,1-101\n负责人张三,李禾,,三月\n"), ROLL)
    assert ([row.line for row in found.rows], found.faults) == ([2], [])


@pytest.mark.parametrize("rows", ["扶手，米，12，380", "名称,单位,数量,单价\n扶手,米,12,380"])
def test_price_list_footers_are_skipped(rows):
    found = read_prices(pasted("\n".join([rows, *FOOTERS])))
    assert ([row.cells["item"] for row in found.rows], found.faults) == (["扶手"], [])


@pytest.mark.parametrize("cell", ["10²", "10⁵", "1200①", "①200", "1½", "1.²", "¹²"])
def test_superscript_or_footnote_mark_is_not_read_as_digit(cell):
    assert cell_error(cell_types.AMOUNT, cell) == cell_types.NOT_AMOUNT


def test_circled_number_is_not_merged_into_door_number_or_date():
    doors = [cell_types.HOUSEHOLD.read(cell, cell_types.ColumnFormat("")) for cell in ("１２①", "①栋１０１")]
    assert doors == ["12①", "1栋101"]
    assert cell_error(cell_types.DAY, "2026-03-1②") == cell_types.NOT_DAY


@pytest.mark.parametrize("cell", ["1200\n300", "200\n300", "1200 300", "12 5", "１２　５０"])
def test_cell_with_two_numbers_is_refused(cell):
    assert cell_error(cell_types.AMOUNT, cell) == cell_types.NOT_AMOUNT


@pytest.mark.parametrize("cell", ["1 200 300", "¥ 1 200 300.00\n", "1\u00a0200\u00a0300 元"])
def test_amount_may_have_thousands_separators(cell):
    assert cell_types.money(cell) == Money.yuan(1_200_300)
