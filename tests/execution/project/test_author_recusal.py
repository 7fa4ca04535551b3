"""A proposal's co-authors and their households cannot check, accept or pay for its project."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta
from typing import TYPE_CHECKING

import pytest
from execution.project.test_offered_actions import buttons, grant_role, list_offered_links

from builders.proposals import TEXT
from builders.visitors import Visits
from builders.warranty import finish_project, get_contractor, leave_defect_unrepaired
from micro_projects.community.audit_trail import hookspecs as audit_trail_hookspecs
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import RoleHolding
from micro_projects.execution.contractors import actions as contractor_actions
from micro_projects.execution.contractors import conflict_queries, representative_actions
from micro_projects.execution.on_screen.payments import actions as payment_actions
from micro_projects.execution.on_screen.procurement import actions as procurement_actions
from micro_projects.execution.on_screen.procurement import award_actions
from micro_projects.execution.project import queries
from micro_projects.execution.project.notifications import ALL_APART
from micro_projects.execution.project.warranty import actions
from micro_projects.execution.project.warranty import queries as warranty_queries
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write
from support.task_lists import list_named_steps, list_project_tasks

if TYPE_CHECKING:
    from builders.project_pages import ProjectPages
    from builders.projects import Works

pytestmark = [pytest.mark.founded, pytest.mark.integration]
HOUSEMATE, COAUTHOR, THEIR_HOUSEMATE, NEIGHBOUR = "resident02", "resident05", "resident06", "resident09"


def merge_proposal_by(works: Works, login: str) -> Works:
    part = works.draft(replace(TEXT, title="路口加一排座椅"), login)
    with begin_write():
        part.merged_into_id = works.project.proposal_id
    return works


@pytest.mark.each_database
def test_authors_and_households_cannot_verify_payment(works: Works, pages: ProjectPages) -> None:
    merge_proposal_by(
        works.born(), COAUTHOR
    ).registered().procuring().quoted().awarded().contracted().executing()
    works.requested("advance", 4_000)
    for login in (HOUSEMATE, COAUTHOR, THEIR_HOUSEMATE, NEIGHBOUR):
        grant_role(works, login, "worker")
        assert bool(list_project_tasks(works.as_(login))) is (login == NEIGHBOUR)
        assert ("verify" in buttons(pages, login)) is (login == NEIGHBOUR)
    request = queries.payment(works.project.id, 1)
    for login in (HOUSEMATE, COAUTHOR, THEIR_HOUSEMATE):
        with pytest.raises(Refused, match="has_interest"), begin_write() as now:
            payment_actions.verify_payment(works.as_(login), works.project, request, now)


def test_interested_people_include_authors_but_not_households(works: Works) -> None:
    interested_ids = audit_trail_hookspecs.find_interested_people(
        "project", merge_proposal_by(works.born(), COAUTHOR).project.id
    )
    assert interested_ids == {works.as_(login).id for login in ("resident01", COAUTHOR)}


def test_admin_is_notified_when_all_finance_staff_live_with_author(works: Works, pages: ProjectPages) -> None:
    works.to_execution().requested("advance", 4_000)
    grant_role(works, HOUSEMATE, "finance")
    with begin_write() as now:
        holding = db.session.query(RoleHolding).filter_by(person_id=works.as_("finance").id).one()
        holding.until_on = works.today() - timedelta(days=1)
    with begin_write() as now:
        request = queries.payment(works.project.id, 1)
        payment_actions.verify_payment(works.as_("worker1"), works.project, request, now)
    assert (
        db.session.query(Notification).filter_by(person_id=works.as_("admin").id, msgid=ALL_APART).count()
        == 1
    )


@pytest.mark.each_database
def test_authors_and_households_cannot_quote(works: Works, pages: ProjectPages) -> None:
    logins = (HOUSEMATE, COAUTHOR, THEIR_HOUSEMATE, NEIGHBOUR)
    merge_proposal_by(works.born(), COAUTHOR)
    for n, login in enumerate(logins, 4):
        grant_role(works, login, "contractor")
        with begin_write() as now:
            contractor_actions.register_contractor(works.as_(login), works.firm(n), now)
    works.procuring()
    for login in logins:
        offers = [
            *(list_offered_links(pages, login, at, "/quote") for at in ("", "/procurement")),
            'name="amount"' in pages.opens(login, "/quote").html,
            list_named_steps("projects", works.as_(login), "project.quote"),
            "邀请报价" in pages.letters(login),
        ]
        assert {bool(offer) for offer in offers} == {login == NEIGHBOUR}
    for login in logins[:-1]:
        with pytest.raises(Refused, match="own_proposal"), begin_write() as now:
            procurement_actions.quote(works.as_(login), works.project, Money.yuan(9_000), 20, "", now)


def appoint_representative(works: Works, login: str) -> int:
    grant_role(works, login, "contractor")
    contractor = get_contractor(works, 1)
    with begin_write() as now:
        change = representative_actions.propose(works.as_("officer"), contractor, login, "有书面委托", now)
        representative_actions.confirm(works.as_("finance"), contractor, change.id, now)
    return contractor.id


@pytest.mark.parametrize("login", [HOUSEMATE, COAUTHOR])
def test_contractor_represented_by_author_cannot_be_awarded(works: Works, login: str) -> None:
    merge_proposal_by(works.born(), COAUTHOR).registered().procuring().quoted()
    contractor_id = appoint_representative(works, login)
    with pytest.raises(Refused, match="own_proposal"), begin_write() as now:
        award_actions.award(works.as_("officer"), works.project, contractor_id, "报价合理", now)


def test_authors_and_households_cannot_represent_contractor(works: Works) -> None:
    merge_proposal_by(works.born(), COAUTHOR).registered().procuring().quoted().awarded().contracted()
    for login in (HOUSEMATE, COAUTHOR):
        with pytest.raises(Refused, match="speaker_has_a_part"):
            appoint_representative(works, login)


def test_notification_with_old_wording_is_still_translated(works: Works) -> None:
    msgid = "项目“%(title)s”有一步要由%(holder)s办理，但现任的%(holder)s都是提案人或与承接单位有关联，要回避：请管理员再登记一位。"
    with begin_write() as now:
        inbox.send_notification(
            [works.as_("admin").id], build_message(msgid, title="座椅", holder="财务"), "/", now
        )
    page = Visits(works.app, works.clock).browser("admin").get("/letters", headers={"Accept-Language": "en"})
    assert "Everyone in the role" in page.text


@pytest.mark.parametrize("login", [COAUTHOR, THEIR_HOUSEMATE])
def test_contractor_represented_by_author_cannot_get_repair_order(works: Works, login: str) -> None:
    finish_project(works)
    leave_defect_unrepaired(merge_proposal_by(works, COAUTHOR))
    grant_role(works, login, "contractor")
    contractor = get_contractor(works, 2)
    with begin_write() as now:
        change = representative_actions.propose(works.as_("officer"), contractor, login, "有书面委托", now)
        representative_actions.confirm(works.as_("finance"), contractor, change.id, now)
    (left,) = warranty_queries.defects(works.project, 5)
    repair_args = (left.defect.id, contractor, Money.yuan(100), "催了三次")
    with pytest.raises(Refused, match="own_proposal") as refused, begin_write() as now:
        actions.order_repair(works.as_("officer"), works.project, *repair_args, now)
    assert refused.value.refusal is actions.OF_AUTHOR
    form = Visits(works.app, works.clock).sees("officer", f"/projects/{works.code}/warranty/mend")
    assert (contractor.name in form, get_contractor(works, 3).name in form) == (False, True)


def test_conflict_check_includes_merged_proposal_authors(works: Works) -> None:
    merge_proposal_by(works.born(), COAUTHOR).registered(1)
    with begin_write() as now:
        details = works.firm(1, owner=people_queries.secret(works.as_(COAUTHOR).id, "name"))
        contractor_actions.register_contractor(works.as_("contractor1"), details, now)
    ties = conflict_queries.with_overseers(works.project, get_contractor(works, 1), works.now)
    assert (works.as_(COAUTHOR).id, "author", "name") in {(tie.person, tie.role, tie.why) for tie in ties}
