"""Request IDs, log formats and metrics."""

import json
import logging
import math
from datetime import timedelta
from io import StringIO

import pytest
from click.testing import CliRunner
from prometheus_client.parser import text_string_to_metric_families

from builders.cycles import opened
from micro_projects.cli.main import cli
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.monitoring.logs import JsonFormatter, TextFormatter
from micro_projects.web.request_id import get_request_id
from support.plain_sql import sql

pytestmark = pytest.mark.founded
TOKEN = "a-token-for-the-scraper"


@pytest.fixture
def environment(environment):
    return environment | {"MICRO_PROJECTS_METRICS_TOKEN": TOKEN}


def scrape(client):
    text = client.get("/metrics", headers={"Authorization": f"Bearer {TOKEN}"}).text
    samples = (sample for family in text_string_to_metric_families(text) for sample in family.samples)
    return {" ".join((s.name.removeprefix("micro_projects_"), *s.labels.values())): s.value for s in samples}


def test_every_response_has_unique_server_generated_request_id(client):
    paths = ("/", "/desk", "/healthz", "/static/css/site.css", "/nowhere")
    responses = [client.get(path, headers={"X-Request-ID": "13800000000"}, buffered=True) for path in paths]
    assert len({response.headers["X-Request-ID"] for response in responses}) == len(paths)
    assert responses[-1].headers["X-Request-ID"] in responses[-1].text


@pytest.mark.logs_errors
def test_error_page_and_json_log_share_request_id_and_log_omits_input(inside, client):
    sql("ALTER TABLE project_wait RENAME TO gone")
    handler = logging.StreamHandler(StringIO())
    handler.setFormatter(JsonFormatter())
    inside.logger.addHandler(handler)
    try:
        response = client.get("/reports/QH/2026?phone=13800000000")
    finally:
        inside.logger.removeHandler(handler)
    text = handler.stream.getvalue()
    line = json.loads(text)
    assert line["request_id"] == response.headers["X-Request-ID"] in response.text
    assert (line["endpoint"], line["exception"]) == (
        "reports.show_overview",
        "sqlalchemy.exc.OperationalError",
    )
    assert "13800000000" not in text
    assert "no such table" not in text


def test_text_log_line_includes_request_id(app):
    record = logging.makeLogRecord({"msg": "failed"})
    assert TextFormatter().format(record) == "failed"
    with app.test_request_context():
        assert TextFormatter().format(record) == f"failed (request {get_request_id()})"


def test_metrics_need_the_token(client):
    for header in ("", "Bearer wrong", "Bearer é"):
        assert client.get("/metrics", headers={"Authorization": header}).status_code == 401


def test_metrics_track_requests_lock_waits_and_signer_lag(inside, client, founded, clock):
    sign_due(inside)
    before = scrape(client)
    client.get("/projects/13800000000")
    opened(founded, clock.now())
    clock.forward(timedelta(seconds=90))
    after = scrape(client)
    assert after["responses_total 404"] == before.get("responses_total 404", 0) + 1
    assert after["lock_wait_seconds_count"] > before["lock_wait_seconds_count"]
    assert after["request_seconds_count projects"] >= 1
    assert (before["signer_lag_seconds"], after["signer_lag_seconds"]) == (0, 90)
    assert not any("13800000000" in name for name in after)


def test_backup_resets_backup_age_metric(client, environment, tmp_path):
    assert scrape(client)["backup_age_seconds"] == math.inf
    assert CliRunner().invoke(cli, ["backup", str(tmp_path / "backup")], env=environment).exit_code == 0
    assert math.isfinite(scrape(client)["backup_age_seconds"])


def test_metrics_survive_a_database_failure(inside, client):
    assert scrape(client)["message_queue_depth"] == 0
    sql("ALTER TABLE dispatch RENAME TO gone")
    assert scrape(client)["database_up"] == 0
