"""An invoice is found wherever it is in a file, and a file with several is refused."""

from io import BytesIO
from zipfile import ZipFile

import pypdf
import pypdfium2
import pytest

from builders import invoices
from builders.invoices import ISSUED, NUMBER, make_contents, zip_files
from micro_projects.community.files.models import DOCUMENT
from micro_projects.demo.invoices import build_invoice_pdf, build_pdf
from micro_projects.execution.money.invoices import page_parser, parser, reader
from micro_projects.execution.money.invoices.contents import InvoiceContents
from micro_projects.execution.money.invoices.uploads import prepare_invoice, read_invoice
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import Refused

pytestmark = pytest.mark.integration

OTHER_NUMBER = "26442000000087654321"
FIRST = build_invoice_pdf(make_contents())
SECOND = build_invoice_pdf(make_contents(number=OTHER_NUMBER))
SECOND_XML = invoices.xml().replace(NUMBER.encode(), OTHER_NUMBER.encode())
COVER = build_pdf(
    [(200, 40, f"报销单 发票号码：{NUMBER} 开票日期：2026-03-02"), (200, 90, "（小写）9.00")], "-"
)


def arrange(*pages):
    """Return a PDF whose pages are lists of (PDF, degrees, x, y)."""
    document = pypdfium2.PdfDocument.new()
    for placements in pages:
        page = document.new_page(1200, 1200)
        for pdf, degrees, x, y in placements:
            source = pypdfium2.PdfDocument(pdf)
            placed = source.page_as_xobject(0, document).as_pageobject()
            placed.transform(pypdfium2.PdfMatrix().rotate(degrees).translate(x, y))
            page.insert_obj(placed)
        page.gen_content()
    output = BytesIO()
    document.save(output)
    return output.getvalue()


def bind(*pdfs):
    return arrange(*([(pdf, 0, 0, 0)] for pdf in pdfs))


def print_sideways():
    writer = pypdf.PdfWriter(clone_from=BytesIO(FIRST))
    writer.pages[0].rotate(90).transfer_rotation_to_content()
    output = BytesIO()
    writer.write(output)
    return output.getvalue()


def unzip(body):
    with ZipFile(BytesIO(body)) as archive:
        return {name: archive.read(name) for name in archive.namelist()}


def build_fiscal_receipt(number="0000418826"):
    texts = [
        (35, 90, "票据代码：99010126"),
        (370, 90, f"票据号码：{number}"),
        (35, 116, "交款人：莲花社区居委会"),
        (370, 116, "开票日期：2026-03-02"),
        (40, 140, "项目编码      项目名称      金额（元）"),
        (40, 155, "103001      场地使用费      240.00"),
        (35, 260, "金额合计（大写）贰佰肆拾元整    （小写）240.00"),
        (35, 350, "收款单位（章）：青禾区文化馆 复核人：王一"),
    ]
    return build_pdf(texts, "-")


ONE = {
    **{
        f"turned {angle}": lambda angle=angle: arrange([(FIRST, angle, 600, 600)]) for angle in (90, 180, 270)
    },
    "printed sideways": print_sideways,
    "behind a cover": lambda: bind(COVER, FIRST),
    "copy on the next page": lambda: bind(FIRST, FIRST),
    "copy below": lambda: arrange([(FIRST, 0, 0, 0), (FIRST, 0, 0, 400)]),
    "copy beside": lambda: arrange([(FIRST, 0, 0, 0), (FIRST, 0, 600, 0)]),
    "remark on another": lambda: arrange(
        [(FIRST, 0, 0, 400), (build_pdf([(99, 9, f"备注 发票号码：{OTHER_NUMBER}")], "-"), 0, 0, 0)]
    ),
}
SEVERAL = {
    "pages": lambda: bind(FIRST, COVER, SECOND),
    "photo": lambda: invoices.photograph(arrange([(FIRST, 0, 0, 0), (SECOND, 0, 600, 0)])),
    "sheet without codes": lambda: arrange(
        [(build_fiscal_receipt(), 0, 0, 0), (build_fiscal_receipt("0000418827"), 90, 600, 600)]
    ),
    "XML and PDF": lambda: zip_files({"a.xml": invoices.xml(), "b.pdf": SECOND}),
    "PDF and photo": lambda: zip_files({"a.pdf": FIRST, "b.jpg": invoices.photograph(SECOND)}),
    "nested ZIP": lambda: zip_files({"a.ofd": invoices.ofd(), "b.zip": zip_files({"b.xml": SECOND_XML})}),
    "OFD": lambda: zip_files(unzip(invoices.ofd()) | {"Doc_1/Attachs/original_invoice.xml": SECOND_XML}),
    "XML": lambda: b"<a>%b</a>" % b"".join(xml.partition(b"?>")[2] for xml in (invoices.xml(), SECOND_XML)),
}


@pytest.mark.parametrize("name", ONE)
def test_one_invoice_is_read_whole_wherever_it_is(name):
    assert read_invoice(ONE[name]()).contents == make_contents()


@pytest.mark.parametrize("name", SEVERAL)
def test_several_invoices_are_refused(name):
    with pytest.raises(Refused, match="several_invoices"):
        read_invoice(SEVERAL[name]())


def test_limits_are_named():
    for body, limit in (
        (bind(*[COVER] * (reader.MAX_PAGES + 1)), reader.MAX_PAGES),
        (zip_files({f"{n}.xml": b"" for n in range(parser.MOST_PARTS + 1)}), parser.MOST_PARTS),
    ):
        with pytest.raises(Refused) as raised:
            read_invoice(body)
        assert str(limit) in raised.value.refusal.why


def test_fiscal_receipt_is_read_from_its_page_xml_or_code():
    parties = {"seller": "青禾区文化馆", "buyer": "莲花社区居委会"}
    expected = InvoiceContents(
        "0000418826", ISSUED, Money(240_00), ZERO, code="99010126", items=("场地使用费",), **parties
    )
    xml = """<EInvoice><EInvoiceCode>99010126</EInvoiceCode><EInvoiceNumber>0000418826</EInvoiceNumber>
        <IssueDate>20260302</IssueDate><IssueTime>10:00:00</IssueTime><TotalAmount>240.00</TotalAmount>
        <InvoicingPartyName>青禾区文化馆</InvoicingPartyName><PayerPartyName>莲花社区居委会</PayerPartyName>
        <ItemName>场地使用费</ItemName></EInvoice>"""
    assert reader.read_pdf(build_fiscal_receipt())[0] == reader.read_electronic(xml.encode())[0] == expected
    qr = page_parser.parse_qr_code("CZ-EI-99,1.1.0,99010126,0000418826,k3Tq9z,20260302,240.00")
    assert (qr.full_number, qr.total) == (expected.full_number, expected.total)


def test_zipped_pdf_is_stored_as_a_pdf_and_checked_like_one(inside):
    stored = prepare_invoice(BytesIO(zip_files({"a.pdf": invoices.attach(FIRST, "empty", b"")})))
    assert (stored.media, stored.invoice_number) == (DOCUMENT, NUMBER)
    with pytest.raises(Refused, match="active_document"):
        prepare_invoice(BytesIO(zip_files({"a.pdf": invoices.attach(FIRST, "notes", b"notes")})))


def test_rail_ticket_has_a_buyer_and_no_seller():
    lines = (
        f"发票号码:{NUMBER}  开票日期:2026年03月02日",
        "票价:￥74.50",
        "购买方名称:远岫公司 统一社会信用代码:",
    )
    pdf = build_pdf([(30, 100 + 30 * row, line) for row, line in enumerate(lines)], "-")
    xml = f"""<xbrl><ElectronicInvoiceRailwayETicketNumber>{NUMBER}</ElectronicInvoiceRailwayETicketNumber>
        <DateOfIssue>2026-03-02</DateOfIssue><Fare>74.50</Fare><NameOfPurchaser>远岫公司</NameOfPurchaser></xbrl>"""
    ofd = zip_files({"OFD.xml": b"<a/>", "Doc_0/Attachs/rai.xml": xml.encode()})
    for read in (reader.read_pdf(pdf)[0], parser.read(ofd)[0]):
        assert (read.number, read.total, read.buyer, read.seller) == (NUMBER, Money(74_50), "远岫公司", "")


def test_every_page_of_an_ofd_is_read():
    blank = {f"Doc_0/Pages/Blank_{n}/Content.xml": b"<Page/>" for n in range(5)}
    assert parser.read(zip_files(blank | unzip(invoices.ofd())))[0].total == Money(4000_00)
