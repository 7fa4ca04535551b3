"""The objection (异议) state machine and its pure rules: received, acknowledged, decided, and at most two appeals."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from collections.abc import Set as AbstractSet
from dataclasses import replace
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
HEEDED = "heeded"
GOES_ON = (HEEDED, REJECTED)
"""The outcomes that undo nothing. Both lead to the state `rejected`, so that neither takes away the appeal."""
LEVELS = (N_("第一次答复"), N_("街道复核"), N_("区里复核"))

STATES = {
    "received": N_("已收到，等待受理"),
    "acknowledged": N_("已受理，正在办理"),
    "rejected": N_("已答复，可申请复核"),
    "upheld": N_("成立"),
    "settled": N_("已办结"),
    "withdrawn": N_("提出人已撤回"),
}
ANSWERED_STATES = {
    ("rejected", REJECTED): N_("认定不成立，可申请复核"),
    ("settled", REJECTED): N_("不成立，已办结"),
    ("rejected", HEEDED): N_("意见已采纳，可申请复核"),
    ("settled", HEEDED): N_("意见已采纳，已办结"),
}
"""Labels by state and outcome, for where the outcome is not shown beside the state."""
WAITS_FOR = {
    "received": N_("%(office)s应于%(due)s前受理，并按时限答复。"),
    "acknowledged": N_("%(office)s应于%(due)s前答复。"),
    "rejected": N_("异议已答复，提出人可在%(due)s前申请复核。逾期未申请的，相关事项进入下一步。"),
}
"""A message for each open state saying what happens next."""
OUTCOMES = {
    "fact": N_("成立：公示所述事实有误"),
    "substance": N_("成立：实质内容有问题"),
    "procedure": N_("成立：程序不合规定"),
    HEEDED: N_("意见已采纳，事项继续办理"),
    REJECTED: N_("不成立"),
}
OFFICES = {"officer": N_("街道"), "district": N_("区"), "panel": N_("议事会抽签小组")}
ROLES = {"officer": "officer", "district": "district", "panel": "council_member"}
"""The role required to decide for each authority."""
CHANNELS = {"web": N_("网上"), "counter": N_("窗口"), "letter": N_("信件"), "phone": N_("电话")}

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
    "提案须修改形成新版本，重新征求意见后由议事会表决。已交付居民投票但尚未审定的提案不得立项；已完成计票的，"
    "顺延的提案留待下一批次办理。"
)
EFFECTS = {
    ("C1", "fact"): N_("更正后重新公示。"),
    ("D1", "fact"): N_("更正后补充公示。"),
    ("D1", "substance"): _NEW_VERSION,
    ("D1", "procedure"): N_("有误的环节作废，重新办理。"),
    ("D2", "fact"): N_("更正后补充公示。"),
    ("D2", "substance"): _NEW_VERSION,
    ("D2", "procedure"): N_(
        "提案尚未交付居民投票的，原商议小结或议事会表决作废，须重新商议。已完成计票的，"
        "顺延的提案留待下一批次办理。议事会在本公示之后重新作出的表决不受影响。"
    ),
    ("D3", "fact"): N_("更正后发布补充公示，提案的文字和金额不变。"),
    ("D3", "substance"): N_("提案顺延，款项留在年度资金中，不由其他提案递补。"),
    ("D3", "procedure"): N_(
        "本轮投票作废。已审定或已顺延的提案不变；如有提案恢复为待投票状态，则重新组织一轮投票。"
    ),
    ("E1", "fact"): N_("更正后重新公示。"),
    ("E1", "substance"): N_("重新采购。"),
    ("E1", "procedure"): N_("重新采购。"),
    ("E3", "fact"): N_("更正后重新公示。"),
    ("E3", "substance"): N_("退回整改。"),
    ("E3", "procedure"): N_("重新验收。"),
    ("E6", "fact"): N_("更正后重新公示。"),
    ("E6", "substance"): N_("变更作废，不予生效。"),
    ("E6", "procedure"): N_("变更作废，如仍需变更，须重新报批。"),
    ("E7", "fact"): N_("更正后重新公示。"),
    ("E7", "substance"): N_("不暂停该单位承接项目。"),
    ("E7", "procedure"): N_("不暂停该单位承接项目。"),
    ("E8", "substance"): N_(
        "不按应急项目办理，继续按居民反映的问题处理。已开工的停止施工，已核实的工作量照常付款。"
    ),
    ("E8", "procedure"): N_(
        "不按应急项目办理，继续按居民反映的问题处理。已开工的停止施工，已核实的工作量照常付款。"
    ),
    ("E9", "substance"): N_("撤回导入，不入账。"),
    ("E9", "procedure"): N_("撤回导入，不入账。"),
}
"""Descriptions of the consequences, by notice kind and outcome."""
OVERTAKEN = {
    "D1": N_(
        "本公示中的提案均未通过初审，因此不作补充公示，初审结果不变。提案人对初审不服的，可在公示期内向议事会申诉。"
    ),
    "D3": N_("该轮投票此前已作废。重新投票的结果另行公示，不受本异议影响。"),
    **dict.fromkeys(
        ("E1", "E3"), N_("本项目按单据登记，已签的单据不变。异议列为发现事项，须书面答复并接受复查。")
    ),
    "E6": N_("变更已于公示期满时办结，不受本异议影响。如需调整，须另行报批变更。"),
    "E7": N_("暂停该单位承接项目的决定已于公示期满时生效，不因本异议而解除。"),
    "E8": N_("项目已于公示期满时立项，不因本异议停止。如需停止，须另行终止项目。"),
    "E9": N_("尚未入账的，撤回导入；已入账的，须另行终止项目。"),
}
"""The descriptions used instead of `EFFECTS` if it was too late to change anything when the objection was upheld."""

NO_OBJECTION = Refusal("no_objection", N_("未找到该异议。"), N_("请从公示页的异议列表查找。"), 404)
NOT_RENEWABLE = Refusal(
    "objection_not_renewable", N_("该异议已无法重新提出。"), N_("如仍有意见，请向居务监督委员会反映。")
)
NO_PERIOD = Refusal(
    "no_period",
    N_("该公开事项不设公示期，不受理异议。"),
    N_("如有问题，可向社区反映。设有公示期的事项，可在公示期内提出异议。"),
)
PERIOD_OVER = Refusal(
    "period_over",
    N_("公示期已结束，无法再提出异议。"),
    N_("公示已于%(ends)s截止。如您在此之前提交过书面异议，请联系社区工作人员登记。"),
)
ENTERED_LATE = replace(
    PERIOD_OVER,
    next=N_(
        "当面或来电提出的异议自登记时起算，不能补登，也请勿登记为来信。请按本页“公示期已结束”一栏的说明办理。"
    ),
)
SAY_HOW = Refusal(
    "say_how_affected",
    N_("您不在本社区名册上，需说明此事对您的影响。"),
    N_("请在“此事对您的影响”一栏简要说明后重新提交。"),
    422,
)
NAME_NOT_ON_ROLL = replace(
    SAY_HOW,
    why=N_("本社区名册上没有这个姓名。"),
    next=N_("请核对姓名。提出人不在名册上的，请填写“此事对您的影响”。"),
)
NOT_IN_NOTICE = Refusal(
    "not_in_notice", N_("您选择的事项不在该公示中。"), N_("请从列表中重新选择异议事项。"), 422
)
ALREADY_OPEN = Refusal(
    "already_open",
    N_("您已就同一事项提出异议%(code)s，目前正在办理。"),
    N_("请等待答复。如需补充，请联系办理人。您仍可对其他事项提出异议。"),
)
BOX_DATE = Refusal(
    "box_date",
    N_("交信日期不在公示期内，不能登记为异议。"),
    N_(
        "公示期为%(posted)s至%(ends)s。请核对邮戳或收件记录上的日期，公示期外的来信按普通来信答复。如信是看到纸质公示后、网上发布前送来的，请选择“窗口”，并在内容中写明实际日期。"
    ),
    422,
)
MOVED_ON = Refusal(
    "moved_on",
    N_("该事项在公示期满后已进入下一步，该来信无法再登记为异议。"),
    N_("请按信访来信登记，并书面答复来信人。"),
)
NOT_HANDLER = Refusal(
    "not_handler",
    N_("该异议未分派给您办理。"),
    N_("异议由系统指定未参与此事的人员办理。请在“待办”中查看分派给您的事项。"),
    403,
)
TOOK_PART = Refusal(
    "took_part",
    N_("您参与过异议所涉事项，不得答复该异议。"),
    N_("系统将尽快改派他人；由抽签小组办理的，由其他成员表决。您无需操作。"),
    403,
)
WRONG_OUTCOME = Refusal(
    "wrong_outcome", N_("所选认定结果不适用于此类公示的异议。"), N_("请从列出的认定结果中选择。"), 422
)
NO_ANSWER = Refusal("no_answer", N_("尚未填写答复。"), N_("请写明事实、依据和理由，答复将全文公开。"), 422)
PANEL_VOTES = Refusal(
    "panel_votes",
    N_("该异议须由抽签小组表决，不得由个人决定。"),
    N_("请小组成员分别表决，过半数意见一致即形成决定。"),
)
NONE_CHOSEN = Refusal(
    "none_chosen", N_("尚未勾选需一并办理的异议。"), N_("请勾选针对同一份公示的一件或多件异议。"), 422
)
MOST_A_DAY = 5
"""The daily limit on one person's online objections to one notice (this project's default)."""
TOO_MANY = Refusal(
    "too_many_today",
    N_("您今天已对该公示提出%(count)d件异议，已达当日网上提交上限。"),
    N_(
        "您已提交的异议均会办理。如还有其他异议，今天可当面或写信提出，效力相同；如明天仍在公示期内，"
        "也可明天在网上提交。"
    ),
    429,
)
VOTED = Refusal("voted", N_("您已表决，无需重复提交。"), N_("请等待其他成员表决，两人意见一致即形成决定。"))
NOT_OBJECTOR = Refusal(
    "not_objector",
    N_("仅异议提出人可进行此操作。"),
    N_("如您是提出人，请用提出异议时的账号登录。如异议是当面或写信提出的，请到社区窗口，由工作人员代办。"),
    403,
)
APPEAL_LATE = Refusal(
    "appeal_late",
    N_("已超过复核申请期限。"),
    N_("该异议已按答复意见办结。您仍可依法申请行政复议或通过信访渠道反映。"),
)
NOT_DUE = Refusal("not_due", N_("时限尚未届满。"), N_("时限届满后，系统将自动处理。"))


def running(posted_at: datetime, ends_at: datetime | None, at: datetime) -> bool:
    """Return whether `at` is within the notice period. The end is exclusive."""
    return ends_at is not None and posted_at <= at < ends_at


def in_box_at(on: date, now: datetime, zone: ZoneInfo) -> datetime:
    """A letter put in the box on day `on` counts as received at its last second, or now if earlier."""
    end = midnight(on, zone, 1) - timedelta(seconds=1)
    return min(end, now)


def day_began(now: datetime, zone: ZoneInfo) -> datetime:
    return midnight(now.astimezone(zone).date(), zone)


def standing(on_roll: bool, supplier: bool, affected: str) -> str:
    """Return a person's standing to object: `roll`, `supplier`, `affected`, or an empty string for none."""
    if on_roll:
        return "roll"
    if supplier:
        return "supplier"
    return "affected" if affected.strip() else ""


def may_uphold_as(kind: str, outcome: str) -> bool:
    return outcome in GOES_ON or outcome in CONSEQUENCES.get(kind, ())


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
