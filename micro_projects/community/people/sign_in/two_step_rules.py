"""Pure rules for two-step verification: the roles that need it, and TOTP codes.

This is RFC 6238 with the parameters of common authenticator apps: SHA-1, six digits, 30 seconds.
"""

from __future__ import annotations

import base64
import hmac
import secrets
from datetime import datetime, timedelta

from cryptography.hazmat.primitives.hashes import SHA1
from cryptography.hazmat.primitives.twofactor.totp import TOTP

from micro_projects.kernel import base32
from micro_projects.kernel.refusal import N_, Refusal

OFFICES = frozenset({"worker", "committee", "affairs", "officer", "district", "finance", "admin"})
"""Roles whose browser is taken to be an office's, which others use too."""
STAFF_ROLES = OFFICES | {"moderator", "auditor"}
"""Roles that decide, pay, count, hide, audit or administer."""
SECONDS = 30
DRIFT = 1
"""Time steps of clock drift allowed (RFC 6238 §5.2)."""
SPARE = 10
"""Number of single-use recovery codes."""
TRIES = 5
WORKING_DAY = timedelta(hours=12)
"""Maximum age of a two-step session for these roles (ASVS 5.0, 7.3.2)."""
HALF_WAY = timedelta(minutes=10)
"""Time allowed between the password and the code."""

WRONG_CODE = Refusal(
    "wrong_sign_in_code",
    N_("动态码不正确或已使用。"),
    N_("请等手机显示新的六位动态码后再输入。手机时间不准也会导致验证失败，请将时间设为自动同步。"),
    422,
)


def fresh_secret() -> str:
    """Return a new 160-bit TOTP secret as 32 characters of RFC 4648 base32."""
    return base64.b32encode(secrets.token_bytes(20)).decode()


def is_secret(text: str) -> bool:
    """Return whether submitted text has the format of a TOTP secret: 32 base32 characters."""
    return len(text) == 32 and set(text) <= set("ABCDEFGHIJKLMNOPQRSTUVWXYZ234567")


def address(secret: str, login: str, issuer: str) -> str:
    """Return the ``otpauth://`` provisioning URI for the setup QR code."""
    return _build_totp(secret).get_provisioning_uri(login, issuer)


def code(secret: str, step: int) -> str:
    """Return the six-digit TOTP code for a time step (Unix time divided by 30)."""
    return _build_totp(secret).generate(step * SECONDS).decode()


def step_of(secret: str, typed: str, now: datetime) -> int | None:
    """Return the time step within `DRIFT` of `now` whose code equals `typed`, or None."""
    current_step = int(now.timestamp()) // SECONDS
    normalized = base32.normalize_code(typed).encode()
    steps = range(current_step - DRIFT, current_step + DRIFT + 1)
    return next(
        (step for step in steps if hmac.compare_digest(code(secret, step).encode(), normalized)), None
    )


def spare_codes() -> list[str]:
    """Return a new set of printable recovery codes of 80 bits each, too many to search for in a backup."""
    return [base32.grouped(base32.encode(secrets.randbits(80), 16), 4) for _ in range(SPARE)]


def _build_totp(secret: str) -> TOTP:
    return TOTP(base64.b32decode(secret), 6, SHA1(), SECONDS)  # nosec B303 - what the apps reckon with
