"""Uploads that await confirmation, stored encrypted in the data directory for an hour or until their import ends."""

from __future__ import annotations

import os
import re
import secrets
import time
from contextlib import suppress
from pathlib import Path

from flask import current_app, request
from flask_wtf.file import FileField
from sqlalchemy import select

from micro_projects import tables
from micro_projects.community.people.queries import vault
from micro_projects.community.people.roll.models import RollImport
from micro_projects.community.people.roll.rules import PENDING_GONE
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused

KEPT_SECONDS = 3600
_TOKEN = re.compile(r"[A-Za-z0-9_-]{24}")


def keep(data: str, purpose: str) -> str:
    """Store an upload encrypted and bound to `purpose`, return its token, and delete expired ones."""
    folder = _get_pending_folder()
    folder.mkdir(mode=0o700, parents=True, exist_ok=True)
    sweep()
    token = secrets.token_urlsafe(18)
    wrapped = vault().new_key()
    sealed = vault().seal(wrapped, purpose, data)
    descriptor = os.open(folder / token, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
    with os.fdopen(descriptor, "wb") as file:
        file.write(len(wrapped).to_bytes(2, "big") + wrapped + sealed)
    return token


def load_pending_file(token: str, purpose: str) -> str:
    """Return a pending file's content. Raises `Refused` if it is gone or was stored for another purpose."""
    from cryptography.exceptions import InvalidTag

    path = _get_pending_folder() / token
    if not _TOKEN.fullmatch(token) or not path.is_file():
        raise Refused(PENDING_GONE)
    content = path.read_bytes()
    size = int.from_bytes(content[:2], "big")
    if vault().is_lost(content[2 : 2 + size]):
        raise Refused(PENDING_GONE)
    try:
        return vault().open(content[2 : 2 + size], purpose, content[2 + size :])
    except InvalidTag as error:
        raise Refused(PENDING_GONE) from error


def read_upload(field: FileField, purpose: str) -> tuple[bytes, str]:
    """Take the uploaded file, else the pasted rows, else the earlier upload in the form's token."""
    token = request.form.get("token", "")
    pasted = request.form.get("pasted", "")
    if token and not field.data and not pasted:
        return load_pending_file(token, purpose).encode("latin-1"), token
    data: bytes = field.data.stream.read(tables.LARGEST + 1) if field.data else pasted.encode()
    return data, keep(data.decode("latin-1"), purpose)


def drop(token: str) -> None:
    if _TOKEN.fullmatch(token):
        (_get_pending_folder() / token).unlink(missing_ok=True)


def sweep() -> None:
    """Delete pending files older than an hour, except those of running roll imports. Safe to run concurrently."""
    under_way = select(RollImport.file).where(RollImport.ended_at.is_(None))
    for path in _get_pending_folder().glob("*"):
        with suppress(FileNotFoundError):
            is_expired = time.time() - path.stat().st_mtime > KEPT_SECONDS
            if is_expired and path.name not in db.session.scalars(under_way).all():
                path.unlink()


def _get_pending_folder() -> Path:
    folder: Path = current_app.extensions["settings"].common / "pending"
    return folder
