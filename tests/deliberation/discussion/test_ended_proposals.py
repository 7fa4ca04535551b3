"""A proposal's questions and surveys end with it."""

from __future__ import annotations

from datetime import timedelta

import pytest
from sqlalchemy import select

from builders.objections import Objecting
from builders.proposals import Story
from micro_projects.deliberation.discussion import council_actions
from micro_projects.deliberation.discussion.questions import actions as question_actions
from micro_projects.deliberation.viewpoints import actions as survey_actions
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.mark.each_database
def test_question_and_survey_end_with_a_refused_proposal(story: Story) -> None:
    proposal = story.deliberating()
    visits = Objecting(story)
    moderator = story.as_("moderator")
    resident = story.as_("resident05")
    with begin_write() as now:
        question = question_actions.ask(resident, proposal, "officer", "谁来管？", now)
        period = (now, now + timedelta(days=50))
        survey = survey_actions.open_conversation(
            moderator, story.founded.place(), "座椅放在哪里？", "", period, "甲乙丙", now, proposal=proposal
        )
    assert "答复居民提问" in visits.sees("officer", "/desk")
    assert survey.question in visits.sees("resident05", "/desk")

    with begin_write() as now:
        council_actions.apply_decision(proposal.id, "lose", moderator, now)
    assert "答复居民提问" not in visits.sees("officer", "/desk")
    assert survey.question not in visits.sees("resident05", "/desk")
    with pytest.raises(Refused) as caught, begin_write() as now:
        question_actions.answer(story.as_("officer"), question, proposal, "物业", now)
    assert caught.value.refusal.code == "proposal_ended"
    with pytest.raises(Refused) as caught, begin_write() as now:
        survey_actions.answer(resident, survey, 1, "agree", now)
    assert caught.value.refusal.code == "conversation_not_open"

    story.pass_days(20)
    kinds = set(db.session.scalars(select(LogEntry.kind)))
    assert kinds & {"conversation.closed", "question.overdue"} == {"conversation.closed"}
    assert "未答复，提案已终止" in visits.sees("", f"/proposals/{proposal.code}/discussion")
    assert "已结束" in visits.sees("", "/c/FT-LH/conversations")
