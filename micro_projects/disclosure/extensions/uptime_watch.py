"""The scheduler's uptime probe, which requests the home page once a minute and records the result."""

from __future__ import annotations

import logging
import time
from http.client import HTTPConnection, HTTPException

from flask import Flask

from micro_projects.disclosure.extensions import uptime_actions
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.web.transactions import begin_write

log = logging.getLogger(__name__)
EVERY = 60.0
AGAIN = 5.0
"""Seconds between probes after a failure, short so that the end of an outage is timed accurately."""
PATIENCE = 10.0
PAGE = "/"
"""The probed URL. Like every page, it needs a worker, the templates and the database."""


class Watch:
    """A periodic uptime probe of the web server listening on `port` on this host."""

    def __init__(self, app: Flask, port: int) -> None:
        """Create an uptime probe for the web server listening on `port` on this host."""
        self._app = app
        self._port = port
        self._next = 0.0
        self.can_write = True
        """Whether the last result could be recorded."""

    def look(self) -> None:
        """Probe the web server and record the result, if a probe is due. Errors are logged so that jobs still run."""
        if time.monotonic() < self._next:
            return
        served = is_served(self._port)
        self._next = time.monotonic() + (EVERY if served else AGAIN)
        try:
            with self._app.app_context(), begin_write() as now:
                uptime_actions.beat(CLOCK_ACTOR, served, now)
        except Exception:
            log.exception("could not record the uptime check; retrying shortly. Check the database")
            self._next = time.monotonic() + AGAIN
            self.can_write = False
        else:
            self.can_write = True


def is_served(port: int) -> bool:
    """Return whether the local web server on `port` serves the home page with status 200."""
    connection = HTTPConnection("127.0.0.1", port, timeout=PATIENCE)
    try:
        connection.request("GET", PAGE, headers={"User-Agent": "micro-projects-clockwork"})
        return connection.getresponse().status == 200
    except (OSError, HTTPException):
        return False
    finally:
        connection.close()
