"""Store a paper's scan with what its codes say, whichever way it was uploaded."""

from contextlib import suppress
from dataclasses import replace
from hashlib import sha256
from io import BytesIO
from typing import IO

from micro_projects.community.files import rules, uploads
from micro_projects.community.files.models import DOCUMENT
from micro_projects.community.files.uploads import StoredUpload
from micro_projects.disclosure.redactions.queries import load_withheld_hashes
from micro_projects.execution.money.invoices.contents import InvoiceContents
from micro_projects.execution.money.invoices.uploads import prepare_invoice
from micro_projects.execution.papers.sheet_models import CODE_PATTERN
from micro_projects.kernel.refusal import N_, Refusal, Refused, require
lazy from micro_projects.community.files import pages
lazy from micro_projects.execution.money.invoices.page_parser import parse_qr_code
lazy from micro_projects.execution.money.invoices.parser import require_one_invoice

_WITHHELD = Refusal(
    "scan_withheld",
    N_("这份文件已被遮盖或正在申请遮盖，未再次保存。"),
    N_("请遮住不宜保存的内容，重新拍照或扫描后上传。"),
    422,
)


def require_not_withheld(body: bytes) -> None:
    """Refuse a redacted document, whose pages would otherwise be stored under hashes of their own."""
    require(sha256(body).digest() not in load_withheld_hashes(), _WITHHELD)


def prepare_scan(stream: IO[bytes], *, has_receipts: bool) -> StoredUpload:
    """Store one photo or document. Among receipts, a red invoice or several in one file are refused."""
    stored = _store_scan(uploads.read_upload(stream), has_receipts=has_receipts)
    with uploads.discard_on_failure(stored):
        require(stored.sha256 not in load_withheld_hashes(), _WITHHELD)
    return stored


def _store_scan(body: bytes, *, has_receipts: bool) -> StoredUpload:
    if rules.detect_image_format(body):
        (decoded,) = pages.decode_pile([body], CODE_PATTERN)
        if isinstance(decoded, Refused):
            raise decoded
        if has_receipts:
            _read_invoice(decoded[0])
        return store_page(decoded[0])
    stored = (prepare_invoice if has_receipts else uploads.prepare)(BytesIO(body))
    if stored.media != DOCUMENT or stored.invoice_number:
        return stored
    return replace(stored, sheet_code=pages.find_code(body, CODE_PATTERN))


def store_page(page: pages.Page) -> StoredUpload:
    stored = replace(uploads.store_photo(page.photo, page.pdf), sheet_code=page.code)
    with suppress(Refused):  # in a pile, such a page is typed by hand
        if invoice := _read_invoice(page):
            return replace(stored, invoice_number=invoice.full_number, invoice_reading=invoice.to_json())
    return stored


def _read_invoice(page: pages.Page) -> InvoiceContents | None:
    invoices = list(filter(None, map(parse_qr_code, page.other_codes)))
    require_one_invoice(invoice.full_number for invoice in invoices)
    return invoices[0] if invoices else None
