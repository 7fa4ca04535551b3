"""The security log: who asked for which endpoint, from where, and with what outcome.

It holds no URL and nothing typed. Which proposals somebody read would hint at their vote, and URLs carry codes.
"""

from __future__ import annotations

import json
import re

from flask import Flask, Response, g, request, request_finished

from micro_projects.monitoring import security_log_files
from micro_projects.web.context import real_now
from micro_projects.web.formatting import ZONE
from micro_projects.web.request_id import get_request_id
from micro_projects.web.security_notes import get_client_address, get_security_notes
from micro_projects.web.transactions import ACTED

LOGGED_VOTING_ENDPOINTS = frozenset(
    f"voting.{name}"
    for name in "key take sheet confirm give_back ask_void consent_void make_group end_group explain".split()
)
"""Keys and a round's administration. The rest of the package is left out, so a new voting page is secret by default."""
SECRET_ENDPOINTS = frozenset(
    {
        "api_v1.cast_ballot",
        "api_v1.get_voter_status",
        "api_v1.report_missing_ballot",
        "api_v1.evaluate_project",
        "council.vote",  # may be a secret vote
        "counter.brought",  # scans voting letters
        "evaluations.answer",
        "evaluations.evaluate",
        "viewpoints.answer",  # the number of somebody's answers could find them after the survey closes
        "viewpoints.answering",
    }
)
"""Ballots and anonymous answers outside the voting package."""
OBJECTORS_ENDPOINTS = frozenset(
    {
        *(f"notices.{name}" for name in "object_form object_post objection slip".split()),
        *(f"notices.{name}" for name in "withdraw accept appeal renew_objection".split()),
        *(f"notices.{name}" for name in "open_own_objections close_own_objections set_reading_code".split()),
        *(f"api_v1.{name}" for name in "file_objection get_objection list_my_objections".split()),
        *(f"api_v1.{name}" for name in "withdraw_objection accept_objection_answer appeal_objection".split()),
    }
)
"""What an objector opens. Each step's time is public, so the account or address would identify a confidential one."""
IGNORED_ENDPOINTS = frozenset({"static", "front.healthz", "front.readyz"})
POLLED_ENDPOINTS = frozenset({"council.state", "monitoring.show_metrics"})
"""Requested every few seconds, so only their failures are logged."""


def init(app: Flask) -> None:
    """Log every response, after the handlers that may still replace it."""
    request_finished.connect(_log_response, app)


def is_logged(endpoint: str, status: int) -> bool:
    if endpoint.startswith("voting."):
        return endpoint in LOGGED_VOTING_ENDPOINTS
    if endpoint in POLLED_ENDPOINTS:
        return status >= 400
    return not any(
        endpoint in left_out for left_out in (SECRET_ENDPOINTS, OBJECTORS_ENDPOINTS, IGNORED_ENDPOINTS)
    )


def _log_response(app: Flask, response: Response) -> None:
    """Append the request's line. A failure is only reported: the request's work is already committed."""
    if not is_logged(request.endpoint or "", response.status_code):
        return
    settings = app.extensions["settings"]
    notes = get_security_notes()
    at = real_now().astimezone(ZONE)
    address = get_client_address()
    outcome = _classify_outcome(response.status_code)
    line = {
        "time": at.isoformat(timespec="seconds"),
        "account": notes.account,
        "tried_accounts": notes.tried_accounts,
        "address": None if address is None else str(address),
        "port": _get_client_port(settings.trusted_proxies),
        "method": request.method[:10],
        "endpoint": request.endpoint,
        "status": response.status_code,
        "outcome": outcome,
        "reason": notes.reason if outcome in ("refused", "failed") else None,
        "request_id": get_request_id(),
    }
    try:
        security_log_files.append_line(settings, at.date(), json.dumps(line))
    except OSError as error:
        app.logger.warning(
            "the security log cannot be written (%s); see micro-projects doctor", error.strerror
        )


def _classify_outcome(status: int) -> str:
    """Return the outcome in one word. The status alone cannot tell a saved form from a redirect to sign in."""
    if status >= 500:
        return "failed"
    if status >= 400 or "signed_out" in g:
        return "refused"
    if get_security_notes().signed_in:
        return "signed_in"
    return "saved" if ACTED in request.environ else "ok"


def _get_client_port(proxies: int) -> int | None:
    """Return the source port, which tells apart the users of a shared address. Behind two proxies it is unknown."""
    port = request.headers.get("X-Real-Port", "") if proxies else str(request.environ.get("REMOTE_PORT"))
    return int(port) if proxies <= 1 and re.fullmatch("[0-9]{1,5}", port) else None
