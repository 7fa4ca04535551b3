"""The security log records requests and refusals, but nothing typed and nothing about ballots."""

import gzip
import re
from dataclasses import replace
from datetime import timedelta
from operator import itemgetter

import pytest

from micro_projects.community.people import queries
from micro_projects.kernel.clock_jump import ClockJumpDetector
from micro_projects.monitoring import security_log, security_log_files
from micro_projects.ops import going_live
from support.api import APP, CALLBACK, ApiClient
from support.founded import PASSWORD
from support.plain_sql import sql
from support.voting import VotingScenario

pytestmark = pytest.mark.founded
summarize = itemgetter("account", "outcome", "reason")


@pytest.fixture
def environment(environment):
    return environment | {"MICRO_PROJECTS_API_APPS": f"{APP}={CALLBACK}"}


def test_failed_sign_in_is_logged_with_account_and_address(inside, client, settings, read_log):
    response = client.post(
        "/sign-in",
        data={"login": "admin", "password": "wrong"},
        environ_overrides={"REMOTE_ADDR": "::ffff:192.0.2.7", "REMOTE_PORT": "50123"},
        headers={"X-Forwarded-For": "192.0.2.99", "X-Real-Port": "1"},
    )
    assert read_log()[0] == {
        "time": "2026-03-02T09:00:00+08:00",
        "account": None,
        "tried_accounts": [queries.account("admin").person_id],
        "address": "192.0.2.7",
        "port": 50123,
        "method": "POST",
        "endpoint": "people.sign_in_post",
        "status": response.status_code,
        "outcome": "refused",
        "reason": "wrong_sign_in",
        "request_id": response.headers["X-Request-ID"],
    }
    assert (settings.home / "security-log/2026-03-02.jsonl").stat().st_mode & 0o077 == 0


def test_outcomes_follow_a_session_from_sign_in_to_sign_out(inside, client, read_log):
    resident = queries.account("resident01").person_id
    client.get("/account")
    client.post("/sign-in", data={"login": "resident01", "password": PASSWORD})
    for path in ("/account", "/healthz", "/people"):
        client.get(path)
    client.post("/letters/read")
    client.post("/letters/read", data={"csrf_token": "stale"})
    client.post("/sign-out")
    assert list(map(summarize, read_log())) == [
        (None, "refused", None),
        (resident, "signed_in", None),
        (resident, "ok", None),
        (resident, "refused", "not_allowed"),
        (resident, "saved", None),
        (resident, "refused", "expired_form"),
        (resident, "ok", None),
    ]


@pytest.mark.logs_errors
def test_database_failure_is_logged(inside, client, read_log):
    sql("ALTER TABLE project_wait RENAME TO gone")
    client.get("/reports/QH/2026")
    assert list(map(summarize, read_log())) == [(None, "failed", "unavailable")]


def test_nothing_typed_reaches_the_log(client, read_log):
    client.post("/sign-in", data={"login": "MARKER", "password": "MARKER"})
    client.get("/proposals/MARKER?q=MARKER")
    client.get("/MARKER", environ_overrides={"REMOTE_ADDR": "MARKER"})
    assert len(read_log()) == 3
    assert "MARKER" not in str(read_log()).upper()


@pytest.mark.parametrize(
    ("proxies", "header", "port"), [(1, "50123", 50123), (1, "²", None), (2, "443", None)]
)
def test_port_is_taken_only_from_a_single_proxy(app, client, settings, read_log, proxies, header, port):
    app.extensions["settings"] = replace(settings, trusted_proxies=proxies)
    client.get("/robots.txt", headers={"X-Real-Port": header})
    assert read_log()[0]["port"] == port


def test_cast_and_refused_ballots_leave_no_line(inside, clock, founded, read_log):
    voting = VotingScenario(inside, clock, founded)
    voting.open_cycle(receipts=True, min_turnout=0)
    voting.advance({"长者饭堂": 60000, "夜间照明": 45000, "健身角": 30000})
    voting.freeze()
    voting.to(voting.round.opens_at)
    api, round_url = ApiClient(inside, "resident01"), f"/rounds/{voting.round.code}"
    api.get("/me")
    before, ballot = read_log(), {"choices": voting.codes[:1]}
    assert before[-1]["account"] == queries.account("resident01").person_id

    assert api.browser.get(f"{round_url}/vote").status_code == 200
    cast = api.browser.post(f"{round_url}/ballot", data=ballot)
    assert api.browser.get(cast.location).status_code == 200
    assert api.get(f"{round_url}/ballot")["channel"] == "web"
    api.post(f"{round_url}/ballot", ballot, status=409)
    api.post(f"{round_url}/ballot", {"choices": ["x"]}, status=422)
    for path in ("/vote", "/booth/unknown/cast", f"{round_url}/letters"):
        assert api.browser.post(path, data={"code": "wrong"}).status_code >= 400
    assert read_log() == before


def test_no_ballot_booth_or_voting_letter_route_is_logged(app):
    secret = re.compile(
        r"^/vote|/booth|/rounds/.*(ballot|vote|letters|paper|find|recorded)|/motions/.*/vote$"
    )
    endpoints = {rule.endpoint for rule in app.url_map.iter_rules() if secret.search(rule.rule)}
    assert len(endpoints) > 50
    assert [
        name for name in endpoints for status in (200, 403, 500) if security_log.is_logged(name, status)
    ] == []


def test_of_the_routes_about_objections_only_those_of_staff_and_the_public_list_are_logged(app):
    endpoints = {rule.endpoint for rule in app.url_map.iter_rules() if "/object" in rule.rule}
    assert {name for name in endpoints if security_log.is_logged(name, 403)} == {
        *(f"notices.{name}" for name in "acknowledge decide vote identity objections_of_place".split()),
        *(f"notices.{name}" for name in "together acknowledge_together decide_together".split()),
        "audits.read_objection",
    }


def test_listed_endpoints_exist(app):
    listed = (
        security_log.SECRET_ENDPOINTS
        | security_log.OBJECTORS_ENDPOINTS
        | security_log.LOGGED_VOTING_ENDPOINTS
    )
    assert (
        listed | security_log.IGNORED_ENDPOINTS | security_log.POLLED_ENDPOINTS <= app.view_functions.keys()
    )


def test_files_are_compressed_and_deleted_only_after_their_retention(app, settings, clock):
    folder, today = security_log_files.get_folder(settings), clock.now().date()
    for age in (0, 1, 2, 366, 367):
        security_log_files.append_line(settings, today - timedelta(days=age), "first")
    (folder / "incident.jsonl").touch()
    weekly = {folder / f"{today - timedelta(days=age)}.jsonl.gz" for age in range(7, 366, 7)}
    for path in weekly:
        path.touch()
    security_log_files.rotate_files(app)
    security_log_files.append_line(settings, today - timedelta(days=2), "late")
    security_log_files.rotate_files(app)
    assert sorted(path.name for path in set(folder.iterdir()) ^ weekly) == [
        "2025-03-01.jsonl.gz",
        "2026-02-28.jsonl.gz",
        "2026-03-01.jsonl",
        "2026-03-02.jsonl",
        "incident.jsonl",
    ]
    assert gzip.decompress((folder / "2026-02-28.jsonl.gz").read_bytes()) == b"first\nlate\n"
    clock.forward(timedelta(days=1))
    security_log_files.rotate_files(app)
    assert not (folder / "2025-03-01.jsonl.gz").exists()


def test_start_with_a_clock_in_the_future_deletes_nothing(app, settings, clock):
    for days in (3650, 1, 1):
        security_log_files.append_line(settings, clock.now().date(), "line")
        clock.forward(timedelta(days=days))
        security_log_files.rotate_files(app)
    assert len(list(security_log_files.get_folder(settings).iterdir())) == 3


def test_clock_jump_deletes_nothing(app, client, settings, clock, read_log):
    client.get("/robots.txt")
    app.extensions["steady"] = ClockJumpDetector(settings.home / "clock", lambda: False)
    app.extensions["steady"].note(clock.now())
    clock.forward(timedelta(days=3650))
    security_log_files.rotate_files(app)
    assert len(read_log()) == 1


def test_unwritable_log_is_reported_and_pages_keep_working(client, settings, caplog):
    assert list(going_live.check_security_log(settings)) == []
    security_log_files.get_folder(settings).touch()
    assert client.get("/robots.txt").status_code == 200
    assert "the security log cannot be written" in caplog.text
    assert [finding.check for finding in going_live.check_security_log(settings)] == ["security log"]
