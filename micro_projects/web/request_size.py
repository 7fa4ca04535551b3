"""Limits on a request's size, applied before it is parsed: decoding a form takes up to 80 times its length."""

from __future__ import annotations

from collections.abc import Callable
from tempfile import SpooledTemporaryFile
from typing import IO, Any, cast

from flask import Flask, Request, request
from werkzeug.exceptions import RequestEntityTooLarge
from werkzeug.formparser import FormDataParser
from werkzeug.wsgi import LimitedStream

MAX_REQUEST = 33 * 1024 * 1024
"""Bytes in a request with uploads; fits a roll of 200,000 people."""
MAX_TEXT = 256 * 1024
"""Bytes of a request outside its uploads; fits 28,000 URL-encoded Chinese characters."""
MAX_STAFF_TEXT = 2 * 1024 * 1024
"""The same on staff's forms, which take pasted tables and chats."""
_SMALLEST_PART = 100
"""Bytes that a browser sends for an empty field beside uploads. Flask's 1,000 fields would refuse 40 papers."""
_FILE_IN_MEMORY = 500 * 1024


class _FormParser(FormDataParser):
    """Applies `max_form_memory_size` to all of a form's text together; Werkzeug applies it to each field."""

    def parse(
        self,
        stream: IO[bytes],
        mimetype: str,
        content_length: int | None,
        options: dict[str, str] | None = None,
    ) -> Any:
        text = LimitedStream(stream, self.max_form_memory_size or MAX_TEXT, is_max=True)

        class Upload(SpooledTemporaryFile[bytes]):
            def write(self, data: Any) -> int:
                text.limit += len(data)
                return super().write(data)

        self.stream_factory = lambda *args, **kwargs: Upload(_FILE_IN_MEMORY)
        parsed = super().parse(cast(IO[bytes], text), mimetype, content_length, options)
        if text.is_exhausted:  # a body of unstated length was cut off
            raise RequestEntityTooLarge
        return parsed


class _Request(Request):
    form_data_parser_class = _FormParser


def init(app: Flask, takes_long_text: Callable[[], bool]) -> None:
    """Install the limits; call this before registering anything that reads the form.

    `takes_long_text` says whether the request gets `MAX_STAFF_TEXT`. It is asked only about large ones.
    """
    app.request_class = _Request

    @app.before_request
    def limit_size() -> None:
        is_large = (request.content_length or 0) >= MAX_TEXT
        most_text = MAX_STAFF_TEXT if is_large and takes_long_text() else MAX_TEXT
        request.max_form_memory_size = most_text
        request.max_form_parts = most_text // _SMALLEST_PART
        request.max_content_length = MAX_REQUEST if request.mimetype == "multipart/form-data" else most_text
