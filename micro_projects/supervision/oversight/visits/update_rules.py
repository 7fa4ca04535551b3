"""Pure rules for posting and correcting an update."""

from dataclasses import dataclass
from datetime import date, timedelta

from micro_projects.kernel.real_day import check_real_day
from micro_projects.kernel.refusal import N_, Refusal, require

LONGEST = 80
_BEFORE_APPROVAL = timedelta(days=366)
_FARTHEST = timedelta(days=2 * 366)

SAYS_NOTHING = Refusal("update_empty", N_("尚未填写内容。"), N_("请简要填写后再提交。"), 422)
NOT_PAUSED = Refusal(
    "update_not_paused",
    N_("填写了预计恢复日期，但没有选择“已暂停”。"),
    N_("仍在暂停的，请选择“已暂停”；否则请清空该日期。"),
    422,
)
FINISHED_ALREADY = Refusal(
    "update_finished",
    N_("已经完成的项目不需要预计完成日期。"),
    N_("请清空该日期；尚未完成的，请改选其他情况。"),
    422,
)
WRONG_ESTIMATE = Refusal(
    "update_wrong_estimate",
    N_("预计日期须在实际日期之后的两年以内，且完成不能早于恢复。"),
    N_("请核对日期；暂时无法预计的，可以不填。"),
    422,
)


@dataclass(frozen=True, slots=True)
class Progress:
    """What an update says."""

    text: str
    day: date | None = None
    status: str = ""
    resumes_on: date | None = None
    finishes_on: date | None = None


def check_progress(progress: Progress, approved_on: date, entered_on: date) -> date:
    """Return its real day. A photo of the site may be older than the project."""
    require(progress.text.strip(), SAYS_NOTHING)
    day = check_real_day(progress.day, entered_on, approved_on - _BEFORE_APPROVAL)
    require(progress.resumes_on is None or progress.status == "paused", NOT_PAUSED)
    require(progress.finishes_on is None or progress.status != "finished", FINISHED_ALREADY)
    days = [day, *filter(None, (progress.resumes_on, progress.finishes_on)), day + _FARTHEST]
    require(days == sorted(days), WRONG_ESTIMATE)
    return day
