"""Concurrent bank, contribution and freeze actions on the ledger are serialised."""

from __future__ import annotations

import pytest

from builders.bank import Bank
from builders.projects import Works
from micro_projects.execution.money.bank.models import OrderedPayment
from micro_projects.execution.money.bank.orders import actions as order_actions
from micro_projects.execution.money.bank.rules import payment_code
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.money.funds.freezes import actions as freeze_actions
from micro_projects.execution.money.funds.freezes import queries as freeze_queries
from micro_projects.execution.money.funds.pledges import actions as pledge_actions
from micro_projects.execution.on_screen.contracts import actions as contract_actions
from micro_projects.execution.on_screen.payments import actions as payment_actions
from micro_projects.execution.project import queries
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.web.transactions import begin_write
from support.concurrency import outcome_codes, run_concurrently

pytestmark = [pytest.mark.founded, pytest.mark.each_database]


@pytest.fixture
def bank(works: Works) -> Bank:
    """The community, with a bank."""
    return Bank(works.app, works.clock, works.founded, works.cycle_id)


def test_concurrent_orders_include_payment_once(bank: Bank) -> None:
    bank.paid_advance()
    finance, place, code = bank.as_("finance"), bank.place, payment_code(bank.code, 1)

    def order() -> None:
        with begin_write() as now:
            order_actions.make_order(finance, place, [code], now)

    assert sorted(outcome_codes(run_concurrently(bank.app, [order] * 4))) == ["done", *["not_to_order"] * 3]
    assert [payment.amount for payment in db.session.query(OrderedPayment)] == [Money.yuan(4_000)]


def test_contribution_racing_contract_signing_is_included_or_refused(works: Works) -> None:
    """Money that comes while the contract is signed is in the project in time, and shares what goes back; or is refused."""
    works.born().registered().procuring().quoted().awarded()
    subject = works.project.subject
    with begin_write() as now:
        terms = pledge_actions.Terms("organisation", "莲花商会", Money.yuan(2_000), "", "协议 1 号")
        pledge_actions.agree(works.as_("officer"), subject, terms, now)
    finance, officer, contract_terms, parts = (
        works.as_("finance"),
        works.as_("officer"),
        works.terms(),
        works.parts(),
    )

    def contribute(reference: str) -> None:
        project = queries.project(works.code)
        with begin_write() as now:
            pledge_actions.contribute(finance, project.subject, 1, Money.yuan(500), reference, now)

    def sign() -> None:
        project = queries.project(works.code)
        with begin_write() as now:
            contract_actions.contract(officer, project, contract_terms, parts, now)

    outcomes = outcome_codes(
        run_concurrently(works.app, [lambda: contribute("回单1"), sign, lambda: contribute("回单2")])
    )
    arrived = outcomes[::2].count("done")
    assert outcomes[1] == "done"
    assert set(outcomes[::2]) <= {"done", "contract_signed"}
    held = funds_queries.balances(works.project.id)
    assert held["contracted"] == Money.yuan(16_000)
    assert held["committed"] == ZERO
    assert -held.get("contributed", ZERO) <= Money.yuan(500 * arrived)
    assert funds_queries.reconcile() == []


def test_release_racing_freeze_pays_only_if_it_comes_first(works: Works) -> None:
    """A court's order that is in force stops the payment; one that was released a moment before is paid."""
    works.to_execution()
    number = works.requested("advance", 4_000)
    with begin_write() as now:
        request = queries.payment(works.project.id, number)
        payment_actions.verify_payment(works.as_("worker1"), works.project, request, now)
    with begin_write() as now:
        district, cycle = works.as_("district"), works.cycle
        row = freeze_actions.ask(district, cycle, works.project.subject, "court", "裁定 1 号", now)
        frozen = row.number
    finance = works.as_("finance")
    order: list[str] = []

    def freeze() -> None:
        cycle = works.cycle
        with begin_write() as now:
            freeze_actions.confirm(finance, cycle, freeze_queries.by_number(cycle.id, frozen).freeze, now)
            order.append("frozen")

    def release() -> None:
        project = queries.project(works.code)
        request = queries.payment(project.id, number)
        with begin_write() as now:
            payment_actions.release_payment(finance, project, request, now)
            order.append("released")

    outcomes = outcome_codes(run_concurrently(works.app, [freeze, release, release]))
    assert outcomes[0] == "done"
    assert outcomes[1:].count("done") == order.count("released") == (order[0] == "released")
    held = funds_queries.balance(works.project.id, "paid")
    assert held == (Money.yuan(4_000) if order[0] == "released" else ZERO)
    assert funds_queries.reconcile() == []
