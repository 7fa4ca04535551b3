"""A voted price that was later found wrong. It still counts as the voted sum, but is never written without its mark."""

from __future__ import annotations

from dataclasses import dataclass

from flask_babel import gettext as _

from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_

FORMER_PRICE = N_("%(old)s（已更正为%(new)s）")


@dataclass(frozen=True, slots=True)
class CorrectedPrice(Money):
    """For display only: sums made from it are plain, and it does not compare with plain amounts."""

    right: Money

    def __str__(self) -> str:
        return str(_(FORMER_PRICE, old=Money(self.fen), new=self.right))


class CorrectedFen(int):
    """A corrected price among a notice's facts, where amounts are in fen. JSON gets the voted sum."""

    price: CorrectedPrice

    @classmethod
    def of(cls, price: CorrectedPrice) -> CorrectedFen:
        fen = cls(price.fen)
        fen.price = price
        return fen


def read_money(fen: int) -> Money:
    """Return an amount among a notice's facts, with its mark if it has one."""
    return fen.price if isinstance(fen, CorrectedFen) else Money(fen)
