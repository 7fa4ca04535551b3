"""Pure rules for key trustees: the seats, deadlines and errors."""

from __future__ import annotations

import random
from collections.abc import Collection

from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.voting.trustees.mnemonics import LENGTH, NEEDED, SHARES

SEATS = {"moderator": N_("议事会召集人"), "affairs": N_("居务监督委员会"), "auditor": N_("审计员")}
"""The trustee seats in share order: a role held in the community or above it → its label."""
ASKED = 2
"""How many words a trustee types to confirm a share."""
RETURN_DAYS = 3
"""Working days after closing allowed for returning shares."""
STEPS = {"take": N_("领取密钥份额"), "return": N_("交回密钥份额")}
"""Labels of the steps for which a trustee can be late."""

NO_KEEPERS = Refusal("no_keepers", N_("本轮开票密钥未交由三人分别保管。"), N_("请查看本轮投票页面。"), 404)
NOT_A_KEEPER = Refusal(
    "not_a_keeper",
    N_("您不是本轮的密钥保管人。"),
    N_("召集人、居务监督委员会和审计员各保管一份。请核对您的角色和任期。"),
    403,
)
SEAT_TAKEN = Refusal(
    "seat_taken",
    N_("该份额已由%(name)s领取。"),
    N_("每个角色仅有一份密钥份额。如无法联系领取人，请提出作废动议，待本轮作废后重新组织投票。"),
    403,
)
ONE_SHARE = Refusal(
    "one_share",
    N_("您已领取本轮的一份密钥，每人只能保管一份。"),
    N_("请由担任该角色的其他人员领取。"),
    403,
)
TAKE_LATER = Refusal(
    "not_time_to_take", N_("当前无法领取密钥份额。"), N_("密钥份额须在选票冻结后、投票开始前领取。")
)
NOT_TAKEN = Refusal("share_not_taken", N_("您尚未领取密钥份额，无法核对。"), N_("请先领取，再核对。"))
CONFIRMED = Refusal(
    "share_confirmed",
    N_("您的密钥份额已完成核对，不再显示。"),
    N_("请妥善保管纸质记录，投票截止后需要使用。"),
)
WORDS_DIFFER = Refusal(
    "share_words_differ",
    N_("第%(at)d个词与您的份额不符。"),
    N_("请对照纸质记录重新输入。如抄录有误，请再次查看份额并更正。"),
    422,
)
NOT_KEPT_YET = Refusal(
    "keepers_missing",
    N_("开票密钥尚未全部分发给三名保管人，无法开始投票。"),
    N_("请三名保管人分别领取并核对份额，全部核对后将自动开始投票。"),
)
RETURN_LATER = Refusal(
    "not_time_to_return",
    N_("投票尚未截止，无法交回密钥份额。"),
    N_("为防止提前开票，份额须在投票截止并公布校验值后交回。"),
)
NEVER_OPENED = Refusal(
    "never_opened", N_("本轮选票不再开启，无需交回密钥份额。"), N_("纸质记录无需继续保留，可自行销毁。")
)
OPENED = Refusal(
    "opened_already", N_("选票已开启，您无需再交回份额。"), N_("纸质记录无需继续保留，可自行销毁。")
)
NOT_YOURS = Refusal(
    "another_share",
    N_("输入的密钥份额完整，但不是您在本轮保管的份额。"),
    N_("请核对纸质记录上的投票编号和保管人角色。"),
    422,
)
RETURNED = Refusal("share_returned", N_("您的密钥份额已交回。"), N_("无需重复交回，进展见本页。"))
NOT_TWO_YET = Refusal(
    "shares_missing", N_("交回密钥份额的保管人不足两名，无法开票。"), N_("请保管人尽快交回。")
)


def pick_confirmation_positions(chance: random.Random) -> tuple[int, ...]:
    """Pick at random the positions (from 1) of the words a trustee must type to confirm a share."""
    return tuple(sorted(chance.sample(range(1, LENGTH + 1), ASKED)))


def number_of(seat: str) -> int:
    """Return the index, from 0, of the key share that belongs to this trustee seat."""
    return list(SEATS).index(seat)


def are_all_confirmed(confirmed: Collection[object]) -> bool:
    return len(confirmed) == SHARES


def enough(returned: Collection[object]) -> bool:
    return len(returned) >= NEEDED
