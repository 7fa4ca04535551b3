"""Pure rules for council seats (席位) and by-elections: states, deadlines and determining the winner."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import date, timedelta

from micro_projects.kernel import random_draw
from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.kernel.state_machine import Machine, step

BY_ELECTION = Machine(
    "by_election",
    (
        step("announced", "count", "counted", "committee worker", "sessions"),
        step("announced", "void", "void", "committee worker", "sessions"),
        step("counted", "certify", "certified", "affairs", "sessions"),
        # The supervisors decline to certify, so the by-election must be repeated.
        step("counted", "void", "void", "affairs", "sessions"),
    ),
    finals=("certified", "void"),
)
BY_ELECTION_STATES = {
    "announced": N_("已公告"),
    "counted": N_("已计票，待居务监督委员会确认"),
    "certified": N_("结果已确认"),
    "void": N_("无效，须重新补选"),
}
assert BY_ELECTION.states == set(BY_ELECTION_STATES)

SEAT_KINDS = {"grid": N_("网格"), "building": N_("楼栋"), "group": N_("单位或群体")}
"""Kinds of constituency that a seat can represent, with labels."""
LEFT = {
    "resigned": N_("本人辞任"),
    "off_roll": N_("已不在本社区名册上"),
    "deceased": N_("去世"),
}
"""Reasons for a term to end early. Removal is not one: colleagues cannot vote out a member chosen by residents."""
TERM_ENDING = timedelta(days=30)
"""How long before a term ends its holder is reminded."""
LATEST = date(9999, 12, 31)

NO_SEAT = Refusal("no_seat", N_("本社区议事会未设该席位。"), N_("请从成员页面的席位表中选择。"), 404)
SEAT_NUMBER_TAKEN = Refusal("seat_number_taken", N_("该席位号已被使用。"), N_("请填写未使用过的号码。"), 422)
SEAT_NEEDS_GRID = Refusal(
    "seat_needs_grid", N_("网格席位须指定网格。"), N_("请选择网格，或更改席位类别。"), 422
)
SEAT_TAKEN = Refusal(
    "seat_taken", N_("该席位在此期间已有成员。"), N_("每个席位同一时间仅限一位成员，请核对任期。")
)
BY_ELECTION_ONLY = Refusal(
    "by_election_only",
    N_("该席位在任期内出现空缺，只能通过补选产生新成员。"),
    N_("请由社区居委会公告补选；补选结果确认后，系统自动登记。"),
)
NOT_VACANT = Refusal("not_vacant", N_("该席位目前未空缺。"), N_("有成员在任的席位无需补选。"))
BY_ELECTION_RUNS = Refusal("by_election_runs", N_("该席位已发布补选公告。"), N_("请先完成已公告的补选。"))
NO_BY_ELECTION = Refusal("no_by_election", N_("未找到该补选记录。"), N_("请在成员页面的席位表中查找。"), 404)
NOT_ITS_TURN = replace(
    NO_BY_ELECTION, why=N_("本次补选当前无法进行此操作，可能已由他人办理。"), next=N_("请刷新页面。")
)
NO_CANDIDATES = Refusal("no_candidates", N_("尚无候选人。"), N_("请至少勾选或填写一位候选人。"), 422)
CANDIDATE_WITHOUT_ACCOUNT = Refusal(
    "candidate_without_account", N_("%(name)s尚未开通账号。"), N_("请先为其开通账号，再发布补选公告。"), 422
)
NOT_ELIGIBLE = Refusal(
    "not_eligible",
    N_("第%(line)d位候选人不在该席位的推选范围内。"),
    N_("网格席位的候选人须为该网格的在册居民，楼栋席位的候选人须为本社区的在册居民。在任成员不得参选。"),
    422,
)
HELD_IN_PAST = Refusal(
    "held_in_past",
    N_("补选日期须晚于今天。"),
    N_("已经举行的补选，请填写发出通知的日期，并上传通知的照片或截图。"),
    422,
)
NOT_YET_HELD = Refusal(
    "by_election_ahead",
    N_("补选尚未举行，无需登记纸面通知。"),
    N_("请核对举行日期；如日期无误，请清空发出通知的日期。"),
    422,
)
HELD_LONG_AGO = Refusal(
    "by_election_too_old", N_("只能补录%(earliest)s及以后举行的补选。"), N_("请核对日期，或重新补选。"), 422
)
NOTICE_AFTER_ELECTION = Refusal(
    "notice_after_election", N_("通知日期晚于补选日期。"), N_("请按纸面通知上的日期填写。"), 422
)
DRAWN_ELSEWHERE = Refusal(
    "drawn_elsewhere", N_("抽签须先在本站公告，不能补录。"), N_("请公告新的抽签日期。"), 422
)
NOT_HELD_YET = Refusal(
    "not_held_yet", N_("尚未到补选日期，无法录入结果。"), N_("请在公告的补选日期当天或之后录入。")
)
VOTES_UNREAD = Refusal(
    "votes_unread",
    N_("%(number)d号候选人的得票数未填写或不是数字。"),
    N_("请填写数字，未得票请填 0。"),
    422,
)
COUNTS_WRONG = Refusal(
    "counts_wrong",
    N_("票数有误：实际参加人数不得多于有权参加人数，各候选人得票之和不得多于实际参加人数。"),
    N_("请核对计票单后重新填写。"),
    422,
)
NOT_SIX_DICE = Refusal(
    "not_six_dice",
    N_("公开号码须为六次掷骰的点数，每位数字为 1 至 6。"),
    N_("请依次填写六个数字，不要加空格，例如 352614。"),
    422,
)
_ANOTHER = N_("请由居务监督委员会其他成员办理。如无其他成员，请联系管理员添加成员。")
SAME_CERTIFIER = Refusal("same_certifier", N_("结果不得由录入人本人确认。"), _ANOTHER, 403)
OWN_ELECTION = Refusal(
    "own_election", N_("候选人不得确认本人当选，也不得认定本人参选的补选无效。"), _ANOTHER, 403
)
OWN_VOID = replace(
    OWN_ELECTION, next=N_("请由未参选的社区工作者办理。如无其他社区工作者，请联系管理员添加。")
)
RESIGNED_IN_PAST = Refusal(
    "resigned_in_past", N_("辞任日期不得早于今天。"), N_("请填写今天或以后的日期。"), 422
)
LETTER_IN_PAST = replace(
    RESIGNED_IN_PAST,
    next=N_("辞任自登记之日起生效，请填写今天。更早提出的，请把那一天填入“辞职信日期”，页面将一并显示。"),
)
LETTER_WITHOUT_RESIGNING = Refusal(
    "letter_without_resigning", N_("仅本人辞任时填写辞职信日期。"), N_("请清空该日期，或更改离任原因。"), 422
)
LEFT_IN_PAST = Refusal("left_in_past", N_("离任日期不得早于今天。"), RESIGNED_IN_PAST.next, 422)
LEFT_BEFORE_SESSION = Refusal(
    "left_before_session",
    N_("该成员曾出席会议%(session)s，开会当日仍在任。"),
    N_("请填写该次会议之后的日期。"),
    422,
)
NOT_OFF_ROLL = Refusal(
    "not_off_roll", N_("此人仍在本社区名册上。"), N_("如因离开社区而离任，请先更新名册。"), 422
)


def due(since: date, days: int) -> date:
    """Return the last day for filling a vacancy: `days` calendar days after `since`."""
    return since + timedelta(days=days)


def winner(votes: Mapping[int, int]) -> int | None:
    """Return None on a tie for first place, or if nobody has a vote."""
    best = max(votes.values(), default=0)
    leaders = [candidate for candidate, count in votes.items() if count == best]
    return leaders[0] if best > 0 and len(leaders) == 1 else None


def is_six_dice(number: str) -> bool:
    """Return whether `number` is six digits from 1 to 6, the dice throws that seed a by-election's random draw."""
    return re.fullmatch("[1-6]{6}", number) is not None


def drawn(tokens: Sequence[str], log_root: bytes, number: str) -> str:
    """Return the token of the candidate who wins the random draw seeded by the log root and the public number."""
    return random_draw.draw(tokens, log_root, number).order[0]


def counts_right(entitled: int, took_part: int, votes: Sequence[int]) -> bool:
    """Return whether a poll's figures are consistent: no negatives, and total votes <= turnout <= electorate."""
    return 0 <= took_part <= entitled and all(count >= 0 for count in votes) and sum(votes) <= took_part


def bar_certifiers(counter_id: int | None, winner_id: int | None) -> dict[int | None, Refusal]:
    """Return who may not certify a by-election, and why."""
    return {winner_id: OWN_ELECTION, counter_id: SAME_CERTIFIER}


def format_seat_code(place_code: str, number: int) -> str:
    return f"{place_code}-SEAT{number}"


def read_seat_number(code: str) -> int:
    return int(code.rpartition("-SEAT")[2])
