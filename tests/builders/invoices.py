"""Electronic invoices in the tax service's formats: XML, OFD, and a ZIP of both."""

from __future__ import annotations

import io
from dataclasses import replace
from datetime import date
from zipfile import ZIP_DEFLATED, ZipFile

import pypdfium2

from micro_projects.execution.money.invoices.contents import InvoiceContents
from micro_projects.kernel.money import Money

NUMBER = "26442000000012345678"
ISSUED = date(2026, 3, 2)


def xml(
    total: str = "4000.00",
    seller: str = "",
    name: str = "青禾1号工程有限公司",
    tax: str = "116.50",
    on: date = ISSUED,
    buyer: str = "莲花社区居委会",
) -> bytes:
    """Return an invoice in the 2023 format, with a line amount that differs from its total."""
    return f"""<?xml version="1.0" encoding="UTF-8"?>
<EInvoice><Header><EIid>{NUMBER}</EIid><Version>0.32</Version></Header><EInvoiceData>
<SellerInformation><SellerIdNum>{seller}</SellerIdNum><SellerName>{name}</SellerName></SellerInformation>
<BuyerInformation><BuyerName>{buyer}</BuyerName></BuyerInformation>
<BasicInformation><TotalAmWithoutTax>3883.50</TotalAmWithoutTax><TotalTaxAm>{tax}</TotalTaxAm>
<TotalTax-includedAmount>{total}</TotalTax-includedAmount><RequestTime>2026-03-01 10:00:00</RequestTime>
</BasicInformation><IssuItemInformation><ItemName>*家具*座椅</ItemName><Amount>1.00</Amount></IssuItemInformation>
</EInvoiceData><TaxSupervisionInfo><InvoiceNumber>{NUMBER}</InvoiceNumber><IssueTime>{on}</IssueTime>
</TaxSupervisionInfo></EInvoice>""".encode()


def xbrl(seller: str = "", total: str = "4000.00") -> bytes:
    """Return an invoice as XBRL, the form attached to an OFD file."""
    code = "TaxpayerIdentificationNumberUnifiedSocialCreditCode"
    facts = {
        "NumberOfInvoice": NUMBER,
        "DateOfIssue": ISSUED,
        "NameOfSeller": "青禾1号工程有限公司",
        f"{code}OfSeller": seller,
        "NameOfPurchaser": "莲花社区居委会",
        f"{code}OfPurchaser": "55440300DEM000001X",
        "TaxIncludedAmountInFigures": total,
        "TotalTaxAmount": "116.50",
    }
    body = "".join(f"<inv:{name}>{value}</inv:{name}>" for name, value in facts.items())
    return (
        f'<xbrl xmlns="http://www.xbrl.org/2003/instance" xmlns:inv="urn:example:inv">{body}</xbrl>'.encode()
    )


def zip_files(parts: dict[str, bytes]) -> bytes:
    """Return a ZIP of these files."""
    buffer = io.BytesIO()
    with ZipFile(buffer, "w", ZIP_DEFLATED) as zipped:
        for name, body in parts.items():
            zipped.writestr(name, body)
    return buffer.getvalue()


def ofd(seller: str = "", total: str = "4000.00", on: date = ISSUED) -> bytes:
    """Return an OFD invoice. Tags point to the page's text objects; the currency sign is a separate one."""
    texts = [NUMBER, f"{on:%Y年%m月%d日}", "青禾1号工程", "有限公司", seller, "¥", "116.50", "¥", total]
    page = "".join(
        f'<ofd:TextObject ID="{n}"><ofd:TextCode X="0" Y="3">{text}</ofd:TextCode></ofd:TextObject>'
        for n, text in enumerate(texts, 10)
    )
    fields = {
        "InvoiceNo": (10,),
        "IssueDate": (11,),
        "SellerName": (12, 13),
        "SellerTaxID": (14,),
        "TaxTotalAmount": (15, 16),
        "TaxInclusiveTotalAmount": (17, 18),
    }
    tags = ""
    for name, those in fields.items():
        refs = "".join(f'<ofd:ObjectRef PageRef="1">{n}</ofd:ObjectRef>' for n in those)
        tags += f"<ofd:{name}>{refs}</ofd:{name}>"
    space = 'xmlns:ofd="http://www.ofdspec.org/2016"'
    return zip_files(
        {
            "OFD.xml": f"<ofd:OFD {space}/>".encode(),
            "Doc_0/Pages/Page_0/Content.xml": f"<ofd:Page {space}>{page}</ofd:Page>".encode(),
            "Doc_0/Tags/CustomTag.xml": f"<ofd:root {space}>{tags}</ofd:root>".encode(),
        }
    )


def make_contents(**changes) -> InvoiceContents:
    """Return a shop's invoice for ¥1,200."""
    items = ("*家具*折叠凳", "*焙烤食品*少糖的绿豆糕和老婆饼")
    parties = ("青禾文体用品店", "91440300MA0000000X", "莲花社区居民委员会", "55440300DEM000001X")
    return replace(
        InvoiceContents(NUMBER, ISSUED, Money(1200_00), Money(11_88), None, "", *parties, items), **changes
    )


def photograph(pdf: bytes) -> bytes:
    """Return a slightly askew JPEG of a PDF's first page."""
    buffer = io.BytesIO()
    pypdfium2.PdfDocument(pdf)[0].render(scale=2).to_pil().rotate(7, expand=True).save(buffer, "JPEG")
    return buffer.getvalue()


def attach(pdf: bytes, name: str, body: bytes) -> bytes:
    """Return a PDF with an attachment."""
    document, buffer = pypdfium2.PdfDocument(pdf), io.BytesIO()
    document.new_attachment(name).set_data(body)
    document.save(buffer)
    return buffer.getvalue()
