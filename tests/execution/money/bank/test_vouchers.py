"""Treasury exports: budget codes, and balanced vouchers that survive a spreadsheet."""

from __future__ import annotations

import csv
import io
from datetime import timedelta
from decimal import Decimal
from typing import TYPE_CHECKING, Any

import openpyxl
import pytest

from builders.bank import Bank, name
from builders.project_pages import ProjectPages
from micro_projects.execution.money.bank.vouchers.invoice_register import build_row
from micro_projects.execution.money.invoices import queries as invoice_queries
from micro_projects.kernel.money import Money
from support.client import read_refusal
from support.people import People
from support.plain_sql import assert_sql_rejected

if TYPE_CHECKING:
    from support.client import Client

pytestmark = [pytest.mark.founded, pytest.mark.integration]
PAGE = "/c/FT-LH/bank/vouchers"
GRANT = "/c/FT-LH/2026/money/codes"
CODES = {"item": "440304210000000012345", "functional": "２１２0399", "economic": "50502", "department": ""}


def rows(people: People) -> list[dict[str, str]]:
    data = people.client.get(f"{PAGE}.csv").get_data().decode("gb18030")
    return list(csv.DictReader(io.StringIO(data)))


def balances(lines: list[dict[str, Any]]) -> dict[str, tuple[Decimal, Decimal]]:
    """Debit and credit of each book."""
    sums: dict[str, list[Decimal]] = {}
    for line in lines:
        book_sums = sums.setdefault(line["账套"], [Decimal(0), Decimal(0)])
        book_sums[0] += Decimal(line["借方金额"] or 0)
        book_sums[1] += Decimal(line["贷方金额"] or 0)
    return {book: (debit, credit) for book, (debit, credit) in sums.items()}


@pytest.mark.each_database
def test_balanced_vouchers_are_exported_once_grant_has_budget_codes(bank: Bank, client: Client) -> None:
    bank.paid_advance().verified(1).paid("milestone", 3_000, 1, invoice="24442000000012345678")
    people = People(client).as_("finance")
    assert "尚无预算科目" in people.get(PAGE)
    people.get(f"{PAGE}.csv", 409)

    assert (
        read_refusal(people.post(GRANT, 422, **CODES | {"functional": "21203"})) == "not_a_functional_class"
    )
    people.post(GRANT, **CODES)
    assert "2120399" in people.get(PAGE)
    lines = rows(people)
    retention = Decimal("90.00")  # 3 % of ¥3,000
    assert [
        (row["科目名称"], row["借方金额"], row["贷方金额"]) for row in lines if row["凭证序号"] == "2"
    ] == [
        ("业务活动费用", "3000.00", ""),
        ("银行存款", "", str(3000 - retention)),
        ("其他应付款", "", str(retention)),
        ("行政支出", str(3000 - retention), ""),
        ("资金结存", "", str(3000 - retention)),
    ]
    assert balances(lines) == {
        "财务会计": (Decimal(7000), Decimal(7000)),
        "预算会计": (7000 - retention, 7000 - retention),
    }
    assert lines[-1]["发票号码"] == "\t24442000000012345678"
    assert {row["支出功能分类"] for row in lines} == {"2120399", ""}

    book = openpyxl.load_workbook(io.BytesIO(client.get(f"{PAGE}.xlsx").get_data())).active
    first = dict(zip((c.value for c in book[1]), book[2], strict=True))
    assert first["预算项目"].value == "440304210000000012345"
    assert (first["预算项目"].data_type, first["借方金额"].value) == ("s", 4000)
    people.as_("officer").get(PAGE, 403)


@pytest.mark.each_database
def test_payment_budget_codes_persist_and_default_for_next_of_same_kind(bank: Bank, client: Client) -> None:
    bank.to_execution()
    people = People(client).as_("finance")
    people.post(GRANT, **CODES)
    bank.requested("advance", 1_000, invoice="1")
    first = f"/projects/{bank.code}/payments/1"
    assert "沿用本年度拨款的科目" in people.get(first)
    people.post(f"{first}/codes", **CODES | {"economic": "50306"})
    assert "本笔付款的预算科目已单独填写" in people.get(first)
    people.as_("worker1").post(f"{first}/verify")
    people.as_("finance").post(f"{first}/release")
    bank.requested("advance", 2_000, invoice="2")
    assert "沿用最近一笔同类付款的科目" in people.get(f"/projects/{bank.code}/payments/2")
    people.as_("worker1").post(f"/projects/{bank.code}/payments/2/verify")
    people.as_("finance").post(f"/projects/{bank.code}/payments/2/release")
    people.post(f"{first}/codes", **CODES | {"economic": "50502"})
    assert [row["政府经济分类"] for row in rows(people) if row["科目名称"] == "行政支出"] == [
        "50502",
        "50306",
    ]


def test_reversal_is_exported_as_negative_voucher(bank: Bank, client: Client) -> None:
    bank.paid_advance().taken_back()
    people = People(client).as_("finance")
    people.post(GRANT, **CODES)
    lines = rows(people)
    assert [row["借方金额"] for row in lines if row["科目名称"] == "行政支出"] == ["4000.00", "-4000.00"]
    assert lines[-1]["摘要"].startswith(f"冲回{name(1)}")
    assert set(balances(lines).values()) == {(Decimal(0), Decimal(0))}


def test_payment_without_own_budget_codes_shows_voucher_codes(bank: Bank, client: Client) -> None:
    bank.to_execution().advanced(1_000, 2_000)
    people = People(client).as_("finance")
    people.post(GRANT, **CODES)
    people.post(f"/projects/{bank.code}/payments/2/codes", **CODES | {"economic": "50306"})
    assert rows(people)[0]["政府经济分类"] == "50502"
    assert "50502" in people.get(f"/projects/{bank.code}/payments/1")


def test_extreme_date_range_includes_all_payments(bank: Bank, client: Client) -> None:
    bank.paid_advance()
    people = People(client).as_("finance")
    people.post(GRANT, **CODES)
    for page in (PAGE, "/c/FT-LH/bank/invoices"):
        assert "¥4,000.00" in people.get(f"{page}?since=0001-01-01&until=9999-12-31")
        assert b"4000.00" in client.get(f"{page}.csv?since=0001-01-01&until=9999-12-31").get_data()


@pytest.mark.each_database
@pytest.mark.parametrize("how", ["replaced", "terminating"])
def test_repaid_advance_is_exported_as_negative_expense(bank: Bank, client: Client, how: str) -> None:
    """The firm earned ¥1,200 of its ¥4,000."""
    pages = ProjectPages(getattr(bank.paid_advance().verified(1).paid("milestone", 3_000, 1), how)())
    if how == "terminating":
        pages.press("officer", "/terminate")
    people = People(client).as_("finance")
    people.post(GRANT, **CODES)
    assert "2笔付款，共¥6,910.00" in people.get(PAGE)
    bank.sent_by_hand()
    pages.press("finance", "/reclaim")
    spent = [row for row in rows(people) if row["科目名称"] == "行政支出"]
    assert [row["借方金额"] for row in spent] == ["4000.00", "2910.00", "-2800.00"]
    assert (spent[2]["业务编号"], spent[2]["摘要"][:2]) == (f"{bank.code}-P1", "收回")


@pytest.mark.each_database
def test_invoice_date_and_tax_can_be_corrected_after_payment(bank: Bank) -> None:
    pages = ProjectPages(bank.paid_advance())
    day, correct = bank.today().isoformat(), "/payments/1/invoice/correct"
    pages.press("finance", correct, 409, issued_on=day, tax="233", reason="多打了一个零")
    pages.press("worker1", "/payments/1/invoice", issued_on=day, tax="2330")
    assert "更正开票日期和税额" in pages.read("finance", "/payments/1")
    pages.press("finance", correct, 422, issued_on=day, tax="4000", reason="多打了一个零")
    bank.pass_days(1)
    page = pages.press(
        "finance", correct, issued_on=bank.today().isoformat(), tax="233", reason="多打了一个零"
    )
    assert [phrase for phrase in ("¥233.00", "多打了一个零", "税额为¥2,330.00") if phrase not in page] == []
    (invoice,) = invoice_queries.register(bank.place.path, bank.now - timedelta(days=9), bank.now)
    cells = build_row(invoice, "")
    assert (cells[1], cells[5]) == (bank.today().isoformat(), Money.yuan(233))
    columns = "payment_id, issued_on, reason, by_id, at"
    again = (
        f"INSERT INTO invoice_correction (tax, {columns}) SELECT 400000, {columns} FROM invoice_correction"
    )
    assert_sql_rejected("invoice_correction_typed", again)


def test_voucher_page_counts_reversals_separately_from_payments(bank: Bank, client: Client) -> None:
    bank.paid_advance().taken_back()
    assert "1笔付款，1笔冲回、收回或更正，净支出¥0.00" in People(client).as_("finance").get(PAGE)
