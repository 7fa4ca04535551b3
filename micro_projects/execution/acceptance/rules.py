"""Pure rules for acceptance (X8): checklist contents, item states and limits on residents' feedback."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from typing import NamedTuple

from micro_projects.execution.project.machine import PROVIDER
from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.kernel.state_machine import Machine, step


class CheckDefinition(NamedTuple):
    """The definition of a checklist item. `pictured` means that a fault in it requires a photo."""

    text: str
    pictured: bool = True


EVERY = (
    CheckDefinition(N_("做成的和立项的内容一致")),
    CheckDefinition(N_("没有安全隐患，可以正常使用")),
    CheckDefinition(N_("老人、孩子和坐轮椅的人也能用")),
)
"""Items on every checklist, after the milestones."""
AS_VOTED = N_("做成的和居民表决通过的内容一致")
"""The wording of the first common item in older checklists; listed here so that it is still translated."""
ATTENDED = CheckDefinition(N_("场次、人数和照片属实"), pictured=False)
FEEDBACK = CheckDefinition(N_("问过参加的居民，反馈属实"), pictured=False)
COUNTED = CheckDefinition(N_("当面点过，数量、规格和登记的一致"))
REPAIRED = CheckDefinition(N_("确实修好了，现场和维修后的照片一致"))
RECEIPTS = N_("票据和实际花费相符")
"""The title of a small purchase's only milestone."""
ALWAYS = (EVERY[0].text, AS_VOTED, ATTENDED.text, FEEDBACK.text, COUNTED.text, REPAIRED.text, RECEIPTS)
"""Items that cannot be marked not applicable, so a co-signed checklist has at least one passed item."""
CLEARED = CheckDefinition(N_("现场已清理，没有遗留的材料和垃圾"))
PAPERS = CheckDefinition(N_("使用说明、保修卡等资料已移交"), pictured=False)
OF_KIND = {
    "service": (
        CheckDefinition(N_("约定的次数和内容都做到了"), pictured=False),
        CheckDefinition(N_("每次服务都有记录和签到"), pictured=False),
        CheckDefinition(N_("用过的场地已恢复原样")),
    ),
    "goods": (
        CheckDefinition(N_("数量、规格和合同一致")),
        CheckDefinition(N_("每一件都试过，能用")),
        CLEARED,
        PAPERS,
    ),
    "works": (CheckDefinition(N_("装得牢固，没有松动、毛边和积水")), CLEARED, PAPERS),
}
"""Additional checklist items by project kind."""
OWN_LISTS = {
    "service": (CheckDefinition(EVERY[0].text, pictured=False), ATTENDED, FEEDBACK),
    "goods": (EVERY[0], COUNTED, CheckDefinition(N_("每一件都试过，能用")), PAPERS),
    "repair": (EVERY[0], REPAIRED, EVERY[1], CLEARED),
}
"""The items that replace `EVERY` and `OF_KIND` under rules by kind."""
OBJECTION = N_("异议成立的事项")
BESIDES = N_("清单以外发现的事项")


def build_checklist(kind: str, milestones: Sequence[str], *, by_kind: bool = False) -> list[CheckDefinition]:
    """Return a project's full checklist: its milestone titles, the common items and those for its kind."""
    pictured = kind != "service"
    items = OWN_LISTS[kind] if by_kind and kind in OWN_LISTS else (*EVERY, *OF_KIND[kind])
    return [*(CheckDefinition(title, pictured and title != RECEIPTS) for title in milestones), *items]


ITEM = Machine(
    "check_item",
    (
        step("waiting", "pass", "passed", "supervisor", "X8"),
        step("waiting", "skip", "not_applicable", "supervisor", "X8"),
        step("waiting", "fail", "failed", "supervisor officer district panel", "X8"),
        # A fault may be found in an item that has already passed.
        step("passed", "fail", "failed", "supervisor officer", "X8"),
        step("not_applicable", "fail", "failed", "supervisor officer", "X8"),
        step("failed", "answer", "answered", PROVIDER, "X8"),
        step("answered", "pass", "passed", "supervisor", "X8"),
        step("answered", "fail", "failed", "supervisor officer", "X8"),
    ),
    finals=("passed", "not_applicable"),
)
ITEM_STATES = {
    "waiting": N_("还没有看"),
    "passed": N_("合格"),
    "not_applicable": N_("不适用"),
    "failed": N_("不合格，待整改"),
    "answered": N_("已整改，待复验"),
}
ITEM_TONES = {
    "waiting": "waiting",
    "passed": "done",
    "not_applicable": "ended",
    "failed": "action",
    "answered": "running",
}
assert ITEM.states == set(ITEM_STATES) == set(ITEM_TONES)
OPEN = ("failed", "answered")
"""Item states that block acceptance."""
TICKS = {"passed": "pass", "not_applicable": "skip"}
"""Results a supervisor can record without details, mapped to their transitions."""
TURNS = {
    "passed": N_("合格"),
    "not_applicable": N_("不适用"),
    "failed": N_("不合格"),
    "answered": N_("提交整改"),
}
"""Labels for the kinds of entry in an item's history."""


def is_result_allowed(text: str, kind: str) -> bool:
    """Return whether inspection result `kind` is allowed for the acceptance checklist item with this text.

    Items that always apply cannot be marked `not_applicable`.
    """
    return kind != "not_applicable" or text not in ALWAYS


def checklist_status(states: Collection[str]) -> str:
    """Return a checklist's overall status from its items' states.

    `looking` if an item is unchecked, `open` if one awaits rectification or reinspection, otherwise `good`.
    """
    if "waiting" in states:
        return "looking"
    return "open" if set(states) & set(OPEN) else "good"


LONGEST_IMPRESSION = 200
LONGEST_ANSWER = 500
HEARD = ("acceptance", "rectifying", "accepted")
"""Project states in which feedback is accepted: from the acceptance request until its notice period ends."""

SIGNED_WHEN = Refusal(
    "wrong_dates", N_("签收日期晚于启用日期。"), N_("先签收，再启用；请照移交单核对这两个日期。"), 422
)
IN_USE_WHEN = Refusal(
    "in_use_when",
    N_("启用日期要在申请验收（%(asked)s）以后，不能是将来。"),
    N_("质保期从这一天算起，请照移交单填写；还没有启用的，请等启用以后再确认。"),
    422,
)
DAYS_OVER = Refusal(
    "rectify_days_over",
    N_("整改期限最多%(most)d个工作日。"),
    N_("请填写不超过%(most)d的天数；不填就按%(most)d个工作日。"),
    422,
)
PHOTO_NEEDED = Refusal(
    "photo_needed",
    N_("这一项要附一张照片，才看得出哪里不合格、改好了没有。"),
    N_("请到现场拍一张，再提交；写好的文字还在页面里。"),
    422,
)
NOTHING_TICKED = Refusal(
    "nothing_ticked", N_("一项也没有选。"), N_("请在看过的项目上选“合格”或“不适用”。"), 422
)
ALWAYS_APPLIES = Refusal(
    "always_applies",
    N_("第%(number)d项每个项目都要看，不能选“不适用”；您选的都还没有登记。"),
    N_("请到现场看过，在这一项上选“合格”或“不合格”。"),
    422,
)
TICKED_MEANWHILE = Refusal(
    "ticked_meanwhile",
    N_("您选了第%(number)d项不合格，别的监督员刚刚记下这一项没有问题；您选的都还没有登记。"),
    N_("仍然认为不合格的，请先点这一项后面的“我看不合格”；否则再提交一次。"),
)
NOT_HEARD = Refusal(
    "impressions_over",
    N_("现在不收使用感受：从申请验收到验收公示期满才收。"),
    N_("用着有毛病，可以在项目页报修；对验收有异议，请在公示期内提出异议。"),
)
OWN_IMPRESSION = Refusal(
    "own_impression", N_("不能答复自己写的使用感受。"), N_("请由另一位工作人员答复。"), 403
)
ANSWERED = Refusal("impression_answered", N_("这条使用感受已经答复。"), N_("答复就在它的下面。"))
