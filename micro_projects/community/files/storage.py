"""Access to the configured file storage. Do not call it inside a write transaction."""

from __future__ import annotations

import os
import secrets
from collections.abc import Iterator, Mapping
from io import BytesIO
from pathlib import Path

from flask import current_app

from micro_projects.community.files import storage_backends


def new_token() -> str:
    return secrets.token_urlsafe(18)


def store() -> storage_backends.Store:
    """Return the STORAGE_URL backend, cached per process so that connections do not cross a fork."""
    key = f"storage of {os.getpid()}"
    backend: storage_backends.Store | None = current_app.extensions.get(key)
    if backend is None:
        settings = current_app.extensions["settings"]
        backend = current_app.extensions[key] = storage_backends.open_store(settings.storage_url, settings)
    return backend


def write(token: str, bodies: Mapping[str, bytes]) -> None:
    """Store an upload's parts (photo sizes or ``document``, by name) durably. Call this before committing its row."""
    store().write(token, bodies)


def read(token: str, name: str) -> bytes:
    """Return one part of an upload.

    A part is a photo size or `document`. Raises `FileNotFoundError` if it is missing.
    """
    return store().read(token, name)


def sendable(token: str, name: str) -> Path | BytesIO:
    """Return a path or stream for `send_file`. Raises `FileNotFoundError` if the part is missing."""
    return store().sendable(token, name)


def discard(token: str) -> None:
    store().discard(token)


def tokens() -> Iterator[str]:
    return store().tokens()


def old(before: float) -> Iterator[str]:
    """Iterate over the stored and half-written files last modified before the Unix time `before`."""
    return store().old(before)


def discard_old(name: str) -> None:
    """Delete a stored or half-written upload by its storage entry name, as listed by `old`."""
    store().discard_old(name)
