"""A correction adds to a project's history, and checks, prints and exports read all of it."""

import csv
import io
from datetime import timedelta
from io import BytesIO

import pytest
from docx import Document
from openpyxl import load_workbook

from builders.corrections import CorrectionForms
from builders.invoices import make_contents
from builders.old_purchases import accept_purchase, correct_receipt, receipt, release_claim, store_purchase
from builders.projects import Works
from micro_projects.community.files.models import File
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.demo.invoices import build_invoice_pdf, draw_receipt
from micro_projects.demo.pictures import picture
from micro_projects.demo.visitor import Stuck
from micro_projects.disclosure.corrections import queries as correction_queries
from micro_projects.disclosure.corrections.records import Field
from micro_projects.disclosure.open_data import export
from micro_projects.execution.money.invoices.identity import Identity
from micro_projects.execution.money.invoices.use_queries import list_uses
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.supervision.audits.exceptions.queries import list_exceptions
from micro_projects.supervision.audits.flags.catalogue import evaluate_flags
from micro_projects.supervision.audits.flags.peers import queries as peer_queries
from support.plain_sql import assert_sql_rejected
from support.upgrades import run_upgrade_steps

pytestmark = [pytest.mark.founded, pytest.mark.integration]

MARK = "疑点针对更正前的内容"


@pytest.fixture
def works(inside, clock, founded):
    builder = Works(inside, clock, founded)
    builder.begin(
        Ruleset(procedure="simplified", by_kind=True, small_repairs=True, quotations_from=30_000_00)
    )
    builder.oversee()
    return builder


@pytest.fixture
def forms(works):
    return CorrectionForms(works)


def draw_uploads(*names):
    return {name: ("photo", draw_receipt(name)) for name in names}


def list_leads(works, flag):
    db.session.rollback()
    return evaluate_flags([works.project.path], works.now, only=flag).flags[0].rows


def read_table(forms, name):
    return list(csv.DictReader(io.StringIO(forms.download(f"/open-data/FT-LH/2026/{name}.csv"))))


@pytest.mark.each_database
def test_a_paid_invoice_stays_used_after_it_is_corrected_away(works, forms):
    code = works.born(Money.yuan(6_000), "service").code
    invoice = make_contents(issued_on=works.today(), total=Money.yuan(5_800), buyer="", buyer_code="")
    store_purchase(
        works, receipt(seller=invoice.seller, number=invoice.number, scan=build_invoice_pdf(invoice))
    )
    release_claim(accept_purchase(works))
    correct_receipt(works, "officer", draw_receipt("other"), seller="白云超市", number="77001")
    history = forms.read(f"/corrections/{code}")
    assert all(text in history.text for text in (invoice.seller, "白云超市", "已换为新文件"))
    assert "/files/" not in history.html
    assert forms.open("", "/dossier.pdf").file.startswith(b"%PDF")
    (use,) = list_uses(Identity(invoice.number, invoice.seller, invoice.issued_on, invoice.total), None)
    assert use.payment.project_id == works.project.id


def test_leads_survive_corrections_and_an_unpaid_receipt_is_freed_with_one(works, forms):
    code = works.born(Money.yuan(6_000), "service").code
    store_purchase(works, receipt(title="购物卡"))
    (before,) = list_leads(works, "barred_item")
    correct_receipt(works, title="购物")
    correct_receipt(works, amount=Money.yuan(5_700), number="77001")
    (after,) = list_leads(works, "barred_item")
    assert (before.is_corrected, after.is_corrected, after.key) == (False, True, before.key)
    for page in (
        forms.open("officer", "/payments/2"),
        forms.read("/audit/flags/barred_item", "auditor"),
    ):
        assert "购物卡" in page.text
        assert MARK in page.text
    works.born(Money.yuan(6_000), "service", "resident02")
    store_purchase(works)
    repeated = {(lead.observation.code, lead.is_corrected) for lead in list_leads(works, "repeated_receipt")}
    assert repeated == {(code, True), (works.code, True)}
    photo = correction_queries.get_record(works.code, "photos").list_fields()[0]
    forms.correct("worker1", works.code, "photos", {}, draw_uploads(f"new-{photo.name}"))
    forms.confirm("officer", works.code)
    assert [lead.is_corrected for lead in list_leads(works, "reused_photo")] == [True]


def accept_ten_days_late(works):
    works.born(kind="works").registered().procuring().quoted().awarded().contracted().executing()
    works.pass_days((project_queries.contract(works.project.id).ends_on - works.today()).days + 10)
    return works.verified(1, 2).accepted().code


def read_delays(forms, code):
    notice = forms.connect().get(f"/api/v1/notices/{code}-E3").json()["facts"]
    rows = (notice, read_table(forms, "projects")[0], read_table(forms, "milestones")[1])
    return [int(row["days_late"]) for row in rows]


def test_a_later_end_date_states_the_lost_penalty_and_all_delays_agree(works, forms, tmp_path):
    code = accept_ten_days_late(works)
    end = str(works.today() + timedelta(days=1))
    pending = forms.correct("officer", code, "contract", {"ends_on": end, "milestones-1-due_on": end})
    for page in (pending, forms.confirm("finance", code)):
        assert "由10天变为0天" in page.text
        assert "违约金由¥80.00变为¥0.00" in page.text
    assert read_delays(forms, code) == [0, 0, 0]
    (exception,) = list_exceptions(project_ids=[works.project.id])
    assert (exception.topic, str(exception.amount)) == ("contract", "¥80.00")
    assert "¥80.00" in forms.read("/audit/exceptions", "auditor").text
    ledger = load_workbook(BytesIO(forms.read("/reports/QH/2026/ledger.xlsx", "auditor").file))
    assert [row[6] for row in ledger["例外事项"].values if row[0] == "记录更正"] == [80]
    report = Document(BytesIO(forms.read("/reports/QH/2026/annual.docx", "auditor").file))
    rows = [[cell.text for cell in row.cells] for table in report.tables for row in table.rows]
    assert ["记录更正", "1", "80.00"] in rows
    with pytest.raises(Stuck, match="不能单独修改"):
        forms.correct("worker1", f"{code}-E1", "notice", {"reason": "改由白云公司承接"})
    forms.assert_sound(tmp_path, code)


def test_what_older_corrections_left_inconsistent_is_rebuilt_once_staff_confirm(works, forms, tmp_path):
    code = accept_ten_days_late(works)
    contract = correction_queries.get_record(code, "contract")
    forms.correct_halfway(contract, dict.fromkeys(("ends_on", "milestones-1-due_on"), works.today()))
    notice = correction_queries.get_record(f"{code}-E1", "notice")
    summary = forms.connect().get(f"/api/v1/notices/{notice.code}").json()["summary"]
    typed = Field("summary", "公示正文", "text", summary)
    forms.correct_halfway(notice, {"summary": summary.replace("青禾", "白云")}, [typed])
    run_upgrade_steps()
    works.pass_days(1)
    assert f"/corrections/{code}#" in forms.read("/desk", "finance").html
    assert read_delays(forms, code)[:2] == [10, 10]
    assert "白云" in forms.read(f"/notices/{notice.code}").text
    for corrected in (notice.code, code):
        forms.confirm("finance", corrected)
    assert read_delays(forms, code) == [0, 0, 0]
    assert "白云" not in forms.read(f"/notices/{notice.code}").text
    forms.assert_sound(tmp_path, code)


def test_split_contracts_stay_flagged_after_one_is_corrected_below_the_limit(works, forms):
    works.born(kind="works").registered().procuring().quoted().awarded().contracted()
    works.born(kind="works").procuring().quoted().awarded().contracted()
    lower = {"amount": "3000", "advance": "0", "milestones-0-amount": "1000", "milestones-1-amount": "2000"}
    forms.correct("officer", works.code, "contract", lower)
    forms.confirm("finance", works.code)
    for flag in ("split", "related"):
        assert [lead.is_corrected for lead in list_leads(works, flag)] == [True], flag


def test_a_corrected_quantity_reaches_the_notice_and_the_dossier(works, forms, tmp_path):
    code = works.born(Money.yuan(6_000), "goods").code
    accept_purchase(store_purchase(works))
    (field,) = correction_queries.get_record(code, "quantities").list_fields()
    assert "合计由40更正为4" in forms.correct("worker1", code, "quantities", {field.name: "4"}).text
    assert_sql_rejected("delivery_line_no_update", "UPDATE delivery_line SET quantity = 4")
    forms.confirm("officer", code)
    assert "到货4件" in forms.read(f"/notices/{code}-E3").text
    (delivered,) = export.dataset(works.founded.place(), 2026).of("project.delivered")
    assert delivered.text.endswith("共4件。")
    assert delivered.facts["deliveries"][0]["quantity"] == 4
    assert forms.open("", "/dossier.pdf").file.startswith(b"%PDF")
    forms.assert_sound(tmp_path, code)


@pytest.mark.each_database
def test_a_repairs_photo_is_replaced_by_two_people_after_payment(works, forms, tmp_path):
    code = works.born(Money.yuan(3_000), "works").code
    store_purchase(works, receipt(2_800), photos=("before", "after"))
    release_claim(accept_purchase(works))
    acceptance = project_queries.acceptance(works.project.id)
    wrong = db.session.get_one(File, acceptance.after_file_id)
    name = f"new-photo:{wrong.id}"
    with pytest.raises(Stuck, match="完全相同"):
        forms.correct("worker1", code, "photos", {}, {name: ("photo", picture("before", 90))})
    forms.correct("worker1", code, "photos", {}, draw_uploads(name))
    assert_sql_rejected("acceptance_fixed", "UPDATE acceptance SET after_file_id = before_file_id")
    forms.confirm("officer", code)
    right = db.session.get_one(File, acceptance.after_file_id)
    assert (wrong.public, right.public, right.alt) == (False, True, wrong.alt)
    for tail in ("", "/delivery", "/acceptance"):
        page = forms.open("", tail).html
        assert (wrong.token in page, right.token in page) == (False, True)
    assert forms.open("", "/dossier.pdf").file.startswith(b"%PDF")
    forms.assert_sound(tmp_path, code)


def test_peers_are_compared_with_the_earlier_total_of_several_receipts(works, forms):
    works.born(Money.yuan(6_000), "service")
    store_purchase(works, receipt(), receipt(150, "白云超市", "桌布", ""))
    correct_receipt(works, amount=Money.yuan(100))
    records = peer_queries.load_records()
    ((_changed, earlier),) = records.earlier
    totals = [(work.amount, work.provider.name) for work in (*records.works, *earlier.works)]
    assert totals == [(250_00, "白云超市"), (5_950_00, "街坊茶点铺")]
