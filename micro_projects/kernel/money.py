"""Exact money arithmetic in integer fen (分, 0.01 yuan). Floats are rejected."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass
from fractions import Fraction
from math import floor
from typing import overload

from micro_projects.kernel.refusal import N_, Refusal, Refused

NOT_MONEY = Refusal(
    "not_money",
    N_("“%(typed)s”不是有效金额。"),
    N_("请填写金额（元），最多保留两位小数，例如 12000、12,000.50 或 1.2万。"),
    422,
)
# Twelve digits of yuan stay far below BIGINT and 2^53 fen, however they are grouped.
_FORM = re.compile(
    r"(?:\u00a5\s*)?([0-9]{1,3}(?:([, ])[0-9]{3}(?:\2[0-9]{3}){0,2})?|[0-9]{1,12})"
    r"(?:\.([0-9]{1,6}))?\s*([万千]?)(?:\s*元)?"
)
_MULTIPLIERS = {"": 1, "千": 1_000, "万": 10_000}
_HALF_WIDTH = {0xFF01 + n: 0x21 + n for n in range(94)} | {0xFFE5: 0xA5}
"""Chinese keyboards type digits, comma, point and the yuan sign full-width."""
_FULL_STOP = re.compile("(?<=[0-9])[。｡](?=[0-9])")


def standardize_amount(typed: str) -> str:
    """Return a typed amount in half-width characters, with a point for 。 between digits and 元 for 圆."""
    return re.sub("[圆圓]", "元", _FULL_STOP.sub(".", typed.translate(_HALF_WIDTH)))  # zh only


@dataclass(frozen=True, slots=True, order=True)
class Money:
    """An amount in fen; may be negative in differences, never in an account."""

    fen: int

    def __post_init__(self) -> None:
        if type(self.fen) is not int:
            raise TypeError(f"money is whole fen, not {type(self.fen).__name__}")

    @classmethod
    def parse(cls, typed: str) -> Money:
        """Parse a non-negative amount typed in yuan, such as `12,000.50` or `1.2万`."""
        match = _FORM.fullmatch(standardize_amount(typed.strip()))
        if not match:
            raise Refused(NOT_MONEY, typed=typed[:40])
        integer_part, _, decimals, unit = match.groups(default="")
        fen = Fraction(f"{re.sub('[, ]', '', integer_part)}.{decimals or 0}") * 100 * _MULTIPLIERS[unit]
        if fen.denominator != 1 or fen >= 10**14:
            raise Refused(NOT_MONEY, typed=typed[:40])
        return cls(fen.numerator)

    @classmethod
    def yuan(cls, yuan: int) -> Money:
        return cls(yuan * 100)

    @classmethod
    def sum(cls, amounts: Iterable[Money]) -> Money:
        return cls(sum(amount.fen for amount in amounts))

    def __add__(self, other: Money) -> Money:
        if not isinstance(other, Money):
            return NotImplemented
        return Money(self.fen + other.fen)

    def __sub__(self, other: Money) -> Money:
        if not isinstance(other, Money):
            return NotImplemented
        return Money(self.fen - other.fen)

    def __neg__(self) -> Money:
        return Money(-self.fen)

    @overload
    def __mul__(self, factor: int) -> Money: ...
    @overload
    def __mul__(self, factor: Fraction) -> Money: ...
    def __mul__(self, factor: int | Fraction) -> Money:
        """Multiply by an integer or fraction, rounding down to the fen."""
        kind = type(factor)
        if kind is bool or not issubclass(kind, int | Fraction):
            raise TypeError("money is multiplied by whole numbers and fractions only")
        return Money(floor(self.fen * factor))

    def __bool__(self) -> bool:
        return self.fen != 0

    def __str__(self) -> str:
        """Format the amount of money in yuan: ``¥12,000.50``."""
        sign, fen = ("-", -self.fen) if self.fen < 0 else ("", self.fen)
        return f"{sign}¥{fen // 100:,}.{fen % 100:02d}"

    def about(self) -> str:
        """Format the amount rounded to the nearest yuan, for estimates: ``¥1,900``."""
        return str(Money((self.fen + 50) // 100 * 100)).removesuffix(".00")

    def plain(self) -> str:
        """Format the amount without symbol or grouping, for form fields and CSV: ``12000.50``."""
        sign, fen = ("-", -self.fen) if self.fen < 0 else ("", self.fen)
        return f"{sign}{fen // 100}.{fen % 100:02d}"


ZERO = Money(0)
