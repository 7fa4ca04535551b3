"""The balance of each contract and payee, and the standing of the project that they make up."""

from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import date
from fractions import Fraction

from micro_projects.execution.facts.fact import Line, ProjectFact
from micro_projects.execution.facts.receipts import Receipts
from micro_projects.kernel.money import ZERO, Money


@dataclass(slots=True)
class Balance:
    """One contract, or one payee without a contract."""

    deal: int | None
    """None for the papers of release 2.0.0 whose contract is still to be chosen."""
    party: str = ""
    contract: ProjectFact | None = None
    amendments: list[ProjectFact] = field(default_factory=list)
    ended_on: date | None = None
    payments: list[ProjectFact] = field(default_factory=list)
    invoices: list[ProjectFact] = field(default_factory=list)
    """Those that were recorded apart from any payment."""
    paid: Money = ZERO
    """Everything that was sent, released retention included."""
    retained: Money = ZERO
    refunded: Money = ZERO
    recovered: Money = ZERO
    """The refunds that are not to be paid again, unlike a bounced transfer."""
    settled: Money | None = None
    """Its part of the final account; None before it, or if the account does not show whose saving it is."""

    @property
    def signed(self) -> Money:
        return self.contract.amount if self.contract else ZERO

    @property
    def changes(self) -> Money:
        return Money.sum(change.amount for change in self.amendments)

    @property
    def agreed(self) -> Money:
        return self.signed + self.changes

    @property
    def penalty(self) -> Money:
        return Money.sum(payment.penalty for payment in self.payments)

    @property
    def payable(self) -> Money:
        """The most that its contract allows."""
        return self.agreed - self.penalty

    @property
    def spent(self) -> Money:
        return self.paid + self.retained - self.refunded

    @property
    def is_in_force(self) -> bool:
        return self.contract is not None and self.ended_on is None

    @property
    def is_claimant(self) -> bool:
        """Whether it is somebody who paid first and is reimbursed."""
        return not self.contract and bool(self.payments) and self.payments[0].kind == "reimbursement"

    @property
    def payees(self) -> list[str]:
        """Whom its contract and changes allow to be paid."""
        agreements = [self.contract, *self.amendments] if self.contract else []
        return [self.party, *(fact.agreed_payee for fact in agreements if fact.agreed_payee)]

    def iter_receipts(self) -> Iterator[tuple[ProjectFact, Line]]:
        """Yield each distinct invoice or receipt with the fact that first brought it."""
        lines = [(fact, line) for fact in (*self.invoices, *self.payments) for line in fact.lines]
        seen = Receipts()
        yield from ((fact, line) for fact, line in lines if len(lines) == 1 or not seen.find_or_add(line))

    @property
    def invoiced(self) -> Money:
        """A payment on screen is refused without its invoice, and an imported one was checked elsewhere."""
        elsewhere = Money.sum(payment.gross for payment in self.payments if not payment.paper_id)
        return elsewhere + Money.sum(line.charged for _fact, line in self.iter_receipts())

    @property
    def owed(self) -> Money:
        """What is still to be paid, apart from the retention."""
        if self.settled is not None:
            due = self.settled
        elif self.is_in_force:
            due = self.payable
        elif self.is_claimant:  # receipts may come to more than is claimed
            due = min(self.invoiced, self.paid)
        else:
            due = ZERO if self.ended_on else self.invoiced - self.penalty
        return max(due - self.spent - self.recovered, ZERO)

    @property
    def to_withhold(self) -> Money:
        """The retention that is agreed and not yet withheld, at the settled sum if there is one."""
        share = self.contract.retention_share if self.contract else None
        price = self.agreed if self.settled is None else self.settled
        withheld = Money.sum(payment.withheld for payment in self.payments)
        return max(price * Fraction(share or 0, 10_000) - withheld, ZERO)


@dataclass(slots=True)
class Standing:
    """A project as its facts show it."""

    stage: str = "funded"
    party: str = ""
    """Who was last chosen or contracted or, failing that, first paid."""
    balances: dict[int | None, Balance] = field(default_factory=dict)
    account: ProjectFact | None = None
    """The latest final account."""
    is_partly_delivered: bool = False
    due_on: date | None = None
    acceptances: list[ProjectFact] = field(default_factory=list)
    days: dict[str, date] = field(default_factory=dict)
    """The latest day of each kind of fact."""

    def open_balance(self, fact: ProjectFact) -> Balance:
        """Return the balance that a fact names. Whichever fact comes first opens it."""
        if fact.deal not in self.balances:
            self.balances[fact.deal] = Balance(fact.deal)
        balance = self.balances[fact.deal]
        balance.party = balance.party or fact.party
        return balance

    def sum(self, figure: str) -> Money:
        return Money.sum(getattr(balance, figure) for balance in self.balances.values())

    @property
    def contracts(self) -> list[Balance]:
        """In the order of signing."""
        signed = ((balance.contract.day, balance) for balance in self.balances.values() if balance.contract)
        return [balance for _day, balance in sorted(signed, key=lambda pair: pair[0])]

    @property
    def in_force(self) -> list[Balance]:
        return [balance for balance in self.contracts if balance.is_in_force]

    @property
    def payees(self) -> list[Balance]:
        """The contracts, and everybody else who was paid or sent an invoice."""
        others = (
            row for row in self.balances.values() if not row.contract and (row.payments or row.invoices)
        )
        return [*self.contracts, *others]

    @property
    def paid(self) -> Money:
        """Net of refunds."""
        return self.sum("paid") - self.sum("refunded")

    @property
    def retention(self) -> Money:
        return self.sum("retained")

    @property
    def spent(self) -> Money:
        return self.sum("spent")

    @property
    def contracted(self) -> Money:
        """The contracts as signed. One that ended early counts at what was paid under it."""
        return Money.sum(row.signed if row.is_in_force else max(row.spent, ZERO) for row in self.contracts)

    @property
    def changes(self) -> Money:
        return Money.sum(balance.changes for balance in self.balances.values() if not balance.ended_on)

    @property
    def final(self) -> Money | None:
        return self.account.amount if self.account else None

    @property
    def owed(self) -> Money:
        """What the final account, or else the contracts, leave to be paid, apart from the retention."""
        if self.account:
            return max(self.account.amount - self.spent - self.sum("recovered"), ZERO)
        owed = Money.sum(balance.owed for balance in self.in_force)
        if owed and (unassigned := self.balances.get(None)):  # they belong to one of these contracts
            owed += unassigned.changes - unassigned.spent
        return max(owed, ZERO)

    @property
    def to_withhold(self) -> Money:
        """The part of `owed` that the last payments have yet to keep back as retention."""
        return min(Money.sum(min(row.to_withhold, row.owed) for row in self.in_force), self.owed)

    @property
    def cost(self) -> Money:
        """What the project has spent or is bound to spend."""
        return self.spent + self.owed

    @property
    def parties(self) -> list[str]:
        """Who does the work: the contracts in force, else those that ended, else the chosen or paid suppliers."""
        paid = (
            () if self.has_provider else (row for row in self.payees if row.payments and not row.is_claimant)
        )
        names = [balance.party for balance in self.in_force or self.contracts or paid]
        return list(dict.fromkeys(filter(None, names or [self.party])))

    @property
    def has_provider(self) -> bool:
        """Whether somebody was chosen or contracted. A shop that was only paid does not do the project."""
        return bool(self.contracts or (self.party and "comparison" in self.days))

    @property
    def is_stopped(self) -> bool:
        """Whether the final account says that the project stopped unfinished."""
        return self.account is not None and self.account.is_stopped

    @property
    def accepted_on(self) -> date | None:
        """None unless the latest acceptance passed."""
        return self.acceptances[-1].day if self.acceptances and self.acceptances[-1].is_passed else None

    @property
    def in_use_on(self) -> date | None:
        return self.accepted_on and (self.acceptances[-1].in_use_on or self.accepted_on)

    @property
    def warranty_months(self) -> int | None:
        """The longest of the contracts in force."""
        contracts = (balance.contract for balance in self.in_force or self.contracts)
        return max(
            (fact.warranty_months for fact in contracts if fact and fact.warranty_months), default=None
        )

    @property
    def done_on(self) -> date | None:
        """The day of the full delivery, or else of the passed acceptance. None if nothing shows completion."""
        if self.is_stopped or (self.acceptances and not self.accepted_on):
            return None
        return (None if self.is_partly_delivered else self.days.get("delivery")) or self.accepted_on

    @property
    def delivered_on(self) -> date | None:
        """The day of completion, if a delivery gives it and not only an acceptance."""
        return self.days.get("delivery") if self.done_on and not self.is_partly_delivered else None

    def find_warranty_start(self, balance: Balance) -> date | None:
        """Return when a contract's work came into use. Each supplier may have had its own acceptance."""
        signed_on = balance.contract.day if balance.contract else date.min
        passed = [fact for fact in self.acceptances if fact.is_passed and fact.day >= signed_on]
        return passed[0].in_use_on or passed[0].day if passed else None
