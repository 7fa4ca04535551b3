"""Price guidance, parsing of quantities, and handling of insufficient data."""

from __future__ import annotations

import pytest

from micro_projects.kernel.money import Money
from micro_projects.supervision.library import rules
from micro_projects.supervision.library.rules import PastPrice
from support.lookups import read_items


def past(title: str, yuan: int, quantity: int | None = None, unit: str = "张") -> PastPrice:
    thousandths = quantity * 1000 if quantity else None
    return PastPrice(
        "FT-LH-2025-001", title, unit if quantity else "", thousandths, Money.yuan(yuan), "SZ/FT/FT-LH/", 2025
    )


BENCHES = [past("长椅", 1_900, 4), past("座椅", 2_600, 5), past("石凳", 2_200, 8)]


def test_guidance_gives_total_and_unit_price_ranges_of_similar_projects() -> None:
    guidance = rules.guidance(BENCHES, "三号楼前装四张长椅")
    assert guidance is not None
    assert (guidance.low, guidance.high) == (Money.yuan(1_900), Money.yuan(2_600))
    # 1,900 / 4 = 475, 2,600 / 5 = 520, 2,200 / 8 = 275; four of them 1,100 to 2,080
    assert (guidance.unit, guidance.each_low, guidance.each_high) == ("张", Money.yuan(275), Money.yuan(520))
    assert guidance.would == (Money.yuan(1_100), Money.yuan(2_080))


def test_guidance_handles_no_match_single_match_and_mixed_units() -> None:
    assert rules.guidance([], "长椅") is None
    guidance = rules.guidance(BENCHES[:1], "四张长椅")
    assert guidance is not None
    assert (guidance.each_low, guidance.would) == (Money.yuan(475), (Money.yuan(1_900), Money.yuan(1_900)))
    mixed = rules.guidance([past("长椅", 1_900, 4), past("遮阳棚", 9_000, 12, "米")], "四张长椅")
    assert mixed is not None
    assert mixed.would is None


@pytest.mark.parametrize(
    ("text", "unit", "thousandths"),
    [
        ("装 4 张长椅", "张", 4_000),
        ("十二盏路灯", "盏", 12_000),
        ("两张", "张", 2_000),
        ("一百零五米", "米", 105_000),
        ("二十级台阶、三十米扶手", "米", 30_000),
        ("约2.5米宽", "米", 2_500),
        ("铺1,200米步道", "米", 1_200_000),
        ("一千二百米", "米", 1_200_000),
        ("一万二千米", "米", None),
        ("长3千米", "米", None),
        ("长椅若干", "张", None),
        ("0张", "张", None),
    ],
)
def test_quantity_is_parsed_from_text(text: str, unit: str, thousandths: int | None) -> None:
    assert rules.number_of(text, unit) == thousandths


def test_project_quantity_comes_from_costliest_countable_item() -> None:
    items, wrong = read_items("木质座椅，张，10，3150\n遮阳棚，顶，4，800\n人工和安装，项，1，90000")
    assert not wrong
    assert rules.measure(items) == ("木质座椅", "张", 10_000)
    assert rules.measure(read_items("材料，批，1，900\n人工，项，1，100")[0]) is None
    assert rules.compute_unit_price(Money.yuan(100), 3_000) == Money(3_333)
