"""Where a cycle stands: which of its seven stations is today's, until when, and in which words. Pure.

Stations: 0 提议 · 1 公开 · 2 商议 · 3 公开 · 4 决议 · 5 公开 · 6 实施; -1 before the first, 7 after the last. A station
is left by what happened (a notice posted, its gate opened, a round frozen), never by a date alone: dates are
earliest dates.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from zoneinfo import ZoneInfo

from micro_projects.kernel.refusal import N_

BEFORE, PROPOSE, D1, DELIBERATE, D2, RESOLVE, D3, EXECUTE, AFTER = range(-1, 8)

WORDS = {
    "planned": N_("本年度正在筹备，等居民议事会表决是否启动。"),
    "moved": N_("启动年度工作的动议已经通过，等街道专员启动。"),
    "dropped": N_("动议没有通过，本年度没有启动；改好日程和规则，可以再交议事会表决。"),
    "pack": N_("本年度的规则正在公示；公示结束后开始征集提案。"),
    "soon": N_("提案征集还没有开始。"),
    "proposing": N_("社区里急、小、难的事，现在可以提出来，也可以附议邻居的提案。"),
    "screening": N_("提案征集已经结束，正在核对附议、做初审；每件提案的去向和理由都会公示。"),
    "shown": N_("每件提案的去向和理由正在公示，有不同意见可以提异议。"),
    "letter_box": N_("公示期已满，正在核对意见箱；核对完进入下一步。"),
    "box_checked": N_("公示期已满，意见箱已经核对；公示生效后进入下一步。"),
    "notice_owed": N_("系统曾经无法访问，公示期还要顺延；顺延以后还可以提异议。"),
    "held": N_("有异议还没有答复，答复以前不会进入下一步。"),
    "deliberating": N_("居民、街道专员和议事会正在商量：这件事该不该办、怎么办、要花多少钱。"),
    "agreed": N_("拟交付投票的提案、价格和表决情况正在公示，有不同意见可以提异议。"),
    "preparing": N_("商议结果的公示已经结束，正在准备投票。"),
    "again": N_("上一轮已经作废，还有提案在等重新表决；定下来就公布。"),
    "frozen": N_("选票上的项目和名册已经确定，投票马上开始。"),
    "unkept": N_("开票钥匙还没有分给三个保管人，投票推迟；晚几天开始，就晚几天截止。"),
    "voting": N_("居民正在投票决定先办哪几件。"),
    "resolving": N_("先办哪几件，正在由居民议事会逐项表决；表决结果会公示。"),
    "vote_owed": N_("系统曾经无法访问，投票时间还要顺延；顺延以后还可以投票。"),
    "counting": N_("投票已经截止，正在计票，等议事会确认。"),
    "counted": N_("计票已经完成，结果可以查看；议事会确认以后才生效。"),
    "decided": N_("投票结果正在公示，有不同意见可以提异议。"),
    "executing": N_("入选的项目正在审定和实施，每一步都公开，居民监督员全程监督。"),
    "ended": N_("本年度的提案和项目都办完了，账也结清了。"),
}
"""What people read about today, by the reason a cycle stands where it does."""
BY_COUNCIL = {
    "agreed": N_("拟交付表决的提案、价格和表决情况正在公示，有不同意见可以提异议。"),
    "preparing": N_("商议结果的公示已经结束，接下来由居民议事会逐项表决。"),
    "decided": N_("议事会的表决结果正在公示，有不同意见可以提异议。"),
}
"""Instead of those, where the council resolves."""
NOTHING_BUILT = N_("本年度已经结束，没有立项，账也结清了。")
"""Instead of ``ended``, where no project was born."""


@dataclass(frozen=True, slots=True)
class Posted:
    """A notice that gates a station: its period, and how much of it was let go or is held."""

    kind: str
    posted_at: datetime
    ends_at: datetime | None
    subjects: int
    released: int
    open_objections: int
    set_aside: int = 0
    """Upheld objections against the whole of it."""
    on_ballot: int = 0
    """Proposals of its cycle that are on the ballot now."""
    projects: int = 0
    """Of its cycle; C1 alone tells it."""
    days_owed: bool = False
    """Its end has come, but an outage is about to move it."""
    box_checked: bool = False
    """A worker has checked the letter box for objections."""

    @property
    def passed(self) -> bool:
        """Whether the first of its subjects went on."""
        return self.released > 0

    def held(self, now: datetime) -> bool:
        """Whether nothing may go on although the period is over, because objections are open."""
        over = self.ends_at is not None and self.ends_at <= now
        return over and not self.passed and self.open_objections > 0


@dataclass(frozen=True, slots=True)
class Vote:
    """The newest round of a cycle that is not void: `decided` once its result is adopted."""

    decided: bool
    opens_at: datetime
    closes_at: datetime
    begun: bool = True
    keepers: bool = False
    """It begins only once they hold its key."""
    by_council: bool = False
    since: datetime | None = None
    """When it came to stand as it does: a D3 before that is of a void round."""
    days_owed: bool = False
    counted: bool = False
    """Its result is public and awaits adoption."""


@dataclass(frozen=True, slots=True)
class Standing:
    """The answer: the station, a key of `WORDS`, and when today's part of it ends (if a date does)."""

    at: int
    why: str
    until: datetime | None = None
    left_out: tuple[int, ...] = ()
    """Stations that an ended cycle never completed."""

    @property
    def held(self) -> bool:
        """Whether open objections keep the cycle here."""
        return self.why == "held"


Window = tuple[datetime, datetime | None]


def standing(
    state: str, phases: Mapping[str, Window], notices: Sequence[Posted], vote: Vote | None, now: datetime
) -> Standing:
    """Where a cycle in `state` stands. `notices` are its C1 and D1–D3, oldest first, supplements included."""
    if state in ("planned", "moved", "dropped"):
        return Standing(BEFORE, state)
    if state == "ended":
        return Standing(AFTER, "ended", left_out=_left_out(notices))
    gating = gates(notices, vote, now)
    if vote is not None and not vote.decided:
        return _voting(vote, now)
    if vote is None and any(n.on_ballot for n in notices):
        return Standing(RESOLVE, "again")
    for kind, station, words in (("D3", D3, "decided"), ("D2", D2, "agreed"), ("D1", D1, "shown")):
        if kind in gating:
            return _behind(gating[kind], station, words, now)
    return _proposing(phases["proposing"], gating.get("C1"), now)


def _left_out(notices: Sequence[Posted]) -> tuple[int, ...]:
    posted = {n.kind for n in notices}
    ended_by = {D1: "D1", DELIBERATE: "D2", D2: "D2", RESOLVE: "D3", D3: "D3"}
    missed = tuple(station for station, kind in ended_by.items() if kind not in posted)
    return missed if any(n.projects for n in notices) else (*missed, EXECUTE)


def gates(notices: Sequence[Posted], vote: Vote | None, now: datetime) -> dict[str, Posted]:
    """Of each kind the notice that gates its station: the first that passed, else that runs, else the newest."""
    found = {}
    for kind in {n.kind for n in notices}:
        alike = [n for n in notices if n.kind == kind and (kind != "D3" or _of_round(n, vote))]
        # what was set aside is posted again; a D2 only once the council has deliberated anew
        alike = [n for n in alike if not n.set_aside] or ([] if kind == "D2" else alike[-1:])
        passed = [n for n in alike if n.passed]
        running = [n for n in alike if n.ends_at is not None and now < n.ends_at]
        if alike:
            found[kind] = (passed or running or alike[-1:])[0]
    return found


def _of_round(result: Posted, vote: Vote | None) -> bool:
    """Whether a D3 is of the round that stands; where all are void, whether it went on and nothing came back."""
    if vote is None:
        return result.passed and not result.on_ballot
    return vote.decided and (vote.since is None or result.posted_at >= vote.since)


def _voting(vote: Vote, now: datetime) -> Standing:
    if vote.by_council:
        return Standing(RESOLVE, "resolving")
    if vote.counted:
        return Standing(RESOLVE, "counted")
    if now < vote.opens_at:
        return Standing(RESOLVE, "frozen", vote.opens_at)
    if not vote.begun:
        return Standing(RESOLVE, "unkept" if vote.keepers else "frozen")
    if now < vote.closes_at:
        return Standing(RESOLVE, "voting", vote.closes_at)
    return Standing(RESOLVE, "vote_owed" if vote.days_owed else "counting")


_NEXT = {D1: (DELIBERATE, "deliberating"), D2: (RESOLVE, "preparing"), D3: (EXECUTE, "executing")}


def _behind(notice: Posted, station: int, words: str, now: datetime) -> Standing:
    if notice.passed:
        return Standing(*_NEXT[station])
    if notice.held(now):
        return Standing(station, "held")
    if notice.ends_at is not None and notice.ends_at <= now:
        if notice.days_owed:
            return Standing(station, "notice_owed")
        return Standing(station, "box_checked" if notice.box_checked else "letter_box")
    return Standing(station, words, notice.ends_at)


def _proposing(window: Window, pack: Posted | None, now: datetime) -> Standing:
    starts, ends = window
    if pack is not None and not pack.passed:
        return _behind(pack, BEFORE, "pack", now)
    if now < starts:
        return Standing(BEFORE, "soon", starts)
    if ends is None or now < ends:
        held = pack is not None and pack.open_objections  # a letter found late
        return Standing(PROPOSE, "held") if held else Standing(PROPOSE, "proposing", ends)
    return Standing(PROPOSE, "screening")


def days_left(until: datetime | None, now: datetime, zone: ZoneInfo) -> int | None:
    """Whole local days until the last day: 0 means that it is today."""
    if until is None or until <= now:
        return None
    last = (until - timedelta.resolution).astimezone(zone).date()
    return (last - now.astimezone(zone).date()).days
