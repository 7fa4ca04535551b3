"""Permissions for bank accounts, orders and statements. Differences between bank and ledger are public."""

from micro_projects.kernel.refusal import N_
from micro_projects.web.access import ANYONE, THE_CLOCK, role

ACTS = {
    "bank.read": ANYONE,
    "bank.look": role("finance", "auditor"),
    "bank.voucher": role("finance", "auditor"),
    "bank.enter_account": role("contractor"),
    "bank.enter_refund_account": role("officer", "worker"),
    "bank.check_account": role("finance"),
    "bank.open_account": role("finance"),
    "bank.order": role("finance"),
    "bank.take_file": role("finance"),
    "bank.send_order": role("finance"),
    "bank.call_off_order": role("finance"),
    "bank.not_paid": role("finance"),
    "bank.import_statement": role("finance"),
    "bank.match": role("finance"),
    "bank.settle": role("finance"),
    "bank.review": role("finance", "officer", "district"),
    "bank.read_lines": role("auditor"),
    "bank.compare": role("auditor"),
    "bank.undo_match": role("finance"),
    "bank.confirm_receipt": role("contractor", "worker"),
    "bank.reconcile": THE_CLOCK,
}

AUDIT_LABELS = {
    "bank.compare": N_("与财务部门的付款清单核对"),
    "bank.confirm_explanation": N_("银行流水说明复核通过"),
    "bank.confirm_receipt": N_("确认收到款项"),
    "bank.end_rule": N_("停用流水规则"),
    "bank.enter_account": N_("填写收款账户"),
    "bank.explain": N_("批量说明银行流水"),
    "bank.import_statement": N_("导入银行流水"),
    "bank.match": N_("自动核对银行流水"),
    "bank.not_paid": N_("登记银行未支付的款项"),
    "bank.open_account": N_("登记付款账户信息"),
    "bank.order": N_("编制付款单"),
    "bank.read_lines": N_("查看银行流水的户名、摘要和依据"),
    "bank.reconcile": N_("公开银行对账结果"),
    "bank.reject_explanation": N_("退回银行流水的说明"),
    "bank.remember": N_("保存流水规则"),
    "bank.reveal_account": N_("查看收款账户的完整账号"),
    "bank.settle": N_("人工核对一笔银行流水"),
    "bank.take_file": N_("下载付款单文件"),
    "bank.undo_match": N_("撤销流水核对结果"),
    "payee_account.confirm": N_("电话核实收款账户"),
    "payee_account.refuse": N_("收款账户未通过核实"),
    "payee_account.replace": N_("收款账户已更换"),
    "payment_order.call_off": N_("作废付款单"),
    "payment_order.send": N_("付款单已交银行"),
    "payment_order.turn_down": N_("银行未执行付款单"),
}

AUDIT_TOPICS = {
    "bank.": N_("银行对账"),
    "payee_account.": N_("收款账户"),
    "payment_order.": N_("付款单"),
}
