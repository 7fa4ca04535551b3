"""Input and result row types for the red flags."""

from __future__ import annotations

from datetime import date
from typing import NamedTuple

from micro_projects.kernel.money import Money


class Project(NamedTuple):
    code: str
    title: str
    kind: str
    place: str
    approved: Money
    firm_id: int | str | None
    """A supplier known only from papers goes by its name."""
    firm: str | None
    contract: Money | None
    signed_on: date | None
    varied: Money
    """The sum of the absolute amounts of all effective variations."""
    variations: int
    failed: int
    """The number of failed acceptance checks."""
    accepted: bool
    answers: int | None
    yes: int | None
    compared_from: Money
    """The amount from which the cycle rules require competing quotations."""
    council_from: int = 1_000
    """The share of the contract, in basis points, above which variations need the council."""
    solved_from: int = 6_000
    """The share of answers, in basis points, needed to count as solved."""
    unit: str = ""
    """The unit in which the work is measured, if any."""
    quantity: int | None = None
    """In thousandths of the unit."""
    compared: bool = False
    """Whether the winning quotation had a competitor."""
    least_answers: int = 10
    """The answers that its evaluation needed for a result."""

    @property
    def url(self) -> str:
        return f"/projects/{self.code}"


class DominantContractor(NamedTuple):
    """A flag row: a contractor with many contracts in one community."""

    firm: str
    place: str
    contracts: int
    total: Money
    percent: str
    """Its share of the community's total contract value."""
    codes: str = ""
    url: str = ""
    is_corrected: bool = False


class Split(NamedTuple):
    """A flag row: contracts that are each below the competitive-quotation threshold but together reach it."""

    firm: str
    place: str
    codes: str
    total: Money
    limit: Money
    first_on: date
    last_on: date
    url: str = ""
    is_corrected: bool = False


class SuspiciousVariation(NamedTuple):
    """A flag row: a project whose variations are just under, or far over, the council's threshold."""

    title: str
    url: str
    contract: Money
    varied: Money
    percent: str
    variations: int
    is_corrected: bool = False


class ExpensiveProject(NamedTuple):
    """A flag row: a project much more expensive than similar ones."""

    title: str
    url: str
    contract: Money
    median: Money
    percent: str
    similar: int
    is_corrected: bool = False


class AcceptedButUnsolved(NamedTuple):
    """A flag row: a project that passed acceptance at once but that residents do not consider solved."""

    title: str
    url: str
    answers: int
    percent: str


class HighPaperShare(NamedTuple):
    """A flag row: a round with a disproportionate share of paper and booth votes."""

    round: str
    url: str
    votes: int
    paper: int
    percent: str
    others: str
