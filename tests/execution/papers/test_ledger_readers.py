"""Papers in the ledger's pages, open data, the bank, `doctor` and `verify`."""

import csv
import io
import json
import re
from datetime import timedelta

import pytest
from disclosure.open_data.test_files import FORMS
from docx import Document
from sqlalchemy.orm.attributes import set_committed_value

from builders import papers
from builders.bank import Bank, Entry, csv_of
from builders.money_checks import assert_records_are_sound
from builders.papers import FIRM, paper, record, withdraw
from builders.visitors import Visits
from micro_projects.disclosure.open_data import export
from micro_projects.disclosure.open_data.tables.dictionary import TABLES
from micro_projects.execution.money.bank.comparison.line_rules import PAYMENT
from micro_projects.execution.money.bank.comparison.list_questions import MOST_SINGLY
from micro_projects.execution.money.bank.statements import ledger_queries
from micro_projects.execution.money.bank.vouchers import queries as voucher_queries
from micro_projects.execution.money.funds.statement.closing_queries import closings
from micro_projects.execution.papers import publishing
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import run
from micro_projects.web.transactions import begin_write
from support import published_schemas
from support.integrity_checks import findings

pytestmark = pytest.mark.founded


def read_rows(files, name):
    return json.loads(files[f"{name}.json"])["rows"]


def test_open_data_gives_real_days_and_forgets_withdrawn_papers(approved, tmp_path):
    ramp = papers.ramp(approved)
    (wrong,) = record(approved, paper(approved, "payment", ramp[3].day, 62_400))
    for each in (ramp[7:], ramp[4:7], ramp[:3]):
        record(approved, *each)
    withdraw(approved, wrong, ramp[3])
    assert_records_are_sound(approved, tmp_path)
    files = export.files("FT-LH", 2026)
    (project,) = read_rows(files, "projects")
    expected = {
        "stage": "settled",
        "contractor_name": FIRM,
        "contract_now_cny": "94000.00",
        "paid_cny": "91180.00",
        "retention_held_cny": "2820.00",
        "signed_on": str(ramp[2].day),
        "accepted_on": str(ramp[6].day),
        "days_late": 0,
    }
    assert {name: project[name] for name in expected} == expected
    assert [(row["sent_on"], row["net_cny"]) for row in read_rows(files, "payments")] == [
        (str(ramp[3].day), "0.00"),
        (str(ramp[3].day), "26400.00"),
        (str(ramp[7].day), "64780.00"),
    ]
    assert [(row["contractor_name"], row["paid_cny"]) for row in read_rows(files, "firms")] == [
        (FIRM, "91180.00")
    ]
    assert sum(bool(row["withdrawn_at"]) for row in read_rows(files, "papers")) == 1
    assert sum(bool(row["marks"]) for row in read_rows(files, "papers")) == project["marked_papers"]
    forms = {column.name: FORMS[column.type] for column in TABLES["papers"].columns}
    for row in csv.DictReader(io.StringIO(files["papers.csv"].decode("utf-8-sig"))):
        assert not [name for name, cell in row.items() if cell and not re.fullmatch(forms[name], cell)]
    (contract,) = json.loads(files["ocds-records.json"])["records"][0]["compiledRelease"]["contracts"]
    assert contract["value"]["amount"] == 94_000
    assert sum(each["value"]["amount"] for each in contract["implementation"]["transactions"]) == 91_180
    for name, schema in (
        ("ocds-releases.json", "release-package-schema.json"),
        ("ocds-records.json", "record-package-schema.json"),
        ("oc4ids.json", "oc4ids-project-package-schema.json"),
    ):
        assert published_schemas.faults(schema, json.loads(files[name])) == []


def test_a_signed_month_points_to_what_was_booked_later(approved, client):
    month = closings(approved.cycle_id)[-1]
    day = approved.project.born_at.date() + timedelta(days=1)
    statement = f"/disclosures/{month.log}/{month.closing.index}"
    postings = f"/c/FT-LH/2026/money/postings?month={day:%Y-%m}"
    assert postings not in client.get(statement).text
    record(approved, paper(approved, "payment", day, 126_400))
    assert postings in client.get(statement).text
    assert "126,400" in client.get(postings).text
    assert "超支" in client.get("/c/FT-LH/2026/money/statement").text
    since = month.closing.starts_at
    (voucher,) = voucher_queries.paid(approved.project.path, since, month.closing.ends_at)
    assert (voucher.on, voucher.paid) == (day, Money.yuan(126_400))


def test_doctor_and_verify_find_a_payment_that_was_not_booked_or_had_one_hand(approved, tmp_path):
    record(approved, paper(approved, "delivery"))
    (forged,) = papers.enter(approved, paper(approved, "payment", yuan=500))
    with begin_write() as now:  # as a tampered program would: nothing is booked, and the log names one person
        checker = approved.as_("finance")
        forged.number, forged.confirmed_by, forged.confirmed_at = 2, checker.id, now
        db.session.flush()
        set_committed_value(forged, "confirmed_by", forged.entered_by)
        publishing.disclose_papers(approved.project, [forged], now)
    assert [finding for finding in findings() if "facts add up to 50000" in finding]
    path, output = tmp_path / "year.zip", io.StringIO()
    path.write_bytes(b"".join(bundle.make("FT-LH/2026")))
    assert run([str(path)], output, output) == 1
    assert "由同一人录入和确认" in output.getvalue()
    assert "或与其账目、撤回记录不符" in output.getvalue()


def test_a_paper_matches_a_bank_line_until_it_is_withdrawn(inside, clock, founded):
    bank = Bank(inside, clock, founded).begin()
    bank.oversee()
    bank.born().with_account().pass_days(60)
    day = bank.today() - timedelta(days=50)
    (payment,) = record(bank, paper(bank, "payment", day, 30_000))  # beyond the money
    bank.imported(csv_of([Entry(day, Money.yuan(-30_000), FIRM)], Money.yuan(50_000)))

    def list_shown():
        return [row.shown for row in ledger_queries.of_cycle(bank.cycle_id) if row.act != "open"]

    assert list_shown() == [True]
    withdraw(bank, payment, paper(bank, "payment", day, 30_000, payer="街道财务"))
    assert list_shown() == [False]
    assert findings() == []


def answer_lines(page, *answers):
    labels = re.findall('name="value_from" value="(.*?)"', page)
    return {"value_column": ["lines"] * len(labels), "value_from": labels, "value_to": list(answers)}


def test_what_the_auditor_leaves_out_is_published_and_reported(approved, client):
    day = approved.today() - timedelta(days=20)
    record(approved, paper(approved, "payment", day, 26_400))
    page = "/c/FT-LH/2026/batches/compare"
    listed = f"日期,收款单位,金额\n{day},{FIRM},26400\n{day},张三,30000\n{day},莲花社区居委会,450000\n"
    visits = Visits(approved.app, approved.clock)
    asked = visits.presses("auditor", page, page, 422, pasted=listed)
    token = asked.form(page, frozenset({"token"})).values["token"]
    answers = answer_lines(visits.sends("auditor", page, 422, token=token), "", "不计入", "")
    visits.sends("auditor", page, 422, token=token, **answers)
    visits.sends("auditor", page, token=token, sheet="", skip_rows="3", **answers)
    published = client.get("/c/FT-LH/2026/money/statement").text
    assert re.search("仅清单有0笔。清单中另有2笔、.?480,000.*审计员选择不计入", published)
    report = Document(io.BytesIO(visits.browser("auditor").get("/reports/QH/2026/annual.docx").data))
    assert re.search("清单中另有2笔、480,?000", report.element.xml)
    assert findings() == []


def test_a_long_list_shows_every_line_and_takes_one_answer(approved):
    day = approved.today() - timedelta(days=20)
    page = "/c/FT-LH/2026/batches/compare"
    listed = "日期,收款单位,摘要,金额\n" + "".join(f"{day},张三,劳务,{1000 + n}\n" for n in range(120))
    visits = Visits(approved.app, approved.clock)
    asked = visits.presses("auditor", page, page, 422, pasted=listed)
    assert all(f"张三 劳务 {1000 + n}" in asked.text for n in range(120))
    token = asked.form(page, frozenset({"token"})).values["token"]
    answers = answer_lines(visits.sends("auditor", page, 422, token=token), *[""] * MOST_SINGLY, PAYMENT)
    visits.sends("auditor", page, token=token, **answers)
    assert "仅清单有120笔" in visits.sees("", "/c/FT-LH/2026/money/statement")


def test_the_auditor_sees_what_only_one_side_has_and_the_statement_says_so(approved, client):
    day = approved.today() - timedelta(days=20)
    record(approved, *(paper(approved, "payment", day, yuan) for yuan in (26_400, 5_000, 700)))
    statement, page = "/c/FT-LH/2026/money/statement", "/c/FT-LH/2026/batches/compare"
    assert "尚未与财务部门的付款清单核对" in client.get(statement).text
    listed = f"支付日期\t收款人\t支付金额\n{day}\t{FIRM}\t26400\n{day}\t南山建设\t700\n{day}\t北岭市政\t888\n"
    visits = Visits(approved.app, approved.clock)
    visits.sees("finance", page, 403)
    assert "未找到" in visits.presses("auditor", page, page, 422, pasted="姓名\n张三").text
    asked = visits.presses("auditor", page, page, 422, pasted=listed)
    assert all(words in asked.text for words in ("账簿中没有", "北岭市政 888", "南山建设 700"))
    token = asked.form(page, frozenset({"token"})).values["token"]
    answers = answer_lines(visits.sends("auditor", page, 422, token=token), PAYMENT, PAYMENT)
    shown = visits.sends("auditor", page, 200, token=token, look="1", **answers)
    assert all(words in shown for words in ("北岭市政", "888", "5,000", "南山建设"))
    assert "26,400" not in shown
    visits.sends("auditor", page, token=token, **answers)
    assert "一致1笔，收款人不同1笔，仅账簿有1笔，仅清单有1笔" in client.get(statement).text
    approved.pass_days(1)
    record(approved, paper(approved, "payment", day, 888))
    assert "此后又有付款入账" in client.get(statement).text


def test_no_count_is_published_while_a_line_is_unsure_and_the_answer_is_remembered(approved, client):
    day = approved.today() - timedelta(days=20)
    record(approved, *(paper(approved, "payment", day, yuan) for yuan in (26_400, 5_000)))
    statement, page = "/c/FT-LH/2026/money/statement", "/c/FT-LH/2026/batches/compare"
    listed = f"日期,金额,状态\n{day},26400,已送行\n{day},5000,已作废\n合计,31400,\n"
    visits = Visits(approved.app, approved.clock)
    asked = visits.presses("auditor", page, page, 422, pasted=listed)
    assert "两边一致" not in asked.text
    token = asked.form(page, frozenset({"token"})).values["token"]
    visits.sends("auditor", page, 422, token=token)
    assert "尚未与财务部门的付款清单核对" in client.get(statement).text
    answer = {"value_column": "status", "value_from": "已送行", "value_to": "计入"}
    reviewed = {"token": token, "reviewed": "1", **answer}
    shown = visits.sends("auditor", page, 200, look="1", **reviewed)
    assert all(words in shown for words in ("状态：已作废", "合计或结转余额", "各列的读取方式"))
    visits.sends("auditor", page, layout=re.search('name="layout" value="(.*?)"', shown)[1], **reviewed)
    assert "一致1笔，收款人不同0笔，仅账簿有1笔，仅清单有0笔" in client.get(statement).text
    assert "已沿用当时的设置" in visits.presses("auditor", page, page, pasted=listed).text
