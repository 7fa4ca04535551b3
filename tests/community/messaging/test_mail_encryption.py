"""The SMTP password travels encrypted unless the operator has allowed otherwise."""

from __future__ import annotations

import socket
import ssl

import pytest
from aiosmtpd.controller import Controller
from aiosmtpd.smtp import AuthResult

import config
from micro_projects.community.messaging import adapters
from micro_projects.community.messaging.transport import Message, SendError
from support.proxy import create_certificate

pytestmark = pytest.mark.filterwarnings("ignore:Session.login_data is deprecated")


@pytest.fixture
def passwords():
    """Each password that the mail server received, and whether the connection was encrypted."""
    return []


@pytest.fixture
def send_mail(provider, passwords, tmp_path, monkeypatch):
    def authenticate(server, session, envelope, mechanism, login):
        passwords.append((login.password, session.ssl is not None))
        return AuthResult(success=True)

    def send(*, starttls, **settings):
        context = None
        if starttls:
            key, certificate = create_certificate(tmp_path)
            context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
            context.load_cert_chain(certificate, key)
            monkeypatch.setenv("SSL_CERT_FILE", str(certificate))
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
        given = {
            "HOME": str(tmp_path),
            "SECRET_KEY": "k",
            "SMTP_URL": f"smtp://post:secret@127.0.0.1:{port}",
            "MAIL_FROM": "notices@example.cn",
            **settings,
        }
        read = config.from_environment({f"MICRO_PROJECTS_{name}": value for name, value in given.items()})
        options = {"tls_context": context, "authenticator": authenticate, "auth_require_tls": False}
        server = Controller(provider, hostname="127.0.0.1", port=port, **options)
        server.start()
        try:
            adapters.configured(read)["mail"]("two@example.cn", Message("1", "通知", "正文"))
        finally:
            server.stop()

    return send


def test_without_starttls_the_password_is_not_sent(send_mail, passwords, provider):
    with pytest.raises(SendError, match="SMTP_ALLOW_PLAINTEXT=1") as refused:
        send_mail(starttls=False)
    assert (passwords, provider.mails) == ([], [])
    assert not refused.value.for_good, "the message is tried again once the setting is corrected"


@pytest.mark.parametrize(("starttls", "allowed"), [(True, "0"), (True, "1"), (False, "1")])
def test_mail_is_sent_with_starttls_or_when_plain_text_is_allowed(
    send_mail, passwords, provider, starttls, allowed
):
    send_mail(starttls=starttls, SMTP_ALLOW_PLAINTEXT=allowed)
    assert passwords == [(b"secret", starttls)]
    assert len(provider.mails) == 1
