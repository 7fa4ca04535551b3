"""A pure parser for electronic invoices. The input is untrusted, so its size and structure are limited.

Fully digital invoices (数电票) come as XML, as OFD (GB/T 33190: a ZIP of XML whose tags map page text to fields) or
as the tax service's ZIP containing both. Older invoices embed their XML in the OFD, in the tax service's format or
as XBRL. The tax service's signature is not verified.
"""

from __future__ import annotations

import re
import zlib
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import date
from io import BytesIO
from itertools import groupby
from zipfile import BadZipFile, ZipFile, ZipInfo

from micro_projects.execution.money.bank.statements.xml_parser import Element, parse
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, Refusal, Refused, require

# Even an invoice with hundreds of lines has only a few dozen parts, none over a megabyte.
MOST_PARTS = 400
LARGEST_PART = 4 * 1024 * 1024
_LARGEST_PACKAGE = 8 * LARGEST_PART
NOT_AN_INVOICE = Refusal(
    "not_an_invoice",
    N_("未从该文件中识别出电子发票。"),
    N_("请上传从电子税务局下载的 XML、OFD 或 ZIP 原文件。如无原文件，请上传发票照片或 PDF 并手动填写。"),
    422,
)
RED_INVOICE = Refusal(
    "red_invoice",
    N_("该发票为红字发票（金额为负数，用于冲销原发票），不得用于申请付款。"),
    N_("请上传重新开具的蓝字发票。如被冲销的发票已用于申请付款，请告知街道财务。"),
    422,
)
SEVERAL_INVOICES = Refusal(
    "several_invoices",
    N_("该文件包含多张发票。"),
    N_("请将每张发票单独保存或拍照，逐张上传。"),
    422,
)
TOO_MANY_PARTS = Refusal(
    "not_an_invoice",
    N_("压缩包内文件超过 400 个，无法读取。"),
    N_("请解压后逐张上传发票。"),
    422,
)
TOO_MANY_PAGES = Refusal(
    "invoice_too_long",
    N_("该 PDF 文件超过 50 页，无法读取。"),
    N_("请只上传发票所在的页面。"),
    422,
)
FINAL_REFUSALS = (RED_INVOICE, SEVERAL_INVOICES, TOO_MANY_PARTS, TOO_MANY_PAGES)
"""These reject the whole upload, whereas an unreadable invoice may still be typed."""
FIELDS = {
    "number": ("InvoiceNumber", "EIid", "InvoiceNo", "NumberOfInvoice"),
    "code": ("InvoiceCode", "CodeOfInvoice"),
    "on": ("IssueTime", "IssueDate", "DateOfIssue", "RequestTime"),
    "seller": ("SellerName", "NameOfSeller"),
    "seller_code": (
        "SellerIdNum",
        "SellerTaxID",
        "TaxpayerIdentificationNumberUnifiedSocialCreditCodeOfSeller",
    ),
    "buyer": ("BuyerName", "NameOfPurchaser"),
    "buyer_code": (
        "BuyerIdNum",
        "BuyerTaxID",
        "TaxpayerIdentificationNumberUnifiedSocialCreditCodeOfPurchaser",
    ),
    "total": ("TotalTax-includedAmount", "TaxInclusiveTotalAmount", "TaxIncludedAmountInFigures"),
    "tax": ("TotalTaxAm", "TaxTotalAmount", "TotalTaxAmount"),
}
"""Element names for each field in the tax service's 2023 and 2019 formats and in XBRL."""
_RAIL_NUMBER = "ElectronicInvoiceRailwayETicketNumber"
_OTHER_FORMATS: dict[str, dict[str, tuple[str, ...]]] = {
    _RAIL_NUMBER: {
        "total": ("Fare",),
        "tax": ("TaxAmount",),
        "buyer_code": ("UnifiedSocialCreditCodeOfPurchaser",),
    },
    "EInvoiceNumber": {
        "code": ("EInvoiceCode",),
        "on": ("IssueDate",),
        "total": ("TotalAmount",),
        "seller": ("InvoicingPartyName",),
        "buyer": ("PayerPartyName",),
    },
}
"""Where rail tickets and fiscal receipts (财政电子票据) differ from `FIELDS`, by the element of their number."""
_PACKED_SUFFIXES = (".xml", ".xbrl", ".ofd", ".zip", ".pdf", ".jpg", ".jpeg", ".png")
"""The most exact format first."""
_ITEM_NAMES = ("ItemName", "Item")
_NEGATIVE = re.compile(r"[¥￥\s]*[-−－]")


@dataclass(frozen=True, slots=True)
class ParsedInvoice:
    number: str
    issued_on: date
    seller: str
    seller_code: str
    total: Money
    tax: Money
    buyer: str = ""
    buyer_code: str = ""
    code: str = ""
    items: tuple[str, ...] = ()


def read(body: bytes) -> tuple[ParsedInvoice, bytes]:
    """Return the fields and unzipped file of one XML, OFD or ZIP invoice that is not red (negative)."""
    found = []
    for document in unpack_documents(body):
        with skip_unreadable():
            found.append((_parse_document(document), document))
    require(found, NOT_AN_INVOICE)
    require_one_invoice(invoice.number for invoice, _document in found)
    return found[0]


def require_one_invoice(numbers: Iterable[str]) -> None:
    """Raise `Refused` if a file has several invoices: all but one could be claimed again. Copies count once."""
    require(len(set(numbers)) <= 1, SEVERAL_INVOICES)


@contextmanager
def skip_unreadable() -> Iterator[None]:
    """Leave the block if a part is damaged or no invoice, but let `FINAL_REFUSALS` through."""
    try:
        yield
    except Refused as refused:
        if refused.refusal in FINAL_REFUSALS:
            raise
    except BadZipFile, zlib.error, EOFError, OSError, RuntimeError, ValueError:
        return


def unpack_documents(body: bytes, depth: int = 2) -> Iterator[bytes]:
    """Yield the file itself, or the possible invoices in a ZIP. A bulk download is a ZIP of ZIPs."""
    if not body.startswith(b"PK"):
        yield body
        return
    with skip_unreadable(), ZipFile(BytesIO(body)) as archive:
        members = _list_zip_members(archive)
        require(sum(member.file_size for member in members) <= _LARGEST_PACKAGE, NOT_AN_INVOICE)
        if "OFD.xml" in archive.namelist():
            yield body
            return
        require(depth, NOT_AN_INVOICE)
        for suffix in _PACKED_SUFFIXES:
            for member in (member for member in members if member.filename.lower().endswith(suffix)):
                with skip_unreadable(), archive.open(member) as stream:
                    yield from unpack_documents(stream.read(member.file_size), depth - 1)


def _list_zip_members(archive: ZipFile) -> list[ZipInfo]:
    members = archive.infolist()
    require(len(members) <= MOST_PARTS, TOO_MANY_PARTS)
    return members


def _read_zip_member(archive: ZipFile, member: ZipInfo) -> bytes:
    """Return a ZIP member's bytes; raise `Refused` rather than unpack more than `LARGEST_PART`."""
    with archive.open(member) as stream:
        body = stream.read(LARGEST_PART + 1)
    require(len(body) <= LARGEST_PART, NOT_AN_INVOICE)
    return body


def _parse_document(body: bytes) -> ParsedInvoice:
    """Parse one XML or OFD file. An OFD has a folder for each of its documents."""
    if not body.startswith(b"PK"):
        require(len(body) <= LARGEST_PART, NOT_AN_INVOICE)
        return _build_invoice(_collect_texts(parse(body.lstrip())[1]))
    found: list[ParsedInvoice] = []
    with ZipFile(BytesIO(body)) as archive:
        folders: dict[str, list[ZipInfo]] = {}
        for member in _list_zip_members(archive):
            folders.setdefault(member.filename.partition("/")[0], []).append(member)
        for members in folders.values():
            with skip_unreadable():
                found += _parse_attached_xml(archive, members) or [_parse_tagged_text(archive, members)]
    require(found, NOT_AN_INVOICE)
    require_one_invoice(invoice.number for invoice in found)
    return found[0]


def _parse_attached_xml(archive: ZipFile, members: list[ZipInfo]) -> list[ParsedInvoice]:
    """Return the invoices embedded in an OFD document, the tax service's original first."""
    found = []
    for member in sorted(members, key=lambda member: "original_invoice" not in member.filename):
        if re.search(r"/(original_invoice|Attach\w*/[^/]+)\.(xml|xbrl)$", member.filename):
            with skip_unreadable():
                found.append(_build_invoice(_collect_texts(parse(_read_zip_member(archive, member))[1])))
    return found


def _parse_tagged_text(archive: ZipFile, members: list[ZipInfo]) -> ParsedInvoice:
    """Return the invoice in an OFD document's page text. The total is on its last page."""
    tags = next((member for member in members if member.filename.endswith("/Tags/CustomTag.xml")), None)
    require(tags is not None, NOT_AN_INVOICE)
    assert tags is not None
    pages = [member for member in members if re.search(r"/Pages/[^/]+/Content\.xml$", member.filename)]
    texts_by_id: dict[str, str] = {}
    for page in pages:
        for element in parse(_read_zip_member(archive, page))[1].walk():
            if element.name == "TextObject":
                texts_by_id.setdefault(
                    element.attributes.get("ID", ""), "".join(_iter_text_fragments(element))
                )
    texts: dict[str, str] = {}
    for element in parse(_read_zip_member(archive, tags))[1].walk():
        references = element.all("ObjectRef")
        # A heading is repeated on each page.
        for _page, on_page in groupby(references, key=lambda reference: reference.attributes.get("PageRef")):
            if text := "".join(texts_by_id.get(reference.text, "") for reference in on_page):
                _add_text(texts, element.name, text)
    return _build_invoice(texts)


def _iter_text_fragments(text: Element) -> Iterator[str]:
    return (fragment.text for fragment in text.all("TextCode"))


def _collect_texts(root: Element) -> dict[str, str]:
    """Return the first non-empty text of each element name in the tree."""
    texts: dict[str, str] = {}
    for element in root.walk():
        if element.text:
            _add_text(texts, element.name, element.text)
    return texts


def _add_text(texts: dict[str, str], name: str, text: str) -> None:
    """Keep the first text of an element name, but every item, under a numbered key."""
    if name in FIELDS["number"] or name in _OTHER_FORMATS:
        require_one_invoice((text, texts.get(name, text)))
    texts.setdefault(f"item {len(texts)}" if name in _ITEM_NAMES else name, text)


def _build_invoice(texts: dict[str, str]) -> ParsedInvoice:
    """Build the invoice fields from element texts. Raises `Refused` if a mandatory field is missing."""
    fields: dict[str, tuple[str, ...]] = dict(FIELDS)
    for number, differences in _OTHER_FORMATS.items():
        if number in texts:
            fields |= {"number": (number,), **differences}
    values = {
        field: next((texts[name] for name in names if name in texts), "") for field, names in fields.items()
    }
    day = re.match(r"(\d{4})\D?(\d{1,2})\D?(\d{1,2})", values["on"])
    require(day and values["number"] and values["total"], NOT_AN_INVOICE)
    require(values["seller"] or _RAIL_NUMBER in texts, NOT_AN_INVOICE)
    assert day is not None
    require(not _NEGATIVE.match(values["total"]), RED_INVOICE)
    # Tax-exempt invoices show *** or 免税.
    tax = Money.parse(values["tax"]) if re.search(r"\d", values["tax"]) else ZERO
    year, month, of_month = (int(part) for part in day.groups())
    return ParsedInvoice(
        re.sub(r"\s", "", values["number"]),
        date(year, month, of_month),
        values["seller"],
        values["seller_code"],
        Money.parse(values["total"]),
        tax,
        values["buyer"],
        values["buyer_code"],
        values["code"] if len(values["number"]) in (8, 10) else "",
        tuple(dict.fromkeys(text for name, text in texts.items() if name.startswith("item "))),
    )
