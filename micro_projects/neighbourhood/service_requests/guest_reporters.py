"""Rate limits and tracking-code sessions for reporters without an account."""

from __future__ import annotations

from datetime import datetime

from flask import session

from micro_projects.community.people import queries
from micro_projects.community.people.guest_limits import record_attempt
from micro_projects.kernel import base32
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import Refused, require
from micro_projects.neighbourhood.service_requests import rules
from micro_projects.neighbourhood.service_requests.actions import FOLLOW_CODE
from micro_projects.web.context import now

_FOLLOWED = "followed"


def count_report(address: str) -> None:
    """Count an anonymous report against its IP address's limit, before its photo is processed."""
    record_attempt({f"report|{address}": rules.PER_ADDRESS, "report": rules.FROM_ALL}, rules.TOO_MANY)


def count_photo(address: str) -> None:
    """Count an anonymous photo upload sent with a map click. Raises `Refused` (429) over the rate limit."""
    record_attempt({f"photo|{address}": rules.PER_ADDRESS, "photo": rules.FROM_ALL}, rules.TOO_MANY)


def find_by_tracking_code(code: str, address: str) -> int:
    """Return the reporter's id. Wrong codes are rate-limited by IP `address`."""
    normalized = base32.normalize_code(code)
    require(base32.is_valid_code(normalized, rules.CODE_LENGTH), rules.MISTYPED, length=rules.CODE_LENGTH)
    person = queries.person_with(FOLLOW_CODE, normalized)
    if person is None:
        record_attempt(
            {f"follow|{address}": rules.CODE_TRIES, "follow": rules.ALL_CODE_TRIES}, rules.CODE_WAIT
        )
        raise Refused(rules.UNKNOWN_CODE)
    return person


def remember_reporter(person_id: int) -> None:
    """Remember in the session, for a limited time, that this browser acts for a reporter without an account."""
    session[_FOLLOWED] = [person_id, now().isoformat()]


def get_remembered_reporter() -> Actor | None:
    """Return the reporter whose tracking code this browser entered, or None if absent or expired."""
    person_id, since = session.get(_FOLLOWED) or (None, "")
    if person_id is None or now() - datetime.fromisoformat(since) > rules.FOLLOWED:
        return None
    return Actor(person_id, "")


def forget_reporter() -> None:
    session.pop(_FOLLOWED, None)


def code_of(person_id: int) -> str:
    return base32.grouped(queries.secret(person_id, FOLLOW_CODE) or "", rules.CODE_GROUP)
