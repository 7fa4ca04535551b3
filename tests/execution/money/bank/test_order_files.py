"""Exporting payment orders in banks' formats."""

from __future__ import annotations

import csv
import io
from datetime import date, datetime
from xml.etree import ElementTree as ET

import openpyxl
import pytest

from micro_projects.execution.money.bank.orders import xlsx_template
from micro_projects.execution.money.bank.orders.files import (
    NAMESPACE,
    Order,
    Party,
    Transfer,
    as_csv,
    as_xlsx,
    as_xml,
)
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web.formatting import ZONE

ORDER = Order(
    "FT-LH-F7",
    Party("莲花社区居委会", "4000021209200001234", "工商银行莲花支行", "102584000002"),
    [
        Transfer(
            Party("青禾1号工程有限公司", "755900000000011111", "建设银行"),
            Money(400_050),
            "FT-LH-2026-901-P1",
            "座椅",
        ),
        Transfer(
            Party("=HYPERLINK(1)", "755900000000022222", "+中国银行"), Money(1), "FT-LH-2026-902-P12", "扶手"
        ),
    ],
    datetime(2026, 3, 5, 10, 0, tzinfo=ZONE),
    date(2026, 3, 6),
)


def test_csv_order_has_bank_columns_and_no_formulas() -> None:
    heading, first, second = csv.reader(io.StringIO(as_csv(ORDER).decode("gb18030")))
    assert dict(zip(heading, first, strict=True)) == {
        "序号": "1",
        "收款账号": "755900000000011111",
        "收款户名": "青禾1号工程有限公司",
        "收款开户行": "建设银行",
        "收款行联行号": "",
        "金额": "4000.50",
        "币种": "CNY",
        "附言": "FT-LH-2026-901-P1 座椅",
    }
    assert not any(cell[:1] in "=+-@" for cell in second if cell), "a spreadsheet would run it"


def test_xlsx_order_stores_all_cells_as_text() -> None:
    sheet = openpyxl.load_workbook(io.BytesIO(as_xlsx(ORDER))).active
    heading, first, second = sheet.iter_rows()
    assert [cell.value for cell in heading][1] == "收款账号"
    assert (first[1].value, first[5].value) == ("755900000000011111", "4000.50")
    assert {cell.data_type for cell in (*first, *second) if cell.value is not None} == {"s"}
    assert second[2].value == "=HYPERLINK(1)"


def test_bank_template_is_filled_with_order_rows() -> None:
    book = openpyxl.Workbook()
    sheet = book.active
    sheet.append(["批量转账（请勿改动表头）"])
    sheet.append(["顺序号", "付款账号*", "收款账号", "收款账号名称", "收款账号省份", "汇款金额(元)", "用途"])
    sheet.append(["1", "例：4000…", "例：6222…", "张三", "广东", "1.00", "货款"])
    empty = io.BytesIO()
    book.save(empty)
    filled = openpyxl.load_workbook(io.BytesIO(xlsx_template.read(empty.getvalue()).filled(ORDER))).active
    first, second = [[cell.value for cell in row] for row in filled.iter_rows(min_row=3)]
    assert first[:4] == ["1", "4000021209200001234", "755900000000011111", "青禾1号工程有限公司"]
    assert first[5:] == ["4000.50", "FT-LH-2026-901-P1 座椅"]
    assert (second[3], filled.cell(4, 4).data_type) == ("=HYPERLINK(1)", "s")
    for other in (b"", b"%PDF-1.4", as_csv(ORDER)):
        with pytest.raises(Refused, match="no_payment_form"):
            xlsx_template.read(other)


def test_xml_order_follows_pain_schema() -> None:
    """As pain.001.001.09 wants it: what stands where, and in which order."""
    root = ET.fromstring(as_xml(ORDER))
    assert root.tag == f"{{{NAMESPACE}}}Document"

    def find_all(path: str) -> list[ET.Element]:
        return root.findall(
            "/".join(f"{{*}}{name}" for name in f"CstmrCdtTrfInitn/{path}".split("/") if name)
        )

    def child_tags(path: str) -> list[str]:
        return [element.tag.partition("}")[2] for element in find_all(path)[0]]

    assert child_tags("") == ["GrpHdr", "PmtInf"]
    assert child_tags("GrpHdr") == ["MsgId", "CreDtTm", "NbOfTxs", "CtrlSum", "InitgPty"]
    assert child_tags("PmtInf") == [
        *(
            "PmtInfId",
            "PmtMtd",
            "BtchBookg",
            "NbOfTxs",
            "CtrlSum",
            "ReqdExctnDt",
            "Dbtr",
            "DbtrAcct",
            "DbtrAgt",
        ),
        *("CdtTrfTxInf", "CdtTrfTxInf"),
    ]
    transfer = "PmtInf/CdtTrfTxInf"
    assert child_tags(transfer) == ["PmtId", "Amt", "CdtrAgt", "Cdtr", "CdtrAcct", "RmtInf"]
    codes = [element.text for element in find_all(f"{transfer}/PmtId/EndToEndId")]
    assert codes == ["FT-LH-2026-901-P1", "FT-LH-2026-902-P12"]
    amounts = find_all(f"{transfer}/Amt/InstdAmt")
    assert [(element.text, element.get("Ccy")) for element in amounts] == [
        ("4000.50", "CNY"),
        ("0.01", "CNY"),
    ]
    assert [element.text for element in find_all("GrpHdr/CtrlSum") + find_all("PmtInf/CtrlSum")] == [
        "4000.51",
        "4000.51",
    ]


def test_bank_template_with_merged_cells_is_filled_below_headings() -> None:
    book, empty = openpyxl.Workbook(), io.BytesIO()
    for row in (["序号", "收款账号", "金额"], [], ["说明：金额保留两位小数"]):
        book.active.append(row)
    for cells in ("A1:A2", "B1:B2", "C1:C2", "A3:C3"):
        book.active.merge_cells(cells)
    book.save(empty)
    filled = openpyxl.load_workbook(io.BytesIO(xlsx_template.read(empty.getvalue()).filled(ORDER))).active
    assert list(filled.iter_rows(min_row=3, values_only=True)) == [
        ("1", "755900000000011111", "4000.50"),
        ("2", "755900000000022222", "0.01"),
    ]


def test_bank_template_with_non_yuan_unit_is_rejected() -> None:
    def form(title: str, amount: str) -> bytes:
        book, empty = openpyxl.Workbook(), io.BytesIO()
        book.active.append([title])
        book.active.append(["收款账号", amount])
        book.save(empty)
        return empty.getvalue()

    for title, amount in (("单位：万元", "金额"), ("批量转账", "金额（万元）"), ("批量转账", "金额（分）")):
        with pytest.raises(Refused, match="payment_form_not_in_yuan"):
            xlsx_template.read(form(title, amount))
    for amount in ("金额（元，精确到分）", "金额（单笔不超过100万元）"):
        assert xlsx_template.read(form("付款单位：莲花社区", amount)).places[1] == "amount"
