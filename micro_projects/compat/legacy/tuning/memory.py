"""Gunicorn hooks that tuned the memory allocator."""

from __future__ import annotations

from typing import Any

GROWN = 2048
LARGE = 8 * 1024 * 1024


def keep_small() -> None:
    """Leave the allocator's settings as they are."""


def post_request(worker: Any, request: Any) -> None:
    """Leave it to the allocator to release memory."""
