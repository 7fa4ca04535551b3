"""Viewpoint surveys: permissions, refusals, scheduled grouping and anonymisation at closing."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Callable
from datetime import datetime, timedelta

import pytest
import sqlalchemy as sa
from deliberation.viewpoints.conftest import SEEDS, SurveyScenario
from sqlalchemy.exc import DatabaseError, IntegrityError

from builders.visitors import Visits
from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.people.models import RollEntry
from micro_projects.deliberation.moderation import hookspecs as moderation_hookspecs
from micro_projects.deliberation.viewpoints import (
    actions,
    closing_actions,
    integrity,
    jobs,
    next_steps,
    queries,
    rules,
    sealed_answers,
)
from micro_projects.deliberation.viewpoints.groups import queries as group_queries
from micro_projects.deliberation.viewpoints.models import (
    AnonymisedStance,
    OpinionResult,
    Participant,
    Statement,
)
from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.jobs import Due
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.server.scheduler import tick
from micro_projects.web.transactions import begin_write
from support.lookups import get_statement
from support.statements import record_statements
from support.task_lists import list_package_tasks

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def refused(code: str, action: Callable[[datetime], object]) -> None:
    with pytest.raises(Refused) as caught, begin_write() as now:
        action(now)
    assert caught.value.refusal.code == code


def count(table: type) -> int:
    return db.session.scalar(sa.select(sa.func.count()).select_from(table)) or 0


def list_open_answers(talk: SurveyScenario) -> list[tuple[int, int]]:
    """Return (statement id, value) for each answer that is still linked to somebody."""
    ids = {statement.number: statement.id for statement in queries.statements(talk.row.id)}
    sheets = sealed_answers.load_sheets(talk.row.id).values()
    return sorted((ids[number], value) for sheet in sheets for number, value in sheet.values.items())


# -- opening -------------------------------------------------------------------------------------------


def test_opening_survey_checks_role_and_input(talk: SurveyScenario) -> None:
    place = talk.founded.place()

    def opened(by="worker1", question="问？", days=5.0, seeds=SEEDS, start=0.0):  # type: ignore[no-untyped-def]
        def open_survey(now: datetime) -> object:
            begins = now + timedelta(days=start)
            period = (begins, begins + timedelta(days=days))
            return actions.open_conversation(talk.as_(by), place, question, "", period, seeds, now)

        return open_survey

    refused("not_allowed", opened(by="resident01"))
    refused("not_allowed", opened(by="worker9"))
    refused("empty_text", opened(question=" "))
    refused("text_too_long", opened(question="问" * 61))
    refused("wrong_time", opened(days=2.9))
    refused("wrong_time", opened(days=61))
    refused("wrong_time", opened(start=-2))
    for seeds in (SEEDS[:2], ("同", "同", "异"), ("长" * 141, "二", "三"), [str(n) for n in range(21)]):
        refused("wrong_seeds", opened(seeds=seeds))
    with begin_write() as now:
        later = opened(start=1)(now)
    assert later.code == "FT-LH-V2"  # type: ignore[attr-defined]
    talk.code = "FT-LH-V2"
    refused(
        "conversation_not_open",
        lambda now: actions.answer(talk.as_("resident01"), talk.row, 1, "agree", now),
    )


# -- answering -----------------------------------------------------------------------------------------


def test_answering_survey_checks_eligibility_and_input(talk: SurveyScenario) -> None:
    me = talk.as_("resident01")
    refused("not_on_roll", lambda now: actions.answer(talk.as_("neighbour01"), talk.row, 1, "agree", now))
    refused("not_listed", lambda now: actions.answer(talk.as_("worker1"), talk.row, 1, "agree", now))
    refused("unknown_answer", lambda now: actions.answer(me, talk.row, 1, "maybe", now))
    refused("no_statement", lambda now: actions.answer(me, talk.row, 99, "agree", now))
    talk.answer("resident01", s1="agree")
    talk.answer("resident01", s1="agree")
    talk.answer("resident01", s1="disagree", s2="pass")
    assert sealed_answers.read_totals(talk.row) == {(1, -1): 1, (2, 0): 1}
    assert (talk.row.participants, talk.row.answers, len(list_open_answers(talk))) == (1, 3, 2)
    audit_entries = db.session.scalars(
        sa.select(AuditEntry).where(AuditEntry.act == "conversation.answer")
    ).all()
    assert len(audit_entries) == 1  # that one takes part; not what, nor how often
    assert audit_entries[0].facts == "{}"
    talk.pass_time(days=11)
    refused("conversation_not_open", lambda now: actions.answer(me, talk.row, 1, "agree", now))


def test_worker_enters_answers_for_resident(talk: SurveyScenario) -> None:
    entry = proposal_queries.entry_typed("DEMO00000004", talk.founded.place().id)
    worker = talk.as_("worker1")
    refused("no_answers", lambda now: actions.answer_for(worker, talk.row, entry, {}, now))
    refused(
        "not_allowed",
        lambda now: actions.answer_for(talk.as_("resident02"), talk.row, entry, {1: "agree"}, now),
    )
    neighbour = db.session.scalars(
        sa.select(RollEntry).where(RollEntry.place_id != talk.founded.place().id).limit(1)
    ).one()
    refused("not_listed", lambda now: actions.answer_for(worker, talk.row, neighbour, {1: "agree"}, now))
    refused("not_listed", lambda now: actions.add_statement(worker, talk.row, "我说", now, entry=neighbour))
    refused("not_listed", lambda now: actions.add_statement(worker, talk.row, "我说", now))
    refused(
        "not_listed",
        lambda now: actions.add_statement(talk.as_("resident02"), talk.row, "我", now, entry=entry),
    )
    with begin_write() as now:
        actions.answer_for(worker, talk.row, entry, {1: "agree", 3: "pass"}, now)
        statement = actions.add_statement(worker, talk.row, "先把坏了的灯修好。", now, entry=entry)
    audit_entries = db.session.scalars(
        sa.select(AuditEntry).where(AuditEntry.act.in_(("conversation.answer", "conversation.say")))
    ).all()
    assert {row.on_behalf_of for row in audit_entries} == {entry.person_id}
    assert statement.author_id == entry.person_id
    assert sealed_answers.load_sheet(talk.row.id, entry.id).values == {1: 1, 3: 0}


@pytest.mark.each_database
def test_bulk_answers_use_few_queries(talk: SurveyScenario) -> None:
    entry = proposal_queries.entry_typed("DEMO00000004", talk.founded.place().id)
    worker, asked = talk.as_("worker1"), []
    refused(
        rules.NO_STATEMENT.code,
        lambda now: actions.answer_for(worker, talk.row, entry, {1: "agree", 99: "agree"}, now),
    )
    for answers in (
        {1: "agree"},
        {1: "pass", 2: "agree"},
        {1: "agree", 2: "agree", 3: "pass", 4: "pass", 5: "pass", 6: "pass"},
    ):
        with begin_write() as now, record_statements() as statements:
            actions.answer_for(worker, talk.row, entry, answers, now)
        asked.append(len(statements))
    assert sealed_answers.read_totals(talk.row) == dict.fromkeys(
        [(1, 1), (2, 1), (3, 0), (4, 0), (5, 0), (6, 0)], 1
    )
    assert talk.row.answers == 8
    assert asked[2] == asked[1]
    assert list(integrity.counters()) == []


def test_resident_statements_are_validated_and_limited(talk: SurveyScenario) -> None:
    me = talk.as_("resident01")
    refused("not_on_roll", lambda now: actions.add_statement(talk.as_("neighbour01"), talk.row, "好", now))
    refused("empty_text", lambda now: actions.add_statement(me, talk.row, " \n", now))
    refused("text_too_long", lambda now: actions.add_statement(me, talk.row, "好" * 141, now))
    refused("said_already", lambda now: actions.add_statement(me, talk.row, SEEDS[0], now))
    for n in range(rules.OWN_STATEMENTS):
        with begin_write() as now:
            actions.add_statement(me, talk.row, f"第{n}句", now)
    refused("enough_said", lambda now: actions.add_statement(me, talk.row, "第四句", now))
    assert (
        moderation_hookspecs.get_contributions("statement", [get_statement(talk.row.id, 9).id])
        .popitem()[1]
        .author_id
        == me.id
    )
    talk.pass_time(days=11)
    refused(
        "conversation_not_open",
        lambda now: actions.add_statement(talk.as_("resident02"), talk.row, "晚了", now),
    )


def test_hidden_statement_is_not_listed_and_cannot_be_answered(talk: SurveyScenario) -> None:
    hidden = get_statement(talk.row.id, 2)
    _hide(hidden.id, talk)
    assert 2 not in [s.number for s in queries.statements(talk.row.id)]
    refused("hidden", lambda now: actions.answer(talk.as_("resident01"), talk.row, 2, "agree", now))


def _hide(statement_id: int, talk: SurveyScenario) -> None:
    """As conduct leaves it; how that comes about is that package's story."""
    from micro_projects.deliberation.moderation.models import ModerationDecision, ModerationReview

    author = db.session.get_one(Statement, statement_id).author_id
    with begin_write() as now:
        review = ModerationReview(
            token="t", kind="statement", said_id=statement_id, edition=1, author_id=author,
            place_id=talk.founded.place().id, path=talk.founded.place().path, opened_at=now,
            office="affairs", due_at=now, state="open", state_since=now,
        )  # fmt: skip
        db.session.add(review)
        db.session.flush()
        by = talk.as_("affairs").id
        db.session.add(
            ModerationDecision(
                review_id=review.id,
                on_appeal=False,
                office="affairs",
                by_id=by,
                outcome="hide",
                ground="insult",
                reason="骂人",
                at=now,
            )
        )
        db.session.flush()
        db.session.execute(sa.update(ModerationReview).values(state="hidden"))


# -- groups --------------------------------------------------------------------------------------------


@pytest.mark.each_database
def test_final_result_has_at_least_five_more_participants_than_interim(talk: SurveyScenario) -> None:
    talk.two_camps(25)
    talk.pass_time(minutes=1)
    before = queries.load_survey_page(talk.code).read
    talk.answer("resident26", s1="agree")
    talk.pass_time(days=11)
    last = queries.load_survey_page(talk.code).read
    assert [result.participants for result in (before, last) if result] == [20, 26]
    assert not [found for check in integrity.CHECKS for found in check()]


def test_scheduler_regroups_only_with_enough_new_participants(talk: SurveyScenario) -> None:
    talk.two_camps(24)
    tick(talk.app)
    assert count(OpinionResult) == 0
    talk.two_camps(31)
    tick(talk.app)
    found = queries.load_survey_page(talk.code).read
    assert found is not None
    assert found.sizes == (14, 12)
    mine = sealed_answers.load_sheet(talk.row.id, talk.as_("resident20").rolls[0].entry_id)
    assert mine.cluster == 0
    ids = [talk.as_(f"resident{n:02d}").rolls[0].entry_id for n in (1, 2, 20)]
    groups = group_queries.clusters(talk.founded.place().id)
    assert [groups[entry_id] for entry_id in ids] == [1, 1, 0]
    version = queries.load_survey_page(talk.code).result.version  # type: ignore[union-attr]
    assert version == talk.row.answers
    talk.answer("resident01", s1="pass")
    talk.pass_time(minutes=9)
    assert queries.load_survey_page(talk.code).result.version == version  # type: ignore[union-attr]
    talk.pass_time(minutes=2)
    # two results never differ by what one person answered: they are public, and can be compared
    assert queries.load_survey_page(talk.code).result.version == version  # type: ignore[union-attr]
    for n in range(32, 37):
        talk.answer(f"resident{n:02d}", s1="agree", s2="disagree")
    talk.pass_time(minutes=11)
    assert queries.load_survey_page(talk.code).result.version == talk.row.answers  # type: ignore[union-attr]
    assert not [found for check in integrity.CHECKS for found in check()]


@pytest.mark.each_database
@pytest.mark.parametrize(("days", "state"), [(0, "open"), (11, "closed")])
def test_doctor_detects_answer_count_mismatch(talk: SurveyScenario, days: int, state: str) -> None:
    talk.answer("resident01", s1="agree", s2="disagree")
    talk.answer("resident02", s1="agree", s2="pass")
    talk.pass_time(days=days)
    assert (talk.row.state, list(integrity.counters())) == (state, [])
    with begin_write():
        db.session.execute(sa.update(Statement).where(Statement.number == 2).values(passed=0, agree=1))
        db.session.execute(sa.update(Statement).where(Statement.number == 3).values(disagree=1))
        if state == "open":
            sealed_answers.store_totals(talk.row, Counter({(1, 1): 2, (2, 1): 1, (2, -1): 1, (3, -1): 1}))
    assert sorted(text for _check, text in integrity.counters()) == [
        f"survey {talk.code}: the totals of statement {number} differ from its answers" for number in (2, 3)
    ]


def test_survey_task_is_shown_to_nonparticipants(talk: SurveyScenario) -> None:
    me = talk.as_("resident01")
    assert [item.what for item in list_package_tasks("viewpoints", me, talk.now)] == [next_steps.ANSWER]
    talk.answer("resident01", s1="agree")
    assert list_package_tasks("viewpoints", me, talk.now) == []
    assert list_package_tasks("viewpoints", talk.as_("neighbour01"), talk.now) == []
    assert list_package_tasks("viewpoints", talk.as_("officer"), talk.now) == []


# -- closing -------------------------------------------------------------------------------------------


@pytest.mark.each_database
def test_closing_anonymizes_answers_and_discloses_counts(talk: SurveyScenario) -> None:
    talk.two_camps(26)
    before = list_open_answers(talk)
    talk.pass_time(days=11)
    assert talk.row.state == "closed"
    assert (len(list_open_answers(talk)), count(Participant)) == (0, 0)
    kept = db.session.execute(sa.select(AnonymisedStance.statement_id, AnonymisedStance.value)).all()
    assert sorted(kept) == before
    assert db.session.scalar(sa.select(sa.func.count(sa.distinct(AnonymisedStance.key)))) == 26
    columns = {column.name for column in AnonymisedStance.__table__.columns}
    assert columns == {"key", "statement_id", "conversation_id", "value"}
    entry = db.session.scalars(sa.select(LogEntry).where(LogEntry.kind == "conversation.closed")).one()
    facts = json.loads(
        db.session.scalars(
            sa.select(ContentPart.body).where(ContentPart.index == entry.index, ContentPart.name == "facts")
        ).one()
    )
    assert facts["participants"] == 26
    assert facts["sizes"] == [14, 12]
    assert facts["answers_hash"] == closing_actions.commitment(talk.row.id)
    first = facts["counts"][0]
    assert first["total"] == {"agree": 12, "disagree": 14, "pass": None}
    assert first["groups"][0] == {"agree": None, "disagree": None, "pass": None}
    assert "author" not in json.dumps(facts)
    assert not [found for check in integrity.CHECKS for found in check()]


@pytest.mark.each_database
def test_large_survey_is_anonymized_in_batches_before_disclosure(talk: SurveyScenario, monkeypatch) -> None:
    monkeypatch.setattr(closing_actions, "AT_ONCE", 40)
    talk.two_camps(26)
    before = list_open_answers(talk)
    closed = sa.select(LogEntry).where(LogEntry.kind == "conversation.closed")
    talk.clock.forward(timedelta(days=11))
    found = jobs.compute_final_groups(Due(str(talk.row.id), talk.now))
    with begin_write() as now:
        closing_actions.close(CLOCK_ACTOR, talk.row, found, now)
    with begin_write():
        assert closing_actions.anonymise_batch(talk.row.id)
    # here the clock's process is lost
    assert (talk.row.state, count(AnonymisedStance), len(list_open_answers(talk)), count(Participant)) == (
        "closed",
        40,
        168,
        21,
    )
    assert db.session.scalar(closed) is None
    assert not [found for check in integrity.CHECKS for found in check()]
    talk.pass_time(seconds=5)
    assert (len(list_open_answers(talk)), count(Participant)) == (0, 0)
    assert (
        sorted(db.session.execute(sa.select(AnonymisedStance.statement_id, AnonymisedStance.value)).all())
        == before
    )
    facts = json.loads(_part(db.session.scalars(closed).one(), "facts"))
    assert (facts["sizes"], facts["answers_hash"]) == ([14, 12], closing_actions.commitment(talk.row.id))
    assert not [found for check in integrity.CHECKS for found in check()]


def test_unanswered_survey_closes(talk: SurveyScenario, client) -> None:
    talk.clock.forward(timedelta(days=60))
    tick(talk.app)
    db.session.rollback()
    assert talk.row.state == "closed"
    assert client.get(f"/conversations/{talk.row.code}").status_code == 200
    assert db.session.scalar(sa.select(sa.func.count()).where(LogEntry.kind == "conversation.closed")) == 1


def test_counts_are_withheld_with_too_few_participants(talk: SurveyScenario) -> None:
    talk.two_camps(4)
    talk.pass_time(days=11)
    entry = db.session.scalars(sa.select(LogEntry).where(LogEntry.kind == "conversation.closed")).one()
    assert "不公开统计" in _part(entry, "text")
    facts = json.loads(_part(entry, "facts"))
    assert (facts["sizes"], facts["counts"], facts["ungrouped"]) == ([], [], None)


def _part(entry: LogEntry, name: str) -> str:
    query = sa.select(ContentPart.body).where(ContentPart.index == entry.index, ContentPart.name == name)
    return (db.session.scalars(query).one() or b"").decode()


def test_only_scheduler_closes_survey_and_only_when_due(talk: SurveyScenario) -> None:
    refused("not_allowed", lambda now: closing_actions.close(talk.as_("admin"), talk.row, None, now))  # type: ignore[arg-type]
    talk.pass_time(days=9)
    assert talk.row.state == "open"


# -- the database itself -------------------------------------------------------------------------------

JOIN = "INSERT INTO participant (conversation_id, entry_id) SELECT c.id, e.id FROM conversation c, roll_entry e WHERE "
HERE = "e.person_id = (SELECT person_id FROM account WHERE login = 'resident09')"
ELSEWHERE = "e.person_id = (SELECT person_id FROM account WHERE login = 'neighbour01')"


@pytest.mark.each_database
def test_database_enforces_survey_rules(talk: SurveyScenario) -> None:
    talk.answer("resident01", s1="agree")

    def assert_rejected(match: str, statement: str) -> None:
        with pytest.raises(DatabaseError, match=match):
            db.session.execute(sa.text(statement))
        db.session.rollback()

    assert_rejected("participant_taken", JOIN + ELSEWHERE)
    assert_rejected("participant_moved", "UPDATE participant SET entry_id = entry_id + 1")
    assert_rejected("participant_cut", "DELETE FROM participant")
    assert_rejected("statement_fixed", "UPDATE statement SET text = 'x'")
    assert_rejected("statement_no_delete", "DELETE FROM statement")
    assert_rejected("conversation_fixed", "UPDATE conversation SET closes_at = opens_at")
    assert_rejected("conversation_steps|conversation_no_delete", "DELETE FROM conversation")
    assert_rejected(
        "stance_kept_closed",
        "INSERT INTO stance_kept (key, statement_id, conversation_id, value) SELECT "
        + ("X'00'" if db.engine.dialect.name == "sqlite" else "'\\x00'::bytea")
        + ", id, conversation_id, 1 FROM statement",
    )
    talk.pass_time(days=11)
    assert_rejected("participant_taken", JOIN + HERE)
    assert_rejected("stance_kept_no_update", "UPDATE stance_kept SET value = 0")
    assert_rejected("stance_kept_no_delete", "DELETE FROM stance_kept")
    assert_rejected("opinion_result_closed", "UPDATE opinion_result SET version = 9")


def test_concurrent_duplicate_answer_is_stored_once(talk: SurveyScenario) -> None:
    """The second writer waits for the first and finds its row; without that the key would refuse it."""
    from threading import Thread

    errors: list[BaseException] = []

    def press(value: str) -> None:
        try:
            with talk.app.app_context(), begin_write() as now:
                actions.answer(talk.as_("resident01"), queries.conversation(talk.code), 1, value, now)
        except BaseException as error:
            errors.append(error)

    both = [Thread(target=press, args=(value,)) for value in ("agree", "disagree")]
    for thread in both:
        thread.start()
    for thread in both:
        thread.join()
    db.session.rollback()
    db.session.expire_all()
    assert not errors
    assert (len(list_open_answers(talk)), talk.row.participants, talk.row.answers) == (1, 1, 2)
    assert sealed_answers.read_totals(talk.row).total() == 1
    with pytest.raises(IntegrityError):
        db.session.execute(sa.text("INSERT INTO participant SELECT * FROM participant"))
    db.session.rollback()


def test_an_open_survey_is_in_the_inbox_until_answered(talk):
    visits = Visits(talk.app, talk.clock)
    assert "请表态 · 电动车" in visits.sees("resident45", "/letters")
    talk.answer("resident45", s1="agree")
    assert "请表态 · 电动车" not in visits.sees("resident45", "/letters")
