"""An invoice must be made out to the paying body; a red invoice is named as such."""

import io

import pytest
from sqlalchemy import update

from builders import invoices
from builders.bank import Bank
from builders.projects import credit
from builders.visitors import Visits
from micro_projects.community.files.models import File
from micro_projects.demo.invoices import build_invoice_pdf, build_pdf
from micro_projects.execution.money.invoices import queries
from micro_projects.execution.money.invoices.models import Invoice
from micro_projects.execution.money.invoices.parser import read
from micro_projects.execution.money.invoices.rules import PayingBody
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write
from support.client import read_refusal

STRANGER = "远山示例地产有限公司"
HELD = "发票的购买方不是付款单位"


@pytest.fixture
def bank(inside, clock, founded):
    builder = Bank(inside, clock, founded)
    builder.begin()
    builder.oversee()
    builder.to_execution()
    return builder


def send_invoice(bank, people, buyer, status=303, number=invoices.NUMBER, **typed):
    body = invoices.xml(seller=credit(1), on=bank.today(), buyer=buyer).replace(
        invoices.NUMBER.encode(), number.encode()
    )
    form = {"number": number, "amount": "4000", "issued_on": str(bank.today()), "tax": "116.50"}
    form |= {"what": "advance", "issuer": credit(1), "invoice": (io.BytesIO(body), "a.xml"), **typed}
    return people.sends("contractor1", f"/projects/{bank.code}/payments/new", status, **form)


@pytest.mark.founded
@pytest.mark.integration
def test_invoice_with_wrong_buyer_blocks_payment_release(bank):
    people, page = Visits(bank.app, bank.clock), f"/projects/{bank.code}/payments/1"
    send_invoice(bank, people, STRANGER)
    for login in ("worker1", "finance"):
        text = people.sees(login, page)
        assert STRANGER in text
        assert HELD in text
        assert "不验证发票的税务数字签名" in text
    for login in ("", "resident01"):
        assert HELD in people.sees(login, page)
        assert STRANGER not in people.sees(login, page)
    people.sends("worker1", f"{page}/verify")
    assert HELD in people.sends("finance", f"{page}/release", 409)
    tasks = people.opens("finance", "/desk").html
    assert f"{page}/return" in tasks
    assert "payment.release" not in tasks

    people.sends("finance", f"{page}/return", reason="购买方不对")
    send_invoice(bank, people, "深圳市青禾区福田坊街道办事处", number="26442000000012345699")
    page = f"/projects/{bank.code}/payments/2"
    assert "发票的购买方是付款单位" in people.sees("finance", page)
    bank.with_account()  # now the community pays, not the sub-district
    assert f"{HELD}（莲花社区居委会）" in people.sees("finance", page)


@pytest.mark.founded
@pytest.mark.integration
def test_verifier_is_warned_when_invoice_has_no_buyer(bank):
    people = Visits(bank.app, bank.clock)
    send_invoice(bank, people, "")
    text = people.sees("worker1", f"/projects/{bank.code}/payments/1")
    assert "系统未能识别购买方" in text
    assert "发票的购买方是付款单位" not in text


@pytest.mark.founded
@pytest.mark.integration
def test_missing_stored_buyer_is_read_from_invoice_file(bank):
    send_invoice(bank, Visits(bank.app, bank.clock), STRANGER)
    known = queries.of_request(project_queries.payment(bank.project.id, 1))
    assert queries.read_buyer(known._replace(invoice=Invoice(is_read=True, buyer=None))).name == STRANGER


@pytest.mark.founded
@pytest.mark.integration
@pytest.mark.parametrize("is_from_earlier_release", [False, True])
def test_wrong_buyer_stays_with_the_invoice_number(bank, is_from_earlier_release):
    people, path = Visits(bank.app, bank.clock), f"/projects/{bank.code}/payments"
    send_invoice(bank, people, STRANGER)
    if is_from_earlier_release:
        with begin_write():
            db.session.execute(update(File).values(invoice_number=None, invoice_reading=None))
    altered = invoices.xml(seller=credit(1), on=bank.today())
    attempts = (
        {},
        {"number": invoices.NUMBER[-8:]},
        {"invoice": (io.BytesIO(build_pdf([], "unreadable")), "a.pdf")},
        {"invoice": (io.BytesIO(altered), "a.xml")},
    )
    form = {"what": "advance", "issuer": credit(1), "number": invoices.NUMBER, "amount": "4000"}
    for number, changes in enumerate(attempts, 2):
        people.sends("finance", f"{path}/{number - 1}/return", reason="购买方不对")
        people.sends("contractor1", f"{path}/new", **form | changes)
        people.sends("worker1", f"{path}/{number}/verify")
        assert HELD in people.sends("finance", f"{path}/{number}/release", 409)


@pytest.mark.founded
@pytest.mark.integration
def test_contractors_pdf_is_read_compared_and_used_once(bank):
    people, path = Visits(bank.app, bank.clock), f"/projects/{bank.code}/payments"
    pdf = build_invoice_pdf(invoices.make_contents(issued_on=bank.today(), seller_code=credit(1)))
    form = {"what": "advance", "issuer": credit(1), "amount": "2100"}
    people.sends("contractor1", f"{path}/new", invoice=(io.BytesIO(pdf), "a.pdf"), **form)
    page = people.sees("worker1", f"{path}/1")
    assert all(
        text in page for text in (invoices.NUMBER, "价税合计为¥1,200.00", "折叠凳", "购买方是付款单位")
    )
    form |= {"number": "7", "amount": "1200", "invoice": (io.BytesIO(pdf + b"\n"), "b.pdf")}
    assert read_refusal(people.sends("contractor1", f"{path}/new", 422, **form)) == "invoice_used"


@pytest.mark.parametrize(
    ("buyer", "matches"),
    [
        ("莲花社区", True),
        ("莲花社区 居委会", True),
        ("广东省深圳市青禾区福田坊街道莲花社区居民委员会", True),
        ("莲花社区(民生微实事)专户", True),
        ("莲花社区地产有限公司", False),
        ("远山区莲花社区居委会", False),
        ("香梅社区居委会", False),
        ("福田坊街道办事处", False),
        (STRANGER, False),
    ],
)
def test_paying_body_matches_variants_of_its_name(buyer, matches):
    body = PayingBody(("青禾区", "福田坊街道", "莲花社区"), "莲花社区（民生微实事）专户")
    assert body.matches(buyer) is matches


def test_the_buyer_is_read_from_xml_and_xbrl():
    assert read(invoices.xml(buyer=STRANGER))[0].buyer == STRANGER
    invoice = read(invoices.xbrl())[0]
    assert (invoice.buyer, invoice.buyer_code) == ("莲花社区居委会", "55440300DEM000001X")


@pytest.mark.parametrize(
    "body",
    [
        invoices.xml(total="-4000.00", tax="-116.50"),
        invoices.ofd(total="-4000.00"),
        invoices.zip_files({"a.xml": invoices.xml(total="-4000.00")}),
        invoices.zip_files({"OFD.xml": b"<a/>", "Doc_0/Attachs/inv.xml": invoices.xbrl(total="-4000.00")}),
    ],
    ids=["xml", "ofd", "zip", "xbrl"],
)
def test_red_credit_invoice_is_rejected_with_specific_error(body):
    with pytest.raises(Refused, match="red_invoice"):
        read(body)
