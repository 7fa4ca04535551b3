"""Pure rules of service requests: kinds, assignment, deadlines and the state machine.

Assignment follows rules, so nobody picks their own complaint. Only the reporter says whether a problem is solved;
silence counts as neither.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping
from datetime import date, datetime, timedelta

from micro_projects.community.people.rules import ROLES
from micro_projects.kernel import pii
from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.kernel.state_machine import CLOCK, Machine, step

KINDS = {
    "concern": N_("反映的问题"),
    "defect": N_("质保期内的问题"),
    "unsolved": N_("居民评价为未解决"),
    "trouble": N_("身边的事"),
    "signal": N_("集中反映的问题"),
}
"""The first three are about a project, the others about the neighbourhood."""
TOPICS = {
    "work": N_("设施损坏或质量不佳"),
    "danger": N_("有危险，可能伤到人"),
    "honesty": N_("资金或廉洁问题"),
    "other": N_("其他问题"),
}
"""Topics the reporter chooses from; the kind and handling role are derived from them."""
FAULT_TOPICS = ("work", "danger")
OFFICES = {
    **{office: ROLES[office] for office in ("contractor", "worker", "affairs", "officer", "district")},
    "grid": N_("网格员"),
}
"""Roles that can handle a request. ``grid`` is the worker appointed to the grid itself."""
ABOVE = {
    "contractor": "worker",
    "grid": "worker",
    "worker": "officer",
    "affairs": "officer",
    "officer": "district",
    "district": "district",
}
"""The escalation target of each role, for requests that are overdue, sent up or denied twice."""

_HANDLERS = " ".join(office for office in OFFICES if office in ROLES)
MACHINE = Machine(
    "matter",
    (
        step("reported", "dispatch", "dispatched", f"resident {CLOCK}", "matters"),
        step("dispatched", "answer", "answered", _HANDLERS, "matters"),
        step("reported", "join", "joined", "resident", "matters"),
        # the scheduler merges into clusters
        step("dispatched", "join", "joined", f"{_HANDLERS} {CLOCK}", "matters"),
        # The scheduler takes these two when a request's proposal is submitted, or carried into the next cycle.
        step("dispatched", "price", "costly", f"worker officer district {CLOCK}", "matters"),
        step("costly", "propose", "proposed", f"resident worker {CLOCK}", "matters"),
        step("costly", "expire", "dispatched", CLOCK, "matters"),
        step("proposed", "resume", "dispatched", CLOCK, "matters"),
        step("proposed", "build", "built", CLOCK, "matters"),
        step("answered", "confirm", "solved", "resident", "matters"),
        step("answered", "reopen", "dispatched", "resident", "matters"),
        step("answered", "fail", "failed", "resident", "matters"),
        step("answered", "lapse", "silent", CLOCK, "matters"),
        step("solved", "reopen", "dispatched", "resident", "matters"),
        step("solved", "fail", "failed", "resident", "matters"),
        step("solved", "close", "closed", f"resident {CLOCK}", "matters"),
        # The reporter replaces what a worker answered for them.
        *(
            step(source, "replace_reply", "solved", "resident", "matters")
            for source in ("dispatched", "closed", "failed")
        ),
    ),
    finals=("closed", "silent", "failed", "joined", "built"),
)
STATES = {
    "reported": N_("待分派"),
    "dispatched": N_("正在办理"),
    "answered": N_("已答复，待反映人确认"),
    "solved": N_("反映人确认已解决"),
    "closed": N_("已经解决"),
    "silent": N_("已答复，反映人未回复"),
    "failed": N_("反映人表示未解决"),
    "joined": N_("已合并办理"),
    "costly": N_("需要资金，待转为提案"),
    "proposed": N_("已经转为提案"),
    "built": N_("已经立项"),
}
TONES = {
    "reported": "waiting",
    "dispatched": "running",
    "answered": "waiting",
    "solved": "done",
    "closed": "done",
    "silent": "ended",
    "failed": "ended",
    "joined": "ended",
    "costly": "waiting",
    "proposed": "running",
    "built": "done",
}
assert MACHINE.states == set(STATES) == set(TONES)
HOLDING = ("reported", "dispatched", "answered")
"""States before a confirmed solution, in which a defect blocks its project's retention and clean closure."""

ACTS = {
    "report": N_("反映"),
    "answer": N_("答复"),
    "return": N_("转给上一级办理"),
    "pass_on": N_("转给承接单位办理"),
    "confirm": N_("反映人反馈：已解决"),
    "deny": N_("反映人反馈：未解决"),
    "join": N_("已合并办理"),
    "overdue": N_("到期尚无答复记录"),
    "ask_again": N_("回访反映人：是否仍然正常"),
    "sort": N_("已确定问题类型"),
    "invite": N_("邀请协办"),
    "part": N_("协办方答复"),
    "price": N_("需要资金"),
    "propose": N_("转为提案"),
    "expire": N_("无人转为提案，继续办理"),
    "resume": N_("提案未能立项，继续办理"),
    "build": N_("已经立项"),
    "progress": N_("办理进展"),
}
"""Labels for the kinds of history entry."""

DANGER_DAYS = 1
"""Working days allowed for answering a report of danger."""
ASK_AGAIN = timedelta(weeks=4)
"""The delay between the answer and the follow-up question."""
REPLY = timedelta(weeks=2)
"""How long the second question stays open."""
MOST_REOPENED = 2
ONE_BY_ONE = 5
"""Above this many requests assigned at once, one summary notification is sent."""
LONGEST = 1000
# Rate limits on reports without an account within `people.rules.WINDOW`, per IP address and overall; invalid ones
# count too.
PER_ADDRESS = 6
FROM_ALL = 120
# Rate limits on wrong tracking codes in the same window.
CODE_TRIES = 10
ALL_CODE_TRIES = 2_000
# A reporter's code: 54.8 random bits and a check character.
CODE_LENGTH = 12
CODE_GROUP = 4
FOLLOWED = timedelta(minutes=30)
"""How long a browser session remembers a tracking code."""

NO_MATTER = Refusal("no_matter", N_("未找到该事项。"), N_("请核对编号，或在社区的“居民反映”中查找。"), 404)
NO_ABOUT = Refusal(
    "no_about", N_("尚未指定问题所涉及的项目。"), N_("请打开相应项目的页面，点击“反映问题”。"), 404
)
SAYS_NOTHING = Refusal("matter_empty", N_("尚未填写内容。"), N_("请简要填写后再提交。"), 422)
TOO_LONG = Refusal("matter_too_long", N_("内容不得超过%(most)d个字。"), N_("请精简内容。"), 422)
NO_TOPIC = Refusal(
    "matter_no_topic", N_("尚未选择问题类型。"), N_("请选择一项；如不确定，请选择“其他问题”。"), 422
)
HAS_CONTACT = Refusal(
    "matter_has_contact",
    N_("此内容将公开，但其中含有电话号码、证件号码或邮箱。"),
    N_("请删除后再提交；如页面设有不公开的联系方式栏，请仅在该栏填写。"),
    422,
)
TOO_MANY = Refusal(
    "matter_wait",
    N_("提交过于频繁，本条反映尚未受理。"),
    N_("请%(minutes)d分钟后重试，已填内容仍保留在本页。如情况紧急，请直接拨打社区电话。"),
    429,
)
NOT_YOURS = Refusal(
    "matter_not_yours",
    N_("该事项当前不由您办理。"),
    N_("办理方见事项页面。本人反映或涉及本人的事项，不得由本人办理。"),
    403,
)
NOT_REPORTER = Refusal(
    "matter_not_reporter",
    N_("是否解决须由反映人确认。"),
    N_(
        "请登录或输入查询码；如由窗口工作人员按名册代您登记，请到窗口确认。查询码丢失后无法找回，如问题未解决，"
        "请重新反映。"
    ),
    403,
)
OWN_ANSWER = Refusal(
    "matter_own_answer",
    N_("您是该事项的答复人，不得代反映人确认。"),
    N_("请由未经办该事项的工作人员代办，或请反映人自行确认。"),
    403,
)
RETURNED = Refusal(
    "matter_returned",
    N_("该事项已退回过一次，或已由区里办理，无法再退回。"),
    N_("请办理并答复；如无法办理，请在答复中写明原因。"),
)
NO_FIRM = Refusal(
    "matter_no_firm",
    N_("该事项不能转交承接单位。"),
    N_("承接单位仅负责维修质保期内的问题，请直接办理并答复。"),
)
FIRM_REPORTED = Refusal(
    "matter_firm_reported",
    N_("承接单位的经办人是该事项的反映人，不得转交该单位办理。"),
    N_("请联系承接单位修复后，由您答复。"),
)
NOT_SAME = Refusal(
    "matter_not_same",
    N_("只能并入同一项目中尚未办结的其他事项。"),
    N_("请从列表中选择一个事项。"),
    422,
)
NOBODY_LEFT = Refusal(
    "matter_nobody_left",
    N_("此操作将导致无人能够答复：所有办理人员均为反映人或被反映人，均须回避。"),
    N_("请直接答复您承办的事项。"),
)
JOINED_LATER = Refusal(
    "matter_joined_later",
    N_("合并会使本事项的办理期限推迟或失效，因此无法合并。"),
    N_("请直接答复本事项；如另一事项也待您答复，可将其并入本事项。"),
    422,
)
NO_CONTACT = Refusal(
    "matter_no_contact",
    N_("反映人未留联系方式。"),
    N_("请在此填写答复，反映人可凭查询码或在消息中查看。"),
)
NOT_DUE = Refusal("matter_not_due", N_("该事项尚未逾期。"), N_("请在期限届满后查看。"))
SEEN = Refusal("matter_seen", N_("内容已公开。"), N_("请刷新页面。"))
UNKNOWN_CODE = Refusal(
    "matter_code_unknown",
    N_("该查询码不存在。"),
    N_("请逐位核对。查询码丢失后无法找回，但您仍可在社区的“居民反映”中查看进展；如问题未解决，请重新反映。"),
    422,
)
MISTYPED = Refusal(
    "matter_code_mistyped",
    N_("查询码有误，可能输错、少输或多输了字符。"),
    N_("查询码共%(length)d位，不含字母 I、L、O、U，请核对后重新输入。"),
    422,
)
CODE_WAIT = Refusal(
    "matter_code_wait",
    N_("该查询码不存在，且输错次数过多。"),
    N_("请%(minutes)d分钟后再试。"),
    429,
)

_MAIL = re.compile(r"[\w.+]+@\w+\.\w+", re.ASCII)


def tells_contact(text: str) -> bool:
    """Return whether the text contains a mobile number, ID card number or e-mail address."""
    return bool(pii.numbers(text) or _MAIL.search(text))


def in_warranty(in_use_on: date | None, until: date | None, today: date) -> bool:
    """Return whether `today` is in the warranty period, from first use until the day before `until`."""
    return in_use_on is not None and until is not None and in_use_on <= today < until


def kind_of(topic: str, warranty: bool) -> str:
    """Return the kind of a project report: ``defect`` for damage or danger under warranty, otherwise ``concern``."""
    return "defect" if warranty and topic in FAULT_TOPICS else "concern"


def get_initial_office(kind: str, topic: str) -> str:
    """Return the role that first handles a service request.

    Integrity complaints go to the supervisory committee, dangers to the community worker, and other warranty
    defects to the contractor.
    """
    if topic == "honesty":
        return "affairs"
    return "contractor" if kind == "defect" and topic != "danger" else "worker"


def get_repair_start(topic: str, since: datetime, passed_on: datetime | None) -> datetime | None:
    """Return when the contractor's repair period starts, or None for a danger not yet passed to it."""
    if passed_on is not None:
        return max(since, passed_on)
    return since if get_initial_office("defect", topic) == "contractor" else None


def copied(office: str, kind: str) -> str:
    """Return the role that is also notified when `office` is assigned, or an empty string."""
    return "worker" if office == "contractor" else "officer" if kind == "unsolved" else ""


def first_free(office: str, holders: Mapping[str, Collection[int]], apart: Collection[int]) -> str:
    """Return the first role from `office` up with a holder not in `apart` (recused), else the top one."""
    while office != ABOVE[office] and not set(holders.get(office, ())) - set(apart):
        office = ABOVE[office]
    return office


def days(office: str, topic: str, matter_days: int, defect_days: int) -> int:
    """Return working days: `defect_days` for a contractor, one for a danger, otherwise `matter_days`."""
    if topic == "danger" and office != "contractor":
        return DANGER_DAYS
    return defect_days if office == "contractor" else matter_days


def get_office_after_reopening(office: str, reopened: int) -> str:
    """Return the role that handles a reopened request: the same one the first time, then one level up."""
    return office if reopened <= 1 else ABOVE[office]
