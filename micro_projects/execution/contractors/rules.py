"""Pure rules for contractors (承接单位): credit codes, registration data, records and suspension grounds."""

from __future__ import annotations

from dataclasses import dataclass
from unicodedata import normalize

from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, Refusal

_CREDIT_CODE_ALPHABET = "0123456789ABCDEFGHJKLMNPQRTUWXY"
"""Characters of a unified social credit code (GB 32100-2015): digits and capitals except I, O, S, V, Z."""
KINDS = {
    "company": N_("企业或个体户"),
    "social": N_("社会组织"),
    "individual": N_("个人（如维修师傅）"),
    "staff": N_("个人（凭票报销）"),
    "seller": N_("商家（凭票直接收款）"),
}
PAYEE_KINDS = ("staff", "seller")
"""The payees of receipt claims. They are not in the register and take no contracts."""
SOCIAL_PREFIX = "5"
"""Credit codes issued by the civil affairs authorities, which register social organisations, start with this."""


def check_sign(first: str) -> str:
    """Compute a credit code's check character from its first 17; the weights are powers of 3 modulo 31."""
    total = sum(
        _CREDIT_CODE_ALPHABET.index(char) * pow(3, position, 31) for position, char in enumerate(first)
    )
    return _CREDIT_CODE_ALPHABET[-total % 31]


def credit_code(typed: str) -> str:
    """Normalise an entered credit code: half-width, upper case, no spaces."""
    return "".join(normalize("NFKC", typed).split()).upper()


def is_credit_code(code: str) -> bool:
    """Return whether `code` has 18 valid characters and the correct check character."""
    return len(code) == 18 and set(code) <= set(_CREDIT_CODE_ALPHABET) and check_sign(code[:17]) == code[17]


@dataclass(frozen=True, slots=True)
class Registration:
    """A contractor's registration data. `holders` are shareholders with 25% or more and are never public."""

    name: str
    credit_code: str
    address: str
    phone: str
    owner: str
    """The legal representative (法定代表人); public, as in the national company register."""
    holders: tuple[str, ...] = ()

    def marked(self) -> list[tuple[str, str]]:
        """Return the (kind, value) pairs used to detect related parties: address, phone and people's names."""
        people = {self.owner, *self.holders}
        details = [
            ("address", self.address),
            ("phone", self.phone),
            *(("name", name) for name in sorted(people)),
        ]
        return [(kind, value) for kind, value in details if value]  # two blanks are not a link


@dataclass(frozen=True, slots=True)
class PerformanceRecord:
    """A contractor's performance record (履约记录), computed from project data and never entered by hand."""

    contracts: int
    replaced: int
    """Contracts that ended early because the contractor was replaced."""
    steps: int
    """Milestones and acceptance requests that are completed or overdue, and late rectifications."""
    late: int
    """How many of `steps` missed their deadline."""
    returned: int
    """Milestones sent back by a supervisor or worker."""
    failed: int
    """Acceptances that needed rectification."""
    findings: int
    answers: int
    """Residents who answered whether the problem was solved."""
    solved: int
    penalty: Money
    terminated: int = 0
    """Contracts whose project was terminated before acceptance."""

    @property
    def on_time(self) -> int | None:
        """The percentage of deliveries, acceptance requests and rectifications on time; None if none."""
        return (self.steps - self.late) * 100 // self.steps if self.steps else None

    @property
    def fixed(self) -> int | None:
        """The percentage of surveyed residents who said their problem was solved; None without answers."""
        return self.solved * 100 // self.answers if self.answers else None


NEW = PerformanceRecord(
    contracts=0,
    replaced=0,
    steps=0,
    late=0,
    returned=0,
    failed=0,
    findings=0,
    answers=0,
    solved=0,
    penalty=ZERO,
)
"""The record of a contractor that has never had a contract."""


GROUNDS = {
    "replaced": N_("因单位的原因，合同提前终止"),
    "terminated": N_("因单位的原因，项目终止"),
    "false_evidence": N_("提交的佐证不真实"),
    "defect": N_("质保期内的缺陷到期没有修好"),
}
"""Grounds for suspending a contractor for the cycle rules' `suspension_months`.

A person decides each one, at most once per ground and project.
"""
HEARING_DAYS = 5
"""The working days that a contractor has to answer before its suspension can be decided."""
NO_SUSPENSION = Refusal(
    "no_suspension", N_("未找到该暂停承接事项。"), N_("请从“待办”或承接单位的页面进入。"), 404
)
STILL_HEARING = Refusal(
    "suspension_still_hearing",
    N_("该单位可在%(until)s前说明情况，此前不得决定暂停承接。"),
    N_("请在期限届满后再作决定；如不予暂停，现在即可提交。"),
)
