"""Pure rules for whether a vote on paper came late enough after its proposal's notice (invariant 2)."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

from micro_projects.deliberation.council.paper_records.rules import VOTED_TOO_EARLY
from micro_projects.kernel.refusal import N_, Refusal

NOTICE_RUNNING = Refusal(
    "paper_notice_running",
    N_("开会时公示期尚未结束，不能表决。"),
    N_("公示%(notice)s于%(ends)s截止。请核对开会时间；如时间无误，请选择“未进行表决”，留待下次会议。"),
)
OBJECTED = Refusal("paper_objected", N_("针对该提案公示提出的异议，在开会时尚未办结。"), VOTED_TOO_EARLY.next)
INCOMPLETE = Refusal("paper_incomplete", N_("开会时，该提案的表决条件尚未齐备。"), VOTED_TOO_EARLY.next)
AWAITS_BOX = Refusal(
    "paper_awaits_box",
    N_("意见箱尚未核对，可先进行书面表决，待核对确认无异议后补录。"),
    N_("请先在会议页面为公示%(notice)s登记意见箱核对结果，再提交本记录；也可在%(effective)s后直接提交。"),
)
AWAITS_EFFECT = Refusal(
    "paper_awaits_effect",
    N_("公示已期满，但表决名单尚未生效。书面表决结果可稍后补录。"),
    N_("请在%(effective)s后提交本记录，无需重新开会。"),
)
BOX_UNCONFIRMED = Refusal(
    "paper_box_unconfirmed",
    N_("公示%(notice)s的意见箱尚无核对记录。"),
    N_("请开箱查看。如无异议，请勾选“已查看意见箱，没有异议”；如有异议，请先由社区工作者登记。"),
    422,
)
WAITS = (AWAITS_BOX, AWAITS_EFFECT)
"""The refusals that only delay the record: the vote itself can stand."""


@dataclass(frozen=True, slots=True)
class MeetingTimes:
    """When a meeting was to start, and when it was held."""

    announced_at: datetime
    """By then its voting list was due. For a meeting that was announced on paper, when it was typed."""
    started_at: datetime
    ended_at: datetime


@dataclass(frozen=True, slots=True)
class Readiness:
    """When a proposal passed each step before the council's vote."""

    notice: str
    ends_at: datetime
    effective_at: datetime
    """When the notice took effect, or is expected to."""
    is_released: bool
    is_box_unchecked: bool
    objected_until: datetime | None
    """When the last objection was closed; the far future while one is open."""
    complete_at: datetime | None
    """When the last ballot condition was met; the far future while one is not."""
    listed_at: datetime | None
    """When it reached the stage of this vote, if it has."""

    def is_late_for(self, times: MeetingTimes) -> bool:
        """Return whether the notice had not taken effect by the end of the meeting."""
        return not self.is_released or self.effective_at > times.ended_at


def find_refusal(
    readiness: Readiness, times: MeetingTimes, now: datetime, *, is_lost: bool = False
) -> Refusal | None:
    """Return why a vote at this meeting cannot be recorded now, if its timing is the cause."""
    is_late = readiness.is_late_for(times)
    if times.started_at < readiness.ends_at:
        return NOTICE_RUNNING
    if not is_late and readiness.listed_at and readiness.listed_at <= times.ended_at:
        return None
    if readiness.objected_until and readiness.objected_until > times.started_at:
        return OBJECTED
    if readiness.complete_at and readiness.complete_at > times.ended_at:
        if readiness.complete_at <= now and not is_lost:
            return INCOMPLETE  # conditions met since the meeting must not give effect to its yes
        if not is_late or readiness.is_released:
            return None
    if not readiness.is_released:
        return AWAITS_BOX if readiness.is_box_unchecked else AWAITS_EFFECT
    # The list for a meeting may wait for other proposals until just before its announced start.
    if not is_late and (readiness.listed_at or now) > times.announced_at:
        return VOTED_TOO_EARLY
    return None if readiness.listed_at else AWAITS_EFFECT
