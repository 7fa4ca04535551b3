"""Who answers a finding, when it escalates, and the errors of rectification."""

from __future__ import annotations

from collections.abc import Sequence
from collections.abc import Set as AbstractSet

from micro_projects.kernel.refusal import N_, Refusal

ANY_HANDLER = "any"
"""The addressee if no office is named: whoever handles the subject may answer."""
OFFICES = {
    ANY_HANDLER: N_("社区工作者、承接单位或街道专员"),
    "worker": N_("社区工作者"),
    "officer": N_("街道专员"),
    "finance": N_("财务"),
    "contractor": N_("承接单位"),
    "moderator": N_("议事会召集人"),
    "district": N_("区专员"),
}
"""The possible addressees. No key may contain another, because queries search `Finding.awaiting` as text."""
HANDLERS = ("worker", "officer", "contractor")
"""The roles that get the task for `ANY_HANDLER`."""
SUPERIORS = ("officer", "district")
"""The roles that chase an overdue finding, and may then answer for a silent addressee."""
ESCALATION_DAYS = 5
"""The working days from publishing a finding as overdue to notifying the district."""
REMINDER_DAYS = 10
"""The working days between further reminders."""
LONGEST_DEADLINE_DAYS = 366

BAD_DEADLINE = Refusal("bad_deadline", N_("整改期限须晚于今天，且不得超过一年。"), N_("请核对日期。"), 422)
VACANT_OFFICE = Refusal(
    "vacant_office", N_("当前无人可代表“%(office)s”答复。"), N_("请改选其他责任方。"), 422
)
NOT_AWAITED = Refusal(
    "answer_not_awaited",
    N_("您所代表的责任方已答复，或无需答复。"),
    N_("尚未答复的责任方见发现事项页面。"),
)
UNRECOVERED = Refusal(
    "amount_unrecovered", N_("涉及金额中仍有%(amount)s未追回。"), N_("如仍需办结，请写明理由。"), 422
)
RECOVERED_ALREADY = Refusal(
    "recovered_already", N_("该发现事项已有款项追回，无法撤回。"), N_("如问题已解决，请在复查时办结。")
)
NOT_RECOVERABLE = Refusal(
    "not_recoverable",
    N_("该发现事项已撤回或无对应合同，无法登记追回款。"),
    N_("请在原付款项目的发现事项中登记。"),
)
ABOVE_FINDING = Refusal(
    "above_finding", N_("该发现事项仅剩%(amount)s未追回。"), N_("请对照银行回单核对金额。"), 422
)
ABOVE_PAID = Refusal(
    "above_paid",
    N_("该合同剩余可追回金额为%(amount)s。"),
    N_("请核对金额和退款单位。对应工作尚未完成的预付款，须通过冲回付款、更换承接单位或终止项目收回。"),
    422,
)
NO_RECEIPT = Refusal("no_receipt_number", N_("银行回单号须包含字母或数字。"), N_("请按银行回单填写。"), 422)
RECEIPT_RECORDED = Refusal(
    "receipt_recorded", N_("该银行回单已登记。"), N_("请核对回单号。如此前登记有误，请先冲销原账目。")
)


def choose_addressees(office: str, others: Sequence[str], *, about_payment: bool) -> list[str]:
    """Return a new finding's addressees, the responsible office first. Finance always answers about a payment."""
    return list(dict.fromkeys([office, *others, *(["finance"] if about_payment else [])]))


def list_answerable(
    roles: AbstractSet[str], addressees: Sequence[str], pending: Sequence[str], *, overdue: bool
) -> list[str]:
    """Return the pending addressees for which a person with `roles` may answer, their own first."""
    own = [office for office in pending if office in roles]
    if ANY_HANDLER in pending and roles - set(addressees):
        own.append(ANY_HANDLER)
    if overdue and not roles.isdisjoint(SUPERIORS):
        return list(dict.fromkeys([*own, *pending]))
    return own
