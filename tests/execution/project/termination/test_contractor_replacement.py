"""Each contractor's share after a replacement (X3).

The contract is ¥16,000, with an advance of ¥4,000 and milestones of ¥3,000 (30%) and ¥7,000.
"""

from __future__ import annotations

import json
from datetime import timedelta
from io import BytesIO

import pytest
from pypdf import PdfReader

from builders.project_pages import ProjectPages
from builders.projects import Works
from builders.visitors import Visits
from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.open_data import export
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.on_screen.payments import actions as payment_actions
from micro_projects.execution.on_screen.payments import reversal_actions
from micro_projects.execution.on_screen.payments.models import Reversal
from micro_projects.execution.on_screen.procurement import actions as procurement_actions
from micro_projects.execution.project import queries
from micro_projects.execution.project.machine import PAYMENT
from micro_projects.execution.project.termination import termination_actions
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def test_contractor_cannot_be_replaced_after_requesting_acceptance(works: Works, pages: ProjectPages) -> None:
    works.to_execution().verified(1, 2)
    pages.press("officer", "/replace", reason="停工四十天", fault="contractor")
    works.asked_to_accept().looked_at().pass_days(20)
    assert "已有一项终止提议" in pages.read("officer")
    assert "更换：原合同终止" not in pages.read("finance", "/replace/decision")
    pages.press("finance", "/replace/decision", replace="no", reason="已经做完")
    assert works.accepted().project.state == "accepted"


def test_second_replacement_keeps_amount_owed_to_first_contractor(works: Works, pages: ProjectPages) -> None:
    works.to_execution().verified(1).replaced()
    pages.next_firm("contractor2", 11_000)
    pages.press("officer", "/replace", reason="又停工了", fault="nobody")
    pages.press("contractor2", "/termination/side", text="我们有困难")
    assert "如更换则无需填写" in pages.read("finance", "/replace/decision")
    pages.press("finance", "/replace/decision", replace="yes", reason="情况属实，同意更换")
    balances = funds_queries.balances(works.project.id)
    assert (balances["contracted"], balances["committed"]) == (Money.yuan(4_200), Money.yuan(11_000))
    pages.press("contractor1", "/payments/new", what="milestone:1", amount="3000", number="A1")


def request_and_pay(works: Works, pages: ProjectPages, **asked: str) -> None:
    """The first firm asks on its page; two others check and release."""
    pages.press("contractor1", "/payments/new", **asked)
    for login, action in (
        ("worker1", payment_actions.verify_payment),
        ("finance", payment_actions.release_payment),
    ):
        with begin_write() as now:
            action(works.as_(login), works.project, queries.payments(works.project.id)[-1], now)


def test_replaced_contractor_winning_again_is_paid_under_both_contracts(
    works: Works, pages: ProjectPages
) -> None:
    works.to_execution().verified(1).replaced()
    pages.next_firm("contractor1", 11_000)
    assert "原合同HT-2026-01：节点“第1步”，尚可申请¥3,000.00" in pages.read("contractor1", "/payments/new")
    request_and_pay(works, pages, what="milestone:1@1", amount="3000", number="A1")
    request_and_pay(works, pages, what="advance@1", amount="1200", number="A2")
    assert "ask_rest" not in pages.waits()
    works.verified(1).accepted()
    request_and_pay(works, pages, what="milestone:1", amount="11000", number="A3")
    works.settled().pass_days(400)
    assert "质保金已含在发票A1、A3" in pages.read("contractor1", "/payments/new")
    request_and_pay(works, pages, what="retention@1", amount="90", number="")
    request_and_pay(works, pages, what="retention", amount="330", number="")
    balances = funds_queries.balances(works.project.id)
    assert [balances[kind].fen for kind in ("contracted", "retention", "paid")] == [0, 0, 15_200_00]


def test_replaced_contractor_can_claim_during_new_procurement(works: Works, pages: ProjectPages) -> None:
    works.to_execution().verified(1).replaced()
    with begin_write() as now:
        rest = ("余下的工作", now + timedelta(days=1), now)
        procurement_actions.reinvite(works.as_("officer"), works.project, *rest)
    assert "/payments/new" in pages.opens("contractor1").html


def waived_and_replaced(works: Works, pages: ProjectPages) -> None:
    """The first contract's penalty is waived; the next, of ¥15,000, begins."""
    works.to_execution().pass_days(70)
    pages.press("officer", "/account/waive", penalty="0", reason="连日暴雨")
    works.replaced()
    pages.next_firm("contractor1", 15_000)


def test_penalty_waiver_applies_only_to_its_contract(works: Works, pages: ProjectPages) -> None:
    waived_and_replaced(works, pages)
    works.pass_days(70)
    assert "截至今日应扣违约金¥75" in pages.read("")
    account = pages.read("", "/account")
    assert "¥75.00" in account
    assert "连日暴雨" not in account
    works.verified(1).accepted().paid("milestone", 14_925, 1).settled()
    assert funds_queries.total(works.project.id, "penalty") == Money.yuan(75)
    assert "连日暴雨" not in pages.read("", "/account")


def shift_contract_end(works: Works, days: int) -> None:
    with begin_write():
        contract = queries.contracts(works.project.id)[-1]
        contract.planned_on = contract.planned_on or contract.ends_on
        contract.ends_on += timedelta(days=days)


def test_legacy_settlement_still_shows_previous_contracts_waiver(works: Works, pages: ProjectPages) -> None:
    """As an earlier release left it: ten days late, paid whole, and no waiver but the first contract's."""
    waived_and_replaced(works, pages)
    works.pass_days(70)
    shift_contract_end(works, 10)
    works.verified(1).accepted().paid("milestone", 15_000, 1).settled()
    shift_contract_end(works, -10)
    account = pages.read("", "/account")
    assert "连日暴雨" in account
    assert "¥75.00" not in account


def test_reversal_cannot_draw_on_another_contracts_retention(works: Works, pages: ProjectPages) -> None:
    """The ¥90 of the first contract are paid out; the ¥330 that are left belong to the second."""
    works.to_execution().verified(1).paid("milestone", 3_000, 1).paid("advance", 1_200).replaced()
    pages.next_firm("contractor1", 11_000)
    works.verified(1).accepted().paid("milestone", 11_000, 1, invoice="A2").settled().pass_days(400)
    request_and_pay(works, pages, what="retention@1", amount="90", number="")
    fields = {"cause": "mistake", "reason": "付错了"}
    refusal = pages.press("finance", "/payments/1/reverse", 409, **fields)
    assert "质保金¥90.00已退还" in refusal
    assert "如从质保金支付的款项也已退回账户，请先冲回该笔" in refusal
    pages.press("finance", "/payments/3/reverse", **fields)


def test_legacy_overpaid_retention_can_be_reversed(works: Works, pages: ProjectPages) -> None:
    """There the payment it was kept from could be reversed first."""
    works.to_execution().verified(1).paid("milestone", 3_000, 1).paid("advance", 1_200).replaced()
    pages.next_firm("contractor1", 11_000)
    works.verified(1).accepted().paid("milestone", 11_000, 1, invoice="A2").settled().pass_days(400)
    request_and_pay(works, pages, what="retention@1", amount="90", number="")
    with begin_write() as now:
        finance, first = works.as_("finance"), queries.payment(works.project.id, 1)
        fields = {"cause": "mistake", "reason": "付错了", "proposed_by": finance.id, "proposed_at": now}
        db.session.add(reversal := Reversal(request_id=first.id, **fields))
        db.session.flush()
        reversal.decided_by, reversal.decided_at, reversal.confirmed = works.as_("officer").id, now, True
        db.session.flush()
        apply_transition(first, PAYMENT, "reverse", by=finance, at=now)
    pages.press("finance", "/payments/4/reverse", cause="mistake", reason="多付了")


def test_repayment_must_name_contract_when_several_owe(works: Works, pages: ProjectPages) -> None:
    """The replaced firm owes ¥4,000 and is silent; the next owes ¥2,000 at the termination, and pays."""
    works.to_execution().paid("advance", 4_000).replaced()
    with begin_write() as now:
        rest = ("余下的工作", now + timedelta(days=1), now)
        procurement_actions.reinvite(works.as_("officer"), works.project, *rest)
    works.quoted(contractor1=12_000).awarded().contracted(amount=12_000, advance=2_000)
    works.paid("advance", 2_000, invoice="A2").terminating()
    pages.press("officer", "/terminate")
    visits, (first, last) = Visits(works.app, works.clock), queries.contracts(works.project.id)
    tab = visits.opens("finance", f"/projects/{works.code}/reclaim")
    pages.press("finance", "/reclaim", 422)
    pages.press("finance", "/reclaim", contract=last.id)
    assert funds_queries.total(works.project.id, "reclaim") == Money.yuan(2_000)
    page = visits.presses("finance", tab, "/reclaim", 409, contract=last.id)
    assert "¥4,000.00" in page.text
    assert [(wait.what, wait.ref_id) for wait in queries.list_open_tasks(works.project.id)] == [
        ("reclaim", first.id)
    ]
    pages.press("finance", "/reclaim")
    assert funds_queries.total(works.project.id, "reclaim") == Money.yuan(6_000)


@pytest.mark.parametrize("advanced", [True, False])
def test_replaced_contractor_is_notified_of_replacement_not_termination(
    works: Works, pages: ProjectPages, advanced: bool
) -> None:
    works.to_execution()
    if advanced:
        works.paid("advance", 4_000)
    works.replaced()
    notifications = pages.letters("contractor1")
    assert "”已终止" not in notifications
    assert "已更换承接单位" in notifications
    assert "请停止尚未完成的工作" in notifications
    assert ("未抵扣的预付款¥4,000.00" in notifications) is advanced


def test_repayment_disclosure_identifies_contract(works: Works, pages: ProjectPages) -> None:
    works.to_execution().paid("advance", 4_000).replaced()
    with begin_write() as now:
        rest = ("余下的工作", now + timedelta(days=1), now)
        procurement_actions.reinvite(works.as_("officer"), works.project, *rest)
    works.quoted(contractor1=12_000).awarded().contracted(amount=12_000, advance=2_000)
    works.paid("advance", 2_000, invoice="A2").terminating()
    pages.press("officer", "/terminate")
    pages.press("finance", "/reclaim", contract=queries.contracts(works.project.id)[1].id)
    pages.press("finance", "/reclaim")
    repayments = export.dataset(place_queries.community("FT-LH"), 2026).of("money.reclaim")
    assert [disclosure.facts.get("contract") for disclosure in repayments] == [2, 1]
    assert (
        "合同序号" in Visits(works.app, works.clock).opens("", f"/disclosures/QH/{repayments[0].index}").text
    )


@pytest.mark.parametrize(("done", "kind"), [((1,), "money.replace"), ((1, 2), "project.moved")])
def test_ocds_has_one_termination_release_for_replaced_contract(
    works: Works, done: tuple[int, ...], kind: str
) -> None:
    works.to_execution(amount=14_000).paid("advance", 4_000).verified(*done).replaced()
    (record,) = json.loads(export.files("FT-LH", 2026)["ocds-records.json"])["records"]
    assert [contract["status"] for contract in record["compiledRelease"]["contracts"]] == ["terminated"]
    (ended,) = (release["id"] for release in record["releases"] if release["tag"] == ["contractTermination"])
    assert ended.endswith(export.dataset(place_queries.community("FT-LH"), 2026).of(kind)[-1].id)


def award_to_successor(works: Works) -> None:
    with begin_write() as now:
        procurement_actions.reinvite(
            works.as_("officer"), works.project, "余下的工作", now + timedelta(days=1), now
        )
    works.quoted(contractor2=11_000).awarded("contractor2")


def test_milestone_links_still_work_after_replacement(works: Works, pages: ProjectPages) -> None:
    works.to_execution().verified(1).replaced()
    assert f"/projects/{works.code}/milestones/1" in pages.opens("", "/plan").html
    assert "已完成" in pages.read("", "/milestones/1")


def test_unsigned_successor_is_not_shown_as_contract_holder(works: Works, pages: ProjectPages) -> None:
    award_to_successor(works.to_execution().verified(1).replaced())
    sent = works.app.test_client().get(f"/projects/{works.code}/contract.pdf")
    printed = "".join(PdfReader(BytesIO(sent.data)).pages[0].extract_text().split())
    assert ("青禾1号" in printed, "青禾2号" in printed) == (True, False)
    assert "/payments/new" not in pages.opens("contractor2").html
    works.terminating().pass_days(40)
    with begin_write() as now:
        termination_actions.terminate(works.as_("officer"), works.project, now)
    assert "由青禾1号工程有限公司完成部分工作" in pages.read("")


def test_replaced_contractor_can_claim_returned_payment(works: Works, pages: ProjectPages) -> None:
    works.to_execution().verified(1).paid("milestone", 3_000, 1).paid("advance", 1_200).replaced()
    pages.next_firm("contractor2", 11_000)
    assert "/payments/new" not in pages.opens("contractor1").html
    pages.press("finance", "/payments/1/reverse", cause="bank", reason="账号不符")
    with begin_write() as now:
        request = queries.payment(works.project.id, 1)
        reversal_actions.confirm_reversal(works.as_("officer"), works.project, request, now)
    assert "/payments/new" in pages.opens("contractor1").html
