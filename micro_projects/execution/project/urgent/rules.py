"""What a stopped urgent project may still record."""

from __future__ import annotations

from datetime import date, datetime, tzinfo

from micro_projects.kernel.refusal import N_, Refusal

PAYMENT_HELD = N_("应急项目的立项公示和中选公示生效、异议办结以后，才能付款。")
STOPPED = Refusal(
    "urgent_stopped",
    N_("该应急项目已叫停，不得继续施工或发生支出。"),
    N_("叫停当天及此前完成的工作仍可登记，核实后照常付款。"),
)
UPHELD = N_("对应急项目的异议成立。")
NOT_RATIFIED = N_("应急立项没有得到追认。")
FINISHED = ("acceptance", "rectifying")
"""States in which a project could be terminated, but has no further work to stop."""


def is_before_stop(day: date, stopped_at: datetime | None, zone: tzinfo) -> bool:
    """Return whether work or spending on `day` was still authorised."""
    return stopped_at is None or day <= stopped_at.astimezone(zone).date()
