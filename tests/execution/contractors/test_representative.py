"""Replacing a contractor's representative takes two offices."""

from __future__ import annotations

from io import BytesIO
from typing import TYPE_CHECKING

import pytest
import sqlalchemy as sa

from builders.pictures import PDF, picture
from builders.projects import SUPERVISOR, credit, link_to_bidder
from builders.visitors import Visits
from micro_projects.community.files.exif import ExifData
from micro_projects.community.files.models import File
from micro_projects.community.files.uploads import prepare
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries as people_queries
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.execution.contractors import actions as contractor_actions
from micro_projects.execution.contractors import queries as contractor_queries
from micro_projects.execution.on_screen.milestones import evidence_actions
from micro_projects.execution.project import award_queries, queries
from micro_projects.extensions import db
from micro_projects.web.transactions import begin_write
from support.client import read_refusal

if TYPE_CHECKING:
    from builders.project_pages import ProjectPages
    from builders.projects import Works
    from micro_projects.demo.visitor import Page

pytestmark = [pytest.mark.founded, pytest.mark.integration]
PAGE = f"/contractors/{credit(1)}/speaker"


@pytest.fixture
def visits(works: Works) -> Visits:
    return Visits(works.app, works.clock)


def propose_representative(visits: Visits, login: str = "contractor4", status: int = 200) -> Page:
    return visits.presses(
        "officer", PAGE, "/speaker", status, account=login, reason="原经办人离职，有书面委托"
    )


def get_representative_id() -> int:
    db.session.rollback()
    db.session.expire_all()
    return award_queries.contractor(credit(1)).person_id


def grant_contractor_role(works: Works, login: str) -> None:
    with begin_write() as now:
        person, place = works.as_(login).id, works.founded.community
        people_actions.add_role_holding(
            works.as_("admin"), place, person, "contractor", works.today(), None, now
        )


@pytest.mark.each_database
def test_new_representative_takes_over_after_finance_confirms(
    works: Works, visits: Visits, pages: ProjectPages
) -> None:
    works.to_execution().verified(1)
    details = works.firm(1, holders=("钱股东",))
    with begin_write() as now:
        contractor_actions.register_contractor(works.as_("contractor1"), details, now)
    number = works.requested("milestone", 3_000, 1)
    typed = {name: getattr(details, name) for name in ("name", "credit_code", "address", "phone", "owner")}
    assert (
        "由街道更换经办人" in visits.presses("contractor4", "/contractor", "/contractor", 422, **typed).text
    )
    assert PAGE in visits.opens("officer", f"/contractors/{credit(1)}").html
    assert PAGE not in visits.opens("", f"/contractors/{credit(1)}").html
    assert "/confirm" not in propose_representative(visits).html
    assert get_representative_id() == works.as_("contractor1").id
    assert "请立即告知街道财务" in pages.letters("contractor1")
    assert PAGE in visits.opens("finance", "/desk").html
    visits.presses("finance", PAGE, "/confirm")
    assert PAGE not in visits.opens("finance", "/desk").html
    assert "您不再代表该单位报价" in pages.letters("contractor1")
    assert "即日起由您担任" in pages.letters("contractor4")
    assert "钱股东" in visits.opens("contractor4", "/contractor").html
    assert (
        db.session.scalar(sa.select(sa.func.count()).where(LogEntry.kind == "project.speaker_changed")) == 1
    )
    pages.press("worker1", f"/payments/{number}/return", reason="发票开错了")
    assert "发票开错了" in pages.letters("contractor4")
    assert "milestone:1" not in pages.opens("contractor1", "/payments/new").html
    pages.press("contractor4", "/payments/new", what="milestone:1", amount="3000", number="N2")


def test_ineligible_people_cannot_be_proposed_as_representative(works: Works, visits: Visits) -> None:
    works.to_execution()
    for login in ("resident01", SUPERVISOR, "officer"):
        grant_contractor_role(works, login)
    for login, status, why in (
        ("nobody", 422, "该账号不存在"),
        ("worker1", 422, "没有承接单位岗位"),
        ("contractor2", 422, "已担任某家单位的经办人"),
        ("resident01", 422, "提案人、监督员"),
        (SUPERVISOR, 422, "提案人、监督员"),
        ("officer", 403, "即为新经办人"),
    ):
        assert why in propose_representative(visits, login, status).text
    visits.sees("contractor4", PAGE, 403)
    visits.sends("finance", PAGE, 403, account="contractor4", reason="换人")


def test_stale_or_no_longer_eligible_representative_change_is_rejected(works: Works, visits: Visits) -> None:
    works.registered(1)
    waiting = propose_representative(visits)
    seen = visits.opens("finance", PAGE)
    visits.presses("officer", waiting, "/decline")
    propose_representative(visits, "contractor3")
    visits.presses("finance", seen, "/confirm", 409)
    visits.sends("officer2", f"{PAGE}/confirm", 403)
    works.registered(3)
    assert read_refusal(visits.presses("finance", PAGE, "/confirm", 422)) == "speaks_already"
    visits.presses("finance", PAGE, "/decline")
    assert get_representative_id() == works.as_("contractor1").id


def test_conflicted_finance_cannot_decide_representative_change(works: Works, visits: Visits) -> None:
    with begin_write() as now:
        details = works.firm(1, owner=people_queries.secret(works.as_("finance").id, "name"))
        contractor_actions.register_contractor(works.as_("contractor1"), details, now)
    propose_representative(visits)
    page = visits.opens("finance", PAGE)
    assert read_refusal(page) == "speaker_not_apart"
    change = contractor_queries.open_change(award_queries.contractor(credit(1)).id)
    for step in ("confirm", "decline"):
        assert f"{PAGE}/{step}" not in page.html
        assert (
            read_refusal(visits.sends("finance", f"{PAGE}/{step}", 403, change=change.id))
            == "speaker_not_apart"
        )
    visits.presses("officer", PAGE, "/decline")


@pytest.mark.each_database
def test_staff_with_recorded_bidder_tie_cannot_change_representative(works: Works, visits: Visits) -> None:
    works.to_execution()
    for login in ("officer2", "finance"):
        link_to_bidder(works, login)
    assert 'name="account"' not in visits.opens("officer2", PAGE).html
    visits.sends("officer2", PAGE, 403, account="contractor4", reason="原经办人离职")
    propose_representative(visits)
    assert "更换经办人" not in visits.sees("finance", "/desk")


def test_representative_change_rechecks_conflicts_of_interest(
    works: Works, visits: Visits, pages: ProjectPages
) -> None:
    works.to_execution().verified(1)
    number = works.requested("milestone", 3_000, 1)
    grant_contractor_role(works, "worker1")
    propose_representative(visits, "worker1")
    visits.presses("finance", PAGE, "/confirm")
    assert "由同一个人代表" in pages.read("", "/procurement")
    visits.sends("worker1", f"/projects/{works.code}/payments/{number}/verify", 403)


def test_officer_outside_contractors_project_areas_cannot_change_representative(
    works: Works, visits: Visits
) -> None:
    with begin_write() as now:
        person, place = works.as_("worker9").id, works.founded.other
        people_actions.add_role_holding(
            works.as_("admin"), place, person, "officer", works.today(), None, now
        )
    works.registered(1)
    form = visits.opens("worker9", PAGE)
    works.to_execution()
    visits = Visits(works.app, works.clock)
    assert 'name="account"' in form.html
    assert 'name="account"' not in visits.opens("worker9", PAGE).html
    assert (
        read_refusal(visits.sends("worker9", PAGE, 403, account="contractor4", reason="换人"))
        == "speaker_elsewhere"
    )


def test_new_representative_is_notified_of_failed_inspection(works: Works, pages: ProjectPages) -> None:
    works.to_execution().delivered(1)
    visits = Visits(works.app, works.clock)
    propose_representative(visits)
    visits.presses("finance", PAGE, "/confirm")
    pages.press(SUPERVISOR, "/milestones/1/inspect", passed="no", text="螺丝没有拧紧")
    assert "螺丝没有拧紧" in pages.letters("contractor4")


@pytest.mark.each_database
def test_contractor_file_access_moves_to_new_representative(
    works: Works, visits: Visits, pages: ProjectPages
) -> None:
    def opened(login: str) -> list[int]:
        return [visits.browser(login).get(at).status_code for at in addresses]

    works.to_execution()
    typed = {"what": "advance", "amount": "4000", "number": "N1", "invoice": (BytesIO(PDF), "发票.pdf")}
    pages.press("contractor1", "/payments/new", **typed)
    with begin_write() as now:
        milestone, photo = queries.milestone(works.project.id, 1), prepare(BytesIO(picture()))
        evidence_actions.add(
            works.as_("contractor1"),
            works.project,
            milestone,
            photo,
            "地基",
            ExifData(None, None),
            False,
            now,
        )
    files = db.select(File).filter_by(subject_id=works.project.id).order_by(File.id)
    invoice, shown = db.session.scalars(files).all()[-2:]
    addresses = (f"/files/{invoice.token}/document", f"/files/{shown.token}/480")
    assert (opened("contractor1"), opened("contractor4")) == ([200, 200], [404, 404])
    propose_representative(visits)
    visits.presses("finance", PAGE, "/confirm")
    for login, status in (("contractor1", 404), ("contractor2", 404), ("contractor4", 200), ("finance", 200)):
        assert opened(login) == [status, status], login
        assert (addresses[0] in pages.opens(login, "/payments/1").html) is (status == 200), login
