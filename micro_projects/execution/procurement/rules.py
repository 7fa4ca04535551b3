"""Who among bidders, and among those who decide or supervise, belongs together (X3). Pure.

Names, telephones and addresses come as marks, keyed hashes (`community.people.alike`): compared, never read.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from itertools import combinations

from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_

Mark = tuple[str, bytes]
"""``name``, ``phone`` or ``address``, and its hash."""

WHYS = {
    "address": N_("地址相同"),
    "phone": N_("电话相同"),
    "name": N_("法定代表人或持股25%以上的人同名"),
    "person": N_("由同一个人代表"),
    "declared": N_("申报过在这家单位任职或与它往来"),
    "kin": N_("亲属在这家单位"),
}
"""How two belong together."""
PAPERS = {"drawing": N_("图纸"), "bill": N_("工程量清单"), "other": N_("其他材料")}
"""What may go with an invitation, for firms to quote by."""
OVERSEERS = {
    "officer": N_("街道专员"),
    "worker": N_("社区工作者"),
    "finance": N_("财务"),
    "author": N_("提案人"),
    "supervisor": N_("居民监督员"),
    "council_member": N_("议事会成员"),
}
"""Who decides, checks or pays, and is compared with every bidder."""


@dataclass(frozen=True, slots=True)
class Bidder:
    """A firm that quoted: who speaks for it, and the marks it had in the last year."""

    id: int
    person_id: int
    credit_code: str
    marks: frozenset[Mark]


@dataclass(frozen=True, slots=True)
class Overseer:
    """Somebody who decides or supervises, with what they declared in the council's register."""

    person_id: int
    role: str
    marks: frozenset[Mark] = frozenset()
    credit_codes: frozenset[str] = frozenset()
    kin: Mapping[int, frozenset[Mark]] | None = None
    """Relatives who stand on the roll, with their marks."""


@dataclass(frozen=True, slots=True)
class Tie:
    """A firm belongs together with another (`other`), or with somebody who decides or supervises (`person`)."""

    firm: int
    why: str
    other: int | None = None
    person: int | None = None
    role: str = ""


def links(bidders: Sequence[Bidder]) -> list[Tie]:
    """Bidders that share a person, an address, a telephone, an owner or a large holder; each pair once a reason."""
    found = []
    for a, b in combinations(sorted(bidders, key=lambda one: one.id), 2):
        found += [Tie(a.id, why, other=b.id) for why in _shared(a.marks, b.marks)]
    return found


def ties(bidders: Sequence[Bidder], overseers: Sequence[Overseer]) -> list[Tie]:
    """Bidders tied to somebody who decides or supervises."""
    return [
        Tie(bidder.id, why, person=one.person_id, role=one.role)
        for bidder in sorted(bidders, key=lambda one: one.id)
        for one in overseers
        for why in _whys(bidder, one)
    ]


def _whys(bidder: Bidder, one: Overseer) -> list[str]:
    whys = ["person"] if one.person_id == bidder.person_id else _shared(bidder.marks, one.marks)
    if bidder.credit_code in one.credit_codes:
        whys.append("declared")
    # a relative's telephone or address is the member's own household: only the person or the name counts
    names = {mark for mark in bidder.marks if mark[0] == "name"}
    if any(kin == bidder.person_id or names & marks for kin, marks in (one.kin or {}).items()):
        whys.append("kin")
    return whys


def _shared(a: frozenset[Mark], b: frozenset[Mark]) -> list[str]:
    shared = {kind for kind, _ in a & b}
    return [why for why in WHYS if why in shared]


def independent(bidders: Sequence[int], found: Sequence[Tie]) -> int:
    """How many quotations there are when those that belong together count as one."""
    group = {bidder: bidder for bidder in bidders}
    for tie in found:
        if tie.other is not None and tie.firm in group and tie.other in group:
            one, other = group[tie.firm], group[tie.other]
            group = {bidder: one if of == other else of for bidder, of in group.items()}
    return len(set(group.values()))


VOID = {
    "unreadable": N_("有报价无法开启"),
    "procedure": N_("异议成立：程序不合规定"),
    "rescoped": N_("要做的内容改变了"),
}
"""Why nothing can be awarded by an invitation; the next one counts as the first."""


FIRM_SUSPENDED = "suspended"
"""Why an award fell, when no objection or replacement took it: its firm was suspended before it signed."""


def doubt(amount: Money, money: Money) -> str:
    """``above`` or ``far_below`` when a sum lies so far from what the project has that a digit may be wrong."""
    return "above" if amount > money else "far_below" if amount * 2 < money else ""
