"""Read an uploaded invoice in the sandbox and store it with what it says."""

from __future__ import annotations

import json
import logging
from dataclasses import dataclass, replace
from io import BytesIO
from pathlib import Path
from typing import IO

from micro_projects.community.files import rules, uploads
from micro_projects.community.files.models import DOCUMENT, OFD, XML
from micro_projects.community.files.uploads import StoredUpload
from micro_projects.execution.money.invoices.contents import InvoiceContents, load_contents
from micro_projects.kernel.memory_budget import BUSY
from micro_projects.kernel.refusal import Refused, require
lazy from micro_projects.community.files import decoder_sandbox
lazy from micro_projects.execution.money.invoices.parser import FINAL_REFUSALS, NOT_AN_INVOICE

READER = Path(__file__).with_name("reader.py")
_LIBRARIES = ("PIL", "pillow_heif", "pypdfium2", "zxingcpp", "micro_projects")
_log = logging.getLogger(__name__)


@dataclass(frozen=True, slots=True)
class Reading:
    contents: InvoiceContents | None = None
    document: bytes = b""
    """An XML or OFD invoice, or whichever file was taken out of a ZIP."""
    picture_hash: str | None = None
    has_only_xml_attached: bool = False


def _detect_format(body: bytes) -> str:
    """Return ``PDF``, an image format, ``ZIP`` (which includes OFD) or else ``XML``."""
    if body.startswith(b"PK"):
        return "ZIP"
    return "PDF" if rules.kind_of(body) == "pdf" else rules.detect_image_format(body) or "XML"


def read_invoice(body: bytes) -> Reading:
    """Read a file in the sandbox. Raises `Refused` if it is empty, too big, a red invoice or several invoices."""
    require(body, rules.EMPTY)
    require(rules.is_within_size_limit(body), rules.TOO_BIG)
    try:
        output = decoder_sandbox.run_script(READER, {"format": _detect_format(body)}, body, _LIBRARIES)
        line, _, document = output.partition(b"\n")
        answer = dict(json.loads(line))
        if "error" in answer or not decoder_sandbox.HASHES.fullmatch(answer.get("hash", "")):
            raise ValueError(answer.get("error"))
        contents = load_contents(answer.get("contents"))
    except (OSError, LookupError, TypeError, ValueError, RecursionError, Refused) as error:
        if isinstance(error, Refused) and error.refusal == BUSY:  # the invoice would be stored unread
            raise
        _log.warning("the invoice reader failed: %.300r", error)
        return Reading()
    for refusal in FINAL_REFUSALS:
        require(answer.get("refused") != refusal.why, refusal)
    return Reading(contents, document, answer.get("hash"), answer.get("only_xml") is True)


def prepare_invoice(stream: IO[bytes]) -> StoredUpload:
    """Store an invoice or receipt with what could be read from it. A photo or PDF need not be readable."""
    body = uploads.read_upload(stream)
    reading = read_invoice(body)
    body = reading.document or body
    file_format = _detect_format(body)
    if file_format in ("XML", "ZIP"):
        require(reading.contents, NOT_AN_INVOICE)
        stored = uploads.prepare_as(OFD if file_format == "ZIP" else XML, body)
    elif file_format == "PDF":
        require(rules.is_complete_pdf(body), rules.NOT_A_DOCUMENT)
        require(
            not rules.active_pdf(body, allow_attachments=reading.has_only_xml_attached), rules.ACTIVE_DOCUMENT
        )
        stored = replace(uploads.prepare_as(DOCUMENT, body), perceptual_hash=reading.picture_hash)
    else:
        stored = uploads.prepare(BytesIO(body))
    if reading.contents is None:
        return stored
    return replace(
        stored, invoice_number=reading.contents.full_number, invoice_reading=reading.contents.to_json()
    )
