"""The duties that a community must fill, and which of them need different people."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from micro_projects.community.people.role_conflicts import PAIRS
from micro_projects.kernel.money import Money
from micro_projects.kernel.rare_characters import fold_letters
from micro_projects.kernel.refusal import N_, Refusal

FEWEST_MEMBERS = 3
MOST_MEMBERS = 60
TERM_YEARS = 3
NO_WORKBOOK = Refusal(
    "sole_community",
    N_("这里只有一个社区，不能用辖区表格添加。"),
    N_("请在“账号和角色”里登记人员，在“社区设置”里添加网格。"),
)


class Duty(NamedTuple):
    """A role's label and what its holder does, as message ids."""

    label: str
    description: str


DUTIES = {
    "admin": Duty(N_("管理员"), N_("管理账号和角色。")),
    "moderator": Duty(N_("议事会召集人"), N_("制定年度计划，召集和主持会议。")),
    "worker": Duty(N_("社区工作者"), N_("接待居民、发邀请码、张贴公示、经办项目。")),
    "officer": Duty(N_("审批人"), N_("初审提案、批准立项、签合同、验收，并答复异议。")),
    "district": Duty(N_("复核人"), N_("处理对审批和异议答复的申诉，接手逾期的事项。")),
    "finance": Duty(N_("财务"), N_("拨付款项，办理决算。")),
    "affairs": Duty(N_("居务监督委员会"), N_("监督抽签和补选，受理资金和廉洁问题的反映。")),
    "auditor": Duty(N_("审计员"), N_("事后抽查项目和账目。")),
}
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


def list_separate_duties(role: str) -> list[str]:
    """Return the duties that the holder of `role` must leave to others."""
    return [other for other in DUTIES if frozenset({role, other}) in _SEPARATE]


def find_clash(role: str, holders: Mapping[str, str]) -> str | None:
    """Return an earlier duty that has the same holder as `role` but needs another person."""
    earlier = list(DUTIES)[: list(DUTIES).index(role)]
    separate = (other for other in list_separate_duties(role) if other in earlier)
    return next(
        (other for other in separate if fold_letters(holders[other]) == fold_letters(holders[role])), None
    )
