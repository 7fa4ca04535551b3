"""Keep compiled templates on disk, for all workers and across restarts. Jinja compiles a changed template again."""

from __future__ import annotations

import shutil
from contextlib import suppress
from importlib.metadata import version
from pathlib import Path

from flask import Flask
from jinja2 import FileSystemBytecodeCache
from jinja2.bccache import Bucket

from micro_projects import __version__

FOLDER = "compiled_templates"


class _TemplateCache(FileSystemBytecodeCache):
    def dump_bytecode(self, bucket: Bucket) -> None:
        with suppress(OSError):  # a full or read-only disk only makes the next start slower
            super().dump_bytecode(bucket)


def init(app: Flask, home: Path) -> None:
    """Only for the server: a command may run as root, and must not run code the service can write."""
    folder = home / FOLDER / f"{__version__}-{version('jinja2')}"
    with suppress(OSError):
        folder.mkdir(mode=0o700, parents=True, exist_ok=True)
        app.jinja_env.bytecode_cache = _TemplateCache(str(folder))
        for other in set(folder.parent.iterdir()) - {folder}:
            shutil.rmtree(other)
