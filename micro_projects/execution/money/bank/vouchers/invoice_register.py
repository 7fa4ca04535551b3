"""The invoice register (发票登记簿) as a table."""

from __future__ import annotations

from micro_projects.execution.money.invoices.queries import RegisterRow
from micro_projects.kernel.payee_codes import get_official_code
from micro_projects.tables.writing import Cell

_INVOICE = "发票号码 开票日期 销售方 销售方代码 价税合计 税额"  # zh only
_CLAIM = "项目编号 项目 请款 进展 登记方式"  # zh only
HEADINGS = (*_INVOICE.split(), *_CLAIM.split())


def build_row(one: RegisterRow, state: str) -> list[Cell]:
    """Return an invoice's row in the exported register. Unknown values are left blank."""
    request = one.request
    invoice = one.invoice
    if receipt := one.receipt:
        is_as_read = receipt.source == "file" and not receipt.differences
        entry_method = "电子发票" if is_as_read else "人工填写"  # zh only
        return [
            *(receipt.number, receipt.issued_on.isoformat(), receipt.seller_told, receipt.seller_code),
            *(receipt.amount, "", one.project, one.title, str(request.number), state, entry_method),
        ]
    entry_method = "" if invoice is None else "电子发票" if invoice.is_read else "人工填写"  # zh only
    return [
        request.invoice_number,
        invoice.right_day.isoformat() if invoice else "",
        invoice.seller if invoice else one.firm,
        *(get_official_code(request.invoice_issuer), request.amount, invoice.right_tax if invoice else ""),
        *(one.project, one.title, str(request.number), state, entry_method),
    ]
