"""A community without banking reimburses in cash, in the form that finance already submits."""

from datetime import timedelta

import pytest

from builders.money_checks import list_steps, read_figures, take_step
from builders.visitors import Visits
from micro_projects.demo.visitor import Stuck
from micro_projects.kernel.money import Money
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.mark.parametrize("method", ["cash", "later"])
def test_reimbursement_is_sent_without_any_bank_task(works, forms, method):
    works.born(Money.yuan(6_000), "service")
    with begin_write():
        works.founded.place().unused_features = "bank"
    forms.record_purchase()
    forms.cosign()
    forms.submit("officer", "/acceptance/accept")
    works.pass_days(14)
    forms.submit("finance", "/purchase/settle", sent_via=method)
    if method == "later":
        assert read_figures(works) == {"paid": 580_000, "unsent": 580_000}
        take_step(works, "finance", "payment.record_sending", sent_via="cash")
    assert read_figures(works) == {"paid": 580_000, "sent": 580_000}
    assert "现金" in forms.open("", "/payments/1").text
    assert list_steps(works, "finance", ".") == list_steps(works, "worker1", "bank.") == []


@pytest.mark.parametrize("unused", ["", "bank"])
def test_account_form_promises_a_call_only_if_finance_gets_that_task(works, forms, unused):
    works.born(Money.yuan(6_000), "service")
    with begin_write():
        works.founded.place().unused_features = unused
    forms.record_purchase()
    is_promised = "电话核实" in forms.open("worker1", "/payee-account").text
    forms.submit("worker1", "/payee-account", bank="青禾银行", number="4000020109200001")
    assert is_promised == bool(list_steps(works, "finance", "bank.check_account")) == (not unused)


def test_corrected_claim_takes_the_day_of_the_original_transfer(works, forms):
    works.born(Money.yuan(6_000), "service")
    with begin_write():
        works.founded.place().unused_features = "bank"
    forms.record_purchase()
    forms.cosign()
    forms.submit("officer", "/acceptance/accept")
    works.pass_days(14)
    paid_on = str(works.now.date())
    forms.submit("finance", "/purchase/settle", sent_via="transfer")
    works.pass_days(5)
    forms.submit("finance", "/payments/1/reverse", cause="amount", reason="数字录错。")
    forms.submit("officer", "/payments/1/reverse/confirm", action="/confirm")
    forms.submit("worker1", "/purchase/receipts", declared="y", **{"receipts-0-amount": "5400"})
    forms.submit("officer", "/payments/2", action="/verify")
    forms.submit("finance", "/payments/2", action="/release", sent_via="later")
    with pytest.raises(Stuck, match="支付日期须在"):
        forms.submit("finance", "/payments/2/sent", sent_via="transfer", sent_on="2026-01-01")
    forms.submit("finance", "/payments/2/sent", sent_via="transfer", sent_on=paid_on)
    assert read_figures(works) == {"paid": 540_000, "sent": 540_000}


def test_sent_payment_is_not_reversed_for_its_amount_once_the_bank_would_pay_it_again(works, forms):
    works.born(Money.yuan(6_000), "service")
    with begin_write():
        works.founded.place().unused_features = "bank"
    forms.record_purchase()
    forms.cosign()
    forms.submit("officer", "/acceptance/accept")
    works.pass_days(14)
    forms.submit("finance", "/purchase/settle", sent_via="transfer")
    with begin_write():
        works.founded.place().unused_features = ""
    with pytest.raises(Stuck, match=r"再付一次.*登记问题后追回差额"):
        forms.submit("finance", "/payments/1/reverse", cause="amount", reason="数字录错。")
    assert read_figures(works) == {"paid": 580_000, "sent": 580_000}
    visits = Visits(works.app, works.clock)
    finding = visits.sends(
        "auditor",
        f"/findings/new/project/{works.code}?payment=1",
        severity="serious",
        text="多报销400元。",
        amount="400",
        office="worker",
        deadline=str(works.today() + timedelta(days=30)),
    )
    visits.presses("finance", finding, "/recovery", amount="400", reference="HD-1")
    assert read_figures(works)["paid"] == 540_000
