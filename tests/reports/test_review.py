"""From the auditor's queue to a project's evidence and on to a filled finding."""

import re
from datetime import timedelta
from html import unescape
from io import BytesIO

import pytest

from builders.bank import Bank
from builders.objections import Objecting, latest_notice
from builders.simplified import TEA, Batch
from builders.visitors import Visits
from micro_projects.community.files.actions import attach_file, prepare
from micro_projects.community.people.actions import add_role_holding
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.discussion.opinions.review_actions import Review, review_proposal
from micro_projects.demo.pictures import illustrate
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.reports.compliance.queries import load_report
from micro_projects.reports.scope import load_scope
from micro_projects.web.transactions import begin_write
from support.statements import record_statements

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def find_link(visits, flag, mark):
    """Return the dashboard's link from a flag's first lead, or None if the flag has left the queue."""
    lead = visits.opens("auditor", "/audit").html.partition(f'data-lead="{flag}"')[2]
    link = re.search(rf'href="([^"]+)"[^>]*\sdata-{mark}', lead)
    return link and unescape(link[1])


def read_draft(visits, url, login="auditor"):
    (form,) = (form for form in visits.opens(login, url).forms if "/findings/new" in form.action)
    return form


@pytest.mark.each_database
def test_late_steps_lead_to_their_dates_and_leave_the_queue_with_a_finding(inside, clock, founded):
    batch = Batch(inside, clock, founded)
    batch.begin(Ruleset(procedure="simplified"))
    proposal = batch.seconded(TEA, "resident01")
    batch.go_to(clock.now() + timedelta(days=16))
    with begin_write() as now:
        review_proposal(batch.as_("officer"), proposal, Review(True, "已询价。"), now)
    batch.close_window()
    notice = latest_notice(proposal, "D1")
    visits = Objecting(batch)
    objection = visits.objects("resident05", notice, proposal.code)
    batch.go_to(notice.ends_at + timedelta(hours=1))
    visits.sends("resident05", f"{objection}/withdraw")
    batch.clear_notice(proposal, "D1")
    batch.meet_conditions(proposal)
    for kind in ("D2", "D3"):
        batch.carry_all()
        batch.clear_notice(proposal, kind)
    batch.approve(proposal)

    visits = Visits(inside, clock)
    review = f"/audit/projects/{proposal.code}"
    assert find_link(visits, "overdue_step", "evidence") == f"{review}#step-1"
    assert find_link(visits, "overdue_objection", "evidence") == f"{review}#step-2"
    assert not find_link(visits, "missing_notice", "evidence")
    assert f'"{review}#step-1"' in visits.opens("auditor", "/reports/QH/2026/disclosures").html
    assert review not in visits.opens("", "/reports/QH/2026/disclosures").html
    steps = re.split(r'id="(?:step-\d|money)"', visits.opens("auditor", review).html)[1:7]
    (row,) = load_report(load_scope("QH", 2026), clock.now()).rows
    leads = [re.findall(r'data-lead="(?!hung)', step) for step in steps]
    assert list(map(len, leads)) == [len(cell.failures) for cell in row.cells]
    assert f'href="{objection}"' in steps[1]

    form = read_draft(visits, find_link(visits, "overdue_step", "raise"))
    assert (
        form.values["text"].strip()
        == "初审应于2026年3月30日前（含当日）办结，实际于2026年4月1日办结，逾期2天。"
    )
    assert "逾期2天" in steps[0]
    assert (form.values["office"], form.values["amount"]) == ("officer", "")
    finding = visits.sends("auditor", form.action, **form.values)
    assert not find_link(visits, "overdue_step", "raise")
    assert "已登记问题" in visits.sees("auditor", review)
    assert f'href="{finding}"' in visits.opens("auditor", form.action).html
    visits.sends("auditor", f"{finding}/drop", text="提错了。")
    assert find_link(visits, "overdue_step", "raise")


@pytest.fixture
def bank(inside, clock, founded):
    """A project that skipped its notices, with a payment that three people signed within a minute."""
    builder = Bank(inside, clock, founded)
    builder.begin()
    builder.oversee()
    builder.to_execution().paid("advance", 4_000)
    return builder


def test_payment_lead_fills_in_a_finding_for_the_areas_auditors_only(bank):
    with begin_write() as now:
        outsider = bank.as_("resident50").id
        add_role_holding(CLOCK_ACTOR, bank.founded.other, outsider, "auditor", bank.today(), None, now)
    visits = Visits(bank.app, bank.clock)
    review = f"/audit/projects/{bank.code}"
    assert "没有发布记录：提议公开、商议公开、决议公开。" in visits.sees("auditor", "/audit")
    assert f'<h3><a href="{review}">{bank.project.title}</a>' in visits.opens("auditor", "/audit").html
    payment = visits.opens("auditor", review).html.partition('id="payment-1"')[2].partition("</li>")[0]
    assert all(bank.as_(login).name in payment for login in ("worker1", "finance"))
    url = find_link(visits, "hasty", "raise")
    form = read_draft(visits, url)
    assert (form.values["amount"], form.values["office"]) == ("", "finance")
    assert not read_draft(visits, url, "affairs").values["text"].strip()
    for login in ("officer", "affairs", "resident50"):
        visits.sees(login, review, 403)
    for search in ("/audit/projects?q=", "/audit/journal?code="):
        assert bank.code in visits.sees("auditor", search + bank.project.title[1:])
        assert bank.code not in visits.sees("auditor", search + "别的项目")
        assert bank.code not in visits.sees("resident50", search + bank.project.title[1:])

    stale = form.action.replace("lead=", "lead=0")
    visits.sees("auditor", stale, 404)
    visits.sends("auditor", stale, **form.values)
    assert find_link(visits, "hasty", "raise")


def test_review_needs_no_more_queries_for_more_payments_and_projects(bank):
    visits = Visits(bank.app, bank.clock)
    review = f"/audit/projects/{bank.code}"

    def count_queries():
        visits.sees("auditor", review)
        with record_statements() as statements:
            visits.sees("auditor", review)
        return len(statements)

    before = count_queries()
    bank.verified(1, 2).paid("milestone", 3_000, 1, "20000001").paid("milestone", 1_000, 2, "20000002")
    bank.born(who="resident02").born(who="resident03")
    assert count_queries() == before


def test_review_offers_private_files_only_during_an_audit(bank):
    project = bank.project
    scan = prepare(BytesIO(illustrate("发票")))
    with begin_write() as now:
        owner = (project.ref, project.place_id, project.path)
        token = attach_file(bank.as_("worker1"), scan, *owner, "发票", now, public=False).token
    visits = Visits(bank.app, bank.clock)
    review = f"/audit/projects/{bank.code}"
    assert token not in visits.opens("auditor", review).html
    today = bank.today()
    term = {"since": today, "until": today, "ends": today + timedelta(days=30)}
    visits.sends("auditor", "/audits/new", place="FT", title="付款审计", questions="发票是否属实", **term)
    assert f'action="/audit/files/{token}"' in visits.opens("auditor", review).html
