"""Validate, re-encode and store uploads. This is slow and handles untrusted input, so it runs outside write
transactions.

A photo is decoded in a separate process and re-encoded in three widths, so no original bytes, EXIF or hidden
payload is stored. A document is stored unchanged and only served as a download, like the PDF of a scanned page.
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import asdict, dataclass, replace
from io import BytesIO
from pathlib import Path
from typing import IO, Any
from zipfile import BadZipFile, ZipFile

from micro_projects.community.files import exif, rules, storage
from micro_projects.community.files.models import DOCUMENT, PHOTO, WORKBOOK, File
from micro_projects.kernel.refusal import Refusal, Refused, require
from micro_projects.web.preview import PreviewRequired
from micro_projects.web.transactions import may_be_written
lazy from micro_projects.community.files import decoder_sandbox

_TIFF_BINDER = Path(__file__).with_name("tiff_binder.py")


@dataclass(frozen=True, slots=True)
class StoredUpload:
    """A validated upload that is in the storage under `token` but has no database row yet."""

    token: str
    media: str
    size: int
    sha256: bytes
    width: int | None = None
    height: int | None = None
    came_back: bool = False
    """Whether an earlier submission stored it.

    A row may reference it by now, so only the daily sweep may delete it.
    """
    perceptual_hash: str | None = None
    invoice_number: str | None = None
    invoice_reading: str | None = None
    sheet_code: str = ""
    """The QR code of the printed form that it shows."""
    pdf_sha256: bytes | None = None

    def known(self) -> dict[str, str | int | None]:
        """Serialise the upload's details for a form to carry to its next submission."""
        return {
            **asdict(self),
            "sha256": self.sha256.hex(),
            "pdf_sha256": self.pdf_sha256.hex() if self.pdf_sha256 else None,
        }

    @classmethod
    def again(cls, known: Mapping[str, Any]) -> StoredUpload:
        """Rebuild an upload from a resubmitted form, marking it as left by an earlier submission."""
        hashes = {name: bytes.fromhex(known[name]) for name in ("sha256", "pdf_sha256") if known.get(name)}
        return cls(**{**known, **hashes, "came_back": True})


def read_upload(stream: IO[bytes]) -> bytes:
    """Return an upload that is to be one file: a PDF from its header on, and a TIFF of several pages as a PDF."""
    body = stream.read(rules.MAX_PHOTO_BYTES + 1)
    require(len(body) <= rules.MAX_PHOTO_BYTES, rules.TOO_BIG)
    if rules.detect_image_format(body) != "TIFF":
        return rules.trim_pdf(body)
    job = {
        "max_pixels": rules.MOST_PIXELS["TIFF"],
        "most_pages": rules.MOST_PAGES,
        "most_bytes": rules.MOST_BYTES,
    }
    answer, pdf = decoder_sandbox.run_decoder(_TIFF_BINDER, job, body, ("PIL", "pypdf", "micro_projects"))
    require(answer.get("count") in range(rules.MOST_PAGES + 1), rules.TOO_MANY_PAGES, most=rules.MOST_PAGES)
    require(len(pdf) <= rules.MOST_BYTES, rules.TOO_BIG)
    return pdf or body


def prepare(stream: IO[bytes]) -> StoredUpload:
    """Validate a photo or PDF by its content and store it. Raises `Refused` if it is unacceptable.

    Call it before `begin_write`, `actions.attach_file` inside, and `discard` if the transaction fails (or use
    `discard_on_failure`).
    """
    return prepare_with_exif(stream)[0]


def prepare_with_exif(stream: IO[bytes]) -> tuple[StoredUpload, exif.ExifData]:
    """Validate and store a photo or PDF; return it with the photo's capture time and position."""
    body = read_upload(stream)
    require(body, rules.EMPTY)
    require(rules.is_within_size_limit(body), rules.TOO_BIG)
    kind = rules.kind_of(body[:16])
    if kind == "pdf":
        require(rules.is_complete_pdf(body), rules.NOT_A_DOCUMENT)
        require(not rules.active_pdf(body), rules.ACTIVE_DOCUMENT)
        return _store_upload(DOCUMENT, {"document": body}, body), exif.NOTHING
    photo = decoder_sandbox.decode_photo(body)
    return store_photo(photo), exif.parse_tags(photo.exif)


def store_photo(photo: decoder_sandbox.DecodedPhoto, pdf: bytes = b"") -> StoredUpload:
    """The `pdf` of a scanned page shares the picture's token, so that it shares its readers and its fate."""
    largest = photo.files[str(rules.WIDTHS[-1])]
    parts = photo.files | ({"document": pdf} if pdf else {})
    stored = _store_upload(PHOTO, parts, largest, photo.width, photo.height)
    pdf_sha256 = hashlib.sha256(pdf).digest() if pdf else None
    return replace(stored, perceptual_hash=photo.perceptual_hash, pdf_sha256=pdf_sha256)


def prepare_photo(stream: IO[bytes]) -> StoredUpload:
    _require_file_kind(stream, ("photo", "heic"), rules.NOT_A_PHOTO)
    body = read_upload(stream)
    require(rules.kind_of(body) != "pdf", rules.SEVERAL_PAGES)
    return prepare(BytesIO(body))


def prepare_document(stream: IO[bytes]) -> StoredUpload:
    _require_file_kind(stream, ("pdf",), rules.NOT_A_DOCUMENT)
    return prepare(stream)


def prepare_table(stream: IO[bytes]) -> StoredUpload:
    """Validate and store a PDF, or an XLSX without macros or embedded objects."""
    start = stream.read(4)
    stream.seek(0)
    if start != b"PK\x03\x04":
        return prepare_document(stream)
    body = stream.read(rules.MOST_BYTES + 1)
    require(len(body) <= rules.MOST_BYTES, rules.TOO_BIG)
    try:
        with ZipFile(BytesIO(body)) as archive:
            names = {member.lower() for member in archive.namelist()}
    except (BadZipFile, ValueError) as error:
        raise Refused(rules.NOT_A_TABLE) from error
    has_active_content = any(
        "vbaproject" in name or "/activex/" in name or "/embeddings/" in name for name in names
    )
    require("xl/workbook.xml" in names and not has_active_content, rules.NOT_A_TABLE)
    return prepare_as(WORKBOOK, body)


def prepare_as(media: str, body: bytes) -> StoredUpload:
    """Store a document that the caller has validated as `media` (a key of `SUFFIXES`)."""
    require(body, rules.EMPTY)
    require(len(body) <= rules.MOST_BYTES, rules.TOO_BIG)
    return _store_upload(media, {"document": body}, body)


def prepare_copy(photo: File) -> StoredUpload:
    """Copy a stored photo to a new token, for another subject. Raises `FileNotFoundError` if it is lost."""
    pictures = {str(width): storage.read(photo.token, str(width)) for width in rules.WIDTHS}
    stored = _store_upload(PHOTO, pictures, pictures[str(rules.WIDTHS[-1])], photo.width, photo.height)
    return replace(stored, perceptual_hash=photo.perceptual_hash)


def discard(*prepared: StoredUpload | None) -> None:
    """Delete stored uploads whose transaction failed, except those carried over from an earlier submission."""
    for upload in prepared:
        if upload is not None and not upload.came_back:
            storage.discard(upload.token)


@contextmanager
def discard_on_failure(*prepared: StoredUpload | None) -> Iterator[None]:
    """Wrap a write transaction in this, unless its form is redisplayed with its files."""
    try:
        yield
    except PreviewRequired:  # preview: the confirmation still needs the files
        raise
    except BaseException as error:
        if not may_be_written(error):  # a row may reference them; real orphans are swept after a day
            discard(*prepared)
        raise


def _require_file_kind(stream: IO[bytes], kinds: tuple[str, ...], refusal: Refusal) -> None:
    """Raise `Refused` unless the upload's detected type is one of `kinds`; rewinds the stream."""
    head = rules.trim_pdf(stream.read(2048))
    stream.seek(0)
    require(head, rules.EMPTY)
    require(rules.kind_of(head) in kinds, refusal)


def _store_upload(
    media: str, bodies: dict[str, bytes], main: bytes, width: int | None = None, height: int | None = None
) -> StoredUpload:
    """Store the parts under a new token; the returned size and hash are those of `main`."""
    token = storage.new_token()
    storage.write(token, bodies)
    return StoredUpload(token, media, len(main), hashlib.sha256(main).digest(), width, height)
