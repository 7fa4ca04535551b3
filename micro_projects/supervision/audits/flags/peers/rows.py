"""Input and result rows of the peer comparisons. Amounts are in fen."""

from __future__ import annotations

from collections.abc import Container
from dataclasses import dataclass, field, replace
from datetime import date, datetime
from typing import NamedTuple

from micro_projects.deliberation.council.recusals.rules import Location
from micro_projects.kernel.money import Money
from micro_projects.supervision.audits.flags.money_rules import Bid


class Party(NamedTuple):
    """A contractor, area, or person in one capacity. `role` is a key of `checks.ROLES`."""

    role: str
    id: int | str
    name: str


@dataclass(slots=True)
class Work:
    """A project with everyone who decided on it or checked it."""

    code: str
    title: str
    kind: str
    community: Party
    subdistrict: Party
    day: date
    """When its contract was signed, or else when it was approved."""
    approved: int
    amount: int = 0
    """The contract sum, or the receipts of a reimbursement; 0 before either."""
    provider: Party | None = None
    """The contractor, or the seller of the largest receipt."""
    people: set[Party] = field(default_factory=set)
    limits: tuple[int, ...] = ()
    """The amounts at which a stricter procedure would have applied."""
    location: str = ""
    point: Location | None = None
    varied: int = 0
    """The sum of price increases."""
    extra_days: int = 0
    waived: int = 0
    unsolved: float | None = None
    """The share of residents who did not consider the problem solved."""
    reimbursed: bool = False
    receipts: list[ReceiptRow] = field(default_factory=list)
    """Those of returned claims too, the largest last."""
    approved_on: date | None = None
    warranty: tuple[date, date] | None = None
    """Its first and last day."""

    @property
    def parties(self) -> list[Party]:
        """Everyone by whom projects are compared."""
        provider = [self.provider] if self.provider else []
        return [*provider, self.community, self.subdistrict, *sorted(self.people)]


class Step(NamedTuple):
    """One person's decision or check on a project."""

    code: str
    person: Party
    at: datetime
    """In local time."""
    minutes: float | None = None
    """The time since it could first be done."""
    passed: bool | None = None


class ReceiptRow(NamedTuple):
    """A receipt in a claim, with what it charges to the project."""

    id: int
    payment_id: int
    seller: Party
    charged: int


class PriceRow(NamedTuple):
    """A line of a proposal's latest price opinion."""

    code: str
    item: str
    unit: str
    price: int
    amount: int


class Photo(NamedTuple):
    """A photo offered as evidence of delivery or of a check."""

    code: str
    id: int
    hashes: tuple[int, ...]
    """The perceptual hash of the whole picture, then of its variants."""
    series: str = ""
    stage: int = 0
    """Within a project's `series`, photos of different stages should differ."""
    taken_on: date | None = None
    point: Location | None = None
    url: str = ""
    """Empty unless the photo is public."""


class Share(NamedTuple):
    """A count out of a total in one round, batch or evaluation. Shares of one `topic` are peers."""

    code: str
    topic: str
    part: int
    total: int
    party: Party | None = None


@dataclass(slots=True)
class Records:
    """Everything the peer comparisons read."""

    works: list[Work] = field(default_factory=list)
    steps: list[Step] = field(default_factory=list)
    bids: list[Bid] = field(default_factory=list)
    prices: list[PriceRow] = field(default_factory=list)
    photos: list[Photo] = field(default_factory=list)
    imported: list[Work] = field(default_factory=list)
    """Projects known only from an office's ledger."""
    links: list[tuple[bytes, Party]] = field(default_factory=list)
    """Keyed hashes of contractors' bank accounts, phone numbers and addresses."""
    grids: list[Share] = field(default_factory=list)
    channels: list[Share] = field(default_factory=list)
    assisted: list[Share] = field(default_factory=list)
    bursts: list[Share] = field(default_factory=list)
    nights: list[Share] = field(default_factory=list)
    replaced_photos: set[int] = field(default_factory=set)
    """The ids of those `photos` that a correction replaced."""
    earlier: list[tuple[frozenset[str], Records]] = field(default_factory=list)
    """The versions before corrections, each with the codes that differ in it."""

    def restrict(self, codes: Container[str]) -> Records:
        """Return a copy with only these projects and their steps, quotations and prices."""
        return replace(
            self,
            works=[row for row in self.works if row.code in codes],
            steps=[row for row in self.steps if row.code in codes],
            bids=[row for row in self.bids if row.code in codes],
            prices=[row for row in self.prices if row.code in codes],
        )


class Lead(NamedTuple):
    """A flag row: what stands out, with its figure and the figure it is compared with."""

    subjects: tuple[str, ...]
    """The public codes of the projects, proposals, rounds or batches concerned."""
    figure: str
    usual: str
    deviation: float | None = None
    """None for a match, which has no peers."""
    parties: tuple[Party, ...] = ()
    detail: str = ""
    topic: str = ""
    """A key of `checks.TOPICS`."""
    photos: tuple[Photo, ...] = ()
    url: str = ""
    about: str = ""
    """The code of the batch against which a finding would be raised, if `url` is empty."""
    is_corrected: bool = False
    shows_loss: bool = False
    """See `Observation.shows_loss`."""
    keyed_by: tuple[str, ...] = ()
    """The codes that identify it in place of its subjects, so that conclusions of earlier releases hold."""
    amount: Money | None = None

    @property
    def codes(self) -> str:
        return "、".join(self.subjects)


def format_count(hits: int, cases: int) -> str:
    """Format a count with its total and percentage, such as ``6/8 (75%)``."""
    return f"{hits}/{cases} ({hits / cases:.0%})" if cases else ""


def format_fen(fen: float) -> str:
    return f"¥{fen / 100:,.2f}"
