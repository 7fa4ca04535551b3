"""A unit said above the headings holds for the amounts, and a total or a signature is no row though it reads as one."""

from __future__ import annotations

import pytest

from micro_projects.community.people.roll.table import ROLL
from micro_projects.deliberation.discussion.opinions.price_rows import read_prices
from micro_projects.founding.sheets import PLACES
from micro_projects.kernel.money import Money
from micro_projects.tables import read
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
    ],
)
def test_an_amount_is_in_the_nearest_unit_said_above_it(above: str, yuan: int) -> None:
    found = read_prices(pasted(f"{above}\n凉亭,座,3,2,6\n"))
    assert ([row.cells["unit_price"] for row in found.rows], found.faults) == ([Money.yuan(yuan)], [])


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
def test_a_foot_is_no_place(foot: str) -> None:
    found = read(pasted(f"街道,社区,户数\n福田街道,莲花社区,900\n{foot}\n"), PLACES)
    assert [row.line for row in found.rows] == [2]
    assert [(note.why, note.facts) for note in found.notes] == [(PASSED, {"rows": "3"})]


def test_a_total_is_no_resident() -> None:
    found = read(pasted("姓名,证件号码,户号\n计小禾,,1-101\n合计,,1户\n"), ROLL)
    assert [row.cells["name"] for row in found.rows] == ["计小禾"]


def test_a_total_is_not_added_to_the_price() -> None:
    found = read_prices(
        pasted("名称,单位,数量,单价\n累计流量表,只,2,380\n说明：铜牌,块,1,40\n合计,项,1,800\n")
    )
    assert [row.cells["item"] for row in found.rows] == ["累计流量表", "说明：铜牌"]
