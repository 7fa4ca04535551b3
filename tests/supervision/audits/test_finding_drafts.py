"""A prefilled finding demands what its lead shows to be lost, once; the audit report lists the leads."""

import re
from html import unescape
from io import BytesIO

import pytest
from docx import Document

from builders.corrections import CorrectionForms
from builders.old_purchases import receipt, store_purchase
from builders.projects import SUPERVISOR, Works
from builders.visitors import Visits
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.kernel.money import Money
from micro_projects.neighbourhood.problem_reports import actions as report_actions
from micro_projects.neighbourhood.problem_reports import urgent_actions
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]
NUMBER = "26952000000138001384"


@pytest.fixture
def works(inside, clock, founded):
    works = Works(inside, clock, founded)
    works.begin(Ruleset(procedure="simplified", by_kind=True, urgent_start=True, urgent_reserve=1_000))
    return works


@pytest.fixture
def visits(works):
    return Visits(works.app, works.clock)


def claim(works, title, *receipts):
    """Order goods urgently, and claim a receipt for each (title, yuan, number)."""
    officer = works.as_("officer")
    with begin_write() as now:
        report = report_actions.report(officer, works.founded.place(), f"需要{title}", now)
        works.code = urgent_actions.order(
            officer, report, "等不及", title, "goods", Money.yuan(9_000), now, title=title
        ).code
    works.seat(SUPERVISOR)
    store_purchase(works, *(receipt(yuan, "街坊商行", item, number) for item, yuan, number in receipts))


def list_drafts(visits, code, flag):
    page = visits.opens("auditor", f"/audit/projects/{code}").html
    links = dict.fromkeys(re.findall(rf'href="(/findings/new[^"]+flag={flag}[^"]+)"', page))
    pages = (visits.opens("auditor", unescape(link)) for link in links)
    return [form for page in pages for form in page.forms if "/findings/new" in form.action]


@pytest.mark.each_database
def test_each_barred_receipt_is_demanded_from_the_claimant_with_its_own_facts(works, visits):
    claim(works, "添置书架", ("购物卡", 4_860, "00120034"), ("香烟", 3_730, NUMBER))
    cards, tobacco = list_drafts(visits, works.code, "barred_item")
    assert (cards.values["amount"], tobacco.values["amount"]) == ("4860.00", "3730.00")
    assert tobacco.values["office"] == "worker"
    today = works.today()
    assert (
        f"街坊商行，香烟，2026年{today.month}月{today.day}日，{NUMBER}，¥3,730.00" in tobacco.values["text"]
    )
    assert "购物卡" not in tobacco.values["text"]
    finding = visits.sends("auditor", tobacco.action, **tobacco.values)
    assert NUMBER in visits.sees("", finding)
    assert [form.values["amount"] for form in list_drafts(visits, works.code, "barred_item")] == ["4860.00"]
    assert {form.values["amount"] for form in list_drafts(visits, works.code, "doubtful_urgency")} == {""}

    report = Document(BytesIO(CorrectionForms(works).read("/reports/QH/2026/audit.docx", "auditor").file))
    assert "其中已核查1条" in report.element.xml
    examined, *others = ([cell.text for cell in row.cells] for row in report.tables[0].rows[1:])
    assert "香烟" in examined[1]
    assert examined[2].startswith(f"已提出发现事项{works.code}-F1。")
    assert {row[2] for row in others} == {"尚未核查"}
    public = Document(BytesIO(CorrectionForms(works).read("/reports/QH/2026/annual.docx", "").file))
    assert "购物卡" not in public.element.xml


def test_two_leads_on_one_receipt_demand_it_once_unless_the_finding_is_withdrawn(works, visits):
    claim(works, "添置书架", ("香烟", 1_230, "00120034"), ("香烟", 1_230, "00770099"))
    (barred,) = list_drafts(visits, works.code, "barred_item")
    (repeated,) = list_drafts(visits, works.code, "repeated_receipt")
    assert (barred.values["amount"], repeated.values["amount"]) == ("2460.00", "1230.00")
    finding = visits.sends("auditor", repeated.action, **repeated.values)
    assert list_drafts(visits, works.code, "barred_item")[0].values["amount"] == "1230.00"
    visits.sends("auditor", f"{finding}/drop", text="提错了。")
    visits.sends("auditor", barred.action, **barred.values)
    assert list_drafts(visits, works.code, "repeated_receipt")[0].values["amount"] == ""


def test_a_purchase_claimed_in_two_projects_of_a_scheme_is_demanded_from_the_second(works, visits):
    codes = []
    for title, number in (("添置书架", "00120034"), ("购买书柜", "00770099")):
        claim(works, title, ("书架", 1_230, number))
        codes.append(works.code)
    drafts = [form for code in codes for form in list_drafts(visits, code, "repeated_receipt")]
    assert [form.values["amount"] for form in drafts] == ["", "1230.00"]


def test_nothing_is_prefilled_after_a_demand_that_names_no_receipt(works, visits):
    claim(works, "添置书架", ("香烟", 1_230, "00120034"))
    url = f"/findings/new/project/{works.code}"
    visits.sends("auditor", url, severity="defect", text="应予退回。", amount="1230", office="worker")
    assert list_drafts(visits, works.code, "barred_item")[0].values["amount"] == ""


def test_repair_under_warranty_demands_only_what_was_paid(works, visits):
    works.oversee()
    works.born(kind="works", title="中心花园新建凉亭").registered().procuring().quoted().awarded()
    works.contracted().executing().verified(1, 2).accepted()
    works.born(kind="works", title="中心花园凉亭维修").procuring().quoted().awarded().contracted().executing()

    def read_amount():
        return list_drafts(Visits(works.app, works.clock), works.code, "warranty_repair")[0].values["amount"]

    assert read_amount() == ""
    works.paid("advance", 4_000)
    assert read_amount() == "4000.00"
