"""Pure rules for unit prices and price guidance from past projects."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Sequence
from typing import NamedTuple, Protocol

from micro_projects.execution.imported.rules import is_imported_code
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refusal

LUMPS = frozenset("项 批 宗 式 笔".split())
"""Lump-sum units, which give no meaningful unit price."""
SHOWN = 5
"""The maximum number of past projects behind a price range."""
ENOUGH = 2
"""The minimum projects sharing a unit to quote a unit price, unless only one was found."""
LONGEST_LESSON = 400

NOT_LISTED = Refusal(
    "no_past_project", N_("资料库中未找到该项目。"), N_("项目决算后才会收录，请在资料库中搜索。"), 404
)
LESSON_NEEDED = Refusal(
    "lesson_needed", N_("请简要填写项目经验。"), N_("请写明办理类似项目时最需注意的事项。"), 422
)
LESSON_HIDDEN = Refusal("lesson_hidden", N_("该经验已被隐藏，无法修改。"), N_("请在恢复显示后再修改。"))
NO_CYCLE = Refusal(
    "no_cycle_to_copy_into",
    N_("您所在的社区当前不在提案征集期内。"),
    N_("请在下一批次开始征集后提交。资料库可随时查阅。"),
)


class Item(Protocol):
    @property
    def item(self) -> str: ...
    @property
    def unit(self) -> str: ...
    @property
    def quantity(self) -> int: ...
    @property
    def amount(self) -> Money: ...


class Measure(NamedTuple):
    """A project's main item, unit and quantity in thousandths, such as 木质座椅, 张, 10,000."""

    what: str
    unit: str
    quantity: int


def measure(items: Iterable[Item]) -> Measure | None:
    """Return the measure of the costliest estimate line with a countable unit; None if all are lump sums."""
    countable = [item for item in items if item.unit not in LUMPS]
    if not countable:
        return None
    main = max(countable, key=lambda item: item.amount.fen)
    return Measure(main.item, main.unit, main.quantity)


def compute_unit_price(cost: Money, quantity: int | None) -> Money | None:
    """Return the unit price for a quantity in thousandths, rounding half a fen up; None without a quantity."""
    return Money((2000 * cost.fen + quantity) // (2 * quantity)) if quantity else None


class PastPrice(NamedTuple):
    code: str
    title: str
    unit: str
    quantity: int | None
    cost: Money
    path: str
    year: int

    @property
    def is_imported(self) -> bool:
        """Whether the cost comes wholly or partly from an office's ledger."""
        return is_imported_code(self.code)


class Guidance(NamedTuple):
    """Price guidance: similar past projects with their total and unit price ranges."""

    past: Sequence[PastPrice]
    low: Money
    high: Money
    unit: str
    each_low: Money | None
    each_high: Money | None
    typed: int | None
    """The quantity mentioned in the proposal, in thousandths."""

    @property
    def would(self) -> tuple[Money, Money] | None:
        """The (low, high) cost of the proposal's quantity at past unit prices, or None if either is unknown."""
        if self.typed is None or self.each_low is None or self.each_high is None:
            return None
        return _multiply_price(self.each_low, self.typed), _multiply_price(self.each_high, self.typed)


def _multiply_price(price: Money, thousandths: int) -> Money:
    """Multiply a unit price by a quantity in thousandths, rounding to the nearest fen."""
    return Money((price.fen * thousandths + 500) // 1000)


def guidance(found: Sequence[PastPrice], text: str) -> Guidance | None:
    """Compute price guidance from similar projects, most similar first; None if there are none."""
    if not found:
        return None
    past = found[:SHOWN]
    costs = [project.cost.fen for project in past]
    units = Counter(project.unit for project in past if project.quantity)
    unit, shared = units.most_common(1)[0] if units else ("", 0)
    prices = [
        price.fen
        for project in past
        if project.unit == unit and (price := compute_unit_price(project.cost, project.quantity)) is not None
    ]
    has_common_unit = shared >= min(ENOUGH, len(past))
    return Guidance(
        past,
        low=Money(min(costs)),
        high=Money(max(costs)),
        unit=unit if has_common_unit else "",
        each_low=Money(min(prices)) if has_common_unit else None,
        each_high=Money(max(prices)) if has_common_unit else None,
        typed=number_of(text, unit) if has_common_unit else None,
    )


_DIGITS = {char: digit for digit, char in enumerate("零一二三四五六七八九")} | {"两": 2}  # zh only
_POWERS = {"十": 10, "百": 100, "千": 1000}  # zh only
_NUMBER = r"(\d+(?:,\d{3})*(?:\.\d{1,3})?|(?<!\d)[零一二两三四五六七八九十百千万]+)\s*"  # zh only


def number_of(text: str, unit: str) -> int | None:
    """Return the first quantity of `unit` in the text (“装四张”, “10 张”, “180米”), in thousandths, or None."""
    match = re.search(_NUMBER + re.escape(unit), text)
    if match is None or "万" in match[1]:  # zh only
        return None
    numeral = match[1].replace(",", "")
    if numeral[0].isdigit():
        integer_part, _, decimals = numeral.partition(".")
        return int(integer_part[:9]) * 1000 + int(decimals.ljust(3, "0") or 0) or None
    return _parse_chinese_numeral(numeral) * 1000 or None


def _parse_chinese_numeral(numeral: str) -> int:
    total = digit = 0
    for char in numeral:
        if char in _POWERS:
            total += (digit or 1) * _POWERS[char]
            digit = 0
        else:
            digit = _DIGITS[char]
    return total + digit
