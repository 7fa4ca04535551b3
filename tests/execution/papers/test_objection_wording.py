"""An objection to a notice of a project on paper holds nothing, and nothing says that it does."""

import pytest
from sqlalchemy import select

from builders import papers
from builders.objections import Objecting, latest_notice
from builders.page_navigation import Person
from micro_projects.community.inbox.models import Notification
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.extensions import db
from micro_projects.kernel.money import Money

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def test_no_form_page_or_message_speaks_of_a_hold(works):
    works.born(Money.yuan(90_000), "works")
    papers.record(works, papers.paper(works, "acceptance"))
    notice, visits, resident = (
        latest_notice(works.project, "E3"),
        Objecting(works),
        Person(works.app, "resident02"),
    )
    texts = [resident.open(f"/notices/{notice.code}/object").text]
    objection = visits.objects("resident02", notice, works.code)
    pages = (f"/notices/{notice.code}", f"/objections/{notice.code}-O1", f"/projects/{works.code}")
    texts += [resident.open(path).text for path in pages]
    visits.decides(visits.takes_up(objection), "rejected")
    texts += [resident.open(path).text for path in pages]
    texts += db.session.scalars(select(LogEntry.sentence).where(LogEntry.kind.startswith("objection.")))
    texts += db.session.scalars(select(Notification.msgid).where(Notification.msgid.contains("异议%")))
    assert [text for text in texts if "暂缓" in text or "相关事项进入下一步" in text] == []
    assert "异议不会暂停项目" in texts[2]
