"""A repaid advance matches one bank line, and the contributor's refund another."""

from __future__ import annotations

from datetime import timedelta
from typing import TYPE_CHECKING

import pytest
from execution.money.bank import test_refunds
from execution.money.funds.test_income_reversals import reverse_latest_income, submit_reversal_step
from execution.money.funds.test_pledges import record_contribution, record_pledge
from execution.on_screen.payments.test_returned_advance import assert_bundle_verifies, findings

from builders.bank import Bank, Entry, csv_of, name
from builders.project_pages import ProjectPages
from builders.projects import link_to_bidder
from builders.visitors import Visits
from micro_projects.execution.money.bank import integrity, queries
from micro_projects.execution.money.bank.differences.queries import comparison
from micro_projects.execution.money.bank.differences.rules import SideTotals, sums
from micro_projects.execution.money.bank.orders import actions as order_actions
from micro_projects.execution.money.bank.orders.payment_queries import refund_bank_statuses
from micro_projects.execution.money.bank.rules import OUTSIDE, SENT_BACK
from micro_projects.execution.money.bank.statements import match_actions
from micro_projects.execution.money.bank.statements import queries as statement_queries
from micro_projects.execution.money.funds.rules import FLOWS
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.ops import migrations
from micro_projects.web.transactions import begin_write
from support.one_migration import downgrade_alone
from support.plain_sql import assert_sql_rejected, sql
from support.state_cache import cached_state
from support.terms import takes_office

if TYPE_CHECKING:
    from pathlib import Path

pytestmark = [pytest.mark.founded, pytest.mark.integration]
LINES = "/c/FT-LH/bank/statements"
MATCH = (
    "INSERT INTO bank_match (line_id, posting_id, ground, by_id, by_hand, reason, at, undone_reason) "
    "SELECT l.id, p.id, '', s.by_id, FALSE, '', s.at, '' FROM posting p, bank_line l JOIN bank_statement s "
    "ON s.id = l.statement_id WHERE p.act = :act AND p.amount = :posted * 100 AND l.amount = :line * 100"
)


@cached_state
def prepare_repaid_advance(bank: Bank, how: str = "replaced", given: tuple[int, ...] = (2_000,)) -> Bank:
    """The firm paid ¥2,800 back, of which a tenth is the contributors'."""
    pages = ProjectPages(bank)
    bank.born().registered()
    for yuan in given:
        record_contribution(
            bank, record_pledge(bank, yuan, "莲花药店" if yuan == given[0] else "莲花超市"), yuan
        )
    bank.procuring().quoted(contractor1=16_000).awarded().contracted().executing()
    bank.paid("advance", 4_000).verified(1).paid("milestone", 3_000, 1).with_account()
    if how == "replaced":
        bank.replaced().repaid_to_sources()
    else:
        bank.terminating()
        pages.press("officer", "/terminate")
        bank.sent_by_hand()
        pages.press("finance", "/reclaim")
    return bank


def import_lines(bank: Bank, *lines: tuple[int, str]) -> None:
    """Each with whom, or what, it names."""
    entries = [Entry(bank.today(), Money.yuan(n), who, text=who, serial=f"{n}{who}") for n, who in lines]
    bank.imported(csv_of(entries, Money.yuan(90_000)))


def list_amounts_not_in_bank(bank: Bank) -> list[int]:
    db.session.rollback()
    return [movement.amount.fen // 100 for movement in comparison(bank.cycle).not_in_bank]


def test_only_reclaim_and_redating_flow_between_two_external_accounts() -> None:
    through = {flow for flow in FLOWS if OUTSIDE.issuperset(flow[1:]) and flow[0] != "strike"}
    redating = {("redate", "grant", "paid"), ("redate", "paid", "grant")}  # cancels out: no bank line
    assert through == {("reclaim", "paid", "contributed"), *redating}


@pytest.mark.each_database
@pytest.mark.parametrize(("how", "given"), [("replaced", (2_000,)), ("terminated", (1_500, 500))])
def test_repayment_matches_one_line_and_contributor_shares_are_refunded(
    bank: Bank, how: str, given, tmp_path: Path
) -> None:
    shares = [-yuan * 14 // 100 for yuan in given]
    assert list_amounts_not_in_bank(prepare_repaid_advance(bank, how, given))[-len(given) - 1 :] == [
        2_800,
        *shares,
    ]
    import_lines(bank, (2_800, name(1)))
    assert "收回预付款" in Visits(bank.app, bank.clock).opens("finance", f"{LINES}/1/1").text
    assert "该款项有对应的银行流水" in submit_reversal_step(bank, "finance", "new", 409)
    to_order = queries.to_order(bank.place.path)[-len(given) :]
    assert [-refund.amount.fen // 100 for refund in to_order] == shares
    import_lines(bank, *((yuan, refund.code) for yuan, refund in zip(shares, to_order, strict=True)))
    compared = comparison(bank.cycle)
    assert (compared.bank.received, compared.bank.paid) == (Money.yuan(2_800), Money.yuan(280))
    assert (compared.not_in_ledger, {2_800, *shares} & set(list_amounts_not_in_bank(bank))) == ([], set())
    assert refund_bank_statuses(bank.project.id)[-1].booked_on == bank.today()
    assert (findings(), list(integrity.matches())) == ([], [])
    assert_bundle_verifies(bank, tmp_path)


def create_and_send_order(bank: Bank, codes: list[str]) -> None:
    with begin_write() as now:
        order = order_actions.make_order(bank.as_("finance"), bank.place, codes, now)
        order_actions.send_order(bank.as_("finance"), bank.place, order, now)


def refunds_to_order(bank: Bank) -> list[str]:
    db.session.rollback()
    return [line.code for line in queries.to_order(bank.place.path) if line.is_refund]


def pay_refunds_in_one_line(bank: Bank) -> list[str]:
    """Two refunds, of ¥400 and ¥280, went out with the line of the first statement; their codes."""
    test_refunds.enter_refund_account(prepare_repaid_advance(bank))
    test_refunds.confirm_refund_account(bank)
    codes = refunds_to_order(bank)
    create_and_send_order(bank, codes)
    import_lines(bank, (-680, "FT-LH-F1"))
    return codes


def submit_line_decision(bank: Bank, where: str, **fields: str) -> None:
    bank.clock.forward(timedelta(seconds=1))
    Visits(bank.app, bank.clock).sends("finance", f"{LINES}/{where}", reason="见回单", **fields)
    bank.confirm_explanations()


def reconciliation_totals(bank: Bank) -> tuple[int, int, int]:
    """What the bank paid, what went out and came back, and how many lines wait. The doctor finds nothing."""
    db.session.rollback()
    compared = comparison(bank.cycle)
    back = sums(compared.explained).get((SENT_BACK, False), SideTotals(ZERO, ZERO))
    assert (back.paid, [*integrity.matches(), *integrity.orders()]) == (back.received, [])
    return compared.bank.paid.fen // 100, back.paid.fen // 100, len(compared.not_in_ledger)


def test_order_with_contributor_share_matches_batch_line(bank: Bank) -> None:
    pay_refunds_in_one_line(bank)
    assert [refund.booked_on for refund in refund_bank_statuses(bank.project.id)] == [bank.today()] * 2
    assert list(integrity.matches()) == []


@pytest.mark.each_database
def test_refund_returned_from_batch_line_can_be_paid_again(bank: Bank) -> None:
    _, code = pay_refunds_in_one_line(bank)
    import_lines(bank, (280, code))
    submit_line_decision(bank, "2/1", what=f"{match_actions.CAME_BACK}{code}")
    assert (reconciliation_totals(bank), refunds_to_order(bank)) == ((400, 280, 0), [code])
    assert [refund.booked_on for refund in refund_bank_statuses(bank.project.id)] == [bank.today(), None]
    create_and_send_order(bank, [code])
    import_lines(bank, (-280, code))
    assert (reconciliation_totals(bank), refunds_to_order(bank)) == ((680, 280, 0), [])


@pytest.mark.each_database
@pytest.mark.parametrize(("back", "undone"), [(1, "1/1"), (1, "2/1"), (2, "1/1"), (2, "2/1")])
def test_refund_return_is_undone_with_batch_match_and_can_be_redone(
    bank: Bank, back: int, undone: str
) -> None:
    codes = pay_refunds_in_one_line(bank)[:back]
    import_lines(bank, *zip((400, 280), codes, strict=False))

    def come_back() -> tuple[int, int, int]:
        for number, code in enumerate(codes, 1):
            submit_line_decision(bank, f"2/{number}", what=f"{match_actions.CAME_BACK}{code}")
        return reconciliation_totals(bank)

    before = come_back()
    assert before == ((280, 400, 0), (0, 680, 0))[back - 1]
    create_and_send_order(bank, codes)
    submit_line_decision(bank, f"{undone}/undo")
    assert reconciliation_totals(bank) == (680, 0, 1 + back)
    submit_line_decision(bank, "1/1", what="FT-LH-F1")
    assert (come_back(), refunds_to_order(bank)) == (before, [])  # they are in the second order still


def test_returned_contributor_share_can_be_reordered(bank: Bank) -> None:
    """Also by who is tied to the firm: it is not the firm's money."""
    code = queries.to_order(prepare_repaid_advance(bank).place.path)[-1].code
    takes_office(bank.founded, "worker2", "finance", "FT-LH")
    link_to_bidder(bank, "worker2")
    import_lines(bank, (-280, "某店"))
    import_lines(bank, (280, code))
    visits, key = Visits(bank.app, bank.clock), match_actions.open_movements(bank.account)[-1].key
    visits.sends("worker2", f"{LINES}/1/1", what=key, reason="是这一笔")
    visits.sends("worker2", f"{LINES}/2/1", what=f"{match_actions.CAME_BACK}{code}", reason="账号有误")
    assert (list_amounts_not_in_bank(bank)[-2:], queries.to_order(bank.place.path)[-1].code) == (
        [2_800, -280],
        code,
    )


def test_reversed_repayment_is_excluded_when_recorded_again(bank: Bank) -> None:
    before = list_amounts_not_in_bank(prepare_repaid_advance(bank, "terminated"))
    reverse_latest_income(bank)
    assert list_amounts_not_in_bank(bank) == before[:-2]
    ProjectPages(bank).press("finance", "/reclaim")
    assert list_amounts_not_in_bank(bank) == before


@pytest.mark.each_database
def test_database_rejects_partial_repayment_or_incoming_share_match(bank: Bank) -> None:
    import_lines(
        prepare_repaid_advance(bank),
        *((yuan, "某人") for yuan in (2_520, 2_800, 2_801, 280, -279, -280, -2_800)),
    )
    wrong = ((2_520, 2_520), (2_520, 2_801), (2_520, -2_800), (280, 280), (280, 2_800), (280, -279))
    for posted, line in wrong:
        assert_sql_rejected("bank_match_equal", MATCH, act="reclaim", posted=posted, line=line)
    sql(MATCH, act="reclaim", posted=280, line=-280)
    sql(MATCH, act="reclaim", posted=2_520, line=2_800)
    assert list(integrity.matches()) == []


@pytest.mark.each_database
def test_legacy_match_of_public_share_stays_valid_until_undone(bank: Bank) -> None:
    import_lines(prepare_repaid_advance(bank), (2_520, "某人"))
    downgrade_alone("0046")
    sql(MATCH, act="reclaim", posted=2_520, line=2_520)
    db.session.close()
    migrations.upgrade(db.engine, "0046")
    assert (comparison(bank.cycle).bank.received, list(integrity.matches())) == (Money.yuan(2_520), [])
    with begin_write() as now:
        line = statement_queries.line(bank.place.id, 1, 1).line
        match_actions.undo_match(bank.as_("finance"), bank.place, line, "少了一份", now)
    assert list_amounts_not_in_bank(bank)[-2:] == [2_800, -280]


@pytest.mark.each_database
def test_downgrade_is_refused_while_full_repayment_is_matched(bank: Bank) -> None:
    import_lines(prepare_repaid_advance(bank), (2_800, name(1)))
    with pytest.raises(ValueError, match="line of the bank"):
        downgrade_alone("0046")
    submit_line_decision(bank, "1/1/undo")
    downgrade_alone("0046")
