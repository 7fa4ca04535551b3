"""Errors, limits and the reference."""

from dataclasses import replace
from datetime import timedelta

import pytest

from builders.ledgers import FINISHED, import_rows
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import Refused
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.preview import publish
from support.api import IDEA

pytestmark = pytest.mark.founded


def test_the_reference_lists_every_operation_and_pages_keep_html_errors(client):
    document, page = client.get("/api/v1/openapi.json").json, client.get("/api/docs").text
    assert document["openapi"] == "3.1.0"
    assert "/api/v1/proposals" in document["paths"]
    assert [path for path in document["paths"] if path not in page] == []
    assert client.get("/nowhere").mimetype == "text/html"
    missing = client.get("/api/v1/nowhere")
    assert (missing.status_code, missing.json["request_id"]) == (404, missing.headers["X-Request-ID"])
    assert "GET" in client.delete("/api/v1/proposals").headers["Allow"]
    assert "Idempotency-Key" in client.options("/api/v1/me").headers["Access-Control-Allow-Headers"]


def test_malformed_requests_are_explained(connect):
    api = connect("resident01")
    for body in ("{", "[]", "[" * 50_000, '{"title": "\\ud800"}', b"\xff"):
        api.post("/proposals", status=400, data=body, content_type="application/json")
    api.post("/proposals", status=400, data=IDEA)
    api.post("/proposals", IDEA | {"wish": "x" * 200_000}, 413)
    wrong = IDEA | {"title": 1, "photos": [1], "resident": "someone else"}
    assert set(api.post("/proposals", wrong, 422)["errors"]) == {"title", "photos.0", "resident"}
    assert set(api.get("/proposals?limit=101", 422)["errors"]) == {"limit"}
    assert set(api.get(f"/proposals?cursor={'9' * 30}", 422)["errors"]) == {"cursor"}
    api.get("/proposals?community=nowhere", 404)


def test_rate_limits_apply_to_each_caller_for_a_minute(app, connect, settings, clock):
    api, visitor = connect("resident01"), connect()
    app.extensions["settings"] = replace(settings, api_rate_limit=10)
    responses = [visitor.send("GET", "/communities") for _ in range(11)]
    assert [one.status_code for one in responses] == [200] * 10 + [429]
    api.post("/proposals", {}, 422)
    api.post("/proposals", {}, 429)
    api.get("/communities")
    clock.forward(timedelta(seconds=int(responses[-1].headers["Retry-After"])))
    visitor.get("/communities")


def test_a_phone_number_in_json_cannot_reach_the_public_log(app, story):
    proposal, text = story.submitted(), "请打13800138000"
    with app.test_request_context(method="POST", json={"deep": [{"reason": text}]}):
        with pytest.raises(Refused) as refused, publish() as now:
            disclose_about(
                proposal,
                "library.lesson",
                build_message("公开"),
                at=now,
                facts={"project": proposal.code, "lesson": text},
            )
        assert refused.value.facts["number"] == "138…00"


@pytest.mark.each_database
def test_lists_filter_by_community(voting, connect):
    api = connect()
    import_rows(CLOCK_ACTOR, FINISHED)
    (imported,) = api.get("/projects?state=imported")["items"]
    assert api.get(f"/projects/{imported['code']}")["approved_fen"] == 12_500_000
    for name, count in {"batches": 1, "proposals": 3, "sessions": 0, "rounds": 1, "projects": 1}.items():
        assert len(api.get(f"/{name}?community=FT-LH")["items"]) == count
        assert api.get(f"/{name}?community=FT-XM")["items"] == []
    assert api.get("/notices?community=FT-LH&limit=1")["next_cursor"]
    assert [item["title"] for item in api.get("/proposals?q=照明&batch=FT-LH-2026")["items"]] == ["夜间照明"]
    assert api.get("/proposals?q=%25")["items"] == api.get("/proposals?state=pooled")["items"] == []
