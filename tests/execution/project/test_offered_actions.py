"""Pages and task lists offer only actions that the user is permitted to take."""

from __future__ import annotations

import pytest

from builders.project_pages import ProjectPages
from builders.projects import SUPERVISOR, Works, link_to_bidder
from builders.warranty import get_contractor
from micro_projects.community.people import actions as people_actions
from micro_projects.execution.contractors import actions as contractor_actions
from micro_projects.execution.contractors import representative_actions
from micro_projects.execution.on_screen.acceptance import feedback_actions
from micro_projects.execution.on_screen.payments import actions as payment_actions
from micro_projects.execution.on_screen.procurement import award_actions
from micro_projects.execution.project import queries
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write
from support.task_lists import list_named_steps, list_project_tasks

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def grant_role(works: Works, login: str, role: str) -> None:
    with begin_write() as now:
        person, place = works.as_(login).id, works.founded.community
        people_actions.add_role_holding(works.as_("admin"), place, person, role, works.today(), None, now)


def list_offered_links(pages: ProjectPages, login: str, at: str, *tails: str) -> list[str]:
    page = pages.opens(login, at).html
    return [tail for tail in tails if f'{pages.works.code}{tail}"' in page]


def buttons(pages: ProjectPages, login: str) -> list[str]:
    steps = (f"/payments/1/{step}" for step in ("verify", "release", "return"))
    return [tail.rpartition("/")[2] for tail in list_offered_links(pages, login, "/payments/1", *steps)]


def test_payment_buttons_are_shown_only_to_permitted_users(works: Works, pages: ProjectPages) -> None:
    works.to_execution().requested("advance", 4_000)
    grant_role(works, "resident20", "supervisor")  # of another project
    for login in ("worker2", "finance"):
        link_to_bidder(works, login)
    assert buttons(pages, "worker1") == buttons(pages, SUPERVISOR) == ["verify", "return"]
    assert buttons(pages, "resident20") == []
    assert buttons(pages, "worker2") == ["return"]
    assert "存在利害关系" in pages.read("worker2", "/payments/1")
    link_to_bidder(works, SUPERVISOR)
    assert buttons(pages, SUPERVISOR) == []
    with begin_write() as now:
        payment_actions.verify_payment(
            works.as_("worker1"), works.project, queries.payment(works.project.id, 1), now
        )
    assert buttons(pages, "finance") == ["return"]


def test_verify_button_is_hidden_from_staff_tied_to_replaced_contractor(
    works: Works, pages: ProjectPages
) -> None:
    link_to_bidder(works.to_execution().verified(1), "worker2")
    works.replaced().requested("advance", 1_200)
    assert (buttons(pages, "worker1"), buttons(pages, "worker2")) == (["verify", "return"], ["return"])


def test_penalty_waiver_is_hidden_from_conflicted_officer(works: Works, pages: ProjectPages) -> None:
    link_to_bidder(works.to_execution(), "officer2")
    works.pass_days(70)
    assert list_offered_links(pages, "officer", "/account", "/account/waive")
    assert not list_offered_links(pages, "officer2", "/account", "/account/waive")


def test_reversal_proposer_is_not_offered_confirmation(works: Works, pages: ProjectPages) -> None:
    works.to_execution().paid("advance", 4_000)
    grant_role(works, "resident20", "finance")
    pages.press("resident20", "/payments/1/reverse", cause="bank", reason="账号不符")
    assert pages.offers("officer", "/payments/1")
    assert not pages.offers("resident20", "/payments/1")


def test_proposal_author_is_not_invited_to_quote(works: Works, pages: ProjectPages) -> None:
    def asked(login: str) -> list[object]:
        links = [list_offered_links(pages, login, at, "/quote") for at in ("", "/procurement")]
        form = 'name="amount"' in pages.opens(login, "/quote").html
        return [
            *links,
            form,
            list_named_steps("projects", works.as_(login), "project.quote"),
            "提交密封报价" in pages.letters(login),
        ]

    grant_role(works.born().registered(1), "resident01", "contractor")
    with begin_write() as now:
        contractor_actions.register_contractor(works.as_("resident01"), works.firm(4), now)
    works.procuring()
    assert all(asked("contractor1"))
    assert not any(asked("resident01"))
    assert "提案人及其同户家人不得承接" in pages.read("resident01", "/quote")


def test_contractor_represented_by_author_cannot_be_awarded(works: Works) -> None:
    grant_role(works.born().registered().procuring().quoted(), "resident01", "contractor")
    contractor = get_contractor(works, 1)
    with begin_write() as now:
        change = representative_actions.propose(
            works.as_("officer"), contractor, "resident01", "有书面委托", now
        )
        representative_actions.confirm(works.as_("finance"), contractor, change.id, now)
    with pytest.raises(Refused, match="own_proposal"), begin_write() as now:
        award_actions.award(works.as_("officer"), works.project, contractor.id, "报价合理", now)


def test_unsigned_contractor_is_not_asked_to_respond_to_termination(
    works: Works, pages: ProjectPages
) -> None:
    works.born().registered().procuring().quoted().awarded().put_to_terminate()
    assert not list_offered_links(pages, "contractor1", "", "/termination/side")


@pytest.mark.each_database
def test_worker_gets_no_task_to_answer_own_feedback(works: Works) -> None:
    grant_role(works.to_execution().verified(1, 2).asked_to_accept(), "resident10", "worker")
    with begin_write() as now:
        feedback_actions.say_impression(works.as_("resident10"), works.project, "夜里不亮", True, None, now)
    for login, expected_tasks in (("resident10", []), ("worker1", ["answer_impression"])):
        assert [row.what for row in list_project_tasks(works.as_(login))] == expected_tasks


@pytest.mark.each_database
def test_an_officer_is_not_asked_to_confirm_their_own_variation(works: Works, pages: ProjectPages) -> None:
    milestone = queries.milestone(works.to_execution().project.id, 2)
    pages.press("officer", "/vary", milestone=milestone.id, direction="more", amount="100", reason="现场变化")
    for login, asked in (("officer", False), ("officer2", True)):
        assert ("vary_officer" in [row.what for row in list_project_tasks(works.as_(login))]) is asked
        assert bool(list_offered_links(pages, login, "", "/variation")) is asked
    assert list_offered_links(pages, "officer", "", "/variation/refuse")
