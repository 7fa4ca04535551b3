"""The lines that the auditor must confirm once a list is paired with the ledger, whatever their wording."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from hashlib import sha256

from micro_projects.execution.money.bank.comparison.line_rules import PAYMENT, REFUND
from micro_projects.execution.money.bank.comparison.rules import Comparison, ListLine
from micro_projects.kernel.money import ZERO
from micro_projects.kernel.refusal import N_
from micro_projects.tables.row_kinds import LEAVE_OUT

ONLY_LIST = N_("账簿中没有")
OTHER_PAYEE = N_("收款人与账簿不同")
STANDS_OUT = N_("与账簿一致，但另有备注或有相同的行")
OPTIONS = (PAYMENT, REFUND, LEAVE_OUT)


@dataclass(frozen=True)
class Check:
    """Lines that are asked about for one reason. One answer can stand for all that have none of their own."""

    why: str
    lines: Sequence[ListLine]

    @cached_property
    def label(self) -> str:
        """What the common answer is stored under. It lapses when the lines change, so covers none unseen."""
        return sha256(repr((self.why, self.lines)).encode()).hexdigest()[:16]


def label_line(line: ListLine) -> str:
    return f"{line.sheet}!{line.line}"


def list_checks(found: Comparison) -> list[Check]:
    """Return the payments that would be published as differences, and the agreed ones that may have paired wrongly.

    Leaving a line out only frees a payment for the others, so no answer gives rise to a further check.
    """
    rivals = {(line.amount, line.name) for line in found.only_list}
    groups = {
        ONLY_LIST: found.only_list,
        OTHER_PAYEE: [line for _, line in found.other_payee],
        STANDS_OUT: [
            line for _, line in found.agreed if line.is_remarked or (line.amount, line.name) in rivals
        ],
    }
    # A line is a refund only because the auditor has said so.
    return [
        Check(why, payments)
        for why, lines in groups.items()
        if (payments := sorted(line for line in lines if line.amount < ZERO))
    ]


def find_answers(checks: Sequence[Check], told: Mapping[str, str]) -> dict[ListLine, str]:
    """Return the answer for each line that is asked about; "" while it has none."""
    answers = {}
    for check in checks:
        common = told.get(check.label)
        for line in check.lines:
            answer = told.get(label_line(line), common)
            answers[line] = answer if answer in OPTIONS else ""
    return answers
