"""Temporarily run as another Unix user, to test file permissions."""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

GROUP, WEB, SIGNER = 64_242, 64_243, 64_244
"""Unused group and user ids."""


@contextmanager
def as_unix_user(user: int, group: int = GROUP) -> Iterator[None]:
    """Run the block as `user` in only `group`. Skips the test unless it runs as root."""
    if os.geteuid() != 0:
        pytest.skip("only root can be other accounts")
    groups = os.getgroups()
    os.setgroups([])
    os.setegid(group)
    os.seteuid(user)
    try:
        yield
    finally:
        os.seteuid(0)
        os.setegid(0)
        os.setgroups(groups)


def change_owner(folder: Path, user: int, group: int = GROUP) -> None:
    """Change the owner of a folder and its contents."""
    for path in (folder, *folder.rglob("*")):
        os.chown(path, user, group)
