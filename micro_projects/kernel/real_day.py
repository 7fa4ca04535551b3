"""The day on which something happened away from the site, which may be earlier than the day it is typed."""

from datetime import date

from micro_projects.kernel.refusal import N_, Refusal, require

NOT_YET = Refusal(
    "real_day_ahead", N_("实际日期不能晚于今天。"), N_("请核对日期；尚未发生的，请在发生后登记。"), 422
)
TOO_EARLY = Refusal("real_day_early", N_("实际日期不能早于%(earliest)s。"), N_("请核对日期。"), 422)


def check_real_day(day: date | None, today: date, earliest: date, too_early: Refusal = TOO_EARLY) -> date:
    """Return `day`, or today if none was typed.

    `earliest` is the first day on which the event was possible, so that a mistyped year never reaches the public
    log. Pass a `too_early` that says why, if the date alone would not.
    """
    real_day = day or today
    require(real_day <= today, NOT_YET)
    require(real_day >= min(earliest, today), too_early, earliest=earliest)
    return real_day
