"""The signer's directory of private keys and last signed checkpoints. It is never in the database or a backup.

`log-<code>-<n>.key` is a private key and `log-<code>.checkpoint` the last signed note. Both are written atomically
and synced before use, so they survive a crash.
"""

from __future__ import annotations

import fcntl
import os
import re
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from micro_projects.kernel import atomic_file
from micro_projects.kernel.tlog import note

_NAME = re.compile(r"log-[A-Za-z0-9-]+(-[0-9]+\.key|\.checkpoint)")
_LOCK = "log.lock"


class Exposed(Exception):  # noqa: N818 - read by a person at start
    """A signer file has the wrong owner or permissions. The message names it and the fix."""


def check(folder: Path) -> None:
    """Raise `Exposed` if the key directory or a file in it has another owner or is accessible to others."""
    if not folder.exists():
        return
    for path in (folder, *files(folder)):
        status = path.stat()
        if status.st_uid != os.geteuid():
            raise Exposed(f"{path} belongs to another account; run the signer as its owner, or chown it")
        if status.st_mode & 0o077:
            mode = "700" if path == folder else "600"
            raise Exposed(f"others may read {path}, which holds the log's keys; run chmod {mode} {path}")


def exposed(folder: Path) -> str:
    """Name the key file or directory with a wrong owner or permissions; empty if all are secure."""
    try:
        check(folder)
    except Exposed as refusal:
        return str(refusal)
    return ""


def files(folder: Path) -> list[Path]:
    return sorted(path for path in folder.glob("log-*") if _NAME.fullmatch(path.name))


@contextmanager
def lock_folder(folder: Path) -> Iterator[None]:
    """Hold an exclusive lock on the key directory, so that no other process signs or changes keys."""
    folder.mkdir(parents=True, exist_ok=True, mode=0o700)
    with os.fdopen(os.open(folder / _LOCK, os.O_RDWR | os.O_CREAT, 0o600)) as lock_file:
        fcntl.flock(lock_file, fcntl.LOCK_EX)
        yield


def is_taken(folder: Path) -> bool:
    """Return whether a process holds the key directory's lock.

    Never create the lock file here: one owned by another account would lock the signer out.
    """
    try:
        with (folder / _LOCK).open("rb") as lock_file:
            fcntl.flock(lock_file, fcntl.LOCK_SH | fcntl.LOCK_NB)
    except OSError as error:
        return isinstance(error, BlockingIOError)
    return False


def make(folder: Path, code: str, number: int, name: str) -> note.Signer:
    """Create, durably store and return a log's private key `number`, reusing one left by a rolled-back transaction."""
    existing = read(folder, code, number)
    if existing is not None and existing.name == name:
        return existing
    signer = note.Signer(name, os.urandom(note.KEY_BYTES))
    atomic_file.write_atomically(_get_key_path(folder, code, number), f"{signer.secret_line}\n".encode())
    return signer


def read(folder: Path, code: str, number: int) -> note.Signer | None:
    try:
        return note.parse_secret(
            _get_key_path(folder, code, number).read_text(encoding="utf-8").removesuffix("\n")
        )
    except FileNotFoundError, PermissionError, ValueError:
        return None


def signers(folder: Path, code: str) -> list[note.Signer]:
    numbers = (
        path.name.removeprefix(f"log-{code}-").removesuffix(".key")
        for path in files(folder)
        if path.name.startswith(f"log-{code}-") and path.suffix == ".key"
    )
    candidates = (read(folder, code, int(number)) for number in numbers if number.isdigit())
    return [signer for signer in candidates if signer is not None]


def destroy(folder: Path, code: str, number: int) -> None:
    """Overwrite and delete a retired private key."""
    path = _get_key_path(folder, code, number)
    if path.exists():
        with path.open("r+b") as file:
            file.write(os.urandom(path.stat().st_size))
            file.flush()
            os.fsync(file.fileno())
        path.unlink()


def save_checkpoint(folder: Path, code: str, signed: str) -> None:
    atomic_file.write_atomically(_get_checkpoint_path(folder, code), signed.encode())


def read_checkpoint(folder: Path, code: str) -> str | None:
    try:
        return _get_checkpoint_path(folder, code).read_text("utf-8", "replace")
    except FileNotFoundError, PermissionError:
        return None


def forget(folder: Path, code: str) -> None:
    """Rename a log's stale saved checkpoint to `*.old`, so that it counts as lost."""
    path = _get_checkpoint_path(folder, code)
    path.replace(path.with_name(f"{path.name}.old"))


def list_checkpointed_logs(folder: Path) -> list[str]:
    names = (path.name for path in files(folder))
    return [
        name.removeprefix("log-").removesuffix(".checkpoint")
        for name in names
        if name.endswith(".checkpoint")
    ]


def set_aside(folder: Path) -> None:
    """Move the signer's files into a new subdirectory, so that a recreated demo starts a new log."""
    paths = files(folder)
    if not paths:
        return
    aside = folder / f"aside-{len(list(folder.glob('aside-*'))) + 1}"
    aside.mkdir(mode=0o700)
    for path in paths:
        path.rename(aside / path.name)


def _get_key_path(folder: Path, code: str, number: int) -> Path:
    return _get_validated_path(folder, f"log-{code}-{number}.key")


def _get_checkpoint_path(folder: Path, code: str) -> Path:
    return _get_validated_path(folder, f"log-{code}.checkpoint")


def _get_validated_path(folder: Path, name: str) -> Path:
    """Return the path of `name` in the key directory. Raises `ValueError` unless it is a key or checkpoint name."""
    if not _NAME.fullmatch(name):
        raise ValueError(f"{name} is not a valid key name")
    return folder / name
