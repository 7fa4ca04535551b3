"""The auditor sees bank lines that only finance has identified as returned payments."""

from __future__ import annotations

from contextlib import nullcontext
from datetime import timedelta

import pytest
from execution.money.bank.test_double_payment_prevention import (
    get_movement_key,
    import_lines_separately,
    mark_unpaid,
    prepare_two_refunds,
    read_bank_page,
    record_refund_return,
    reorder_unpaid_advance,
)
from execution.money.bank.test_repayments import (
    create_and_send_order,
    reconciliation_totals,
    refunds_to_order,
    submit_line_decision,
)
from execution.money.funds.test_income_reversals import reverse_latest_income
from execution.money.funds.test_pledges import record_contribution, record_pledge

from builders.bank import OWN, Bank, Entry, csv_of, name, refused
from builders.project_pages import ProjectPages
from builders.projects import link_to_bidder
from builders.visitors import Visits
from micro_projects.execution.money.bank import queries
from micro_projects.execution.money.bank.accounts import actions as account_actions
from micro_projects.execution.money.bank.accounts.encryption import AccountDetails
from micro_projects.execution.money.bank.differences.queries import comparison
from micro_projects.execution.money.bank.differences.rules import UnpostedLine
from micro_projects.execution.money.bank.orders import actions as order_actions
from micro_projects.execution.money.bank.orders import receipt_actions
from micro_projects.execution.money.bank.rules import SENT_BACK, SHOWN_WITHIN, STRUCK
from micro_projects.execution.money.bank.statements import match_actions
from micro_projects.execution.money.bank.statements import queries as statement_queries
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.supervision.audits.flags import money_queries
from micro_projects.web.transactions import begin_write
from support.terms import takes_office

pytestmark = [pytest.mark.founded, pytest.mark.each_database, pytest.mark.integration]


def mark_advance_returned(bank: Bank, line_text: str) -> str:
    """The bank paid the advance, and finance says that it came back with a receipt of these words."""
    code = f"{bank.code}-P1"
    create_and_send_order(bank, [code])
    import_lines_separately(bank, (-4_000, code), (4_000, line_text))
    submit_line_decision(bank, "1/1/undo")
    mark_unpaid(bank, 1, code)
    submit_line_decision(bank, "1/1", what=get_movement_key(bank, code))
    submit_line_decision(bank, "2/1", what=f"{match_actions.RETURN_OF}{code}")
    db.session.rollback()
    return code


def list_flagged_lines(bank: Bank) -> list[str]:
    db.session.rollback()
    return [flag.line for flag in money_queries.load_financial_rows([bank.place.path], bank.now).lines]


@pytest.mark.parametrize(("words", "lines"), [("某租户", ["FT-LH 2-1"]), ("退汇 FT-LH-F1", [])])
def test_unidentified_credit_allowing_second_payment_raises_audit_flag(
    bank: Bank, words: str, lines: list[str]
) -> None:
    code = mark_advance_returned(bank.paid_advance(), words)
    create_and_send_order(bank, [code])
    import_lines_separately(bank, (-4_000, f"再付 {code}"))
    assert list_flagged_lines(bank) == lines
    submit_line_decision(bank, "2/1/undo")
    assert list_flagged_lines(bank) == []


def test_reversed_income_marked_as_return_stays_a_difference(bank: Bank) -> None:
    bank.born().registered()
    record_contribution(bank, record_pledge(bank, 4_000), 4_000)
    reverse_latest_income(bank)
    bank.procuring().quoted(contractor1=16_000).awarded().contracted().executing()
    bank.paid("advance", 4_000).with_account().confirmed()
    mark_advance_returned(bank, "莲花药店")
    compared = comparison(bank.cycle)
    assert compared.not_in_ledger == [UnpostedLine(bank.today(), Money.yuan(4_000), STRUCK)]
    assert compared.explained == [UnpostedLine(bank.today(), Money.yuan(-4_000), SENT_BACK)]


@pytest.mark.parametrize("who", ["某物业公司", ""])
def test_refund_wording_alone_does_not_make_credit_a_return(bank: Bank, who: str) -> None:
    code = reorder_unpaid_advance(bank)
    import_lines_separately(bank, (-4_000, code))
    bank.clock.forward(SHOWN_WITHIN)
    bank.imported(csv_of([Entry(bank.today(), Money.yuan(4_000), who, text="押金退款")], Money.yuan(86_000)))
    with refused("ordered_anew"):
        bank.taken_back()
    submit_line_decision(bank, "2/1", what=f"{match_actions.RETURN_OF}{code}")
    bank.taken_back()


def test_return_does_not_allow_reversing_another_equal_payment(bank: Bank) -> None:
    bank.to_execution()
    bank.advanced(2_000, 2_000).with_account().confirmed()
    first, second = (f"{bank.code}-P{n}" for n in (1, 2))
    create_and_send_order(bank, [first, second])
    mark_unpaid(bank, 1, first, second)
    create_and_send_order(bank, [first, second])
    import_lines_separately(bank, (-2_000, first), (-2_000, second), (2_000, "某人"))
    submit_line_decision(bank, "3/1", what=f"{match_actions.RETURN_OF}{first}")
    bank.clock.forward(SHOWN_WITHIN)
    bank.imported(csv_of([Entry(bank.today(), Money(-1), text="手续费")], Money.yuan(92_000)))
    with refused("ordered_anew"):
        bank.taken_back(2)
    bank.taken_back(1)


@pytest.mark.parametrize("is_named", [False, True])
def test_unidentified_credit_allowing_second_refund_raises_audit_flag(bank: Bank, is_named: bool) -> None:
    _, code = prepare_two_refunds(bank)
    create_and_send_order(bank, [code])
    import_lines_separately(bank, (-280, code), (280, code if is_named else "某租户"))
    assert record_refund_return(bank, "2/1", code)
    assert list_flagged_lines(bank) == ([] if is_named else ["FT-LH 2-1"])


def confirm_receipt(bank: Bank) -> None:
    with begin_write() as now:
        payment = project_queries.payment(bank.project.id, 1)
        receipt_actions.confirm_receipt(bank.as_("contractor1"), bank.project, payment, now)


def test_confirmed_payment_cannot_be_marked_returned_while_order_is_pending(bank: Bank) -> None:
    code = f"{bank.paid_advance().code}-P1"
    create_and_send_order(bank, [code])
    mark_unpaid(bank, 1, code)
    with begin_write() as now:
        order_actions.make_order(bank.as_("finance"), bank.place, [code], now)
    import_lines_separately(bank, (-4_000, code), (4_000, "某人"))
    confirm_receipt(bank)
    choice = f"{match_actions.RETURN_OF}{code}"
    assert "）已退回" not in read_bank_page(bank, "statements/2/1")
    line = statement_queries.line(bank.place.id, 2, 1).line
    with refused("not_equal"), begin_write() as now:
        match_actions.settle(bank.as_("finance"), bank.place, bank.account, line, choice, "见回单", now)
    import_lines_separately(bank, (-4_000, f"再付 {code}"))
    submit_line_decision(bank, "2/1", what=choice)
    submit_line_decision(bank, "3/1", what=get_movement_key(bank, code))
    assert reconciliation_totals(bank) == (4_000, 4_000, 0)


@pytest.mark.parametrize("words", ["某人", "退汇 FT-LH-F1"])
def test_single_credit_can_be_marked_as_return_of_unpaid_order(bank: Bank, words: str) -> None:
    bank.to_execution()
    bank.advanced(1_000, 2_000).with_account().confirmed()
    takes_office(bank.founded, "worker2", "finance", "FT-LH")
    link_to_bidder(bank, "worker2")
    codes = [f"{bank.code}-P{n}" for n in (1, 2)]
    create_and_send_order(bank, codes)
    import_lines_separately(bank, (-3_000, "FT-LH-F1"), (3_000, words), (3_000, "FT-LH-F7"))
    visits, at = Visits(bank.app, bank.clock), "/c/FT-LH/bank/statements"
    fields = {"what": f"{match_actions.RETURN_OF}FT-LH-F1", "reason": "见回单"}
    visits.sends("finance", f"{at}/2/1", 422, **fields)
    submit_line_decision(bank, "1/1/undo")
    mark_unpaid(bank, 1, *codes)
    submit_line_decision(bank, "1/1", what="FT-LH-F1")
    visits.sends("finance", f"{at}/3/1", 422, **fields)
    submit_line_decision(bank, "3/1", what="bank_error")
    visits.sends("worker2", f"{at}/2/1", 403, **fields)
    submit_line_decision(bank, "2/1", what=fields["what"])
    assert (reconciliation_totals(bank), "FT-LH 2-1" in list_flagged_lines(bank)) == (
        (0, 3_000, 0),
        words == "某人",
    )
    create_and_send_order(bank, codes)
    import_lines_separately(bank, (-3_000, "FT-LH-F2"))
    assert reconciliation_totals(bank) == (3_000, 3_000, 0)
    with refused("ordered_anew"):
        bank.taken_back()
    submit_line_decision(bank, "2/1/undo")
    assert reconciliation_totals(bank) == (6_000, 0, 2)


@pytest.mark.parametrize("ground", ["other_money", "bank_error"])
@pytest.mark.parametrize("is_named", [True, False])
def test_duplicate_payment_is_flagged_regardless_of_explanation(
    bank: Bank, is_named: bool, ground: str
) -> None:
    code = reorder_unpaid_advance(bank)
    import_lines_separately(
        bank, (-4_000, f"再付 {code}"), (-4_000, code if is_named else name(1)), (-3_999, "房租")
    )
    submit_line_decision(bank, "3/1", what=ground)
    assert reconciliation_totals(bank) == (8_000, 0, 1)
    bank.clock.forward(timedelta(days=8))
    assert list_flagged_lines(bank) == ["FT-LH 2-1"]
    submit_line_decision(bank, "2/1", what=ground)
    assert list_flagged_lines(bank) == ["FT-LH 2-1"]


def test_single_credit_can_be_marked_as_return_of_refund_order(bank: Bank) -> None:
    codes = prepare_two_refunds(bank)
    create_and_send_order(bank, codes)
    mark_unpaid(bank, 1, *codes)
    import_lines_separately(bank, (-680, "FT-LH-F1"), (680, "退汇"))
    submit_line_decision(bank, "1/1", what="FT-LH-F1")
    submit_line_decision(bank, "2/1", what=f"{match_actions.RETURN_OF}FT-LH-F1")
    notifications = ProjectPages(bank).letters("worker1")
    assert [f"出资¥{yuan}.00被退回付款账户" in notifications for yuan in (400, 280)] == [True, True]
    create_and_send_order(bank, codes)
    import_lines_separately(bank, (-680, "FT-LH-F2"))
    assert reconciliation_totals(bank) == (680, 680, 0)


def test_no_return_notification_for_already_reordered_refund(bank: Bank) -> None:
    codes = prepare_two_refunds(bank)
    create_and_send_order(bank, codes)
    mark_unpaid(bank, 1, *codes)
    create_and_send_order(bank, codes[:1])
    import_lines_separately(bank, (-680, "FT-LH-F1"), (680, "退汇"))
    submit_line_decision(bank, "1/1", what="FT-LH-F1")
    submit_line_decision(bank, "2/1", what=f"{match_actions.RETURN_OF}FT-LH-F1")
    notifications = ProjectPages(bank).letters("worker1")
    assert [f"出资¥{yuan}.00被退回付款账户" in notifications for yuan in (400, 280)] == [False, True]
    assert refunds_to_order(bank) == codes[1:]


def test_equal_debit_predating_order_is_not_flagged(bank: Bank) -> None:
    code = f"{bank.paid_advance().code}-P1"
    import_lines_separately(bank, (-4_000, "房租"))
    submit_line_decision(bank, "1/1", what="other_money")
    bank.pass_days(1)
    create_and_send_order(bank, [code])
    mark_unpaid(bank, 1, code)
    assert list_flagged_lines(bank) == []


def test_duplicate_payment_is_flagged_after_paying_account_is_reentered(bank: Bank) -> None:
    code = reorder_unpaid_advance(bank)
    with begin_write() as now:
        details = AccountDetails(OWN, "工商银行深圳莲花支行")
        account_actions.open_account(bank.as_("finance"), bank.place, "莲花社区居委会", details, now)
    import_lines_separately(bank, (-4_000, f"再付 {code}"), (-4_000, name(1)))
    submit_line_decision(bank, "2/1", what="other_money")
    assert list_flagged_lines(bank) == ["FT-LH 2-1"]


@pytest.mark.parametrize(("ground", "lines"), [("other_money", []), ("bank_error", ["FT-LH 2-1"])])
def test_credit_explained_as_bank_error_is_flagged_if_it_allows_reversal(
    bank: Bank, ground: str, lines: list[str]
) -> None:
    code = reorder_unpaid_advance(bank)
    import_lines_separately(bank, (-4_000, code))
    confirm_receipt(bank)
    bank.clock.forward(SHOWN_WITHIN)
    bank.imported(csv_of([Entry(bank.today(), Money.yuan(4_000), text="退汇")], Money.yuan(86_000)))
    submit_line_decision(bank, "2/1", what=ground)
    with nullcontext() if lines else refused("ordered_anew"):
        bank.taken_back()
    assert list_flagged_lines(bank) == lines


def test_later_orders_line_is_not_offered_for_earlier_unpaid_order(bank: Bank) -> None:
    bank.to_execution()
    bank.advanced(1_000, 2_000).with_account().confirmed()
    codes = [f"{bank.code}-P{n}" for n in (1, 2)]
    create_and_send_order(bank, codes)
    mark_unpaid(bank, 1, *codes)
    create_and_send_order(bank, codes)
    import_lines_separately(bank, (-3_000, "FT-LH-F2"), (3_000, "退汇"))
    assert "（FT-LH-F1）已退回" not in read_bank_page(bank, "statements/2/1")
    submit_line_decision(bank, "1/1/undo")
    mark_unpaid(bank, 2, *codes)
    submit_line_decision(bank, "1/1", what="FT-LH-F2")
    submit_line_decision(bank, "2/1", what=f"{match_actions.RETURN_OF}FT-LH-F2")
    assert reconciliation_totals(bank) == (0, 3_000, 0)
    bank.taken_back()


def order_three_advances(bank: Bank) -> list[str]:
    bank.to_execution()
    bank.advanced(1_000, 2_000, 500).with_account().confirmed()
    codes = [f"{bank.code}-P{n}" for n in (1, 2, 3)]
    create_and_send_order(bank, codes)
    return codes


@pytest.mark.parametrize("words", ["某人", "退汇 FT-LH-F1"])
def test_single_credit_can_be_marked_as_return_of_rejected_part_of_order(bank: Bank, words: str) -> None:
    *codes, _ = order_three_advances(bank)
    mark_unpaid(bank, 1, *codes)
    import_lines_separately(bank, (-3_500, "FT-LH-F1"), (3_000, words), (2_500, words))
    assert "）已退回" not in read_bank_page(bank, "statements/3/1")  # one of the two was paid
    submit_line_decision(bank, "3/1", what="bank_error")
    submit_line_decision(bank, "2/1", what=f"{match_actions.RETURN_OF}FT-LH-F1")
    assert (reconciliation_totals(bank), "FT-LH 2-1" in list_flagged_lines(bank)) == (
        (500, 3_000, 0),
        words == "某人",
    )
    create_and_send_order(bank, codes)
    import_lines_separately(bank, (-3_000, "FT-LH-F2"))
    assert reconciliation_totals(bank) == (3_500, 3_000, 0)
    with refused("ordered_anew"):
        bank.taken_back()
    submit_line_decision(bank, "2/1/undo")
    assert reconciliation_totals(bank) == (6_500, 0, 2)


def test_ambiguous_batch_line_is_left_for_manual_matching(bank: Bank) -> None:
    bank.to_execution()
    bank.advanced(1_000, 1_000, 500).with_account().confirmed()
    codes = [f"{bank.code}-P{n}" for n in (1, 2, 3)]
    create_and_send_order(bank, codes)
    mark_unpaid(bank, 1, codes[0])
    mark_unpaid(bank, 1, codes[1])
    import_lines_separately(bank, (-1_500, "FT-LH-F1"))
    assert reconciliation_totals(bank) == (1_500, 0, 1)


def test_remainder_of_partly_rejected_order_can_be_marked_returned(bank: Bank) -> None:
    codes = order_three_advances(bank)
    mark_unpaid(bank, 1, codes[2])
    import_lines_separately(bank, (-3_000, "FT-LH-F1"), (3_000, "退汇 FT-LH-F1"))
    submit_line_decision(bank, "1/1/undo")
    mark_unpaid(bank, 1, *codes[:2])
    submit_line_decision(bank, "1/1", what="FT-LH-F1")
    submit_line_decision(bank, "2/1", what=f"{match_actions.RETURN_OF}FT-LH-F1")
    create_and_send_order(bank, codes)
    import_lines_separately(bank, (-3_500, "FT-LH-F2"))
    assert reconciliation_totals(bank) == (3_500, 3_000, 0)


@pytest.mark.parametrize("words", ["某人", "退汇 {code}"])
def test_contractor_confirming_receipt_by_mistake_gets_advice_and_is_paid(bank: Bank, words: str) -> None:
    code, pages = f"{bank.paid_advance().code}-P1", ProjectPages(bank)
    create_and_send_order(bank, [code])
    import_lines_separately(bank, (-4_000, code))
    assert "确认后无法撤回" in pages.read("contractor1", "/payments/1")
    confirm_receipt(bank)
    assert ["未到账而误点确认" in pages.read(who, "/payments/1") for who in ("contractor1", "")] == [
        True,
        False,
    ]
    import_lines_separately(bank, (4_000, words.format(code=code)))
    bank.taken_back().paid("advance", 4_000)
    assert "已到账：" not in pages.read("", "/payments/1")
    assert bank.app.test_client().get(f"/projects/{bank.code}/payments/1/receipt.pdf").status_code == 404


def prepare_confirmed_returned_payment(bank: Bank) -> str:
    """Ordered anew, shown and confirmed; a week later as much comes in, naming nothing."""
    code = reorder_unpaid_advance(bank)
    import_lines_separately(bank, (-4_000, code))
    confirm_receipt(bank)
    bank.clock.forward(SHOWN_WITHIN)
    bank.imported(csv_of([Entry(bank.today(), Money.yuan(4_000), text="退汇")], Money.yuan(86_000)))
    return code


def test_confirmed_then_returned_payment_needs_reversal_to_be_paid_again(bank: Bank) -> None:
    code = prepare_confirmed_returned_payment(bank)
    with refused("ordered_anew") as error:
        bank.taken_back()
    assert "认定为该款项已退回" in str(error.value.refusal)
    submit_line_decision(bank, "2/1", what=f"{match_actions.RETURN_OF}{code}")
    assert "确认收款，但无对应的银行流水" in ProjectPages(bank).read("officer", "/payments/1")
    mark_unpaid(bank, 2, code)
    with refused("paid_by_bank"):
        create_and_send_order(bank, [code])
    assert "请冲回" in read_bank_page(bank, "orders/new").partition("暂不能支付的款项")[2]
    bank.taken_back().paid("advance", 4_000)
    assert (reconciliation_totals(bank), list_flagged_lines(bank)) == ((0, 4_000, 0), ["FT-LH 2-1"])


@pytest.mark.parametrize("is_named", [True, False])
def test_unidentified_credit_stays_flagged_after_matching_reversal(bank: Bank, is_named: bool) -> None:
    code = prepare_confirmed_returned_payment(bank)
    submit_line_decision(bank, "2/1", what=f"{match_actions.RETURN_OF}{code}" if is_named else "bank_error")
    bank.taken_back()
    submit_line_decision(bank, "2/1/undo")
    (reversal,) = (
        movement for movement in match_actions.open_movements(bank.account) if movement.act == "reverse"
    )
    submit_line_decision(bank, "2/1", what=reversal.key)
    if is_named:
        submit_line_decision(bank, "1/1", what=get_movement_key(bank, code))
    assert list_flagged_lines(bank) == ["FT-LH 2-1"]


@pytest.mark.parametrize("is_sent", [True, False])
def test_confirmed_payment_cannot_be_reordered_after_match_is_undone(bank: Bank, is_sent: bool) -> None:
    code, finance = f"{bank.paid_advance().code}-P1", bank.as_("finance")
    with begin_write() as now:
        order = order_actions.make_order(finance, bank.place, [code], now)
        if is_sent:
            order_actions.send_order(finance, bank.place, order, now)
    import_lines_separately(bank, (-4_000, code))
    confirm_receipt(bank)
    submit_line_decision(bank, "1/1/undo")
    if is_sent:
        mark_unpaid(bank, 1, code)
    else:
        with begin_write() as now:
            order_actions.call_off(finance, bank.place, queries.order(bank.place.id, 1), "没有交", now)
    submit_line_decision(bank, "1/1", what="other_money")
    with refused("paid_by_bank"):
        create_and_send_order(bank, [code])
    bank.taken_back().paid("advance", 4_000)
    create_and_send_order(bank, [f"{bank.code}-P2"])
