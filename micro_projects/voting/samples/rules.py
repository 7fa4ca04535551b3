"""Pure rules for audit samples: answers, allowed states and errors."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from random import Random

from micro_projects.kernel.refusal import N_, Refusal

PURPOSE = "marks"
ANSWERS = {
    "yes": N_("是本人投的"),
    "no": N_("没有投过"),
    "nobody": N_("此处没有这位成年居民"),
    "unreached": N_("未能取得联系"),
}
OF_HOUSEHOLD = {"yes": N_("是本人或家人投的"), "no": N_("家中无人投过票")}
"""Answer labels for household rounds."""
AFTER = ("closed", "entering", "reconciled", "counted", "adopted")
"""Round states in which roll marks no longer change."""
_CHECK_SIZE = 10
CHECK_DAYS = 5
"""Working days after closing in which the result waits for the vote check. `verify` repeats both numbers."""
CHECKERS = {"affairs": N_("居务监督委员会"), "district": N_("区专员")}
CHECK_OUTCOMES = {
    "checked": N_("已核查，抽中者无人否认"),
    "denied": N_("已核查，有选票被否认或查无此人"),
    "unchecked": N_("未经核查"),
}


def pick_voters(groups: Iterable[Collection[int]], random: Random) -> list[int]:
    """Pick `_CHECK_SIZE` voters at random, using up each group before the next. Groups may overlap."""
    picked: list[int] = []
    for group in groups:
        left = sorted(set(group).difference(picked))
        picked += random.sample(left, min(len(left), _CHECK_SIZE - len(picked)))
    return picked


def answers(unit: str) -> dict[str, str]:
    """Return answer code → label for the voting `unit` (resident or household)."""
    return ANSWERS | OF_HOUSEHOLD if unit == "household" else ANSWERS


NOT_CLOSED = Refusal(
    "marks_still_change",
    N_("投票尚未截止，名册登记仍可能变动，无法抽查。"),
    N_("请在投票截止并公布登记校验值后再抽查。"),
)
WRONG_SIZE = Refusal(
    "sample_size",
    N_("抽查数量须在1至%(most)s之间。"),
    N_("名册上共有%(most)s条投票登记，请填写不超过该数量的整数。"),
    422,
)
NO_SAMPLE = Refusal("no_mark_sample", N_("未找到该次抽查。"), N_("请从本轮的抽查页面查找。"), 404)
NOT_ASKED = Refusal("not_asked", N_("本次抽查未抽中您，或尚未抽签。"), N_("仅被抽中的居民需要回答。"), 403)
ANSWERED = Refusal(
    "mark_answered", N_("回答已提交，无法修改。"), N_("如有错误，请告知审计员，由其在报告中说明。")
)
UNKNOWN_ANSWER = Refusal(
    "unknown_mark_answer", N_("请选择一项回答。"), N_("请确认是本人投票，还是未投过票。"), 422
)
NOT_ALL_ASKED = Refusal(
    "marks_not_all_asked",
    N_("尚有%(left)s个抽查对象未询问，无法公布结果。"),
    N_("如无法联系，请记为“未能取得联系”。"),
)
REPORTED = Refusal("sample_reported", N_("本次抽查结果已公布。"), N_("如需再次核查，请另行抽签。"))
CHECK_AWAITED = Refusal(
    "vote_check_awaited",
    N_("本轮投票尚未经第二人核查，暂不能确认结果。"),
    N_("请等待核查结果公布；%(until)s后仍未核查的，可以确认，并注明未经核查。"),
)
NOT_CHECKER_YET = Refusal(
    "vote_check_not_yours_yet",
    N_("本轮投票先由居务监督委员会核查。"),
    N_("%(until)s后仍未核查的，再请您核查。"),
    403,
)
ADMITTED_THEM = Refusal(
    "admitted_the_voters",
    N_("抽中的投票人中，有人的登记、账号或选票由您经手，您不能核查本轮投票。"),
    N_("请由未经手的居务监督委员或区专员核查。"),
    403,
)
CHECKER_UNPROVEN = Refusal(
    "vote_checker_unproven",
    N_("您的职务或密码是近期由一人单独办理的，暂不能核查投票。"),
    N_("请由其他居务监督委员或区专员核查。"),
    403,
)
