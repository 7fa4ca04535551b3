"""Invoices are read from PDFs, XML and photos in the sandbox."""

import json
import random
from contextlib import suppress
from io import BytesIO
from unicodedata import normalize

import pytest
from click.testing import CliRunner

from builders import invoices
from builders.invoices import ISSUED, NUMBER, make_contents
from micro_projects.cli.main import cli
from micro_projects.community.files.rules import active_pdf
from micro_projects.demo.invoices import build_invoice_pdf, build_pdf
from micro_projects.execution.money.invoices import page_parser, parser
from micro_projects.execution.money.invoices.contents import InvoiceContents, find_differences
from micro_projects.execution.money.invoices.uploads import prepare_invoice, read_invoice
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused

pytestmark = pytest.mark.integration

OLDER_QR = "01,10,000001900111,12345678,1188.12,20260302,00000000000000000000,0000,"
OLDER_PAGE = [
    (435, 20, "发票代码：000001900111"),
    (435, 36, "发票号码：12345678"),
    (435, 52, "开票日期：2026 年 03 月 02 日"),
    (48, 104, "名    称：莲花社区居民委员会"),
    (351, 104, "密  0696/79+6663"),
    (48, 119, "纳税人识别号：55440300DEM000001X"),
    (44, 155, "货物或应税劳务、服务名称      规格型号"),
    (27, 170, "*家具*折叠凳"),
    (61, 265, "合    计      ￥1,188.12     ￥11.88"),
    (448, 284, "（小写）￥1,200.00"),
    (48, 302, "名    称：青禾文体用品店"),
    (48, 317, "纳税人识别号：91440300MA0000000X"),
]


def test_fully_digital_pdf_is_read_with_wrapped_names():
    invoice = make_contents(buyer="广东省深圳市青禾区福田坊街道莲花社区居民委员会民生微实事专户")
    assert read_invoice(build_invoice_pdf(invoice)).contents == invoice


@pytest.mark.parametrize("qr_text", [OLDER_QR, "not an invoice code"])
def test_older_pdf_gives_the_total_with_tax(qr_text):
    expected = make_contents(number="12345678", code="000001900111", items=("*家具*折叠凳",))
    assert read_invoice(build_pdf(OLDER_PAGE, qr_text)).contents == expected


def test_photo_gives_its_qr_code_and_never_the_net_amount_as_total():
    digital = read_invoice(invoices.photograph(build_invoice_pdf(make_contents()))).contents
    assert digital == InvoiceContents(NUMBER, ISSUED, Money(1200_00), source="qr")
    older = read_invoice(invoices.photograph(build_pdf(OLDER_PAGE, OLDER_QR))).contents
    assert (older.total, older.net) == (None, Money(1188_12))
    assert find_differences(older, InvoiceContents("12345678", ISSUED, Money(1200_00))) == {}
    assert find_differences(older, InvoiceContents("12345678", ISSUED, Money(2100_00))) == {
        "net": "¥1,188.12"
    }


def test_qr_code_outranks_a_printed_total_that_contradicts_it():
    contents = read_invoice(build_pdf(OLDER_PAGE, OLDER_QR.replace("1188", "188"))).contents
    assert (contents.total, contents.net) == (None, Money(188_12))


def test_red_pdf_is_refused():
    with pytest.raises(Refused, match="red_invoice"):
        read_invoice(build_pdf([], OLDER_QR.replace("1188", "-1188")))


def test_pdf_may_carry_xml_but_no_other_attachment(inside):
    assert not active_pdf(b"/Names<</EmbeddedFiles<</Names[]>>/JavaScript << /Names [ ] >> >>")
    pdf = invoices.attach(build_pdf([], "blank"), "invoice.xml", invoices.xml())
    assert prepare_invoice(BytesIO(pdf)).invoice_number == NUMBER
    with pytest.raises(Refused, match="active_document"):
        prepare_invoice(BytesIO(invoices.attach(pdf, "notes.txt", b"notes")))


def test_command_prints_an_invoice_or_why_it_cannot():
    arguments = ["read", "invoice", "-", "--json"]
    printed = json.loads(CliRunner().invoke(cli, arguments, input=invoices.xml()).stdout)
    assert (printed["number"], printed["total"], printed["items"]) == (NUMBER, "4000.00", ["*家具*座椅"])
    failed = CliRunner().invoke(cli, arguments, input=b"notes")
    assert failed.exit_code == 1
    assert "未从该文件中识别出电子发票" in json.loads(failed.stdout)["faults"][0]["why"]


def damage(rng, sequence):
    parts = list(sequence)
    for _ in range(rng.randint(1, 6)):
        start = rng.randrange(len(parts))
        parts[start : start + rng.randrange(3)] = rng.choices(sequence, k=rng.randrange(3))
    return parts


def test_damaged_invoices_are_read_or_refused_but_never_crash():
    rng, read = random.Random(1), []
    page = [
        page_parser.Character(character, x + 9 * index, x + 9 * index + 9, y, 9)
        for x, y, text in OLDER_PAGE
        for index, character in enumerate(normalize("NFKC", text))
        if character != " "
    ]
    for body in [invoices.xml(), invoices.ofd(), invoices.zip_files({"a.xml": invoices.xbrl()})] * 150:
        with suppress(Refused):
            assert parser.read(bytes(damage(rng, body)))[0].number
        with suppress(Refused):
            qr = page_parser.parse_qr_code("".join(damage(rng, OLDER_QR)))
            read.append(page_parser.parse_pages([damage(rng, page)], qr))
    assert None in read
    assert sum(bool(contents) for contents in read) > 100
    assert all(InvoiceContents.from_json(contents.to_json()) == contents for contents in read if contents)
