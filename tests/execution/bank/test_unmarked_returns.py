"""What is a payment's return on finance's word alone may be anybody's money: the auditor sees it."""

from __future__ import annotations

from contextlib import nullcontext
from datetime import timedelta

import pytest
from execution.bank.test_paid_once import bring, came_back, key, not_paid, ordered_anew, reads, refunds
from execution.bank.test_repayments import ordered, refunds_to_order, says, seen
from execution.funds.test_pledges import agreed, arrived
from execution.funds.test_strikes import struck

from makers.bank import OWN, Bank, Entry, csv_of, name, refused
from makers.project_pages import ProjectPages
from makers.projects import tied
from makers.visits import Visits
from micro_projects.execution.bank import queries
from micro_projects.execution.bank.accounts import actions as account_actions
from micro_projects.execution.bank.accounts.seals import Details
from micro_projects.execution.bank.differences.queries import comparison
from micro_projects.execution.bank.differences.rules import Foreign
from micro_projects.execution.bank.orders import actions as order_actions
from micro_projects.execution.bank.orders import receipt_actions
from micro_projects.execution.bank.rules import SENT_BACK, SHOWN_WITHIN, STRUCK
from micro_projects.execution.bank.statements import match_actions
from micro_projects.execution.bank.statements import queries as statement_queries
from micro_projects.execution.project import queries as projects
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.supervision.audits.flags import money_queries
from micro_projects.web.transactions import begin_write
from support.terms import takes_office

pytestmark = [pytest.mark.founded, pytest.mark.each_database, pytest.mark.integration]


def called_back(bank: Bank, line_text: str) -> str:
    """The bank paid the advance, and finance says that it came back with a receipt of these words."""
    code = f"{bank.code}-P1"
    ordered(bank, [code])
    bring(bank, (-4_000, code), (4_000, line_text))
    says(bank, "1/1/undo")
    not_paid(bank, 1, code)
    says(bank, "1/1", what=key(bank, code))
    says(bank, "2/1", what=f"{match_actions.RETURN_OF}{code}")
    db.session.rollback()
    return code


def flagged(bank: Bank) -> list[str]:
    db.session.rollback()
    return [flag.line for flag in money_queries.money([bank.place.path], bank.now).lines]


@pytest.mark.parametrize(("words", "lines"), [("某租户", ["FT-LH 2-1"]), ("退汇 FT-LH-F1", [])])
def test_a_receipt_that_names_nothing_and_lets_a_firm_be_paid_again_is_a_red_flag(
    bank: Bank, words: str, lines: list[str]
) -> None:
    code = called_back(bank.paid_advance(), words)
    ordered(bank, [code])
    bring(bank, (-4_000, f"再付 {code}"))
    assert flagged(bank) == lines
    says(bank, "2/1/undo")
    assert flagged(bank) == []


def test_money_that_was_struck_stays_a_difference_though_it_is_called_a_return(bank: Bank) -> None:
    bank.born().registered()
    arrived(bank, agreed(bank, 4_000), 4_000)
    struck(bank)
    bank.procuring().quoted(contractor1=16_000).awarded().contracted().executing()
    bank.paid("advance", 4_000).with_account().confirmed()
    called_back(bank, "莲花药店")
    compared = comparison(bank.cycle)
    assert compared.not_in_ledger == [Foreign(bank.today(), Money.yuan(4_000), STRUCK)]
    assert compared.explained == [Foreign(bank.today(), Money.yuan(-4_000), SENT_BACK)]


@pytest.mark.parametrize("who", ["某物业公司", ""])
def test_the_words_of_a_receipt_alone_make_it_nobody_s_return(bank: Bank, who: str) -> None:
    code = ordered_anew(bank)
    bring(bank, (-4_000, code))
    bank.clock.forward(SHOWN_WITHIN)
    bank.imported(csv_of([Entry(bank.today(), Money.yuan(4_000), who, text="押金退款")], Money.yuan(86_000)))
    with refused("ordered_anew"):
        bank.taken_back()
    says(bank, "2/1", what=f"{match_actions.RETURN_OF}{code}")
    bank.taken_back()


def test_the_return_of_one_payment_is_not_that_of_an_equal_one(bank: Bank) -> None:
    bank.to_execution()
    bank.advanced(2_000, 2_000).with_account().confirmed()
    first, second = (f"{bank.code}-P{n}" for n in (1, 2))
    ordered(bank, [first, second])
    not_paid(bank, 1, first, second)
    ordered(bank, [first, second])
    bring(bank, (-2_000, first), (-2_000, second), (2_000, "某人"))
    says(bank, "3/1", what=f"{match_actions.RETURN_OF}{first}")
    bank.clock.forward(SHOWN_WITHIN)
    bank.imported(csv_of([Entry(bank.today(), Money(-1), text="手续费")], Money.yuan(92_000)))
    with refused("ordered_anew"):
        bank.taken_back(2)
    bank.taken_back(1)


@pytest.mark.parametrize("is_named", [False, True])
def test_so_is_one_that_lets_a_contributor_be_paid_again(bank: Bank, is_named: bool) -> None:
    _, code = refunds(bank)
    ordered(bank, [code])
    bring(bank, (-280, code), (280, code if is_named else "某租户"))
    assert came_back(bank, "2/1", code)
    assert flagged(bank) == ([] if is_named else ["FT-LH 2-1"])


def confirms(bank: Bank) -> None:
    with begin_write() as now:
        payment = projects.payment(bank.project.id, 1)
        receipt_actions.confirm_receipt(bank.as_("contractor1"), bank.project, payment, now)


def test_what_the_firm_confirmed_is_not_called_back_while_an_order_waits_to_pay_it_again(bank: Bank) -> None:
    code = f"{bank.paid_advance().code}-P1"
    ordered(bank, [code])
    not_paid(bank, 1, code)
    with begin_write() as now:
        order_actions.make_order(bank.as_("finance"), bank.place, [code], now)
    bring(bank, (-4_000, code), (4_000, "某人"))
    confirms(bank)
    choice = f"{match_actions.RETURN_OF}{code}"
    assert "）已退回" not in reads(bank, "statements/2/1")
    line = statement_queries.line(bank.place.id, 2, 1).line
    with refused("not_equal"), begin_write() as now:
        match_actions.settle(bank.as_("finance"), bank.place, bank.account, line, choice, "见回单", now)
    bring(bank, (-4_000, f"再付 {code}"))
    says(bank, "2/1", what=choice)
    says(bank, "3/1", what=key(bank, code))
    assert seen(bank) == (4_000, 4_000, 0)


@pytest.mark.parametrize("words", ["某人", "退汇 FT-LH-F1"])
def test_an_order_that_was_not_paid_comes_back_as_one_sum(bank: Bank, words: str) -> None:
    bank.to_execution()
    bank.advanced(1_000, 2_000).with_account().confirmed()
    takes_office(bank.founded, "worker2", "finance", "FT-LH")
    tied(bank, "worker2")
    codes = [f"{bank.code}-P{n}" for n in (1, 2)]
    ordered(bank, codes)
    bring(bank, (-3_000, "FT-LH-F1"), (3_000, words), (3_000, "FT-LH-F7"))
    visits, at = Visits(bank.app, bank.clock), "/c/FT-LH/bank/statements"
    fields = {"what": f"{match_actions.RETURN_OF}FT-LH-F1", "reason": "见回单"}
    visits.sends("finance", f"{at}/2/1", 422, **fields)
    says(bank, "1/1/undo")
    not_paid(bank, 1, *codes)
    says(bank, "1/1", what="FT-LH-F1")
    visits.sends("finance", f"{at}/3/1", 422, **fields)
    says(bank, "3/1", what="bank_error")
    visits.sends("worker2", f"{at}/2/1", 403, **fields)
    says(bank, "2/1", what=fields["what"])
    assert (seen(bank), "FT-LH 2-1" in flagged(bank)) == ((0, 3_000, 0), words == "某人")
    ordered(bank, codes)
    bring(bank, (-3_000, "FT-LH-F2"))
    assert seen(bank) == (3_000, 3_000, 0)
    with refused("ordered_anew"):
        bank.taken_back()
    says(bank, "2/1/undo")
    assert seen(bank) == (6_000, 0, 2)


@pytest.mark.parametrize("ground", ["other_money", "bank_error"])
@pytest.mark.parametrize("is_named", [True, False])
def test_a_payment_that_went_out_twice_is_a_red_flag_whatever_is_said_of_its_line(
    bank: Bank, is_named: bool, ground: str
) -> None:
    code = ordered_anew(bank)
    bring(bank, (-4_000, f"再付 {code}"), (-4_000, code if is_named else name(1)), (-3_999, "房租"))
    says(bank, "3/1", what=ground)
    assert seen(bank) == (8_000, 0, 1)
    bank.clock.forward(timedelta(days=8))
    assert flagged(bank) == ["FT-LH 2-1"]
    says(bank, "2/1", what=ground)
    assert flagged(bank) == ["FT-LH 2-1"]


def test_an_order_of_refunds_comes_back_as_one_sum_too(bank: Bank) -> None:
    codes = refunds(bank)
    ordered(bank, codes)
    not_paid(bank, 1, *codes)
    bring(bank, (-680, "FT-LH-F1"), (680, "退汇"))
    says(bank, "1/1", what="FT-LH-F1")
    says(bank, "2/1", what=f"{match_actions.RETURN_OF}FT-LH-F1")
    notifications = ProjectPages(bank).letters("worker1")
    assert [f"出资¥{yuan}.00又回到付款账户" in notifications for yuan in (400, 280)] == [True, True]
    ordered(bank, codes)
    bring(bank, (-680, "FT-LH-F2"))
    assert seen(bank) == (680, 680, 0)


def test_nobody_is_asked_to_check_the_account_of_a_refund_that_was_ordered_anew(bank: Bank) -> None:
    codes = refunds(bank)
    ordered(bank, codes)
    not_paid(bank, 1, *codes)
    ordered(bank, codes[:1])
    bring(bank, (-680, "FT-LH-F1"), (680, "退汇"))
    says(bank, "1/1", what="FT-LH-F1")
    says(bank, "2/1", what=f"{match_actions.RETURN_OF}FT-LH-F1")
    notifications = ProjectPages(bank).letters("worker1")
    assert [f"出资¥{yuan}.00又回到付款账户" in notifications for yuan in (400, 280)] == [False, True]
    assert refunds_to_order(bank) == codes[1:]


def test_what_went_out_before_an_order_was_made_is_no_red_flag_for_being_as_much(bank: Bank) -> None:
    code = f"{bank.paid_advance().code}-P1"
    bring(bank, (-4_000, "房租"))
    says(bank, "1/1", what="other_money")
    bank.pass_days(1)
    ordered(bank, [code])
    not_paid(bank, 1, code)
    assert flagged(bank) == []


def test_a_second_payment_is_a_red_flag_though_its_account_was_entered_again(bank: Bank) -> None:
    code = ordered_anew(bank)
    with begin_write() as now:
        details = Details(OWN, "工商银行深圳莲花支行")
        account_actions.open_account(bank.as_("finance"), bank.place, "莲花社区居委会", details, now)
    bring(bank, (-4_000, f"再付 {code}"), (-4_000, name(1)))
    says(bank, "2/1", what="other_money")
    assert flagged(bank) == ["FT-LH 2-1"]


@pytest.mark.parametrize(("ground", "lines"), [("other_money", []), ("bank_error", ["FT-LH 2-1"])])
def test_a_receipt_that_lets_a_payment_be_reversed_as_the_bank_s_error_is_a_red_flag(
    bank: Bank, ground: str, lines: list[str]
) -> None:
    code = ordered_anew(bank)
    bring(bank, (-4_000, code))
    confirms(bank)
    bank.clock.forward(SHOWN_WITHIN)
    bank.imported(csv_of([Entry(bank.today(), Money.yuan(4_000), text="退汇")], Money.yuan(86_000)))
    says(bank, "2/1", what=ground)
    with nullcontext() if lines else refused("ordered_anew"):
        bank.taken_back()
    assert flagged(bank) == lines


def test_the_line_of_a_later_order_is_not_offered_as_the_one_that_was_not_paid(bank: Bank) -> None:
    bank.to_execution()
    bank.advanced(1_000, 2_000).with_account().confirmed()
    codes = [f"{bank.code}-P{n}" for n in (1, 2)]
    ordered(bank, codes)
    not_paid(bank, 1, *codes)
    ordered(bank, codes)
    bring(bank, (-3_000, "FT-LH-F2"), (3_000, "退汇"))
    assert "（FT-LH-F1）已退回" not in reads(bank, "statements/2/1")
    says(bank, "1/1/undo")
    not_paid(bank, 2, *codes)
    says(bank, "1/1", what="FT-LH-F2")
    says(bank, "2/1", what=f"{match_actions.RETURN_OF}FT-LH-F2")
    assert seen(bank) == (0, 3_000, 0)
    bank.taken_back()


def three_ordered(bank: Bank) -> list[str]:
    bank.to_execution()
    bank.advanced(1_000, 2_000, 500).with_account().confirmed()
    codes = [f"{bank.code}-P{n}" for n in (1, 2, 3)]
    ordered(bank, codes)
    return codes


@pytest.mark.parametrize("words", ["某人", "退汇 FT-LH-F1"])
def test_what_the_bank_refused_of_an_order_comes_back_as_one_sum(bank: Bank, words: str) -> None:
    *codes, _ = three_ordered(bank)
    not_paid(bank, 1, *codes)
    bring(bank, (-3_500, "FT-LH-F1"), (3_000, words), (2_500, words))
    assert "）已退回" not in reads(bank, "statements/3/1")  # one of the two was paid
    says(bank, "3/1", what="bank_error")
    says(bank, "2/1", what=f"{match_actions.RETURN_OF}FT-LH-F1")
    assert (seen(bank), "FT-LH 2-1" in flagged(bank)) == ((500, 3_000, 0), words == "某人")
    ordered(bank, codes)
    bring(bank, (-3_000, "FT-LH-F2"))
    assert seen(bank) == (3_500, 3_000, 0)
    with refused("ordered_anew"):
        bank.taken_back()
    says(bank, "2/1/undo")
    assert seen(bank) == (6_500, 0, 2)


def test_a_sum_that_may_hold_either_of_two_refused_payments_waits_for_finance(bank: Bank) -> None:
    bank.to_execution()
    bank.advanced(1_000, 1_000, 500).with_account().confirmed()
    codes = [f"{bank.code}-P{n}" for n in (1, 2, 3)]
    ordered(bank, codes)
    not_paid(bank, 1, codes[0])
    not_paid(bank, 1, codes[1])
    bring(bank, (-1_500, "FT-LH-F1"))
    assert seen(bank) == (1_500, 0, 1)


def test_the_rest_that_went_out_without_what_was_refused_comes_back_too(bank: Bank) -> None:
    codes = three_ordered(bank)
    not_paid(bank, 1, codes[2])
    bring(bank, (-3_000, "FT-LH-F1"), (3_000, "退汇 FT-LH-F1"))
    says(bank, "1/1/undo")
    not_paid(bank, 1, *codes[:2])
    says(bank, "1/1", what="FT-LH-F1")
    says(bank, "2/1", what=f"{match_actions.RETURN_OF}FT-LH-F1")
    ordered(bank, codes)
    bring(bank, (-3_500, "FT-LH-F2"))
    assert seen(bank) == (3_500, 3_000, 0)


@pytest.mark.parametrize("words", ["某人", "退汇 {code}"])
def test_a_firm_that_confirmed_by_mistake_reads_what_to_do_and_is_paid(bank: Bank, words: str) -> None:
    code, pages = f"{bank.paid_advance().code}-P1", ProjectPages(bank)
    ordered(bank, [code])
    bring(bank, (-4_000, code))
    assert "确认后不能撤回" in pages.read("contractor1", "/payments/1")
    confirms(bank)
    assert ["其实没有到" in pages.read(who, "/payments/1") for who in ("contractor1", "")] == [True, False]
    bring(bank, (4_000, words.format(code=code)))
    bank.taken_back().paid("advance", 4_000)
    assert "已收到" not in pages.read("", "/payments/1")
    assert bank.app.test_client().get(f"/projects/{bank.code}/payments/1/receipt.pdf").status_code == 404


def confirmed_and_back(bank: Bank) -> str:
    """Ordered anew, shown and confirmed; a week later as much comes in, naming nothing."""
    code = ordered_anew(bank)
    bring(bank, (-4_000, code))
    confirms(bank)
    bank.clock.forward(SHOWN_WITHIN)
    bank.imported(csv_of([Entry(bank.today(), Money.yuan(4_000), text="退汇")], Money.yuan(86_000)))
    return code


def test_what_was_confirmed_and_came_back_is_paid_anew_by_a_reversal_alone(bank: Bank) -> None:
    code = confirmed_and_back(bank)
    with refused("ordered_anew") as error:
        bank.taken_back()
    assert "认定为这笔款已退回" in str(error.value.refusal)
    says(bank, "2/1", what=f"{match_actions.RETURN_OF}{code}")
    assert "确认过收款" in ProjectPages(bank).read("officer", "/payments/1")
    not_paid(bank, 2, code)
    with refused("paid_by_bank"):
        ordered(bank, [code])
    assert "请冲回" in reads(bank, "orders/new").partition("还不能付")[2]
    bank.taken_back().paid("advance", 4_000)
    assert (seen(bank), flagged(bank)) == ((0, 4_000, 0), ["FT-LH 2-1"])


@pytest.mark.parametrize("is_named", [True, False])
def test_a_receipt_stays_a_red_flag_when_it_is_matched_to_the_reversal_that_it_allowed(
    bank: Bank, is_named: bool
) -> None:
    code = confirmed_and_back(bank)
    says(bank, "2/1", what=f"{match_actions.RETURN_OF}{code}" if is_named else "bank_error")
    bank.taken_back()
    says(bank, "2/1/undo")
    (reversal,) = (
        movement for movement in match_actions.open_movements(bank.account) if movement.act == "reverse"
    )
    says(bank, "2/1", what=reversal.key)
    if is_named:
        says(bank, "1/1", what=key(bank, code))
    assert flagged(bank) == ["FT-LH 2-1"]


@pytest.mark.parametrize("is_sent", [True, False])
def test_what_its_firm_confirmed_is_not_ordered_again_whatever_is_said_of_its_line(
    bank: Bank, is_sent: bool
) -> None:
    code, finance = f"{bank.paid_advance().code}-P1", bank.as_("finance")
    with begin_write() as now:
        order = order_actions.make_order(finance, bank.place, [code], now)
        if is_sent:
            order_actions.send_order(finance, bank.place, order, now)
    bring(bank, (-4_000, code))
    confirms(bank)
    says(bank, "1/1/undo")
    if is_sent:
        not_paid(bank, 1, code)
    else:
        with begin_write() as now:
            order_actions.call_off(finance, bank.place, queries.order(bank.place.id, 1), "没有交", now)
    says(bank, "1/1", what="other_money")
    with refused("paid_by_bank"):
        ordered(bank, [code])
    bank.taken_back().paid("advance", 4_000)
    ordered(bank, [f"{bank.code}-P2"])
