"""Who wrote a part of a project's proposal, or lives with an author, does not check, accept or pay."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta
from typing import TYPE_CHECKING

import pytest
from execution.projects.test_offered import buttons, holds, offered

from makers.proposals import TEXT
from makers.visits import Visits
from makers.warranty import finished, firm, left_unmended
from micro_projects.community.journal import hookspecs as journal_hooks
from micro_projects.community.letters import actions as inbox
from micro_projects.community.letters.models import Letter
from micro_projects.community.people import queries as people
from micro_projects.community.people.models import RoleHolding
from micro_projects.execution import desk_queries
from micro_projects.execution.ending import retention_actions, retention_queries
from micro_projects.execution.firms import actions as firm_actions
from micro_projects.execution.firms import speaker_actions
from micro_projects.execution.payments import actions as payment_actions
from micro_projects.execution.procurement import actions as procurement_actions
from micro_projects.execution.procurement import award_actions, tie_queries
from micro_projects.execution.project import queries
from micro_projects.execution.project.notifications import ALL_APART
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write

if TYPE_CHECKING:
    from makers.project_pages import ProjectPages
    from makers.projects import Works

pytestmark = [pytest.mark.founded, pytest.mark.integration]
HOUSEMATE, COAUTHOR, THEIR_HOUSEMATE, NEIGHBOUR = "resident02", "resident05", "resident06", "resident09"


def merged_in(works: Works, login: str) -> Works:
    part = works.draft(replace(TEXT, title="路口加一排座椅"), login)
    with begin_write():
        part.merged_into_id = works.project.proposal_id
    return works


@pytest.mark.each_database
def test_they_are_neither_asked_nor_let_to_check_a_payment(works: Works, pages: ProjectPages) -> None:
    merged_in(works.born(), COAUTHOR).registered().procuring().quoted().awarded().contracted().executing()
    works.requested("advance", 4_000)
    for login in (HOUSEMATE, COAUTHOR, THEIR_HOUSEMATE, NEIGHBOUR):
        holds(works, login, "worker")
        assert bool(desk_queries.waiting_for(works.as_(login))) is (login == NEIGHBOUR)
        assert ("verify" in buttons(pages, login)) is (login == NEIGHBOUR)
    request = queries.payment(works.project.id, 1)
    for login in (HOUSEMATE, COAUTHOR, THEIR_HOUSEMATE):
        with pytest.raises(Refused, match="has_interest"), begin_write() as now:
            payment_actions.verify_payment(works.as_(login), works.project, request, now)


def test_the_authors_are_told_of_it_and_their_households_are_not(works: Works) -> None:
    interested_ids = journal_hooks.find_interested_people(
        "project", merged_in(works.born(), COAUTHOR).project.id
    )
    assert interested_ids == {works.as_(login).id for login in ("resident01", COAUTHOR)}


def test_where_a_whole_office_lives_with_the_author_another_is_asked_for(
    works: Works, pages: ProjectPages
) -> None:
    works.to_execution().requested("advance", 4_000)
    holds(works, HOUSEMATE, "finance")
    with begin_write() as now:
        holding = db.session.query(RoleHolding).filter_by(person_id=works.as_("finance").id).one()
        holding.until_on = works.today() - timedelta(days=1)
    with begin_write() as now:
        request = queries.payment(works.project.id, 1)
        payment_actions.verify_payment(works.as_("worker1"), works.project, request, now)
    assert db.session.query(Letter).filter_by(person_id=works.as_("admin").id, msgid=ALL_APART).count() == 1


@pytest.mark.each_database
def test_they_are_neither_asked_nor_let_to_quote(works: Works, pages: ProjectPages) -> None:
    logins = (HOUSEMATE, COAUTHOR, THEIR_HOUSEMATE, NEIGHBOUR)
    merged_in(works.born(), COAUTHOR)
    for n, login in enumerate(logins, 4):
        holds(works, login, "contractor")
        with begin_write() as now:
            firm_actions.register_contractor(works.as_(login), works.firm(n), now)
    works.procuring()
    for login in logins:
        offers = [
            *(offered(pages, login, at, "/quote") for at in ("", "/procurement")),
            'name="amount"' in pages.opens(login, "/quote").html,
            desk_queries.to_quote(works.as_(login), works.now),
            "邀请报价" in pages.letters(login),
        ]
        assert {bool(offer) for offer in offers} == {login == NEIGHBOUR}
    for login in logins[:-1]:
        with pytest.raises(Refused, match="own_proposal"), begin_write() as now:
            procurement_actions.quote(works.as_(login), works.project, Money.yuan(9_000), 20, "", now)


def speaks_for_the_first_firm(works: Works, login: str) -> int:
    holds(works, login, "contractor")
    contractor = firm(works, 1)
    with begin_write() as now:
        change = speaker_actions.propose(works.as_("officer"), contractor, login, "有书面委托", now)
        speaker_actions.confirm(works.as_("finance"), contractor, change.id, now)
    return contractor.id


@pytest.mark.parametrize("login", [HOUSEMATE, COAUTHOR])
def test_a_firm_they_came_to_speak_for_is_not_awarded(works: Works, login: str) -> None:
    merged_in(works.born(), COAUTHOR).registered().procuring().quoted()
    contractor_id = speaks_for_the_first_firm(works, login)
    with pytest.raises(Refused, match="own_proposal"), begin_write() as now:
        award_actions.award(works.as_("officer"), works.project, contractor_id, "报价合理", now)


def test_nor_do_they_come_to_speak_for_its_contractor(works: Works) -> None:
    merged_in(works.born(), COAUTHOR).registered().procuring().quoted().awarded().contracted()
    for login in (HOUSEMATE, COAUTHOR):
        with pytest.raises(Refused, match="speaker_has_a_part"):
            speaks_for_the_first_firm(works, login)


def test_a_letter_sent_in_its_earlier_words_still_reads_in_english(works: Works) -> None:
    msgid = "项目“%(title)s”有一步要由%(holder)s办理，但现任的%(holder)s都是提案人或与承接单位有关联，要回避：请管理员再登记一位。"
    with begin_write() as now:
        inbox.send_notification(
            [works.as_("admin").id], build_message(msgid, title="座椅", holder="财务"), "/", now
        )
    page = Visits(works.app, works.clock).browser("admin").get("/letters", headers={"Accept-Language": "en"})
    assert "Everyone in that role" in page.text


@pytest.mark.parametrize("login", [COAUTHOR, THEIR_HOUSEMATE])
def test_a_firm_they_speak_for_is_not_given_a_mending(works: Works, login: str) -> None:
    finished(works)
    left_unmended(merged_in(works, COAUTHOR))
    holds(works, login, "contractor")
    contractor = firm(works, 2)
    with begin_write() as now:
        change = speaker_actions.propose(works.as_("officer"), contractor, login, "有书面委托", now)
        speaker_actions.confirm(works.as_("finance"), contractor, change.id, now)
    (left,) = retention_queries.defects(works.project, 5)
    repair_args = (left.defect.id, contractor, Money.yuan(100), "催了三次")
    with pytest.raises(Refused, match="own_proposal") as refused, begin_write() as now:
        retention_actions.order_mending(works.as_("officer"), works.project, *repair_args, now)
    assert refused.value.refusal is retention_actions.OF_AUTHOR
    form = Visits(works.app, works.clock).sees("officer", f"/projects/{works.code}/warranty/mend")
    assert (contractor.name in form, firm(works, 3).name in form) == (False, True)


def test_a_firm_is_compared_with_the_author_of_a_merged_part(works: Works) -> None:
    merged_in(works.born(), COAUTHOR).registered(1)
    with begin_write() as now:
        details = works.firm(1, owner=people.secret(works.as_(COAUTHOR).id, "name"))
        firm_actions.register_contractor(works.as_("contractor1"), details, now)
    ties = tie_queries.with_overseers(works.project, firm(works, 1), works.now)
    assert (works.as_(COAUTHOR).id, "author", "name") in {(tie.person, tie.role, tie.why) for tie in ties}
