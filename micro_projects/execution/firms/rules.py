"""What a firm says of itself (承接单位). Pure."""

from __future__ import annotations

from dataclasses import dataclass
from unicodedata import normalize

from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_

_SIGNS = "0123456789ABCDEFGHJKLMNPQRTUWXY"
"""统一社会信用代码 (GB 32100-2015): digits and capital letters without I, O, S, V, Z."""


def check_sign(first: str) -> str:
    """The last sign of a credit code, from its first 17: weights are powers of 3 modulo 31."""
    total = sum(_SIGNS.index(sign) * pow(3, place, 31) for place, sign in enumerate(first))
    return _SIGNS[-total % 31]


def credit_code(typed: str) -> str:
    """A code as it is kept: half-width, without spaces, in capitals."""
    return "".join(normalize("NFKC", typed).split()).upper()


def is_credit_code(code: str) -> bool:
    """Whether it is 18 signs of the standard and the last fits the others: else it was mistyped."""
    return len(code) == 18 and set(code) <= set(_SIGNS) and check_sign(code[:17]) == code[17]


@dataclass(frozen=True, slots=True)
class Said:
    """A firm as its licence says, and who holds a quarter of it or more (`holders`, never public)."""

    name: str
    credit_code: str
    address: str
    phone: str
    owner: str
    """法定代表人: public, as in the national register of firms."""
    holders: tuple[str, ...] = ()

    def marked(self) -> list[tuple[str, str]]:
        """What is compared with others, by kind."""
        people = {self.owner, *self.holders} - {""}  # of firms older than the question nobody knows
        return [
            ("address", self.address),
            ("phone", self.phone),
            *(("name", name) for name in sorted(people)),
        ]


@dataclass(frozen=True, slots=True)
class Record:
    """How a firm has done (履约记录): counted from what happened, never typed."""

    contracts: int
    replaced: int
    """Contracts that ended before their time because another firm took over."""
    steps: int
    """Milestones, requests for acceptance and rectifications that were done, or are overdue."""
    late: int
    """Those of them not done by their date."""
    returned: int
    """Milestones sent back by a supervisor or worker."""
    failed: int
    """Acceptances that were not passed."""
    findings: int
    answers: int
    """Residents who said whether it was solved."""
    solved: int
    penalty: Money
    terminated: int = 0
    """Contracts that ended with their project, before its acceptance."""

    @property
    def on_time(self) -> int | None:
        """Percent of dated steps done in time; None while there was none."""
        return (self.steps - self.late) * 100 // self.steps if self.steps else None

    @property
    def fixed(self) -> int | None:
        """Percent of answers that say it was solved; None without any."""
        return self.solved * 100 // self.answers if self.answers else None


NEW = Record(0, 0, 0, 0, 0, 0, 0, 0, 0, ZERO)
"""Of a firm that was never contracted."""


GROUNDS = {
    "replaced": N_("因单位的原因，合同提前终止"),
    "terminated": N_("因单位的原因，项目终止"),
    "false_evidence": N_("提交的佐证不真实"),
    "defect": N_("质保期内的缺陷到期没有修好"),
}
"""Facts after which a firm is not to quote for the rule pack's months (`suspension_months`).

Each leads to it, once for each project, but for a notice that fell; nobody chooses whether.
"""
