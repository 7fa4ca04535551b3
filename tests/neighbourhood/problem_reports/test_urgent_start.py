"""An approved urgent repair starts at once; its notices hold the payment."""

import io
from dataclasses import replace
from types import SimpleNamespace

import pytest
from execution.on_screen.services_and_goods.test_repairs import RULES
from neighbourhood.problem_reports.test_urgent import ratify
from onboarding.test_standalone_council import CYCLE, Council
from sqlalchemy.exc import IntegrityError

from builders import papers
from builders.objections import Objecting, latest_notice
from builders.projects import SUPERVISOR
from builders.purchases import ProjectForms, make_uploads
from builders.sole_community import PLACE
from micro_projects.cycles.presets import PRESETS
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.project import award_queries
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.neighbourhood.problem_reports.rules import suggests_danger
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.reports.compliance.queries import load_report
from micro_projects.reports.scope import load_scope
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.checks.gate import _check_urgent_payments
from micro_projects.verification.verifying.command import verify
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write
from support.client import read_refusal
from support.integrity_checks import findings

pytestmark = pytest.mark.integration
BURST = "自来水主管爆裂，整栋楼停水"
REQUEST = {
    "urgent-title": "3栋供水主管抢修",
    "urgent-why": "整栋楼没有水",
    "urgent-wish": "换一段主管",
    "urgent-estimate": "3400",
}


def approve_repair(here, yuan=3_400):
    here.begin(replace(RULES, urgent_start=True))
    report, visits = here.trouble(BURST), Objecting(here)
    url = f"/matters/{report.code}"
    visits.presses("worker1", url, "/urgent/request", **REQUEST | {"urgent-estimate": str(yuan)})
    visits.presses("officer", url, "/urgent")
    here.code = "FT-LH-2026-001"
    here.seat(SUPERVISOR)
    return here.read(report), visits


def list_bundle_faults(app, place, folder):
    sign_due(app)
    db.session.rollback()
    (folder / "bundle.zip").write_bytes(b"".join(bundle.make(f"{place}/2026")))
    return verify(str(folder / "bundle.zip"), to=io.StringIO()).faults


def is_notice_compliant(place, now):
    (row,) = load_report(load_scope(place, 2026), now).rows
    return row.cells[-1].checks["on_time"].passed


def test_every_preset_starts_at_once_and_frozen_rules_do_not():
    assert all(preset.pack.urgent_start for preset in PRESETS.values())
    assert b"urgent_start" not in Ruleset().frozen()


def test_burst_pipes_and_flooding_suggest_danger_however_worded():
    reports = f"{BURST} 水管爆了，路面淹水 地库成河了 門口水浸 管子裂了 消防栓被撞断 楼道哗哗往外淌 一片汪洋 flooded".split()
    assert [text for text in reports if not suggests_danger(text)] == []
    assert not any(map(suggests_danger, ("垃圾没人管", "灯泡坏了", "水果摊占道", "物业管理差")))


def test_standalone_council_authorises_repair_the_same_day_and_pays_it(app, clock, tmp_path):
    council, code = Council(app, clock), f"{CYCLE}-001"
    council.open_year()
    worker, officer = council.people["worker"], council.people["officer"]
    url = council.residents[0].submit(f"/c/{PLACE}/matters/new", "/new", text=BURST, dangerous="yes").path
    reported_at, methods = clock.now(), []
    for staff in (worker, officer):
        staff.client.event_hooks["request"].append(lambda request: methods.append(request.method))
    assert all(text in worker.get("/desk").text for text in (BURST, f"{url}#urgent"))
    worker.submit(url, "/urgent/request", **REQUEST)
    assert f"{url}#urgent" in officer.get("/desk").text
    assert "可立即抢修" in officer.submit(url, "/urgent").text
    assert (methods.count("POST"), clock.now()) == (3, reported_at)

    project = f"/projects/{code}"
    assert "3栋供水主管抢修" in worker.get(project).text
    assert "一般程序" not in worker.get(project).text
    supervisor = council.residents[1]
    supervisor.submit(f"{project}/supervise", "/supervise", declared="y")
    council.see_through(f"{CYCLE}-E8")
    council.wait(7)
    day = str(reported_at.astimezone(ZONE).date())
    fields = {
        "acceptance1-day": day,
        "acceptance1-is_passed": "yes",
        "payment1-day": day,
        "payment1-party": "何师傅",
        "payment1-amount": "3300",
    }
    worker.submit(
        f"{project}/papers", "/papers", make_uploads("acceptance1-scans", "payment1-scans"), **fields
    )
    review = council.people["finance"].get(f"{project}/papers")
    council.people["finance"].submit(review, "/confirm", paper=review.form("/confirm").choices["paper"])
    with app.app_context():
        assert funds_queries.balance(project_queries.project(code).id, "paid") == Money.yuan(3_300)
        assert not list_bundle_faults(app, PLACE, tmp_path)
        assert is_notice_compliant(PLACE, clock.now())


@pytest.mark.founded
def test_contract_is_signed_at_once_and_objection_holds_payment_then_stops_work(here, tmp_path):
    report, visits = approve_repair(here, 30_000)
    here.registered(1).procuring().quoted()
    firm = award_queries.contractor_of(here.as_("contractor1").id)
    ProjectForms(here).submit("officer", "/award", contractor=str(firm.id), reason="抢修")
    here.contracted(advance=0).executing().verified(1)
    with pytest.raises(Refused) as refused:
        here.paid("milestone", 3_000, 1)
    assert "才能付款" in str(refused.value.facts["conditions"])

    notice = latest_notice(proposal_queries.by_code(here.code), "E8")
    objection = visits.takes_up(visits.objects("resident02", notice, here.code))
    here.pass_days(10)
    release = f"/projects/{here.code}/payments/1/release"
    assert "才能付款" in visits.sends("finance", release, 409)
    assert "才能付款" in visits.sees("finance", "/desk")
    visits.decides(objection)
    assert here.read(report).state == "dispatched"
    assert "已叫停" in visits.sees("", f"/projects/{here.code}")
    with pytest.raises(Refused, match="urgent_stopped"):
        here.delivered(2)
    with pytest.raises(IntegrityError, match="project_urgent"), begin_write():
        db.session.execute(db.text("UPDATE project SET stopped_at = NULL"))
    visits.sends("finance", release)
    ProjectForms(here).submit("officer", "/terminate")
    assert here.project.state == "terminated"
    assert funds_queries.balance(here.project.id, "paid") == Money.yuan(2_910)
    assert findings() == []
    assert not list_bundle_faults(here.app, "FT-LH", tmp_path)
    assert is_notice_compliant("FT-LH", here.now)


@pytest.mark.founded
@pytest.mark.parametrize("was_done", [True, False])
def test_refused_ratification_pays_only_for_work_done_before_it(here, was_done):
    report, _ = approve_repair(here)
    here.pass_days(8)
    ratify(here, report, "lose")
    forms = ProjectForms(here)
    if was_done:
        papers.record(here, papers.paper(here, "payment", here.today(), 3_300))
    forms.submit("officer", "/terminate")
    assert here.project.state == "terminated"
    assert funds_queries.balance(here.project.id, "paid") == Money.yuan(3_300 * was_done)


@pytest.mark.founded
def test_request_must_fit_the_reserve_and_can_be_declined(here):
    here.begin(replace(RULES, urgent_start=True))
    url, visits = f"/matters/{here.trouble(BURST).code}", Objecting(here)
    too_dear = REQUEST | {"urgent-estimate": "150000"}
    assert read_refusal(visits.presses("worker1", url, "/request", 409, **too_dear)) == "urgent_too_dear"
    visits.presses("worker1", url, "/request", **REQUEST)
    page = visits.presses("officer", url, "/decline", **{"decline-text": "水务公司已经到场"})
    assert "不按应急办：水务公司已经到场" in page.text
    assert "应急申请未获批准" in visits.sees("worker1", "/letters")


@pytest.mark.parametrize(("order", "faults"), [((0, 1, 2), 0), ((0, 2, 1), 1)])
def test_verifier_reports_payment_before_the_urgent_notice_took_effect(order, faults):
    rows = (
        ("notice.E8", "cycle", "C-E8", {"proposal": "C-001"}),
        ("notice.released", "proposal", "C-001", {"notice": "C-E8"}),
        ("money.pay", "project", "C-001", {}),
    )
    entries = [
        SimpleNamespace(log="QH", where="", kind=kind, subject=f"{owner}:{code}", code=code, facts=facts)
        for kind, owner, code, facts in (rows[index] for index in order)
    ]
    assert len(list(_check_urgent_payments(SimpleNamespace(of=lambda *kinds: entries)))) == faults


@pytest.mark.founded
def test_urgent_repair_finishes_on_paper(here):
    approve_repair(here)
    here.pass_days(1)
    steps = (("acceptance", 0), ("payment", 3_300), ("account", 3_300))
    papers.record(here, *(papers.paper(here, kind, yuan=yuan) for kind, yuan in steps))
    assert here.project.state == "settled"
    assert funds_queries.balance(here.project.id, "paid") == Money.yuan(3_300)
    assert findings() == []
