"""The installation's own storage of bytes: never spoken with inside a write transaction."""

from __future__ import annotations

import os
import secrets
from collections.abc import Iterator, Mapping
from io import BytesIO
from pathlib import Path

from flask import current_app

from micro_projects.community.files import stores


def new_token() -> str:
    """A random name nobody can guess."""
    return secrets.token_urlsafe(18)


def store() -> stores.Store:
    """What STORAGE_URL names, opened once by each process: connections cross no fork."""
    key = f"storage of {os.getpid()}"
    made: stores.Store | None = current_app.extensions.get(key)
    if made is None:
        settings = current_app.extensions["settings"]
        made = current_app.extensions[key] = stores.at(settings.storage_url, settings)
    return made


def folder(token: str) -> Path:
    """The folder of one file, where the storage is one; ValueError for what is no token of ours."""
    return stores.Folder(Path(current_app.extensions["settings"].storage_url)).place(token)


def part(token: str, name: str) -> Path:
    """Where one part lies in it."""
    return folder(token) / name


def write(token: str, bodies: Mapping[str, bytes]) -> None:
    """Keep the parts of one file, so that they are there before the row that names them."""
    store().write(token, bodies)


def read(token: str, name: str) -> bytes:
    """One part; FileNotFoundError when it is not there."""
    return store().read(token, name)


def sendable(token: str, name: str) -> Path | BytesIO:
    """The same, as a browser is sent it."""
    return store().sendable(token, name)


def discard(token: str) -> None:
    """Remove what no row names: the act it was uploaded for was refused."""
    store().discard(token)


def tokens() -> Iterator[str]:
    """Every token that is stored, for finding bytes without a row and rows without bytes."""
    return store().tokens()


def old(before: float) -> Iterator[str]:
    """Every token, and every file left half written, not touched since `before`."""
    return store().old(before)


def discard_old(name: str) -> None:
    """Remove what `old` told of."""
    store().discard_old(name)
