"""Questions: to a role or the author, with a deadline; reminded, disclosed once when overdue, listed publicly."""

from __future__ import annotations

import json
from collections.abc import Callable
from datetime import datetime, timedelta

import pytest
import sqlalchemy as sa
from sqlalchemy.exc import DatabaseError

from builders.proposals import Story
from micro_projects.community.inbox.models import Notification
from micro_projects.community.places import queries as place_queries
from micro_projects.deliberation.discussion import next_steps, notifications, page_queries
from micro_projects.deliberation.discussion.questions import actions, queries, rules
from micro_projects.deliberation.discussion.questions.models import Question
from micro_projects.deliberation.moderation import review_actions, review_queries
from micro_projects.deliberation.moderation.models import Contribution
from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.server.scheduler import tick
from micro_projects.web.formatting import last_minute
from micro_projects.web.transactions import begin_write
from support.client import Client
from support.founded import PASSWORD
from support.task_lists import list_package_tasks

pytestmark = pytest.mark.founded


def refused(code: str, action: Callable[[datetime], object]) -> None:
    with pytest.raises(Refused) as caught, begin_write() as now:
        action(now)
    assert caught.value.refusal.code == code


def asked(story: Story, proposal: Proposal, to: str = "officer", who: str = "resident05") -> Question:
    with begin_write() as now:
        return actions.ask(story.as_(who), proposal, to, "谁来管？", now)


def count_notifications(person: int, msgid: str) -> int:
    query = sa.select(sa.func.count()).where(Notification.person_id == person, Notification.msgid == msgid)
    return db.session.scalar(query) or 0


def overdue() -> list[LogEntry]:
    return list(db.session.scalars(sa.select(LogEntry).where(LogEntry.kind == "question.overdue")))


def tick_at(story: Story, at: datetime) -> None:
    story.clock.forward(at - story.now)
    tick(story.app)
    db.session.rollback()


def test_days_late_are_rounded_up() -> None:
    due = datetime.fromisoformat("2026-03-10T00:00+08:00")
    assert rules.days_late(due, due - timedelta(seconds=1)) == 0
    assert rules.days_late(due, due) == 1
    assert rules.days_late(due, due + timedelta(hours=24)) == 1
    assert rules.days_late(due, due + timedelta(hours=24, seconds=1)) == 2
    assert rules.days_since(due, due - timedelta(days=1)) == 0


def test_only_addressee_answers_question_and_only_once(story: Story) -> None:
    proposal = story.deliberating()
    refused("unknown_choice", lambda now: actions.ask(story.as_("resident05"), proposal, "admin", "?", now))
    refused("not_on_roll", lambda now: actions.ask(story.as_("neighbour01"), proposal, "worker", "?", now))
    question = asked(story, proposal)
    assert [item.what for item in list_package_tasks("deliberation", story.as_("officer"), story.now)].count(
        next_steps.ANSWER
    ) == 1
    refused("not_asked", lambda now: actions.answer(story.as_("worker1"), question, proposal, "物业", now))
    refused("not_asked", lambda now: actions.answer(story.as_("resident01"), question, proposal, "我", now))
    refused("not_on_roll", lambda now: actions.answer(story.as_("district"), question, proposal, "我", now))
    with begin_write() as now:
        actions.answer(story.as_("officer"), question, proposal, "物业", now)
    refused(
        "already_answered", lambda now: actions.answer(story.as_("officer"), question, proposal, "他", now)
    )
    row = queries.of_proposal(proposal.id, None)[0]
    assert row.answer is not None
    assert row.answer.text == "物业"
    assert row.late(story.now) == 0
    assert count_notifications(story.as_("resident05").id, notifications.ANSWERED) == 1


def test_question_to_author_can_be_answered_on_their_behalf(story: Story) -> None:
    proposal = story.deliberating()
    refused("own_proposal", lambda now: actions.ask(story.as_("resident01"), proposal, "author", "?", now))
    question = asked(story, proposal, "author")
    author = story.as_("resident01")
    assert count_notifications(author.id, notifications.ASKED) == 1
    assert next_steps.ANSWER in [item.what for item in list_package_tasks("deliberation", author, story.now)]
    assert list_package_tasks("deliberation", story.as_("resident06"), story.now) == []
    refused("not_asked", lambda now: actions.answer(story.as_("officer"), question, proposal, "我", now))
    with begin_write() as now:  # a worker enters the author's answer at the counter
        actions.answer(story.as_("worker1"), question, proposal, "四张够坐。", now)
    answered = queries.of_proposal(proposal.id, None)[0]
    assert answered.answer is not None
    assert answered.answer.by_id == proposal.author_id


def test_unanswered_question_gets_reminder_then_one_overdue_disclosure(story: Story) -> None:
    proposal = story.deliberating()
    question = asked(story, proposal)
    officer = story.as_("officer").id
    assert question.due_at == place_queries.due_after(question.at, story.cycle.pack.answer_days)
    tick_at(story, question.due_at - timedelta(days=1, seconds=1))
    assert count_notifications(officer, notifications.ANSWER_SOON) == 0
    tick_at(story, question.due_at - timedelta(hours=23))
    tick_at(story, question.due_at - timedelta(hours=22))
    assert count_notifications(officer, notifications.ANSWER_SOON) == 1
    tick_at(story, question.due_at - timedelta(seconds=1))
    assert overdue() == []
    tick_at(story, question.due_at)
    tick_at(story, question.due_at + timedelta(days=2))
    [entry] = overdue()
    part = db.session.get_one(ContentPart, (entry.log_id, entry.index, "facts"))
    facts = json.loads(part.body or b"")
    assert facts["held_by"] == "officer"
    assert facts["proposal"] == proposal.code
    assert "谁来管" not in (part.body or b"").decode()
    assert count_notifications(officer, notifications.ANSWER_LATE) == 1
    assert next_steps.ANSWER_LATE in [
        i.what for i in list_package_tasks("deliberation", story.as_("officer"), story.now)
    ]
    with begin_write() as now:
        actions.answer(story.as_("officer"), question, proposal, "物业", now)
    assert queries.of_proposal(proposal.id, None)[0].late(story.now) == 2


def test_an_answered_question_is_never_called_late(story: Story) -> None:
    proposal = story.deliberating()
    question = asked(story, proposal)
    with begin_write() as now:
        actions.answer(story.as_("officer"), question, proposal, "物业", now)
    tick_at(story, question.due_at + timedelta(days=1))
    assert overdue() == []
    assert count_notifications(story.as_("officer").id, notifications.ANSWER_SOON) == 0


def test_assisted_question_is_exempt_from_rate_limit(story: Story) -> None:
    proposal = story.deliberating()
    entry = proposal_queries.entry_of(story.as_("resident05").id, proposal.place_id)
    for _ in range(story.cycle.pack.said_per_hour):
        asked(story, proposal)
    refused("too_many_said", lambda now: actions.ask(story.as_("resident05"), proposal, "worker", "?", now))
    with begin_write() as now:
        row = actions.ask(story.as_("worker1"), proposal, "officer", "还有一问", now, entry=entry)
    assert row.author_id == story.as_("resident05").id


@pytest.mark.each_database
def test_database_enforces_question_rules(story: Story) -> None:
    proposal = story.deliberating()
    question = asked(story, proposal)
    with begin_write() as now:
        actions.answer(story.as_("officer"), question, proposal, "物业", now)
    for trigger, statement in {
        "question_no_update": "UPDATE question SET text = '坏'",
        "question_no_delete": "DELETE FROM question",
        "answer_no_update": "UPDATE answer SET text = '坏'",
        "answer_no_delete": "DELETE FROM answer",
    }.items():
        with pytest.raises(DatabaseError, match=trigger):
            db.session.execute(sa.text(statement))
        db.session.rollback()


def test_unanswered_questions_are_listed(story: Story, client: Client) -> None:
    proposal = story.deliberating()
    here = "/c/FT-LH/2026/questions"
    assert "没有待答复的提问" in client.get(here).text
    question = asked(story, proposal)
    page = client.get(here).text
    assert "谁来管？" in page
    assert "今日提问，待答复" in page
    story.clock.forward(question.due_at - story.now + timedelta(days=1, hours=1))
    assert "逾期 2 天未答复" in client.get(here).text
    client.post("/sign-in", data={"login": "officer", "password": PASSWORD})
    assert "逾期 2 天" in client.get(f"/questions/{question.token}/answer").text
    client.post(f"/questions/{question.token}/answer", data={"text": "物业来管。"})
    assert "谁来管？" not in client.get(here).text
    every = client.get(f"{here}?show=all").text
    assert "物业来管。" in every
    assert "晚了 2 天" in every
    assert client.get("/c/FT-LH/1999/questions").status_code == 404


def hidden_and_shown_again(story: Story, question: Question) -> None:
    """Hidden now, and restored on appeal a day later or, if that is later, a day after its deadline."""
    contribution = db.session.get_one(Contribution, ("question", question.id))
    with begin_write() as now:
        report = review_actions.report(story.as_("resident08"), contribution, "insult", "骂人", now)
        review = review_queries.by_id(report.review_id)
        review_actions.decide(story.as_("moderator"), review, True, "insult", "骂人。", now)
        review_actions.appeal(story.as_("resident05"), review, "没有骂人。", now)
    tick_at(story, max(question.due_at, story.now) + timedelta(days=1))
    with begin_write() as now:
        review_actions.decide_appeal(story.as_(review.office), review, True, "没有骂人。", now)
    tick_at(story, story.now)


@pytest.mark.each_database
def test_restored_question_gets_new_deadline(story: Story, client: Client) -> None:
    proposal = story.deliberating()
    hidden_and_shown_again(story, asked(story, proposal))
    due, officer = place_queries.due_after(story.now, story.cycle.pack.answer_days), story.as_("officer")
    assert overdue() == []
    assert page_queries.load_overview(proposal, story.now).said.answer_due == due
    lines = list_package_tasks("deliberation", officer, story.now)
    assert [task.deadline for task in lines if task.what == next_steps.ANSWER] == [due]
    page = client.get("/c/FT-LH/2026/questions").text
    assert (last_minute(due) in page, "天未答复" in page) == (True, False)
    tick_at(story, due - timedelta(hours=1))
    assert (overdue(), count_notifications(officer.id, notifications.ANSWER_SOON)) == ([], 1)
    tick_at(story, due)
    [entry] = overdue()
    part = db.session.get_one(ContentPart, (entry.log_id, entry.index, "facts"))
    assert datetime.fromisoformat(json.loads(part.body or b"")["until"]) == due


def test_a_question_that_was_late_before_it_was_hidden_stays_late(story: Story) -> None:
    proposal = story.deliberating()
    question = asked(story, proposal)
    tick_at(story, question.due_at + timedelta(hours=1))
    hidden_and_shown_again(story, question)
    assert queries.of_proposal(proposal.id, None)[0].late(story.now) == 2


def test_truncated_question_list_links_to_all_questions(
    story: Story, client: Client, monkeypatch: pytest.MonkeyPatch
) -> None:
    proposal = story.deliberating()
    monkeypatch.setattr(queries, "MOST", 1)
    at = f"/proposals/{proposal.code}/discussion"
    asked(story, proposal)
    assert "查看本批次全部提问" not in client.get(at).text
    last = asked(story, proposal, who="resident06").token
    page = client.get(at).text
    assert ("查看本批次全部提问" in page, "show=all" in page, last in page) == (True, True, False)
