"""The objection (异议) state machine and its pure rules: received, acknowledged, decided, and at most two appeals."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from collections.abc import Set as AbstractSet
from datetime import date, datetime, timedelta
from zoneinfo import ZoneInfo

from micro_projects.kernel.clock import midnight
from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.kernel.state_machine import CLOCK, Machine, step

MACHINE = Machine(
    "objection",
    (
        step("received", "acknowledge", "acknowledged", "officer district panel", "notices"),
        step("received", "withdraw", "withdrawn", "resident worker", "notices"),
        step("acknowledged", "uphold", "upheld", "officer district panel", "notices"),
        step("acknowledged", "reject", "rejected", "officer district panel", "notices"),
        # rejection of the second appeal is final
        step("acknowledged", "reject_finally", "settled", "district panel", "notices"),
        step("acknowledged", "withdraw", "withdrawn", "resident worker", "notices"),
        # a rejected objection keeps its hold until the appeal period ends or the objector accepts
        step("rejected", "appeal", "received", "resident worker", "notices"),
        step("rejected", "accept", "settled", "resident worker", "notices"),
        step("rejected", "lapse", "settled", CLOCK, "notices"),
    ),
    finals=("upheld", "settled", "withdrawn"),
)
OPEN = ("received", "acknowledged", "rejected")
LAST_LEVEL = 2
"""The highest appeal level. Levels are 0 first instance, 1 sub-district and 2 district."""
PANEL = 3
REJECTED = "rejected"

STATES = {
    "received": N_("已收到，等待受理"),
    "acknowledged": N_("已受理，正在办理"),
    "rejected": N_("答复认定不成立，还可以申请复核"),
    "upheld": N_("成立"),
    "settled": N_("不成立，已办结"),
    "withdrawn": N_("提出人已撤回"),
}
WAITS_FOR = {
    "received": N_("%(office)s最迟%(due)s受理，受理后再按时限答复。"),
    "acknowledged": N_("%(office)s最迟%(due)s答复。"),
    "rejected": N_("答复认定不成立，提出人最迟%(due)s可以申请复核；到时没有申请就进入下一步。"),
}
"""A message for each open state saying what happens next."""
OUTCOMES = {
    "fact": N_("成立：公示写的事实有误"),
    "substance": N_("成立：实质内容有问题"),
    "procedure": N_("成立：程序不合规定"),
    REJECTED: N_("不成立"),
}
OFFICES = {"officer": N_("街道"), "district": N_("区"), "panel": N_("议事会抽签小组")}
ROLES = {"officer": "officer", "district": "district", "panel": "council_member"}
"""The role required to decide for each authority."""
CHANNELS = {"web": N_("网上"), "counter": N_("窗口"), "letter": N_("信件")}

CONSEQUENCES = {
    "C1": ("fact",),
    "D1": ("fact", "substance", "procedure"),
    "D2": ("fact", "substance", "procedure"),
    "D3": ("fact", "substance", "procedure"),
    "E1": ("fact", "substance", "procedure"),
    "E3": ("fact", "substance", "procedure"),
    "E6": ("fact", "substance", "procedure"),
    "E7": ("fact", "substance", "procedure"),
    "E8": ("substance", "procedure"),
    "E9": ("substance", "procedure"),
}
"""The grounds on which an objection can be upheld, by notice kind (docs/procedure/)."""

WHOLE = "round"
"""The subject kind that represents its entire notice. An objection to it counts as one to the procedure."""
OF_SUPPLIERS = ("E1", "E7")
"""Notice kinds that any contractor may object to, wherever it is based."""
AT_ONCE = ("E6", "E7", "E8", "E9")
"""Notice kinds whose release is irreversible: a variation or suspension takes effect, or a project is created."""

_NEW_VERSION = N_(
    "修改成新版本，重新征求意见，再由议事会表决。"
    "已经交付居民投票、还没有审定的，不能立项；计票以后，顺延的提案留到下一年度。"
)
EFFECTS = {
    ("C1", "fact"): N_("更正后重新公示。"),
    ("D1", "fact"): N_("更正后补充公示。"),
    ("D1", "substance"): _NEW_VERSION,
    ("D1", "procedure"): N_("出错的那一步作废，重新办理。"),
    ("D2", "fact"): N_("更正后补充公示。"),
    ("D2", "substance"): _NEW_VERSION,
    ("D2", "procedure"): N_(
        "还没有交付居民投票的提案，商议小结或议事会的表决作废，重新商议；计票以后，顺延的提案留到下一年度。"
        "这份公示以后议事会重新作出的表决不受影响。"
    ),
    ("D3", "fact"): N_("更正公示后补充公示；提案的文字和金额不变。"),
    ("D3", "substance"): N_("提案顺延，钱留在年度资金，不由别的提案递补。"),
    ("D3", "procedure"): N_("本轮投票作废。已经审定或者顺延的提案不变；有提案回到待投票状态的，再投一轮。"),
    ("E1", "fact"): N_("更正后重新公示。"),
    ("E1", "substance"): N_("重新采购。"),
    ("E1", "procedure"): N_("重新采购。"),
    ("E3", "fact"): N_("更正后重新公示。"),
    ("E3", "substance"): N_("退回整改。"),
    ("E3", "procedure"): N_("重新验收。"),
    ("E6", "fact"): N_("更正后重新公示。"),
    ("E6", "substance"): N_("变更作废，不生效。"),
    ("E6", "procedure"): N_("变更作废，需要的话重新报批。"),
    ("E7", "fact"): N_("更正后重新公示。"),
    ("E7", "substance"): N_("不暂停这家单位承接项目。"),
    ("E7", "procedure"): N_("不暂停这家单位承接项目。"),
    ("E8", "substance"): N_("不按应急办，这件事继续按居民反映办理。已经开工的停止施工，核实过的工作照付。"),
    ("E8", "procedure"): N_("不按应急办，这件事继续按居民反映办理。已经开工的停止施工，核实过的工作照付。"),
    ("E9", "substance"): N_("撤回导入，不入账。"),
    ("E9", "procedure"): N_("撤回导入，不入账。"),
}
"""Descriptions of the consequences, by notice kind and outcome."""
OVERTAKEN = {
    "D1": N_(
        "这份公示里没有通过初审的提案，不补充公示，初审结果不因此改变。对初审不服，由提案人在公示期内向议事会申诉。"
    ),
    "D3": N_("这一轮投票在这以前已经作废；重新投票的结果另行公示，不受这件异议影响。"),
    "E6": N_("公示期满时变更已经办结，不因此改变；要改，须另行报批变更。"),
    "E7": N_("公示期满时暂停承接已经生效，不因此解除。"),
    "E8": N_("公示期满时项目已经立项，不因此停下；要停，须另行终止项目。"),
    "E9": N_("还没有入账的，撤回导入；已经入账的，须另行终止项目。"),
}
"""The descriptions used instead of `EFFECTS` if it was too late to change anything when the objection was upheld."""

NO_OBJECTION = Refusal("no_objection", N_("没有这件异议。"), N_("请从公示页的异议列表查找。"), 404)
NOT_RENEWABLE = Refusal(
    "objection_not_renewable", N_("这件异议不能再重新提出。"), N_("仍有意见的，请告诉居务监督委员会。")
)
NO_PERIOD = Refusal(
    "no_period",
    N_("这份公开没有公示期，不接受异议。"),
    N_("有问题可以向社区反映，或对设有公示期的公示提出异议。"),
)
PERIOD_OVER = Refusal(
    "period_over",
    N_("公示期已经结束，不能再提异议。"),
    N_("公示到%(ends)s为止。如果您在此之前交过书面异议，请联系社区工作人员登记。"),
)
SAY_HOW = Refusal(
    "say_how_affected",
    N_("您不在本社区的名册上，需要说明这件事怎样影响到您。"),
    N_("请在“这件事怎样影响到您”一栏写一两句，再提交一次。"),
    422,
)
NOT_IN_NOTICE = Refusal(
    "not_in_notice", N_("这份公示里没有您选的这一项。"), N_("请从列表里重新选择异议针对的内容。"), 422
)
ALREADY_OPEN = Refusal(
    "already_open",
    N_("您对同一项内容已经提过异议%(code)s，正在办理。"),
    N_("请等那一件答复；要补充的话请联系办理人。对别的内容仍可以提。"),
)
NOT_ENTERED = Refusal(
    "not_entered",
    N_("这一件不能代为登记。"),
    N_("请告诉本人：可以自己登录查看，也可以直接向街道询问。对别的内容仍可以登记。"),
)
"""Shown to a worker instead of `ALREADY_OPEN`, which would identify a confidential objector."""
BOX_DATE = Refusal(
    "box_date",
    N_("交信日期不在公示期内，不能登记为异议。"),
    N_("公示期从%(posted)s到%(ends)s。请核对邮戳或收件记录上的日期；期外的来信按普通来信答复。"),
    422,
)
MOVED_ON = Refusal(
    "moved_on",
    N_("这件事在公示期满之后已经办了下一步，这封信不能再作为异议登记。"),
    N_("请按信访来信登记并书面答复写信人。"),
)
NOT_HANDLER = Refusal(
    "not_handler",
    N_("这件异议不由您办理。"),
    N_("异议由没有参与过这件事的人办理，由系统指定；请到“待办”查看分给您的事项。"),
    403,
)
TOOK_PART = Refusal(
    "took_part",
    N_("您参与过异议所涉及的事，不能答复这件异议。"),
    N_("系统很快会改派他人，抽签小组由其他成员表决；您不需要做任何事。"),
    403,
)
WRONG_OUTCOME = Refusal(
    "wrong_outcome", N_("这类公示的异议不能按这一项认定。"), N_("请从列出的认定结果中选择。"), 422
)
NO_ANSWER = Refusal("no_answer", N_("还没有写答复。"), N_("请写明事实、依据和理由；答复全文公开。"), 422)
PANEL_VOTES = Refusal(
    "panel_votes",
    N_("这件异议由抽签小组表决，不由一个人决定。"),
    N_("请小组成员各自表决；过半数意见一致即成立。"),
)
NONE_CHOSEN = Refusal(
    "none_chosen", N_("还没有勾选要一并办理的异议。"), N_("请勾选同一份公示的一件或几件异议。"), 422
)
MOST_A_DAY = 5
"""The daily limit on one person's online objections to one notice (this project's default)."""
TOO_MANY = Refusal(
    "too_many_today",
    N_("您今天对这份公示已经提了%(count)d件异议，今天不能再在网上提了。"),
    N_(
        "已经提的都会办理。还有别的意见，今天可以当面或写信提出，一样作数；明天还在公示期内的，也可以明天再提。"
    ),
    429,
)
VOTED = Refusal("voted", N_("您已经表决过了。"), N_("请等其他成员表决；两人意见一致即成立。"))
NOT_OBJECTOR = Refusal(
    "not_objector",
    N_("只有提出异议的人可以办这一步。"),
    N_("如果是您提的，请用提出时的账号登录；窗口或写信提出的，请到社区窗口代办。"),
    403,
)
APPEAL_LATE = Refusal(
    "appeal_late", N_("申请复核的时间已经过了。"), N_("这件异议已按答复办结；仍可依法申请行政复议或信访。")
)
NOT_DUE = Refusal("not_due", N_("时限还没有到。"), N_("时限到后系统会自动处理。"))


def running(posted_at: datetime, ends_at: datetime | None, at: datetime) -> bool:
    """Return whether `at` is within the notice period. The end is exclusive."""
    return ends_at is not None and posted_at <= at < ends_at


def in_box_at(on: date, now: datetime, zone: ZoneInfo) -> datetime:
    """Return when an objection letter put in the letter box on day `on` counts as received: the day's last second,
    or now if earlier.
    """
    end = midnight(on, zone, 1) - timedelta(seconds=1)
    return min(end, now)


def day_began(now: datetime, zone: ZoneInfo) -> datetime:
    """Return the midnight that began the local day of `now`."""
    return midnight(now.astimezone(zone).date(), zone)


def standing(on_roll: bool, supplier: bool, affected: str) -> str:
    """Return a person's standing to object: `roll`, `supplier`, `affected`, or an empty string for none."""
    if on_roll:
        return "roll"
    if supplier:
        return "supplier"
    return "affected" if affected.strip() else ""


def may_uphold_as(kind: str, outcome: str) -> bool:
    """Return whether `outcome` is allowed for an objection to a notice of `kind`."""
    return outcome == REJECTED or outcome in CONSEQUENCES.get(kind, ())


def chosen_handler(
    level: int, officers: Sequence[int], districts: Sequence[int], barred: AbstractSet[int]
) -> tuple[str, int] | None:
    """Choose who decides an objection at appeal `level`: return the first (authority, person id) not `barred`, or
    None if a panel must be drawn.

    `officers` (sub-district) and `districts` are sorted least busy first. Level 0 uses only the former, level 1
    both, and level 2 only the latter.
    """
    offices = {
        0: (("officer", officers),),
        1: (("officer", officers), ("district", districts)),
        2: (("district", districts),),
    }[level]
    for office, people in offices:
        for person in people:
            if person not in barred:
                return office, person
    return None


def get_substitute_office(level: int) -> str:
    """Return the role in which a substitute handles an objection at appeal `level` that nobody else can."""
    return "district" if level else "officer"


def panel_outcome(votes: Sequence[str], size: int) -> str | None:
    """Return the outcome chosen by more than half of a panel of `size`, or None if there is none yet."""
    if not votes:
        return None
    outcome, count = Counter(votes).most_common(1)[0]
    return outcome if count > size // 2 else None
