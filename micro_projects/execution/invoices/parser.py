"""A pure parser for electronic invoices. The input is untrusted, so its size and structure are limited.

Fully digital invoices (数电票) come as XML, as OFD (GB/T 33190: a ZIP of XML whose tags map page text to fields) or
as the tax service's ZIP containing both. Older invoices embed their XML in the OFD, in the tax service's format or
as XBRL. The tax service's signature is not verified.
"""

from __future__ import annotations

import re
import zlib
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import date
from io import BytesIO
from zipfile import BadZipFile, ZipFile, ZipInfo

from micro_projects.execution.bank.statements.xml_parser import Element, parse
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, Refusal, Refused, require

# Even an invoice with hundreds of lines has only a few dozen parts, none over a megabyte.
MOST_PARTS = 400
LARGEST_PART = 4 * 1024 * 1024
NOT_AN_INVOICE = Refusal(
    "not_an_invoice",
    N_("这个文件里没有读出电子发票。"),
    N_("请上传从电子税务局下载的 XML、OFD 或 ZIP 原文件；没有的，上传发票的照片或 PDF，再照着填写。"),
    422,
)
RED_INVOICE = Refusal(
    "red_invoice",
    N_("这是一张红字发票（金额为负数，用来冲销原发票），不能用来申请付款。"),
    N_("请上传重新开具的蓝字发票。被冲销的发票已经用于申请付款的，请告知街道财务。"),
    422,
)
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
_ITEM_NAMES = ("ItemName", "Item")
_NEGATIVE = re.compile(r"[¥￥\s]*[-−－]")


@dataclass(frozen=True, slots=True)
class ParsedInvoice:
    """The fields parsed from an electronic invoice."""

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
    """Parse an XML, OFD or ZIP invoice and return its fields and the invoice file itself (unzipped).

    Raises `Refused` (422) if it is not an invoice or is a red (negative) invoice.
    """
    try:
        if not body.startswith(b"PK"):
            require(len(body) <= LARGEST_PART, NOT_AN_INVOICE)
            return _build_invoice(_collect_texts(parse(body.lstrip())[1])), body
        with ZipFile(BytesIO(body)) as archive:
            if any(member.filename == "OFD.xml" for member in _list_zip_members(archive)):
                return _parse_ofd(archive), body
            return _parse_zip_package(archive)
    except (
        BadZipFile,
        zlib.error,
        EOFError,
        OSError,
        RuntimeError,
        NotImplementedError,
        ValueError,
    ) as error:
        raise Refused(NOT_AN_INVOICE) from error
    except Refused as refused:
        if refused.refusal is RED_INVOICE:
            raise
        raise Refused(NOT_AN_INVOICE) from refused


def _list_zip_members(archive: ZipFile) -> list[ZipInfo]:
    """Return the archive's entries; raises `Refused` if there are more than `MOST_PARTS`."""
    members = archive.infolist()
    require(len(members) <= MOST_PARTS, NOT_AN_INVOICE)
    return members


def _read_zip_member(archive: ZipFile, member: ZipInfo) -> bytes:
    """Return a ZIP member's bytes; raise `Refused` rather than unpack more than `LARGEST_PART`."""
    with archive.open(member) as stream:
        body = stream.read(LARGEST_PART + 1)
    require(len(body) <= LARGEST_PART, NOT_AN_INVOICE)
    return body


def _parse_zip_package(archive: ZipFile) -> tuple[ParsedInvoice, bytes]:
    """Return the fields and bytes of the first invoice in a ZIP, preferring the original XML to the OFD."""
    candidates = [
        member
        for suffix in (".xml", ".xbrl", ".ofd")
        for member in _list_zip_members(archive)
        if member.filename.lower().endswith(suffix)
    ]
    for member in candidates[:4]:
        body = _read_zip_member(archive, member)
        try:
            if not body.startswith(b"PK"):
                return _build_invoice(_collect_texts(parse(body)[1])), body
            with ZipFile(BytesIO(body)) as inner:
                return _parse_ofd(inner), body
        except BadZipFile:
            continue
        except Refused as refused:
            if refused.refusal is RED_INVOICE:
                raise
    raise Refused(NOT_AN_INVOICE)


def _parse_ofd(archive: ZipFile) -> ParsedInvoice:
    """Extract the invoice fields from an OFD archive's embedded XML, or else from its tagged page text.

    Raises `Refused` if it is not an invoice or is a credit note.
    """
    members = _list_zip_members(archive)
    original = next((member for member in members if member.filename.endswith("/original_invoice.xml")), None)
    if original is not None:
        return _build_invoice(_collect_texts(parse(_read_zip_member(archive, original))[1]))
    attached = [member for member in members if re.search(r"/Attachs/[^/]+\.(xml|xbrl)$", member.filename)]
    for member in attached[:4]:
        try:
            root = parse(_read_zip_member(archive, member))[1]
            if root.name == "xbrl":
                return _build_invoice(_collect_texts(root))
        except Refused as refused:
            if refused.refusal is RED_INVOICE:
                raise
    tags = next((member for member in members if member.filename.endswith("/Tags/CustomTag.xml")), None)
    require(tags is not None, NOT_AN_INVOICE)
    assert tags is not None
    pages = [member for member in members if re.search(r"/Pages/[^/]+/Content\.xml$", member.filename)]
    texts_by_id: dict[str, str] = {}
    for page in pages[:3]:  # The fields needed are on the first page.
        for element in _walk_elements(parse(_read_zip_member(archive, page))[1]):
            if element.name == "TextObject":
                texts_by_id.setdefault(
                    element.attributes.get("ID", ""), "".join(_iter_text_fragments(element))
                )
    texts: dict[str, str] = {}
    for element in _walk_elements(parse(_read_zip_member(archive, tags))[1]):
        text = "".join(texts_by_id.get(reference.text, "") for reference in element.all("ObjectRef"))
        if text:
            _add_text(texts, element.name, text)
    return _build_invoice(texts)


def _iter_text_fragments(text: Element) -> Iterator[str]:
    """Yield the text fragments of an OFD text object."""
    return (fragment.text for fragment in text.all("TextCode"))


def _walk_elements(element: Element) -> Iterator[Element]:
    """Yield the element and all its descendants in document order, without recursion."""
    stack = [element]
    while stack:
        current = stack.pop()
        yield current
        stack.extend(reversed(current.parts))


def _collect_texts(root: Element) -> dict[str, str]:
    """Return the first non-empty text of each element name in the tree."""
    texts: dict[str, str] = {}
    for element in _walk_elements(root):
        if element.text:
            _add_text(texts, element.name, element.text)
    return texts


def _add_text(texts: dict[str, str], name: str, text: str) -> None:
    """Keep the first text of an element name, but every item, under a numbered key."""
    texts.setdefault(f"item {len(texts)}" if name in _ITEM_NAMES else name, text)


def _build_invoice(texts: dict[str, str]) -> ParsedInvoice:
    """Build the invoice fields from element texts. Raises `Refused` if a mandatory field is missing."""
    values = {
        field: next((texts[name] for name in names if name in texts), "") for field, names in FIELDS.items()
    }
    day = re.match(r"(\d{4})\D?(\d{1,2})\D?(\d{1,2})", values["on"])
    require(day and values["number"] and values["total"] and values["seller"], NOT_AN_INVOICE)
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
        values["code"] if len(values["number"]) == 8 else "",
        tuple(dict.fromkeys(text for name, text in texts.items() if name.startswith("item "))),
    )
