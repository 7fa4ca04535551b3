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
REPAIRED = CheckDefinition(N_("确实做好了，现场和完工后的照片一致"))
_ONCE_REPAIRED = "确实修好了，现场和维修后的照片一致"  # zh only
RECEIPTS = N_("票据和实际花费相符")
"""The title of a small purchase's only milestone."""
ALWAYS = (
    EVERY[0].text,
    AS_VOTED,
    ATTENDED.text,
    FEEDBACK.text,
    COUNTED.text,
    REPAIRED.text,
    RECEIPTS,
    _ONCE_REPAIRED,
)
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
    "waiting": N_("尚未查验"),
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
    """Items that always apply cannot be marked `not_applicable`."""
    return kind != "not_applicable" or text not in ALWAYS


def checklist_status(states: Collection[str]) -> str:
    """Return `looking` if an item is unchecked, `open` if one awaits a fix or recheck, else `good`."""
    if "waiting" in states:
        return "looking"
    return "open" if set(states) & set(OPEN) else "good"


LONGEST_IMPRESSION = 200
LONGEST_ANSWER = 500
HEARD = ("acceptance", "rectifying", "accepted")
"""Project states in which feedback is accepted: from the acceptance request until its notice period ends."""

SIGNED_WHEN = Refusal(
    "wrong_dates", N_("签收日期晚于启用日期。"), N_("签收应在启用之前，请对照移交单核对这两个日期。"), 422
)
IN_USE_WHEN = Refusal(
    "in_use_when",
    N_("启用日期不得早于申请验收之日（%(asked)s），也不得晚于今天。"),
    N_("如更早启用，请将启用日期留空，再在项目页添加补充说明，写明实际日期；如尚未启用，请在启用后确认。"),
    422,
)
DAYS_OVER = Refusal(
    "rectify_days_over",
    N_("整改期限最多%(most)d个工作日。"),
    N_("请填写不超过%(most)d的天数，如不填写则按%(most)d个工作日计。"),
    422,
)
PHOTO_NEEDED = Refusal(
    "photo_needed",
    N_("此项须附照片，以便核对问题和整改情况。"),
    N_("请到现场拍照后再提交，已填写的文字仍保留在本页。"),
    422,
)
NOTHING_TICKED = Refusal(
    "nothing_ticked", N_("尚未选择任何一项。"), N_("请为已查验的各项选择“合格”或“不适用”。"), 422
)
ALWAYS_APPLIES = Refusal(
    "always_applies",
    N_("第%(number)d项为所有项目的必查项，不得选择“不适用”。本次选择均未保存。"),
    N_("请现场查验后，为此项选择“合格”或“不合格”。"),
    422,
)
TICKED_MEANWHILE = Refusal(
    "ticked_meanwhile",
    N_("您将第%(number)d项选为不合格，但其他监督员刚将此项登记为无问题。本次选择均未保存。"),
    N_("如仍认为不合格，请先点击该项后的“改为不合格”；否则请重新提交。"),
)
NOT_HEARD = Refusal(
    "impressions_over",
    N_("使用感受仅可在申请验收后至验收公示期满前提交。"),
    N_("如使用中发现故障，可在项目页报修；如对验收有异议，请在公示期内提出。"),
)
OWN_IMPRESSION = Refusal(
    "own_impression", N_("不得答复本人提交的使用感受。"), N_("请由另一位工作人员答复。"), 403
)
ANSWERED = Refusal("impression_answered", N_("该反馈已答复。"), N_("请在该条反馈下方查看答复。"))
