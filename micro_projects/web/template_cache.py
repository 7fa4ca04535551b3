"""Keep compiled templates on disk, for all workers and across restarts. Jinja compiles a changed template again."""

from __future__ import annotations

import shutil
from contextlib import suppress
from hashlib import sha256
from importlib.metadata import version
from pathlib import Path

from flask import Flask
from jinja2 import BytecodeCache
from jinja2.bccache import Bucket

from micro_projects import __version__

FOLDER = "compiled_templates"
_HASH_BYTES = sha256().digest_size


class _TemplateCache(BytecodeCache):
    """Each file begins with its own hash, so that a damaged or half-written one is compiled again."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder

    def load_bytecode(self, bucket: Bucket) -> None:
        with suppress(OSError):
            stored = (self._folder / bucket.key).read_bytes()
            if sha256(bytecode := stored[_HASH_BYTES:]).digest() == stored[:_HASH_BYTES]:
                bucket.bytecode_from_string(bytecode)

    def dump_bytecode(self, bucket: Bucket) -> None:
        bytecode = bucket.bytecode_to_string()
        with suppress(OSError):  # a full or read-only disk only makes the next start slower
            (self._folder / bucket.key).write_bytes(sha256(bytecode).digest() + bytecode)


def init(app: Flask, home: Path) -> None:
    """Only for the server: a command may run as root, and must not run code the service can write."""
    folder = home / FOLDER / f"{__version__}-{version('jinja2')}"
    with suppress(OSError):
        folder.mkdir(mode=0o700, parents=True, exist_ok=True)
        app.jinja_env.bytecode_cache = _TemplateCache(folder)
        for other in set(folder.parent.iterdir()) - {folder}:
            shutil.rmtree(other)
