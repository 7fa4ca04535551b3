"""Objections and answers that reach the site late, and answers that accept the point."""

from datetime import timedelta
from io import BytesIO

import pytest
from pypdf import PdfReader

from builders.objections import Objecting, latest_notice
from builders.projects import Works
from builders.proposals import Story
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places.queries import due_after
from micro_projects.disclosure.log.queries import entries_of
from micro_projects.disclosure.objections import queries
from micro_projects.web.formatting import ZONE, day

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def story(inside, clock, founded):
    return Story(inside, clock, founded).begin()


def call(visits, notice, status=303, **fields):
    fields = {"about": "procedure", "text": "灯太亮。", "channel": "phone"} | fields
    return visits.sends("worker2", f"/notices/{notice.code}/enter", status, **fields)


def find(url):
    return queries.find(url.rpartition("/")[2]).objection


@pytest.mark.parametrize("is_accepted", [True, False], ids=["accepted", "lapsed"])
def test_accepted_point_keeps_its_day_and_its_appeal_and_is_never_called_rejected(story, is_accepted):
    proposal = story.advanced()
    visits, notice = Objecting(story), latest_notice(proposal, "D2")
    url = visits.takes_up(visits.objects("resident11", notice, proposal.code))
    answered_on = story.now.astimezone(ZONE).date()
    visits.days(3)
    answer = {"outcome": "heeded", "answer": "加装灯罩。"}
    visits.sends(
        visits.handler(url), f"{url}/decide", 422, given_on=answered_on - timedelta(days=1), **answer
    )
    visits.sends(visits.handler(url), f"{url}/decide", given_on=answered_on, **answer)
    assert find(url).due_at == due_after(story.now, 3)
    page = visits.sees("resident11", url)
    assert (day(answered_on) in page, "不同意答复的理由" in page, "不成立" in page) == (True, True, False)
    if is_accepted:
        visits.sends("resident11", f"{url}/accept")
    visits.days(10)
    assert find(url).state == "settled"
    assert "不成立" not in visits.sees("", url) + "".join(
        entry.sentence for entry in entries_of(proposal.ref)
    )
    assert visits.opens("", f"/proposals/{proposal.code}").link(url)


def test_late_call_is_led_to_a_note(story):
    proposal = story.advanced()
    visits, notice = Objecting(story), latest_notice(proposal, "D2")
    visits.days(20)
    page = call(visits, notice, 409, name="赵六", box_on=notice.posted_at.astimezone(ZONE).date())
    note_url = f"/corrections/{proposal.code}/note/1"
    assert ("请勿登记为来信" in page, note_url in page, "灯太亮。" in page) == (True, True, True)
    assert "添加补充说明" in visits.sees("worker2", note_url)


def test_name_on_the_roll_is_found_despite_spaces_or_a_new_phone(story):
    visits, notice = Objecting(story), latest_notice(story.advanced(), "D2")
    resident_id = story.as_("resident11").id
    name = " ".join(people_queries.secret(resident_id, "name"))
    by_new_phone = find(call(visits, notice, name=name, phone="13900001234"))
    assert (by_new_phone.standing, by_new_phone.person_id != resident_id) == ("roll", True)
    assert find(call(visits, notice, name=name)).person_id == resident_id
    assert "名册上没有这个姓名" in call(visits, notice, 422, name="查无此人")


def test_dossier_has_the_answer_but_not_the_objectors_words(inside, clock, founded):
    works = Works(inside, clock, founded)
    works.begin()
    works.oversee()
    works.to_execution().verified(1, 2).accepted()
    visits = Objecting(works)
    url = visits.takes_up(visits.objects("resident11", latest_notice(works.project, "E3"), works.code))
    visits.decides(url, "heeded")
    pages = PdfReader(BytesIO(visits.browser("").get(f"/projects/{works.code}/dossier.pdf").data)).pages
    text = "".join("".join(page.extract_text().split()) for page in pages)
    assert all(words in text for words in (find(url).code, "意见已采纳", "经查属实。"))
    assert "我不同意" not in text
