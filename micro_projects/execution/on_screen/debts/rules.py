"""The arithmetic of an unearned advance, and the errors of repaying or writing it off."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refusal

OVER_OWED = Refusal(
    "over_owed",
    N_("尚未退回的金额仅为%(left)s，无法登记%(amount)s。"),
    N_("请按回单填写本次到账金额。"),
    422,
)
NEVER_SENT = Refusal(
    "advance_never_sent",
    N_("预付款中有%(unsent)s尚未支付，该部分无法登记为已收回。"),
    N_("如从未支付，请撤回该笔付款；如已支付，请先登记支付或导入银行流水。"),
)
WRITE_OFF_OPEN = Refusal("write_off_open", N_("该笔欠款已提请核销。"), N_("请等待核销决定。"))
NO_WRITE_OFF = Refusal("no_write_off", N_("没有待决定的核销申请。"), N_("请核对项目页上的付款记录。"))
NOT_THE_DECIDER = {
    "district": Refusal(
        "write_off_needs_district",
        N_("核销须由未参与定标和签约的区专员决定。"),
        N_("请在项目页查看办理人。"),
        403,
    ),
    "officer": Refusal(
        "write_off_needs_officer",
        N_("按本批次的实施细则，核销由街道专员决定。"),
        N_("请在项目页查看办理人。"),
        403,
    ),
}
DEBT_CHANGED = Refusal(
    "debt_changed", N_("提请核销后，欠款金额已变为%(left)s。"), N_("请选择不核销，由财务重新提请。")
)


@dataclass(frozen=True, slots=True)
class Debt:
    """An unearned advance that has not all come back: `remaining` = `written_off` + `unsent` + `owed`."""

    contract_id: int
    contract_number: str
    is_replaced: bool
    """False if the contract ended with its project."""
    project_id: int
    code: str
    title: str
    place_id: int
    cycle_id: int
    contractor_id: int
    contractor: str
    credit_code: str
    representative_id: int
    due_at: datetime
    unearned: Money
    repaid: Money
    write_offs: Money
    """As decided; money may still come back afterwards."""
    unsent_advances: Money
    is_blocked: bool
    """Whether the money is frozen or a reversal of the advance awaits confirmation."""
    write_off_proposer_id: int | None
    deciding_role: str = "officer"
    """Who decides a write-off: ``district`` under streamlined rules."""
    barred_ids: tuple[int | None, ...] = ()
    """Who may not, because they awarded or signed the contract."""

    @property
    def remaining(self) -> Money:
        """What the ledger still counts as paid."""
        return self.unearned - self.repaid

    @property
    def written_off(self) -> Money:
        """What is no longer pursued."""
        return min(self.write_offs, self.remaining)

    @property
    def unsent(self) -> Money:
        """What the contractor never received. It is withdrawn, not demanded."""
        return min(self.unsent_advances, self.remaining - self.written_off)

    @property
    def owed(self) -> Money:
        """What the contractor must repay."""
        return self.remaining - self.written_off - self.unsent
