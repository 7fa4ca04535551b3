"""E-mail against a server without 8BITMIME that requires a login."""

import socket
from dataclasses import replace
from email import message_from_bytes, policy

import pytest
from aiosmtpd.controller import Controller
from aiosmtpd.smtp import AuthResult

from config import from_environment
from micro_projects.community.messaging.adapters import configured
from micro_projects.community.messaging.transport import Message, SendError

pytestmark = pytest.mark.filterwarnings("ignore:Session.login_data is deprecated")
MESSAGE = Message("1", "投票开始了", "请来投票。")


def build_mailer(port, timeout=20):
    settings = replace(
        from_environment({"MICRO_PROJECTS_SECRET_KEY": "k"}),
        smtp_url=f"smtp://post:secret@127.0.0.1:{port}",
        smtp_allow_plaintext=True,
        mail_from="莲花社区 <notices@example.cn>",
    )
    return configured(settings, timeout)["mail"]


class Server:
    def __init__(self):
        self.logins, self.password, self.mails, self.replies = 0, b"secret", [], []

    def authenticate(self, server, session, envelope, mechanism, login):
        self.logins += 1
        return AuthResult(success=login.password == self.password, handled=False)

    async def handle_DATA(self, server, session, envelope):
        mail = message_from_bytes(envelope.original_content, policy=policy.default)
        if not envelope.original_content.isascii() or not mail["Date"]:
            return "554 8-bit data or no Date"
        if self.replies:
            return self.replies.pop()
        self.mails.append(mail)
        return "250 OK"


@pytest.fixture
def smtp():
    server = Server()
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    options = {
        "decode_data": True,
        "enable_SMTPUTF8": False,
        "auth_require_tls": False,
        "auth_exclude_mechanism": ["LOGIN"],
    }
    controller = Controller(
        server, hostname="127.0.0.1", port=port, authenticator=server.authenticate, **options
    )
    controller.start()
    server.send = build_mailer(port)
    yield server
    controller.stop()


def test_a_batch_logs_in_once_and_again_when_the_server_closes(smtp):
    with smtp.send:
        for _ in range(20):
            smtp.send("two@example.cn", MESSAGE)
        assert smtp.logins == 1
        smtp.replies = ["421 too many messages on this connection"]
        smtp.send("two@example.cn", MESSAGE)
    assert (smtp.logins, len(smtp.mails)) == (2, 21)
    assert (smtp.mails[0]["Subject"], smtp.mails[0].get_content().strip()) == (MESSAGE.subject, MESSAGE.text)


def test_an_expired_password_is_tried_once_and_holds_the_batch(smtp):
    smtp.password = b"rotated"
    with smtp.send:
        for _ in range(3):
            with pytest.raises(SendError, match="535") as caught:
                smtp.send("two@example.cn", MESSAGE)
            assert caught.value.hold
    assert smtp.logins == 1


@pytest.mark.parametrize("reply", ["451 slow down", "554 rejected"])
def test_rejected_message_does_not_affect_next_in_batch(smtp, reply):
    smtp.replies = [reply]
    with smtp.send:
        with pytest.raises(SendError, match=reply[:3]):
            smtp.send("two@example.cn", MESSAGE)
        smtp.send("three@example.cn", MESSAGE)
    assert [mail["To"] for mail in smtp.mails] == ["three@example.cn"]


def test_a_timeout_is_retried():
    with (
        socket.create_server(("127.0.0.1", 0)) as silent,
        pytest.raises(SendError, match="timed out") as caught,
    ):
        build_mailer(silent.getsockname()[1], 0.05)("two@example.cn", MESSAGE)
    assert not caught.value.for_good
