"""Measuring, storing, disclosing and displaying uptime."""

from __future__ import annotations

import re
import socket
import ssl
from datetime import UTC, datetime, timedelta
from http.server import BaseHTTPRequestHandler, HTTPServer
from threading import Thread

import pytest
from click.testing import CliRunner
from cryptography import x509
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat
from sqlalchemy import select, text
from sqlalchemy.exc import DBAPIError

from micro_projects.cli.main import cli
from micro_projects.community.inbox.models import Notification
from micro_projects.disclosure import integrity
from micro_projects.disclosure.extensions import uptime_actions, uptime_queries, uptime_watch
from micro_projects.disclosure.extensions.uptime_models import Outage
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]

MINUTE = timedelta(minutes=1)


@pytest.fixture
def beat(story):
    def at(minutes: float, served: bool = True) -> None:
        story.clock.forward(minutes * MINUTE)
        with begin_write() as now:
            uptime_actions.beat(CLOCK_ACTOR, served, now)

    return at


def rows():
    db.session.rollback()
    return [(o.cause, o.seconds) for o in db.session.scalars(select(Outage).order_by(Outage.id))]


def test_first_probe_and_short_gaps_are_not_outages(beat):
    for minutes in (0, 1, 4.9, 1):
        beat(minutes)
    assert rows() == []


def test_full_stop_is_recorded_as_outage(beat):
    beat(0)
    beat(90)
    assert rows() == [("all", 5400)]
    assert (
        db.session.scalars(select(LogEntry.kind).order_by(LogEntry.index.desc())).first() == "uptime.outage"
    )


@pytest.mark.each_database
def test_unreachable_pages_count_as_outage_while_scheduler_runs(beat):
    beat(0)
    for _ in range(4):
        beat(2, served=False)
    assert rows() == [("pages", None)]  # it lasts
    assert uptime_queries.current_outage() is not None
    beat(2)
    assert rows() == [("pages", 600)]
    beat(1)
    assert len(rows()) == 1


def test_restart_during_outage_counts_as_one_outage(beat):
    beat(0)
    beat(60, served=False)
    beat(1)
    assert rows() == [("all", 3660)]


def test_no_outage_is_recorded_before_first_successful_probe(beat):
    for _ in range(10):
        beat(3, served=False)
    assert rows() == []


@pytest.mark.each_database
def test_outage_records_are_immutable(beat):
    beat(0)
    beat(90)
    for statement in (
        "UPDATE outage SET starts_at = ends_at",
        "UPDATE outage SET ends_at = NULL, seconds = NULL",
        "DELETE FROM outage",
        "DELETE FROM heartbeat",
        "UPDATE heartbeat SET seen_at = since",
    ):
        with pytest.raises(DBAPIError), begin_write():
            db.session.execute(text(statement))


def test_only_scheduler_records_uptime(story):
    with pytest.raises(Refused, match="not_allowed"):
        story.do(lambda by, now: uptime_actions.beat(by, True, now), "admin")


def test_uptime_page_lists_outages(beat, client):
    page = client.get("/uptime").get_data(as_text=True)
    assert "尚未开始记录" in page
    beat(0)
    beat(150)
    beat(850)
    page = client.get("/uptime").get_data(as_text=True)
    assert "持续850分钟" in page
    assert "系统全面中断" in page
    assert "0.00%" in page
    client.set_cookie("lang", "en", domain="127.0.0.1")
    assert "The whole system was down" in client.get("/uptime").get_data(as_text=True)


def test_uptime_page_counts_outages_beyond_list_limit(beat, client):
    beat(0)
    for _ in range(103):
        beat(6)
    page = client.get("/uptime").text
    assert re.search(r"故障次数\D*103\b|\b103\D*故障次数", page)
    assert "仅列出最新的100条。" in page


def test_probe_succeeds_against_running_server(live_server, settings):
    assert uptime_watch.is_served(settings, int(live_server.rsplit(":", 1)[1].strip("/")))


def test_probe_fails_when_no_server_answers(settings):
    with socket.socket() as free:
        free.bind(("127.0.0.1", 0))
        port = free.getsockname()[1]
    assert not uptime_watch.is_served(settings, port)


@pytest.mark.parametrize(
    ("days_left", "status", "is_up"), [(1, 200, True), (-1, 200, False), (1, 503, False), (1, None, False)]
)
def test_installers_proxy_must_answer_with_a_certificate_in_date(
    live_server, settings, tmp_path, monkeypatch, days_left, status, is_up
):
    class Proxy(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.send_response(status)
            self.end_headers()

    key, name = Ed25519PrivateKey.generate(), x509.Name.from_rfc4514_string("CN=example.org")
    ends_at = datetime.now(UTC) + timedelta(days=days_left)
    builder = x509.CertificateBuilder(name, name, key.public_key(), 1, ends_at - timedelta(days=90), ends_at)
    pem = key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption())
    (tmp_path / "site.pem").write_bytes(pem + builder.sign(key, None).public_bytes(Encoding.PEM))
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(tmp_path / "site.pem")
    (settings.home / "installed_by_script").touch()
    with HTTPServer(("127.0.0.1", 0), Proxy) as proxy:
        monkeypatch.setattr(uptime_watch, "PROXY_PORT", proxy.server_port)
        if status:
            proxy.socket = context.wrap_socket(proxy.socket, server_side=True)
            Thread(target=proxy.handle_request, daemon=True).start()
        else:
            proxy.server_close()
        assert uptime_watch.is_served(settings, int(live_server.rsplit(":", 1)[1].strip("/"))) == is_up


def test_probe_records_uptime_once_a_minute(story, app):
    asked: list[str] = []

    class Pages(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            asked.append(self.path)
            self.send_response(200)
            self.end_headers()

    with HTTPServer(("127.0.0.1", 0), Pages) as server:
        Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        watch = uptime_watch.Watch(app, server.server_port)
        watch.look()
        watch.look()
        server.shutdown()
    assert asked == ["/"]
    seen = uptime_queries.heartbeat("pages")
    assert seen is not None
    assert seen.seen_at == story.clock.now()


def test_ongoing_outage_is_reported_by_doctor_and_notifies_administrator_once(beat, founded, clock):
    def count_notifications():
        mine = Notification.person_id == founded.actor("admin", clock.now()).id
        return len(db.session.scalars(select(Notification).where(mine, Notification.url == "/uptime")).all())

    beat(0)
    beat(60, served=False)  # started again, before the pages are there
    assert count_notifications() == 0
    for _ in range(6):
        beat(2, served=False)
    assert (count_notifications(), [finding.check for finding in integrity.outage()]) == (1, ["uptime"])
    beat(1)
    assert list(integrity.outage()) == []


@pytest.fixture
def web():
    """A server that answers every page with its `status`."""

    class Pages(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.send_response(server.status)
            self.end_headers()

    with HTTPServer(("127.0.0.1", 0), Pages) as server:
        Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server
        server.shutdown()


@pytest.fixture
def tick(web, environment):
    """The command, by the machine's clock, which is later."""

    def run(status: int) -> None:
        web.status, port = status, {"MICRO_PROJECTS_PORT": str(web.server_port)}
        assert CliRunner().invoke(cli, ["tick"], env=environment | port).exit_code == 0

    return run


def test_manual_tick_opens_and_closes_outage_by_probe_result(beat, tick):
    beat(0)
    tick(503)
    assert rows() == [("all", None)]
    tick(200)
    assert [seconds is None for _, seconds in rows()] == [False]


def test_gap_between_manual_ticks_is_no_outage_if_pages_are_served(beat, tick, clock):
    beat(0)
    tick(200)
    assert rows() == []
    assert uptime_queries.heartbeat("pages").seen_at > clock.now()


def test_manual_tick_records_no_outage_without_prior_probe(story, tick):
    tick(503)
    assert (rows(), uptime_queries.heartbeat("pages")) == ([], None)
