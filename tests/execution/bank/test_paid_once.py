"""Whatever finance says of a return, and takes back: what may be on its way is not ordered again."""

from __future__ import annotations

from contextlib import nullcontext
from datetime import timedelta

import pytest
from execution.bank import test_refunds, test_repayments
from execution.bank.test_repayments import ordered, paid_back, refunds_to_order, says, seen

from makers.bank import OWN, Bank, Entry, csv_of, name, refused
from makers.project_pages import ProjectPages
from makers.projects import tied
from makers.visits import Visits
from micro_projects.execution.bank import checks, queries
from micro_projects.execution.bank.accounts import actions as account_actions
from micro_projects.execution.bank.accounts.seals import Details
from micro_projects.execution.bank.differences.queries import comparison
from micro_projects.execution.bank.orders import actions as order_actions
from micro_projects.execution.bank.rules import SHOWN_WITHIN
from micro_projects.execution.bank.statements import match_actions
from micro_projects.execution.bank.statements import queries as statement_queries
from micro_projects.kernel.money import Money
from micro_projects.web.transactions import begin_write
from support.notifications import count_notifications
from support.terms import takes_office

pytestmark = [pytest.mark.founded, pytest.mark.each_database, pytest.mark.integration]


def bring(bank: Bank, *lines: tuple[int, str]) -> None:
    """Each in a statement of its own."""
    for line in lines:
        test_repayments.bring(bank, line)


def refunds(bank: Bank) -> list[str]:
    """Of ¥400 and of ¥280."""
    test_refunds.enter(paid_back(bank))
    test_refunds.confirm(bank)
    return refunds_to_order(bank)


def not_paid(bank: Bank, number: int, *codes: str) -> None:
    bank.clock.forward(timedelta(seconds=1))
    with begin_write() as now:
        order = queries.order(bank.place.id, number)
        order_actions.not_paid(bank.as_("finance"), bank.place, order, codes, "网银里看到退回", now)


def came_back(bank: Bank, where: str, code: str) -> bool:
    """Whether it is to be ordered after that."""
    says(bank, where, what=f"{match_actions.CAME_BACK}{code}")
    return code in refunds_to_order(bank)


def key(bank: Bank, code: str) -> str:
    return next(
        movement.key for movement in match_actions.open_movements(bank.account) if movement.code == code
    )


def test_a_return_said_twice_leaves_the_later_order_alone_and_a_second_return_does_not(bank: Bank) -> None:
    _, code = refunds(bank)
    ordered(bank, [code])
    bring(bank, (-280, code), (280, code))
    assert came_back(bank, "2/1", code)
    ordered(bank, [code])
    says(bank, "2/1/undo")
    says(bank, "1/1", what=key(bank, code))
    assert not came_back(bank, "2/1", code)
    bring(bank, (-280, f"再付 {code}"), (280, f"再退 {code}"))
    assert came_back(bank, "4/1", code)


@pytest.mark.parametrize("whole", [False, True])
def test_a_return_that_was_known_before_its_statement_leaves_it_alone_too(bank: Bank, whole: bool) -> None:
    other, code = refunds(bank)
    ordered(bank, [other, code] if whole else [code])
    not_paid(bank, 1, code)
    ordered(bank, [code])
    bring(bank, (-680, "FT-LH-F1") if whole else (-280, code), (280, code))
    assert not came_back(bank, "2/1", code)
    bring(bank, (-280, f"再付 {code}"))
    assert seen(bank) == (680 if whole else 280, 280, 0)


def test_what_was_refused_and_returns_from_a_later_day_s_order_is_ordered_again(bank: Bank) -> None:
    _, code = refunds(bank)
    ordered(bank, [code])
    not_paid(bank, 1, code)
    ordered(bank, [code])
    bank.pass_days(1)
    bring(bank, (-280, code), (280, code))
    assert came_back(bank, "2/1", code)


@pytest.mark.parametrize("whole", [False, True])
def test_a_refund_whose_return_was_undone_waits_for_the_line_it_went_out_with(
    bank: Bank, whole: bool
) -> None:
    other, code = refunds(bank)
    ordered(bank, [other, code] if whole else [code])
    bring(bank, (-680 if whole else -280, "某店"), (280, "某人"))
    says(bank, "1/1", what="FT-LH-F1" if whole else key(bank, code))
    came_back(bank, "2/1", code)
    says(bank, "2/1/undo")
    with refused("paid_by_bank"):
        ordered(bank, [code])
    offered, _, held = reads(bank, "orders/new").partition("还不能付")
    assert ("¥280.00" in offered, "¥280.00" in held, "可能已经付出" in held) == (False, True, True)
    says(bank, "1/1", what="bank_error")
    ordered(bank, [code])


@pytest.mark.parametrize(("unpaid", "line"), [((3,), -3_000), ((3,), -3_500), ((1, 2, 3), -3_500)])
def test_an_order_is_one_sum_with_or_without_what_was_not_paid(bank: Bank, unpaid, line: int) -> None:
    bank.to_execution()
    bank.advanced(1_000, 2_000, 500).with_account().confirmed()
    ordered(bank, [f"{bank.code}-P{n}" for n in (1, 2, 3)])
    not_paid(bank, 1, *(f"{bank.code}-P{n}" for n in unpaid))
    bring(bank, (line, "FT-LH-F1"))
    if len(unpaid) < 3:
        says(bank, "1/1/undo")
    says(bank, "1/1", what="FT-LH-F1")
    assert statement_queries.undecided(bank.account.id) == []
    assert [payment.number for payment in queries.to_order(bank.place.path)] == (
        [3] if line == -3_000 else []
    )


def test_an_order_that_came_back_whole_is_not_taken_for_paid_by_itself(bank: Bank) -> None:
    bank.to_execution()
    bank.advanced(1_000, 2_000).with_account().confirmed()
    codes = [f"{bank.code}-P{n}" for n in (1, 2)]
    ordered(bank, codes)
    not_paid(bank, 1, *codes)
    bring(bank, (-3_000, "FT-LH-F1"), (3_000, "退汇 FT-LH-F1"))
    assert [payment.code for payment in queries.to_order(bank.place.path)] == codes
    ordered(bank, codes)
    bring(bank, (-3_000, "FT-LH-F2"))
    assert [row.statement for row in statement_queries.undecided(bank.account.id)] == [1, 2]


def ordered_anew(bank: Bank) -> str:
    code = f"{bank.paid_advance().code}-P1"
    ordered(bank, [code])
    not_paid(bank, 1, code)
    ordered(bank, [code])
    return code


def reads(bank: Bank, where: str) -> str:
    return Visits(bank.app, bank.clock).opens("finance", f"/c/FT-LH/bank/{where}").text


@pytest.mark.parametrize(("days", "words"), [(0, "退汇 {code}"), (1, "退汇 {code}"), (0, "某人")])
def test_a_firm_s_payment_that_was_ordered_anew_is_not_reversed_for_its_first_return(
    bank: Bank, days: int, words: str
) -> None:
    code = ordered_anew(bank)

    def assert_reversal_refused() -> None:
        with refused("ordered_anew"):
            bank.taken_back()

    assert_reversal_refused()
    bank.clock.forward(timedelta(days=days))
    bring(bank, (-4_000, code), (4_000, words.format(code=code)))
    assert_reversal_refused()
    says(bank, "2/1", what="bank_error")
    assert_reversal_refused()
    bring(bank, (-4_000, f"再付 {code}"))
    assert_reversal_refused()
    bring(bank, (4_000, name(1)))
    bank.taken_back()


def test_a_return_that_may_be_of_either_order_asks_for_a_reversal_once_no_other_line_can_come(
    bank: Bank,
) -> None:
    code = ordered_anew(bank)
    both = [
        Entry(bank.today(), Money.yuan(n), text=f"{prefix} {code}")
        for n, prefix in ((-4_000, ""), (4_000, "退汇"))
    ]
    bank.imported(csv_of(both, Money.yuan(9_000)))
    page_text = reads(bank, "statements/1/2")
    assert ("现在不能冲回" in page_text, "冲回这笔付款" in page_text) == (True, False)
    bank.clock.forward(SHOWN_WITHIN)
    bank.imported(csv_of([Entry(bank.today(), Money(-1), text="手续费")], Money.yuan(9_000)))
    assert "请查明原因并冲回这笔付款" in reads(bank, "statements/1/2")
    bank.taken_back()


def test_what_went_out_in_an_order_s_sum_is_not_ordered_again_until_it_is_back(bank: Bank) -> None:
    bank.to_execution()
    bank.advanced(1_000, 2_000).with_account().confirmed()
    first, second = (f"{bank.code}-P{n}" for n in (1, 2))
    ordered(bank, [first, second])
    not_paid(bank, 1, first, second)
    bring(bank, (-3_000, "FT-LH-F1"), (1_000, f"退汇 {first}"))
    with refused("paid_by_bank"):
        ordered(bank, [second])
    assert "有1笔款可以付，共¥1,000.00" in reads(bank, "orders/new")
    ordered(bank, [first])


def test_a_payment_that_went_out_in_two_orders_sums_leaves_no_difference(bank: Bank) -> None:
    bank.to_execution()
    bank.advanced(1_000, 2_000, 500).with_account().confirmed()
    first, second, third = (f"{bank.code}-P{n}" for n in (1, 2, 3))
    ordered(bank, [first, second])
    not_paid(bank, 1, second)
    bring(bank, (-3_000, "FT-LH-F1"), (2_000, f"退汇 {second}"))
    says(bank, "2/1", what=match_actions.EARLIER_ATTEMPT)
    ordered(bank, [second, third])
    bring(bank, (-2_500, "FT-LH-F2"))
    assert seen(bank) == (3_500, 2_000, 0)
    assert count_notifications("contractor1", "第2号请款的¥2,000.00，银行已经付出") == 2
    assert "确认收到¥2,000.00" in ProjectPages(bank).read("contractor1", "/payments/2")
    with refused("ordered_anew"):
        bank.taken_back(2)
    says(bank, "2/1/undo")
    assert seen(bank) == (5_500, 0, 2)


def test_only_what_was_called_not_paid_is_set_against_its_return_and_not_by_who_is_tied(bank: Bank) -> None:
    code, fields = (
        f"{bank.paid_advance().code}-P1",
        {"what": match_actions.EARLIER_ATTEMPT, "reason": "见回单"},
    )
    takes_office(bank.founded, "worker2", "finance", "FT-LH")
    tied(bank, "worker2")
    ordered(bank, [code])
    bring(bank, (-4_000, code), (4_000, f"退汇 {code}"))
    visits, at = Visits(bank.app, bank.clock), "/c/FT-LH/bank/statements"
    visits.sends("finance", f"{at}/2/1", 422, **fields)
    says(bank, "1/1/undo")
    not_paid(bank, 1, code)
    says(bank, "1/1", what=key(bank, code))
    visits.sends("worker2", f"{at}/2/1", 403, **fields)
    says(bank, "2/1", what=match_actions.EARLIER_ATTEMPT)
    assert seen(bank) == (0, 4_000, 0)
    visits.sends("worker2", f"{at}/1/1/undo", 403, reason="对错了")
    ordered(bank, [code])


@pytest.mark.parametrize("missing", ["before", "account", "across"])
def test_only_lines_missing_since_its_first_order_keep_a_payment_from_being_reversed(
    bank: Bank, missing: str
) -> None:
    def fee(opening: int) -> None:
        bank.imported(csv_of([Entry(bank.today(), Money.yuan(-1), text="手续费")], Money.yuan(opening)))
        bank.pass_days(1)

    code = f"{bank.paid_advance().code}-P1"
    fee(70_000)
    if missing == "before":
        fee(9_001)
    elif missing == "account":
        with begin_write() as now:
            details = Details(f"{OWN}5", "工商银行深圳莲花支行")
            account_actions.open_account(bank.as_("finance"), bank.place, "莲花社区居委会", details, now)
        bank.pass_days(1)
    ordered(bank, [code])
    not_paid(bank, 1, code)
    ordered(bank, [code])
    lines = [Entry(bank.today(), Money.yuan(n), text=f"退汇 {code}") for n in (-4_000, 4_000)]
    bank.clock.forward(SHOWN_WITHIN)
    lines.append(Entry(bank.today(), Money.yuan(-1), text="手续费"))
    bank.imported(csv_of(lines, Money.yuan(9_000), "明细"))
    with refused("ordered_anew") if missing == "across" else nullcontext():
        bank.taken_back()


def test_the_return_of_an_equal_payment_does_not_stand_for_a_later_order_s(bank: Bank) -> None:
    bank.to_execution()
    bank.advanced(2_000, 2_000).with_account().confirmed()
    codes = [f"{bank.code}-P{n}" for n in (1, 2)]
    ordered(bank, codes)
    not_paid(bank, 1, *codes)
    bring(bank, (-4_000, "FT-LH-F1"))
    bank.imported(csv_of([Entry(bank.today(), Money.yuan(2_000), name(1))] * 2, Money.yuan(86_000)))
    bank.pass_days(1)
    ordered(bank, codes)
    bring(bank, (-4_000, "FT-LH-F2"))
    with refused("ordered_anew"):
        bank.taken_back()
    bring(bank, (2_000, f"退汇 {codes[0]}"))
    bank.taken_back()


def test_the_payment_s_page_promises_no_reversal_that_is_refused(bank: Bank) -> None:
    def read_hints() -> tuple[bool, bool]:
        page_text = ProjectPages(bank).read("contractor1", "/payments/1")
        return "退回的可能是上一次" in page_text, "财务查明原因后冲回" in page_text

    code = ordered_anew(bank)
    bring(bank, (-4_000, code), (4_000, f"退汇 {code}"))
    assert read_hints() == (True, False)
    bring(bank, (-4_000, f"再付 {code}"), (4_000, f"再退汇 {code}"))
    assert read_hints() == (False, True)


def test_the_refusal_names_the_ways_out_for_equal_sums_and_without_statements(bank: Bank) -> None:
    code = ordered_anew(bank)
    with refused("ordered_anew") as error:
        bank.taken_back()
    assert all(remedy in str(error.value.refusal) for remedy in ("银行没有付", "同额的流水"))
    not_paid(bank, 2, code)
    bring(bank, (-4_000, "房租"))
    with refused("ordered_anew"):
        bank.taken_back()
    says(bank, "1/1", what="other_money")
    bank.taken_back()


@pytest.mark.parametrize("is_return", [False, True])
def test_a_stranger_s_receipt_of_the_same_sum_is_no_return_until_finance_says_so(
    bank: Bank, is_return: bool
) -> None:
    code = ordered_anew(bank)
    bring(bank, (-4_000, code), (4_000, f"退汇 {code}"), (-4_000, f"再付 {code}"), (4_000, "某租户"))
    with refused("ordered_anew") as error:
        bank.taken_back()
    assert "银行记错" not in str(error.value.refusal)
    says(bank, "2/1", what=match_actions.EARLIER_ATTEMPT)
    says(bank, "3/1", what=key(bank, code))
    assert f"付出的款（{code}）已退回" in reads(bank, "statements/4/1")
    says(bank, "4/1", what=f"{match_actions.RETURN_OF}{code}" if is_return else "other_money")
    with nullcontext() if is_return else refused("ordered_anew"):
        bank.taken_back()
    if is_return:
        assert "付出的钱已退回，一出一进" in reads(bank, "statements/4")
        assert seen(bank) == (0, 8_000, 0)
        assert [movement for movement in comparison(bank.cycle).not_in_bank if movement.payment_id] == []
        assert [*checks.matches(), *checks.orders()] == []


@pytest.mark.parametrize("whole", [False, True])
def test_a_receipt_is_called_the_return_only_of_what_was_not_paid_and_not_by_who_is_tied(
    bank: Bank, whole: bool
) -> None:
    bank.to_execution()
    bank.advanced(2_000, 1_000).with_account().confirmed()
    code, other = (f"{bank.code}-P{n}" for n in (1, 2))
    takes_office(bank.founded, "worker2", "finance", "FT-LH")
    tied(bank, "worker2")
    ordered(bank, [code, other] if whole else [code])
    bring(bank, (-3_000, "FT-LH-F1") if whole else (-2_000, code), (2_000, "某人"), (1_999, "某人"))
    bring(bank, (2_000, other))
    visits, at = Visits(bank.app, bank.clock), "/c/FT-LH/bank/statements"
    fields = {"what": f"{match_actions.RETURN_OF}{code}", "reason": "见回单"}
    visits.sends("finance", f"{at}/2/1", 422, **fields)
    says(bank, "1/1/undo")
    not_paid(bank, 1, code)
    says(bank, "1/1", what="FT-LH-F1" if whole else key(bank, code))
    for who, line, status in (("finance", 3, 422), ("finance", 4, 422), ("worker2", 2, 403)):
        visits.sends(who, f"{at}/{line}/1", status, **fields)
    says(bank, "2/1", what=fields["what"])
    visits.sends("worker2", f"{at}/2/1/undo", 403, reason="对错了")
    ordered(bank, [code])


def test_nor_does_it_let_what_may_have_gone_out_be_ordered_again(bank: Bank) -> None:
    code = f"{bank.paid_advance().code}-P1"
    ordered(bank, [code])
    not_paid(bank, 1, code)
    bring(bank, (-4_000, "转账"), (4_000, "某租户"))
    with refused("paid_by_bank"):
        ordered(bank, [code])
    says(bank, "1/1", what="other_money")
    ordered(bank, [code])
