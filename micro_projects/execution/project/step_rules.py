"""The conditions of each project task, which its action, its next step and its button all read."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass

from micro_projects.execution.on_screen.acceptance.rules import OWN_IMPRESSION
from micro_projects.execution.on_screen.settlement.rules import TOOK_PART
from micro_projects.execution.project import refusals
from micro_projects.execution.project.rules import WAITS
from micro_projects.execution.project.urgent import rules as urgent_rules
from micro_projects.kernel.refusal import N_, Refusal

OBSTACLES = {
    "variation_open": refusals.VARIATION_OPEN.why,
    "termination_open": refusals.TERMINATION_OPEN.why,
    "withdrawal_open": refusals.WITHDRAWAL_OPEN.why,
    "not_ratified": refusals.NOT_RATIFIED.why,
    "vote_void": refusals.VOTE_VOID.why,
    "vote_reversed": refusals.VOTE_REVERSED.why,
    "correction_open": refusals.CORRECTION_OPEN.why,
    "open_payments": N_("尚有付款申请未办结。"),
    "undescribed": refusals.UNDESCRIBED.why,
    "unverified": N_("尚有节点未核实。"),
    "frozen": N_("本项目资金已冻结，解冻前不得动用"),
    "urgent_notice": urgent_rules.PAYMENT_HELD,
    "stopped": urgent_rules.STOPPED.why,
    "objected": N_("尚有异议未办结。"),
}
"""What a step can wait for; `obstacle_queries` says when each applies."""
FALLEN_VOTE = ("vote_void", "vote_reversed")
NO_MANDATE = ("not_ratified", *FALLEN_VOTE, "undescribed")
"""The obstacles to any new commitment."""
_RECUSALS = {
    "project": refusals.HAS_INTEREST,
    "bidders": refusals.HAS_INTEREST,
    "replaced_payee": refusals.HAS_INTEREST,
    "repairer": refusals.TIED_TO_MENDER,
    "handlers": TOOK_PART,
}
"""The groups that a task can be closed to: those with ties to one of these, or who ever handled the project."""
_PAYEES = ("replaced_payee", "repairer")


@dataclass(frozen=True, slots=True)
class StepRule:
    """Where a task is done, by whom, and what it waits for."""

    permission: str
    endpoint: str
    impartial: bool = False
    """Whether it is closed to people with a conflict of interest."""
    checks: tuple[str, ...] = ()
    """The fields of its record that name the people whose work it checks (invariant 9)."""
    waits_for: tuple[str, ...] = ()
    """Keys of `OBSTACLES`."""
    apart_from: tuple[str, ...] = ()
    """Further keys of `_RECUSALS`."""
    own_work: Refusal = refusals.OWN_WORK
    """What the people in `checks` are told."""


_PAYMENT = "projects.payment"
_CLAIM = StepRule("project.request_payment", "projects.request_payment")
STEPS = {
    "procure": StepRule("project.procure", "projects.procure", waits_for=NO_MANDATE),
    "open": StepRule(
        "project.open_quotations", "projects.procurement", waits_for=("withdrawal_open", *NO_MANDATE)
    ),
    "award": StepRule(
        "project.award",
        "projects.award",
        waits_for=("variation_open", "withdrawal_open", *NO_MANDATE, "stopped"),
    ),
    "decide_withdrawal": StepRule(
        "project.decide_withdrawal", "projects.decide_withdrawal", impartial=True, apart_from=("bidders",)
    ),
    "contract": StepRule(
        "project.contract",
        "projects.contract",
        impartial=True,
        waits_for=("termination_open", "withdrawal_open", *NO_MANDATE, "objected", "frozen"),
    ),
    "start": StepRule("project.start", "projects.start", waits_for=FALLEN_VOTE),
    "deliver": StepRule("project.deliver", "projects.deliver"),
    "inspect": StepRule("project.inspect", "projects.inspect", impartial=True, checks=("delivered_by",)),
    "verify": StepRule(
        "project.verify", "projects.verify", impartial=True, checks=("delivered_by", "inspected_by")
    ),
    "resume": StepRule("project.resume", "projects.resume"),
    "request_acceptance": StepRule(
        "project.request_acceptance",
        "projects.request_acceptance",
        waits_for=("unverified", "variation_open"),
    ),
    "rectify": StepRule("project.mend_item", "projects.mend_item"),
    "reinspect": StepRule("project.cosign", "projects.look_again", impartial=True, checks=("requested_by",)),
    "cosign": StepRule("project.cosign", "projects.cosign", impartial=True, checks=("requested_by",)),
    "accept": StepRule(
        "project.accept",
        "projects.accept",
        impartial=True,
        checks=("requested_by", "cosigned_by"),
        waits_for=("variation_open", "termination_open", "correction_open"),
    ),
    "answer_impression": StepRule(
        "project.answer_impression",
        "projects.answer_impression",
        checks=("author_id",),
        own_work=OWN_IMPRESSION,
    ),
    "settle": StepRule(
        "project.settle",
        "projects.settle",
        waits_for=("objected", "frozen", "urgent_notice", "correction_open", "undescribed"),
    ),
    "reply_account": StepRule("project.reply_account", "projects.account"),
    "answer_account": StepRule(
        "project.answer_account", "projects.answer_account", impartial=True, checks=("replied_by",)
    ),
    "decide_account": StepRule(
        "project.decide_account",
        "projects.decide",
        impartial=True,
        checks=("answered_by",),
        apart_from=("handlers",),
        own_work=TOOK_PART,
    ),
    "verify_payment": StepRule(
        "project.verify_payment", _PAYMENT, impartial=True, checks=("requested_by",), apart_from=_PAYEES
    ),
    "release_payment": StepRule(
        "project.release_payment",
        _PAYMENT,
        impartial=True,
        checks=("requested_by", "verified_by"),
        apart_from=_PAYEES,
        waits_for=("frozen", "urgent_notice", "correction_open", "undescribed"),
    ),
    "confirm_reversal": StepRule(
        "project.confirm_reversal",
        _PAYMENT,
        impartial=True,
        checks=("requested_by", "released_by", "proposed_by"),
        apart_from=_PAYEES,
        own_work=refusals.REVERSAL_SAME_PERSON,
        waits_for=("frozen",),
    ),
    "request_again": _CLAIM,
    "ask_rest": _CLAIM,
    "mend": _CLAIM,
    "vary_officer": StepRule(
        "project.decide_variation",
        "projects.decide_variation",
        impartial=True,
        checks=("proposed_by",),
        waits_for=("vote_void",),
    ),
    "hear_firm": StepRule("project.say_its_side", "projects.say_its_side"),
    "replace_finance": StepRule(
        "project.replace",
        "projects.replace",
        impartial=True,
        checks=("proposed_by",),
        waits_for=("variation_open", "open_payments", "frozen"),
    ),
    "terminate_officer": StepRule(
        "project.terminate", "projects.terminate", waits_for=("open_payments", "frozen")
    ),
}
"""By `ProjectTask.what`. Motions, debts and evaluations have steps of their own."""

LABELS = WAITS | {
    "start": N_("登记开始实施"),
    "deliver": N_("提交节点“%(title)s”"),
    "cosign": N_("逐项验收"),
    "settle": N_("办理决算"),
    "replace_finance": N_("决定是否更换承接单位"),
    "ask_rest": N_("就已核实的工作申请付款"),
    "mend": N_("代修缺陷，修复后申请付款"),
}
"""Each task, worded as something to do."""


def find_barred(
    what: str, records: Sequence[object], find_group: Callable[[str], Iterable[int | None]]
) -> dict[int | None, Refusal]:
    """Return who may not do a task, and why. `records` hold its `checks`; `find_group` reads a key of `_RECUSALS`."""
    rule = STEPS[what]
    groups = (*rule.apart_from, "project") if rule.impartial else rule.apart_from
    barred = {person_id: _RECUSALS[group] for group in groups for person_id in find_group(group)}
    checked = (getattr(record, name, None) for name in rule.checks for record in records)
    return barred | dict.fromkeys(filter(None, checked), rule.own_work)


ON_SCREEN = frozenset(
    {
        *("procure", "quote", "open_quotations", "award", "reinvite"),
        *("request_withdrawal", "decide_withdrawal", "contract", "start", "suspend", "resume"),
        *(
            "propose_replacement",
            "replace",
            "deliver",
            "inspect",
            "verify",
            "propose_variation",
        ),
        *(
            "request_payment",
            "propose_reversal",
            "request_acceptance",
            "cosign",
            "mend_item",
            "accept",
            "settle",
        ),
        *(
            "reply_account",
            "answer_account",
            "decide_account",
            "waive_penalty",
            "order_mending",
            "record_reclaim",
        ),
    }
)
"""The permissions of the steps that papers replace, without ``project.``."""
