"""Which forms there are, when each is needed, and the sums that it can propose."""

from __future__ import annotations

from collections.abc import Collection
from datetime import date
from math import ceil

from micro_projects.execution.facts.balances import Standing
from micro_projects.execution.facts.case import find_retention_end
from micro_projects.execution.facts.deal_rules import find_candidates
from micro_projects.execution.facts.fact import ProjectFact
from micro_projects.execution.facts.rules import KINDS, PAYING, SPENDING
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_

TEMPLATES = {
    "application": N_("项目申报表"),
    "comparison": N_("比价记录表"),
    "contract": N_("合同"),
    "change": N_("变更审批表"),
    "acceptance": N_("验收单"),
    "activity": N_("活动验收单"),
    "handover": N_("移交单"),
    "payment": N_("付款申请单"),
    "reimbursement": N_("报销单"),
    "cover": N_("付款申请汇总表"),
    "account": N_("决算表"),
    "assessment": N_("绩效自评表"),
}
ONLY_UPLOADED = ("contract",)
"""We supply no legal text."""
WITHOUT_CODE = ("cover",)
"""It does not come back as one project's paper."""
FORMS = {kind: name for kind, name in TEMPLATES.items() if kind in KINDS} | {
    "release": N_("退还质保金申请单")
}
"""By the kind of paper that it becomes. A release is requested like any payment."""
APPLYING = ("screened_in", "deliberating", "deferred", "advanced", "on_ballot", "selected", "reconsidering")
"""The states in which a proposal's application can be printed."""
_LINE_LENGTH = 36


PARTICULARS = {
    "application": ("phone", "beneficiaries", "schedule", "breakdown"),
    "comparison": ("breakdown",),
    "contract": ("breakdown",),
    "acceptance": ("delivered_on", "delivered", "breakdown"),
    "activity": ("delivered_on", "attendance", "delivered"),
    "assessment": ("delivered",),
}
"""By template, what an office expects on it although no paper records it."""


def get_template_kind(kind: str, *, is_activity: bool) -> str:
    return {"release": "payment", "acceptance": "activity" if is_activity else kind}.get(kind, kind)


def list_needed(
    standing: Standing, kinds: Collection[str], today: date, *, is_small: bool, is_petty: bool
) -> list[str]:
    """Return the forms that come next. `kinds` are those of the papers so far, drafts included."""
    is_open = standing.final is None
    is_under_way = is_small or bool({"contract", "delivery", *PAYING} & {*kinds})
    is_being_accepted = "acceptance" in kinds and "acceptance" not in standing.days
    needed = {
        "application": "application" not in kinds,
        "comparison": is_open and not is_under_way and "comparison" not in kinds,
        "handover": not is_open
        and bool(standing.accepted_on and standing.contracts)
        and "handover" not in kinds,
        "assessment": not is_open and "assessment" not in kinds,
        "acceptance": is_open and is_under_way and not standing.accepted_on,
        "payment": bool(standing.owed) or (is_open and is_under_way and not standing.contracted),
        "reimbursement": is_open and (is_small or "reimbursement" in kinds),
        "account": is_open
        and bool(standing.accepted_on or is_being_accepted or (is_petty and standing.done_on)),
        "release": any(
            row.retained and (find_retention_end(standing, row) or today) <= today for row in standing.payees
        ),
    }
    return [kind for kind in FORMS if needed.get(kind)]


def shorten(text: str, ending: str, lines: int = 24) -> str:
    """Return as much of a proposal's text as lets a form fit two pages, with `ending` if that is not all."""
    kept, room = [], lines
    for line in filter(None, text.splitlines()):
        kept.append(line[: room * _LINE_LENGTH])
        room -= ceil(len(line) / _LINE_LENGTH)
        if room < 0:
            return "\n".join(kept) + ending
    return "\n".join(kept)


def find_exceeded(standing: Standing, request: ProjectFact) -> Money | None:
    """Return what the contract or the final account leaves to pay, if a request is for more."""
    candidates, is_sure = find_candidates(request, standing)
    balance = (
        standing.balances.get(request.deal)
        if request.deal is not None
        else candidates[0]
        if is_sure
        else None
    )
    owed = balance.owed if balance and balance.contract else standing.owed if standing.account else None
    return owed if owed is not None and request.kind in SPENDING and request.gross > owed else None
