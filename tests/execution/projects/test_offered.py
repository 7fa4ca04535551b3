"""What a page or a desk offers is not refused to its reader for who they are."""

from __future__ import annotations

import pytest

from makers.project_pages import ProjectPages
from makers.projects import SUPERVISOR, Works, tied
from makers.warranty import firm
from micro_projects.community.people import actions as people_actions
from micro_projects.execution import desk_queries
from micro_projects.execution.acceptance import impression_actions
from micro_projects.execution.firms import actions as firm_actions
from micro_projects.execution.firms import speaker_actions
from micro_projects.execution.payments import actions as payment_actions
from micro_projects.execution.procurement import award_actions
from micro_projects.execution.project import queries
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def holds(works: Works, login: str, role: str) -> None:
    with begin_write() as now:
        person, place = works.as_(login).id, works.founded.community
        people_actions.add_role_holding(works.as_("admin"), place, person, role, works.today(), None, now)


def offered(pages: ProjectPages, login: str, at: str, *tails: str) -> list[str]:
    page = pages.opens(login, at).html
    return [tail for tail in tails if f'{pages.works.code}{tail}"' in page]


def buttons(pages: ProjectPages, login: str) -> list[str]:
    steps = (f"/payments/1/{step}" for step in ("verify", "release", "return"))
    return [tail.rpartition("/")[2] for tail in offered(pages, login, "/payments/1", *steps)]


def test_a_payments_buttons_are_for_who_may_press_them(works: Works, pages: ProjectPages) -> None:
    works.to_execution().requested("advance", 4_000)
    holds(works, "resident20", "supervisor")  # of another project
    for login in ("worker2", "finance"):
        tied(works, login)
    assert buttons(pages, "worker1") == buttons(pages, SUPERVISOR) == ["verify", "return"]
    assert buttons(pages, "resident20") == []
    assert buttons(pages, "worker2") == ["return"]
    assert "有利害关系" in pages.read("worker2", "/payments/1")
    tied(works, SUPERVISOR)
    assert buttons(pages, SUPERVISOR) == []
    with begin_write() as now:
        payment_actions.verify_payment(
            works.as_("worker1"), works.project, queries.payment(works.project.id, 1), now
        )
    assert buttons(pages, "finance") == ["return"]


def test_nor_for_who_is_tied_to_the_firm_that_was_replaced(works: Works, pages: ProjectPages) -> None:
    tied(works.to_execution().verified(1), "worker2")
    works.replaced().requested("advance", 1_200)
    assert (buttons(pages, "worker1"), buttons(pages, "worker2")) == (["verify", "return"], ["return"])


def test_who_is_tied_to_the_firm_is_not_offered_to_waive_its_penalty(
    works: Works, pages: ProjectPages
) -> None:
    tied(works.to_execution(), "officer2")
    works.pass_days(70)
    assert offered(pages, "officer", "/account", "/account/waive")
    assert not offered(pages, "officer2", "/account", "/account/waive")


def test_who_said_that_a_payment_came_back_is_not_offered_to_confirm_it(
    works: Works, pages: ProjectPages
) -> None:
    works.to_execution().paid("advance", 4_000)
    holds(works, "resident20", "finance")
    pages.press("resident20", "/payments/1/reverse", cause="bank", reason="账号不符")
    assert offered(pages, "officer", "", "/payments/1")
    assert not offered(pages, "resident20", "", "/payments/1")


def test_the_author_is_not_asked_to_quote(works: Works, pages: ProjectPages) -> None:
    def asked(login: str) -> list[object]:
        links = [offered(pages, login, at, "/quote") for at in ("", "/procurement")]
        form = 'name="amount"' in pages.opens(login, "/quote").html
        return [
            *links,
            form,
            desk_queries.to_quote(works.as_(login), works.now),
            "提交密封报价" in pages.letters(login),
        ]

    holds(works.born().registered(1), "resident01", "contractor")
    with begin_write() as now:
        firm_actions.register_contractor(works.as_("resident01"), works.firm(4), now)
    works.procuring()
    assert all(asked("contractor1"))
    assert not any(asked("resident01"))
    assert "提案人不能承接" in pages.read("resident01", "/quote")


def test_nor_awarded_once_they_speak_for_a_firm_that_quoted(works: Works) -> None:
    holds(works.born().registered().procuring().quoted(), "resident01", "contractor")
    contractor = firm(works, 1)
    with begin_write() as now:
        change = speaker_actions.propose(works.as_("officer"), contractor, "resident01", "有书面委托", now)
        speaker_actions.confirm(works.as_("finance"), contractor, change.id, now)
    with pytest.raises(Refused, match="own_proposal"), begin_write() as now:
        award_actions.award(works.as_("officer"), works.project, contractor.id, "报价合理", now)


def test_a_firm_without_a_contract_is_not_asked_for_its_side(works: Works, pages: ProjectPages) -> None:
    works.born().registered().procuring().quoted().awarded().put_to_terminate()
    assert not offered(pages, "contractor1", "", "/termination/side")


@pytest.mark.each_database
def test_a_worker_is_not_asked_to_answer_the_fault_they_named(works: Works) -> None:
    holds(works.to_execution().verified(1, 2).asked_to_accept(), "resident10", "worker")
    with begin_write() as now:
        impression_actions.say_impression(works.as_("resident10"), works.project, "夜里不亮", True, None, now)
    for login, expected_tasks in (("resident10", []), ("worker1", ["answer_impression"])):
        assert [row.what for row in desk_queries.waiting_for(works.as_(login))] == expected_tasks


@pytest.mark.each_database
def test_an_officer_is_not_asked_to_confirm_their_own_variation(works: Works, pages: ProjectPages) -> None:
    milestone = queries.milestone(works.to_execution().project.id, 2)
    pages.press("officer", "/vary", milestone=milestone.id, direction="more", amount="100", reason="现场变化")
    for login, asked in (("officer", False), ("officer2", True)):
        assert ("vary_officer" in [row.what for row in desk_queries.waiting_for(works.as_(login))]) is asked
        assert bool(offered(pages, login, "", "/variation")) is asked
    assert offered(pages, "officer", "", "/variation/refuse")
