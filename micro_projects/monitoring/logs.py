"""Formats of the application's own log. Requests are recorded by `security_log.py`."""

from __future__ import annotations

import json
import logging
import traceback
from datetime import UTC, datetime
from typing import Any

from flask import Flask, has_request_context, request
from flask.logging import default_handler

from micro_projects.web.request_id import get_request_id


class TextFormatter(logging.Formatter):
    """Flask's usual line, followed by the request ID."""

    def formatMessage(self, record: logging.LogRecord) -> str:  # noqa: N802 - the standard library's name
        line = super().formatMessage(record)
        request_id = get_request_id()
        return line if request_id in line else f"{line} (request {request_id})"


class JsonFormatter(logging.Formatter):
    """One JSON object per line, fit to be sent to a log collector."""

    def format(self, record: logging.LogRecord) -> str:
        """Leave out the URL and the exception's message, which can both quote what someone typed."""
        line: dict[str, Any] = {
            "time": datetime.fromtimestamp(record.created, UTC).isoformat(timespec="seconds"),
            "level": record.levelname.lower(),
            "logger": record.name,
            "message": record.getMessage(),
        }
        if has_request_context():
            line |= {"request_id": get_request_id(), "method": request.method, "endpoint": request.endpoint}
        if record.exc_info and record.exc_info[0]:
            kind, _error, stack = record.exc_info
            line["exception"] = f"{kind.__module__}.{kind.__qualname__}"
            line["stack"] = [
                f"{frame.filename}:{frame.lineno} {frame.name}" for frame in traceback.extract_tb(stack)
            ]
        return json.dumps(line)


def init(app: Flask, log_format: str) -> None:
    text = TextFormatter("[%(asctime)s] %(levelname)s in %(module)s: %(message)s")
    default_handler.setFormatter(JsonFormatter() if log_format == "json" else text)
    # The first use attaches Flask's handler, which background processes' loggers then inherit.
    app.logger.debug("logging as %s", log_format)
