"""One thing that happened in a project."""

from datetime import date
from typing import NamedTuple

from micro_projects.kernel.money import ZERO, Money

IMPORTED_DEAL = 0
STAGES = ("funded", "procuring", "contracted", "executing", "rectifying", "accepted", "settled")
"""The states that facts can show, in the usual order."""


class Line(NamedTuple):
    """A quotation, an invoice or receipt, an asset, or one contract's part of a final account. See `PaperLine`."""

    name: str
    amount: Money
    day: date | None = None
    invoice_number: str = ""
    share: Money | None = None
    item: str = ""
    deal: int | None = None
    quantity: str = ""

    @property
    def charged(self) -> Money:
        """What falls to the project."""
        return self.share or self.amount


class ProjectFact(NamedTuple):
    """A confirmed paper, a step that was taken on screen, or an imported opening balance. See `Paper`."""

    kind: str
    day: date
    amount: Money = ZERO
    withheld: Money = ZERO
    penalty: Money = ZERO
    party: str = ""
    deal: int | None = None
    """Its contract, or its payee without one. Papers count from 1; a contract on screen has minus its id."""
    contractor_id: int | None = None
    agreed_payee: str = ""
    text: str = ""
    is_passed: bool | None = None
    changes_scope: bool = False
    is_partial: bool = False
    is_bounced: bool = False
    until: date | None = None
    in_use_on: date | None = None
    retention_share: int | None = None
    warranty_months: int | None = None
    retention_months: int | None = None
    finding_id: int | None = None
    number: int | None = None
    """Of the paper, or of the payment request."""
    paper_id: int | None = None
    """None unless it is a paper."""
    lines: tuple[Line, ...] = ()

    @property
    def months_held(self) -> int | None:
        """For how long after acceptance a contract's retention is held."""
        return self.retention_months or self.warranty_months

    @property
    def is_stopped(self) -> bool:
        """Whether it is the final account of a project that stopped unfinished, which is stored as `is_partial`."""
        return self.kind == "account" and self.is_partial

    @property
    def gross(self) -> Money:
        """What a payment costs: the sum sent and the retention kept beside it."""
        return self.amount + self.withheld
