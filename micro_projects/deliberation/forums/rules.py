"""Pure rules for forums (协商会): state machines, labels and deadlines."""

from __future__ import annotations

from datetime import datetime, timedelta

from micro_projects.kernel.refusal import N_
from micro_projects.kernel.state_machine import CLOCK, Machine, step

RUN = "moderator worker officer"
"""Roles that announce and run a forum."""

FORUM = Machine(
    "forum",
    (
        step("called", "prepare_draw", "drawing", RUN, "item 5"),
        step("called", "open", "open", RUN, "item 5"),
        step("drawing", "open", "open", RUN, "item 5"),
        # It lapsed here, but was held and is recorded afterwards.
        step("cancelled", "resume", "open", RUN, "item 5"),
        step("open", "hold", "held", f"{RUN} {CLOCK}", "item 5"),
        step("held", "answer", "answered", "committee officer worker", "item 5"),
        step("called", "cancel", "cancelled", RUN, "item 5"),
        step("drawing", "cancel", "cancelled", RUN, "item 5"),
        step("called", "lapse", "cancelled", CLOCK, "item 5"),
        step("drawing", "lapse", "cancelled", CLOCK, "item 5"),
        # The proposal that it is about has ended.
        step("called", "drop", "cancelled", CLOCK, "item 5"),
        step("drawing", "drop", "cancelled", CLOCK, "item 5"),
    ),
    finals=("answered", "cancelled"),
)
PARTICIPANT = Machine(
    "forum_participant",
    (
        step("asked", "take", "taking_part", "resident worker moderator officer", "item 5"),
        step("asked", "decline", "out", "resident worker moderator officer", "item 5"),
        step("asked", "pass", "out", CLOCK, "item 5"),
        step("taking_part", "leave", "out", "resident worker", "item 5"),
    ),
    finals=("taking_part", "out"),
)

STATES = {
    "called": N_("已通知"),
    "drawing": N_("抽签中"),
    "open": N_("正在举行"),
    "held": N_("已举行，等待反馈"),
    "answered": N_("已反馈"),
    "cancelled": N_("已取消"),
}
PARTICIPANT_STATES = {"asked": N_("等待确认"), "taking_part": N_("参加"), "out": N_("不参加")}
assert FORUM.states == set(STATES)
assert PARTICIPANT.states == set(PARTICIPANT_STATES)

FORMS = {
    "talk": N_("恳谈会"),
    "hearing": N_("听证会"),
    "consultation": N_("征询会"),
    "open_space": N_("开放空间"),
}
UNANNOUNCED_FORMS = ("talk", "consultation", "open_space")
WHAT = {
    "talk": N_("居民与有关单位面对面坦诚交流。"),
    "hearing": N_("作出决定前，当面听取受影响人员和专业人员的意见。"),
    "consultation": N_("就具体方案逐条征求意见。"),
    "open_space": N_("由到场人员自行提出议题、分组讨论。"),
}
"""One-sentence description of each form of forum."""
CHOSEN = {
    "open": N_("公开报名，额满为止"),
    "invited": N_("邀请，名单和理由公开"),
    "lot": N_("从在册居民中公开抽签产生"),
    "affected": N_("直接受影响的居民报名，由工作人员核实"),
}
"""Ways of choosing participants, with labels."""
PARTS = {
    "moderator": N_("主持"),
    "notes": N_("记录"),
    "expert": N_("专业人员"),
    "speaker": N_("情况介绍人"),
}
"""Organiser roles at a forum, with labels."""
RESPONSIBLE = {
    "committee": N_("社区党委、居委会"),
    "officer": N_("街道专员"),
    "worker": N_("社区工作者"),
}
"""Roles that can be responsible for the feedback, with labels."""
VOICES = {
    "resident": N_("居民"),
    "affected": N_("直接受影响的居民"),
    "merchant": N_("商户、单位"),
    "expert": N_("专业人员"),
    "official": N_("工作人员"),
}
"""Kinds of speaker to which a point is publicly attributed, with labels."""
OUTCOMES = {"taken_up": N_("采纳"), "partly": N_("部分采纳"), "not": N_("未采纳")}
AGES = {
    "18_34": N_("18至34岁"),
    "35_49": N_("35至49岁"),
    "50_64": N_("50至64岁"),
    "65_up": N_("65岁及以上"),
}
SEXES = {"female": N_("女"), "male": N_("男")}
DIMENSIONS = {"grid": N_("网格"), "age": N_("年龄段"), "sex": N_("性别")}
MERGED = {"other": N_("其他（由人数较少的组合并而成）"), "unknown": N_("名册未登记")}

BEGIN_EARLY = timedelta(hours=2)
FORGOTTEN = timedelta(hours=24)
REPLY = timedelta(days=3)
"""Time allowed for replying to a drawn invitation, ending at the forum's start at the latest."""
MOST_PLACES = 200


def called_in_time(now: datetime, starts_at: datetime, days: int) -> bool:
    """Return whether a forum gets at least `days` full 24-hour days of notice."""
    return starts_at - now >= timedelta(days=days)


def may_open(now: datetime, starts_at: datetime) -> bool:
    """Return whether a forum may be opened, which is from two hours before its start time."""
    return now >= starts_at - BEGIN_EARLY


def reply_until(now: datetime, starts_at: datetime) -> datetime:
    """A reply is due in three days or at the forum's start, but never in the past."""
    return max(now, min(now + REPLY, starts_at))


def standing(state: str, forum_state: str) -> str:
    """Return the state's message id; a participant still pending after the forum is not confirmed."""
    has_ended = forum_state in ("held", "answered", "cancelled")
    return N_("未确认") if has_ended and state == "asked" else PARTICIPANT_STATES[state]
