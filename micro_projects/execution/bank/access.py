"""Permissions for bank accounts, orders and statements. Differences between bank and ledger are public."""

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
    "bank.undo_match": role("finance"),
    "bank.confirm_receipt": role("contractor", "worker"),
    "bank.reconcile": THE_CLOCK,
}
