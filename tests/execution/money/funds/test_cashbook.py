"""Instalments, the real days of money, and the cash book that they make up."""

from dataclasses import replace
from datetime import date
from io import BytesIO

import pytest
from docx import Document
from execution.money.funds.test_closing import load_latest_facts
from openpyxl import load_workbook
from pypdf import PdfReader
from sqlalchemy import func, select, update
from sqlalchemy.exc import DBAPIError

from builders import papers
from builders.money_checks import assert_records_are_sound, list_steps
from builders.papers import FIRM, paper, record
from builders.projects import Works
from builders.visitors import Visits
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.disclosure.corrections.models import Correction
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.execution.money.funds.cashbook.display import CashbookSheet
from micro_projects.execution.money.funds.income_reversals import queries as reversal_queries
from micro_projects.execution.money.funds.instalments.models import Instalment
from micro_projects.execution.money.funds.models import Posting
from micro_projects.execution.money.funds.year.queries import is_closed, load_year_totals
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.reports.overview import load_overview
from micro_projects.reports.scope import load_scope
from micro_projects.web.transactions import begin_write
from support.client import read_refusal

pytestmark = [pytest.mark.founded, pytest.mark.integration]
RULESET = replace(Ruleset(), pool=600_000_00, caps=dict.fromkeys(Ruleset().caps, 200_000_00))
YEAR = "/c/FT-LH/2026"
CORRECTIONS = "/corrections/FT-LH-2026"


@pytest.fixture
def works(inside, clock, founded):
    builder = Works(inside, clock, founded).begin(RULESET)
    builder.oversee()
    return builder


def visit(works):
    return Visits(works.app, works.clock)


def go_to(works, month, day):
    works.pass_days((date(2026, month, day) - works.today()).days)
    return visit(works)


def record_instalment(people, amount, day, status=200):
    scan = (BytesIO(papers.scan()), "slip.pdf")
    form = f"{YEAR}/instalments/new"
    return people.presses("worker1", form, "/new", status, amount=amount, happened_on=day, scan=scan)


def receive(people, amount, day):
    people.presses("finance", record_instalment(people, amount, day).path, "/confirm")


def cut(people, amount, day):
    typed = {"amount": amount, "happened_on": day, "document": "收回结余的通知", "reason": "年终收回"}
    page = people.presses("finance", f"{YEAR}/money/cuts/new", "/new", **typed)
    people.presses("district", page.path, "/confirm")


def correct(people, history, record, by, second, **typed):
    values = {f"new-{name}": value for name, value in typed.items()}
    people.presses(by, f"{history}/{record}", record, reason="抄错了", **values)
    number = db.session.scalar(select(func.max(Correction.number)))
    people.sends(second, f"{history}/{number}", choice="confirm")


def read_book(works, month=""):
    db.session.rollback()
    book = CashbookSheet.load("FT-LH", 2026, month, works.now).book
    return [(f"{entry.day:%m-%d}", entry.kind, entry.amount.fen / 100) for entry, _balance in book.lines]


def find_rate(works):
    db.session.rollback()
    return load_overview(load_scope("FT-LH", 2026), works.now).total.rate


def read_sheet(people, path):
    return list(load_workbook(BytesIO(people.browser("").get(path).data)).worksheets[0].values)


def test_a_grant_arrives_in_two_parts_and_its_remainder_is_reclaimed(works, tmp_path):
    works.born(Money.yuan(120_000))
    people = go_to(works, 3, 22)
    assert "不表示款项已经到账" in people.sees("", f"{YEAR}/cashbook")
    waiting = record_instalment(people, "36万", "2026-03-15").path
    people.sees("", waiting, 404)
    assert list_steps(works, "finance", "funds.") == ["funds.confirm_instalment"]
    people.presses("finance", waiting, "/confirm")
    assert "查看凭证" not in people.sees("", waiting)
    assert "核定拨款¥600,000.00，已登记到账¥360,000.00" in people.sees("", f"{YEAR}/batches")
    report = Document(BytesIO(people.browser("officer").get("/reports/FT-LH/2026/annual.docx").data))
    assert any("已登记到账360,000.00元" in paragraph.text for paragraph in report.paragraphs)

    people = go_to(works, 8, 27)
    receive(people, "24万", "2026-08-20")
    paid_on = date(2026, 5, 17)
    record(
        works,
        paper(works, "payment", paid_on, 120_000),
        paper(works, "account", paid_on, 120_000, is_partial=True),
    )
    assert find_rate(works) == 0.2

    people = go_to(works, 12, 27)
    cut(people, "48万", "2026-12-20")
    assert find_rate(works) == 0.2
    assert read_book(works) == [
        ("03-15", "instalment", 360_000),
        ("05-17", "payment", -120_000),
        ("08-20", "instalment", 240_000),
        ("12-20", "reclaimed", -480_000),
    ]
    assert {"happened_on": "2026-12-20", "entered_on": "2026-12-27"}.items() <= load_latest_facts(
        "money.cut"
    ).items()
    assert "12月27日" in people.sees("", f"{YEAR}/cashbook?month=2026-12")
    may = read_sheet(people, "/reports/FT-LH/2026/cashbook.xlsx?month=2026-05")[3:]
    assert [row[3:7] for row in may] == [
        (None, None, None, 360_000),
        (FIRM, None, 120_000, 240_000),
        (None, 0, 120_000, 240_000),
    ]
    printed = PdfReader(BytesIO(people.browser("").get(f"{YEAR}/cashbook.pdf?month=2026-12").data))
    assert "480,000.00" in printed.pages[0].extract_text()

    # March was published in August, with the balances of its last day and no source of money below zero.
    march = db.session.scalars(
        select(LogEntry).filter_by(kind="money.month").order_by(LogEntry.index)
    ).first()
    assert "-¥" not in people.sees("", f"/disclosures/QH/{march.index}")
    works.pass_days(10)
    assert is_closed(works.cycle_id)
    assert_records_are_sound(works, tmp_path)


@pytest.mark.each_database
def test_an_instalment_takes_two_people_and_can_be_corrected_or_withdrawn(works):
    people = go_to(works, 3, 22)
    for amount, day in (("100", "2026-03-23"), ("100", "2025-03-15"), ("0", "2026-03-15")):
        record_instalment(people, amount, day, 422)
    own = people.presses(
        "finance", f"{YEAR}/instalments/new", "/new", amount="1", scan=(BytesIO(papers.scan()), "slip.pdf")
    )
    people.sends("finance", f"{own.path}/confirm", 409)
    people.presses("officer", own.path, "/decline")
    receive(people, "63万", "2026-03-15")
    assert read_refusal(record_instalment(people, "63万", "2026-03-15", 409)) == "instalment_known"
    with pytest.raises(DBAPIError, match="instalment_fixed"), begin_write():
        db.session.execute(update(Instalment).filter_by(number=2).values(amount=Money(1)))

    correct(
        people, CORRECTIONS, "instalment/2", "worker1", "finance", amount="36万", happened_on="2026-03-05"
    )
    assert read_book(works) == [("03-05", "instalment", 360_000)]
    correct(people, CORRECTIONS, "instalment/2", "worker1", "finance", is_withdrawn="y")
    assert read_book(works) == [("03-02", "open", 600_000)]
    assert "已撤回" in people.sees("", f"{YEAR}/instalments/2")


@pytest.mark.each_database
def test_a_cut_typed_wrongly_gets_its_day_corrected_or_is_reversed(works, tmp_path):
    people = go_to(works, 4, 3)
    cut(people, "59万", "2026-04-02")
    number = reversal_queries.of_cycle(works.cycle_id)[-1].first.posting.number
    with pytest.raises(DBAPIError, match="posting_no_update"), begin_write() as now:
        db.session.execute(update(Posting).filter_by(act="cut").values(happened_at=now))
    correct(people, CORRECTIONS, f"money_day/{number}", "finance", "officer", happened_on="2026-03-30")
    assert read_book(works, "2026-03") == [("03-02", "open", 600_000), ("03-30", "cut", -590_000)]
    assert "3月30日" in people.sees("", f"{YEAR}/money/top-ups/1")
    march = db.session.scalar(select(LogEntry.index).filter_by(kind="money.month"))
    assert "查看本月现在的账目" in people.sees("", f"/disclosures/QH/{march}")

    entry = f"{YEAR}/money/strikes/{number}"
    people.presses("finance", f"{entry}/new", "/new", reason="金额多写了一位")
    people.presses("district", f"{entry}/confirm", "/confirm")
    assert read_book(works) == [("03-02", "open", 600_000)]
    totals = load_year_totals(works.cycle.place_id, 2026)
    assert (totals.total, totals.cuts, totals.top_ups) == (Money.yuan(600_000), ZERO, ZERO)
    works.pass_days(0.01)
    assert_records_are_sound(works, tmp_path)


def test_a_gift_typed_late_counts_under_its_day_and_leaves_one_remainder(works, tmp_path):
    works.born(Money.yuan(90_000))
    people, sources = go_to(works, 7, 5), f"/projects/{works.code}/sources"
    record(
        works,
        paper(works, "contract", date(2026, 5, 10), 91_250),
        paper(works, "acceptance", date(2026, 7, 1)),
        paper(works, "payment", date(2026, 7, 2), 91_250),
    )
    terms = {"party": "organisation", "name": "莲花物业", "amount": "3000", "document": "协议1号"}
    people.presses("worker1", f"{sources}/new", "/new", happened_on="2026-06-20", **terms)
    people.presses(
        "finance",
        f"{sources}/1/arrived",
        "/arrived",
        amount="3000",
        reference="回单1",
        happened_on="2026-06-21",
    )
    assert read_book(works, "2026-06") == [("06-21", "contribute", 3_000)]
    ledger = "/reports/FT-LH/2026/ledger.xlsx"
    headings, june, *_totals = read_sheet(people, f"{ledger}?month=2026-06")[2:]
    assert june[headings.index("累计安排")] == 93_000

    record(works, paper(works, "account", yuan=91_250))
    assert load_latest_facts("notice.E4")["remainder"] == 1_750_00
    assert read_sheet(people, ledger)[3][headings.index("结余退回")] == 1_750
    assert read_book(works, "2026-07") == [("07-02", "payment", -91_250)]
    people = go_to(works, 7, 8)
    people.presses("finance", f"{sources}/1/sent", "/sent", sent_via="cash", sent_on="2026-07-05")
    assert read_book(works, "2026-07")[-1] == ("07-05", "refund_sent", -56.45)
    assert CashbookSheet.load("FT-LH", 2026, "", works.now).book.lines[-1].entry.entered_on == date(
        2026, 7, 8
    )
    works.pass_days(0.01)
    assert_records_are_sound(works, tmp_path)


def test_the_ledger_calls_no_project_contracted_between_two_contracts(works):
    works.born(Money.yuan(26_000))
    people = go_to(works, 6, 8)
    record(
        works,
        paper(works, "contract", date(2026, 5, 6), 25_000),
        paper(works, "payment", date(2026, 5, 8), 7_500),
        paper(works, "ending", date(2026, 5, 20), party=FIRM),
        paper(works, "refund", date(2026, 5, 27), 7_500),
        paper(works, "contract", date(2026, 6, 1), 25_200, party="美景户外家具"),
    )
    assert "正在选定承接单位" in read_sheet(people, "/reports/FT-LH/2026/ledger.xlsx?month=2026-05")[3]
    assert read_book(works, "2026-05") == [("05-08", "payment", -7_500), ("05-27", "refund", 7_500)]


def test_a_corrected_payment_keeps_the_day_on_which_it_was_first_typed(works):
    works.born(Money.yuan(9_000))
    go_to(works, 7, 12)
    [wrong] = record(works, paper(works, "payment", date(2026, 7, 10), 750))
    go_to(works, 7, 14)
    papers.withdraw(works, wrong, paper(works, "payment", date(2026, 7, 10), 7_500))
    sheet = CashbookSheet.load("FT-LH", 2026, "", works.now)
    entry = sheet.book.lines[-1].entry
    assert (entry.payment, entry.entered_on) == (Money.yuan(7_500), date(2026, 7, 12))
    assert "7月14日更正" in sheet.describe(entry)


def test_the_final_accounts_notice_counts_the_retention_still_to_be_kept_back(works, tmp_path):
    works.born(Money.yuan(90_000))
    record(
        works,
        paper(works, "contract", yuan=90_000, retention_share=300),
        paper(works, "acceptance"),
        paper(works, "account", yuan=90_000),
    )
    figures = {"retention": 2_700_00, "retention_to_withhold": 2_700_00, "owed": 87_300_00}
    assert figures.items() <= load_latest_facts("notice.E4").items()
    works.pass_days(0.01)
    assert_records_are_sound(works, tmp_path)
