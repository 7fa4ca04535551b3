"""Pure checks of a project's three discussions and three disclosures, and of its notices during delivery."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date, datetime
from typing import NamedTuple

from micro_projects.disclosure.log.notice_kinds import KINDS
from micro_projects.kernel.refusal import N_

STEPS = (N_("提议"), N_("提议公开"), N_("商议"), N_("商议公开"), N_("决议"), N_("决议公开"))
DELIVERY = N_("实施公开")
DELIVERY_NOTICES = ("E1", "E2", "E3", "E4", "E5", "E6", "E7")
NOT_POSTED = N_("没有张贴记录")
POSTED_LATE = N_("张贴登记过晚")
CHECKS = {
    "done": (N_("已举行或已公布"), N_("没有记录")),
    "on_time": (N_("按时"), N_("未按时")),
    "long_enough": (N_("公示期达标"), N_("公示期不足")),
    "posted": (N_("已按时张贴"), NOT_POSTED),
    "answered": (N_("异议均已答复"), N_("有异议未答复")),
    "verified": (N_("日志核验通过"), N_("日志核验未通过")),
    "answered_in_time": (N_("异议按期办理"), N_("异议办理逾期")),
    "box_checked": (N_("按时核对意见箱"), N_("未按时核对意见箱")),
}
"""Each check's label when it passes and when it fails."""
BY_SUMMARY = N_("商议小结")
BY_SESSION = N_("议事会会议")
BY_RESIDENTS = N_("居民投票")
BY_COUNCIL = N_("议事会表决")
IMPORTED = N_("导入项目，未在本系统办理")
URGENT = N_("应急项目，不适用")
STOPPED = N_("应急项目，因异议成立而停止")
AWAITS_RATIFICATION = N_("应急项目，待议事会追认")
PENDING = N_("尚待核查")
LIMITS = N_("本检查不涉及公开内容是否属实、资金使用是否得当，也不检查每月进度是否都已公开。")
NO_NOTICE_DUE = N_("暂无应发布的公示")
STATUSES = {"exception": N_("不合规"), "unchecked": N_("未核查"), "compliant": N_("合规")}
"""A project's overall result, in the report's order."""
_RANKS = {False: 0, None: 1, True: 2}


class PostingDays(NamedTuple):
    """Punctuality is judged by `recorded_at`; `posted_on` is only what the worker stated."""

    due_at: datetime
    recorded_at: datetime | None
    posted_on: date | None


class Check(NamedTuple):
    """The result of a check, with the URL of its evidence. `passed` is None while it is too early to say."""

    passed: bool | None
    url: str
    label: str = ""
    """How it failed, if the label in `CHECKS` does not say."""
    days: PostingDays | None = None


@dataclass(frozen=True)  # with slots, storing a district's report takes twice as long
class Cell:
    """One step of one project: its checks, or a `note` saying why none apply."""

    checks: Mapping[str, Check]
    url: str
    at: datetime | None = None
    note: str = ""
    form: str = ""
    """How the step was held, where there is more than one way."""
    parts: Sequence[Cell] = ()
    """For the delivery, a cell for each notice, named by its `form`."""
    notices: Sequence[Disclosure] = field(default=(), compare=False)
    """The notices that were checked."""
    marks: Sequence[str] = ()
    """For the delivery, the label of each breach by its papers."""
    missing: Sequence[str] = ()
    """Likewise of each paper that is not recorded yet. That is no failure, but leaves the cell pending."""
    closes_at: datetime | None = None
    """The end of a residents' vote."""

    @property
    def failures(self) -> list[tuple[str, str]]:
        """The label and evidence URL of each failed check."""
        if self.parts or self.marks:
            marked = [(label, f"{self.url}#papers") for label in self.marks]
            return [*(failure for part in self.parts for failure in part.failures), *marked]
        return [
            (check.label or CHECKS[name][1], check.url)
            for name, check in self.checks.items()
            if check.passed is False
        ]

    def get_failure_days(self, label: str) -> PostingDays | None:
        return next((check.days for check in self.checks.values() if check.label == label), None)

    @property
    def is_pending(self) -> bool:
        return bool(self.missing) or None in [
            check.passed for part in self.parts or (self,) for check in part.checks.values()
        ]

    @property
    def is_unchecked(self) -> bool:
        """Whether the step applies, but this system cannot vouch for it."""
        return self.note in (IMPORTED, AWAITS_RATIFICATION) or self.is_pending


class Discussion(NamedTuple):
    """A screening, council session, discussion summary or voting round."""

    url: str
    at: datetime
    overdue: bool = False
    """Whether a missed deadline was published for it."""
    verified: Check | None = None
    """None if it has no log entry of its own."""
    is_disputed: bool = False
    """Whether the meeting's paper record is in doubt, or was found untrue and awaits a new vote."""
    effective_at: datetime | None = None
    """When the votes of a meeting with a disclosed departure, or a council's resolution, took effect."""
    form: str = ""
    closes_at: datetime | None = None


class Disclosure(NamedTuple):
    """A public notice, as far as it concerns one project."""

    url: str
    published_at: datetime
    ends_at: datetime | None
    required_end: datetime
    board_due_at: datetime
    on_board_at: datetime | None
    verified: Check
    released_at: datetime | None = None
    unanswered: str = ""
    """The URL of an objection that still awaits its answer."""
    is_summary: bool = False
    overdue: str = ""
    """The URL of an objection that missed a deadline, even if it has since been answered."""
    box_checked: bool | None = None
    is_binding: bool = True
    """Whether it held or still holds the subject, rather than having been replaced."""
    has_box: bool = True
    box_checked_at: datetime | None = None
    posted_on: date | None = None
    awaits_proof: bool = False
    """Whether a second person still has time to confirm that it was posted punctually."""


def check_discussion(discussion: Discussion | None, project_url: str) -> Cell:
    """Check that a discussion took place, on time, and that its log entry verifies."""
    if discussion is None:
        return Cell({"done": Check(False, project_url)}, project_url)
    checks = {
        "done": Check(None if discussion.is_disputed else True, discussion.url),
        "on_time": Check(not discussion.overdue, discussion.url),
    }
    if discussion.verified is not None:
        checks["verified"] = discussion.verified
    return Cell(checks, discussion.url, discussion.at, form=discussion.form, closes_at=discussion.closes_at)


def check_deliberation(session: Discussion | None, notices: Sequence[Disclosure], project_url: str) -> Cell:
    """Check the deliberation that counts: the later of the council's session and a summary among the D2 `notices`."""
    held = [(session, BY_SESSION)] if session else []
    held += [
        (Discussion(notice.url, notice.published_at, verified=notice.verified), BY_SUMMARY)
        for notice in notices
        if notice.is_summary
    ]
    if not held:
        return check_discussion(None, project_url)
    discussion, form = max(held, key=lambda pair: pair[0].at)
    return replace(check_discussion(discussion, project_url), form=form)


def check_disclosure(
    notices: Sequence[Disclosure], next_step_at: datetime | None, project_url: str, now: datetime
) -> Cell:
    """Check a step's notices, given oldest first. It is on time if one took effect before the next step."""
    if not notices:
        return Cell({"done": Check(False, project_url)}, project_url)
    # A notice replaced before it took effect need not have run its course.
    binding = [notice for notice in notices if notice.released_at] or [notices[-1]]
    first = binding[0]
    on_time = None if next_step_at is None else bool(first.released_at and first.released_at <= next_step_at)
    checks = {
        "done": Check(True, first.url),
        "on_time": Check(on_time, first.url),
        "long_enough": find_worst([Check(_ran_long_enough(notice), notice.url) for notice in binding]),
        "posted": find_worst([_check_posting(notice, now) for notice in binding]),
        "answered": find_worst(
            [Check(not notice.unanswered, notice.unanswered or notice.url) for notice in notices]
        ),
        "verified": find_worst([notice.verified for notice in notices]),
        "answered_in_time": find_worst(
            [Check(not notice.overdue, notice.overdue or notice.url) for notice in notices]
        ),
    }
    if box_checks := [Check(notice.box_checked, notice.url) for notice in binding if notice.has_box]:
        checks["box_checked"] = find_worst(box_checks)
    return Cell(checks, first.url, first.published_at, notices=notices)


def check_stopped_notice(
    notices: Sequence[Disclosure], paid_at: datetime | None, project_url: str, now: datetime
) -> Cell:
    """Check an urgent notice that never took effect: verified work may be paid once it has ended."""
    ended = [notice._replace(released_at=notice.ends_at) for notice in notices]
    return check_disclosure(ended, paid_at, project_url, now)


def check_delivery(
    notices: Mapping[str, Sequence[Disclosure]],
    required: Mapping[str, datetime | None],
    project_url: str,
    now: datetime,
) -> Cell:
    """Check a project's own notices.

    `required` has the kinds that must exist by now, each with the time of any step that waited.
    """
    parts = []
    for kind, published in notices.items():
        name = KINDS[kind].name
        held_step_at = required.get(kind)
        if kind in required and not published:
            parts.append(Cell({"done": Check(False, project_url)}, project_url, form=name))
        for notice in published:
            checks = _check_delivery_notice(notice, bool(KINDS[kind].gates), now)
            if held_step_at and notice is published[0]:
                on_time = any(other.released_at and other.released_at <= held_step_at for other in published)
                checks["on_time"] = Check(on_time, notice.url)
            parts.append(Cell(checks, notice.url, notice.published_at, form=name, notices=(notice,)))
    return Cell({}, project_url, note="" if parts else NO_NOTICE_DUE, parts=parts)


def _check_delivery_notice(notice: Disclosure, has_period: bool, now: datetime) -> dict[str, Check]:
    url = notice.url
    checks = {"done": Check(True, url), "verified": notice.verified}
    if has_period:
        may_wait = notice.unanswered and not notice.released_at
        checks["answered"] = Check(None if may_wait else not notice.unanswered, notice.unanswered or url)
        checks["answered_in_time"] = Check(not notice.overdue, notice.overdue or url)
    if has_period and notice.is_binding:
        checks["long_enough"] = Check(_ran_long_enough(notice), url)
        checks["posted"] = _check_posting(notice, now)
        if notice.has_box:
            checks["box_checked"] = Check(notice.box_checked, url)
    return checks


def was_box_checked(checked_at: datetime | None, due_at: datetime | None, now: datetime) -> bool | None:
    """Return whether the objection box was checked by `due_at`, or None if it is too early to say."""
    if checked_at is None:
        return False if due_at and due_at <= now else None
    return due_at is None or checked_at <= due_at


def list_omissions(notices: Collection[Disclosure], now: datetime) -> list[Check]:
    """Return what was left undone at the notice board, for any subject of one notice."""
    checks = [_check_posting(notice, now) for notice in notices if notice.is_binding]
    checks += (Check(row.box_checked, row.url, CHECKS["box_checked"][1]) for row in notices if row.has_box)
    return [check for check in dict.fromkeys(checks) if check.passed is False]


def find_worst(checks: Sequence[Check]) -> Check:
    return checks[0] if len(checks) == 1 else min(checks, key=lambda check: _RANKS[check.passed])


def _ran_long_enough(notice: Disclosure) -> bool:
    """Return whether a notice neither ended nor took effect before its required period was over."""
    if notice.ends_at is None:
        return False
    return min(notice.ends_at, notice.released_at or notice.ends_at) >= notice.required_end


def _check_posting(notice: Disclosure, now: datetime) -> Check:
    """Check that a notice reached the board in time."""
    if (notice.on_board_at or now) <= notice.board_due_at:
        return Check(True if notice.on_board_at else None, notice.url)
    if notice.awaits_proof:
        return Check(None, notice.url)
    days = PostingDays(notice.board_due_at, notice.on_board_at, notice.posted_on)
    return Check(False, notice.url, POSTED_LATE if notice.on_board_at else NOT_POSTED, days)
