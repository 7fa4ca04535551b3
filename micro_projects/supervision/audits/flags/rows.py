"""The rows that red flags are found in, and those they give."""

from __future__ import annotations

from datetime import date
from typing import NamedTuple

from micro_projects.compat.tuples import unpacks_until
from micro_projects.kernel.money import Money


@unpacks_until("compared_from")
class Project(NamedTuple):
    """What the flags know of one project."""

    code: str
    title: str
    kind: str
    place: str
    approved: Money
    firm_id: int | None
    firm: str | None
    contract: Money | None
    signed_on: date | None
    varied: Money
    """The sum of all variations that took effect, each without its sign."""
    variations: int
    failed: int
    """Acceptances that failed."""
    accepted: bool
    answers: int | None
    yes: int | None
    compared_from: Money
    """From which amount quotations had to be compared (rule pack)."""
    council_from: int = 1_000
    """Basis points of the contract from which its variations go to the council (rule pack)."""
    solved_from: int = 6_000
    """Basis points of the answers from which it counts as solved (rule pack)."""
    unit: str = ""
    """What its work is counted in, when it is."""
    quantity: int | None = None
    """In thousandths."""
    compared: bool = False
    """Whether its winner's price was compared with somebody's."""

    @property
    def url(self) -> str:
        """Its page."""
        return f"/projects/{self.code}"


@unpacks_until("percent")
class Firm(NamedTuple):
    """A firm with many contracts in one place."""

    firm: str
    place: str
    contracts: int
    total: Money
    percent: str
    """Of all that was contracted there."""
    codes: str = ""
    url: str = ""


@unpacks_until("last_on")
class Split(NamedTuple):
    """Contracts that each stay under the amount from which quotations must be compared, together above it."""

    firm: str
    place: str
    codes: str
    total: Money
    limit: Money
    first_on: date
    last_on: date
    url: str = ""


class Varied(NamedTuple):
    """A project whose variations come close to the council's limit, or pass it."""

    title: str
    url: str
    contract: Money
    varied: Money
    percent: str
    variations: int


class Dear(NamedTuple):
    """A project dearer than those like it."""

    title: str
    url: str
    contract: Money
    median: Money
    percent: str
    similar: int


class Apart(NamedTuple):
    """Accepted without a failed item, and residents say it was not solved."""

    title: str
    url: str
    answers: int
    percent: str


class Paper(NamedTuple):
    """A round with votes by paper out of proportion."""

    round: str
    url: str
    votes: int
    paper: int
    percent: str
    others: str
