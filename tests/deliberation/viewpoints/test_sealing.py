"""A backup, even with the personal-data key, says nothing of what anybody answered in a survey."""

from __future__ import annotations

import shutil

import pytest
import sqlalchemy as sa
from deliberation.viewpoints.conftest import SurveyScenario

from micro_projects.deliberation.viewpoints import integrity, queries, sealed_answers
from micro_projects.deliberation.viewpoints.models import Participant
from micro_projects.extensions import db
from micro_projects.ops import migrations, startup
from micro_projects.web.transactions import begin_write
from support.one_migration import downgrade_alone, find_revision

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def get_keys(talk: SurveyScenario):
    return talk.app.extensions["settings"].keys / "surveys"


def assert_nothing_readable_without_key(talk: SurveyScenario) -> None:
    assert sealed_answers.load_sheets(talk.row.id)
    shutil.rmtree(get_keys(talk))
    assert sealed_answers.load_sheets(talk.row.id) == {}
    assert sealed_answers.read_totals(talk.row) == {}
    assert not any(row.agree or row.disagree or row.passed for row in queries.statements(talk.row.id))


def test_answers_their_number_and_the_totals_need_the_surveys_key(talk: SurveyScenario) -> None:
    talk.answer("resident01", s1="agree")
    talk.answer("resident02", s1="disagree", s2="agree", s3="pass")
    assert len(set(map(len, db.session.scalars(sa.select(Participant.sealed))))) == 1
    assert_nothing_readable_without_key(talk)


def test_closing_destroys_the_key(talk: SurveyScenario) -> None:
    talk.answer("resident01", s1="agree")
    assert len(list(get_keys(talk).iterdir())) == 1
    talk.pass_time(days=11)
    assert not list(get_keys(talk).iterdir())


def test_survey_starts_afresh_on_a_server_without_the_key(talk: SurveyScenario) -> None:
    talk.two_camps(3)
    shutil.rmtree(get_keys(talk))
    startup.seal_with_server_keys()
    assert talk.row.participants == 0
    talk.answer("resident01", s1="agree")
    assert not [found for check in integrity.CHECKS for found in check()]
    talk.pass_time(days=11)
    assert (talk.row.state, talk.row.participants) == ("closed", 1)
    assert not [found for check in integrity.CHECKS for found in check()]


@pytest.mark.each_database
def test_upgrade_keeps_and_seals_the_answers_of_an_open_survey(talk: SurveyScenario) -> None:
    ids = {"survey": talk.row.id, "entry": talk.as_("resident01").rolls[0].entry_id}
    revision = find_revision("seal_answers")
    downgrade_alone(revision)
    with begin_write():
        for statement in (
            "INSERT INTO participant (conversation_id, entry_id, answers, cluster) VALUES (:survey, :entry, 3, 1)",
            "INSERT INTO stance (statement_id, entry_id, conversation_id, value) "
            "SELECT id, :entry, :survey, number - 2 FROM statement WHERE number <= 3",
            "UPDATE statement SET agree = 1 WHERE number = 3",
            "UPDATE conversation SET participants = 1, answers = 3",
        ):
            db.session.execute(sa.text(statement), ids)
    migrations.upgrade(db.engine, revision)
    assert not [found for check in integrity.CHECKS for found in check()]
    startup.seal_with_server_keys()
    assert sealed_answers.load_sheet(ids["survey"], ids["entry"]) == (1, {1: -1, 2: 0, 3: 1})
    assert not [found for check in integrity.CHECKS for found in check()]
    assert_nothing_readable_without_key(talk)
