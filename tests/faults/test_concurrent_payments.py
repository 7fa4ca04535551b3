"""Concurrent releases, reversals, verifications and variations never overspend."""

from __future__ import annotations

from collections.abc import Callable

import pytest

from builders.projects import Works
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.on_screen.contracts import variation_actions
from micro_projects.execution.on_screen.milestones import actions as milestone_actions
from micro_projects.execution.on_screen.payments import actions as payment_actions
from micro_projects.execution.on_screen.payments import reversal_actions
from micro_projects.execution.project import queries
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write
from support.concurrency import outcome_codes, run_concurrently

pytestmark = [pytest.mark.founded, pytest.mark.each_database]


def verified_request(works: Works, kind: str, yuan: int, number: int | None = None, invoice: str = "") -> int:
    which = works.requested(kind, yuan, number, invoice)
    with begin_write() as now:
        request = queries.payment(works.project.id, which)
        payment_actions.verify_payment(works.as_("worker1"), works.project, request, now)
    return which


def release(works: Works, number: int) -> Callable[[], None]:
    finance = works.as_("finance")

    def work() -> None:
        project = queries.project(works.code)
        request = queries.payment(project.id, number)
        with begin_write() as now:
            payment_actions.release_payment(finance, project, request, now)

    return work


def test_concurrent_release_and_reversal_each_apply_once(works: Works) -> None:
    """A payment comes back while the next is paid: each once, and all that is held is what was contracted."""
    works.to_execution().paid("advance", 4_000).verified(1)
    with begin_write() as now:
        paid = queries.payment(works.project.id, 1)
        reversal_actions.propose_reversal(works.as_("finance"), works.project, paid, "bank", "账号写错", now)
    second = verified_request(works, "milestone", 3_000, 1)
    officers = [works.as_("officer"), works.as_("officer2")]

    def reverse(n: int) -> Callable[[], None]:
        def work() -> None:
            project = queries.project(works.code)
            request = queries.payment(project.id, 1)
            with begin_write() as now:
                reversal_actions.confirm_reversal(officers[n], project, request, now)

        return work

    answers = outcome_codes(
        run_concurrently(works.app, [reverse(0), release(works, second), reverse(1), release(works, second)])
    )
    assert sorted(answers[::2]) in (["done", "no_reversal"], ["done", "wrong_state"])
    assert sorted(answers[1::2]) == ["done", "wrong_state"]
    held = funds_queries.balances(works.project.id)
    assert (held["paid"], held["retention"]) == (Money.yuan(2_910), Money.yuan(90))
    assert held["contracted"] == Money.yuan(13_000)
    assert funds_queries.reconcile() == []


def test_reduction_racing_verification_limits_milestone_payment(works: Works) -> None:
    """A milestone is verified while money is taken out of it: what is then paid is never more than is left."""
    works.to_execution().delivered(2).inspected(2)
    with begin_write() as now:
        target_milestone = queries.milestone(works.project.id, 2)
        variation_args = (Money.yuan(-1_500), 0, False, "少做一段")
        variation_actions.propose_variation(
            works.as_("worker2"), works.project, target_milestone, *variation_args, now
        )
    worker, officer = works.as_("worker1"), works.as_("officer")

    def verify() -> None:
        project = queries.project(works.code)
        milestone = queries.milestone(project.id, 2)
        with begin_write() as now:
            milestone_actions.verify(worker, project, milestone, True, "", now)

    def vary() -> None:
        project = queries.project(works.code)
        with begin_write() as now:
            variation_actions.confirm_variation(officer, project, now)

    assert outcome_codes(run_concurrently(works.app, [verify, vary])) == ["done", "done"]
    with pytest.raises(Refused, match="not_payable"):
        works.requested("milestone", 7_000, 2)
    works.paid("milestone", 5_500, 2)
    held = funds_queries.balances(works.project.id)
    assert held["paid"] + held["retention"] == Money.yuan(5_500)
    assert held["contracted"] == Money.yuan(16_000 - 1_500 - 5_500)
    assert funds_queries.reconcile() == []


def test_concurrent_requests_for_same_milestone_accept_only_one(works: Works) -> None:
    """Both are asked for at once, with two invoices: only one finds money left in the plan."""
    works.to_execution().verified(1)
    contractor = works.as_("contractor1")
    company = queries.contractor_of(contractor.id)
    assert company is not None

    def ask(n: int) -> Callable[[], None]:
        def work() -> None:
            project = queries.project(works.code)
            milestone = queries.milestone(project.id, 1)
            invoice = (company.credit_code, f"{n}")
            with begin_write() as now:
                payment_actions.request_payment(
                    contractor, project, "milestone", milestone, Money.yuan(3_000), invoice, now
                )

        return work

    assert sorted(outcome_codes(run_concurrently(works.app, [ask(n) for n in range(4)]))) == [
        "done",
        *["not_payable"] * 3,
    ]
    contract = queries.contract(works.project.id)
    assert contract is not None
    assert queries.requested(contract.id, "milestone") == Money.yuan(3_000)
    assert funds_queries.balance(works.project.id, "paid") == ZERO
