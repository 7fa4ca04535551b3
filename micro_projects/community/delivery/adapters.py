"""Provider adapters for e-mail, SMS and WeCom. Each sends one message or raises `NotTaken`."""

from __future__ import annotations

import smtplib
import ssl
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from email.message import EmailMessage
from functools import cache, partial
from typing import TYPE_CHECKING, Any
from urllib.parse import unquote, urlsplit

from micro_projects.settings import Settings

if TYPE_CHECKING:
    import httpx

PATIENCE = 20
"""Provider timeout, in seconds."""
NO_STARTTLS = (
    "the mail server offers no STARTTLS, so the password was not sent. Use smtps://, "
    "or set MICRO_PROJECTS_SMTP_ALLOW_PLAINTEXT=1 on a trusted network"
)
_LATER = (408, 425, 429)
_NO_SUCH_USER = 81013
"""WeCom error code: none of the recipients exists."""


class NotTaken(Exception):  # noqa: N818 - reads as what happened
    """The provider did not accept a message; `for_good` means that retrying will not help."""

    def __init__(self, why: str, *, for_good: bool = False) -> None:
        """Record why a provider did not accept a message; `for_good` means that retrying will not help."""
        super().__init__(why[:200])
        self.for_good = for_good


@dataclass(frozen=True, slots=True)
class Message:
    """An outgoing message: idempotency key, subject and text (including URLs)."""

    key: str
    subject: str
    text: str


Send = Callable[[str, Message], None]
"""A function that sends a message to an address, or raises `NotTaken`."""


def configured(settings: Settings) -> Mapping[str, Send]:
    """Return the send function of each configured channel, by channel name."""
    found: dict[str, Send] = {}
    if settings.smtp_url:
        found["mail"] = lambda to, message: _mail(settings, to, message)
    if settings.sms_url:
        found["sms"] = lambda to, message: _sms(settings, to, message)
    if settings.wecom_corp:
        found["wecom"] = lambda to, message: _wecom(settings, to, message)
    if settings.wecom_robots:
        found["robot"] = lambda to, message: _robot(settings, to, message)
    return found


def _mail(settings: Settings, to: str, message: Message) -> None:
    """Send a message by SMTP. Raises `NotTaken` on failure, or if the password would be sent unencrypted."""
    server = urlsplit(settings.smtp_url)
    mail = EmailMessage()
    mail["From"], mail["To"], mail["Subject"] = settings.mail_from, to, message.subject
    mail["Message-ID"] = f"<{message.key}@{urlsplit(settings.base_url).hostname}>"
    mail["Auto-Submitted"] = "auto-generated"
    mail.set_content(message.text)
    try:
        checked = ssl.create_default_context()  # smtplib does not verify certificates by default
        kind = partial(smtplib.SMTP_SSL, context=checked) if server.scheme == "smtps" else smtplib.SMTP
        with kind(server.hostname or "", server.port or 0, timeout=PATIENCE) as line:
            line.ehlo()
            if server.scheme == "smtp":
                if line.has_extn("starttls"):
                    line.starttls(context=checked)
                elif server.username and not settings.smtp_allow_plaintext:
                    raise NotTaken(NO_STARTTLS)
            if server.username:
                line.login(unquote(server.username), unquote(server.password or ""))
            line.send_message(mail)
    except smtplib.SMTPRecipientsRefused as no:
        code, why = next(iter(no.recipients.values()))
        raise NotTaken(f"{code} {why!r}", for_good=500 <= code < 600) from no
    except (smtplib.SMTPException, OSError) as no:
        raise NotTaken(f"{type(no).__name__}: {no}") from no


def _sms(settings: Settings, to: str, message: Message) -> None:
    """Send a message through the SMS gateway."""
    token = {"Authorization": f"Bearer {settings.sms_token}"} if settings.sms_token else {}
    _post(settings.sms_url, {"id": message.key, "phone": to, "text": message.text}, token)


def _wecom(settings: Settings, to: str, message: Message) -> None:
    """Send a message to one WeCom user."""
    if to.startswith("@"):  # "@all" would reach the entire organisation
        raise NotTaken("no account of one person", for_good=True)
    asked = {"corpid": settings.wecom_corp, "corpsecret": settings.wecom_secret}
    token = _post(f"{settings.wecom_url}/cgi-bin/gettoken", None, {}, asked)["access_token"]
    body = {
        "touser": to,
        "msgtype": "text",
        "agentid": settings.wecom_agent,
        "text": {"content": message.text},
        "enable_duplicate_check": 1,
        "duplicate_check_interval": 14_400,
    }
    said = _post(f"{settings.wecom_url}/cgi-bin/message/send", body, {}, {"access_token": token})
    if said.get("invaliduser"):
        raise NotTaken(f"invaliduser {said['invaliduser']}", for_good=True)


def _robot(settings: Settings, to: str, message: Message) -> None:
    """Post a message to the WeCom group whose webhook key is `to`."""
    body = {"msgtype": "text", "text": {"content": message.text}}
    _post(f"{settings.wecom_url}/cgi-bin/webhook/send", body, {}, {"key": to})


def _post(url: str, body: Any, headers: Mapping[str, str], params: Mapping[str, str] | None = None) -> Any:
    """POST `body` as JSON (GET if it is None) and return the JSON response, or {}.

    Raises `NotTaken` on a network error, an HTTP error or a WeCom error code.
    """
    import httpx

    try:
        answer = _line().request(
            "GET" if body is None else "POST",
            url,
            json=body,
            headers=headers,
            params=params,
        )
    except httpx.HTTPError as no:
        raise NotTaken(f"{type(no).__name__}: {no}") from no
    if not answer.is_success:
        wrong = 400 <= answer.status_code < 500 and answer.status_code not in _LATER
        raise NotTaken(f"{answer.status_code} {answer.text}", for_good=wrong)
    try:
        said = answer.json() if answer.headers.get("Content-Type", "").startswith("application/json") else {}
    except ValueError:  # accepted, but the body is not valid JSON
        said = {}
    if isinstance(said, dict) and said.get("errcode"):
        raise NotTaken(
            f"{said['errcode']} {said.get('errmsg', '')}", for_good=said["errcode"] == _NO_SUCH_USER
        )
    return said


@cache
def _line() -> httpx.Client:
    """Return the shared HTTP client. httpx is imported lazily because only the sender process needs it."""
    import httpx

    return httpx.Client(timeout=PATIENCE)
