"""Awards made elsewhere: one form, marked as not sealed, with the usual checks."""

import io
from dataclasses import replace
from datetime import timedelta

import pytest
from sqlalchemy import func, select

from builders.objections import Objecting, latest_notice
from builders.projects import SUPERVISOR, credit
from builders.purchases import ProjectForms
from builders.staff_actions import attach_scan
from micro_projects.community.people.encrypted_field_queries import sealed_fields
from micro_projects.community.people.queries import vault
from micro_projects.demo import executing
from micro_projects.demo.stage import Stage
from micro_projects.demo.visitor import Stuck
from micro_projects.disclosure.log.models import ContentPart
from micro_projects.execution.contractors import suspension_actions
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.external_awards.actions import record_award
from micro_projects.execution.external_awards.integrity import check_external_awards
from micro_projects.execution.external_awards.rules import AwardRecord, Bid
from micro_projects.execution.project import award_queries, queries, refusals
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.onboarding import tasks as setup_tasks
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import verify
from micro_projects.web.transactions import begin_write
from support import published_schemas
from support.founded import PASSWORD
from support.integrity_checks import findings
from support.plain_sql import assert_sql_rejected, sql

pytestmark = pytest.mark.founded

BUDGET = Money.yuan(60_000)
ROWS = (
    {"bidder": "青禾1号 工程有限公司", "amount": "59000"},
    {"bidder": "何大力", "amount": "57000", "kind": "individual", "phone": "0000-7654321", "won": "y"},
    {
        "bidder": "远山建设",
        "amount": "58000",
        "credit_code": credit(7),
        "owner": "高远山",
        "phone": "0000-77",
    },
)


def submit_form(works, login="officer", **changes):
    fields = {f"bids-{index}-{name}": value for index, row in enumerate(ROWS) for name, value in row.items()}
    fields |= {
        "source": "paper_quotations",
        "awarded_on": str(works.today()),
        "days": "20",
        "reference": "比价表7号",
    }
    return ProjectForms(works).submit(login, "/external-award", ["scan"], **fields | changes)


def make_bid(works, number, yuan=57_000, **details):
    """The first firm wins."""
    return Bid(works.firm(number, **details), "company", Money.yuan(yuan), number == 1)


def record_bids(works, *bids, **changes):
    with begin_write() as now:
        by = works.as_("officer")
        record = AwardRecord("paper_quotations", works.today(), "", bids, 20, "", attach_scan(works, by, now))
        return record_award(by, works.project, replace(record, **changes), now)


def get_refusal_code(works, *bids, **changes):
    with pytest.raises(Refused) as refused:
        record_bids(works, *bids, **changes)
    return refused.value.refusal.code


def test_one_form_records_the_bidders_and_posts_a_notice_marked_as_not_sealed(works):
    forms = ProjectForms(works.born(BUDGET, "works").registered(1))
    assert forms.open("officer").link("/external-award")
    with pytest.raises(Stuck, match="403"):
        submit_form(works, "worker1")
    with pytest.raises(Stuck, match="422"):
        submit_form(works, **{"bids-2-credit_code": "123"})
    scan_url = submit_form(works).link("/1920")
    page = forms.open("", "/procurement").text
    assert all(text in page for text in ("何大力中选", "远山建设", "比价表7号", "未在本系统密封提交"))
    assert "核对的回执" not in page
    visitor = forms.sign_in("")
    assert "未经本系统密封" in visitor.get(f"/notices/{works.code}-E1").text
    assert visitor.client.get(scan_url).status_code != 200
    assert db.session.scalar(select(func.count(Contractor.id))) == 3
    with pytest.raises(Stuck, match="409"):
        forms.submit("officer", "/contract")
    assert findings() == []


@pytest.mark.integration
def test_invalid_record_is_refused_and_stores_nothing(works):
    works.born(BUDGET, "works").registered(1)
    first, second, third = (make_bid(works, number) for number in (1, 2, 3))
    for bids, code in (
        ((second, third), "one_winner_needed"),
        ((first, replace(second, won=True)), "one_winner_needed"),
        ((first, second, second), "bidder_listed_twice"),
        ((first, make_bid(works, 2, 0)), "wrong_bid_amount"),
        ((first, make_bid(works, 2, owner="")), "bidder_details_needed"),
        ((first, replace(second, kind="individual")), "individual_has_no_code"),
        ((make_bid(works, 1, name="别的公司"),), "bidder_mismatch"),
        ((make_bid(works, 1, credit_code=credit(8)),), "bidder_mismatch"),
        ((make_bid(works, 1, credit_code="", phone="0000-9"),), "bidder_mismatch"),
        ((first, second), refusals.TOO_FEW.code),
        ((first, second, make_bid(works, 3, phone="0000-2")), refusals.TOO_FEW_TIED.code),
        ((make_bid(works, 1, 60_001), second, third), refusals.TOO_DEAR.code),
        ((make_bid(works, 1, 58_000), second, third), refusals.REASON_NEEDED.code),
    ):
        assert get_refusal_code(works, *bids) == code
    for days in (-1, 1):
        assert (
            get_refusal_code(works, first, awarded_on=works.today() + timedelta(days)) == "wrong_award_date"
        )
    assert get_refusal_code(works, first, file_id=None) == "award_scan_needed"
    assert (works.project.state, db.session.scalar(select(func.count(Contractor.id)))) == ("funded", 1)


@pytest.mark.integration
def test_single_bidder_from_a_list_needs_a_reason_and_no_link_to_the_officer(works):
    works.born(BUDGET, "works")
    assert get_refusal_code(works, make_bid(works, 1), source="supplier_list") == refusals.REASON_NEEDED.code
    drawn = {"source": "supplier_list", "reason": "从街道的供应商库随机抽取。"}
    ((_, kind, sealed, key),) = sealed_fields([works.as_("officer").id], ("name",))
    linked = make_bid(works, 1, owner=vault().open(key, kind, sealed))
    assert get_refusal_code(works, linked, **drawn) == refusals.TIED.code
    assert record_bids(works, make_bid(works, 1), **drawn).amount == Money.yuan(57_000)
    assert get_refusal_code(works, make_bid(works, 1), **drawn) == refusals.AWARD_STANDS.code


@pytest.mark.integration
def test_suspended_contractor_is_refused_by_code_and_by_name(works):
    works.to_execution()
    with begin_write() as now:
        suspension_actions.suspend(works.as_("worker1"), works.project, "false_evidence", "照片不实。", now)
    works.pass_days(14)
    works.born(BUDGET, "works")
    for code in (credit(1), ""):
        assert get_refusal_code(works, make_bid(works, 1, credit_code=code)) == "bidder_suspended"


@pytest.mark.integration
def test_sealed_quotations_cannot_be_bypassed_silently(works):
    works.born().registered().procuring()
    bids = make_bid(works, 1, 15_000), make_bid(works, 2, 17_000)
    assert get_refusal_code(works, *bids) == refusals.NOT_OPENED.code
    works.quoted()
    assert get_refusal_code(works, *bids) == "replaces_quotations"
    assert record_bids(works, *bids, reason="原报价已过有效期。").amount == Money.yuan(15_000)


@pytest.mark.integration
def test_upheld_objection_lets_the_runner_up_win_with_the_same_mark(works):
    forms, people = ProjectForms(works.born(BUDGET, "works").registered(1)), Objecting(works)
    submit_form(works)
    objection = people.objects("resident05", latest_notice(works.project, "E1"), works.code)
    people.decides(people.takes_up(objection), "substance")
    forms.submit("officer", "/award", contractor=str(award_queries.contractor(credit(7)).id), reason="顺延。")
    notice = forms.sign_in("").get(f"/notices/{latest_notice(works.project, 'E1').code}").text
    assert "拟由远山建设承接" in notice
    assert "未经本系统密封" in notice


@pytest.mark.integration
@pytest.mark.each_database
def test_recorded_bids_are_fixed_and_doctor_finds_an_undocumented_procurement(works):
    works.born(BUDGET, "works").registered()
    record_bids(works, make_bid(works, 1), source="platform", reason="平台直购。")
    assert_sql_rejected("procurement_fixed", "UPDATE procurement SET source = ''")
    assert_sql_rejected(
        "quotation_in_time",
        "INSERT INTO quotation (procurement_id, contractor_id, receipt, amount, text, salt, at) "
        "SELECT procurement_id, contractor_id + 1, '', 1, '', '', at FROM quotation",
    )
    columns = "project_id, attempt, method, need, text, invited_by, invited_at, opens_at, source"
    sql(f"INSERT INTO procurement (number, public_key, {columns}) SELECT 2, 'x', {columns} FROM procurement")
    assert [finding.check for finding in check_external_awards()] == ["10 log"]


@pytest.mark.integration
def test_winner_without_account_is_paid_and_the_exports_verify(works, tmp_path):
    works.oversee()
    forms = ProjectForms(works.born(BUDGET, "works").registered(1))
    submit_form(works)
    works.pass_days(14)
    works.contracted().executing()
    stage = Stage(works.app, works.clock, forms.connect, PASSWORD, lambda line: None)
    work = executing.Work(works.code, "台阶", BUDGET, contractor=executing.CLERK)
    work.supervisors = [SUPERVISOR]
    for step in (executing.deliver_milestone, executing.inspect_milestone, executing.verify_milestone):
        step(stage, work, 1)
    executing.request_payment(stage, work, "milestone:1", Money.yuan(3_000), "00120034")
    forms.submit("worker2", "/payments/1", action="/verify")
    forms.submit("finance", "/payments/1", action="/release")
    works.pass_days(0.01)
    assert queries.payment(works.project.id, 1).state == "released"
    assert findings() == []
    path = tmp_path / "bundle.zip"
    path.write_bytes(b"".join(bundle.make("FT-LH/2026")))
    report = verify(str(path), to=io.StringIO())
    assert not report.faults
    assert [line.code for check, line in report.cannots if check == "quotation"] == ["not_sealed"]
    client = forms.connect()
    assert client.get("/open-data/FT-LH/2026/quotations.csv").text.count("paper_quotations") == 3
    package = client.get("/open-data/FT-LH/2026/ocds-releases.json").json()
    assert published_schemas.faults("release-package-schema.json", package) == []
    (tender,) = (release["tender"] for release in package["releases"] if "tender" in release["tag"])
    assert (tender["procurementMethod"], tender["numberOfTenderers"]) == ("limited", 3)


@pytest.mark.integration
def test_losing_individuals_name_is_logged_apart_from_the_bids(works):
    handyman = replace(make_bid(works, 2, name="何大力", credit_code=""), kind="individual")
    record_bids(
        works.born(BUDGET, "works"), make_bid(works, 1), handyman, make_bid(works, 3, name="远山建设")
    )
    parts = db.session.scalars(select(ContentPart)).all()
    assert [part.name for part in parts if "何大力".encode() in part.body] == ["person-1"]
    assert [part.name for part in parts if "远山建设".encode() in part.body] == ["facts"]


@pytest.mark.integration
def test_administrator_is_reminded_only_of_providers_who_need_an_account(works):
    def count_waiting():
        tasks = setup_tasks.items(works.as_("admin"), works.now)
        return sum(int(task.facts["count"]) for task in tasks if task.what == setup_tasks.ACCOUNTS)

    before = count_waiting()
    submit_form(works.born(BUDGET, "works").registered(1))
    assert count_waiting() == before
    with begin_write():
        award_queries.contractor(credit(7)).on_paper = False
    assert count_waiting() == before + 1


def test_refusals_advise_checking_the_record_instead_of_choosing_again(works):
    works.born(BUDGET, "works")
    others = make_bid(works, 2), make_bid(works, 3)
    handyman = replace(make_bid(works, 2, credit_code=""), kind="individual")
    repeated = replace(handyman, bidder=replace(handyman.bidder, phone="0000-9"))
    for bids, advice in (
        ((make_bid(works, 1, 570_000), *others), "核对金额"),
        ((make_bid(works, 1, 58_000), *others), "不是最低价"),
        ((make_bid(works, 1),), "补填遗漏的报价"),
        ((make_bid(works, 1), handyman, repeated), "每家单位只填一项"),
    ):
        with pytest.raises(Refused) as refused:
            record_bids(works, *bids)
        assert advice in refused.value.refusal.next
