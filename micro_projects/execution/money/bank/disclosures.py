"""The kinds of public log entry that banking writes."""

from __future__ import annotations

from micro_projects.kernel.disclosure import DisclosureKind, Fact
from micro_projects.kernel.refusal import N_

KINDS = (
    DisclosureKind(
        "bank.reconciled",
        N_("银行对账"),
        N_("每月公开账簿和银行流水各自的收支合计，以及差异的笔数和金额。"),
        facts={
            "bank_paid": Fact(N_("银行流水支出"), "money"),
            "bank_received": Fact(N_("银行流水收入"), "money"),
            "ledger_paid": Fact(N_("账面支出"), "money"),
            "ledger_received": Fact(N_("账面收入"), "money"),
            "not_in_bank": Fact(N_("账簿已记、银行未记")),
            "not_in_ledger": Fact(N_("银行已记、账簿未记")),
            "statements_until": Fact(N_("对账单截止日期")),
        },
    ),
    DisclosureKind(
        "bank.compared",
        N_("与财务部门的付款清单核对"),
        N_("审计员将全年付款与财务部门的清单核对后，公开一致和不一致的笔数、金额及清单的校验值。"),
        facts={
            "agreed_count": Fact(N_("两边一致的笔数"), "count"),
            "compared_by": Fact(N_("核对人")),
            "left_out_count": Fact(N_("审计员选择不计入的笔数"), "count"),
            "left_out_fen": Fact(N_("审计员选择不计入的金额（收付都计）"), "money"),
            "only_ledger_count": Fact(N_("仅账簿有的笔数"), "count"),
            "only_ledger_fen": Fact(N_("仅账簿有的金额（收付都计）"), "money"),
            "only_list_count": Fact(N_("仅清单有的笔数"), "count"),
            "only_list_fen": Fact(N_("仅清单有的金额（收付都计）"), "money"),
            "other_payee_count": Fact(N_("收款人不同的笔数"), "count"),
        },
    ),
)
