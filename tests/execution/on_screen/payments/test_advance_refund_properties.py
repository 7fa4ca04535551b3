"""The payment state machine, starting from a reclaimed advance whose parts are repaid in any order.

For a longer run, set ``ADVANCE_LIVES=40``.
"""

from __future__ import annotations

import os
import random
from collections.abc import Callable
from datetime import timedelta
from pathlib import Path

import pytest
from execution.on_screen.payments.test_payment_state_machine import ADVANCES, ProjectMoneyMachine
from execution.on_screen.payments.test_payment_state_machine import moment as moment
from execution.on_screen.payments.test_returned_advance import assert_bundle_verifies

from builders.projects import Works
from micro_projects import registry
from micro_projects.execution.on_screen.contracts.actions import contract
from micro_projects.execution.on_screen.procurement.actions import reinvite
from micro_projects.web.transactions import begin_write
from support.rewind import DatabaseSnapshot

pytestmark = [pytest.mark.founded, pytest.mark.slow]

SKIPPED = ("has no printable sheet", "cycle.carry was performed without a motion of the council")
"""What `doctor` says of steps that the makers leave out."""


def start_next_contract(works: Works) -> None:
    """The same one again, for ¥9,000, of which ¥2,000 are an advance."""
    with begin_write() as now:
        reinvite(works.as_("officer"), works.project, "余下的工作", now + timedelta(days=1), now)
    works.quoted(contractor1=9_000).awarded()
    with begin_write() as now:
        terms, parts = works.terms(9_000, 2_000), works.parts(((100, 7_000),))
        contract(works.as_("officer"), works.project, terms, parts, now)
    works.executing()


@pytest.mark.parametrize("seed", range(int(os.environ.get("ADVANCE_LIVES", "4"))))
def test_bundle_verifies_after_advances_return_in_random_order(
    moment: DatabaseSnapshot, tmp_path: Path, seed: int
) -> None:
    rng, machine = random.Random(seed), ProjectMoneyMachine()

    def return_advance() -> None:
        machine.an_advance_comes_back(rng.randrange(4), rng.random() < 0.4)

    def run_with_random_steps(*first: Callable[[], None]) -> None:
        asks = (
            return_advance,
            lambda: machine.money_is_asked_for(2, 0, 0, 3),
            machine.an_advance_is_paid_back,
        )
        for step in (*first, *rng.choices(asks, (4, 2, 1), k=rng.randrange(3))):
            step()
            machine.the_ledger_says_what_the_papers_say()

    machine.is_signed(rng.randrange(3), 16_000, 4_000)
    machine.the_advance_is_paid(rng.choice(ADVANCES))
    if rng.random() < 0.8:
        machine.work_is_done(0, 0, 3)
        machine.money_is_asked_for(0, 0, 1, 3)
    if seed % 4:
        run_with_random_steps(lambda: machine.another_firm_takes_over(False, 0))
        run_with_random_steps(lambda: start_next_contract(machine.works))
        machine.the_advance_is_paid(rng.choice(ADVANCES))
    if seed % 2:
        run_with_random_steps(lambda: machine.it_ends(4, False))
        machine.time_passes(40)  # a firm has its time to ask again for what came back
        run_with_random_steps(lambda: machine.tries("project.settle", 0), return_advance)
    else:
        machine.it_is_given_up(0, "carry", False)
        machine.time_passes(40)
        run_with_random_steps(lambda: machine.tries("project.terminate", 0), return_advance)
    assert machine.works.project.state in (("settled", "evaluating") if seed % 2 else ("terminated",))
    assert machine.rows("SELECT 1 FROM posting WHERE act IN ('reverse', 'reclaim')")
    assert_bundle_verifies(machine.works, tmp_path)
    doctor = [check for module in registry.modules("integrity") for check in module.CHECKS]
    found = {finding.what for check in doctor for finding in check()}
    assert [what for what in found if not any(phrase in what for phrase in SKIPPED)] == []
