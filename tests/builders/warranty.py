"""Builders for a warranty defect that the contractor ignores and another company repairs."""

from __future__ import annotations

import re
from datetime import timedelta

from sqlalchemy import select

from builders.project_pages import ProjectPages
from builders.projects import Works
from builders.visitors import Visits
from micro_projects.execution.contractors.hearing_actions import decide_hearing
from micro_projects.execution.contractors.models import Contractor, Hearing
from micro_projects.execution.project import queries
from micro_projects.extensions import db
from micro_projects.web.transactions import begin_write
from support.state_cache import cached_state


def get_contractor(works: Works, n: int) -> Contractor:
    """Return the company of contractor `n`."""
    contractor = queries.contractor_of(works.as_(f"contractor{n}").id)
    assert contractor is not None
    return contractor


def finish_project(works: Works) -> None:
    """Have contractor 1 finish, with ¥300 retained. Contractors 2 and 3 have other contracts."""
    works.registered(1, 2, 3)
    for login in ("contractor3", "contractor2"):
        works.born().procuring().quoted(**{login: 16_000}).awarded(login).contracted()
    works.born().to_the_end()


def leave_defect_unrepaired(works: Works, who: str = "resident10", text: str = "椅背断裂") -> None:
    """Report a defect and let the contractor's deadline pass."""
    Visits(works.app, works.clock).sends(who, f"/matters/new?about={works.code}", topic="work", text=text)
    works.pass_days(20)


def assign_repair(pages: ProjectPages, n: int, yuan: int, status: int = 200) -> str:
    """Have the officer assign the newest defect to contractor `n`."""
    listed = pages.opens("officer", "/warranty/mend").html.split('name="defect"')[1].split("</select>")[0]
    typed = {"defect": re.findall(r'value="([^"]+)"', listed)[-1], "firm": get_contractor(pages.works, n).id}
    return pages.press("officer", "/warranty/mend", status, amount=str(yuan), reason="催了三次", **typed)


def start_third_party_repair(pages: ProjectPages, yuan: int = 100) -> None:
    """Assign an ignored defect to contractor 2, with contractor 1's suspension on notice."""
    _start_third_party_repair(pages.works, yuan)


@cached_state
def _start_third_party_repair(works: Works, yuan: int) -> None:
    finish_project(works)
    leave_defect_unrepaired(works)
    assign_repair(ProjectPages(works), 2, yuan)
    suspend_heard(works)


def suspend_heard(works: Works) -> None:
    """Have the officer suspend whoever is being heard, as if its time to answer had passed."""
    with begin_write() as now:
        for hearing in db.session.scalars(select(Hearing).filter_by(decided_at=None)).all():
            hearing.opened_at -= timedelta(days=30)
            decide_hearing(works.as_("officer"), hearing, "经查属实。", now, suspend=True)
