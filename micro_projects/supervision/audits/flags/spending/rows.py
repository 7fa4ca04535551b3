"""Input and result rows of the spending flags. Amounts are in fen."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date
from typing import NamedTuple


class Expense(NamedTuple):
    """A receipt of a pending or paid claim. `seller` and `title` are as published, so may be redacted."""

    code: str
    seller: str
    seller_key: str
    """See `text_rules.normalize_name`."""
    title: str
    number: str
    day: date
    total: int
    share: int = 0
    """The project's part of an openly shared receipt."""
    items: str = ""
    """Read from the private invoice, so a lead quotes only the word that it matched."""
    seller_code: str = ""
    differs: bool = False
    """Whether what was typed differs from the invoice."""
    picture: str = ""
    """The scan's perceptual hashes."""
    buyer: str = ""
    claimant: str = ""
    """Who is reimbursed, if a project has several."""
    is_on_paper: bool = False

    @property
    def charged(self) -> int:
        """What falls to the project."""
        return self.share or self.total


class Line(NamedTuple):
    """A session with its attendance, or an item with its count."""

    day: date
    title: str
    quantity: int
    sheet_used_in: str = ""
    """The code of another project with the same sign-in sheet."""


class BudgetRow(NamedTuple):
    """A row of the approved price."""

    item: str
    unit: str
    quantity: int
    amount: int


@dataclass(slots=True)
class Claim:
    """What a project promised, and what it says that it delivered and spent."""

    code: str
    title: str
    kind: str
    path: str
    approved: int
    approved_on: date
    spent: int
    """The reimbursement, or else the contract sum with its variations."""
    wish: str = ""
    beneficiaries: str = ""
    planned_on: date | None = None
    is_complete: bool = True
    """Whether everything has been delivered, with no approved change of scope."""
    limit: int = 2_000_000
    """The most that one project may spend against receipts."""
    negative_list: str = ""
    roll_size: int = 0
    satisfied: int = 0
    claimant: str = ""
    first_photo_on: date | None = None
    budget: list[BudgetRow] = field(default_factory=list)
    expenses: list[Expense] = field(default_factory=list)
    lines: list[Line] = field(default_factory=list)
    related_sellers: set[str] = field(default_factory=set)
    """Seller keys. Who they are related to, and how, never reaches the rules."""
    suspended_sellers: set[str] = field(default_factory=set)
    contracted: int = 0
    """The contract sum without variations, or a reimbursement's ceiling."""
    line_ids: list[int] = field(default_factory=list)
    cap: int = 20_000_00
    is_imported: bool = False
    is_on_paper: bool = False
    delivery_days: list[date] = field(default_factory=list)
    """Those of deliveries on paper, which need not count anything."""
    bills: list[Expense] = field(default_factory=list)
    """The invoices under its contracts on paper."""

    def scale(self, fen: int) -> int:
        """Lower a threshold in proportion to the community's own limit on receipts."""
        return min(fen, fen * min(self.limit, self.cap) // 20_000_00)

    def observe(
        self, message: str, facts: Mapping[str, object], receipts: Iterable[Expense], lost: float = 0
    ) -> Observation:
        """Return an observation about receipts, of which the share `lost` should not be paid."""
        losses = {receipt: round(receipt.charged * lost) for receipt in receipts}
        return Observation(self.code, message, facts, receipts=losses)

    @property
    def promise(self) -> str:
        """All the approved wording."""
        return "\n".join([self.title, self.wish, *(row.item for row in self.budget)])

    @property
    def sessions(self) -> list[Line]:
        """The lines of a service."""
        return self.lines if self.kind == "service" else []

    @property
    def delivered(self) -> int:
        """The total attendance, or the number of items."""
        return sum(line.quantity for line in self.lines)


class Spending(NamedTuple):
    """The claims of whole communities, and the district's receipts to compare them with."""

    claims: list[Claim]
    expenses: list[Expense]
    earlier: Sequence[tuple[frozenset[str], Spending]] = ()
    """The versions before corrections, each with the codes of the projects that differ in it."""


class Observation(NamedTuple):
    """What a rule noticed about a project: an untranslated sentence, its values and the other projects concerned."""

    code: str
    message: str
    facts: Mapping[str, object]
    others: tuple[str, ...] = ()
    amount: int = 0
    """The money in doubt, if the rule can tell."""
    shows_loss: bool = False
    """Whether it is evidence of loss or falsification, which ranks high whatever its check."""
    receipts: Mapping[Expense, int] = {}
    """The project's receipts that it is about, each with the loss that it shows, if any."""
    loss: int = 0
    """The loss that it shows under a contract."""
