"""Authors and supporters hear of a project's milestones, not of every step."""

import pytest

from micro_projects.community.inbox import queries
from micro_projects.community.inbox.headings import build_headings
from micro_projects.community.inbox.models import Notification
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.supervision.evaluations.notifications import DRAWN, INVITED

pytestmark = [pytest.mark.played, pytest.mark.slow, pytest.mark.usefixtures("inside")]


def test_an_uneventful_project_sends_few_messages_under_its_title():
    project = next(row for row in db.session.scalars(db.select(Project)) if row.code.endswith("-003"))
    about_it = db.select(Notification).where(
        (queries.select_topic() == project.code) | Notification.facts.contains(project.title)
    )
    sent = db.session.scalars(about_it).all()
    to_author = [row.msgid for row in sent if row.person_id == project.author_id]
    assert len(to_author) <= 11, to_author  # and the invitation to the meeting, which names no title
    for milestone in ("已通过初审", "已完成商议", "已入选", "已办成"):
        assert sum(milestone in msgid for msgid in to_author) == 1, to_author
    supporters = queries.followers(project.id) - {project.author_id}
    news = [row for row in sent if row.subject_id is not None or row.msgid in (DRAWN, INVITED)]
    counts = {sum(row.person_id == person for row in news) for person in supporters}
    assert counts == {4}  # the fourth says that rating has opened, or invites a drawn supporter to rate
    for heading in build_headings([f"{project.code}-F1", f"{project.code}-M1"]).values():
        assert heading.endswith(project.title)
