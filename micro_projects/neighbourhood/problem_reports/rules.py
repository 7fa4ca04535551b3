"""Pure rules for neighbourhood problems: errors, cluster thresholds and the six progress steps."""

from __future__ import annotations

import re
from collections.abc import Iterable
from datetime import timedelta
from typing import NamedTuple, Protocol

from micro_projects.kernel.chinese import to_simplified
from micro_projects.kernel.refusal import N_, Refusal

DANGER = "danger"
"""What a reporter may choose instead of a line of the list."""
STEPS = {
    "find": N_("发现"),
    "register": N_("立案"),
    "dispatch": N_("派遣"),
    "handle": N_("处置"),
    "answer": N_("反馈"),
    "verify": N_("核查"),
}
"""The six official handling steps."""
_STEPS_DONE = {
    "reported": 1,
    "dispatched": 3,
    "costly": 3,
    "proposed": 3,
    "answered": 5,
    "solved": 5,
    "failed": 5,
}
"""Completed steps by state; in other states all are complete."""

# Reporters needed for a cluster (signal), the time window, and the maximum requests merged into one.
SIGNAL_FROM = 5
SIGNAL_WITHIN = timedelta(days=7)
SIGNAL_MOST = 200

BENEFIT = "反映这件事的 %d 位居民和附近的人"  # zh only
ME_TOO = "我也遇到了。"  # zh only
"""The report text stored for a "me too" click."""

NO_SPOT = Refusal(
    "matter_no_spot",
    N_("定位不在本社区范围内。"),
    N_("该定位已清除，请选择网格后重新提交。其他社区的问题，请在相应社区的页面反映。"),
    422,
)
NO_GRID = Refusal("matter_no_grid", N_("该网格不属于本社区。"), N_("请从列表中选择网格。"), 422)
YOURS_ALREADY = Refusal(
    "matter_yours_already", N_("您已反映过此问题。"), N_("有答复后我们会通知您，无需重复提交。"), 409
)
NOT_OPEN = Refusal(
    "matter_not_open", N_("该事项已办结，不再接受其他居民的反映。"), N_("如问题再次出现，请重新反映。"), 409
)
FIRM_PAYS = Refusal(
    "matter_firm_pays",
    N_("质保期内的问题由承接单位维修，无需居民再承担费用。"),
    N_("请转交承接单位，或直接办理。"),
    409,
)
NO_CYCLE = Refusal(
    "matter_no_cycle", N_("本社区尚未征集提案。"), N_("请等待下次征集，该事项先由上一级办理。"), 409
)
NOT_LISTED = Refusal(
    "matter_reporter_not_listed",
    N_("反映人不在本社区名册上，不能作为提案人。"),
    N_("名册上的居民登录后，均可在本页将该事项转为提案。"),
    409,
)
NOT_AT_COUNTER = Refusal(
    "matter_not_from_counter",
    N_("反映人身份不公开，您不能代其将此事项转为提案。"),
    N_("名册上的居民登录后，均可在本页将该事项转为提案。"),
    409,
)
NOT_URGENT = Refusal(
    "matter_not_urgent",
    N_("涉及已有项目的问题，不适用应急立项。"),
    N_("质保期内的问题由承接单位维修，其他问题请按居民反映事项办理。"),
    409,
)
NOT_REQUESTED = Refusal("urgent_not_requested", N_("暂无待批准的应急申请。"), N_("请刷新页面。"))
UNFUNDED = ("dispatched", "costly")
"""The states in which a problem can become an urgent project."""
SORTED = Refusal(
    "matter_sorted", N_("该事项已分类。"), N_("如不属于您的职责范围，请写明理由后转交上一级。"), 409
)
INVITED = Refusal(
    "matter_invited", N_("该层级的单位已是主办方或协办方。"), N_("请从列表中选择其他层级。"), 409
)
NOBODY_THERE = Refusal(
    "matter_nobody_there", N_("该层级目前没有可协办的人员。"), N_("请从列表中选择其他层级。"), 409
)
NOT_INVITED = Refusal(
    "matter_not_invited", N_("您不是该事项的协办人。"), N_("主办方和协办方见事项页面。"), 403
)


CATEGORY_FIXED = Refusal(
    "matter_category_fixed",
    N_("类型已修改过一次，或事项已在办理，无法再修改。"),
    N_("如有危险，请立即致电社区。"),
)
_DANGER_WORDS = re.compile(
    r"危险|漏电|触电|[着著起失]火|火灾|火花|冒烟|爆炸|漏气|[煤燃]气.{0,3}[漏味]|塌|坠|要[倒掉]|困[人在住]|被困|受伤|伤人|"
    r"砸[到伤]|中毒|电线.{0,4}[断掉露]|井盖.{0,3}[坏没丢缺松破不]|"
    r"\b(?:danger|fire\b|gas leak|live wire|electric shock|collaps|trapped|injur)",  # zh only
    re.IGNORECASE,
)
# A burst pipe has too many wordings to list, so any mention of water or a pipe is reason enough to ask.
_WATER = re.compile(
    r"[水管淹涝漏渗浸泡涌喷溢灌淌爆炸裂洪汛阀泵]|汪洋|[成条][了小]*[河湖海塘]|[池鱼]塘|瀑布|[划撑]船|看海|消[防火]栓|龙头|[没漫齐到过].{0,2}[膝踝]|"
    r"water|pipe|flood|burst|leak|gush|sew[ae]|drain|overflow|hydrant|submerg|inundat|ruptur|\bmains?\b",  # zh only
    re.IGNORECASE,
)
_NOT_WATER = re.compile(
    r"[城物尽保不人]管(?![道子线网])|管[理家辖]|水[果平泥]|灯[泡管]|喷[漆涂]|灌木"  # zh only
)


def names_danger(text: str) -> bool:
    """Return whether a text names a danger to people, such as a live wire or a gas leak."""
    return bool(_DANGER_WORDS.search(to_simplified(text)))


def suggests_danger(text: str) -> bool:
    """Return whether a report's wording is a reason to ask about danger, a burst pipe or flooding."""
    text = to_simplified(text)
    return bool(_DANGER_WORDS.search(text) or _WATER.search(_NOT_WATER.sub("", text)))


def title(duty: str, where: str) -> str:
    """Return a service request's title from its duty and location, never from the reporter's text."""
    return f"{duty or '身边的事'}（{where}）"  # zh only


class Spot(NamedTuple):
    """A location: a position in millionths of a degree, a grid code, or neither."""

    at: tuple[int, int] | None = None
    grid: str = ""


class HistoryEntry(Protocol):
    @property
    def act(self) -> str: ...
    @property
    def office(self) -> str: ...


def list_pending_assistance(turns: Iterable[HistoryEntry]) -> list[str]:
    """Return the levels that were asked to assist and have not replied, in the order asked."""
    pending: dict[str, None] = {}
    for entry in turns:
        if entry.act == "invite":
            pending[entry.office] = None
        elif entry.act == "part":
            pending.pop(entry.office, None)
    return list(pending)


def step_at(state: str) -> int:
    """Return how many of the six steps on a service request's progress bar are complete in `state`."""
    return _STEPS_DONE.get(state, len(STEPS))
