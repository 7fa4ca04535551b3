"""The components of a project's history: stages, invitations, awards, contracts, payments and variations."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import date, timedelta
from typing import Any

from micro_projects.disclosure.open_data.tables.input_types import Disclosure
from micro_projects.disclosure.open_data.tables.value_formats import instant, midnight

STAGES = {
    "money.commit": "funded",
    "project.invite": "procuring",
    "project.awarded_elsewhere": "procuring",
    "money.contract": "contracted",
    "project.start": "executing",
    "project.suspend": "suspended",
    "project.resume": "executing",
    "money.replace": "procuring",
    "project.acceptance_requested": "acceptance",
    "project.rectify": "rectifying",
    "project.rectified": "acceptance",
    "notice.E3": "accepted",
    "project.account_drafted": "settling",
    "notice.E4": "settled",
    "money.terminate": "terminated",
    "project.terminated": "terminated",
}
"""The project stage that each entry kind leads to."""
READ_LATER = ("project.rectified", "project.account_drafted")
"""Entry kinds that format 0.1 ignored."""


def voids_acceptance(told: Disclosure) -> bool:
    """An upheld objection voids an acceptance, returning it to inspection or rectification."""
    return told.kind == "project.moved" and told.facts.get("became") in ("acceptance", "rectifying")


@dataclass(slots=True)
class Invitation:
    """An invitation to quote, with the entry that opened its quotations."""

    number: int
    seen: Disclosure
    opened: Disclosure | None = None

    @property
    def ocds_method(self) -> str | None:
        """Return the OCDS procurement method; None for a platform, whose method is not known here."""
        method = self.seen.facts.get("method", "")
        if method == "paper_quotations":
            return "limited" if len(self.quotations) > 1 else "direct"
        return {"single": "direct", "supplier_list": "selective", "platform": None}.get(method, "open")

    @property
    def quotations(self) -> list[dict[str, Any]]:
        return list(self.opened.facts.get("quotations", ())) if self.opened else []


@dataclass(slots=True)
class Contribution:
    """The money that partners or residents contributed under one agreement."""

    number: int
    name: str
    """The contributor's chosen public name; empty if redacted."""
    fen: int = 0


@dataclass(slots=True)
class Award:
    number: int
    seen: Disclosure
    fen: int
    firm: dict[str, str]
    cancelled: Disclosure | None = None
    invitation: int = field(default=0, kw_only=True)
    """The number of the invitation that the winning quotation answered."""
    corrected: bool = field(default=False, kw_only=True)


@dataclass(slots=True)
class Milestone:
    number: int
    plan: dict[str, Any]
    verified: Disclosure | None = None
    returned: int = 0
    moved: int = field(default=0, kw_only=True)
    """The number of days by which the due date is known to have moved."""
    dropped: bool = field(default=False, kw_only=True)
    """Whether its contract ended before it was verified."""
    submitted: Disclosure | None = field(default=None, kw_only=True)
    """Its latest submission, unless that was sent back. Earlier releases did not disclose submissions."""

    @property
    def due_on(self) -> date:
        """Return the milestone's due date, including postponements."""
        return date.fromisoformat(self.plan["due_on"]) + timedelta(days=self.moved)


@dataclass(slots=True)
class Change:
    """A change to a running contract: a variation (`V1`) or an extension after a suspension (`S1`)."""

    id: str
    seen: Disclosure
    why: str
    fen: int = 0
    days: int = 0
    scope: bool = False


@dataclass(slots=True)
class Contract:
    number: int
    seen: Disclosure
    award: int
    firm: dict[str, str]
    signed_fen: int
    milestones: list[Milestone]
    changes: list[Change] = field(default_factory=list)
    ended: Disclosure | None = None

    @property
    def fen(self) -> int:
        """Return the contract's value including changes, in fen."""
        return self.signed_fen + sum(change.fen for change in self.changes)

    @property
    def days(self) -> int:
        """Return the days added to the contract by variations and suspensions."""
        return sum(change.days for change in self.changes)

    @property
    def ends_on(self) -> date:
        """Return the contract's last day, including extensions."""
        return self.last_day(self.days)

    def last_day(self, more: int) -> date:
        """Return the contract's original last day plus `more` days."""
        return date.fromisoformat(self.seen.facts["ends_on"]) + timedelta(days=more)


@dataclass(slots=True)
class Payment:
    """A payment to a contractor. `withheld` is the amount moved to the retention account."""

    seen: Disclosure
    contract: Contract | None
    firm: dict[str, str]
    """The payee: the contractor, or the company that made repairs in its place."""
    kind: str
    paid: int
    withheld: int
    reversed: Disclosure | None = None
    """The entry that reversed the payment and freed its invoice, if any."""
    sending_entry: Disclosure | None = None
    """The latest entry about its sending after the release."""

    @property
    def sending_facts(self) -> Mapping[str, Any]:
        """The latest facts about its sending."""
        return (self.sending_entry or self.seen).facts

    @property
    def sending(self) -> str:
        """``sent``, ``unsent`` or ``unrecorded``."""
        if self.reversed and self.reversed.facts.get("cause") == "unsent":
            return "unsent"
        return str(self.sending_facts.get("sending", "unrecorded"))


@dataclass(slots=True)
class Transaction:
    """A transfer to a contractor; negative for money returned."""

    seen: Disclosure
    contract: Contract | None
    """None if the contract's facts are redacted."""
    firm: dict[str, str]
    fen: int
    day: str = ""
    """The real day, for a paper."""

    @property
    def at(self) -> str:
        return midnight(self.day) if self.day else instant(self.seen.at)


@dataclass(slots=True)
class Variation:
    number: int
    seen: Disclosure
    state: str = "proposed"
    effective: Disclosure | None = None


def follows_replacement(entry: Disclosure) -> bool:
    """Return whether the entry only frees more money of a contract that was replaced earlier."""
    return entry.kind == "money.replace" and "contract" in entry.facts
