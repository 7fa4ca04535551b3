"""A message that gives somebody a task opens its form."""

import pytest
from sqlalchemy import select

from builders.projects import Works
from micro_projects.community.inbox.models import Notification
from micro_projects.execution.project import notifications
from micro_projects.extensions import db

pytestmark = pytest.mark.founded


def test_messages_to_inspect_and_cosign_open_their_forms(works: Works) -> None:
    works.to_execution().verified(1, 2).asked_to_accept().failed(1).mended(1)
    routes = works.app.url_map.bind("")
    urls = dict(db.session.execute(select(Notification.msgid, Notification.url)).all())
    expected = {
        notifications.DELIVERED: "projects.inspect",
        notifications.INSPECTED: "projects.verify",
        notifications.TO_COSIGN: "projects.cosign",
        notifications.TO_REINSPECT: "projects.look_again",
    }
    assert {msgid: routes.match(urls[msgid])[0] for msgid in expected} == expected
