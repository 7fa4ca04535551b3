"""HTTP requests to untrusted servers, with limits on response size and duration."""

from __future__ import annotations

import time
from typing import TYPE_CHECKING, NamedTuple

if TYPE_CHECKING:
    import httpx

GOOD = (200, 201)


class ResponseTooLarge(Exception):  # noqa: N818 - an answer, not an error
    """The response exceeded its size limit."""


class ResponseTooSlow(Exception):  # noqa: N818 - an answer, not an error
    """The response exceeded its total time limit."""


class HttpResponse(NamedTuple):
    """An HTTP status, redirect location and body. The body is empty unless the status is 200 or 201."""

    status: int
    location: str
    body: bytes


def send_request(
    client: httpx.Client,
    method: str,
    address: str,
    *,
    most: int,
    seconds: float,
    accept: str = "*/*",
    content: bytes | None = None,
) -> HttpResponse:
    """Send one HTTP request and return the response.

    Raise `ResponseTooLarge` above `most` bytes, `ResponseTooSlow` after `seconds`, or httpx errors.
    """
    deadline = time.monotonic() + seconds
    with client.stream(method, address, content=content, headers={"Accept": accept}) as response:
        if response.status_code not in GOOD:
            return HttpResponse(response.status_code, response.headers.get("Location", ""), b"")
        body = bytearray()
        for chunk in response.iter_bytes(65_536):
            body += chunk
            if len(body) > most:
                raise ResponseTooLarge
            if time.monotonic() > deadline:
                raise ResponseTooSlow
        return HttpResponse(response.status_code, "", bytes(body))
