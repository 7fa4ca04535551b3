"""The kinds of departure."""

from datetime import date, datetime, tzinfo

from micro_projects.kernel.refusal import N_

ENTRY_KIND = "departure"
KINDS = {
    "meeting_time": N_("会议提前或改日召开"),
    "vote_before_effect": N_("公示期满后、生效前表决"),
    "late_record": N_("纸面记录逾期补录"),
    "short_notice": N_("会议通知提前天数不足"),
    "reduced_funding": N_("缩减数量后通过"),
    "early_spending": N_("表决通过后、立项前支出"),
    "spending_before_order": N_("应急立项前抢修"),
    "other_payer": N_("由他人垫付"),
}
LONGEST_REASON = 200


def is_short_notice(announced_on: date, started_at: datetime, days: int, zone: tzinfo) -> bool:
    """Return whether a paper notice came too late. Its hour is unknown, so calendar days count."""
    return (started_at.astimezone(zone).date() - announced_on).days < days


def is_as_announced(announced: datetime, started_at: datetime, zone: tzinfo) -> bool:
    """Return whether a session began on the announced day, and not early."""
    same_day = started_at.astimezone(zone).date() == announced.astimezone(zone).date()
    return same_day and started_at >= announced.replace(second=0, microsecond=0)
