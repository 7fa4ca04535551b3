"""Pure rules for what a service, goods or works project must record, and what does not apply to it."""

from __future__ import annotations

from dataclasses import replace
from datetime import date
from typing import NamedTuple

from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.execution.project.size_rules import is_small_repair
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refusal


class DeliveredItem(NamedTuple):
    """A session with its attendance, or a delivered item with its count."""

    delivered_on: date
    title: str
    quantity: int
    sheet_file_id: int | None = None


class Feedback(NamedTuple):
    """How many of a service's participants gave feedback, and how many of them were satisfied."""

    asked: int
    satisfied: int


class LineLabels(NamedTuple):
    caption: str
    delivered_on: str
    title: str
    quantity: str


LINE_LABELS = {
    "service": LineLabels(N_("场次和参加人数"), N_("活动日期"), N_("活动内容"), N_("参加人数")),
    "goods": LineLabels(N_("到货清点"), N_("到货日期"), N_("品名和规格"), N_("数量")),
}
LINES_NEEDED = {
    "service": Refusal(
        "sessions_needed", N_("尚未登记场次。"), N_("请至少填写一场活动的日期、内容和参加人数。"), 422
    ),
    "goods": Refusal(
        "count_needed", N_("尚未登记到货情况。"), N_("请至少填写一项货物的到货日期、品名和数量。"), 422
    ),
}
PHOTO_NEEDED = Refusal(
    "service_photo_needed", N_("服务项目须附现场照片。"), N_("请添加至少一张照片，再提交。"), 422
)
WRONG_LINE = Refusal(
    "wrong_delivery_line",
    N_("“%(title)s”的日期或数值有误。"),
    N_("日期须在立项当天至今天之间，数值须大于零。"),
    422,
)
WRONG_FEEDBACK = Refusal(
    "wrong_feedback",
    N_("参加者反馈人数有误。"),
    N_("反馈人数不得多于参加人次（%(most)d），满意人数不得多于反馈人数。"),
    422,
)
POOR_FEEDBACK = Refusal(
    "poor_feedback",
    N_("参加者满意率未达到实施细则规定的比例。"),
    N_("请退回整改；如仍通过验收，请写明理由。"),
    422,
)
CUSTODIAN_NEEDED = Refusal("custodian_needed", N_("货物须有专人保管。"), N_("请填写保管单位和保管人。"), 422)
SKIP_REASON_NEEDED = Refusal(
    "not_applicable_reason",
    N_("已选择“不适用”，但未填写理由。"),
    N_("请在最后一栏简要填写理由，理由将公开。"),
    422,
)


def has_light_contract(cost: Money, ruleset: Ruleset) -> bool:
    """Return whether such a project's contract has no retention and, by default, one delivery and one payment."""
    return ruleset.small_council and ruleset.is_small(cost)


def explain_no_retention(kind: str, cost: Money, pack: Ruleset) -> str:
    """Return why retention does not apply to such a project, or an empty string if it does."""
    if kind == "service":
        return N_("服务项目不涉及实物保修，不适用质保金条款。")
    if is_small_repair(kind, cost, pack):
        return N_("小额维修不留质保金。")
    if has_light_contract(cost, pack):
        return N_("由承接单位保修，不留质保金。")
    return N_("小额货物由商家保修，不留质保金。") if kind == "goods" and pack.is_small(cost) else ""


def adapt_rules(kind: str, cost: Money, pack: Ruleset) -> Ruleset:
    """Return the cycle's rules as they apply to the contract of such a project."""
    return replace(pack, retention=0) if explain_no_retention(kind, cost, pack) else pack


def is_poorly_rated(asked: int | None, satisfied: int | None, pack: Ruleset) -> bool:
    """Return whether too few participants were satisfied to accept a service without giving a reason."""
    return (satisfied or 0) * 10_000 < (asked or 0) * pack.solved
