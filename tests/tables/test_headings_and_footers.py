"""Units above the headings apply to amounts, and totals and signature lines are not data."""

from __future__ import annotations

import pytest

from micro_projects.community.people.roll.file_columns import ROLL
from micro_projects.deliberation.discussion.opinions.price_rows import read_prices
from micro_projects.kernel.money import Money
from micro_projects.onboarding.sheets import PLACES
from micro_projects.tables import Sheet, Workbook, cell_types, read
from micro_projects.tables.headings import is_in_yuan
from micro_projects.tables.reading import PASSED
from micro_projects.tables.workbook import pasted

HEADINGS = "名称,单位,数量,单价,合价"


@pytest.mark.parametrize(
    ("above", "yuan"),
    [
        (f"报价表\n编制单位：莲花社区,,,,单位：万元\n{HEADINGS}", 20_000),
        (f"2026年预算表（金额单位：人民币万元）\n\n{HEADINGS}", 20_000),
        (f",,,单位：,千元\n{HEADINGS}", 2000),
        ("名称,单位,数量,金额（万元）,\n,,,单价,合价", 20_000),
        (f",,,金额/万元,\n{HEADINGS}", 20_000),
        ("单位：万元\n名称,单位,数量,单价（元）,合价（元）", 2),
        ("单位：万元\n名称,单位,数量,金额（元）,\n,,,单价,合价", 2),
        (f"单位：万元\n{HEADINGS}\n,,,元,元", 2),
        (f"单位：元\n{HEADINGS}", 2),
        (f"总投资5万元的扶手\n{HEADINGS}", 2),
        (f"项目：扶手,,,总投资（万元）,5\n{HEADINGS}", 2),
        (f"项目：扶手,,,总投资（单位：万元）,5\n{HEADINGS}", 2),
        ("名称,单位,数量,单价（5万元以下）,合价（不超过两万元）", 2),
        ("名称,单位,数量,单价（元，限5千元）,合价", 2),
        ("名称,单位,数量,单价（最高限价5万元）,合价（元，控制价20万元）", 2),
        ("名称,单位,数量,单价（不超5万元）,合价（元，预算20万元）", 2),
        ("名称,单位,数量,单价（<=5万元）,合价（20万元（含）以下）", 2),
        ("名称,单位,数量,单价（1万至5万元）,合价（1-20万元）", 2),
        ("名称,单位,数量,单价（万元，5万元以下）,合价（万元）", 20_000),
        ("名称,单位,数量,单价（2026 万元）,合价（2026 万元）", 20_000),
        ("名称,单位,数量,单价（每m2 万元）,合价（万元）", 20_000),
        ("名称,单位,数量,单价（元，每项5万元）,合价（元，共2000万元）", 2),
        ("单位：万元\n名称,单位,数量,单价（5万元以下）,合价", 20_000),
        ("单位：千元\n名称,单位,数量,单价（5万元以下）,合价", 2000),
        (f"{HEADINGS},得分,工时（分）,角色", 2),
        (f"填报单位：分公司\n{HEADINGS}", 2),
        ("名称,单位,数量,单价（元/分）,合价（元，精确到分）", 2),
        (f"填报单位：万元村委会\n{HEADINGS}", 2),
        (f"单位：万元,,,,2026.3\n{HEADINGS}", 20_000),
        (f"单位：平方米、万元\n{HEADINGS}", 20_000),
        (f"单位（万元）\n{HEADINGS}", 20_000),
        (f"金额单位为万元人民币\n{HEADINGS}", 20_000),
        (f",,,金额（万元）,\n{HEADINGS}\n,,个,,", 20_000),
        (f"{HEADINGS}\n,,,千元,千元", 2000),
        ("名称,单位,数量,单价/千元,合价/千元", 2000),
    ],
)
def test_amount_uses_nearest_unit_stated_above_it(above: str, yuan: int) -> None:
    found = read_prices(pasted(f"{above}\n凉亭,座,3,2,6\n"))
    assert ([row.cells["unit_price"] for row in found.rows], found.faults) == ([Money.yuan(yuan)], [])


OTHER_UNITS = "百元 十万元 百万元 千万元 亿元 萬元 角 分 港元 港币 美元 万美元 欧元 USD 人民币百万元".split()
UNIT_SAID = [
    "名称,单位,数量,单价（{0}）,合价（{0}）",
    "名称,单位,数量,单价/{0},合价/{0}",
    "单位：元\n名称,单位,数量,单价（单位：{0}）,合价（{0}）",
    "单位：{0}\n" + HEADINGS,
    ",,,金额（{0}）,\n" + HEADINGS,
    HEADINGS + "\n,,,{0},{0}",
]


@pytest.mark.parametrize("above", UNIT_SAID)
def test_an_amount_in_any_other_unit_or_currency_is_refused(above: str) -> None:
    for unit in OTHER_UNITS:
        found = read_prices(pasted(f"{above.format(unit)}\n凉亭,座,3,2,6\n"))
        assert (found.rows, {fault.why for fault in found.faults}) == ([], {cell_types.OTHER_UNIT}), unit


@pytest.mark.parametrize("above", UNIT_SAID)
def test_only_yuan_unit_labels_mark_bank_column_as_yuan(above: str) -> None:
    for unit in ("元", *OTHER_UNITS):
        sheet = Sheet("", tuple(tuple(line.split(",")) for line in above.format(unit).splitlines()))
        row = next(at for at, cells in enumerate(sheet.rows) if cells[0] == "名称")
        assert is_in_yuan(sheet, row, 3) == (unit == "元"), unit


@pytest.mark.parametrize(
    "foot",
    [
        "合计,,900",
        "合 计：,1个,900",
        "福田街道,小计,900",
        "制表人：王一,,",
        "注：户数截至三月,,",
        "填表人：,王一,",
        "制表人：王一,审核人：李禾,2026年3月",
    ],
)
def test_footer_row_is_not_read_as_an_area(foot: str) -> None:
    found = read(pasted(f"街道,社区,户数\n福田街道,莲花社区,900\n{foot}\n"), PLACES)
    assert [row.line for row in found.rows] == [2]
    assert [(note.why, note.facts) for note in found.notes] == [(PASSED, {"rows": "3"})]


def test_communities_below_subtotal_inherit_its_subdistrict() -> None:
    lines = "福田街道,小计,900\n,莲花社区,900\n南园街道,小计,70\n,柳荫社区,30\n,青禾社区,40\n"
    found = read(pasted(f"街道,社区,户数\n{lines}"), PLACES)
    assert [row.cells["subdistrict"] for row in found.rows] == ["福田街道", "南园街道", ""]


def test_total_row_is_not_read_as_a_resident() -> None:
    found = read(pasted("姓名,证件号码,户号\n计小禾,,1-101\n合计,,1户\n"), ROLL)
    assert [row.cells["name"] for row in found.rows] == ["计小禾"]


def test_a_total_is_not_added_to_the_price() -> None:
    found = read_prices(
        pasted("名称,单位,数量,单价\n累计流量表,只,2,380\n说明：铜牌,块,1,40\n合计,项,1,800\n")
    )
    assert [row.cells["item"] for row in found.rows] == ["累计流量表", "说明：铜牌"]


def test_row_that_only_resembles_a_footer_is_read() -> None:
    prices = read_prices(pasted("名称,单位,数量,单价,备注\n说明：铜牌,块,1,40,注意防锈\n"))
    assert [row.cells["item"] for row in prices.rows] == ["说明：铜牌"]
    roll = read(pasted("网格,姓名,证件号码,户号\n共01,张莲,,1-101\n"), ROLL)
    assert [row.cells["name"] for row in roll.rows] == ["张莲"]


OWN, OTHER = "张莲,999999195603050121,13800000001", "李禾,A1234567,13800000002"


@pytest.mark.parametrize("whose", ["紧急联系人", "户主", "配偶信息", "监护人"])
@pytest.mark.parametrize(
    "lines",
    [
        f"姓名,身份证号,手机,住址,,{{}},,\n,,,楼栋,户号,姓名,证件号码,电话\n{OWN},,1-101,{OTHER}",
        f"姓名,身份证号,手机,户号,{{}},,\n,,,,姓名,证件号码,电话\n{OWN},1-101,{OTHER}",
        f"{{}},,,,本人,,\n姓名,证件号码,电话,户号,姓名,身份证号,手机\n{OTHER},1-101,{OWN}",
    ],
)
def test_columns_of_another_person_are_not_read_as_the_residents(lines: str, whose: str) -> None:
    found = read(pasted(lines.format(whose)), ROLL)
    assert [",".join(row.cells.values()) for row in found.rows] == [f"{OWN},1-101"]
    assert (found.faults, found.unread) == ([], [f"{whose}姓名", f"{whose}证件号码", f"{whose}电话"])


def test_contact_phone_column_is_read_only_when_mapped() -> None:
    book = pasted("姓名,证件号码,户号,联系人,\n,,,关系,电话\n张莲,,1-101,女儿,13800000002\n")
    assert "phone" not in read(book, ROLL).rows[0].cells
    assert read(book, ROLL, {"联系人电话": "phone"}).rows[0].cells["phone"] == "13800000002"


@pytest.mark.parametrize(
    "above",
    [
        "户主,,,户号\n姓名,身份证号,手机,",
        "填报单位：莲花社区,联系人,,\n姓名,身份证号,手机,户号",
        "填报单位,莲花社区,联系人,李禾\n姓名,身份证号,手机,户号",
        "莲花社区,联系人,李禾,\n姓名,身份证号,手机,户号",
    ],
)
def test_household_head_and_sender_labels_do_not_hide_resident_columns(above: str) -> None:
    found = read(pasted(f"{above}\n{OWN},1-101\n"), ROLL)
    assert [",".join(row.cells.values()) for row in found.rows] == [f"{OWN},1-101"]


def test_another_persons_columns_end_with_the_merged_cell_over_them() -> None:
    rows = [["", "配偶", "", "", "", ""], "姓名 姓名 电话 身份证号 手机 户号".split()]
    rows.append(["张莲", "李禾", "13800000002", "", "13800000001", "1-101"])
    found = read(Workbook((Sheet("", rows, [((0, 1), (0, 2))], typed=True),)), ROLL)
    assert [row.cells["phone"] for row in found.rows] == ["13800000001"]


def test_contact_phone_under_two_line_heading_is_not_the_residents() -> None:
    book = pasted("姓名,证件号码,联系人,住址,\n,,电话,楼栋,户号\n张莲,,13800000002,1,1-101\n")
    assert "phone" not in read(book, ROLL).rows[0].cells


@pytest.mark.parametrize("beside", ["户主", "与户主关系", "联系人"])
def test_phone_column_next_to_another_persons_single_column_is_read(beside: str) -> None:
    found = read(pasted(f"姓名,证件号码,户号,{beside},电话\n张莲,,1-101,户主,13800000001\n"), ROLL)
    assert ([row.cells["phone"] for row in found.rows], found.unread) == (["13800000001"], [beside])


@pytest.mark.parametrize(
    ("beside", "below"), [("联系人", "关系"), ("配偶", "年龄"), ("家庭住址", "楼栋"), ("其他信息", "备注")]
)
def test_contact_phone_next_to_another_column_group_is_not_the_residents(beside: str, below: str) -> None:
    book = pasted(f"本人,,,联系人,{beside}\n姓名,证件号码,户号,电话,{below}\n张莲,,1-101,13800000002,\n")
    assert "phone" not in read(book, ROLL).rows[0].cells
