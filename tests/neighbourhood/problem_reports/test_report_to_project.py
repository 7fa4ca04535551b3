"""A costly streetlamp report becomes an approved project, is rated unsolved and is reported again."""

from __future__ import annotations

from datetime import timedelta

import pytest
from neighbourhood.test_pages import latest_request, signed_in, text

from builders.problem_reports import Neighbourhood
from micro_projects.community.people.queries import entry_of
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.demo.visitor import Page
from micro_projects.disclosure.log.models import ContentPart
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.neighbourhood.service_requests import queries
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.proposals.proposal import actions as proposal_actions
from micro_projects.proposals.proposal.queries import by_code
from micro_projects.proposals.screening import decision_actions
from micro_projects.proposals.screening.decision_actions import Ruling
from micro_projects.supervision.evaluations import hookspecs as evaluation_hookspecs
from micro_projects.web.preview import SEEN
from micro_projects.web.transactions import begin_write
from support.client import read_refusal

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def create_costly_report(here: Neighbourhood, client) -> ServiceRequest:
    """A lamp that the sub-district may not pay for."""
    code = here.trouble().code
    fields = {"price-text": "要新立一根灯杆，两万多"}
    assert signed_in(client, "officer").post(f"/matters/{code}/price", data=fields).status_code == 303
    return queries.by_code(code)


@pytest.mark.each_database
def test_report_timeline_spans_proposal_project_and_follow_up_report(here: Neighbourhood, client) -> None:
    here.begin()
    report = create_costly_report(here, client)
    here.matter_code = report.code
    assert "由大家决定" in text(signed_in(client, "resident01").get(f"/matters/{report.code}"))
    proposal = here.selected()  # whoever drafts does it with the one press
    assert here.read(report).state == "proposed"
    with begin_write() as now:
        ruling = Ruling(True, "街办〔2026〕3 号", here.today(), "")
        decision_actions.decide(here.as_("officer"), by_code(proposal.code), ruling, now)
    assert here.read(report).state == "built"
    here.code = proposal.code
    with begin_write() as now:
        evaluation_hookspecs.project_judged_unsolved.emit(here.project, CLOCK_ACTOR, now)
    again = latest_request()
    for code in (report.code, again.code):
        page = text(client.get(f"/matters/{code}"))
        line = page.partition("办理经过")[2].partition("</ol>")[0]
        steps = ("反映", "需要资金", "转为提案", "提案已提交", "D2", "入选", "审定立项", "未解决，重新反映")
        places = [line.find(step) for step in steps]
        assert -1 not in places, (steps[places.index(-1)], line)
        assert places == sorted(places)
    page = text(client.get(f"/proposals/{proposal.code}"))
    assert f"/matters/{report.code}" in page


def test_reporter_who_drafts_proposal_stays_anonymous_on_report_page(here: Neighbourhood, client) -> None:
    here.begin()
    url = f"/matters/{create_costly_report(here, client).code}"
    assert "提案人将与反映内容一并公开" in signed_in(client, "resident05").get(url).text
    assert client.post(f"{url}/propose").status_code == 303
    client.post("/sign-out")
    page = text(client.get(url))
    assert "已经转为提案" not in page
    assert here.as_("resident05").name not in page


@pytest.mark.parametrize("at_counter", [False, True])
def test_worker_can_draft_proposal_only_for_assisted_reporter(
    here: Neighbourhood, client, at_counter: bool
) -> None:
    here.begin()
    entry = entry_of(here.as_("resident05").id)
    report = here.trouble(who="worker2", resident=entry) if at_counter else here.trouble()
    url = f"/matters/{report.code}"
    assert signed_in(client, "officer").post(f"{url}/price", data={"price-text": "两万多"}).status_code == 303
    offered = f"{url}/propose" in signed_in(client, "worker1").get(url).text
    sent = client.post(f"{url}/propose")
    theirs = "路灯不亮" in client.get(f"/c/FT-LH/counter/{entry.code}").text
    assert (theirs, offered) == (at_counter, at_counter)
    assert sent.status_code == (303 if at_counter else 409)


def test_draft_from_report_is_prefilled_and_withdrawal_reopens_report(here: Neighbourhood, client) -> None:
    here.begin()
    report = create_costly_report(here, client)
    sent = signed_in(client, "resident05").post(f"/matters/{report.code}/propose")
    assert sent.status_code == 303
    page = text(client.get(sent.headers["Location"]))
    assert "路灯不亮（第1网格）" in page
    assert "要新立一根灯杆" in page
    assert client.post(f"/matters/{report.code}/propose").location == sent.location
    assert (here.read(report).state, here.read(report).proposal_id) == ("costly", None)
    here.matter_code = report.code
    code = here.submitted(who="resident05").code
    assert signed_in(client, "resident06").post(f"/matters/{report.code}/propose").status_code == 409
    draft = db.session.get_one(ServiceRequest, report.id).proposal_id
    with begin_write() as now:  # thought better of it
        assert by_code(code).id == draft
        proposal_actions.withdraw(here.as_("resident05"), by_code(code), now)
    report = here.read(report)
    assert (report.state, report.office) == ("dispatched", "officer")


def test_costly_report_without_proposal_escalates_after_four_weeks(here: Neighbourhood, client) -> None:
    report = create_costly_report(here, client)
    refused = signed_in(client, "resident05").post(f"/matters/{report.code}/propose")
    assert refused.status_code == 409  # no cycle collects proposals
    assert read_refusal(text(refused)) == "matter_no_cycle"
    here.clock.forward(timedelta(days=1))
    assert here.read(report).state == "costly"
    here.pass_days(28)
    report = here.read(report)
    assert (report.state, report.office) == ("dispatched", "district")


def test_council_resolved_project_is_not_described_as_chosen_by_residents(
    here: Neighbourhood, client
) -> None:
    here.begin(Ruleset(resolve_by="council"))
    here.matter_code = create_costly_report(here, client).code
    proposal = here.selected()
    with begin_write() as now:
        ruling = Ruling(True, "街办〔2026〕3 号", here.today(), "")
        decision_actions.decide(here.as_("officer"), by_code(proposal.code), ruling, now)
    inbox_text = text(signed_in(client, "resident05").get("/letters"))
    log = b" ".join(part.body for part in db.session.query(ContentPart)).decode(errors="ignore")
    for content, by_residents, by_council in (
        (inbox_text, "经居民投票入选", "经居民议事会表决入选"),
        (log, "由居民选上", "由居民议事会表决选上"),
    ):
        assert (by_residents in content, "商议和投票" in content) == (False, False)
        assert by_council in content


def test_marking_report_costly_can_be_confirmed_after_delay(here: Neighbourhood, client) -> None:
    url, officer = f"/matters/{here.trouble().code}/price", signed_in(client, "officer")
    officer.confirms = False
    preview = officer.post(url, data={"price-text": "两万多"})
    (form,) = (
        candidate
        for candidate in Page(preview.request.url, 200, preview.text).forms
        if SEEN in candidate.offered
    )
    here.clock.forward(timedelta(seconds=20))
    assert officer.post(url, data=form.values).status_code == 303
    assert latest_request().due_at >= here.now + timedelta(weeks=4)
