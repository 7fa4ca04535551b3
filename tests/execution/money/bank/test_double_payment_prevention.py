"""A payment that may be in transit cannot be ordered again, whatever finance records or undoes."""

from __future__ import annotations

from contextlib import nullcontext
from datetime import timedelta

import pytest
from execution.money.bank import test_refunds, test_repayments
from execution.money.bank.test_repayments import (
    create_and_send_order,
    prepare_repaid_advance,
    reconciliation_totals,
    refunds_to_order,
    submit_line_decision,
)

from builders.bank import OWN, Bank, Entry, csv_of, name, refused
from builders.project_pages import ProjectPages
from builders.projects import link_to_bidder
from builders.visitors import Visits
from micro_projects.execution.money.bank import integrity, queries
from micro_projects.execution.money.bank.accounts import actions as account_actions
from micro_projects.execution.money.bank.accounts.encryption import AccountDetails
from micro_projects.execution.money.bank.differences.queries import comparison
from micro_projects.execution.money.bank.orders import actions as order_actions
from micro_projects.execution.money.bank.rules import SHOWN_WITHIN
from micro_projects.execution.money.bank.statements import match_actions
from micro_projects.kernel.money import Money
from micro_projects.reports.review.queries import list_bank_lines
from micro_projects.web.transactions import begin_write
from support.lookups import list_undecided_lines
from support.notifications import count_notifications
from support.terms import takes_office

UNPAID_REASON = "网银里看到退回"

pytestmark = [pytest.mark.founded, pytest.mark.each_database, pytest.mark.integration]


def import_lines_separately(bank: Bank, *lines: tuple[int, str]) -> None:
    """Each in a statement of its own."""
    for line in lines:
        test_repayments.import_lines(bank, line)


def prepare_two_refunds(bank: Bank) -> list[str]:
    """Of ¥400 and of ¥280."""
    test_refunds.enter_refund_account(prepare_repaid_advance(bank))
    test_refunds.confirm_refund_account(bank)
    return refunds_to_order(bank)


def mark_unpaid(bank: Bank, number: int, *codes: str) -> None:
    bank.clock.forward(timedelta(seconds=1))
    with begin_write() as now:
        order = queries.order(bank.place.id, number)
        order_actions.not_paid(bank.as_("finance"), bank.place, order, codes, UNPAID_REASON, now)


def record_refund_return(bank: Bank, where: str, code: str) -> bool:
    """Whether it is to be ordered after that."""
    submit_line_decision(bank, where, what=f"{match_actions.CAME_BACK}{code}")
    return code in refunds_to_order(bank)


def get_movement_key(bank: Bank, code: str) -> str:
    return next(
        movement.key for movement in match_actions.open_movements(bank.account) if movement.code == code
    )


def test_only_a_new_return_makes_reordered_refund_payable_again(bank: Bank) -> None:
    _, code = prepare_two_refunds(bank)
    create_and_send_order(bank, [code])
    import_lines_separately(bank, (-280, code), (280, code))
    assert record_refund_return(bank, "2/1", code)
    create_and_send_order(bank, [code])
    submit_line_decision(bank, "2/1/undo")
    submit_line_decision(bank, "1/1", what=get_movement_key(bank, code))
    assert not record_refund_return(bank, "2/1", code)
    import_lines_separately(bank, (-280, f"再付 {code}"), (280, f"再退 {code}"))
    assert record_refund_return(bank, "4/1", code)


@pytest.mark.parametrize("whole", [False, True])
def test_return_known_before_statement_does_not_affect_later_order(bank: Bank, whole: bool) -> None:
    other, code = prepare_two_refunds(bank)
    create_and_send_order(bank, [other, code] if whole else [code])
    mark_unpaid(bank, 1, code)
    create_and_send_order(bank, [code])
    import_lines_separately(bank, (-680, "FT-LH-F1") if whole else (-280, code), (280, code))
    assert not record_refund_return(bank, "2/1", code)
    import_lines_separately(bank, (-280, f"再付 {code}"))
    assert reconciliation_totals(bank) == (680 if whole else 280, 280, 0)


def test_refund_returned_from_later_order_can_be_reordered(bank: Bank) -> None:
    _, code = prepare_two_refunds(bank)
    create_and_send_order(bank, [code])
    mark_unpaid(bank, 1, code)
    create_and_send_order(bank, [code])
    bank.pass_days(1)
    import_lines_separately(bank, (-280, code), (280, code))
    assert record_refund_return(bank, "2/1", code)


@pytest.mark.parametrize("whole", [False, True])
def test_refund_cannot_be_reordered_while_outgoing_line_is_undecided(bank: Bank, whole: bool) -> None:
    other, code = prepare_two_refunds(bank)
    create_and_send_order(bank, [other, code] if whole else [code])
    import_lines_separately(bank, (-680 if whole else -280, "某店"), (280, "某人"))
    submit_line_decision(bank, "1/1", what="FT-LH-F1" if whole else get_movement_key(bank, code))
    record_refund_return(bank, "2/1", code)
    submit_line_decision(bank, "2/1/undo")
    with refused("paid_by_bank"):
        create_and_send_order(bank, [code])
    offered, _, held = read_bank_page(bank, "orders/new").partition("暂不能支付的款项")
    assert ("¥280.00" in offered, "¥280.00" in held, "可能已支付" in held) == (False, True, True)
    submit_line_decision(bank, "1/1", what="bank_error")
    create_and_send_order(bank, [code])


@pytest.mark.parametrize(("unpaid", "line"), [((3,), -3_000), ((3,), -3_500), ((1, 2, 3), -3_500)])
def test_batch_line_matches_order_with_or_without_unpaid_items(bank: Bank, unpaid, line: int) -> None:
    bank.to_execution()
    bank.advanced(1_000, 2_000, 500).with_account().confirmed()
    create_and_send_order(bank, [f"{bank.code}-P{n}" for n in (1, 2, 3)])
    mark_unpaid(bank, 1, *(f"{bank.code}-P{n}" for n in unpaid))
    import_lines_separately(bank, (line, "FT-LH-F1"))
    if len(unpaid) < 3:
        submit_line_decision(bank, "1/1/undo")
    submit_line_decision(bank, "1/1", what="FT-LH-F1")
    assert list_undecided_lines(bank.account.id) == []
    assert [payment.number for payment in queries.to_order(bank.place.path)] == (
        [3] if line == -3_000 else []
    )


def test_fully_returned_order_is_not_auto_matched_as_paid(bank: Bank) -> None:
    bank.to_execution()
    bank.advanced(1_000, 2_000).with_account().confirmed()
    codes = [f"{bank.code}-P{n}" for n in (1, 2)]
    create_and_send_order(bank, codes)
    mark_unpaid(bank, 1, *codes)
    import_lines_separately(bank, (-3_000, "FT-LH-F1"), (3_000, "退汇 FT-LH-F1"))
    assert [payment.code for payment in queries.to_order(bank.place.path)] == codes
    create_and_send_order(bank, codes)
    import_lines_separately(bank, (-3_000, "FT-LH-F2"))
    assert [row.statement for row in list_undecided_lines(bank.account.id)] == [1, 2]


def reorder_unpaid_advance(bank: Bank) -> str:
    code = f"{bank.paid_advance().code}-P1"
    create_and_send_order(bank, [code])
    mark_unpaid(bank, 1, code)
    create_and_send_order(bank, [code])
    return code


def read_bank_page(bank: Bank, where: str) -> str:
    return Visits(bank.app, bank.clock).opens("finance", f"/c/FT-LH/bank/{where}").text


@pytest.mark.parametrize(("days", "words"), [(0, "退汇 {code}"), (1, "退汇 {code}"), (0, "某人")])
def test_reordered_payment_cannot_be_reversed_on_first_return(bank: Bank, days: int, words: str) -> None:
    code = reorder_unpaid_advance(bank)

    def assert_reversal_refused() -> None:
        with refused("ordered_anew"):
            bank.taken_back()

    assert_reversal_refused()
    bank.clock.forward(timedelta(days=days))
    import_lines_separately(bank, (-4_000, code), (4_000, words.format(code=code)))
    assert_reversal_refused()
    submit_line_decision(bank, "2/1", what="bank_error")
    assert_reversal_refused()
    import_lines_separately(bank, (-4_000, f"再付 {code}"))
    assert_reversal_refused()
    import_lines_separately(bank, (4_000, name(1)))
    bank.taken_back()


def test_ambiguous_return_allows_reversal_only_after_waiting_period(
    bank: Bank,
) -> None:
    code = reorder_unpaid_advance(bank)
    both = [
        Entry(bank.today(), Money.yuan(n), text=f"{prefix} {code}")
        for n, prefix in ((-4_000, ""), (4_000, "退汇"))
    ]
    bank.imported(csv_of(both, Money.yuan(9_000)))
    page_text = read_bank_page(bank, "statements/1/2")
    assert ("暂不能冲回" in page_text, "冲回该笔付款" in page_text) == (True, False)
    bank.clock.forward(SHOWN_WITHIN)
    bank.imported(csv_of([Entry(bank.today(), Money(-1), text="手续费")], Money.yuan(9_000)))
    assert "请查明原因并冲回" in read_bank_page(bank, "statements/1/2")
    bank.taken_back()


def test_payment_in_batch_line_cannot_be_reordered_until_returned(bank: Bank) -> None:
    bank.to_execution()
    bank.advanced(1_000, 2_000).with_account().confirmed()
    first, second = (f"{bank.code}-P{n}" for n in (1, 2))
    create_and_send_order(bank, [first, second])
    mark_unpaid(bank, 1, first, second)
    import_lines_separately(bank, (-3_000, "FT-LH-F1"), (1_000, f"退汇 {first}"))
    with refused("paid_by_bank"):
        create_and_send_order(bank, [second])
    assert "可支付款项1笔，共¥1,000.00" in read_bank_page(bank, "orders/new")
    create_and_send_order(bank, [first])


def test_payment_in_two_batch_lines_reconciles_after_return(bank: Bank) -> None:
    bank.to_execution()
    bank.advanced(1_000, 2_000, 500).with_account().confirmed()
    first, second, third = (f"{bank.code}-P{n}" for n in (1, 2, 3))
    create_and_send_order(bank, [first, second])
    mark_unpaid(bank, 1, second)
    import_lines_separately(bank, (-3_000, "FT-LH-F1"), (2_000, f"退汇 {second}"))
    submit_line_decision(bank, "2/1", what=match_actions.EARLIER_ATTEMPT)
    create_and_send_order(bank, [second, third])
    import_lines_separately(bank, (-2_500, "FT-LH-F2"))
    assert reconciliation_totals(bank) == (3_500, 2_000, 0)
    assert count_notifications("contractor1", "第2号付款申请的款项¥2,000.00已由银行支付") == 2
    assert "确认收到¥2,000.00" in ProjectPages(bank).read("contractor1", "/payments/2")
    with refused("ordered_anew"):
        bank.taken_back(2)
    submit_line_decision(bank, "2/1/undo")
    assert reconciliation_totals(bank) == (5_500, 0, 2)


def test_offsetting_return_requires_unpaid_mark_and_unconflicted_officer(bank: Bank) -> None:
    code, fields = (
        f"{bank.paid_advance().code}-P1",
        {"what": match_actions.EARLIER_ATTEMPT, "reason": "见回单"},
    )
    takes_office(bank.founded, "worker2", "finance", "FT-LH")
    link_to_bidder(bank, "worker2")
    create_and_send_order(bank, [code])
    import_lines_separately(bank, (-4_000, code), (4_000, f"退汇 {code}"))
    visits, at = Visits(bank.app, bank.clock), "/c/FT-LH/bank/statements"
    visits.sends("finance", f"{at}/2/1", 422, **fields)
    submit_line_decision(bank, "1/1/undo")
    mark_unpaid(bank, 1, code)
    submit_line_decision(bank, "1/1", what=get_movement_key(bank, code))
    visits.sends("worker2", f"{at}/2/1", 403, **fields)
    submit_line_decision(bank, "2/1", what=match_actions.EARLIER_ATTEMPT)
    assert reconciliation_totals(bank) == (0, 4_000, 0)
    visits.sends("worker2", f"{at}/1/1/undo", 403, reason="对错了")
    create_and_send_order(bank, [code])


@pytest.mark.parametrize("missing", ["before", "account", "across"])
def test_only_statement_gap_after_first_order_blocks_reversal(bank: Bank, missing: str) -> None:
    def fee(opening: int) -> None:
        bank.imported(csv_of([Entry(bank.today(), Money.yuan(-1), text="手续费")], Money.yuan(opening)))
        bank.pass_days(1)

    code = f"{bank.paid_advance().code}-P1"
    fee(70_000)
    if missing == "before":
        fee(9_001)
    elif missing == "account":
        with begin_write() as now:
            details = AccountDetails(f"{OWN}5", "工商银行深圳莲花支行")
            account_actions.open_account(bank.as_("finance"), bank.place, "莲花社区居委会", details, now)
        bank.pass_days(1)
    create_and_send_order(bank, [code])
    mark_unpaid(bank, 1, code)
    create_and_send_order(bank, [code])
    lines = [Entry(bank.today(), Money.yuan(n), text=f"退汇 {code}") for n in (-4_000, 4_000)]
    bank.clock.forward(SHOWN_WITHIN)
    lines.append(Entry(bank.today(), Money.yuan(-1), text="手续费"))
    bank.imported(csv_of(lines, Money.yuan(9_000), "明细"))
    with refused("ordered_anew") if missing == "across" else nullcontext():
        bank.taken_back()


def test_earlier_return_of_equal_amount_does_not_allow_reversal(bank: Bank) -> None:
    bank.to_execution()
    bank.advanced(2_000, 2_000).with_account().confirmed()
    codes = [f"{bank.code}-P{n}" for n in (1, 2)]
    create_and_send_order(bank, codes)
    mark_unpaid(bank, 1, *codes)
    import_lines_separately(bank, (-4_000, "FT-LH-F1"))
    bank.imported(csv_of([Entry(bank.today(), Money.yuan(2_000), name(1))] * 2, Money.yuan(86_000)))
    bank.pass_days(1)
    create_and_send_order(bank, codes)
    import_lines_separately(bank, (-4_000, "FT-LH-F2"))
    with refused("ordered_anew"):
        bank.taken_back()
    import_lines_separately(bank, (2_000, f"退汇 {codes[0]}"))
    bank.taken_back()


def test_review_lists_the_return_of_a_reversed_payment(bank: Bank) -> None:
    code = f"{bank.paid_advance().code}-P1"
    create_and_send_order(bank, [code])
    import_lines_separately(bank, (-4_000, code), (4_000, f"退汇 {code}"))
    bank.taken_back()
    import_lines_separately(bank, (-1, "手续费"))  # the next import matches the return to the reversal
    assert [line.amount.fen for line in list_bank_lines(bank.project)] == [-4_000_00, 4_000_00]


def test_payment_page_mentions_reversal_only_when_allowed(bank: Bank) -> None:
    def read_hints() -> tuple[bool, bool]:
        page_text = ProjectPages(bank).read("contractor1", "/payments/1")
        return "退回的可能是上一次" in page_text, "财务将在查明原因后冲回" in page_text

    code = reorder_unpaid_advance(bank)
    import_lines_separately(bank, (-4_000, code), (4_000, f"退汇 {code}"))
    assert read_hints() == (True, False)
    import_lines_separately(bank, (-4_000, f"再付 {code}"), (4_000, f"再退汇 {code}"))
    assert read_hints() == (False, True)


def test_reversal_error_lists_remedies(bank: Bank) -> None:
    code = reorder_unpaid_advance(bank)
    with refused("ordered_anew") as error:
        bank.taken_back()
    assert all(remedy in str(error.value.refusal) for remedy in ("银行未支付", "同额流水"))
    mark_unpaid(bank, 2, code)
    import_lines_separately(bank, (-4_000, "房租"))
    with refused("ordered_anew"):
        bank.taken_back()
    submit_line_decision(bank, "1/1", what="other_money")
    bank.taken_back()


@pytest.mark.parametrize("is_return", [False, True])
def test_unrelated_equal_credit_is_a_return_only_if_finance_marks_it(bank: Bank, is_return: bool) -> None:
    code = reorder_unpaid_advance(bank)
    import_lines_separately(
        bank, (-4_000, code), (4_000, f"退汇 {code}"), (-4_000, f"再付 {code}"), (4_000, "某租户")
    )
    with refused("ordered_anew") as error:
        bank.taken_back()
    assert "银行差错" not in str(error.value.refusal)
    submit_line_decision(bank, "2/1", what=match_actions.EARLIER_ATTEMPT)
    submit_line_decision(bank, "3/1", what=get_movement_key(bank, code))
    assert f"支付的款项（{code}）已退回" in read_bank_page(bank, "statements/4/1")
    submit_line_decision(bank, "4/1", what=f"{match_actions.RETURN_OF}{code}" if is_return else "other_money")
    with nullcontext() if is_return else refused("ordered_anew"):
        bank.taken_back()
    if is_return:
        assert "已付款项被退回，收支相抵" in read_bank_page(bank, "statements/4")
        assert reconciliation_totals(bank) == (0, 8_000, 0)
        assert [movement for movement in comparison(bank.cycle).not_in_bank if movement.payment_id] == []
        assert [*integrity.matches(), *integrity.orders()] == []


@pytest.mark.parametrize("whole", [False, True])
def test_marking_return_requires_unpaid_mark_and_unconflicted_officer(bank: Bank, whole: bool) -> None:
    bank.to_execution()
    bank.advanced(2_000, 1_000).with_account().confirmed()
    code, other = (f"{bank.code}-P{n}" for n in (1, 2))
    takes_office(bank.founded, "worker2", "finance", "FT-LH")
    link_to_bidder(bank, "worker2")
    create_and_send_order(bank, [code, other] if whole else [code])
    import_lines_separately(
        bank, (-3_000, "FT-LH-F1") if whole else (-2_000, code), (2_000, "某人"), (1_999, "某人")
    )
    import_lines_separately(bank, (2_000, other))
    visits, at = Visits(bank.app, bank.clock), "/c/FT-LH/bank/statements"
    fields = {"what": f"{match_actions.RETURN_OF}{code}", "reason": "见回单"}
    visits.sends("finance", f"{at}/2/1", 422, **fields)
    submit_line_decision(bank, "1/1/undo")
    mark_unpaid(bank, 1, code)
    submit_line_decision(bank, "1/1", what="FT-LH-F1" if whole else get_movement_key(bank, code))
    for who, line, status in (("finance", 3, 422), ("finance", 4, 422), ("worker2", 2, 403)):
        visits.sends(who, f"{at}/{line}/1", status, **fields)
    submit_line_decision(bank, "2/1", what=fields["what"])
    visits.sends("worker2", f"{at}/2/1/undo", 403, reason="对错了")
    create_and_send_order(bank, [code])


def test_unrelated_receipt_does_not_allow_reordering(bank: Bank) -> None:
    code = f"{bank.paid_advance().code}-P1"
    create_and_send_order(bank, [code])
    mark_unpaid(bank, 1, code)
    import_lines_separately(bank, (-4_000, "转账"), (4_000, "某租户"))
    with refused("paid_by_bank"):
        create_and_send_order(bank, [code])
    submit_line_decision(bank, "1/1", what="other_money")
    create_and_send_order(bank, [code])
