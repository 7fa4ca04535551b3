"""A timely letter that is found late is an objection only while upholding it can change something."""

from __future__ import annotations

import re

import pytest
from sqlalchemy import select

from builders import counter
from builders.objections import Objecting, latest_notice
from builders.project_pages import ProjectPages
from builders.projects import Works
from builders.warranty import get_contractor, start_third_party_repair
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.data_retention.rules import ERASED, KEPT
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.objections import queries
from micro_projects.disclosure.objections.models import Objection
from micro_projects.execution.on_screen.contracts import variation_actions
from micro_projects.extensions import db
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]

PETITION = "请按信访来信登记"


@pytest.fixture
def works(inside, clock, founded) -> Works:
    scenario = Works(inside, clock, founded)
    scenario.begin()
    scenario.oversee()
    return scenario


def varied(works: Works) -> None:
    pages = ProjectPages(works.to_execution())
    pages.vary(2_000)
    pages.carried()
    with begin_write() as now:
        variation_actions.confirm_variation(works.as_("officer"), works.project, now)


def awarded(works: Works) -> None:
    works.born().registered().procuring().quoted()
    ProjectPages(works).press("officer", "/award", contractor=get_contractor(works, 1).id, reason="最低")


@pytest.mark.parametrize(("kind", "corrected"), [("E6", False), ("E6", True), ("E7", False)])
def test_late_letter_is_refused_once_subject_took_effect(works: Works, kind: str, corrected: bool) -> None:
    varied(works) if kind == "E6" else start_third_party_repair(ProjectPages(works))
    visits, first = Objecting(works), latest_notice(works.project, kind)
    if corrected:
        visits.decides(visits.takes_up(visits.objects("resident11", first, "procedure")), "fact")
    works.pass_days(20)
    assert PETITION in visits.letter(first, "procedure", 409)
    sentences = [
        entry.sentence
        for entry in log_queries.entries_of(works.project.ref)
        if f"-{kind}" in entry.subject_code
    ]
    assert not any("仍然作数" in sentence for sentence in sentences)


@pytest.mark.each_database
def test_late_letter_on_corrected_notice_is_refused_once_contract_is_signed(works: Works) -> None:
    awarded(works)
    visits, first = Objecting(works), latest_notice(works.project, "E1")
    visits.decides(visits.takes_up(visits.objects("resident11", first, "procedure")), "fact")
    works.pass_days(14)
    assert not queries.moved_on(first.id, None)
    works.pass_days(1)
    works.contracted()
    assert PETITION in visits.letter(first, "procedure", 409)


@pytest.mark.each_database
def test_outside_objector_is_anonymized_three_years_after_objection_ends(works: Works) -> None:
    awarded(works)
    visits, notice = Objecting(works), latest_notice(works.project, "E1")
    works.pass_days(1)
    ended, still_open = (visits.letter(notice, "procedure") for _ in range(2))
    visits.sends("worker2", f"{ended}/withdraw")
    gone, kept = (queries.find(at.rpartition("/")[2]).objection.person_id for at in (ended, still_open))
    visits.days(KEPT.days - 1)
    assert people_queries.secret(gone, "name") == "赵六"
    visits.days(1)
    assert (people_queries.key_of(gone), people_queries.secret(kept, "name")) == (None, "赵六")
    texts = dict(db.session.execute(select(Objection.person_id, Objection.text)).all())
    assert (texts[gone], texts[kept] == ERASED) == (ERASED, False)
    assert "撤回" in visits.sees("", ended)


def test_objector_is_matched_to_roll_by_name_and_shared_phone(works: Works) -> None:
    awarded(works)
    visits, notice = Objecting(works), latest_notice(works.project, "E1")
    counter.add_resident(visits, national_id="E12345678", name="王建国")
    resident = counter.add_resident(visits)
    fields = {"about": "procedure", "text": "不同意。", "name": counter.NAME, "phone": counter.PHONE}
    at = visits.sends("worker2", f"/notices/{notice.code}/enter", channel="counter", **fields)
    objection = queries.find(at.rpartition("/")[2]).objection
    assert (objection.person_id, objection.standing) == (resident, "roll")


def test_resubmitted_objection_is_saved_once(works: Works) -> None:
    awarded(works)
    visits, notice = Objecting(works), latest_notice(works.project, "E1")
    fields = {"about": "procedure", "text": "不同意。", "name": "赵六", "affected": "住在隔壁"}
    for page in ("first", "drawn anew"):
        visits.sends("worker2", f"/notices/{notice.code}/enter", channel="counter", once=page, **fields)
    assert len(queries.of_notice(notice.id)) == 1


@pytest.mark.each_database
def test_objection_made_by_phone_is_recorded_as_such(works: Works) -> None:
    awarded(works)
    visits = Objecting(works)
    notice = latest_notice(works.project, "E1")
    fields = {"about": "procedure", "text": "地点写错了。", "name": "王阿姨", "affected": "我住8栋"}
    at = visits.sends("worker2", f"/notices/{notice.code}/enter", channel="phone", **fields)
    assert queries.find(at.rpartition("/")[2]).objection.channel == "phone"
    page = visits.sees("worker2", at)
    assert "电话" in page
    assert re.search(r"收到[^：]{0,25}\d:\d\d ?登记", page)
