"""A survey's published result includes changes made while its final groups were being computed."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from datetime import timedelta

import pytest
from deliberation.viewpoints.conftest import SurveyScenario

from micro_projects.deliberation.moderation import review_actions
from micro_projects.deliberation.moderation.models import Contribution, ModerationReview
from micro_projects.deliberation.viewpoints import actions, integrity, queries
from micro_projects.deliberation.viewpoints.groups import results
from micro_projects.deliberation.viewpoints.models import OpinionResult
from micro_projects.extensions import db
from micro_projects.web.transactions import begin_write
from support.scheduler_races import job_of, run_job_items

pytestmark = pytest.mark.founded


def closed_around(talk: SurveyScenario, other: Callable[[], object]) -> results.Result:
    """`other` comes between the figuring and the act; the result that is kept in the end."""
    job = job_of("conversation.close")

    def ahead(due):
        found = job.ahead(due)
        db.session.rollback()
        other()
        return found

    talk.clock.move_to(talk.row.closes_at)
    run_job_items(talk.app, replace(job, ahead=ahead), list(job.due(talk.now)))
    talk.pass_time(seconds=5)
    assert talk.row.state == "closed"
    assert not [found for check in integrity.CHECKS for found in check()]
    return results.read(db.session.get_one(OpinionResult, talk.row.id).content)


def test_answer_given_during_closing_is_counted(talk: SurveyScenario) -> None:
    talk.two_camps(6)

    def answers() -> None:
        with begin_write() as now:
            actions.answer(talk.as_("resident07"), talk.row, 1, "agree", now - timedelta(seconds=1))

    assert closed_around(talk, answers).participants == 7


def test_statement_hidden_during_closing_is_excluded(talk: SurveyScenario) -> None:
    talk.two_camps(6)

    def hides() -> None:
        with begin_write() as now:
            contribution = db.session.get_one(
                Contribution, ("statement", queries.ids_of(talk.row.id, [1])[1])
            )
            report = review_actions.report(
                talk.as_("resident07"), contribution, "personal", "写了别人的事", now
            )
            review = db.session.get_one(ModerationReview, report.review_id)
            review_actions.decide(talk.as_("affairs"), review, True, "personal", "涉及个人信息", now)

    assert 1 not in closed_around(talk, hides).numbers
