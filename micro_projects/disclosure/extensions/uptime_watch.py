"""The scheduler's uptime probe, which requests the home page once a minute and records the result."""

from __future__ import annotations

import logging
import ssl
import time
from datetime import UTC, datetime
from http.client import HTTPConnection, HTTPException, HTTPSConnection

from cryptography import x509
from flask import Flask

from micro_projects.disclosure.extensions import uptime_actions
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.settings import Settings
from micro_projects.web.transactions import begin_write

log = logging.getLogger(__name__)
EVERY = 60.0
AGAIN = 5.0
"""Seconds between probes after a failure, short so that the end of an outage is timed accurately."""
PATIENCE = 10.0
PAGE = "/"
"""The probed URL. Like every page, it needs a worker, the templates and the database."""
INSTALLER_MARK = "installed_by_script"
"""A file in HOME, by which the installer says that this host's nginx is the way in."""
PROXY_PORT = 443


class Watch:
    """A periodic uptime probe of the web server listening on `port` on this host."""

    def __init__(self, app: Flask, port: int) -> None:
        self._app = app
        self._port = port
        self._next = 0.0
        self.can_write = True
        """Whether the last result could be recorded."""

    def look(self) -> None:
        """Probe the web server and record the result, if a probe is due. Errors are logged so that jobs still run."""
        if time.monotonic() < self._next:
            return
        served = is_served(self._app.extensions["settings"], self._port)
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


def is_served(settings: Settings, port: int) -> bool:
    """Return whether the home page is served: through the installer's proxy if there is one, or else on `port`."""
    if not (settings.home / INSTALLER_MARK).exists():
        return _has_page(HTTPConnection("127.0.0.1", port, timeout=PATIENCE))
    # Only the certificate's dates are checked: a root that this host lacks must not extend every period for ever.
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    return _has_page(HTTPSConnection("127.0.0.1", PROXY_PORT, timeout=PATIENCE, context=context))


def _has_page(connection: HTTPConnection) -> bool:
    """Return whether the home page has status 200, and any certificate is in date."""
    try:
        connection.request("GET", PAGE, headers={"User-Agent": "micro-projects-clockwork"})
        is_in_date = not isinstance(connection.sock, ssl.SSLSocket) or _is_in_date(connection.sock)
        return connection.getresponse().status == 200 and is_in_date
    except OSError, HTTPException:
        return False
    finally:
        connection.close()


def _is_in_date(peer: ssl.SSLSocket) -> bool:
    certificate = x509.load_der_x509_certificate(peer.getpeercert(binary_form=True) or b"")
    return certificate.not_valid_before_utc <= datetime.now(UTC) <= certificate.not_valid_after_utc
