"""People involved in a project are not assigned objections to it."""

from __future__ import annotations

from inspect import unwrap

import pytest
from sqlalchemy import select

from builders.objections import Objecting, latest_notice
from builders.projects import Works, link_to_bidder
from micro_projects.community.people.household_queries import with_households
from micro_projects.community.people.models import Account
from micro_projects.disclosure.log import random_draws
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.objections import queries as objection_queries
from micro_projects.execution.on_screen.acceptance import feedback_actions
from micro_projects.extensions import db
from micro_projects.server import scheduler
from micro_projects.web.transactions import begin_write
from support.plain_sql import sql
from support.statements import record_statements
from support.terms import end_staff_role, takes_office

pytestmark = [pytest.mark.founded, pytest.mark.each_database, pytest.mark.integration]


def involve_in_project(works: Works, login: str) -> None:
    with begin_write() as now:
        impression = feedback_actions.say_impression(
            works.as_("resident10"), works.project, "不亮", True, None, now
        )
        feedback_actions.answer_impression(works.as_(login), works.project, impression, "本周装灯", now)


@pytest.mark.parametrize(
    ("since", "about"), [(link_to_bidder, ""), (involve_in_project, ""), (involve_in_project, "procedure")]
)
def test_newly_conflicted_handler_loses_task_and_form(works: Works, since, about: str) -> None:
    visits = Objecting(works.to_execution().verified(1, 2).accepted())
    at = visits.takes_up(
        visits.objects("resident10", latest_notice(works.project, "E3"), about or works.code)
    )
    assert visits.handler(at) == "officer2"
    assert at in visits.opens("officer2", "/desk").html
    since(works, "officer2")
    assert at not in visits.opens("officer2", "/desk").html
    page = visits.opens("officer2", at)
    assert ("不得答复该异议" in page.text, "/decide" in page.html) == (True, False)
    assert at in visits.opens("resident10", "/desk").html
    works.pass_days(21)
    assert visits.handler(at) == "district"


@pytest.mark.parametrize("since", [link_to_bidder, involve_in_project])
@pytest.mark.parametrize("other", ["resident12", "district"])
def test_objection_is_reassigned_when_handler_becomes_conflicted(works: Works, since, other: str) -> None:
    visits = Objecting(works.to_execution().verified(1, 2).accepted())
    at = visits.takes_up(visits.objects("resident10", latest_notice(works.project, "E3"), works.code))
    if other != "district":
        takes_office(works.founded, other, "officer", "FT")
    works.pass_days(0)
    assert visits.handler(at) == "officer2"
    since(works, "officer2")
    works.pass_days(1 / 24 if since is link_to_bidder else 0)
    assert at in visits.opens(other, "/desk").html
    assert "改由" in visits.opens("resident10", "/letters").text
    kinds = db.session.scalars(select(LogEntry.kind)).all()
    assert (kinds.count("objection.undecided"), kinds.count("objection.overdue")) == (1, 0)
    visits.sends(other, f"{at}/decide", outcome="rejected", answer="经查不属实。")


@pytest.mark.parametrize(("other", "in_days"), [("resident12", 0), ("district", 0), ("district", 2)])
def test_objection_is_reassigned_when_handler_leaves_office(works: Works, other: str, in_days: int) -> None:
    visits = Objecting(works.to_execution().verified(1, 2).accepted())
    at = visits.takes_up(visits.objects("resident10", latest_notice(works.project, "E3"), works.code))
    if other != "district":
        takes_office(works.founded, other, "officer", "FT")
    end_staff_role(works.founded, "officer2", "officer", in_days)
    if in_days:
        works.pass_days(0)
        assert visits.handler(at) == "officer2"
    works.pass_days(in_days)
    assert at in visits.opens(other, "/desk").html
    assert "已经卸任" in visits.opens("resident10", "/letters").text
    kinds = db.session.scalars(select(LogEntry.kind)).all()
    assert (kinds.count("objection.undecided"), kinds.count("objection.overdue")) == (1, 0)
    visits.sends(other, f"{at}/decide", outcome="rejected", answer="经查不属实。")


def test_handler_with_renewed_term_keeps_objection(works: Works) -> None:
    visits = Objecting(works.to_execution().verified(1, 2).accepted())
    at = visits.takes_up(visits.objects("resident10", latest_notice(works.project, "E3"), works.code))
    end_staff_role(works.founded, "officer2", "officer", 1)
    takes_office(works.founded, "officer2", "officer", "FT", 1)
    works.pass_days(2)
    assert visits.handler(at) == "officer2"


def test_scheduler_checks_handlers_in_batches(works: Works) -> None:
    visits = Objecting(works.to_execution().verified(1, 2).accepted())
    (job,) = [candidate for candidate in scheduler.jobs() if candidate.name == "objection.escalate"]
    for n in range(11, 18):
        visits.objects(f"resident{n}", latest_notice(works.project, "E3"), works.code)
    for n in range(11, 18):
        takes_office(works.founded, f"resident{n}", "officer", "FT")
    works.pass_days(0)
    sql("UPDATE objection SET handler_id = person_id")  # as many handlers as objections
    involve_in_project(works, "officer2")
    query_counts = []
    for _ in range(5):
        with record_statements() as statements:
            assert unwrap(scheduler.due_of)(job, works.now) == []
        query_counts.append(sum("RECURSIVE" in statement for statement in statements))
    assert (query_counts, len(statements)) == ([3, 3, 1, 0, 0], 1)


def test_objection_is_not_assigned_to_authors_household(works: Works) -> None:
    visits = Objecting(works.to_execution().verified(1, 2).accepted())
    end_staff_role(works.founded, "officer2", "officer")
    takes_office(works.founded, "resident02", "officer", "FT")
    at = visits.objects("resident10", latest_notice(works.project, "E3"), works.code)
    assert objection_queries.find(at.rpartition("/")[2]).objection.handler_id != works.as_("resident02").id


def test_conflicted_panel_member_gets_no_objection_task(works: Works) -> None:
    visits = Objecting(works.to_execution().verified(1, 2).accepted())
    for login, role in (("officer2", "officer"), ("district", "district")):
        end_staff_role(works.founded, login, role)
    at = visits.objects("resident10", latest_notice(works.project, "E3"), works.code)
    works.pass_days(2)
    objection = objection_queries.find(at.rpartition("/")[2]).objection
    for login in ("worker1", "affairs"):
        with begin_write() as now:
            random_draws.enter_number(
                works.as_(login), objection_queries.panel_draws(objection)[0], "582", now
            )
    logins = select(Account.login).where(
        Account.person_id.in_([member.person_id for member in objection_queries.panel(objection)])
    )
    first, *others = db.session.scalars(logins).all()
    home = with_households([works.as_(first).id])  # a tie is a household's, and two may be drawn from one
    second = next(login for login in others if works.as_(login).id not in home)
    link_to_bidder(works, first)
    for login in (first, second):
        assert (at in visits.opens(login, "/desk").html) is (login == second)
        assert (f"{at}/acknowledge" in visits.opens(login, at).html) is (login == second)


def test_handler_with_conflicted_housemate_loses_task(works: Works) -> None:
    visits = Objecting(works.to_execution().verified(1, 2).accepted())
    end_staff_role(works.founded, "officer2", "officer")
    takes_office(works.founded, "resident12", "officer", "FT")
    at = visits.objects("resident10", latest_notice(works.project, "E3"), works.code)
    assert at in visits.opens("resident12", "/desk").html
    link_to_bidder(works, "resident11")
    assert "不得答复该异议" in visits.opens("resident12", at).text
    assert at not in visits.opens("resident12", "/desk").html
