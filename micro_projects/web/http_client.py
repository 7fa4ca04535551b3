"""The HTTP client for calls to message and sign-in providers."""

from __future__ import annotations

import logging
from functools import cache
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    import httpx


@cache
def get_http_client() -> httpx.Client:
    """Return the process's client. httpx is imported late because most processes never need it."""
    import httpx

    # At INFO it logs each URL, and WeChat and WeCom take secrets in the query string.
    logging.getLogger("httpx").setLevel(logging.WARNING)
    return httpx.Client()
