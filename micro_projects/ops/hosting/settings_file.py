"""Read and change the service's settings file, and choose what of it may leave the server."""

from __future__ import annotations

import re
from collections.abc import Mapping

PREFIX = "MICRO_PROJECTS_"
_ASSIGNMENT = re.compile(
    rf"""^[ \t]*{PREFIX}(\w+)[ \t]*=[ \t]*("(?:\\.|[^"\\])*"|'[^']*'|(?:\\.|[^\\\n])*)""", re.M | re.S
)
_RESTORED = frozenset(
    """BASE_URL LOCALE TWO_STEP TRUSTED_PROXIES WORKERS BANK_REVIEW_ABOVE API_APPS API_RATE_LIMIT LOG_FORMAT
    ICP_NUMBER SECURITY_LOG_DAYS STAFF_IDLE_MINUTES STAFF_NETWORKS OCDS_PREFIX OC4IDS_PREFIX""".split()
)
_PROVIDER_DETAILS = frozenset(
    """OIDC_ISSUER OIDC_CLIENT_ID OIDC_CLAIM OIDC_SCOPE MAIL_FROM SMTP_ALLOW_PLAINTEXT WECOM_CORP WECOM_AGENT
    SMS_PROVIDER SMS_SIGN SMS_TEMPLATES SMS_APP SMS_REGION WECHAT_APP WECHAT_TEMPLATE WECHAT_FIELDS WECHAT_NAME
    WECHAT_FOLLOW_URL""".split()
)
"""Not secret, but the server does not start with them until their provider's credentials are back."""
_MADE_ANEW = frozenset({"SECRET_KEY", "HOME", "PRODUCTION"})


def parse_settings(text: str) -> dict[str, str]:
    """Return the settings in a systemd environment file, by their names without the prefix."""
    return {name: _unquote(value.strip()) for name, value in _ASSIGNMENT.findall(text)}


def _unquote(value: str) -> str:
    if value.startswith("'"):
        return value[1:-1]
    value = value.replace("\\\n", "")
    if value.startswith('"'):
        return re.sub(r'\\(["\\$`])', r"\1", value[1:-1])
    return re.sub(r"\\(.)", r"\1", value)


def _format_line(name: str, value: str) -> str:
    value = " ".join(value.split())
    if not re.fullmatch(r"[\w./:-]*", value):
        value = '"' + re.sub(r'(["\\$`])', r"\\\1", value) + '"'
    return f"{PREFIX}{name}={value}"


def change_settings(text: str, changes: Mapping[str, str]) -> str:
    """Return the file with these values at its end, in place of earlier ones. Everything else is kept."""
    kept = _ASSIGNMENT.sub(lambda match: "" if match[1] in changes else match[0], text).strip()
    return "\n".join([kept, *(_format_line(name, value) for name, value in changes.items())]).lstrip() + "\n"


def select_sendable(settings: Mapping[str, str]) -> dict[str, str]:
    """Return the settings for the off-site copy. One that is not known to be harmless keeps only its name.

    An SMS or mail account shows the codes that it sent, so its credentials would let their reader sign in.
    """
    harmless = _RESTORED | _PROVIDER_DETAILS
    return {
        name: value if name in harmless else ""
        for name, value in settings.items()
        if name not in _MADE_ANEW and re.fullmatch(r"\w+", name)
    }


def list_incomplete(sent: Mapping[str, str]) -> list[str]:
    """Return the names of the sent settings that the operator must complete after a restore."""
    return [name for name in select_sendable(sent) if name not in _RESTORED]


def restore_settings(text: str, sent: Mapping[str, str]) -> str:
    """Return the file with the sent settings; those that need credentials are commented out."""
    restored = change_settings(text, {name: value for name, value in sent.items() if name in _RESTORED})
    comments = [f"# {_format_line(name, sent[name])}\n" for name in list_incomplete(sent)]
    return restored + "".join(comment for comment in comments if comment not in restored)
