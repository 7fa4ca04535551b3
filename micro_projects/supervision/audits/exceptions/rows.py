"""The kinds of exception, and one exception as it is listed."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date, datetime

from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_

KINDS = {
    "urgent": N_("应急立项"),
    "overrun": N_("超支追加"),
    "penalty_waiver": N_("违约金减免"),
    "write_off": N_("欠款核销"),
    "budget_cut": N_("资金调减"),
    "correction": N_("记录更正"),
    "departure": N_("与计划不符"),
    "mark": N_("单据不符合规则"),
    "substitute": N_("岗位代理"),
    "hiding": N_("内容隐藏"),
}


@dataclass(frozen=True, slots=True)
class ExceptionRecord:
    """An exception. Its texts and names are public, and in the reader's language; the ids are for the flags."""

    kind: str
    at: datetime
    day: date
    path: str
    url: str = ""
    code: str = ""
    title: str = ""
    project_id: int | None = None
    cycle_id: int | None = None
    asked_by: str = ""
    agreed_by: str = ""
    amount: Money | None = None
    reason: str = ""
    asker_id: int | None = None
    approver_id: int | None = None
    contract_id: int | None = None
    topic: str = ""
    """The kind of record that was corrected or hidden, or the step that a substitute took."""
    number: int | None = None
    """The number of a hidden post, or of a payment that a substitute signed."""

    @property
    def label(self) -> str:
        """The untranslated name of its kind."""
        return KINDS[self.kind]
