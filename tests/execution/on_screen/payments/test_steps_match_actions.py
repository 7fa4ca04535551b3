"""Whatever a step offers to claim, verify or release succeeds, and whatever no step offers is refused."""

from contextlib import nullcontext, suppress

import pytest

from builders.money_checks import take_step
from builders.projects import credit
from micro_projects.community.next_steps.collector import list_record_steps
from micro_projects.execution.on_screen.payments import actions
from micro_projects.execution.project import queries
from micro_projects.execution.project.termination.termination_actions import terminate
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]
SIGNERS = {
    "payment.verify": ("worker1", actions.verify_payment),
    "payment.release": ("finance", actions.release_payment),
}


def stop(works):
    with begin_write() as now:
        works.project.stopped_at = now


# What happens to a contract with an advance of 4,000 yuan, and whether the whole advance stays payable.
EVENTS = {
    "nothing": (lambda works: None, True),
    "termination proposed": (lambda works: works.put_to_terminate(), True),
    "termination carried": (lambda works: works.terminating(), False),
    "carried after some work": (lambda works: works.verified(1).terminating(), False),
    "carried after all work": (lambda works: works.verified(1, 2).terminating(), True),
    "penalty held back": (lambda works: works.verified(1, 2), True),
    "accepted": (lambda works: works.verified(1, 2).accepted(), True),
    "stopped": (stop, False),
}


def find_step(works, name):
    project = works.project
    with works.app.test_request_context():
        steps = list_record_steps(project.code, project.place_id, project.path, works.now)
    return next(
        (step for step in steps if step.name == name and step.is_ready(works.now) and step.people), None
    )


def sign(works, name):
    login, action = SIGNERS[name]
    with suppress(Refused), begin_write() as now:
        action(works.as_(login), works.project, queries.payment(works.project.id, 1), now)
        return True
    return False


def claim_everything(works):
    """Return the most that the actions grant, found to the fen by claiming ever smaller powers of two."""
    total = ZERO
    for number in (None, 1, 2):
        for power in reversed(range(20)):
            with suppress(Refused), begin_write() as now:
                total += actions.request_payment(
                    works.as_("contractor1"),
                    works.project,
                    "milestone" if number else "advance",
                    queries.milestone(works.project.id, number) if number else None,
                    Money(2**power),
                    (credit(1), f"9{number or 0}{power:06}"),
                    now,
                ).amount
    return total


@pytest.mark.parametrize("event", EVENTS)
def test_contractor_can_claim_exactly_what_is_offered(works, event):
    happen, _is_payable = EVENTS[event]
    happen(works.to_execution())
    step = find_step(works, "payment.request")
    assert claim_everything(works) == (step.facts["amount"] if step else ZERO)
    assert find_step(works, "payment.request") is None


@pytest.mark.parametrize("name", SIGNERS)
@pytest.mark.parametrize("event", EVENTS)
def test_pending_advance_is_signed_only_if_that_is_offered(works, event, name):
    works.to_execution().requested("advance", 4_000)
    if name == "payment.release":
        assert sign(works, "payment.verify")
    happen, is_payable = EVENTS[event]
    happen(works)
    assert bool(find_step(works, name)) == is_payable
    assert bool(find_step(works, "payment.return")) != is_payable
    assert sign(works, name) == is_payable


def test_returning_the_unearned_advance_lets_the_termination_finish(works):
    works.to_execution().requested("advance", 4_000)
    works.terminating()
    take_step(works, "finance", "payment.return", reason="项目终止。")
    db.session.rollback()
    with begin_write() as now:
        assert terminate(works.as_("officer"), works.project, now).reclaim == ZERO


@pytest.mark.parametrize(("days", "is_due"), [(0, False), (370, True)])
def test_retention_is_claimed_only_once_that_is_offered(works, days, is_due):
    works.born().registered().to_the_end().pass_days(days)
    step = find_step(works, "payment.request_retention")
    assert (step and step.facts["amount"]) == (Money.yuan(300) if is_due else None)
    with nullcontext() if is_due else pytest.raises(Refused, match="not_payable"):
        works.requested("retention", 300)
