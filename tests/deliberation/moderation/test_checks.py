"""The moderation integrity checks pass valid data and detect corruption."""

from __future__ import annotations

import pytest
import sqlalchemy as sa

from builders.proposals import Story
from micro_projects.deliberation.discussion.comments import actions as comment_actions
from micro_projects.deliberation.moderation import integrity, review_actions
from micro_projects.deliberation.moderation.models import Contribution
from micro_projects.extensions import db
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.founded


def test_doctor_finds_content_hidden_without_decision(story: Story) -> None:
    proposal = story.deliberating()
    with begin_write() as now:
        comment = comment_actions.comment(story.as_("resident05"), proposal, "", "一句话", now)
    contribution = db.session.get_one(Contribution, ("comment", comment.id))
    with begin_write() as now:
        review_actions.report(story.as_("resident08"), contribution, "insult", "骂人", now)
    assert [finding for check in integrity.CHECKS for finding in check()] == []
    for trigger in ("words_review_decided", "words_review_steps"):
        db.session.execute(sa.text(f"DROP TRIGGER {trigger}"))
    db.session.execute(sa.text("UPDATE words_review SET state = 'hidden'"))
    assert len(list(integrity.hidden_by_decision())) == 1
    db.session.execute(sa.text("DROP TRIGGER words_decision_apart"))
    db.session.execute(
        sa.text(
            "INSERT INTO words_decision (review_id, on_appeal, office, by_id, outcome, ground, reason, at) "
            "SELECT id, FALSE, 'moderator', author_id, 'hide', 'insult', 'x', opened_at FROM words_review"
        )
    )
    assert list(integrity.hidden_by_decision()) == []
    assert len(list(integrity.check_impartial_decisions())) == 1
