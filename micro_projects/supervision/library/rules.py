"""What past projects say about a price, what one of a thing cost, and when there is too little to say. Pure."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Sequence
from typing import NamedTuple, Protocol

from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refusal

LUMPS = frozenset("项 批 宗 式 笔".split())
"""Units that count nothing: “one lot of material”."""
SHOWN = 5
"""So many past projects stand behind a range."""
ENOUGH = 2
"""So many must count in the same unit to say what one of them costs, where more than one was found."""
LONGEST_LESSON = 400

NOT_LISTED = Refusal(
    "no_past_project", N_("资料库里没有这个项目。"), N_("项目决算以后才会列入；可以在资料库里查找。"), 404
)
LESSON_NEEDED = Refusal(
    "lesson_needed", N_("请写一两句经验。"), N_("别的社区再办这样的事，最该知道什么？"), 422
)
NO_CYCLE = Refusal(
    "no_cycle_to_copy_into",
    N_("您的社区现在不接受提案。"),
    N_("下一年度开始征集后再来；资料库一直都在。"),
)


class Item(Protocol):
    """A line of a professional price."""

    @property
    def item(self) -> str: ...
    @property
    def unit(self) -> str: ...
    @property
    def quantity(self) -> int: ...
    @property
    def amount(self) -> Money: ...


class Measure(NamedTuple):
    """What a project is measured by: 10 木质座椅, counted in 张; the quantity in thousandths."""

    what: str
    unit: str
    quantity: int


def measure(items: Iterable[Item]) -> Measure | None:
    """The dearest line that counts something; None when every line is a lump."""
    counted = [one for one in items if one.unit not in LUMPS]
    if not counted:
        return None
    main = max(counted, key=lambda one: one.amount.fen)
    return Measure(main.item, main.unit, main.quantity)


def each(cost: Money, quantity: int | None) -> Money | None:
    """What one of them cost, half a fen rounded up."""
    return Money((2000 * cost.fen + quantity) // (2 * quantity)) if quantity else None


class Past(NamedTuple):
    """A past project as the guidance needs it."""

    code: str
    title: str
    unit: str
    quantity: int | None
    cost: Money
    path: str
    year: int


class Guidance(NamedTuple):
    """What similar past projects cost: a range, what one of them cost, and what that makes of the typed number."""

    past: Sequence[Past]
    low: Money
    high: Money
    unit: str
    each_low: Money | None
    each_high: Money | None
    typed: int | None
    """How many the proposal speaks of, in thousandths."""

    @property
    def would(self) -> tuple[Money, Money] | None:
        """What the typed number would cost at those prices."""
        if self.typed is None or self.each_low is None or self.each_high is None:
            return None
        return _times(self.each_low, self.typed), _times(self.each_high, self.typed)


def _times(price: Money, thousandths: int) -> Money:
    return Money((price.fen * thousandths + 500) // 1000)


def guidance(found: Sequence[Past], text: str) -> Guidance | None:
    """What `found`, the most alike first, say about a proposal's `text`; None when nothing was found."""
    if not found:
        return None
    past = found[:SHOWN]
    costs = [one.cost.fen for one in past]
    units = Counter(one.unit for one in past if one.quantity)
    unit, shared = units.most_common(1)[0] if units else ("", 0)
    prices = [p.fen for one in past if one.unit == unit and (p := each(one.cost, one.quantity)) is not None]
    counts = shared >= min(ENOUGH, len(past))
    return Guidance(
        past,
        Money(min(costs)),
        Money(max(costs)),
        unit if counts else "",
        Money(min(prices)) if counts else None,
        Money(max(prices)) if counts else None,
        number_of(text, unit) if counts else None,
    )


_DIGITS = {char: n for n, char in enumerate("零一二三四五六七八九")} | {"两": 2}  # zh only
_POWERS = {"十": 10, "百": 100, "千": 1000}  # zh only
_NUMBER = r"(\d+(?:,\d{3})*(?:\.\d{1,3})?|(?<!\d)[零一二两三四五六七八九十百千万]+)\s*"  # zh only


def number_of(text: str, unit: str) -> int | None:
    """How many of a unit a text speaks of first, in thousandths: “装四张”, “10 张”, “180米”."""
    met = re.search(_NUMBER + re.escape(unit), text)
    if met is None or "万" in met[1]:  # zh only
        return None
    typed = met[1].replace(",", "")
    if typed[0].isdigit():
        whole, _, part = typed.partition(".")
        return int(whole[:9]) * 1000 + int(part.ljust(3, "0") or 0) or None
    return _chinese(typed) * 1000 or None


def _chinese(written: str) -> int:
    """Up to 9,999, as people write it: 四, 十二, 二十, 一百零五."""
    total = digit = 0
    for char in written:
        if char in _POWERS:
            total += (digit or 1) * _POWERS[char]
            digit = 0
        else:
            digit = _DIGITS[char]
    return total + digit
