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
    "announced": N_("已经公告"),
    "counted": N_("已经计票，等居务监督委员会确认"),
    "certified": N_("结果已确认"),
    "void": N_("无效，须重新补选"),
}
assert BY_ELECTION.states == set(BY_ELECTION_STATES)

SEAT_KINDS = {"grid": N_("网格"), "building": N_("楼栋"), "group": N_("单位或群体")}
"""Kinds of constituency that a seat can represent, with labels."""
LEFT = {
    "resigned": N_("本人辞去"),
    "off_roll": N_("已不在本社区名册上"),
    "deceased": N_("去世"),
}
"""Reasons for a term to end early. Removal is not one: colleagues cannot vote out a member chosen by residents."""
TERM_ENDING = timedelta(days=30)
"""How long before a term ends its holder is reminded."""
LATEST = date(9999, 12, 31)

NO_SEAT = Refusal("no_seat", N_("本社区议事会没有这个席位。"), N_("请从成员页面的席位表里选择。"), 404)
SEAT_NUMBER_TAKEN = Refusal(
    "seat_number_taken", N_("这个席位号已经用了。"), N_("请换一个没有用过的号码。"), 422
)
SEAT_NEEDS_GRID = Refusal(
    "seat_needs_grid", N_("网格席位要选定一个网格。"), N_("请选择网格，或者改选席位的类别。"), 422
)
SEAT_TAKEN = Refusal(
    "seat_taken", N_("这个席位在那段时间里已经有成员。"), N_("一个席位同时只能有一位成员；请核对任期。")
)
BY_ELECTION_ONLY = Refusal(
    "by_election_only",
    N_("这个席位是任期中间空出来的，只能通过补选产生新成员。"),
    N_("请由社区居委会公告补选；补选结果确认后，系统自动登记。"),
)
NOT_VACANT = Refusal("not_vacant", N_("这个席位现在没有空缺。"), N_("有成员在任的席位不用补选。"))
BY_ELECTION_RUNS = Refusal(
    "by_election_runs", N_("这个席位的补选已经公告。"), N_("请先办完已经公告的这一次。")
)
NO_BY_ELECTION = Refusal("no_by_election", N_("没有这次补选。"), N_("请从成员页面的席位表里查找。"), 404)
NOT_ITS_TURN = replace(
    NO_BY_ELECTION, why=N_("这次补选现在不能办这一步，可能别人刚刚办过。"), next=N_("请刷新页面。")
)
NO_CANDIDATES = Refusal("no_candidates", N_("还没有候选人。"), N_("请至少勾选或填写一位候选人。"), 422)
CANDIDATE_WITHOUT_ACCOUNT = Refusal(
    "candidate_without_account", N_("%(name)s还没有账号。"), N_("请先为本人开通账号，再公告补选。"), 422
)
NOT_ELIGIBLE = Refusal(
    "not_eligible",
    N_("第%(line)d位候选人不在这个席位可以推选的范围里。"),
    N_("网格席位的候选人应当是该网格名册上的居民，楼栋席位的应当是本社区名册上的居民；在任成员不能再选。"),
    422,
)
HELD_IN_PAST = Refusal("held_in_past", N_("补选日期要在今天以后。"), N_("请先公告，再举行补选。"), 422)
NOT_HELD_YET = Refusal(
    "not_held_yet", N_("还没有到补选的日子，不能录入结果。"), N_("请到公告的那一天或以后再录入。")
)
VOTES_UNREAD = Refusal(
    "votes_unread",
    N_("%(number)d号候选人的得票没有填，或者不是数字。"),
    N_("请只填数字；没有得票的填 0。"),
    422,
)
COUNTS_WRONG = Refusal(
    "counts_wrong",
    N_("票数对不上：参加的人不能多于有权参加的人，各候选人票数之和不能多于参加的人。"),
    N_("请核对计票单，再填一次。"),
    422,
)
NOT_SIX_DICE = Refusal(
    "not_six_dice",
    N_("公开号码应当是六次骰子的点数，每个是 1 到 6。"),
    N_("请依次填写六个数字，不要加空格，例如 352614。"),
    422,
)
_ANOTHER = N_("请由居务监督委员会的另一个人办理；没有别人的，请管理员再登记一位。")
SAME_CERTIFIER = Refusal("same_certifier", N_("录入结果的人不能自己确认。"), _ANOTHER, 403)
OWN_ELECTION = Refusal(
    "own_election", N_("候选人不能确认自己当选，也不能否定自己参加的补选。"), _ANOTHER, 403
)
OWN_VOID = replace(OWN_ELECTION, next=N_("请由不是候选人的社区工作者或者居委会成员办理。"))
RESIGNED_IN_PAST = Refusal(
    "resigned_in_past", N_("辞去席位不能从过去的日子算起。"), N_("请填写今天或以后的日期。"), 422
)
LEFT_BEFORE_SESSION = Refusal(
    "left_before_session",
    N_("这位成员出席过会议%(session)s，开会那天还在任。"),
    N_("请填写那次会议以后的日期。"),
    422,
)
NOT_OFF_ROLL = Refusal(
    "not_off_roll", N_("此人还在本社区名册上。"), N_("因离开社区而离任的，请先更新名册。"), 422
)


def due(since: date, days: int) -> date:
    """Return the last day for filling a vacancy: `days` calendar days after `since`."""
    return since + timedelta(days=days)


def winner(votes: Mapping[int, int]) -> int | None:
    """Return the key of the candidate with the most votes, or None on a tie for first place or if nobody has a
    vote.
    """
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
