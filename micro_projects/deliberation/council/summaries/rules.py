"""Pure rules of the open discussion: how long it lasts, what delays its summary and who may write it."""

from __future__ import annotations

from collections.abc import Mapping, Set
from datetime import datetime, timedelta

from micro_projects.community.places.calendar_rules import Calendar, add_working_days
from micro_projects.kernel.refusal import N_, Refusal

LONGEST_SUMMARY = 2000
TIME_TO_REVISE = timedelta(days=2)
"""How long the discussion outlasts notice D1 if authors cannot amend or merge during it, and a reopening."""
NO_COMMENTS = "讨论期间，各提案没有收到评论或提问，按现有文本交付表决。"  # zh only
"""The drafted summary of a discussion without comments."""

STATUSES = {
    "ready": N_("可撰写小结"),
    "prior_review": N_("讨论中，待前置审议"),
    "notice": N_("讨论中，待提议公开生效"),
    "running": N_("正在讨论"),
    "held": N_("待异议办结或补充公示期满"),
    "rerun": N_("异议成立，待提案人修改文本"),
    "no_opinion": N_("待街道专员就当前版本出具专业意见"),
    "price": N_("价格超过上限，待提案人修改文本"),
    "question": N_("待答复居民提问"),
    "merge": N_("待提案人答复合并建议"),
    "missed": N_("未能列入本批次表决，可转入下一批次，附议保留"),
}

NOT_OPEN = Refusal(
    "no_open_discussion",
    N_("本批次暂无待撰写小结的提案。"),
    N_("小结可能已公开，或提案已改为开会商议。请在本页查看最新情况。"),
)
NOT_READY = Refusal(
    "summary_not_ready",
    N_("目前各提案均不具备撰写小结的条件。"),
    N_("请查看本页所列各提案的待办事项，办结后再撰写小结。"),
)
HAS_COMMENTS = Refusal(
    "summary_has_comments",
    N_("已有评论、提问，或踏勘、走访、协商会、观点征集的记录，草拟的小结不再适用。"),
    N_("请在提案页查阅后修改小结。"),
    422,
)
NOT_YOUR_TURN = Refusal(
    "summary_not_yours",
    N_("这些提案的小结不得由您撰写。"),
    N_("小结由召集人撰写；如召集人须回避或已逾期，由无须回避的成员撰写。您也可要求开会商议。"),
    403,
)
ALREADY_REQUESTED = Refusal(
    "deliberation_already_requested",
    N_("您已提出开会商议的要求。"),
    N_("提出要求的成员达到三分之一时，即改为开会商议。"),
)


def compute_discussion_end(
    began_at: datetime,
    written_at: datetime,
    notice_days: int,
    calendar: Calendar,
    *,
    could_revise: bool = False,
) -> datetime:
    """Return the earliest time for a summary. An amended text stays open for as long as a notice."""
    earliest = began_at if could_revise else began_at + TIME_TO_REVISE
    return max(earliest, add_working_days(written_at, notice_days, calendar))


def find_wait(
    ends_at: datetime, asked_at: datetime | None, offered_at: datetime | None, now: datetime
) -> str:
    """Return what an assessed proposal still waits for.

    Questions and offers after `ends_at` delay nothing, or one person could stall the summary.
    """
    if now < ends_at:
        return "running"
    if asked_at and asked_at < ends_at:
        return "question"
    return "merge" if offered_at and offered_at < ends_at else "ready"


def count_requests_needed(members: int) -> int:
    return max(1, (members + 2) // 3)


def needs_stand_in(moderator_ids: Set[int], recused_ids: Mapping[int, Set[int]]) -> bool:
    """Return whether some proposal has no impartial moderator. `recused_ids` is keyed by proposal id."""
    return any(moderator_ids <= person_ids for person_ids in recused_ids.values())
