"""A project's papers, as its log entries give them."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from hashlib import sha256
from typing import Any

from micro_projects.disclosure.open_data.tables.input_types import Disclosure
from micro_projects.disclosure.open_data.tables.versions import Version
from micro_projects.kernel.payee_codes import LOCAL_PREFIX, STAFF_PREFIX

_SPENDING = ("payment", "reimbursement")
_OF_CONTRACT = (*_SPENDING, "refund", "change")


@dataclass(slots=True)
class PaperRecord:
    """A confirmed paper. It counts until it is withdrawn."""

    seen: Disclosure
    withdrawn: Disclosure | None = None
    marks: list[str] = field(default_factory=list)
    postings: list[int] = field(default_factory=list)

    @property
    def facts(self) -> Mapping[str, Any]:
        return self.seen.facts

    @property
    def kind(self) -> str:
        return str(self.facts["paper_kind"])

    @property
    def day(self) -> str:
        return str(self.facts["happened_on"])

    @property
    def fen(self) -> int:
        return int(self.facts["fen"])

    @property
    def name(self) -> str:
        return str(self.facts.get("counterparty") or "")

    def has_like_name(self, other: PaperRecord) -> bool:
        """Return whether both name a party, and one name is part of the other."""
        short, long = sorted((self.name, other.name), key=len)
        return bool(short) and short in long


@dataclass(slots=True)
class Register:
    """A project's papers by number. A withdrawal's number leads to the paper that it withdraws."""

    by_number: dict[int, PaperRecord] = field(default_factory=dict)

    def list_all(self) -> list[PaperRecord]:
        """Return the papers as they happened, withdrawn ones too."""
        papers = (paper for number, paper in self.by_number.items() if paper.facts["number"] == number)
        return sorted(papers, key=lambda paper: paper.day)

    def list_standing(self, *kinds: str) -> list[PaperRecord]:
        return [paper for paper in self.list_all() if paper.kind in kinds and not paper.withdrawn]

    def find_latest(self, kind: str) -> PaperRecord | None:
        return next(reversed(self.list_standing(kind)), None)

    def sum_standing(self, *kinds: str) -> int:
        return sum(paper.fen for paper in self.list_standing(*kinds))

    def find_contract(self, paper: PaperRecord) -> PaperRecord | None:
        """Return the contract that a paper names. Those of release 2.0.0 have only a party, which may be shortened."""
        contracts = self.list_standing("contract")
        if number := paper.facts.get("balance_number"):
            numbered = [row for row in contracts if row.facts.get("balance_number") == number]
            contracts = numbered or [row for row in contracts if "balance_number" not in row.facts]
            return next((row for row in contracts if numbered or row.name == paper.name), None)
        if not paper.name:
            return next((row for row in reversed(contracts) if row.day <= paper.day), None)
        alike = filter(paper.has_like_name, contracts)
        return min(alike, key=lambda row: row.name != paper.name, default=None)

    def sum_contracts(self, version: Version) -> tuple[int, int]:
        """Return the amount signed and its changes, in fen. A contract that ended early counts at what was paid."""
        if version <= Version.V2_0:
            return self._sum_contracts_by_name()
        signed, varied = self.sum_standing("contract"), self.sum_standing("change")
        ended = list(map(self.find_contract, self.list_standing("ending")))
        for contract in (paper for paper in self.list_standing("contract") if paper in ended):
            own = [
                paper for paper in self.list_standing(*_OF_CONTRACT) if self.find_contract(paper) is contract
            ]
            signed += sum(
                paper.fen + paper.facts.get("withheld_fen", 0) for paper in own if paper.kind in _SPENDING
            )
            signed -= contract.fen + sum(paper.fen for paper in own if paper.kind == "refund")
            varied -= sum(paper.fen for paper in own if paper.kind == "change")
        return signed, varied

    def _sum_contracts_by_name(self) -> tuple[int, int]:
        """Sum as format 2.0 did, which took a party for any other whose name contains it."""
        signed, varied = self.sum_standing("contract"), self.sum_standing("change")
        for ending in self.list_standing("ending"):
            earlier = [paper for paper in self.list_standing("contract") if paper.day <= ending.day]
            if contract := next(filter(ending.has_like_name, earlier), None):
                paid = filter(ending.has_like_name, self.list_standing("payment"))
                refunds = filter(ending.has_like_name, self.list_standing("refund"))
                signed += sum(paper.fen + paper.facts.get("withheld_fen", 0) for paper in paid)
                signed -= contract.fen + sum(paper.fen for paper in refunds)
                for change in self.list_standing("change"):
                    is_its = not change.name and change.day <= ending.day and contract is earlier[-1]
                    varied -= change.fen * (is_its or ending.has_like_name(change))
        return signed, varied

    def find_due_day(self) -> str | None:
        """Return the last agreed day of completion, if any was agreed."""
        days = (paper.facts.get("until_on") for paper in reversed(self.list_standing("contract", "change")))
        return next(filter(None, days), None)

    def find_firm(self, paper: PaperRecord) -> dict[str, str]:
        """Return a paper's supplier or payee. A reimbursed person is not named."""
        if paper.kind == "reimbursement":
            return {"credit_code": f"{STAFF_PREFIX}PAPER", "name": ""}
        name = paper.facts.get("counterparty") or ""
        namesakes = (other for other in self.list_all() if name and other.facts.get("counterparty") == name)
        code = next(filter(None, (other.facts.get("credit_code") for other in (paper, *namesakes))), None)
        return {"credit_code": code or make_local_code(name), "name": name}


def make_local_code(name: str) -> str:
    """Return a stand-in for the credit code of a firm that is known only by name."""
    return LOCAL_PREFIX + sha256(name.encode()).hexdigest()[:12].upper()
