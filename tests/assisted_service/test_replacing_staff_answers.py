"""What staff enter for a resident is labelled, and the resident is told and can replace it."""

from datetime import timedelta

import pytest

from builders import counter
from builders.objections import Objecting, latest_notice
from builders.projects import Works
from builders.warranty import get_contractor
from micro_projects.community.people import queries as people_queries
from micro_projects.deliberation.discussion.comments.actions import comment, revise
from micro_projects.disclosure.objections.actions import ObjectionInput, enter_objection
from micro_projects.execution.on_screen.acceptance.feedback_actions import say_impression
from micro_projects.execution.on_screen.procurement.award_actions import award
from micro_projects.proposals.proposal.actions import second
from micro_projects.web.transactions import begin_write
from support.integrity_checks import findings

pytestmark = [pytest.mark.founded, pytest.mark.integration]
RESIDENT = "resident30"


@pytest.fixture
def works(inside, clock, founded):
    scenario = Works(inside, clock, founded)
    scenario.begin()
    scenario.oversee()
    return scenario


def get_entry(works):
    return people_queries.entry_of(works.as_(RESIDENT).id)


def test_resident_disowns_a_second_and_can_give_it_after_all(works):
    proposal, visits = works.submitted(), Objecting(works)
    url = f"/proposals/{proposal.code}"
    with begin_write() as now:
        second(works.as_("worker1"), proposal, now, entry=get_entry(works))
    assert "1人由工作人员代为登记" in visits.sees("", url)
    assert "工作人员已代您附议" in visits.sees(RESIDENT, "/letters")
    visits.sends("resident31", f"{url}/second/revise", 409)
    assert "1人声明附议并非本人意愿" in visits.presses(RESIDENT, url, "/revise").text
    counter.refresh_session()
    assert (proposal.seconds, findings()) == (0, [])
    assert "您已经附议过" in visits.presses(RESIDENT, url, "/revise").text
    counter.refresh_session()
    assert proposal.seconds == 1


def test_resident_rewrites_a_comment(works):
    proposal, visits = works.deliberating(), Objecting(works)
    url = f"/proposals/{proposal.code}/discussion"
    with begin_write() as now:
        row = comment(works.as_("worker1"), proposal, "for", "很好。", now, entry=get_entry(works))
    assert "工作人员代写" in visits.sees("", url)
    assert "工作人员已代您对" in visits.sees(RESIDENT, "/letters")
    with begin_write() as now:
        revise(works.as_(RESIDENT), proposal, row, "我没有这样说。", now, correcting=True)
    assert "本人已修改" in visits.sees("", url)


def test_residents_own_feedback_replaces_the_workers(works):
    visits = Objecting(works.to_execution().verified(1, 2).asked_to_accept())
    url = f"/projects/{works.code}/acceptance"
    with begin_write() as now:
        say_impression(
            works.as_("worker1"), works.project, "很好。", False, None, now, entry=get_entry(works)
        )
    assert "工作人员代写" in visits.sees("", url)
    assert "工作人员已代您对" in visits.sees(RESIDENT, "/letters")
    with begin_write() as now:
        say_impression(works.as_(RESIDENT), works.project, "灯不亮。", True, None, now)
    assert "以本人此后的反馈为准" in visits.sees("", url)


def test_objector_renews_what_a_worker_withdrew_after_the_period(works):
    works.born().registered().procuring().quoted()
    with begin_write() as now:
        award(works.as_("officer"), works.project, get_contractor(works, 1).id, "最低", now)
        notice, content = latest_notice(works.project, "E1"), ObjectionInput(works.project.ref, "太贵。")
        code = enter_objection(
            works.as_("worker1"), notice, content, "", "", None, now, person_id=works.as_(RESIDENT).id
        ).code
    works.pass_days(14)
    visits, url = Objecting(works), f"/objections/{code}"
    visits.sends("worker1", f"{url}/withdraw")
    works.pass_days(1)
    works.clock.forward(timedelta(hours=1))
    assert "由工作人员代提出人撤回" in visits.sees("", url)
    visits.sends("worker1", f"{url}/renew", 403)
    renewed = visits.presses(RESIDENT, url, "/renew")
    assert "暂缓" in renewed.text
    visits.sends("worker1", f"{renewed.path}/withdraw", 403)
    visits.sends(RESIDENT, f"{url}/renew", 409)
    assert findings() == []
