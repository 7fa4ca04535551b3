"""The duties that a community must fill, and which of them need different people."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from difflib import SequenceMatcher
from itertools import combinations, product
from typing import NamedTuple

from micro_projects.community.people.role_conflicts import PAIRS
from micro_projects.community.people.roll.blind_index_rules import initials
from micro_projects.kernel.money import Money
from micro_projects.kernel.rare_characters import fold_letters
from micro_projects.kernel.refusal import N_, Refusal

FEWEST_MEMBERS = 3
MOST_MEMBERS = 60
TERM_YEARS = 5
"""The term of the residents' committee and of its supervisors, by law."""
SIMILAR_NAMES = N_("“%(first)s”与“%(second)s”姓名相近，将按两人分别登记。如为同一人，请返回修改。")
NO_WORKBOOK = Refusal(
    "sole_community",
    N_("本系统仅设一个社区，不支持导入辖区表格。"),
    N_("请在“系统管理”中登记人员，在“社区设置”中添加网格。"),
)


class Duty(NamedTuple):
    """A role's label and what its holder does, as message ids."""

    label: str
    description: str


DUTIES = {
    "admin": Duty(N_("管理员"), N_("管理账号和角色。")),
    "moderator": Duty(N_("议事会召集人"), N_("制定年度计划，召集和主持会议。")),
    "worker": Duty(N_("社区工作者"), N_("接待居民、发放邀请码、张贴公示、经办项目。")),
    "officer": Duty(N_("审批人"), N_("初审提案、批准立项、签订合同、验收项目、答复异议。")),
    "district": Duty(N_("复核人"), N_("处理对审批决定和异议答复的申诉，接办逾期事项。")),
    "finance": Duty(N_("财务"), N_("拨付款项，办理决算。")),
    "affairs": Duty(
        N_("居务监督委员会"),
        N_("监督抽签和补选，受理有关资金和廉洁问题的反映。居委会成员及其近亲属不得担任。"),
    ),
    "auditor": Duty(N_("审计员"), N_("事后抽查项目和账目。")),
}
ALL_DUTIES = DUTIES | {"committee": Duty(N_("社区党委 · 居委会"), N_("组织补选，登记换届。"))}
"""With the one that a council can do without."""
# Besides the pairs that auditors are warned about: those where one person would block a two-person step.
_SEPARATE = PAIRS | {
    frozenset(pair)
    for pair in (
        ("admin", "worker"),
        ("officer", "district"),
        ("officer", "worker"),
        ("moderator", "affairs"),
        ("moderator", "officer"),
        ("moderator", "district"),
    )
}


class Member(NamedTuple):
    """A council member. One with a household is also put on the roll."""

    name: str
    phone: str = ""
    household: str = ""


@dataclass(frozen=True, slots=True)
class Setup:
    """The wizard's answers. Equal names mean the same person."""

    name: str
    budget: Money
    preset: str
    members: Sequence[Member]
    holders: Mapping[str, str]
    """A name for each key of `DUTIES`."""
    features: Sequence[str] = ()
    term_until: date | None = None
    """The first day after the present term; by default, `TERM_YEARS` from today."""
    has_objection_box: bool | None = None
    """None leaves it to the preset."""
    decided_by: str | None = None
    """``residents`` or ``council``, for projects of any size; None leaves it to the preset."""
    carries_over: bool = False
    """Whether all money left at the year's end passes to the next year."""


def list_separate_duties(role: str) -> list[str]:
    """Return the duties that the holder of `role` must leave to others."""
    return [other for other in ALL_DUTIES if frozenset({role, other}) in _SEPARATE]


def find_clash(role: str, holders: Mapping[str, str]) -> str | None:
    """Return an earlier duty that has the same holder as `role` but needs another person."""
    earlier = list(DUTIES)[: list(DUTIES).index(role)]
    separate = (other for other in list_separate_duties(role) if other in earlier)
    return next(
        (other for other in separate if fold_letters(holders[other]) == fold_letters(holders[role])), None
    )


def suggest_term_end(today: date) -> date:
    return today + timedelta(days=round(365.25 * TERM_YEARS))


def find_similar_names(typed: Iterable[str], known: Iterable[str] = ()) -> list[tuple[str, str]]:
    """Return each typed name with any other of which it could be a misspelling, such as 李秀瑛 and 李秀英."""
    names = list(dict.fromkeys(typed))
    pairs = (*combinations(names, 2), *product(names, known))
    return [
        (first, second) for first, second in pairs if _are_similar(fold_letters(first), fold_letters(second))
    ]


def _are_similar(first: str, second: str) -> bool:
    """Return whether one character was added, or changed for one with the same initial sound."""
    matching = sum(block.size for block in SequenceMatcher(None, first, second).get_matching_blocks())
    if not matching or max(len(first), len(second)) - matching != 1:
        return False
    return len(first) != len(second) or first.isascii() or bool(initials(first) & initials(second))
