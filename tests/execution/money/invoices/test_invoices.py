"""Invoices: an electronic one is read and compared with the claim; finance has a register."""

from __future__ import annotations

import csv
import io
from datetime import date, timedelta
from typing import TYPE_CHECKING, Any

import pytest

from builders import invoices
from builders.invoices import NUMBER
from builders.projects import Works, credit
from micro_projects.execution.money.invoices.parser import LARGEST_PART, read
from micro_projects.execution.project import award_queries, queries
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from support.people import People
from support.work_counter import line_budget

if TYPE_CHECKING:
    from support.client import Client
from micro_projects.web.formatting import ZONE
from support.client import read_refusal

REGISTER = "/c/FT-LH/bank/invoices"


@pytest.mark.parametrize(
    "body",
    [
        invoices.xml(seller=credit(1)),
        invoices.ofd(credit(1)),
        invoices.xbrl(credit(1)),
        invoices.zip_files(
            {"OFD.xml": b"<a/>", "Doc_0/Attachs/inv_ord_issuer_1.xml": invoices.xbrl(credit(1))}
        ),
        invoices.zip_files(
            {"a.pdf": b"%PDF", "a.ofd": invoices.ofd(credit(1)), "a.xml": invoices.xml(seller=credit(1))}
        ),
        invoices.zip_files({"票/a.ofd": invoices.ofd(credit(1))}),
        invoices.zip_files(
            {"OFD.xml": b"<a/>", "Doc_0/Attachs/original_invoice.xml": invoices.xml(seller=credit(1))}
        ),
    ],
)
def test_all_electronic_invoice_formats_parse_identically(body: bytes) -> None:
    invoice, stored_body = read(body)
    assert (invoice.number, invoice.issued_on, invoice.seller_code) == (NUMBER, date(2026, 3, 2), credit(1))
    assert (invoice.seller, invoice.total, invoice.tax) == (
        "青禾1号工程有限公司",
        Money.yuan(4_000),
        Money(11_650),
    )
    assert read(stored_body)[0] == invoice


def test_a_tax_free_invoice_has_no_tax() -> None:
    assert read(invoices.xml(tax="***"))[0].tax == Money(0)


LAUGHS = b'<!DOCTYPE a [<!ENTITY a "aa"><!ENTITY b "&a;&a;">]>' + invoices.xml()


@pytest.mark.parametrize(
    "body",
    [
        invoices.zip_files({"a.xml": LAUGHS}),
        LAUGHS,
        invoices.zip_files({f"{n}.xml": b"<a/>" for n in range(500)}),
        invoices.zip_files({"OFD.xml": b"<a/>"}),
        invoices.ofd()[:-40],
        b"PK\x03\x04",
        b"<EInvoice>",
        invoices.xml().replace(b"2026-03-02", b"2026-13-42"),
    ],
    ids=lambda body: str(len(body)),
)
def test_non_invoice_file_is_rejected_cheaply(body: bytes) -> None:
    with line_budget(200_000), pytest.raises(Refused, match="not_an_invoice"):
        read(body)


@pytest.mark.integration
def test_zip_bomb_is_rejected_cheaply() -> None:
    bomb = invoices.zip_files({"a.xml": b"<a>" + b" " * (60 * LARGEST_PART) + b"</a>"})
    test_non_invoice_file_is_rejected_cheaply(bomb)


def build_invoice_form(body: bytes, name: str = "发票.xml", **typed: Any) -> dict[str, Any]:
    return {"what": "advance", "issuer": credit(1), "invoice": (io.BytesIO(body), name), **typed}


@pytest.mark.founded
def test_parsed_invoice_fills_the_request_and_is_registered(works: Works, client: Client) -> None:
    today = works.to_execution().today()
    new, contractor = f"/projects/{works.code}/payments/new", People(client).as_("contractor1")
    contractor.post(new, **build_invoice_form(invoices.xml(seller=credit(1), on=today), amount=""))
    assert queries.payment(works.project.id, 1).amount == Money.yuan(4_000)

    payment = f"/projects/{works.code}/payments/1"
    checker = People(client).as_("worker1")
    page = checker.get(payment)
    assert "从电子发票读取" in page
    file = client.get(page.split('href="/files/')[1].split('"')[0].join(("/files/", "")))
    assert file.get_data() == invoices.xml(seller=credit(1), on=today)
    assert "document.xml" in file.headers["Content-Disposition"]
    finance = checker.as_("finance")
    assert NUMBER in finance.get(REGISTER)
    table = client.get(f"{REGISTER}.csv").get_data().decode("gb18030")
    (row,) = csv.DictReader(io.StringIO(table))
    assert (row["发票号码"], row["税额"], row["登记方式"]) == (f"\t{NUMBER}", "116.50", "电子发票")


@pytest.mark.founded
def test_invoice_not_matching_claim_is_rejected(works: Works, client: Client) -> None:
    today = works.to_execution().today()
    new, contractor = f"/projects/{works.code}/payments/new", People(client).as_("contractor1")
    fields = {"number": NUMBER, "amount": "4000", "issued_on": str(today), "tax": "116.50"}

    def refused(body: bytes, **other: str) -> str:
        return contractor.post(new, 422, **build_invoice_form(body, **fields | other))

    assert "开票方为乙公司（" in refused(invoices.xml(seller=credit(2), name="乙公司", on=today))
    own = invoices.xml(seller=credit(1), on=today)
    assert "所填号码为123" in refused(own, number="123")
    assert "价税合计为¥4,000.00，申请金额为¥3,000.00" in refused(own, amount="3000")
    assert read_refusal(refused(own, tax="1")) == "invoice_other_details"
    assert "未从该文件中识别出电子发票" in refused(b"<a/>")
    assert queries.payments(works.project.id) == []
    contractor.post(
        new,
        **build_invoice_form(
            invoices.ofd(credit(1), "3000.00", today), "a.ofd", **fields | {"amount": "3000"}
        ),
    )
    second = build_invoice_form(invoices.ofd(credit(1), "1000.00", today), **fields | {"amount": "1000"})
    assert read_refusal(contractor.post(new, 422, **second)) == "invoice_used"


@pytest.mark.founded
def test_invoice_without_seller_code_is_checked_by_seller_name(works: Works, client: Client) -> None:
    today = works.to_execution().today()
    new, contractor = f"/projects/{works.code}/payments/new", People(client).as_("contractor1")
    fields = {"number": NUMBER, "amount": "4000", "issued_on": str(today), "tax": "116.50"}
    assert "开票方为乙公司（" in contractor.post(
        new, 422, **build_invoice_form(invoices.xml(name="乙公司", on=today), **fields)
    )
    contractor.post(new, **build_invoice_form(invoices.xml(name="青禾１号 工程有限公司", on=today), **fields))


@pytest.mark.founded
def test_verifier_can_enter_missing_invoice_details(works: Works, client: Client) -> None:
    works.to_execution().requested("advance", 1_000)
    today = works.today()
    payment = f"/projects/{works.code}/payments/1"
    worker = People(client).as_("worker1")
    assert f"{payment}/invoice" in worker.get(payment)
    assert (
        read_refusal(worker.post(f"{payment}/invoice", 422, issued_on="2031-01-01", tax="3"))
        == "invoice_ahead"
    )
    awarded = award_queries.award(works.project.id).at.astimezone(ZONE).date()
    early = worker.post(f"{payment}/invoice", 422, issued_on=str(awarded - timedelta(days=1)), tax="3")
    assert f"早于确定承接单位之日（{awarded.year}年{awarded.month}月{awarded.day}日）" in early
    worker.post(f"{payment}/invoice", issued_on=str(today), tax="0")
    assert "按发票手动填写" in worker.get(payment)
    worker.post(f"{payment}/invoice", 409, issued_on=str(today), tax="29.13")


@pytest.mark.founded
def test_multiple_invoice_numbers_in_one_request_are_rejected(works: Works, client: Client) -> None:
    works.to_execution().requested("advance", 1_000, invoice="111")
    new, contractor = f"/projects/{works.code}/payments/new", People(client).as_("contractor1")
    typed = {"what": "advance", "issuer": credit(1), "amount": "1000"}
    for number in ("111,222", "222、111", "222；333"):
        assert read_refusal(contractor.post(new, 422, number=number, **typed)) == "several_invoices"
    assert read_refusal(contractor.post(new, 422, number="111，", **typed)) == "invoice_used"


@pytest.mark.founded
def test_extra_text_does_not_bypass_duplicate_invoice_check(works: Works, client: Client) -> None:
    works.to_execution().requested("advance", 1_000, invoice=NUMBER)
    new, contractor = f"/projects/{works.code}/payments/new", People(client).as_("contractor1")
    typed = {"what": "advance", "issuer": credit(1), "amount": "1000"}
    for number in (f"{NUMBER} {NUMBER[:-1]}9", f"{NUMBER}/79", f"{NUMBER}-2"):
        assert read_refusal(contractor.post(new, 422, number=number, **typed)) == "invoice_number_too_long"
    for number in ("12345678 12345679", "12345678／12345679", "12345678和12345679"):
        assert read_refusal(contractor.post(new, 422, number=number, **typed)) == "several_invoices"
    for number in (f"{NUMBER}。", f"号码：{NUMBER}", f"{NUMBER}（尾款）"):
        assert read_refusal(contractor.post(new, 422, number=number, **typed)) == "invoice_used"
    for number in ("044031900111 12345678", "4403191130 12345678", "26442000 00001234 5679"):
        contractor.post(new, number=number, **typed)


@pytest.mark.founded
def test_duplicate_eight_digit_invoice_is_detected_with_or_without_code(works: Works, client: Client) -> None:
    works.to_execution().requested("advance", 1_000, invoice="4403191130 87654321")
    new, contractor = f"/projects/{works.code}/payments/new", People(client).as_("contractor1")
    typed = {"what": "advance", "issuer": credit(1), "amount": "1000"}
    for number in (
        "4403191130-87654321",
        "代码4403191130 号码87654321",
        "4403191130 No.87654321",
        "87654321号",
    ):
        assert read_refusal(contractor.post(new, 422, number=number, **typed)) == "invoice_used"
    contractor.post(new, number="00001111", **typed)
    for number in ("00001111。", "044031900111/00001111"):
        assert read_refusal(contractor.post(new, 422, number=number, **typed)) == "invoice_used"
    for number in ("044031900111/87654321", "SJ00001111"):
        contractor.post(new, number=number, **typed)


@pytest.mark.founded
def test_date_serial_invoice_number_is_accepted_but_range_is_rejected(works: Works, client: Client) -> None:
    new, contractor = f"/projects/{works.to_execution().code}/payments/new", People(client).as_("contractor1")
    typed = {"what": "advance", "issuer": credit(1), "amount": "1000"}
    for number in ("20260302-00000001", "20260303-00000001"):
        contractor.post(new, number=number, **typed)
    for number in ("20260302-00000001", "2026030200000001", "No.20260302-00000001号"):
        assert read_refusal(contractor.post(new, 422, number=number, **typed)) == "invoice_used"
    for number in ("20260302-20260305", "12345678-12345679", "20260302/00000002", "20261302-00000001"):
        assert read_refusal(contractor.post(new, 422, number=number, **typed)) == "several_invoices"


@pytest.mark.founded
def test_resubmitted_invoice_is_counted_once_in_register(works: Works, client: Client) -> None:
    works.to_execution().requested("advance", 1_000, invoice="111")
    finance = People(client).as_("finance")
    finance.post(f"/projects/{works.code}/payments/1/return", reason="附件不清楚")
    works.requested("advance", 1_000, invoice="111")
    page = finance.get(REGISTER)
    assert "1张发票，共¥1,000.00" in page
    assert f"{works.code}-P2" in page


@pytest.mark.founded
def test_register_total_excludes_returned_mistyped_invoice(works: Works, client: Client) -> None:
    works.to_execution().requested("advance", 1_000, invoice="117")
    finance = People(client).as_("finance")
    finance.post(f"/projects/{works.code}/payments/1/return", reason="发票号码填错了")
    assert "0张发票，共¥0.00。另有1张对应的付款申请已退回或冲回，未计入。" in finance.get(REGISTER)
    works.requested("advance", 1_000, invoice="111")
    page = finance.get(REGISTER)
    assert "1张发票，共¥1,000.00。另有1张" in page
    assert f"{works.code}-P1" in page
