"""A cycle's headline totals, shared by the money page, the statement, the cycle page and the indicators."""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass

from micro_projects.execution.money.funds.statement.calculation import Statement
from micro_projects.kernel.money import ZERO, Money

FREE = ("pool", "reserved", "variation_reserve", "urgent_reserve")
BOUND = ("committed", "contracted")


@dataclass(frozen=True, slots=True)
class Totals:
    """A cycle's money by source and by use. Each group adds up to `total`."""

    opening: Money
    top_ups: Money
    brought: Money
    contributed: Money

    free: Money
    """The shared accounts' balances. Like `set_aside`, it still holds the money that overspending has used."""
    committed: Money
    """Allocated to projects and not yet paid."""
    paid: Money
    retention: Money
    carried: Money
    returned: Money
    """To the treasury."""
    refunded: Money
    """To contributors."""
    from_batches: Money = ZERO
    """A source: received from the year's other batches, net. Zero for a whole year."""
    to_batches: Money = ZERO
    """A use: passed to the year's other batches, net. Zero for a whole year."""
    imported: Money = ZERO
    """A source: what imported projects brought with them."""
    donated: Money = ZERO
    """A source: gifts to the year's money. Those to a project are `contributed`."""
    cuts: Money = ZERO
    """Taken off the grants."""
    set_aside: Money = ZERO
    """Left at the closing or recovered later, and not yet recorded as returned."""
    finished: Money = ZERO
    """A use: charged for projects that were already finished when they were imported."""
    assumed_returned: Money = ZERO
    """The part of `returned` that an older release posted without anybody's record."""
    overspent: Money = ZERO
    """What papers cost beyond any money that the rules give their projects. It comes out of what is left."""

    @property
    def unspent(self) -> Money:
        return max(self.set_aside - self.overspent, ZERO)

    @property
    def unallocated(self) -> Money:
        return max(self.free + min(self.set_aside - self.overspent, ZERO), ZERO)

    @property
    def shortfall(self) -> Money:
        """The overspending for which nothing is left. The uses exceed `total` by it."""
        return max(self.overspent - self.set_aside - self.free, ZERO)

    @property
    def granted(self) -> Money:
        """The opening grant and top-ups, less cuts."""
        return self.opening + self.top_ups - self.cuts

    @property
    def granted_before_cuts(self) -> Money:
        return self.opening + self.top_ups

    @property
    def public(self) -> Money:
        """The cycle's public money: its grants, the carry-over and transfers from other batches."""
        return self.granted + self.brought + self.from_batches + self.imported

    @property
    def allocated(self) -> Money:
        """What projects hold or have spent, net of all that they gave back."""
        return self.committed + self.retention + self.paid

    @property
    def total(self) -> Money:
        """The cycle's total income: public money, contributions and gifts."""
        return self.public + self.contributed + self.donated


def compute_totals(statement: Statement) -> Totals:
    """Group a cycle's financial statement into its headline totals by source of money and by use."""
    income: Counter[str] = Counter()
    for act, _source, fen in statement.came_in():
        income[act] += fen
    balances = statement.balances
    passed_on = balances.get("batch_out", 0) + balances.get("batch_in", 0)
    return Totals(
        opening=Money(income["open"]),
        top_ups=Money(income["top_up"]),
        cuts=Money(-income["cut"]),
        brought=Money(income["bring"]),
        contributed=Money(income["contribute"]),
        donated=Money(income["gift"]),
        free=Money(sum(balances[kind] for kind in FREE)),
        committed=Money(sum(balances[kind] for kind in BOUND)),
        paid=Money(balances["paid"]),
        retention=Money(balances["retention"]),
        carried=Money(balances["carried"]),
        returned=Money(balances["returned"]),
        refunded=Money(statement.given_back()),
        overspent=Money(income["overspend"]),
        imported=Money(income["opening"]),
        from_batches=Money(max(0, -passed_on)),
        to_batches=Money(max(0, passed_on)),
        set_aside=Money(balances.get("unspent", 0)),
        finished=Money(balances.get("finished", 0)),
        assumed_returned=Money(statement.sum_act("return")),
    )
