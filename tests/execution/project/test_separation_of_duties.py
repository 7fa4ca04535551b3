"""Consecutive steps are assigned to different people, with a fallback if nobody else holds the role."""

from __future__ import annotations

import pytest

from builders.project_pages import ProjectPages
from builders.projects import SUPERVISOR, Works
from builders.visitors import Visits
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import Account
from micro_projects.execution.project.termination import replacement_actions
from micro_projects.extensions import db
from micro_projects.web.transactions import begin_write
from support.task_lists import list_project_tasks
from support.terms import end_staff_role, takes_office

pytestmark = [pytest.mark.founded, pytest.mark.integration, pytest.mark.essential]


def request_and_verify_advance(works: Works) -> None:
    number = works.requested("advance", 4_000)
    Visits(works.app, works.clock).presses("worker1", f"/projects/{works.code}/payments/{number}", "/verify")


def propose_replacement(works: Works) -> None:
    with begin_write() as now:
        replacement_actions.propose_replacement(works.as_("officer"), works.project, "停工", "nobody", now)


def cosign_acceptance(works: Works) -> None:
    works.verified(1, 2).asked_to_accept().looked_at()


STEPS = {
    "release_payment": (request_and_verify_advance, "worker1", "finance", "按第1号付款申请拨付资金"),
    "verify_payment": (lambda w: w.requested("advance", 4_000), "contractor1", "worker", "核对第1号付款申请"),
    "verify": (lambda w: w.delivered(1).inspected(1), SUPERVISOR, "worker", "核实节点“第1步”"),
    "accept": (cosign_acceptance, SUPERVISOR, "officer", "确认验收"),
    "replace_finance": (propose_replacement, "officer", "finance", "决定是否更换承接单位"),
}


def holders(works: Works, role: str) -> list[str]:
    held = [holder.person_id for holder in people_queries.holders(works.project.path, works.now, (role,))]
    return list(db.session.scalars(db.select(Account.login).where(Account.person_id.in_(held))))


def has_task_and_link(works: Works, login: str, what: str) -> tuple[bool, bool]:
    has_task = any(row.what == what for row in list_project_tasks(works.as_(login)))
    links = ProjectPages(works).opens(login).html.split("<a ")
    return has_task, any(STEPS[what][-1] in link.partition("</a>")[0] for link in links)


@pytest.mark.each_database
@pytest.mark.parametrize("what", STEPS)
def test_actor_of_previous_step_is_not_assigned_next_step(
    works: Works, pages: ProjectPages, what: str
) -> None:
    step, who, role, _ = STEPS[what]
    step(works.to_execution())
    others = holders(works, role)
    takes_office(works.founded, who, role, "FT-LH" if role == "worker" else "FT")
    assert has_task_and_link(works, who, what) == (False, False)
    assert has_task_and_link(works, others[0], what)[0]
    for login in others:
        end_staff_role(works.founded, login, role)
    works.pass_days(31)
    assert "另行登记一位" in pages.letters("admin")


@pytest.mark.parametrize("place", ["FT", "FT-XM"])
def test_administrator_gets_no_payment_release_task(works: Works, pages: ProjectPages, place: str) -> None:
    for login in holders(works.to_execution(), "finance"):
        takes_office(works.founded, login, "admin", place)
    request_and_verify_advance(works)
    assert has_task_and_link(works, "finance", "release_payment") == (False, False)
    assert "另行登记一位" in pages.letters("admin")


@pytest.mark.parametrize("ended", [True, False])
def test_staff_are_notified_when_late_contractors_role_has_ended(
    works: Works, pages: ProjectPages, ended: bool
) -> None:
    works.to_execution()
    if ended:
        end_staff_role(works.founded, "contractor1", "contractor")
    works.pass_days(100)
    for login in ("admin", "officer", "contractor1"):
        assert ("经办人不在任期内" in pages.letters(login)) is ended
