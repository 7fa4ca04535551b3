"""Nothing goes on in a terminated project: no award, no variation, no pause."""

from __future__ import annotations

import pytest
from sqlalchemy import select

from makers.pressing import published
from makers.project_pages import ProjectPages
from makers.projects import Works
from micro_projects.disclosure.log import queries as notices
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.execution.procurement import award_actions
from micro_projects.execution.project import queries
from micro_projects.extensions import db
from micro_projects.kernel.calls import calls
from micro_projects.web.acting import act

pytestmark = pytest.mark.founded


@pytest.mark.parametrize("outcome", ["fact", "substance", "procedure"])
def test_an_objection_to_the_award_promises_no_other(works: Works, pages: ProjectPages, outcome: str) -> None:
    works.born().registered().procuring().quoted()
    firm = queries.contractor_of(works.as_("contractor1").id)
    assert firm is not None
    with act() as now:
        award_actions.award(works.as_("officer"), works.project, firm.id, "报价合理", now)
    works.terminating()
    pages.press("officer", "/terminate")
    newest = notices.newest(works.project.id, "E1")
    assert newest is not None
    with act() as now:
        calls("objection_upheld", "project", works.project.id, newest[0], outcome, works.as_("officer2"), now)
    assert pages.waits() == []
    assert len(published("notice.E1")) == 1
    said = select(LogEntry.sentence).where(LogEntry.kind == "project.award_cancelled")
    assert list(db.session.scalars(said)) == ([] if outcome == "fact" else [award_actions.CANCELLED_FOR_GOOD])
