"""Notices, objections, redactions and finished projects."""

import pytest
from sqlalchemy import select

from builders.objections import latest_notice
from builders.projects import settled
from builders.proposals import TEXT
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import Log
from micro_projects.disclosure.objections.models import Objection
from micro_projects.disclosure.redactions import actions as redaction_actions
from micro_projects.extensions import db
from micro_projects.supervision.evaluations.answer_box import read_box
from micro_projects.supervision.evaluations.models import EvaluationBox
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def redact(founded, notice, wanted):
    entry = log_queries.entry_of(notice)
    log, names = (
        db.session.get_one(Log, entry.log_id),
        [p.name for p in log_queries.parts(entry) if wanted(p)],
    )
    with begin_write() as now:
        row = redaction_actions.request(
            founded.actor("officer", now), entry, log, names, "personal", "个人信息保护法", now
        )
        redaction_actions.confirm(founded.actor("district", now), row, log, now)


def test_redacted_text_leaves_the_proposal_and_the_notice(story, connect, founded):
    proposal, api = story.deliberating(), connect()
    notice = latest_notice(proposal, "D1")
    paths = (f"/proposals/{proposal.code}", f"/notices/{notice.code}")
    assert all(TEXT.problem in str(api.get(path)) for path in paths)
    redact(founded, notice, lambda part: part.body == TEXT.problem.encode())
    for path in paths:
        assert TEXT.problem not in str(api.get(path))
        assert TEXT.wish in str(api.get(path))


def test_a_result_can_be_objected_to_and_redacted(voting, connect, founded):
    voting.cast_many([voting.codes[:1]] * 12)
    voting.close()
    result, api = f"/rounds/{voting.adopt().code}/result", connect("resident02")
    code = api.get("/notices?batch=FT-LH-2026")["items"][0]["code"]
    body = {"about": "procedure", "text": "计票有误。", "shielded": True}
    assert "about" in api.post(f"/notices/{code}/objections", body | {"about": "x"}, 422)["errors"]
    created = api.post(f"/notices/{code}/objections", body)
    assert db.session.execute(select(Objection.code, Objection.shielded)).one() == (created["code"], True)
    assert api.get(f"/notices/{code}")["subjects"][0]["open_objections"] == 1
    assert all(row["explanation"] for row in api.get(result)["projects"])
    redact(founded, log_queries.notice(code), lambda part: part.name == "explanations")
    assert [row["explanation"] for row in api.get(result)["projects"]] == [""] * 3


def test_evaluate_and_report_on_a_project(inside, clock, founded, connect, client):
    path, api = f"/projects/{settled(inside, clock, founded).evaluating().code}", connect("resident05")
    project, body = api.get(path), {"solved": False, "satisfaction": 2}
    assert project["percent_verified"] == 100
    assert project["evaluation_closes_at"]
    api.post(f"{path}/evaluation", body, 204, key="1")
    api.post(f"{path}/evaluation", body | {"solved": True}, 204, key="1")  # answers are not kept to compare
    api.post(f"{path}/evaluation", body, 409, key="2")
    [said] = read_box(db.session.scalars(select(EvaluationBox.evaluation_id)).one()).answers
    assert (said.solved, said.satisfaction) == (False, 2)
    report = api.post(f"{path}/reports", {"topic": "other", "text": "座椅掉漆了。"})
    assert "座椅掉漆了。" in client.get(report["url"]).text
