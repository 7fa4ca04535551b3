"""Filling in a bank's own XLSX batch-payment template with an order's payments."""

from __future__ import annotations

import io
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from micro_projects.execution.money.bank.orders.files import Order, Transfer
from micro_projects.kernel.refusal import N_, Refusal, require, require_found
from micro_projects.tables import read_workbook
from micro_projects.tables.columns import normalize_heading
from micro_projects.tables.headings import is_in_yuan
from micro_projects.tables.reproducible_output import to_xlsx_bytes
from micro_projects.tables.workbook import Value

WITHIN = 30
"""The number of leading rows searched for column headings."""
_NAMES = """
number: 序号 顺序号 编号 笔号
payer_number: 付款账号 付款人账号 付款方账号 付方账号 转出账号 付款账户
payer: 付款户名 付款账号名称 付款人名称 付款人户名 付款方户名 付款方名称 付款单位
payer_bank: 付款账号开户行 付款开户行 付款人开户行 付款行名称
payee_number: 收款账号 收款人账号 收款方账号 收方账号 转入账号 收款账户 收款卡号 对方账号
payee: 收款户名 收款账号名称 收款人名称 收款人户名 收款人姓名 收款方户名 收款方名称 收款单位 收方户名 对方户名
payee_bank: 收款开户行 收款账号开户行 收款人开户行 收款方开户行 收款行名称 收款银行 收款行 开户行 开户行名称 开户银行
payee_bank_code: 联行号 收款行联行号 收款行行号 收款人行号 收款方联行号 开户行行号 行号 大额行号 人行联行号
amount: 金额 汇款金额 转账金额 付款金额 交易金额 支付金额
currency: 币种 汇款币种 货币
day: 日期 付款日期 期望日期 指定日期
text: 用途 附言 摘要 备注 备注信息 汇款用途 付款用途 转账用途
"""  # zh only
"""The headings that banks use for each field, ignoring brackets and asterisks. Unknown columns stay empty."""
_BY_NAME: Mapping[str, str] = {
    normalize_heading(name): field
    for field, names in (line.split(":") for line in _NAMES.strip().splitlines())
    for name in names.split()
}
_NEEDED = {"payee_number", "amount"}

NO_FORM = Refusal(
    "no_payment_form",
    N_("文件中未找到“收款账号”和“金额”两列，可能不是银行的批量付款模板。"),
    N_("请在网银的批量付款页面下载空白模板，另存为 XLSX，再上传。"),
    422,
)
NOT_YUAN = Refusal(
    "payment_form_not_in_yuan",
    N_("模板中“%(heading)s”的单位不是元，无法自动填写。"),
    N_("请改用以元为单位的模板。"),
    422,
)


@dataclass(frozen=True, slots=True)
class BankTemplate:
    """A bank's blank template and the positions of its columns."""

    data: bytes
    sheet: str
    below: int
    """The 1-based row of the first payment."""
    places: Mapping[int, str]
    """0-based column index -> field name."""

    def filled(self, order: Order) -> bytes:
        """Fill in one row per transfer. Cells are text so that account numbers keep their digits."""
        import openpyxl

        book = openpyxl.load_workbook(io.BytesIO(self.data))
        sheet = book[self.sheet]
        below = self._made_free(sheet)
        for row in range(below, sheet.max_row + 1):  # clear example rows
            for column in self.places:
                sheet.cell(row, column + 1).value = None
        for number, transfer in enumerate(order.transfers, 1):
            cells = _build_cells(order, transfer, number)
            for column, field in self.places.items():
                cell = sheet.cell(below + number - 1, column + 1, cells[field])
                cell.data_type = "s"
                cell.number_format = "@"
        return to_xlsx_bytes(book)

    def _made_free(self, sheet: Any) -> int:
        """Unmerge the data area's cells, and return the first row number below any multi-row headings."""
        merged = [
            cells
            for cells in sheet.merged_cells.ranges
            if cells.max_row >= self.below
            and any(cells.min_col <= at + 1 <= cells.max_col for at in self.places)
        ]
        below = max((cells.max_row + 1 for cells in merged if cells.min_row < self.below), default=self.below)
        for cells in merged:
            if cells.min_row >= self.below:
                sheet.unmerge_cells(cells.coord)
        return below


def read(data: bytes) -> BankTemplate:
    """Locate the columns of a bank's template.

    The template must be XLSX, in yuan, with columns for the payee's account and the amount.
    """
    require(data.startswith(b"PK") and b"xl/workbook.xml" in data, NO_FORM)
    for sheet in read_workbook(data).sheets:
        for row, cells in enumerate(sheet.rows[:WITHIN]):
            columns = _map_columns(cells)
            if set(columns.values()) >= _NEEDED:
                amount = next(index for index, field in columns.items() if field == "amount")
                require(is_in_yuan(sheet, row, amount), NOT_YUAN, heading=cells[amount])
                return BankTemplate(data, sheet.name, row + 2, columns)
    return require_found(None, NO_FORM)


def _map_columns(cells: Sequence[Value]) -> dict[int, str]:
    """Map column indexes to field names, using the first heading that matches each field."""
    columns: dict[int, str] = {}
    for index, cell in enumerate(cells):
        field = _BY_NAME.get(normalize_heading(cell))
        if field and field not in columns.values():
            columns[index] = field
    return columns


def _build_cells(order: Order, transfer: Transfer, number: int) -> dict[str, str]:
    """Return the cell texts of the order's `number`th transfer, by template field name."""
    return {
        "number": str(number),
        "payer_number": order.payer.number,
        "payer": order.payer.name,
        "payer_bank": order.payer.bank,
        "payee_number": transfer.to.number,
        "payee": transfer.to.name,
        "payee_bank": transfer.to.bank,
        "payee_bank_code": transfer.to.bank_code,
        "amount": transfer.amount.plain(),
        "currency": "人民币",  # zh only
        "day": f"{order.pay_on:%Y%m%d}",
        "text": f"{transfer.code} {transfer.text}",
    }
