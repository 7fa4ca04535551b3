"""Pure rules for audit samples and the vote check: answers, who may ask, and errors."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass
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
DENIALS = ("no", "nobody")
REVIEWS = {"upheld": N_("否认属实，或未能推翻"), "cleared": N_("经再次核实，确系本人所投")}
RETRIES = {
    "cleared": N_("已联系上，确系本人所投"),
    "upheld": N_("对方否认投过票，或查无此人"),
    "unreached": N_("仍未能取得联系"),
}
"""What the reviewer can find on trying a voter whom the caller did not reach."""
_HOUSEHOLD_REVIEWS = REVIEWS | {"cleared": N_("经再次核实，确系本人或本户所投")}
_HOUSEHOLD_RETRIES = RETRIES | {"cleared": N_("已联系上，确系本人或本户所投")}
CHECK_DAYS = 5
"""Working days after which others may step in for a member or the reviewer."""
_MEMBERS = ("council_member", "moderator", "affairs")
_OVERSEERS = ("district", "affairs", "auditor")
CHECKER_ROLES = ("council_member", "moderator", *_OVERSEERS)
_TEAM = 4
"""How many members share the calls. Each one more is somebody more to wait for."""
CHECKERS = {"affairs": N_("居务监督委员会"), "district": N_("区专员")}
"""With the first three outcomes below, only in the entries of releases up to 1.5.0."""
CHECK_OUTCOMES = {
    "checked": N_("已核查，抽中者无人否认"),
    "denied": N_("已核查，有选票被否认或查无此人"),
    "unchecked": N_("未经核查"),
    "proven": N_("已核查，可排除足以改变结果的虚假选票"),
    "unproven": N_("已核查，未能排除足以改变结果的虚假选票"),
    "repeat": N_("已核查，须重新投票"),
    "revote": N_("已核查，有入选项目存疑，由居民重新投票"),
    "council": N_("已核查，再次有入选项目存疑，改由议事会表决"),
}
"""Only the checks of release 2.0.0 end in ``repeat``, which voids the whole round."""
REST_DECIDED_BY = {"revote": "residents", "council": "council"}
"""The outcomes that adopt only the safe winners, and who then decides the rest."""
FOUND_FALSE_BALLOTS = ("repeat", *REST_DECIDED_BY)


@dataclass(frozen=True, slots=True)
class Checkers:
    """The holders of `CHECKER_ROLES` with their roles, and those of them who can act today."""

    roles: Mapping[int, Collection[str]]
    present: set[int]
    doubted: set[int]
    """Those whom one administrator could have invented or taken over."""

    def share_calls(self, involved: Iterable[set[int]], random: Random) -> list[int | None]:
        """Return a member for each voter, other than those `involved` with that voter; None if there is none."""
        members = sorted(self._select(_MEMBERS) & self.present - self.doubted)
        random.shuffle(members)
        members.sort(key=lambda member: "district" in self.roles[member])  # who follows up should not ask
        callers: list[int | None] = []
        for excluded in involved:
            team = [member for member in members if member not in excluded][:_TEAM]
            callers.append(min(team, key=callers.count, default=None))
        return callers

    def find_callers(self, caller_id: int | None, involved: set[int], is_overdue: bool) -> set[int]:
        """Return who may ask a voter: their own caller until it is overdue, and then anybody uninvolved."""
        return self._find_first(
            [] if is_overdue else [{caller_id}, self._select(_MEMBERS)], involved, is_overdue
        )

    def find_reviewers(self, caller_id: int | None, involved: set[int], is_overdue: bool) -> set[int]:
        """Return who may follow up a denial: the reviewer, then other overseers, and its caller only as the last."""
        groups = [*([] if is_overdue else [("district",)]), _OVERSEERS, CHECKER_ROLES]
        return self._find_first([self._select(roles) - {caller_id} for roles in groups], involved, is_overdue)

    def _find_first(
        self, groups: Iterable[Collection[int | None]], involved: set[int], is_overdue: bool
    ) -> set[int]:
        """Return the free people of the first group that has any, else all. The doubted serve if nobody else can."""
        uninvolved = self.present - involved
        free = uninvolved - self.doubted or (uninvolved if is_overdue else set())
        return next(filter(None, map(free.intersection, groups)), free)

    def _select(self, roles: Collection[str]) -> set[int]:
        return {person_id for person_id, held in self.roles.items() if any(role in held for role in roles)}


def answers(unit: str) -> dict[str, str]:
    """Return answer code → label for the voting `unit` (resident or household)."""
    return ANSWERS | OF_HOUSEHOLD if unit == "household" else ANSWERS


def list_choices(first_answer: str | None, unit: str) -> dict[str, str]:
    """Return what can be recorded for a call of the vote check, given its answer so far."""
    if first_answer is None:
        return answers(unit)
    if unit == "household":
        return _HOUSEHOLD_RETRIES if first_answer == "unreached" else _HOUSEHOLD_REVIEWS
    return RETRIES if first_answer == "unreached" else REVIEWS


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
    N_("本轮投票尚未核查完毕，暂不能确认结果。"),
    N_("请有核查任务的成员在“待办”中办理，核查结果公布后再表决。"),
)
ONLY_REPEAT = Refusal(
    "vote_must_be_repeated",
    N_("核查发现的虚假选票可能改变入选项目，不能确认结果。"),
    N_("请表决系统提出的作废动议，重新投票。"),
)
NO_ANSWERS = Refusal("no_check_answers", N_("尚未填写任何回答。"), N_("请至少为一名投票人选择回答。"), 422)
NOT_YOUR_CALL = Refusal(
    "not_your_call",
    N_("其中有投票人已核实完毕，或不由您核实，本次填写未保存。"),
    N_("请按本页现在的名单重新提交。"),
)
