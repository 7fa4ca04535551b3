"""A project's compliance checks as a time line of required and actual dates."""

from __future__ import annotations

from datetime import date, datetime
from typing import NamedTuple

from micro_projects.kernel.refusal import N_
from micro_projects.reports.compliance import rules
from micro_projects.reports.compliance.queries import ComplianceRow
from micro_projects.supervision.audits.queue.lapses import count_days_late, find_last_day
from micro_projects.web.formatting import ZONE, day, short_day

_BY = N_("不晚于%(day)s")
_FROM = N_("不早于%(day)s")


class Timing(NamedTuple):
    """When something had to happen and when it did. `rule` is the message that words the `required` day."""

    label: str
    rule: str
    required: date | None
    actual: date | None
    days_late: int = 0


class Step(NamedTuple):
    """A discussion or disclosure, with its timings by the code of each notice; a discussion's code is empty."""

    name: str
    cell: rules.Cell
    timings: dict[str, list[Timing]]

    @property
    def year(self) -> int | None:
        return self.cell.at.astimezone(ZONE).year if self.cell.at else None

    def format_day(self, when: date) -> str:
        """Format a day, with its year only if that is not the step's."""
        local = when.astimezone(ZONE) if isinstance(when, datetime) else when
        return short_day(when) if local.year == self.year else day(when, weekday=False)


def build_steps(
    row: ComplianceRow, screening_due_at: datetime | None, met_at: datetime | None = None
) -> list[Step]:
    """Return the three discussions and disclosures, then the notices of the delivery.

    `met_at` is when the council met to resolve, which on paper is earlier than its record.
    """
    screening, first_notice, deliberation, second_notice, vote, _last_notice = row.cells
    discussions = {
        0: _compare_deadline(N_("初审办结"), screening_due_at, screening.at),
        2: Timing(deliberation.form, _FROM, _find_release(first_notice), deliberation.at),
        4: Timing(N_("表决开始日"), _FROM, _find_release(second_notice), met_at or vote.at),
    }
    named = [*zip(rules.STEPS, row.cells, strict=True), *((part.form, part) for part in row.delivery.parts)]
    steps = []
    for index, (name, cell) in enumerate(named):
        timings = {notice.url.rpartition("/")[2]: _list_timings(notice) for notice in cell.notices}
        if index in discussions and cell.at:
            timings[""] = [discussions[index]]
        steps.append(Step(name, cell, timings))
    return steps


def _find_release(cell: rules.Cell) -> datetime | None:
    return min((notice.released_at for notice in cell.notices if notice.released_at), default=None)


def _compare_deadline(label: str, due_at: datetime | None, done_at: datetime | None) -> Timing:
    days_late = count_days_late(due_at, done_at) if due_at and done_at else 0
    return Timing(label, _BY, find_last_day(due_at) if due_at else None, done_at, days_late)


def _list_timings(notice: rules.Disclosure) -> list[Timing]:
    """Return a notice's dates. One without a period, or that was replaced, only had to be published."""
    timings = [Timing(N_("网上发布"), _BY, None, notice.published_at)]
    if notice.ends_at and notice.is_binding:
        ended_at = min(notice.ends_at, notice.released_at or notice.ends_at)
        on_board_at = None if notice.awaits_proof else notice.on_board_at
        timings += [
            _compare_deadline(N_("公告栏张贴"), notice.board_due_at, on_board_at),
            Timing(N_("公示截止日"), _FROM, find_last_day(notice.required_end), find_last_day(ended_at)),
        ]
        if notice.has_box:
            timings.append(_compare_deadline(N_("意见箱核对"), notice.released_at, notice.box_checked_at))
    return timings
