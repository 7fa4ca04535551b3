"""Late or missing steps of the procedure, and the sentences that describe them."""

from __future__ import annotations

from datetime import date, datetime, timedelta
from typing import NamedTuple

from flask_babel import gettext as _

from micro_projects.disclosure.log.notice_kinds import KINDS
from micro_projects.kernel.refusal import N_
from micro_projects.supervision.audits.flags.check import LOW, MEDIUM, Check
from micro_projects.web.formatting import ZONE, day

CHECKS = tuple(
    Check(code, name, why, (), seriousness=seriousness, section="procedure")
    for code, name, why, seriousness in (
        ("missing_notice", N_("应公开而未公开"), N_("项目已进入后续环节，但缺少此前应发布的公示。"), MEDIUM),
        (
            "overdue_step",
            N_("未按期办结"),
            N_("初审、前置审议、计票或对隐藏内容的复核超过了规定期限。"),
            MEDIUM,
        ),
        ("overdue_objection", N_("异议办理逾期"), N_("异议的受理或答复超过了规定期限。"), MEDIUM),
        ("unchecked_box", N_("未按时核对意见箱"), N_("公示期满后至生效前，无意见箱核对记录。"), LOW),
        (
            "backdated_step",
            N_("期满后补录"),
            N_("期限过后才录入，所填的较早日期使其不算逾期或少算逾期。多为正常补录，请核对原始记录。"),
            LOW,
        ),
    )
)
_MISSED = {
    "screening": N_("初审应于%(due)s前（含当日）办结，逾期未办结。"),
    "prior_review": N_("前置审议最迟应于%(due)s办结，逾期未办结。"),
    "entering": N_("纸质选票最迟应于%(due)s录入完毕，逾期未完成。"),
    "explaining": N_("票数差异最迟应于%(due)s作出说明，逾期未说明。"),
    "hiding": N_("被隐藏的评论或提问最迟应于%(due)s复核，逾期未办结。"),
    "objection": N_("异议%(record)s最迟应于%(due)s受理或答复，逾期未办理。"),
    "box": N_("公示%(record)s的意见箱最迟应于%(due)s核对，但期满时仍无核对记录。"),
}
_DONE_LATE = {
    "screening": N_("初审应于%(due)s前（含当日）办结，实际于%(done)s办结，逾期%(n)d天。"),
    "prior_review": N_("前置审议最迟应于%(due)s办结，实际于%(done)s办结，逾期%(n)d天。"),
}
_BACKDATED = {
    "screening": N_("初审应于%(due)s前（含当日）办结；%(entered)s录入，所填办结日期为%(done)s。"),
    "prior_review": N_("前置审议最迟应于%(due)s办结；%(entered)s录入，所填会议日期为%(done)s。"),
    "box": N_("公示%(record)s的意见箱最迟应于%(due)s核对；%(entered)s录入，所填核对日期为%(done)s。"),
    "pause": N_(
        "有节点原定于%(due)s完成而未完成；%(entered)s录入暂停，所填暂停日期为%(done)s，期限随之顺延。"
    ),
}


class Lapse(NamedTuple):
    """A row of one of `CHECKS`. The first three fields identify it, as they do a red flag's row."""

    codes: str
    """The proposal, project, round or batch that it is filed under."""
    url: str
    key: str
    """The step that was late, or the kinds of notice that are missing."""
    at: datetime
    """The deadline; for missing notices, the project's approval."""
    done_at: datetime | None = None
    notice: str = ""
    office: str = "worker"
    """Who answers for it."""
    entered_at: datetime | None = None

    @property
    def is_excused(self) -> bool:
        """Whether only the typed day says that it was in time. That blames nobody, but an auditor should see it."""
        return self.done_at is not None and (self.key == "pause" or self.done_at <= self.at)


def find_last_day(due_at: datetime) -> date:
    """Return a deadline's last day. Midnight belongs to the day before."""
    return (due_at - timedelta(microseconds=1)).astimezone(ZONE).date()


def count_days_late(due_at: datetime, done_at: datetime) -> int:
    """Return the calendar days from a deadline's last day to the day of the act; 0 if it was in time."""
    return (done_at.astimezone(ZONE).date() - find_last_day(due_at)).days if done_at > due_at else 0


def describe_lapse(lapse: Lapse) -> str:
    """Say what was required and what happened."""
    if lapse.key not in _MISSED | _BACKDATED:
        names = _("、").join(_(KINDS[kind].name) for kind in lapse.key.split())
        return str(_("按项目进度应已发布以下公示，但没有发布记录：%(names)s。", names=names))
    due = day(find_last_day(lapse.at), weekday=False)
    record = lapse.url.rpartition("/")[2]
    if lapse.done_at and lapse.entered_at and lapse.is_excused:
        done, entered = day(lapse.done_at, weekday=False), day(lapse.entered_at, weekday=False)
        return str(_(_BACKDATED[lapse.key], due=due, record=record, done=done, entered=entered))
    if lapse.done_at is None or lapse.key not in _DONE_LATE:
        return str(_(_MISSED[lapse.key], due=due, record=record))
    days = count_days_late(lapse.at, lapse.done_at)
    return str(_(_DONE_LATE[lapse.key], due=due, done=day(lapse.done_at, weekday=False), n=days))
