"""Pure detection of related bidders and of conflicts of interest with staff and supervisors (X3).

Names, phone numbers and addresses are compared as keyed hashes ("marks", see `community.people.matching`).
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from itertools import combinations

from micro_projects.kernel.refusal import N_

Mark = tuple[str, bytes]
"""A kind (`name`, `phone` or `address`) and its keyed hash."""

WHYS = {
    "address": N_("地址相同"),
    "phone": N_("电话相同"),
    "name": N_("法定代表人或持股25%以上的股东同名"),
    "person": N_("由同一个人代表"),
    "declared": N_("曾申报在该单位任职或与其有往来"),
    "kin": N_("有亲属在该单位"),
}
"""Labels for the kinds of relationship."""
OVERSEERS = {
    "officer": N_("街道专员"),
    "worker": N_("社区工作者"),
    "finance": N_("财务"),
    "author": N_("提案人"),
    "supervisor": N_("居民监督员"),
    "council_member": N_("议事会成员"),
}
"""Labels for the roles whose holders are compared with every bidder."""


@dataclass(frozen=True, slots=True)
class Bidder:
    """A bidder's representative, credit code and the hashes of its details in the past year."""

    id: int
    person_id: int
    credit_code: str
    marks: frozenset[Mark]
    name: str = ""
    """Folded by `matching.fold_name`."""


@dataclass(frozen=True, slots=True)
class Overseer:
    """A person who decides or supervises, with the interests they declared in the council's register."""

    person_id: int
    role: str
    marks: frozenset[Mark] = frozenset()
    credit_codes: frozenset[str] = frozenset()
    kin: Mapping[int, frozenset[Mark]] | None = None
    """The hashes of relatives on the roll, keyed by person id."""
    organisations: frozenset[str] = frozenset()
    """The declared names, folded like a bidder's."""


@dataclass(frozen=True, slots=True)
class Tie:
    """A relationship between a bidder (`firm`) and another bidder (`other`) or an overseer (`person`)."""

    firm: int
    why: str
    other: int | None = None
    person: int | None = None
    role: str = ""


def links(bidders: Sequence[Bidder]) -> list[Tie]:
    bidder_ties = []
    for first, second in combinations(sorted(bidders, key=lambda bidder: bidder.id), 2):
        bidder_ties += [
            Tie(first.id, reason, other=second.id)
            for reason in _list_shared_details(first.marks, second.marks)
        ]
    return bidder_ties


def ties(bidders: Sequence[Bidder], overseers: Sequence[Overseer]) -> list[Tie]:
    return [
        Tie(bidder.id, reason, person=overseer.person_id, role=overseer.role)
        for bidder in sorted(bidders, key=lambda bidder: bidder.id)
        for overseer in overseers
        for reason in _list_conflict_reasons(bidder, overseer)
    ]


def _list_conflict_reasons(bidder: Bidder, overseer: Overseer) -> list[str]:
    reasons = (
        ["person"]
        if overseer.person_id == bidder.person_id
        else _list_shared_details(bidder.marks, overseer.marks)
    )
    if bidder.credit_code in overseer.credit_codes or bidder.name in overseer.organisations:
        reasons.append("declared")
    # A relative's phone and address are the member's own household's, so only the person or name is compared.
    names = {mark for mark in bidder.marks if mark[0] == "name"}
    if any(kin == bidder.person_id or names & marks for kin, marks in (overseer.kin or {}).items()):
        reasons.append("kin")
    return reasons


def _list_shared_details(marks: frozenset[Mark], other_marks: frozenset[Mark]) -> list[str]:
    shared = {kind for kind, _ in marks & other_marks}
    return [reason for reason in WHYS if reason in shared]


def independent(bidders: Sequence[int], found: Sequence[Tie]) -> int:
    """Return the number of independent bidders, counting each group of related bidders once."""
    group = {bidder: bidder for bidder in bidders}
    for tie in found:
        if tie.other is not None and tie.firm in group and tie.other in group:
            target_group = group[tie.firm]
            merged_group = group[tie.other]
            group = {
                bidder: target_group if current_group == merged_group else current_group
                for bidder, current_group in group.items()
            }
    return len(set(group.values()))
