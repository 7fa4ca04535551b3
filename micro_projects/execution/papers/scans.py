"""Store a paper's scan with what its codes say, whichever way it was uploaded."""

from contextlib import suppress
from dataclasses import replace
from io import BytesIO
from typing import IO

from micro_projects.community.files import pages, rules, uploads
from micro_projects.community.files.models import DOCUMENT
from micro_projects.community.files.uploads import StoredUpload
from micro_projects.execution.money.invoices.contents import InvoiceContents
from micro_projects.execution.money.invoices.page_parser import parse_qr_code
from micro_projects.execution.money.invoices.parser import require_one_invoice
from micro_projects.execution.money.invoices.uploads import prepare_invoice
from micro_projects.execution.papers.sheet_models import CODE_PATTERN
from micro_projects.kernel.refusal import Refused


def prepare_scan(stream: IO[bytes], *, has_receipts: bool) -> StoredUpload:
    """Store one photo or document. Among receipts, a red invoice or several in one file are refused."""
    body = uploads.read_upload(stream)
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
