"""Generated text of a project's monthly progress notice (E2).

It covers completed work, pauses, overdue tasks, payments and the next step.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import datetime

from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.contracts.pause_models import Pause
from micro_projects.execution.on_screen.milestones.models import Milestone
from micro_projects.execution.project import rules
from micro_projects.execution.project.disclosure_actions import to_date_argument
from micro_projects.execution.project.models import Project, ProjectTask
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_
from micro_projects.web.i18n.messages import Sentence, build_message

HEAD = N_("项目%(code)s“%(title)s”%(year)d年%(month)d月的进展。%(told)s")
DONE = N_("这个月做完并核实了%(names)s，全部工作已完成%(percent)d%%。")
NOT_DONE = N_("这个月没有节点通过核实，已核实的工作占全部的%(percent)d%%。")
SHOWN = N_("%(names)s已经提交，正在等人查验、核实。")
SILENT = N_("这个月没有登记新进展。")
STANDS = N_("工程从%(since)s起暂停，预计%(until)s恢复。")
PAUSED = N_("项目从%(since)s起暂停，预计%(until)s恢复。")
LATE = N_("“%(what)s”的期限是%(due)s，尚无办理记录，由%(holder)s负责。")
MORE_LATE = N_("另有%(more)d件到期尚无办理记录，见项目页。")
PAID = N_("这个月拨付%(now)s，到现在一共拨付%(paid)s，合同总价%(contract)s。")
NOT_PAID = N_("这个月没有拨付，到现在一共拨付%(paid)s，合同总价%(contract)s。")
NEXT = N_("接下来是“%(name)s”，计划%(day)s前做完。")
NEXT_ACCEPTANCE = N_("节点都做完了，接下来由承接单位申请验收。")
IN_STATE = {
    "acceptance": N_("正在验收。"),
    "rectifying": N_("验收没有通过，正在整改。"),
}
MOST_LATE = 3
"""The maximum number of overdue tasks listed individually."""


@dataclass(frozen=True, slots=True)
class MonthProgress:
    project: Project
    contract: Contract
    milestones: Sequence[Milestone]
    since: datetime
    until: datetime
    late: Sequence[ProjectTask]
    reported: bool
    """Whether anything was submitted or posted during the month."""
    pause: Pause | None
    paid_now: Money
    paid: Money
    bound: Money
    """The current contract value, including variations."""

    @property
    def percent(self) -> int:
        """The percentage of the work that is verified."""
        return rules.progress([(milestone.weight, milestone.state) for milestone in self.milestones])


def report(month: MonthProgress) -> Sentence:
    """Build the message of a monthly progress notice. `month.since` must be in local time."""
    project = month.project
    return build_message(
        HEAD,
        code=project.code,
        title=project.title,
        year=month.since.year,
        month=month.since.month,
        told=[
            *_describe_work(month),
            *_describe_overdue_tasks(month),
            _describe_payments(month),
            *_describe_next_step(month),
        ],
    )


def _quote_titles(milestones: Sequence[Milestone]) -> dict[str, list[str]]:
    return {"names": [f"“{milestone.title}”" for milestone in milestones]}


def _describe_work(month: MonthProgress) -> Iterator[Sentence]:
    verified = [
        milestone
        for milestone in month.milestones
        if milestone.verified_at and month.since <= milestone.verified_at < month.until
    ]
    submitted = [milestone for milestone in month.milestones if milestone.state in ("delivered", "inspected")]
    if verified:
        yield build_message(DONE, names=_quote_titles(verified), percent=month.percent)
    else:
        yield build_message(NOT_DONE, percent=month.percent)
    if submitted:
        yield build_message(SHOWN, names=_quote_titles(submitted))
    if month.pause:
        since = month.pause.began_at.astimezone(month.since.tzinfo).date()
        text = STANDS if month.project.kind == "works" else PAUSED
        yield build_message(text, since=to_date_argument(since), until=to_date_argument(month.pause.until_on))
    elif not month.reported and month.percent < 100:
        yield build_message(SILENT)


def _describe_overdue_tasks(month: MonthProgress) -> Iterator[Sentence]:
    for wait in month.late[:MOST_LATE]:
        task_name = build_message(rules.WAITS[wait.what], title=wait.title)
        holder = build_message(rules.HOLDERS[rules.held_by(wait.what, wait.holder)])
        yield build_message(LATE, what=task_name, holder=holder, due=wait.due_at)
    if len(month.late) > MOST_LATE:
        yield build_message(MORE_LATE, more=len(month.late) - MOST_LATE)


def _describe_payments(month: MonthProgress) -> Sentence:
    sums = {"paid": month.paid, "contract": month.bound}
    return (
        build_message(PAID, now=month.paid_now, **sums) if month.paid_now else build_message(NOT_PAID, **sums)
    )


def _describe_next_step(month: MonthProgress) -> Iterator[Sentence]:
    late = {wait.ref_id for wait in month.late if wait.what == "deliver"}
    upcoming = next(
        (
            milestone
            for milestone in month.milestones
            if milestone.state == "planned" and milestone.id not in late
        ),
        None,
    )
    if month.project.state in IN_STATE:
        yield build_message(IN_STATE[month.project.state])
    elif upcoming is not None:
        yield build_message(NEXT, name=upcoming.title, day=to_date_argument(upcoming.due_on))
    elif month.percent == 100:
        yield build_message(NEXT_ACCEPTANCE)
