"""E-mail over SMTP."""

from __future__ import annotations

import smtplib
import ssl
import threading
from contextlib import ExitStack, closing, suppress
from email import policy
from email.message import EmailMessage
from email.utils import formatdate
from functools import partial
from urllib.parse import unquote, urlsplit

from micro_projects.community.messaging.transport import Message, SendError
from micro_projects.settings import Settings

NO_STARTTLS = (
    "STARTTLS is not offered by the mail server, so the password was not sent. Use smtps://, "
    "or set MICRO_PROJECTS_SMTP_ALLOW_PLAINTEXT=1 on a trusted network"
)
_CLOSING = 421
_NOT_AUTHENTICATED = (530, 534, 535, 538)


class Mailer:
    """Sends e-mail. Inside a ``with`` block, all messages share one connection and one login."""

    def __init__(self, settings: Settings, timeout: float) -> None:
        self._settings = settings
        self._timeout = timeout
        self._lock = threading.Lock()
        self._connection: smtplib.SMTP | None = None
        self._login_failure: OSError | None = None
        self._in_batch = False

    def __enter__(self) -> None:
        self._in_batch = True

    def __exit__(self, *_error: object) -> None:
        self._in_batch = False
        self._login_failure = None
        self._disconnect()

    def __call__(self, to: str, message: Message) -> None:
        """Send a message. Raises `SendError` on failure, or if the password would be sent unencrypted."""
        mail = EmailMessage(policy.SMTP.clone(cte_type="7bit"))  # needs no 8BITMIME on any relay
        mail["From"] = self._settings.mail_from
        mail["To"] = to
        mail["Subject"] = message.subject
        mail["Date"] = formatdate()
        mail["Message-ID"] = f"<{message.key}@{urlsplit(self._settings.base_url).hostname}>"
        mail["Auto-Submitted"] = "auto-generated"
        mail.set_content(message.text)
        with self._lock:
            try:
                self._send(mail)
            except OSError as error:  # includes every SMTPException
                raise _classify_error(error) from error
            finally:
                if not self._in_batch:
                    self.__exit__()

    def _send(self, mail: EmailMessage) -> None:
        """Send on the open connection, or on a new one: servers limit the messages per connection."""
        if self._connection is not None:
            try:
                self._connection.send_message(mail)
                return
            except smtplib.SMTPServerDisconnected:
                pass
            except smtplib.SMTPResponseException as error:
                if error.smtp_code != _CLOSING:
                    raise
            self._disconnect()
        if self._login_failure is not None:  # repeating a wrong password gets the mailbox locked
            raise self._login_failure
        try:
            self._connection = self._connect()
        except OSError as error:
            self._login_failure = error
            raise
        self._connection.send_message(mail)

    def _connect(self) -> smtplib.SMTP:
        """Connect, encrypt if possible and log in."""
        server = urlsplit(self._settings.smtp_url)
        context = ssl.create_default_context()  # smtplib does not verify certificates by default
        smtp_class = partial(smtplib.SMTP_SSL, context=context) if server.scheme == "smtps" else smtplib.SMTP
        connection = smtp_class(server.hostname or "", server.port or 0, timeout=self._timeout)
        with ExitStack() as on_error:
            on_error.callback(connection.close)
            connection.ehlo()
            if server.scheme == "smtp":
                if connection.has_extn("starttls"):
                    connection.starttls(context=context)
                elif server.username and not self._settings.smtp_allow_plaintext:
                    raise SendError(NO_STARTTLS, hold=True)
            if server.username:
                connection.login(unquote(server.username), unquote(server.password or ""))
            on_error.pop_all()
        return connection

    def _disconnect(self) -> None:
        if self._connection is not None:
            with closing(self._connection), suppress(OSError):
                self._connection.quit()
            self._connection = None


def _classify_error(error: OSError) -> SendError:
    if isinstance(error, smtplib.SMTPRecipientsRefused):
        code, reason = next(iter(error.recipients.values()))
        hold = code in _NOT_AUTHENTICATED
        return SendError(
            f"{code} {reason!r}", for_good=code >= 500 and not hold, hold=hold, throttled=code < 500
        )
    hold = isinstance(error, smtplib.SMTPAuthenticationError | smtplib.SMTPSenderRefused)
    return SendError(f"{type(error).__name__}: {error}", hold=hold)
