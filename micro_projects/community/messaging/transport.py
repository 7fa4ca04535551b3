"""What all provider adapters share: the message, the failure and the HTTP call."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any

from micro_projects.web.http_client import get_http_client

PATIENCE = 20
"""Provider timeout, in seconds."""
_TEMPORARY = (408, 425, 429)
_CREDENTIALS = (401, 402, 403, 407)


class SendError(Exception):
    """The provider did not accept a message. The text starts with an error code, the only part that is logged."""

    def __init__(
        self,
        why: str,
        *,
        for_good: bool = False,
        hold: bool = False,
        throttled: bool = False,
        personal: bool = False,
    ) -> None:
        """Classify the failure; by default it is an outage, retried a few times.

        `for_good`: retrying will not help. `hold`: the operator must fix credentials or the account, and the message
        waits for that. `throttled`: the channel works, but this message must be retried. `personal`: it says
        nothing about the channel, however often it happens.
        """
        super().__init__(why[:200])
        self.for_good = for_good
        self.hold = hold
        self.throttled = throttled
        self.personal = personal

    def reword(self, why: str) -> SendError:
        return SendError(
            why, for_good=self.for_good, hold=self.hold, throttled=self.throttled, personal=self.personal
        )


@dataclass(frozen=True, slots=True)
class Message:
    """Fields beyond the idempotency key, subject and text are for template-only providers."""

    key: str
    subject: str
    text: str
    template: str = "news"
    variables: Mapping[str, str] = field(default_factory=dict)
    summary: str = ""
    url: str = ""
    time: str = ""
    """The recipient's deadline or start, else the same as `written_at`."""
    written_at: str = ""
    heading: str = ""
    """The community and title of the record that it is about."""
    record_code: str = ""


Send = Callable[[str, Message], str | None]
"""Sends a message to an address and returns the ID of its delivery receipt, if any, or raises `SendError`."""


def request_json(method: str, url: str, timeout: float, **options: Any) -> dict[str, Any]:
    """Return the JSON object in the response, or {}. Raises `SendError` on a network or HTTP error."""
    import httpx

    try:
        response = get_http_client().request(method, url, timeout=timeout, **options)
    except httpx.HTTPError as error:
        raise SendError(f"{type(error).__name__}: {error}") from error
    if not response.is_success:
        status = response.status_code
        raise SendError(
            f"{status} {response.text}",
            for_good=response.is_client_error and status not in _TEMPORARY + _CREDENTIALS,
            hold=status in _CREDENTIALS,
            throttled=status == 429,
        )
    try:
        body = response.json()  # whatever the content type: some providers label JSON as text
    except ValueError:
        return {}
    return body if isinstance(body, dict) else {}
