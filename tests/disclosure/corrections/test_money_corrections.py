"""Correcting contracts."""

from dataclasses import replace
from datetime import timedelta

import pytest
from flask import g
from sqlalchemy import select

from builders.corrections import CorrectionForms
from builders.old_purchases import receipt, store_purchase
from builders.projects import Works
from builders.second_person import reset_password
from builders.visitors import Visits
from micro_projects.community.next_steps.rules import is_late
from micro_projects.community.people.rules import NOT_YET_THEIRS, THEIRS_AFTER
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.demo.visitor import Stuck
from micro_projects.disclosure.corrections import actions as correction_actions
from micro_projects.disclosure.corrections import queries as correction_queries
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.log.writer import current_log
from micro_projects.disclosure.notices import page_queries as notice_page_queries
from micro_projects.disclosure.redactions import actions as redaction_actions
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.on_screen.contracts import actions as contract_actions
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web import preview
from micro_projects.web.formatting import ZONE, last_minute
from micro_projects.web.transactions import begin_write
from support.plain_sql import assert_sql_rejected
from support.task_lists import list_named_steps

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def works(inside, clock, founded):
    builder = Works(inside, clock, founded)
    builder.begin(Ruleset(procedure="simplified", by_kind=True))
    builder.oversee()
    return builder


@pytest.mark.each_database
def test_no_single_person_can_move_money_through_a_correction(works):
    forms = CorrectionForms(works.to_execution(amount=15_100))
    before = funds_queries.balances(works.project.id)
    with pytest.raises(Stuck, match="请提出变更"):
        forms.correct("officer", works.code, "contract", {"amount": "16000.01"})
    assert "须经另一人确认" in forms.correct("officer", works.code, "contract", {"amount": "16000"}).text
    pending = correction_queries.get_correction(works.code, 1)
    for login in ("officer", "contractor1", "worker1", "resident01"):
        with pytest.raises(Refused), begin_write() as now:
            correction_actions.confirm_correction(works.as_(login), pending, now)
    assert_sql_rejected("contract_fixed", "UPDATE contract SET amount = 1600000")
    assert_sql_rejected("two_people", "UPDATE correction SET accepted = TRUE, decided_by = requested_by")
    assert "核对并确认更正" in forms.read("/desk", "finance").text
    forms.sign_in("finance").submit(f"/corrections/{works.code}", note="和合同不符")
    assert funds_queries.balances(works.project.id) == before
    assert not correction_queries.list_pending(works.code)


def test_corrected_contract_agrees_in_ledger_pages_and_open_data(works, tmp_path):
    forms = CorrectionForms(works.to_execution(amount=15_100))
    project, end = works.project, (works.today() + timedelta(days=45)).isoformat()
    reserve = funds_queries.balance(project.cycle_id, "variation_reserve")
    for yuan in (16_000, 15_900):
        forms.correct("officer", works.code, "contract", {"amount": str(yuan), "ends_on": end})
        forms.confirm("finance", works.code)
        assert funds_queries.balance(project.id, "contracted") == Money.yuan(yuan)
    assert funds_queries.balance(project.cycle_id, "variation_reserve") == reserve
    assert project_queries.milestone(project.id, 2).amount == works.parts()[1].amount + Money.yuan(800)
    assert "查看更正记录" in forms.open("", "/plan").text
    assert "<dt>已签约资金</dt><dd>¥15,900</dd>" in forms.read(f"/projects/{works.code}").html
    title = project.title + "呀"
    forms.correct("worker1", works.code, "title", {"title": title})
    table = forms.download("/open-data/FT-LH/2026/projects.csv")
    assert all(value in table for value in ("15900.00", end, title))
    assert title in forms.read(f"/notices/{works.code}-E1").text
    assert f"/corrections/{works.code}" in forms.download(f"/api/v1/projects/{works.code}")
    forms.assert_sound(tmp_path, works.code)
    forms.assert_sound(tmp_path, works.born().code)  # its bundle has the posting, but not the correction


def test_the_final_account_of_a_corrected_contract_verifies(works, tmp_path):
    works.born(kind="works").registered().procuring().quoted().awarded()
    forms = CorrectionForms(works.contracted(amount=15_100).executing())
    forms.correct("officer", works.code, "contract", {"amount": "16000"})
    forms.confirm("finance", works.code)
    works.paid("advance", 4_000).verified(1, 2).accepted()
    works.paid("milestone", 3_000, 1).paid("milestone", 7_900, 2).settled()
    assert works.project.state == "settled"
    forms.assert_sound(tmp_path, works.code)


def test_a_receipts_redacted_seller_stays_out_of_pages_and_of_its_draft(works):
    forms, seller = CorrectionForms(works.born(Money.yuan(6_000), "service")), "王秀英茶点店"
    store_purchase(works, receipt(seller=seller), pays_seller=True)
    with begin_write() as now:
        entry, log = (
            db.session.scalars(select(LogEntry).filter_by(kind="project.receipts")).one(),
            current_log(),
        )
        names = [
            name for name, part in notice_page_queries.parts(entry).items() if part.body == seller.encode()
        ]
        redaction = redaction_actions.request(
            works.as_("officer"), entry, log, names, "personal", "含有姓名", now
        )
        redaction_actions.confirm(works.as_("district"), redaction, log, now)
    works.pass_days(0.01)
    assert seller not in forms.open("worker1", "/papers").text
    for text in (forms.open("", "/delivery").text, forms.download("/open-data/FT-LH/2026/receipts.csv")):
        assert "00120034" in text
        assert seller not in text


def test_an_account_whose_password_others_set_cannot_confirm_a_later_completion_date(works):
    forms = CorrectionForms(works.to_execution(amount=15_100))
    end = project_queries.contract(works.project.id).ends_on + timedelta(days=1)
    forms.correct("officer", works.code, "contract", {"ends_on": end.isoformat()})
    finance = works.as_("finance")
    reset_password(works, "finance")
    with pytest.raises(Refused, match=NOT_YET_THEIRS.code), begin_write() as now:
        correction_actions.confirm_correction(finance, correction_queries.get_correction(works.code, 1), now)


def test_a_correction_that_only_new_accounts_could_confirm_says_when_they_can(works):
    forms = CorrectionForms(works.to_execution(amount=15_100))
    end = project_queries.contract(works.project.id).ends_on + timedelta(days=1)
    forms.correct("officer", works.code, "contract", {"ends_on": end.isoformat()})
    for login in ("finance", "officer2", "district"):
        reset_password(works, login)
    [step] = list_named_steps("corrections", works.as_("finance"), "correction.confirm")
    assert step.not_before == works.now + THEIRS_AFTER
    assert not step.is_stuck(works.now)
    page = Visits(works.app, works.clock).sees("finance", f"/corrections/{works.code}")
    assert "前不能办理此项" in page
    assert "经手付款" not in page

    works.clock.forward(THEIRS_AFTER + timedelta(hours=1))
    [step] = list_named_steps("corrections", works.as_("finance"), "correction.confirm")
    assert (step.is_ready(works.now), is_late(step, works.now, ZONE)) == (True, False)
    assert last_minute(step.due) in forms.read(f"/corrections/{works.code}", "finance").text
    works.clock.forward(step.due - works.now + timedelta(hours=1))
    [step] = list_named_steps("corrections", works.as_("finance"), "correction.confirm")
    assert is_late(step, works.now, ZONE)


def test_contract_preview_warns_of_a_missing_zero_and_a_future_signature(works):
    works.born().registered().procuring().quoted().awarded()
    terms = replace(works.terms(amount=1_600, advance=0), signed_on=works.today() + timedelta(days=1))
    with works.app.test_request_context(), begin_write() as now, preview.guard_disclosures():
        contract_actions.contract(
            works.as_("officer"), works.project, terms, works.parts(((100, 1_600),)), now
        )
        warnings = "".join(g.preview_warnings)
    assert all(text in warnings for text in ("少填了一个0", "¥14,400.00", "晚于今天"))
