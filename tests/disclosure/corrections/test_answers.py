"""Correcting the answers to objections and questions."""

from datetime import timedelta

import pytest
from sqlalchemy import select

from builders.corrections import CorrectionForms
from builders.objections import Objecting, latest_notice
from builders.simplified import Batch
from micro_projects.community.inbox.models import Notification
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.discussion.questions import actions as question_actions
from micro_projects.demo.visitor import Stuck
from micro_projects.disclosure.corrections import queries
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.masks.rules import REDACTED
from micro_projects.disclosure.objections import actions, decision_actions
from micro_projects.disclosure.objections.answers import list_answers
from micro_projects.extensions import db
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]

WRONG, RIGHT = "距消防通道1.2米，不影响通行。", "距消防通道12米，不影响通行。"


@pytest.fixture
def batch(inside, clock, founded):
    builder = Batch(inside, clock, founded)
    builder.begin(Ruleset(procedure="simplified"))
    return builder


@pytest.fixture
def forms(batch):
    return CorrectionForms(batch)


@pytest.fixture
def proposal(batch):
    reviewed = batch.review()
    batch.close_window()
    return reviewed


def reject_together(batch, proposal, *logins):
    """The first objector is confidential."""
    notice = latest_notice(proposal, "D1")
    with begin_write() as now:
        rows = [
            actions.file_objection(
                batch.as_(login),
                notice,
                actions.ObjectionInput(proposal.ref, "挡路。", login == logins[0]),
                now,
            )
            for login in logins
        ]
    handler = batch.as_(Objecting(batch).handler(rows[0].code))
    with begin_write() as now:
        decision_actions.acknowledge_together(handler, rows, now)
        decision_actions.decide_together(handler, rows, "rejected", WRONG, now)
    return notice.code, rows


def redact(batch, kind, parts):
    index = db.session.scalars(select(LogEntry.index).filter_by(kind=kind).order_by(LogEntry.index)).first()
    pages, why = Objecting(batch), {"ground": "personal", "reference": "第四十七条"}
    case = pages.sends("officer", f"/disclosures/QH/{index}/withhold", parts=parts, **why)
    pages.sends("district", f"{case}/confirm")


@pytest.mark.each_database
def test_two_people_correct_a_joint_answer_and_the_time_to_appeal_restarts(batch, forms, proposal, tmp_path):
    code, rows = reject_together(batch, proposal, "resident02", "resident03")
    due, path = rows[0].due_at, f"/objections/{rows[1].code}"
    batch.go_to(due - timedelta(hours=1))
    assert "更正答复" not in forms.read(path, "resident03").text
    assert "更正答复" in forms.read(path, "district").text
    with pytest.raises(Stuck, match="不得改变异议是否成立"):
        forms.correct("district", code, "answer", {"answer": "异议成立。"})
    forms.correct("district", code, "answer", {"answer": RIGHT})
    assert WRONG in forms.read(path).text
    assert rows[0].person_id not in queries.list_pending(code)[0].barred_ids, (
        "that would give the objector away"
    )
    history = forms.confirm("worker1", code)
    assert batch.as_("resident02").name not in history.text
    for row in rows:
        page = forms.read(f"/objections/{row.code}").text
        assert (RIGHT in page, WRONG in page, "已更正" in page) == (True, False, True)
        assert (row.state, row.due_at > due) == ("rejected", True)
    told = select(Notification).filter_by(person_id=rows[0].person_id).order_by(Notification.id.desc())
    letter = db.session.scalars(told).first()
    assert ("已更正" in letter.msgid, '"private":true' in letter.facts.replace(" ", "")) == (True, True)
    batch.go_to(due + timedelta(hours=1))
    assert rows[0].state == "rejected"
    batch.go_to(rows[0].due_at + timedelta(hours=1))
    assert rows[0].state == "settled"
    forms.assert_sound(tmp_path)


def test_a_typo_in_an_answer_waits_and_redactions_reach_both_wordings(batch, forms, proposal):
    code, (row,) = reject_together(batch, proposal, "resident02")
    mended = WRONG.replace("，", "；")
    forms.correct("worker1", code, "answer", {"answer": mended})
    assert list_answers(row.id)[0].answer == WRONG
    forms.confirm("finance", code)
    redact(batch, "objection.decided", ["answer"])
    assert WRONG not in forms.read(f"/corrections/{code}").html
    assert list_answers(row.id)[0].answer == mended
    redact(batch, "correction", ["said-1"])
    assert list_answers(row.id)[0].answer == REDACTED
    assert queries.get_record(code, "answer").find_obstacle()


def test_staff_correct_only_their_own_answers_to_questions(batch, forms, proposal):
    batch.clear_notice(proposal, "D1")
    with begin_write() as now:
        for role, login in (("author", "resident01"), ("worker", "worker2")):
            question = question_actions.ask(batch.as_("resident03"), proposal, role, f"请{role}答复。", now)
            question_actions.answer(batch.as_(login), question, proposal, WRONG, now)
    assert [row.number for row in queries.list_records(proposal.code) if row.kind == "reply"] == [2]
    forms.correct("worker2", proposal.code, "reply", {"answer": RIGHT}, number=2)
    forms.confirm("finance", proposal.code)
    page = forms.read(f"/proposals/{proposal.code}/discussion").text
    assert (page.count(WRONG), page.count(RIGHT)) == (1, 1)
