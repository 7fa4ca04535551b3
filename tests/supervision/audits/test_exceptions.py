"""Exceptions, from the real actions to the lists and exports."""

from datetime import timedelta

import pytest
from sqlalchemy import select

from builders.bank import NUMBERS, Bank, refused
from builders.corrections import CorrectionForms
from builders.invoices import make_contents
from builders.money_checks import take_step
from builders.old_purchases import accept_purchase, correct_receipt, receipt, release_claim, store_purchase
from builders.projects import SUPERVISOR, Works, credit
from micro_projects.community.next_steps.substitutes.actions import name_substitute
from micro_projects.community.next_steps.substitutes.queries import Purpose
from micro_projects.community.people.actions import add_role_holding
from micro_projects.community.people.leave.actions import record_leave
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.moderation.review_actions import hide_at_once
from micro_projects.deliberation.moderation.rules import PostKey
from micro_projects.demo.invoices import build_invoice_pdf, draw_receipt
from micro_projects.disclosure.departures.actions import disclose_departure
from micro_projects.execution.contractors.actions import register_contractor
from micro_projects.execution.money.funds.top_ups import actions as top_up_actions
from micro_projects.execution.on_screen.contracts import variation_actions
from micro_projects.execution.on_screen.debts import actions as debt_actions
from micro_projects.execution.on_screen.milestones.models import Evidence
from micro_projects.execution.on_screen.payments import actions as payment_actions
from micro_projects.execution.on_screen.settlement.reply_actions import waive_penalty
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.money import Money
from micro_projects.neighbourhood.problem_reports import actions as report_actions
from micro_projects.neighbourhood.problem_reports import urgent_actions
from micro_projects.reports.ledger import build_ledger
from micro_projects.reports.scope import load_scope
from micro_projects.supervision.audits.exceptions.queries import list_exceptions
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def works(inside, clock, founded):
    builder = Works(inside, clock, founded)
    builder.begin(
        Ruleset(procedure="simplified", by_kind=True, small_repairs=True, urgent_start=True, streamlined=True)
    )
    builder.oversee()
    return builder


@pytest.fixture
def forms(works):
    return CorrectionForms(works)


@pytest.mark.each_database
def test_the_district_agrees_to_a_write_off_and_every_list_shows_it(works, forms):
    works.born().registered().procuring().quoted().awarded().contracted().paid("advance", 4_000).replaced()
    forms.submit("finance", "/write-off", reason="<b>联系不上")
    contract_id = project_queries.newest_contract(works.project.id).id
    with refused("write_off_needs_district"), begin_write() as now:
        add_role_holding(
            CLOCK_ACTOR, works.project.place_id, works.as_("officer").id, "district", works.today(), None, now
        )
        debt_actions.confirm_write_off(works.as_("officer"), works.project, contract_id, now)
    assert "还款期限未到" in forms.open("district", "/write-off/decision").text
    take_step(works, "district", "debt.decide_write_off", write_off="yes")

    (row,) = list_exceptions(project_ids=[works.project.id])
    expected = [works.as_("finance").name, works.as_("district").name, Money.yuan(4_000), "<b>联系不上"]
    assert [row.asked_by, row.agreed_by, row.amount, row.reason] == expected
    for page in (forms.read(f"/contractors/{credit(1)}"), forms.read("/audit/exceptions", "auditor")):
        assert all(str(value) in page.text for value in expected)
    assert "联系不上" not in forms.read(f"/contractors/{credit(2)}").text
    for elsewhere in ("year=2025", "place=FT-XM", "kind=urgent"):
        assert "没有例外事项" in forms.read(f"/audit/exceptions?{elsewhere}", "auditor").text
    with works.app.test_request_context():
        assert build_ledger(load_scope("QH", 2026), works.now)[-1].rows[0].values[4:] == expected
    assert "到期以前" in forms.read("/audit/flags/forgiven_money", "auditor").text
    works.born(who="resident02").procuring().quoted().awarded()
    assert "被核销的欠款¥4,000" in "".join(forms.read(f"/notices/{works.code}-E1").text.split())


@pytest.mark.each_database
def test_urgent_cosmetic_jobs_from_one_shop_are_shown_before_payment(works, forms):
    officer = works.as_("officer")
    for number, title in enumerate(("花坛美化", "更换长椅")):
        with begin_write() as now:
            report = report_actions.report(officer, place_queries.place("FT-LH"), f"需要{title}", now)
            works.code = urgent_actions.order(
                officer, report, "等不及", title, "goods", Money.yuan(19_900), now, title=title
            ).code
        works.seat(SUPERVISOR)
        store_purchase(works, receipt(19_800 + number, number=f"{number}7700{number}"))
    page = forms.open("finance", "/payments/1").text
    for lead in (
        "未登记为险情",
        "同一人反映并批准",
        "恰好定为¥19,900.00",
        "2项交给同一家单位，合计¥39,800.00",
    ):
        assert lead in page
    with works.app.test_request_context():
        projects, exceptions = build_ledger(load_scope("FT-LH", 2026), works.now)
    assert projects.rows[0].values[6] == "应急立项"
    assert exceptions.rows[0].values[4:] == [officer.name, officer.name, Money.yuan(19_900), "等不及"]


@pytest.mark.each_database
def test_contracted_works_show_their_leads_and_exceptions(works, forms):
    works.born(Money.yuan(21_000), "works").registered().procuring()
    works.quoted(
        contractor1=16_000, contractor2=16_500, contractor3=17_000
    ).awarded().contracted().executing()
    works.requested("advance", 4_000)
    for login in ("finance", "worker1", SUPERVISOR, "contractor1", "resident02", ""):
        is_shown = "规律性差异" in forms.open(login, "/payments/1").text
        assert is_shown == (login in ("finance", "worker1", SUPERVISOR)), login
    project = works.delivered(1).project
    officer, worker, district, finance = map(works.as_, ("officer", "worker1", "district", "finance"))
    place = place_queries.place("FT-LH")
    until = works.today() + timedelta(5)
    with begin_write() as now:
        cut = top_up_actions.record(
            district, works.cycle, Money.yuan(900), "财预1号", "压减", now, is_cut=True
        )
        top_up_actions.confirm(finance, works.cycle, cut, now)
        milestone = project_queries.milestone(project.id, 2)
        variation_actions.propose_variation(
            worker, project, milestone, Money.yuan(300), 0, False, "加固", now
        )
        variation_actions.confirm_variation(officer, project, now)
        disclose_departure(
            worker, project, "early_spending", build_message("更正"), now, reason="赶工", facts={}
        )
        hide_at_once(
            officer, PostKey("evidence", db.session.scalar(select(Evidence.id))), "insult", "用语不当", now
        )
        payment = project_queries.payment(project.id, 1)
        payment_actions.verify_payment(worker, project, payment, now)
        record_leave(officer, place, finance.id, until, now)
        name_substitute(officer, place, Purpose(role="finance"), district.id, until, now)
    with begin_write() as now:
        payment_actions.release_payment(
            works.as_("district"), project, payment, now, works.describe_sending()
        )

    page = forms.open("auditor", "/payments/1").text
    for words in ("青禾1号工程有限公司", f"{district.name}（代理）", "指定的代理人签字", "不超过1分钟"):
        assert words in page
    own = list_exceptions(project_ids=[project.id])
    assert [(row.kind, row.asked_by, row.amount) for row in own] == [
        ("departure", worker.name, None),
        ("hiding", "街道专员", None),
        ("overrun", worker.name, Money.yuan(300)),
        ("substitute", officer.name, Money.yuan(4_000)),
    ]
    others = [row for row in list_exceptions(cycle_ids=[project.cycle_id]) if row not in own]
    assert [(row.kind, row.amount) for row in others] == [
        ("substitute", None),
        ("budget_cut", Money.yuan(900)),
    ]
    assert all(forms.connect().get(row.url).status_code == 200 for row in own)


@pytest.mark.each_database
def test_an_invoice_that_release_1_2_0_accepted_twice_is_a_lead(works, forms):
    second = works.born(Money.yuan(6_000), "service", "resident02").code
    first = works.born(Money.yuan(6_000), "service").code
    invoice = make_contents(issued_on=works.today(), total=Money.yuan(5_800), buyer="", buyer_code="")
    used = receipt(seller=invoice.seller, number=invoice.number, scan=build_invoice_pdf(invoice))
    release_claim(accept_purchase(store_purchase(works, used)))
    correct_receipt(works, "officer", draw_receipt("other"), seller="白云超市", number="77001")
    works.code = second
    store_purchase(works, used)
    assert "同一张票据用于两笔付款，合计¥11,600.00" in forms.open("finance", "/payments/1").text
    (row,) = list_exceptions(paths=["QH/"])
    assert (row.kind, row.code, row.agreed_by) == ("correction", first, works.as_("officer").name)


def test_a_waived_penalty_is_listed_and_shown_to_whoever_settles(works, forms):
    works.born(
        Money.yuan(21_000), "works"
    ).registered().procuring().quoted().awarded().contracted().executing()
    works.pass_days(120)
    works.verified(1, 2).accepted()
    with begin_write() as now:
        waiver = waive_penalty(works.as_("officer"), works.project, Money.yuan(10), "连日暴雨", now)
    (row,) = list_exceptions(project_ids=[works.project.id])
    assert (row.kind, row.amount, row.reason) == ("penalty_waiver", waiver.was - Money.yuan(10), "连日暴雨")
    works.pass_days(14)
    assert f"获减免{row.amount}" in forms.open("finance", "/settle").text


def test_the_payer_sees_linked_bidders_and_a_changed_account(inside, clock, founded):
    bank = Bank(inside, clock, founded)
    bank.begin()
    bank.oversee()
    bank.born().registered(1)
    with begin_write() as now:
        register_contractor(bank.as_("contractor2"), bank.firm(2, address=bank.firm(1).address), now)
    bank.procuring().quoted(contractor1=16_000, contractor2=17_300).awarded().contracted().executing()
    bank.with_account().confirmed()
    bank.requested("advance", 4_000)
    forms = CorrectionForms(bank)
    assert "更换了账户" not in forms.open("finance", "/payments/1").text
    bank.confirmed(1, NUMBERS[2])
    page = forms.open("finance", "/payments/1").text
    for lead in (
        "青禾1号工程有限公司 / 青禾2号工程有限公司的负责人、电话或地址相同",
        "用过相同的收款账户、电话或地址",
        "更换了账户",
    ):
        assert lead in page
