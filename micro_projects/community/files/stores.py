"""Where bytes can lie: in a folder, or in a bucket of S3-compatible storage that several machines share.

Either way a file's parts are ``ab/TOKEN/PART``, so that other programs can copy them from one to the other.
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


def checked(token: str) -> str:
    """The token; ValueError for what is none of ours."""
    if not TOKEN.fullmatch(token):
        raise ValueError("not a token")
    return token


class Store(Protocol):
    """What either can do. One that does not answer raises OSError, as a broken disk does."""

    def write(self, token: str, bodies: Mapping[str, bytes]) -> None:
        """Keep the parts of one file, so that they are there before the row that names them."""

    def read(self, token: str, name: str) -> bytes:
        """One part; FileNotFoundError when it is not there."""

    def sendable(self, token: str, name: str) -> Path | BytesIO:
        """The same, as a browser is sent it."""

    def parts(self, token: str) -> list[str]:
        """The names of a file's parts; none when it is not there."""

    def discard(self, token: str) -> None:
        """Remove a file."""

    def tokens(self) -> Iterator[str]:
        """Every file's token."""

    def old(self, before: float) -> Iterator[str]:
        """What was not touched since `before`, half-written files as well."""

    def discard_old(self, name: str) -> None:
        """Remove what `old` told of."""

    def fault(self) -> str:
        """Why nothing can be kept here, in one line; empty when all is well."""


def at(url: str, settings: Settings) -> Store:
    """The storage at a folder or at ``s3://BUCKET/PREFIX``, whose key is in the settings."""
    return Bucket(url, settings) if url.startswith("s3://") else Folder(Path(url).absolute())


class Folder:
    """A folder per token, written whole or not at all."""

    def __init__(self, root: Path) -> None:
        self.root = root

    def place(self, token: str) -> Path:
        """The folder of one file."""
        return self.root / checked(token)[:2] / token

    def write(self, token: str, bodies: Mapping[str, bytes]) -> None:
        """Onto the disk for good."""
        target = self.place(token)
        making = target.with_name(f".{target.name}")
        shutil.rmtree(making, ignore_errors=True)  # of a copy that was broken off
        making.mkdir(parents=True)
        for name, body in bodies.items():
            with (making / name).open("xb") as part:
                part.write(body)
                part.flush()
                os.fsync(part.fileno())
        making.rename(target)
        for kept in (target, target.parent):
            _sync(kept)

    def read(self, token: str, name: str) -> bytes:
        """From the disk."""
        return (self.place(token) / name).read_bytes()

    def sendable(self, token: str, name: str) -> Path:
        """Where it lies: the system sends it without reading it here."""
        path = self.place(token) / name
        if not path.is_file():
            raise FileNotFoundError(path)
        return path

    def parts(self, token: str) -> list[str]:
        """The files in its folder."""
        place = self.place(token)
        return sorted(part.name for part in place.iterdir()) if place.is_dir() else []

    def discard(self, token: str) -> None:
        """With its folder."""
        shutil.rmtree(self.place(token), ignore_errors=True)

    def tokens(self) -> Iterator[str]:
        """The folders that are whole."""
        return (place.name for place in self._places() if TOKEN.fullmatch(place.name))

    def old(self, before: float) -> Iterator[str]:
        """Those left half written have a dot before their token."""
        for place in self._places():
            if TOKEN.fullmatch(place.name.removeprefix(".")) and place.stat().st_mtime < before:
                yield place.name

    def discard_old(self, name: str) -> None:
        """By the name that `old` gave."""
        place = self.place(name.removeprefix("."))
        shutil.rmtree(place.with_name(name), ignore_errors=True)

    def fault(self) -> str:
        """A folder is made when it is needed; what ails the disk `doctor` says."""
        return ""

    def _places(self) -> Iterator[Path]:
        for shelf in self.root.iterdir() if self.root.is_dir() else ():
            if shelf.is_dir() and len(shelf.name) == 2:
                yield from shelf.iterdir()


def _sync(directory: Path) -> None:
    handle = os.open(directory, os.O_RDONLY)
    try:
        os.fsync(handle)
    finally:
        os.close(handle)


class Bucket:
    """Objects below a prefix. Half a file that was left by a crash is named by no row, and swept like the others."""

    def __init__(self, url: str, settings: Settings) -> None:
        self.url, self._settings = url, settings
        parts = urlsplit(url)
        self.name = parts.netloc
        self._prefix = f"{parts.path.strip('/')}/".removeprefix("/")

    def write(self, token: str, bodies: Mapping[str, bytes]) -> None:
        """Part by part."""
        with self._asking():
            for name, body in bodies.items():
                self._client.put_object(self.name, self._key(token) + name, BytesIO(body), len(body))

    def read(self, token: str, name: str) -> bytes:
        """In one answer."""
        with self._asking():
            answer = self._client.get_object(self.name, self._key(token) + name)
            try:
                return bytes(answer.read())
            finally:
                answer.close()
                answer.release_conn()

    def sendable(self, token: str, name: str) -> BytesIO:
        """Its bytes: whoever may see them is asked here, so browsers are not sent to the bucket."""
        return BytesIO(self.read(token, name))

    def parts(self, token: str) -> list[str]:
        """The objects below its name."""
        return sorted(one.object_name.rpartition("/")[2] for one in self._listed(self._key(token)))

    def discard(self, token: str) -> None:
        """Each of its parts."""
        names = self.parts(token)
        with self._asking():
            for name in names:
                self._client.remove_object(self.name, self._key(token) + name)

    def tokens(self) -> Iterator[str]:
        """Each once, though it has several parts."""
        return iter(self._touched())

    def old(self, before: float) -> Iterator[str]:
        """By the storage's own clock."""
        return (token for token, at in self._touched().items() if at < before)

    def discard_old(self, name: str) -> None:
        """As any other."""
        self.discard(name)

    def fault(self) -> str:
        """Asked without the usual patience of the library: somebody waits for the start."""
        told = self._settings
        if not (told.storage_endpoint and told.storage_key and told.storage_secret):
            return f"{self.url} needs MICRO_PROJECTS_STORAGE_ENDPOINT, MICRO_PROJECTS_STORAGE_KEY and its _SECRET"
        try:
            with self._asking():
                there = self._client.bucket_exists(self.name)
        except OSError as error:
            return str(error.strerror)
        except ValueError as error:  # a name or port that the library does not take
            return f"{self.url}: {error}"
        return "" if there else f"there is no bucket {self.name} at {told.storage_endpoint}"

    def _touched(self) -> dict[str, float]:
        found: dict[str, float] = {}
        for one in self._listed(self._prefix):
            token = f"/{one.object_name}".split("/")[-2]
            if TOKEN.fullmatch(token):
                found[token] = max(found.get(token, 0.0), one.last_modified.timestamp())
        return found

    def _listed(self, below: str) -> list[Any]:
        with self._asking():
            return list(self._client.list_objects(self.name, below, recursive=True))

    def _key(self, token: str) -> str:
        return f"{self._prefix}{checked(token)[:2]}/{token}/"

    @cached_property
    def _client(self) -> Minio:
        """It knows the key it is given, and looks for no other."""
        import urllib3
        from minio import Minio

        told = self._settings
        server = urlsplit(told.storage_endpoint)
        return Minio(
            server.netloc,
            access_key=told.storage_key,
            secret_key=told.storage_secret,
            secure=server.scheme == "https",
            region=told.storage_region,
            http_client=urllib3.PoolManager(
                timeout=urllib3.Timeout(connect=5, read=30),
                maxsize=8,
                retries=urllib3.Retry(3, backoff_factor=0.2, status_forcelist=(500, 502, 503, 504)),
            ),
        )

    @contextmanager
    def _asking(self) -> Iterator[None]:
        """What the storage refuses, or a way to it that is lost, is a fault of the disk to everybody else."""
        from minio.error import MinioException, S3Error
        from urllib3.exceptions import HTTPError

        try:
            yield
        except (MinioException, HTTPError) as error:
            if isinstance(error, S3Error) and error.code == "NoSuchKey":
                raise FileNotFoundError(errno.ENOENT, "no such part", self.url) from error
            said = error.message if isinstance(error, S3Error) else str(error)
            raise OSError(errno.EIO, f"{self.url}: {said}") from error
