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
    "unsolved": N_("居民评价没有解决"),
    "trouble": N_("身边的事"),
    "signal": N_("集中出现的事"),
}
"""The first three are about a project, the others about the neighbourhood."""
TOPICS = {
    "work": N_("东西坏了，或者没有做好"),
    "danger": N_("有危险，可能伤到人"),
    "honesty": N_("钱或者廉洁方面的问题"),
    "other": N_("其他问题"),
}
"""Topics the reporter chooses from; the kind and handling role are derived from them."""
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
    "reported": N_("等待分拨"),
    "dispatched": N_("正在办理"),
    "answered": N_("已答复，等反映人确认"),
    "solved": N_("反映人说解决了"),
    "closed": N_("已经解决"),
    "silent": N_("已答复，反映人没有回复"),
    "failed": N_("反映人说没有解决"),
    "joined": N_("并入同一件事"),
    "costly": N_("要花钱，等人转为提案"),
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
    "confirm": N_("反映人说：解决了"),
    "deny": N_("反映人说：没有解决"),
    "join": N_("并入同一件事"),
    "overdue": N_("逾期没有答复"),
    "ask_again": N_("再问反映人：现在还好吗？"),
    "sort": N_("分清了是哪一类事"),
    "invite": N_("请来一起办"),
    "part": N_("协办的答复"),
    "price": N_("要花钱"),
    "propose": N_("转为提案"),
    "expire": N_("没有人转为提案，继续办理"),
    "resume": N_("提案没有办成，继续办理"),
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

NO_MATTER = Refusal("no_matter", N_("没有这件事。"), N_("请核对编号，或从社区的“居民反映”里查找。"), 404)
NO_ABOUT = Refusal(
    "no_about", N_("还不知道要反映哪个项目。"), N_("请打开那个项目的页面，点“反映问题”。"), 404
)
SAYS_NOTHING = Refusal("matter_empty", N_("还没有写内容。"), N_("请写一两句话再提交。"), 422)
TOO_LONG = Refusal("matter_too_long", N_("内容太长，最多%(most)d个字。"), N_("请写得短一些。"), 422)
NO_TOPIC = Refusal("matter_no_topic", N_("还没有选是哪一类事。"), N_("请选一项；拿不准就选“其他问题”。"), 422)
HAS_CONTACT = Refusal(
    "matter_has_contact",
    N_("这段话会公开，里面有电话号码、证件号码或邮箱。"),
    N_("请把它去掉再发；页面上有不公开的联系方式一栏的，只写在那里。"),
    422,
)
TOO_MANY = Refusal(
    "matter_wait",
    N_("刚才从这里发来的反映太多，这一条还没有收下。"),
    N_("请%(minutes)d分钟后再发，写好的内容还在页面里；急事请直接打社区电话。"),
    429,
)
NOT_YOURS = Refusal(
    "matter_not_yours",
    N_("这件事现在不由您办理。"),
    N_("页面上写明了由谁办理；反映人和被反映的人不能办理自己的事。"),
    403,
)
NOT_REPORTER = Refusal(
    "matter_not_reporter",
    N_("解决没有解决，由反映的人说。"),
    N_(
        "请登录，或者输入反映时拿到的查询码；在窗口按名册登记的，请到窗口说。查询码丢了补不回来，没有解决的请重新反映。"
    ),
    403,
)
OWN_ANSWER = Refusal(
    "matter_own_answer",
    N_("您答复过这件事，不能代反映人确认。"),
    N_("请换一位没有经办的工作人员代办，或请反映人自己确认。"),
    403,
)
RETURNED = Refusal(
    "matter_returned",
    N_("这件事已经退回过一次，或者已经在区里，不能再退。"),
    N_("请办理并答复；办不了的，在答复里写明原因。"),
)
NO_FIRM = Refusal(
    "matter_no_firm",
    N_("这件事不能转给承接单位。"),
    N_("只有质保期内的问题由承接单位修；请直接办理并答复。"),
)
FIRM_REPORTED = Refusal(
    "matter_firm_reported",
    N_("承接单位的经办人是这件事的反映人，不能转给它办理。"),
    N_("请联系承接单位修好，再由您答复。"),
)
NOT_SAME = Refusal(
    "matter_not_same",
    N_("只能并入同一个项目里还没有办完的另一件事。"),
    N_("请从列表里选一件。"),
    422,
)
NOBODY_LEFT = Refusal(
    "matter_nobody_left",
    N_("这样一来，能办理的人都成了反映人或者被反映的人，就没有人能答复了。"),
    N_("请直接答复您手上的这一件。"),
)
JOINED_LATER = Refusal(
    "matter_joined_later",
    N_("并入那一件，这件事的期限就会推迟或者落空，所以不能并。"),
    N_("请直接答复这一件；那一件也等您答复的，可以把它并入这一件。"),
    422,
)
NO_CONTACT = Refusal(
    "matter_no_contact",
    N_("反映人没有留联系方式。"),
    N_("请把答复写在这里；反映人凭查询码或者消息能看到。"),
)
NOT_DUE = Refusal("matter_not_due", N_("这件事还在期限内。"), N_("请等期限过后再看。"))
SEEN = Refusal("matter_seen", N_("内容已经公开。"), N_("请刷新页面。"))
UNKNOWN_CODE = Refusal(
    "matter_code_unknown",
    N_("没有这个查询码。"),
    N_("请逐个字核对。查询码丢了补不回来：进展在社区的“居民反映”里照样能看，没有解决的请重新反映。"),
    422,
)
MISTYPED = Refusal(
    "matter_code_mistyped",
    N_("查询码有一个字不对，或者少抄、多抄了。"),
    N_("一共%(length)d个字，没有字母 I、L、O、U；请对照纸条再输一次。"),
    422,
)
CODE_WAIT = Refusal(
    "matter_code_wait",
    N_("没有这个查询码。从这里输错的次数太多了。"),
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
    return "defect" if warranty and topic in ("work", "danger") else "concern"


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
    """Return the staff role that is also notified when a service request of `kind` is assigned to the role
    `office`, or an empty string.
    """
    return "worker" if office == "contractor" else "officer" if kind == "unsolved" else ""


def first_free(office: str, holders: Mapping[str, Collection[int]], apart: Collection[int]) -> str:
    """Return the staff role that should handle a service request: `office`, or the first role above it with a
    holder not in `apart` (recused). Falls back to the top role.
    """
    while office != ABOVE[office] and not set(holders.get(office, ())) - set(apart):
        office = ABOVE[office]
    return office


def days(office: str, topic: str, matter_days: int, defect_days: int) -> int:
    """Return the working days allowed for answering a service request: `defect_days` for a contractor, one for a
    danger, otherwise `matter_days`.
    """
    if topic == "danger" and office != "contractor":
        return DANGER_DAYS
    return defect_days if office == "contractor" else matter_days


def get_office_after_reopening(office: str, reopened: int) -> str:
    """Return the role that handles a reopened request: the same one the first time, then one level up."""
    return office if reopened <= 1 else ABOVE[office]
