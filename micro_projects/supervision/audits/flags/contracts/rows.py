"""Input rows of the flags on awards, contracts and exceptions. Amounts are in fen."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime
from typing import NamedTuple

from micro_projects.execution.money.invoices.identity import Identity
from micro_projects.supervision.audits.exceptions.rows import ExceptionRecord
from micro_projects.supervision.audits.flags.spending.rows import Claim, Observation


class Offer(NamedTuple):
    """An opened quotation."""

    firm: str
    amount: int
    text: str = ""
    was_replaced: bool = False
    """Whether the bidder had the project before, and so could not win again."""


class Stage(NamedTuple):
    """A milestone with its latest evidence."""

    weight: int
    amount: int
    delivered_on: date | None = None
    text: str = ""
    has_files: bool = True
    first_photo_on: date | None = None
    remarks: str = ""
    """What was written when it passed its inspection and verification."""


class Change(NamedTuple):
    """A variation in effect."""

    amount: int
    proposed_on: date
    days: int = 0
    reason: str = ""
    is_one_person: bool = False


class Bill(NamedTuple):
    """The invoice of a contractor's standing payment. `items` is private: quote only a matched word."""

    number: int
    amount: int
    issued_on: date
    seller: str = ""
    items: str = ""
    differs: bool = False


@dataclass(slots=True)
class Deal:
    """An award and its contract. An imported contract has no award, and a new award no contract."""

    code: str
    title: str
    kind: str
    approved: int
    firm: str
    price: int
    """The winning quotation."""
    amount: int = 0
    """The contract sum without variations."""
    wish: str = ""
    limit: int = 50_000_00
    """The price from which quotations must compete."""
    needed: int = 1
    invitation: str = ""
    offer_text: str = ""
    offered_days: int = 0
    reason: str = ""
    rivals: list[Offer] = field(default_factory=list)
    earlier_offers: list[Offer] = field(default_factory=list)
    """Those of earlier invitations for the same work."""
    withdrawn: int = 0
    has_tied_bidders: bool = False
    has_tied_official: bool = False
    awarded_on: date | None = None
    notice_until: date | None = None
    """The last day of the award notice, if the contract had to wait for it."""
    signed_on: date | None = None
    starts_on: date | None = None
    ends_on: date | None = None
    """As signed."""
    advance: int = 0
    stages: list[Stage] = field(default_factory=list)
    changes: list[Change] = field(default_factory=list)
    bills: list[Bill] = field(default_factory=list)
    completion_text: str = ""
    completion_has_photo: bool = False
    open_faults: int = 0
    account_changed_on: date | None = None
    has_staff_account: bool = False
    contract_id: int | None = None
    firm_id: int = 0
    hirer_ids: tuple[int | None, ...] = ()
    tied_firms: str = ""
    tied_people: str = ""
    scale: float = 1
    """The community's limits as a share of the default ones, at most 1. Thresholds in yuan shrink with it."""
    withdrawn_prices: set[int] = field(default_factory=set)
    """The offers whose award, or whose invitation after its opening, the officer withdrew."""

    @property
    def total(self) -> int:
        """The contract sum with its variations or, before signing, the winning price."""
        return (self.amount or self.price) + sum(change.amount for change in self.changes)

    @property
    def finished_on(self) -> date | None:
        """The day of the last delivery, once everything is delivered."""
        days = [stage.delivered_on for stage in self.stages if stage.delivered_on]
        return max(days) if days and len(days) == len(self.stages) else None

    def observe(
        self, message: str, at_stake: int = 0, *, shows_loss: bool = False, **facts: object
    ) -> Observation:
        """Return an observation about this deal, by default about all its money."""
        return Observation(self.code, message, facts, amount=at_stake or self.total, shows_loss=shows_loss)


class Document(NamedTuple):
    """An invoice or receipt on which a standing payment rests."""

    code: str
    payment_id: int
    identity: Identity
    charged: int
    digest: bytes | None


class UrgentOrder(NamedTuple):
    """An urgent project with the report behind it."""

    record: ExceptionRecord
    is_dangerous: bool
    is_own_report: bool
    is_refused: bool
    limits: tuple[int, ...]


class Handling(NamedTuple):
    """Who hired, accepted or signed on a project, and when its work was first accepted or paid for."""

    person_ids: frozenset[int] = frozenset()
    relied_at: datetime | None = None


class Arrears(NamedTuple):
    """An unearned advance that has not come back, anywhere in the district."""

    code: str
    contract_id: int
    firm_id: int
    amount: int
    due_on: date
    written_off_on: date | None


@dataclass(slots=True)
class Dealings:
    """Everything that these flags read about whole communities."""

    deals: Sequence[Deal] = ()
    on_paper: Sequence[Deal] = ()
    """Awards and contracts known from papers, which say too little for the rules on performance."""
    claims: Sequence[Claim] = ()
    exceptions: Sequence[ExceptionRecord] = ()
    """Only those of projects."""
    orders: Sequence[UrgentOrder] = ()
    arrears: Sequence[Arrears] = ()
    documents: Sequence[Document] = ()
    """Those in the district that share a file or the end of their number with another."""
    handling: Mapping[str, Handling] = field(default_factory=dict)
    """By the code of each project that has an exception."""
