"""File storage backends: a local directory, or an S3-compatible bucket that several servers can share.

Both use the layout ``ab/TOKEN/PART``, so ordinary tools can copy between them.
"""

from __future__ import annotations

import errno
import os
import re
import shutil
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from functools import cached_property
from io import BytesIO
from pathlib import Path
from typing import TYPE_CHECKING, Any, Protocol
from urllib.parse import urlsplit

if TYPE_CHECKING:
    from minio import Minio

    from micro_projects.settings import Settings

TOKEN = re.compile(r"[A-Za-z0-9_-]{24}")
_COS_DOMAINS = (".myqcloud.com", ".tencentcos.cn")


def validate_token(token: str) -> str:
    """Return a stored file's `token` if it is well formed (24 URL-safe characters), else raise `ValueError`."""
    if not TOKEN.fullmatch(token):
        raise ValueError("not a token")
    return token


class Store(Protocol):
    """The interface of a storage backend. An unavailable backend raises `OSError`."""

    def write(self, token: str, bodies: Mapping[str, bytes]) -> None:
        """Store the parts (photo sizes or `document`) durably. Call this before committing the row."""

    def read(self, token: str, name: str) -> bytes:
        """Return one part of an upload.

        A part is a photo size or `document`. Raises `FileNotFoundError` if it is missing.
        """

    def sendable(self, token: str, name: str) -> Path | BytesIO:
        """Return a path or stream for `send_file`. Raises `FileNotFoundError` if the part is missing."""

    def parts(self, token: str) -> list[str]:
        """Return the names of an upload's stored parts (photo sizes or ``document``); empty if it does not exist."""

    def discard(self, token: str) -> None:
        """Delete all parts of a file."""

    def tokens(self) -> Iterator[str]:
        """Iterate over the tokens of all stored files."""

    def list_all_parts(self) -> dict[str, list[str]]:
        """Return `parts` for every stored file, by token."""

    def old(self, before: float) -> Iterator[str]:
        """Iterate over the stored and half-written files last modified before the Unix time `before`."""

    def discard_old(self, name: str) -> None:
        """Delete a stored or half-written upload by its storage entry name, as listed by `old`."""

    def fault(self) -> str:
        """Return a one-line reason why the storage is unusable, or "" if it works."""


def open_store(url: str, settings: Settings) -> Store:
    """Return the backend for a directory path or ``s3://BUCKET/PREFIX``, with credentials from `settings`."""
    return Bucket(url, settings) if url.startswith("s3://") else Folder(Path(url).absolute())


class Folder:
    """Local storage with one directory per file, written atomically."""

    def __init__(self, root: Path) -> None:
        self.root = root

    def place(self, token: str) -> Path:
        return self.root / validate_token(token)[:2] / token

    def write(self, token: str, bodies: Mapping[str, bytes]) -> None:
        """Write and sync a file's parts in a temporary directory, then rename it into place."""
        target = self.place(token)
        staging = target.with_name(f".{target.name}")
        shutil.rmtree(staging, ignore_errors=True)  # left by an interrupted copy
        staging.mkdir(parents=True)
        for name, body in bodies.items():
            with (staging / name).open("xb") as part:
                part.write(body)
                part.flush()
                os.fsync(part.fileno())
        staging.rename(target)
        for directory in (target, target.parent):
            _fsync_directory(directory)

    def read(self, token: str, name: str) -> bytes:
        """Return one part of an upload.

        A part is a photo size or `document`. Raises `FileNotFoundError` if it is missing.
        """
        return (self.place(token) / name).read_bytes()

    def sendable(self, token: str, name: str) -> Path:
        """Return a part's path, so that the server can stream it. Raises `FileNotFoundError` if it is missing."""
        path = self.place(token) / name
        if not path.is_file():
            raise FileNotFoundError(path)
        return path

    def parts(self, token: str) -> list[str]:
        """Return the sorted part names (photo sizes or `document`), or none for a missing upload."""
        try:
            return sorted(part.name for part in self.place(token).iterdir())
        except FileNotFoundError, NotADirectoryError:
            return []

    def discard(self, token: str) -> None:
        shutil.rmtree(self.place(token), ignore_errors=True)

    def tokens(self) -> Iterator[str]:
        return (directory.name for directory in self._places() if TOKEN.fullmatch(directory.name))

    def list_all_parts(self) -> dict[str, list[str]]:
        return {token: self.parts(token) for token in self.tokens()}

    def old(self, before: float) -> Iterator[str]:
        """Yield the directories last modified before the Unix time `before`; half-written ones start with a dot."""
        for directory in self._places():
            if TOKEN.fullmatch(directory.name.removeprefix(".")) and directory.stat().st_mtime < before:
                yield directory.name

    def discard_old(self, name: str) -> None:
        directory = self.place(name.removeprefix("."))
        shutil.rmtree(directory.with_name(name), ignore_errors=True)

    def fault(self) -> str:
        """Return "" (no fault): directories are created on demand, and `doctor` checks the disk."""
        return ""

    def _places(self) -> Iterator[Path]:
        for prefix_directory in self.root.iterdir() if self.root.is_dir() else ():
            if prefix_directory.is_dir() and len(prefix_directory.name) == 2:
                yield from prefix_directory.iterdir()


def _fsync_directory(directory: Path) -> None:
    """Flush a directory's entries to disk."""
    handle = os.open(directory, os.O_RDONLY)
    try:
        os.fsync(handle)
    finally:
        os.close(handle)


class Bucket:
    """S3 storage under a key prefix. A partial file left by a crash has no row and is swept as an orphan."""

    def __init__(self, url: str, settings: Settings) -> None:
        self.url = url
        self._settings = settings
        parts = urlsplit(url)
        self.name = parts.netloc
        self._prefix = f"{parts.path.strip('/')}/".removeprefix("/")

    def write(self, token: str, bodies: Mapping[str, bytes]) -> None:
        with self._asking():
            for name, body in bodies.items():
                self._client.put_object(self.name, self._key(token) + name, BytesIO(body), len(body))

    def read(self, token: str, name: str) -> bytes:
        with self._asking():
            response = self._client.get_object(self.name, self._key(token) + name)
            try:
                return bytes(response.read())
            finally:
                response.close()
                response.release_conn()

    def sendable(self, token: str, name: str) -> BytesIO:
        """Return a part as an in-memory stream. Browsers are not sent to the bucket, as access is checked here."""
        return BytesIO(self.read(token, name))

    def parts(self, token: str) -> list[str]:
        """Return the sorted names of an upload's objects (photo sizes or ``document``); empty if it does not exist."""
        return sorted(entry.object_name.rpartition("/")[2] for entry in self._listed(self._key(token)))

    def discard(self, token: str) -> None:
        names = self.parts(token)
        with self._asking():
            for name in names:
                self._client.remove_object(self.name, self._key(token) + name)

    def tokens(self) -> Iterator[str]:
        return iter(self._touched())

    def list_all_parts(self) -> dict[str, list[str]]:
        """Read one listing, instead of one for each file."""
        parts: dict[str, list[str]] = {}
        for entry in self._listed(self._prefix):
            token, name = f"/{entry.object_name}".split("/")[-2:]
            parts.setdefault(token, []).append(name)
        return parts

    def old(self, before: float) -> Iterator[str]:
        """Iterate over the tokens last modified before the Unix time `before`, by the storage server's clock."""
        return (token for token, at in self._touched().items() if at < before)

    def discard_old(self, name: str) -> None:
        self.discard(name)

    def fault(self) -> str:
        """Return why the bucket is unusable (missing settings, unreachable or nonexistent), or "" if it works."""
        settings = self._settings
        if not (settings.storage_endpoint and settings.storage_key and settings.storage_secret):
            return f"{self.url} needs MICRO_PROJECTS_STORAGE_ENDPOINT, MICRO_PROJECTS_STORAGE_KEY and its _SECRET"
        try:
            with self._asking():
                bucket_exists = self._client.bucket_exists(self.name)
        except OSError as error:
            return str(error.strerror)
        except ValueError as error:  # the client rejected the bucket name or port
            return f"{self.url}: {error}"
        return "" if bucket_exists else f"there is no bucket {self.name} at {settings.storage_endpoint}"

    def _touched(self) -> dict[str, float]:
        """Return the latest modification time of each token's objects."""
        modified_at: dict[str, float] = {}
        for entry in self._listed(self._prefix):
            token = f"/{entry.object_name}".split("/")[-2]
            if TOKEN.fullmatch(token):
                modified_at[token] = max(modified_at.get(token, 0.0), entry.last_modified.timestamp())
        return modified_at

    def _listed(self, prefix: str) -> list[Any]:
        with self._asking():
            return list(self._client.list_objects(self.name, prefix, recursive=True))

    def _key(self, token: str) -> str:
        return f"{self._prefix}{validate_token(token)[:2]}/{token}/"

    @cached_property
    def _client(self) -> Minio:
        """Return the S3 client, which uses only the configured credentials."""
        import urllib3
        from minio import Minio

        settings = self._settings
        server = urlsplit(settings.storage_endpoint)
        client = Minio(
            server.netloc,
            access_key=settings.storage_key,
            secret_key=settings.storage_secret,
            secure=server.scheme == "https",
            region=settings.storage_region,
            http_client=urllib3.PoolManager(
                timeout=urllib3.Timeout(connect=5, read=30),
                maxsize=8,
                retries=urllib3.Retry(3, backoff_factor=0.2, status_forcelist=(500, 502, 503, 504)),
            ),
        )
        # The client recognises AWS and Aliyun itself. Tencent COS refuses path style for buckets made since 2024.
        if settings.storage_addressing == "path":
            client.disable_virtual_style_endpoint()  # type: ignore[no-untyped-call]
        elif settings.storage_addressing == "virtual" or (server.hostname or "").endswith(_COS_DOMAINS):
            client.enable_virtual_style_endpoint()  # type: ignore[no-untyped-call]
        return client

    @contextmanager
    def _asking(self) -> Iterator[None]:
        """Translate S3 and network errors to `OSError`, and a missing key to `FileNotFoundError`."""
        from minio.error import MinioException, S3Error
        from urllib3.exceptions import HTTPError

        try:
            yield
        except (MinioException, HTTPError) as error:
            if isinstance(error, S3Error) and error.code == "NoSuchKey":
                raise FileNotFoundError(errno.ENOENT, "no such part", self.url) from error
            message = error.message if isinstance(error, S3Error) else str(error)
            raise OSError(errno.EIO, f"{self.url}: {message}") from error
