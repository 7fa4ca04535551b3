"""Missing papers, breaches and doubts, as typists, confirmers, auditors and the public meet them."""

import re
from datetime import timedelta
from io import BytesIO

import pytest
from sqlalchemy import select

from builders import invoices, papers
from builders.paper_pages import PaperPages
from builders.papers import FIRM, line, load_marks, paper, record
from builders.sheets import draw_sheet, photograph, print_draft
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people.encrypted_field_queries import secrets
from micro_projects.demo.invoices import build_invoice_pdf
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.execution.facts.queries import load_standing
from micro_projects.execution.money.funds.year.queries import load_year_totals
from micro_projects.execution.papers import queries
from micro_projects.execution.papers.models import Paper, PaperOutcome
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.reports import ledger
from micro_projects.reports.scope import load_scope
from micro_projects.supervision.audits import population_queries
from micro_projects.supervision.audits.flags.catalogue import evaluate_flags
from micro_projects.supervision.oversight.findings.actions import raise_finding
from micro_projects.web.context import now
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def staff(approved):
    return PaperPages(approved)


def ago(works, days):
    return works.today() - timedelta(days)


def read_public(staff):
    return staff.visits.sees("", f"/projects/{staff.works.code}")


def list_leads(works):
    return {flag.check.code for flag in evaluate_flags([works.project.path], now()).flags if flag.rows}


def count_messages(works, login):
    return len(db.session.scalars(select(Notification.id).filter_by(person_id=works.as_(login).id)).all())


def find_question(page, code):
    return re.search(rf'name="(q\d+-{code})-exists"', page.html)[1]


def accept_ramp(works):
    """Record a ¥88,000 contract and its acceptance."""
    ramp = papers.ramp(works)
    ramp[2].retention_share = None
    record(works, *ramp[:3], *ramp[5:7])


def pay(works, yuan, **columns):
    invoice = line(FIRM, yuan, day=ago(works, 6), invoice_number="26442000000555000111")
    return paper(works, "payment", ago(works, 5), yuan, lines=[invoice], **columns)


@pytest.mark.each_database
def test_an_overpayment_is_confirmed_only_with_an_answer_and_its_change_lifts_the_breach(approved, staff):
    accept_ramp(approved)
    papers.enter(approved, pay(approved, 89_500))
    assert "有没有多付部分的变更签证或退款凭证？" in staff.open().text
    told = count_messages(approved, "auditor")
    page = staff.confirm(staff.open(papers.CONFIRMER), status=422)
    question = find_question(page, "overpaid")
    staff.confirm(page, **{f"{question}-exists": "no", f"{question}-explanation": "口头同意加做扶手"})
    public = read_public(staff)
    assert all(words in public for words in ("付款超过合同或决算的金额", "¥1,500", "口头同意加做扶手"))
    assert count_messages(approved, "auditor") == told + 1
    assert "marked_papers" in list_leads(approved)
    record(approved, paper(approved, "change", ago(approved, 30), 1_500, text="加做扶手"))
    assert "不再有标注" in read_public(staff)
    assert not load_marks([approved.project.id])


def test_a_missing_receipt_is_a_task_then_a_lead_and_a_breach_once_staff_say_there_is_none(approved, staff):
    record(approved, paper(approved, "reimbursement", ago(approved, 5), 4_900))
    public = read_public(staff)
    assert ("尚未登记：发票或收据" in public, "不符合规则" in public) == (True, False)
    assert "补录单据" in staff.visits.sees(papers.TYPIST, "/desk")
    assert "missing_papers" not in list_leads(approved)
    approved.pass_days(30)
    assert "missing_papers" in list_leads(approved)
    staff = PaperPages(approved)
    assert "发票或收据" in staff.visits.sees("", "/c/FT-LH/2026/money/statement")
    page = staff.open()
    staff.visits.presses(
        papers.TYPIST, page, "/papers/answers", **{f"{find_question(page, 'short_receipts')}-exists": "no"}
    )
    assert "票据合计少于付出的金额" in read_public(staff)
    receipt = {"lines-0-seller": "文具店", "lines-0-day": ago(approved, 40), "lines-0-amount": "4900"}
    staff.type(staff.open(), invoice1={"day": approved.today(), **receipt})
    papers.confirm(approved)
    assert not load_marks([approved.project.id])


def test_a_paper_that_nobody_confirms_becomes_a_lead(approved):
    papers.enter(approved, paper(approved, "payment", yuan=300))
    approved.pass_days(31)
    assert "unconfirmed_papers" in list_leads(approved)


def test_a_doubt_reaches_the_confirmer_and_the_auditor_but_not_the_public(approved, staff):
    record(approved, paper(approved, "delivery", ago(approved, 9)))
    papers.enter(
        approved, paper(approved, "payment", yuan=400, party="", payee_id=approved.as_("officer").id)
    )
    doubt = "收款人也是本项目单据的录入人或签字人"
    assert doubt in staff.open(papers.CONFIRMER).text
    papers.confirm(approved)
    assert doubt not in read_public(staff)
    assert "doubtful_papers" in list_leads(approved)


def test_an_ending_asks_for_its_contract_and_leaves_a_namesakes_in_force(approved, staff):
    record(approved, paper(approved, "contract", ago(approved, 9), 3_000, party="王建"))
    staff.type(staff.open(), contract1={"day": ago(approved, 8), "party": "王建国", "amount": "4000"})
    (draft,) = queries.list_papers(Paper.confirmed_at.is_(None))
    papers.confirm(approved)
    page = staff.type(staff.open(), ending1={"day": approved.today(), "party": "王"})
    assert "无法确定属于哪份合同" in page.text
    (held,) = queries.list_papers(Paper.confirmed_at.is_(None))
    staff.type(staff.open(query=f"?draft={held.id}"), ending1={"deal": "1", "party": "王建", "scans": []})
    papers.confirm(approved)
    assert [row.deal for row in load_standing(approved.project.id).in_force] == [draft.deal]


def test_an_invoice_that_is_photographed_and_typed_counts_once(approved, staff):
    photo = invoices.photograph(build_invoice_pdf(invoices.make_contents()))
    typed = {"day": approved.today(), "party": "李明", "lines-0-seller": "书店", "lines-0-amount": "1200"}
    page = staff.type(staff.open(), reimbursement1=typed | {"scans": (BytesIO(photo), "发票.jpg")})
    assert not queries.list_papers()
    staff.type(page, reimbursement1={"scans": []})
    (claim,) = queries.list_papers()
    assert (claim.amount, [row.invoice_number for row in claim.lines]) == (
        Money.yuan(1_200),
        [invoices.NUMBER],
    )


def test_one_claim_cannot_list_a_receipt_twice(approved, staff):
    row = {
        "seller": "书店",
        "day": approved.today(),
        "amount": "420",
        "invoice_number": "26442000000555000111",
    }
    rows = {f"lines-{number}-{name}": value for number in (0, 1) for name, value in row.items()}
    page = staff.type(
        staff.open(), status=422, reimbursement1={"day": approved.today(), "party": "李明", **rows}
    )
    assert "与第1张是同一张票据" in page.errors


def test_a_second_photograph_of_a_printed_sheet_is_put_before_the_confirmer(approved, staff):
    _draft, code = print_draft(approved, "payment", 3_000, party=FIRM)
    for seed, days in enumerate((12, 2)):
        scan = BytesIO(photograph(draw_sheet(code), seed=seed)), "付款申请单.jpg"
        typed = {"day": ago(approved, days), "party": FIRM, "amount": "3000", "scans": scan}
        staff.type(staff.open(), **{f"payment{2 - seed}": typed})
        page = staff.open(papers.CONFIRMER)
        assert ("这张打印的表单已用于" in page.text) == bool(seed)
        staff.confirm(page)
    assert not queries.list_papers(Paper.confirmed_at.is_(None))
    assert "repeated_paper" in list_leads(approved)


def test_equal_fees_to_different_people_raise_nothing(approved, staff):
    papers.enter(
        approved, *(paper(approved, "payment", yuan=300, party=name) for name in ("何丽", "周强", "吴敏"))
    )
    assert "可能重复" not in staff.open(papers.CONFIRMER).text
    papers.confirm(approved)
    assert not {code for code in list_leads(approved) if "paper" in code}


def test_an_invoice_for_more_than_was_delivered_is_a_lead(works):
    works.born(Money.yuan(26_000), "goods", title="广场休息座椅")
    invoice = line(FIRM, 24_000, day=works.today(), item="休息座椅20张")
    record(
        works,
        paper(works, "contract", yuan=24_000),
        paper(works, "delivery", text="休息座椅16张"),
        paper(works, "payment", yuan=24_000, lines=[invoice]),
        paper(works, "account", yuan=24_000),
    )
    assert "short_delivery" in list_leads(works)


def test_a_resident_with_an_account_is_told_of_a_claim_in_their_name(approved):
    told = count_messages(approved, "resident07")
    name = secrets([approved.as_("resident07").id], "name").popitem()[1]
    record(approved, paper(approved, "reimbursement", yuan=300, party=name))
    assert count_messages(approved, "resident07") == told + 1


def test_a_form_for_more_than_is_owed_comes_with_a_warning(approved, staff):
    accept_ramp(approved)
    record(approved, pay(approved, 88_000))
    assert "尚未支付的只有¥0.00" in staff.prepare("payment", amount="1005.06").text


def test_overspending_is_no_income(approved):
    before = load_year_totals(approved.project.place_id, 2026).total
    record(approved, paper(approved, "payment", yuan=150_000))
    totals = load_year_totals(approved.project.place_id, 2026)
    assert (totals.total, totals.overspent > Money.yuan(50_000)) == (before, True)


def test_audits_sample_papers_and_the_ledger_shows_what_a_finding_recovered(approved):
    project = approved.project
    record(approved, *papers.ramp(approved))
    period = project.path, now() - timedelta(days=90), now() + timedelta(days=1)
    assert [len(population_queries.list_items(what, *period)) for what in ("contracts", "payments")] == [1, 2]
    with begin_write() as at:
        finding = raise_finding(
            approved.as_("auditor"), project.subject, "defect", "多计", at, office="contractor"
        )
    record(approved, paper(approved, "refund", yuan=356, finding_id=finding.id))
    sheet = ledger.build_ledger(load_scope("FT-LH", 2026), now())[0]
    row = dict(zip((name for name, _width in sheet.columns), sheet.rows[0].values, strict=True))
    assert row["已追回"] == Money.yuan(356)


def test_a_mark_of_an_earlier_release_that_no_longer_applies_is_publicly_lifted(approved):
    (fee,) = record(approved, paper(approved, "payment", yuan=300))
    with begin_write():
        db.session.add(
            PaperOutcome(paper_id=fee.id, code="repeated", is_breach=True, amount=Money(0), since=fee.day)
        )
    approved.pass_days(1)
    (entry,) = db.session.scalars(select(LogEntry).filter_by(kind="project.paper_marks"))
    assert "不再有标注" in PaperPages(approved).visits.sees("", f"/disclosures/QH/{entry.index}")


def test_a_paper_without_its_contract_is_a_task_until_a_correction_chooses_one(approved, staff):
    contracts = [
        paper(approved, "contract", ago(approved, 9), 3_000, party=name) for name in ("王建", "王建国")
    ]
    record(approved, *contracts)
    (payment,) = papers.enter(approved, paper(approved, "payment", yuan=400, party="王建"))
    with begin_write():
        payment.party, payment.deal = "王", None  # as the upgrade leaves it
    papers.confirm(approved)
    assert "选择单据所属的合同" in staff.visits.sees(papers.TYPIST, "/desk")
    typed = {"deal": str(contracts[1].deal), "party": "王建国", "scans": []}
    staff.type(staff.open(query=f"?correct={payment.number}"), reason="选择合同", payment1=typed)
    papers.confirm(approved)
    assert [row.paid for row in load_standing(approved.project.id).payees] == [Money(0), Money.yuan(400)]
    assert "选择单据所属的合同" not in staff.visits.sees(papers.TYPIST, "/desk")
