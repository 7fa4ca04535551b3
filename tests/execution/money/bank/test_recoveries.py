"""Money recovered on a finding reaches the ledger, the bank reconciliation, the vouchers and the bundle."""

from datetime import timedelta

import pytest
from execution.money.bank.test_repayments import import_lines, list_amounts_not_in_bank
from execution.money.funds.test_income_reversals import reverse_latest_income
from execution.money.funds.test_pledges import record_contribution, record_pledge
from execution.on_screen.payments.test_returned_advance import assert_bundle_verifies

from builders.bank import name
from builders.project_pages import ProjectPages
from builders.visitors import Visits
from micro_projects.execution.facts.queries import load_project_facts
from micro_projects.execution.money.bank.vouchers import queries as voucher_queries
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.on_screen.payments import reversal_actions
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write
from support.integrity_checks import findings
from support.state_cache import cached_state

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@cached_state
def pay_part(bank):
    """Pay ¥7,000, of which ¥2,800 is an unearned advance. A tenth of the project's money is a contributor's."""
    bank.born().registered()
    record_contribution(bank, record_pledge(bank, 2_000, "莲花药店"), 2_000)
    bank.procuring().quoted(contractor1=16_000).awarded().contracted().executing()
    return bank.paid("advance", 4_000).verified(1).paid("milestone", 3_000, 1).with_account()


def raise_finding(bank, amount):
    visits, form = Visits(bank.app, bank.clock), f"/findings/new/project/{bank.code}?payment=2"
    return visits, visits.sends("auditor", form, severity="serious", text="多计工程量", amount=amount)


def get_paid(bank):
    db.session.rollback()
    return funds_queries.balance(bank.project.id, "paid")


def test_finance_keeps_finding_task_after_contractor_answers(bank):
    visits, url = raise_finding(pay_part(bank), "")
    visits.presses("contractor1", url, "/answer", text="同意退回")
    assert f'href="{url}"' in visits.opens("finance", "/desk").html
    assert f'href="{url}"' not in visits.opens("contractor1", "/desk").html


@pytest.mark.each_database
def test_recovery_instalments_are_booked_reconciled_and_reversible(bank, tmp_path):
    visits, url = raise_finding(pay_part(bank), "1500")
    paid = get_paid(bank)
    received_on = bank.today()
    visits.days(1)
    typed = {"amount": "1000", "reference": "HD-1", "received_on": received_on}
    assert "录入）" in visits.presses("finance", url, "/recovery", **typed).text
    assert {fact.day for fact in load_project_facts(bank.project.id) if fact.kind == "refund"} == {
        received_on
    }
    for amount, reference, status in (("1000", "hd 1", 409), ("500.01", "HD-2", 422), ("1", "--", 422)):
        visits.presses("finance", url, "/recovery", status, amount=amount, reference=reference)
    visits.sends("worker1", f"{url}/recovery", 403, contract=1, amount="1", reference="HD-2")
    visits.sends("finance", f"{url}/recovery", 409, contract=2, amount="1", reference="HD-2")
    visits.sends("auditor", f"{url}/drop", 409, text="提错了")
    assert (
        "登记追回款" not in visits.presses("finance", url, "/recovery", amount="500", reference="HD-2").text
    )
    reverse_latest_income(bank)
    assert "已冲销" in visits.presses("finance", url, "/recovery", amount="50", reference="HD-2").text

    assert paid - get_paid(bank) == Money.yuan(1_050)
    assert "涉及金额¥1,500.00，已追回¥1,050.00" in visits.sees("", "/reports/FT/findings")
    assert list_amounts_not_in_bank(bank)[-4:] == [1_000, -100, 50, -5]
    import_lines(bank, (1_000, name(1)))
    assert 1_000 not in list_amounts_not_in_bank(bank)
    now, year = bank.clock.now(), timedelta(days=365)
    assert Money.sum(
        voucher.paid for voucher in voucher_queries.paid(bank.place.path, now - year, now + year)
    ) == get_paid(bank)
    assert findings() == []
    assert_bundle_verifies(bank, tmp_path)


def test_recovered_money_cannot_also_be_reversed_or_reclaimed(bank, tmp_path):
    visits, url = raise_finding(pay_part(bank), "")
    most = get_paid(bank) - Money.yuan(2_800)
    visits.presses("finance", url, "/recovery", 422, amount=(most + Money(1)).plain(), reference="HD-1")
    visits.presses("finance", url, "/recovery", amount=most.plain(), reference="HD-1")
    payment = project_queries.payment(bank.project.id, 2)
    with pytest.raises(Refused, match="partly_recovered"), begin_write() as now:
        reversal_actions.propose_reversal(
            bank.as_("finance"), bank.project, payment, "mistake", "付错了", now
        )
    bank.replaced()
    bank.sent_by_hand()
    ProjectPages(bank).press("finance", "/reclaim")
    assert get_paid(bank) == ZERO
    assert findings() == []
    assert_bundle_verifies(bank, tmp_path)


def test_recovery_can_continue_after_project_settlement(bank, tmp_path):
    visits, url = raise_finding(pay_part(bank), "300")
    visits.presses("finance", url, "/recovery", amount="100.01", reference="HD-1")
    bank.verified(2).accepted().paid("milestone", 7_000, 2).settled()
    paid = get_paid(bank)
    Visits(bank.app, bank.clock).presses("finance", url, "/recovery", amount="199.99", reference="HD-2")
    assert paid - get_paid(bank) == Money(19_999)
    assert findings() == []
    assert_bundle_verifies(bank, tmp_path)


@pytest.mark.each_database
def test_unrecovered_finding_warns_before_paying_and_is_open_in_the_year(bank):
    visits, url = raise_finding(pay_part(bank), "1500")
    form = f"/projects/{bank.code}/payments/2/sent"
    visits.presses("finance", url, "/recovery", amount="1000", reference="HD-1")
    visits.sends(
        "auditor", f"/findings/new/project/{bank.code}", severity="serious", text="少装一件", amount="70"
    )
    assert all(f"¥{yuan}.00尚未追回" in visits.sees("finance", form) for yuan in (500, 70))
    assert "尚未追回 ¥570.00" in visits.sees("", "/c/FT-LH/2026/batches")
    visits.presses("finance", url, "/recovery", amount="500", reference="HD-2")
    assert visits.sees("finance", form).count("尚未追回") == 1
