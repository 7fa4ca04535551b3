"""Two-step sign-in: whose offices need it, and the codes. Pure.

RFC 6238 as every authenticator app has it: SHA-1, six digits, a new code each 30 seconds.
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
"""Roles that decide, pay, count or administer."""
SECONDS = 30
DRIFT = 1
"""Steps a phone's clock may be off (RFC 6238 §5.2)."""
SPARE = 10
"""Spare codes for the day the phone is lost, each good once."""
TRIES = 5
WORKING_DAY = timedelta(hours=12)
"""So long an office's sign-in lasts: who pays or publishes has given password and code that day (ASVS 5.0, 7.3.2)."""
HALF_WAY = timedelta(minutes=10)
"""So long the password just given counts while the code is looked for."""

WRONG_CODE = Refusal(
    "wrong_sign_in_code",
    N_("动态码不对，或者已经用过。"),
    N_("请等手机上换出下一个六位数再填；手机时间不准也会这样，请把它设为自动。"),
    422,
)


def fresh_secret() -> str:
    """160 random bits, as apps take them: 32 characters of RFC 4648 base32."""
    return base64.b32encode(secrets.token_bytes(20)).decode()


def is_secret(text: str) -> bool:
    """Whether it is one of ours: it comes back from a form."""
    return len(text) == 32 and set(text) <= set("ABCDEFGHIJKLMNOPQRSTUVWXYZ234567")


def address(secret: str, login: str, issuer: str) -> str:
    """What the square code says to the app."""
    return _totp(secret).get_provisioning_uri(login, issuer)


def code(secret: str, step: int) -> str:
    """The six digits of a step: whole 30 seconds since 1970."""
    return _totp(secret).generate(step * SECONDS).decode()


def step_of(secret: str, typed: str, now: datetime) -> int | None:
    """The step whose code was typed, if it is about now."""
    present = int(now.timestamp()) // SECONDS
    plain = base32.normalize_code(typed).encode()
    steps = range(present - DRIFT, present + DRIFT + 1)
    return next((step for step in steps if hmac.compare_digest(code(secret, step).encode(), plain)), None)


def spare_codes() -> list[str]:
    """A fresh set, 40 bits each, for paper."""
    return [base32.grouped(base32.written(secrets.randbits(40), 8), 4) for _ in range(SPARE)]


def _totp(secret: str) -> TOTP:
    return TOTP(base64.b32decode(secret), 6, SHA1(), SECONDS)  # nosec B303 - what the apps reckon with
