"""Checking and re-encoding what was uploaded: slow, hostile, and therefore always outside `act()`.

A photo is decoded in a separate process and re-encoded in three widths: none of the original's bytes, no EXIF,
no hidden second file reaches the disk. A document is kept as it came and only ever downloaded.
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import asdict, dataclass
from io import BytesIO
from typing import IO, Any
from zipfile import BadZipFile, ZipFile

from micro_projects.community.files import decoding, exif, rules, storage
from micro_projects.community.files.models import DOCUMENT, PHOTO, WORKBOOK, File
from micro_projects.kernel.refusal import Refusal, Refused, require
from micro_projects.web.preview import Unseen
from micro_projects.web.transactions import may_be_written


@dataclass(frozen=True, slots=True)
class Prepared:
    """Checked bytes, on the disk under `token`; nobody knows the token until a row names it."""

    token: str
    media: str
    size: int
    sha256: bytes
    width: int | None = None
    height: int | None = None
    came_back: bool = False
    """It was stored by an earlier press: by now a row may name it, so nobody but the daily sweep removes it."""

    def known(self) -> dict[str, str | int | None]:
        """What a page carries of it while its act waits for a second press."""
        return {**asdict(self), "sha256": self.sha256.hex()}

    @classmethod
    def again(cls, known: Mapping[str, Any]) -> Prepared:
        """The same file, from what a page carried."""
        return cls(**{**known, "sha256": bytes.fromhex(known["sha256"]), "came_back": True})


def prepare(stream: IO[bytes]) -> Prepared:
    """Check an upload by its content and store it; refused when it is no photo or PDF we take.

    Call it before `act()`, `actions.keep` inside, and `discard` when the act is refused (or use `taken`).
    """
    return prepare_with_exif(stream)[0]


def prepare_with_exif(stream: IO[bytes]) -> tuple[Prepared, exif.Told]:
    """`prepare`, and when and where a photo says it was taken."""
    body = stream.read(rules.MOST_BYTES + 1)
    require(body, rules.EMPTY)
    require(len(body) <= rules.MOST_BYTES, rules.TOO_BIG)
    kind = rules.kind_of(body[:16])
    if kind == "pdf":
        require(rules.whole_pdf(body), rules.NOT_A_DOCUMENT)
        require(not rules.active_pdf(body), rules.ACTIVE_DOCUMENT)
        return _stored(DOCUMENT, {"document": body}, body), exif.NOTHING
    photo = decoding.decode_photo(body)
    largest = photo.files[str(rules.WIDTHS[-1])]
    return _stored(PHOTO, photo.files, largest, photo.width, photo.height), exif.parse_tags(photo.exif)


def prepare_photo(stream: IO[bytes]) -> Prepared:
    """`prepare` where only a photo will do."""
    _only(stream, ("photo", "heic"), rules.NOT_A_PHOTO)
    return prepare(stream)


def prepare_document(stream: IO[bytes]) -> Prepared:
    """`prepare` where only a PDF will do."""
    _only(stream, ("pdf",), rules.NOT_A_DOCUMENT)
    return prepare(stream)


def prepare_table(stream: IO[bytes]) -> Prepared:
    """A table that others reckon with: an XLSX without programs in it, or a PDF."""
    start = stream.read(4)
    stream.seek(0)
    if start != b"PK\x03\x04":
        return prepare_document(stream)
    body = stream.read(rules.MOST_BYTES + 1)
    require(len(body) <= rules.MOST_BYTES, rules.TOO_BIG)
    try:
        with ZipFile(BytesIO(body)) as parts:
            names = {one.lower() for one in parts.namelist()}
    except (BadZipFile, ValueError) as broken:
        raise Refused(rules.NOT_A_TABLE) from broken
    programs = any("vbaproject" in name or "/activex/" in name or "/embeddings/" in name for name in names)
    require("xl/workbook.xml" in names and not programs, rules.NOT_A_TABLE)
    return prepare_as(WORKBOOK, body)


def prepare_as(media: str, body: bytes) -> Prepared:
    """Store what a caller has read and found to be of this kind (a key of `SUFFIXES`); it is only ever downloaded."""
    require(body, rules.EMPTY)
    require(len(body) <= rules.MOST_BYTES, rules.TOO_BIG)
    return _stored(media, {"document": body}, body)


def prepare_copy(photo: File) -> Prepared:
    """A kept photo once more under a token of its own, for another subject; FileNotFoundError when it is lost."""
    pictures = {str(width): storage.read(photo.token, str(width)) for width in rules.WIDTHS}
    return _stored(PHOTO, pictures, pictures[str(rules.WIDTHS[-1])], photo.width, photo.height)


def discard(*prepared: Prepared | None) -> None:
    """Remove bytes whose act was refused."""
    for one in prepared:
        if one is not None and not one.came_back:
            storage.discard(one.token)


@contextmanager
def taken(*prepared: Prepared | None) -> Iterator[None]:
    """Around the act that keeps them: when it is not done, their bytes go. Not for a form that is shown again."""
    try:
        yield
    except Unseen:  # shown first, kept for the second press
        raise
    except BaseException as error:
        if not may_be_written(error):  # else a row may name them; what none names is swept after a day
            discard(*prepared)
        raise


def _only(stream: IO[bytes], kinds: tuple[str, ...], refusal: Refusal) -> None:
    head = stream.read(16)
    stream.seek(0)
    require(head, rules.EMPTY)
    require(rules.kind_of(head) in kinds, refusal)


def _stored(
    media: str, bodies: dict[str, bytes], main: bytes, width: int | None = None, height: int | None = None
) -> Prepared:
    token = storage.new_token()
    storage.write(token, bodies)
    return Prepared(token, media, len(main), hashlib.sha256(main).digest(), width, height)
