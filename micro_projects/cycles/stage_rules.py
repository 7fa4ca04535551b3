"""Pure logic that determines a cycle's current stage, its deadline and its status message.

Stages: 0 proposing, 1 notice D1, 2 deliberation, 3 notice D2, 4 vote, 5 notice D3, 6 delivery; -1 is before the
first and 7 after the last. Events advance the stage (a notice is posted or released, a round is frozen). Dates
alone never do, because they are earliest dates.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from zoneinfo import ZoneInfo

from micro_projects.kernel.refusal import N_

BEFORE, PROPOSE, D1, DELIBERATE, D2, RESOLVE, D3, EXECUTE, AFTER = range(-1, 8)

WORDS = {
    "planned": N_("本批次正在筹备，待居民议事会表决是否启动。"),
    "moved": N_("启动年度工作的动议已通过，待街道专员启动。"),
    "dropped": N_("动议未通过，本批次未启动。修改日程和规则后，可再次提交议事会表决。"),
    "pack": N_("本批次规则正在公示，公示结束后开始征集提案。"),
    "soon": N_("提案征集尚未开始。"),
    "proposing": N_("欢迎您提出社区里的急事、小事、难事，也可以附议邻居的提案。"),
    "screening": N_("提案征集已结束，正在核对附议并进行初审。每件提案的处理结果和理由都将公示。"),
    "shown": N_("各提案的处理结果和理由正在公示，如有不同意见，可提出异议。"),
    "letter_box": N_("公示期已满，正在核对意见箱，核对后进入下一步。"),
    "box_checked": N_("公示期已满，公示生效后进入下一步。"),
    "notice_owed": N_("因系统一度无法访问，公示期将顺延，顺延期间仍可提出异议。"),
    "held": N_("尚有异议未答复，答复前不会进入下一步。"),
    "deliberating": N_("居民、街道专员和议事会正在商议各提案是否办理、如何办理及所需费用。"),
    "agreed": N_("拟交付投票的提案、价格和表决情况正在公示，如有不同意见，可提出异议。"),
    "preparing": N_("商议结果的公示已经结束，正在准备投票。"),
    "again": N_("上一轮表决已作废，尚有提案待重新表决，具体安排另行公布。"),
    "frozen": N_("候选项目和名册已确定，投票即将开始。"),
    "unkept": N_("开票密钥尚未分发给三位保管人，投票推迟，截止时间相应顺延。"),
    "voting": N_("居民正在投票，决定优先实施的项目。"),
    "resolving": N_("居民议事会正在逐项表决优先实施的项目，结果将予公示。"),
    "vote_owed": N_("因系统一度无法访问，投票时间将顺延，顺延期间仍可投票。"),
    "stopped": N_("票箱在系统恢复时丢失，本轮已停止投票。"),
    "counting": N_("投票已截止，正在计票，结果待议事会确认。"),
    "counted": N_("计票已完成，可查看结果。结果经议事会确认后生效。"),
    "decided": N_("投票结果正在公示，如有不同意见，可提出异议。"),
    "executing": N_("入选的项目正在审定和实施，各环节均予公开，由居民监督员全程监督。"),
    "ended": N_("本批次的提案和项目已全部办结。"),
}
"""Status messages, keyed by `CycleProgress.why`."""
BY_COUNCIL = {
    "agreed": N_("拟交付表决的提案、价格和表决情况正在公示，如有不同意见，可提出异议。"),
    "preparing": N_("商议结果的公示已经结束，接下来由居民议事会逐项表决。"),
    "decided": N_("议事会的表决结果正在公示，如有不同意见，可提出异议。"),
}
"""Replacements for `WORDS` when the council decides instead of the residents."""
BEFORE_REVIEW = N_("提案征集已结束，初审后由%(body)s审议。每件提案的处理结果和理由都将公示。")
"""The replacement for ``screening`` when the rules name a body for prior review."""
NOTHING_BUILT = N_("本批次已结束，无项目立项。")
"""The replacement for ``ended`` when the cycle produced no project."""


@dataclass(frozen=True, slots=True)
class NoticeSummary:
    """A summary of a notice that holds up a stage: its period, released subjects and open objections."""

    kind: str
    posted_at: datetime
    ends_at: datetime | None
    subjects: int
    released: int
    open_objections: int
    set_aside: int = 0
    """The number of upheld objections against the notice as a whole."""
    on_ballot: int = 0
    """The number of the cycle's proposals currently on the ballot."""
    projects: int = 0
    """The cycle's number of projects; set only on the C1 notice."""
    unsettled: int = 0
    """The cycle's projects that are neither settled nor terminated, and its proposals that await approval."""
    days_owed: bool = False
    """Whether the period has ended but is about to be extended for an outage."""
    box_checked: bool = False
    """Whether a community worker has checked the physical objection box, or there is none."""
    project_title: str = ""
    """Empty unless the notice is about one project."""

    @property
    def passed(self) -> bool:
        """Whether at least one of the notice's subjects has been released to the next step."""
        return self.released > 0

    def held(self, now: datetime) -> bool:
        """Return whether the period is over but open objections still block every subject."""
        over = self.ends_at is not None and self.ends_at <= now
        return over and not self.passed and self.open_objections > 0


@dataclass(frozen=True, slots=True)
class Vote:
    """A summary of a cycle's newest non-void voting round; `decided` means its result was adopted."""

    decided: bool
    opens_at: datetime
    closes_at: datetime
    begun: bool = True
    keepers: bool = False
    """Whether voting can start only once the key trustees hold their shares."""
    by_council: bool = False
    since: datetime | None = None
    """When the round entered its current state. An earlier D3 notice belongs to a void round."""
    days_owed: bool = False
    counted: bool = False
    """Whether the result is public and awaits adoption."""
    has_lost_box: bool = False


@dataclass(frozen=True, slots=True)
class CycleProgress:
    """A cycle's position: its stage (`at`), a key of `WORDS` (`why`) and the current step's deadline, if any."""

    at: int
    why: str
    until: datetime | None = None
    left_out: tuple[int, ...] = ()
    """Stages that an ended cycle never completed."""

    @property
    def held(self) -> bool:
        """Whether open objections are blocking the cycle at this stage."""
        return self.why == "held"


Window = tuple[datetime, datetime | None]


def compute_progress(
    state: str,
    phases: Mapping[str, Window],
    notices: Sequence[NoticeSummary],
    vote: Vote | None,
    now: datetime,
) -> CycleProgress:
    """Return a budget cycle's current stage (such as proposing or voting), status and deadline.

    `notices` are the public notices of its rules, proposals, deliberation and result, oldest first, including
    supplements.
    """
    if state in ("planned", "moved", "dropped"):
        return CycleProgress(BEFORE, state)
    if state == "ended":
        return CycleProgress(AFTER, "ended", left_out=_list_skipped_stages(notices))
    gating = gates(notices, vote, now)
    if vote is not None and not vote.decided:
        return _compute_voting_progress(vote, now)
    if vote is None and any(notice.on_ballot for notice in notices):
        return CycleProgress(RESOLVE, "again")
    for kind, stage, status in (("D3", D3, "decided"), ("D2", D2, "agreed"), ("D1", D1, "shown")):
        if kind in gating:
            return _compute_notice_progress(gating[kind], stage, status, now)
    return _compute_proposing_progress(phases["proposing"], gating.get("C1"), now)


def _list_skipped_stages(notices: Sequence[NoticeSummary]) -> tuple[int, ...]:
    """Return the stages an ended cycle never completed, judging by its notices and projects."""
    posted = {notice.kind for notice in notices}
    ended_by = {D1: "D1", DELIBERATE: "D2", D2: "D2", RESOLVE: "D3", D3: "D3"}
    missed = tuple(stage for stage, kind in ended_by.items() if kind not in posted)
    return missed if any(notice.projects for notice in notices) else (*missed, EXECUTE)


def gates(notices: Sequence[NoticeSummary], vote: Vote | None, now: datetime) -> dict[str, NoticeSummary]:
    """Return the deciding notice by kind: the first released, else the first running, else the newest."""
    by_kind = {}
    for kind in {notice.kind for notice in notices}:
        candidates = [
            notice
            for notice in notices
            if notice.kind == kind and (kind != "D3" or _is_result_of_round(notice, vote))
        ]
        # An overturned notice is posted again; a D2 only after the council has deliberated again.
        candidates = [notice for notice in candidates if not notice.set_aside] or (
            [] if kind == "D2" else candidates[-1:]
        )
        passed = [notice for notice in candidates if notice.passed]
        running = [notice for notice in candidates if notice.ends_at is not None and now < notice.ends_at]
        if candidates:
            by_kind[kind] = (passed or running or candidates[-1:])[0]
    return by_kind


def _is_result_of_round(result: NoticeSummary, vote: Vote | None) -> bool:
    """Return whether a public notice of voting results belongs to the current, decided round `vote`.

    If all rounds are void (`vote` is None), return whether it was released and no proposal is back on the ballot.
    """
    if vote is None:
        return result.passed and not result.on_ballot
    return vote.decided and (vote.since is None or result.posted_at >= vote.since)


def _compute_voting_progress(vote: Vote, now: datetime) -> CycleProgress:
    if vote.by_council:
        return CycleProgress(RESOLVE, "resolving")
    if vote.has_lost_box:
        return CycleProgress(RESOLVE, "stopped")
    if vote.counted:
        return CycleProgress(RESOLVE, "counted")
    if now < vote.opens_at:
        return CycleProgress(RESOLVE, "frozen", vote.opens_at)
    if not vote.begun:
        return CycleProgress(RESOLVE, "unkept" if vote.keepers else "frozen")
    if now < vote.closes_at:
        return CycleProgress(RESOLVE, "voting", vote.closes_at)
    return CycleProgress(RESOLVE, "vote_owed" if vote.days_owed else "counting")


_NEXT = {D1: (DELIBERATE, "deliberating"), D2: (RESOLVE, "preparing"), D3: (EXECUTE, "executing")}


def _compute_notice_progress(notice: NoticeSummary, stage: int, status: str, now: datetime) -> CycleProgress:
    """Return the next stage if the notice is released, else `stage`; `status` applies while it runs."""
    if notice.passed:
        return CycleProgress(*_NEXT[stage])
    if notice.held(now):
        return CycleProgress(stage, "held")
    if notice.ends_at is not None and notice.ends_at <= now:
        if notice.days_owed:
            return CycleProgress(stage, "notice_owed")
        return CycleProgress(stage, "box_checked" if notice.box_checked else "letter_box")
    return CycleProgress(stage, status, notice.ends_at)


def _compute_proposing_progress(
    window: Window, ruleset_notice: NoticeSummary | None, now: datetime
) -> CycleProgress:
    """Return a cycle's stage, status and deadline before notice D1.

    `window` is the proposing period, and `ruleset_notice` the public notice of the cycle's rules.
    """
    starts, ends = window
    if ruleset_notice is not None and ruleset_notice.ends_at is not None and not ruleset_notice.passed:
        return _compute_notice_progress(ruleset_notice, BEFORE, "pack", now)
    if now < starts:
        return CycleProgress(BEFORE, "soon", starts)
    if ends is None or now < ends:
        held = ruleset_notice is not None and ruleset_notice.open_objections  # a paper objection found late
        return CycleProgress(PROPOSE, "held") if held else CycleProgress(PROPOSE, "proposing", ends)
    return CycleProgress(PROPOSE, "screening")


def days_left(until: datetime | None, now: datetime, zone: ZoneInfo) -> int | None:
    """Count local days, where 0 means today; return None if there is no deadline or it has passed."""
    if until is None or until <= now:
        return None
    last = (until - timedelta.resolution).astimezone(zone).date()
    return (last - now.astimezone(zone).date()).days
