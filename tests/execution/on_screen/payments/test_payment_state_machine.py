"""Random sequences of payment and milestone actions preserve invariants 8 and 9.

After each step, independent SQL compares the ledger with the contract, variations and payments. A refused action must
change nothing.

For a longer run, set ``MONEY_MACHINE=200x40`` (runs × steps) and ``--hypothesis-seed``.
"""

from __future__ import annotations

import os
from typing import Any, ClassVar

import pytest
from flask import Flask
from hypothesis import HealthCheck, Phase, settings
from hypothesis import strategies as st
from hypothesis.stateful import (
    RuleBasedStateMachine,
    initialize,
    invariant,
    rule,
    run_state_machine_as_test,
)
from sqlalchemy import text

from builders import bank_actions
from builders.money_actions import ACTS, payment
from builders.projects import SUPERVISOR, Works
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.demo.founding import Founded
from micro_projects.execution import integrity as execution_integrity
from micro_projects.execution.money.funds import integrity as funds_integrity
from micro_projects.execution.project import queries
from micro_projects.extensions import db
from micro_projects.kernel.clock import ManualClock
from micro_projects.kernel.refusal import Refused
from micro_projects.web.access import TABLE
from micro_projects.web.transactions import begin_write
from support.databases import Databases
from support.rewind import DatabaseSnapshot

pytestmark = [pytest.mark.founded, pytest.mark.slow, pytest.mark.each_database]

PEOPLE = {
    "contractor": ("contractor1", "contractor2"),
    "worker": ("worker1", "worker2"),
    "officer": ("officer", "officer2"),
    "supervisor": (SUPERVISOR,),
    "finance": ("finance",),
    "district": ("district",),
    "moderator": ("moderator",),
}
EVERYBODY = tuple(login for logins in PEOPLE.values() for login in logins)
WORK = ("project.deliver", "project.inspect", "project.verify")
PAY = ("project.request_payment", "project.verify_payment", "project.release_payment")
BACK = ("project.propose_reversal", "project.confirm_reversal")
STRIKE = ("funds.propose_strike", "funds.confirm_strike")
VARY = ("project.propose_variation", "project.decide_variation")
REPLACED = ("propose_replacement", "say_its_side", "replace")
NEW_CONTRACTOR = ("reinvite", "quote", "open_quotations", "award", "contract", "start")
TO_BANK = ("open_account", "enter_account", "check_account", "order", "send_order")
END = ("request_acceptance", "cosign", "accept", "reply_account", "settle")
ADVANCES = ((3,), (0, 2), (2, 0), (2, 2, 2))
"""The parts in which one is asked for, by their places in `money_actions.YUAN`."""
SMALL = st.integers(0, 3)
EVERY = {**ACTS, **bank_actions.ACTS}
OVER = ("settled", "evaluating", "closed", "closed_with_reservations", "terminated")
LIVE = ("contracted", "executing", "suspended", "acceptance", "rectifying", "accepted", "settling")

TRACES = """SELECT (SELECT COUNT(*) FROM journal), (SELECT COUNT(*) FROM posting), (SELECT COUNT(*) FROM log_entry),
 (SELECT SUM(balance * id) FROM ledger_account)"""
BALANCES = """SELECT a.kind, a.owner_id = a.cycle_id, a.balance, COALESCE((SELECT SUM(amount) FROM posting WHERE debit_id = a.id), 0)
 - COALESCE((SELECT SUM(amount) FROM posting WHERE credit_id = a.id), 0) FROM ledger_account a"""
BOUND = """SELECT p.state, p.approved, p.cap,
 COALESCE((SELECT SUM(q.amount) FROM posting q WHERE q.subject_id = p.id AND q.act = 'supplement'), 0),
 COALESCE((SELECT SUM(q.amount) FROM posting q WHERE q.subject_id = p.id AND q.act = 'contribute'
 AND q.id NOT IN (SELECT voucher_id FROM posting WHERE act = 'strike')), 0)
 FROM project p WHERE p.id = :project"""
CONTRACT = """SELECT c.amount + COALESCE((SELECT SUM(v.amount) FROM variation v WHERE v.contract_id = c.id AND v.state = 'effective'), 0)
 - COALESCE((SELECT SUM(r.amount) FROM payment_request r WHERE r.contract_id = c.id AND r.state = 'released'
 AND r.kind IN ('advance', 'milestone')), 0) FROM contract c WHERE c.project_id = :project AND c.ended_at IS NULL"""
RELEASED = """SELECT r.number, r.amount, r.withheld, r.kind, r.requested_by, r.verified_by, r.released_by, m.state, m.delivered_by AS did,
 m.inspected_by AS looked, m.verified_by AS confirmed FROM payment_request r LEFT JOIN milestone m ON m.id = r.milestone_id
 WHERE r.project_id = :project AND r.state = 'released'"""
PROGRESS = """SELECT c.id, COALESCE((SELECT SUM(m.weight) FROM milestone m WHERE m.contract_id = c.id AND m.verified_by IS NOT NULL), 0)
 FROM contract c WHERE c.project_id = :project"""
RECLAIMED = """SELECT reclaim FROM termination WHERE project_id = :project AND reclaimed_at IS NOT NULL UNION ALL
 SELECT COALESCE((SELECT SUM(r.amount) FROM payment_request r WHERE r.contract_id = c.id AND r.kind = 'advance'
 AND r.state = 'released'), 0) - c.advance * COALESCE((SELECT SUM(m.weight) FROM milestone m WHERE m.contract_id = c.id
 AND m.state = 'verified'), 0) / 100 FROM contract c JOIN advance_owed a ON a.contract_id = c.id
 WHERE c.project_id = :project AND a.returned_at IS NOT NULL"""


OWED = """SELECT c.ended_at IS NULL, c.advance, COALESCE((SELECT SUM(m.weight) FROM milestone m WHERE m.contract_id = c.id
 AND m.state = 'verified'), 0), COALESCE((SELECT SUM(m.amount) FROM milestone m WHERE m.contract_id = c.id AND m.state = 'verified'), 0)
 + COALESCE((SELECT SUM(v.amount) FROM variation v JOIN milestone m ON m.id = v.milestone_id WHERE v.contract_id = c.id
 AND v.state = 'effective' AND m.state = 'verified'), 0), COALESCE((SELECT SUM(r.amount) FROM payment_request r WHERE r.contract_id = c.id
 AND r.state = 'released' AND r.kind = 'milestone'), 0), COALESCE((SELECT SUM(r.amount) FROM payment_request r
 WHERE r.contract_id = c.id AND r.state = 'released' AND r.kind = 'advance'), 0),
 COALESCE((SELECT s.penalty FROM settlement s WHERE s.project_id = c.project_id), 0) FROM contract c WHERE c.project_id = :project"""
ADVANCED_TO_REPLACED = "SELECT COALESCE(SUM(amount), 0) FROM advance_owed WHERE project_id = :project"
MISTAKES = """SELECT COUNT(*) FROM payment_reversal b JOIN payment_request r ON r.id = b.request_id
 WHERE r.project_id = :project AND b.confirmed AND b.cause = 'mistake'"""
ORDERED = """SELECT COALESCE(o.payment_id, -o.refund_id), COUNT(*) FROM ordered_payment o WHERE o.dropped_at IS NULL
 GROUP BY COALESCE(o.payment_id, -o.refund_id)"""
SHOWN = "SELECT posting_id, COUNT(*) FROM bank_match WHERE posting_id IS NOT NULL AND undone_at IS NULL GROUP BY posting_id"
MATCHED = """SELECT SUM(p.amount), MAX(ABS(l.amount)) FROM bank_match m JOIN posting p ON p.id = m.posting_id
 JOIN bank_line l ON l.id = m.line_id WHERE m.undone_at IS NULL GROUP BY m.line_id"""


class ProjectMoneyMachine(RuleBasedStateMachine):
    """The life of one project, from the contract on."""

    works: ClassVar[Works]
    moment: ClassVar[DatabaseSnapshot]

    def __init__(self) -> None:
        super().__init__()
        self.moment.again()
        self.project = self.works.project.id
        self.out: dict[int, int] = {}
        """What this test saw leave, by the payment's number."""

    def rows(self, statement: str) -> list[Any]:
        """By plain SQL."""
        names = {"project": self.project} if ":project" in statement else {}
        return list(db.session.execute(text(statement), names))

    def tries(self, name: str, who: int, n: int = 0, how: int = 0) -> bool:
        """One of those whose office it is does it, or is refused and leaves no trace."""
        roles = set(TABLE[name].roles)
        if name in ("project.verify", "project.verify_payment"):
            roles.remove("officer")  # who verifies only what staff entered from paper
        logins = [login for role in sorted(roles) for login in PEOPLE.get(role, ())]
        return self.does(name, logins[who % len(logins)], n, how)

    def does(self, name: str, login: str, n: int, how: int = 0) -> bool:
        """Anybody, whether or not they may."""
        action = EVERY[name][how % len(EVERY[name])]
        db.session.rollback()
        before = self.rows(TRACES)
        try:
            with begin_write() as now:
                request = (
                    payment(self.works, n)
                    if name in ("project.release_payment", "project.confirm_reversal")
                    else None
                )
                action(self.works, self.works.as_(login), now, n)
        except Refused:
            assert self.rows(TRACES) == before
            return False
        if request is not None and request.state == "released":
            self.out[request.number] = request.amount.fen
        elif request is not None:
            self.out.pop(request.number, None)
        return True

    @initialize(
        gifts=st.integers(0, 2),
        amount=st.sampled_from((16_000, 14_000)),
        advance=st.sampled_from((0, 4_000)),
        wrong=st.booleans(),
    )
    def is_signed(self, gifts: int, amount: int, advance: int, wrong: bool = False) -> None:
        for n in range(gifts):
            self.tries("funds.agree", n)
            self.tries("funds.contribute", 0, n)
        if gifts and wrong:
            self.it_was_recorded_wrongly(0, 0)
        self.works.contracted(amount=amount, advance=advance).executing()

    def by_its_firm(self, name: str, n: int, how: int = 0) -> bool:
        """Whichever firm may, if any does."""
        return self.tries(name, 0, n, how) or self.tries(name, 1, n, how)

    @rule(n=SMALL, who=SMALL, far=st.integers(1, 3))
    def work_is_done(self, n: int, who: int, far: int) -> None:
        if self.by_its_firm(WORK[0], n):
            for name in WORK[1:far]:
                self.tries(name, who, n)

    @rule(
        n=SMALL,
        who=SMALL,
        kind=st.sampled_from((0, 0, 1, 1, 1, 2, 3, 4)),
        far=st.sampled_from((1, 2, 3, 3, 3)),
    )
    def money_is_asked_for(self, n: int, who: int, kind: int, far: int) -> None:
        if self.by_its_firm(PAY[0], n, kind):
            for name in PAY[1:far]:
                self.tries(name, who)

    @rule(n=SMALL, who=SMALL, how=SMALL)
    def money_comes_back(self, n: int, who: int, how: int) -> None:
        self.tries(BACK[0], who, n, how)
        self.tries(BACK[1], who, n, 0 if how < 3 else 1)

    @rule(parts=st.sampled_from(ADVANCES))
    def the_advance_is_paid(self, parts: tuple[int, ...]) -> None:
        for n in parts:
            self.money_is_asked_for(n, 0, 0, 3)
            self.tries("project.record_sending", 0)  # an unsent advance cannot be repaid

    @rule(n=SMALL, mistake=st.booleans())
    def an_advance_comes_back(self, n: int, mistake: bool) -> None:
        """One of its parts, of whichever firm, however long ago it was paid."""
        newest = enumerate(queries.payments(self.project)[::-1])
        paid = [at for at, request in newest if (request.kind, request.state) == ("advance", "released")]
        at = paid[n % len(paid)] if paid else 0
        if paid and self.does(BACK[0], "finance", at, mistake):
            self.does(BACK[1], "officer", at)

    @rule()
    def an_advance_is_paid_back(self) -> None:
        self.tries("project.record_reclaim", 0, how=1)
        self.tries("project.record_reclaim", 0)

    @rule(n=SMALL, how=SMALL)
    def it_was_recorded_wrongly(self, n: int, how: int) -> None:
        self.tries(STRIKE[0], 0, n)
        self.does(STRIKE[1], "district", n, 0 if how < 3 else 1)

    @rule(n=SMALL, replaced=st.booleans(), days=st.sampled_from((0, 1, 800)))
    def an_advance_is_said_to_be_back_and_is_not(self, n: int, replaced: bool, days: int) -> None:
        self.the_advance_is_paid(ADVANCES[n])
        if replaced:
            self.another_firm_takes_over(True, len(NEW_CONTRACTOR))
        else:
            self.it_is_given_up(0, "carry", False)
        if days:
            self.time_passes(days)
        self.an_advance_is_paid_back()
        self.it_was_recorded_wrongly(0, 0)

    @rule(n=SMALL, who=SMALL, how=SMALL, council=st.sampled_from(("", "", "carry", "lose")))
    def the_price_changes(self, n: int, who: int, how: int, council: str) -> None:
        self.tries(VARY[0], who, n, how)
        self.votes("project.vary", council)
        self.tries(VARY[1], who, 0, 0 if how < 3 else 1)

    @rule(who=SMALL, choice=st.sampled_from(("carry", "lose")), paid_back=st.booleans())
    def it_is_given_up(self, who: int, choice: str, paid_back: bool) -> None:
        self.tries("project.propose_termination", who)
        self.tries("project.say_its_side", 0)
        self.votes("project.terminate", choice)
        if self.tries("project.terminate", who) and paid_back:
            self.tries("project.record_reclaim", 0)

    def votes(self, purpose: str, choice: str) -> None:
        """The council decides, if this is on its agenda."""
        due = cycle_hookspecs.list_due_motions(purpose, self.works.founded.community, self.works.now)
        if choice and any(motion.subject.id == self.project for motion in due):
            with begin_write() as now:
                cycle_hookspecs.apply_motion_decision(
                    purpose, self.project, choice, self.works.as_("moderator"), now
                )

    @rule(stands_still=st.booleans(), far=st.sampled_from((len(NEW_CONTRACTOR), len(NEW_CONTRACTOR), 3)))
    def another_firm_takes_over(self, stands_still: bool, far: int) -> None:
        if stands_still:
            self.tries("project.suspend", 0)
        if not all(self.tries(f"project.{name}", 0) for name in REPLACED):
            return
        for name in NEW_CONTRACTOR[:far]:
            if name == "open_quotations":
                self.time_passes(8)
            done = self.tries(f"project.{name}", 1 if name in ("quote",) else 0)
            if name == "award":
                self.time_passes(14)
            if not done:
                return

    @rule(far=st.sampled_from((len(END), len(END), len(END), 3, 1)), silent=st.booleans())
    def it_ends(self, far: int, silent: bool) -> None:
        """With the firm, or although it neither agrees nor asks for its money."""
        for n in range(2):
            self.work_is_done(n, 0, 3)
            if not silent:
                self.money_is_asked_for(n, 0, 1, 3)
        for name in END[:far]:
            if name in ("request_acceptance", "reply_account"):
                _ = (silent and name == "reply_account") or self.by_its_firm(f"project.{name}", 0)
            else:
                self.tries(f"project.{name}", 0)
            if name == "accept":
                self.time_passes(40 if silent else 14)

    @rule(n=SMALL, refused=st.booleans())
    def the_bank_is_asked_to_pay(self, n: int, refused: bool) -> None:
        for name in TO_BANK:
            self.tries(f"bank.{name}", 0, n)
        if refused and self.tries("bank.not_paid", 0, n):
            self.tries("bank.order", 0, n)

    @rule(n=SMALL, changes=st.booleans(), undone=st.booleans())
    def the_bank_says_what_it_paid(self, n: int, changes: bool, undone: bool) -> None:
        """Its statement comes, of the account in use or of one just left; a line is explained, and perhaps it was wrong."""
        self.money_is_asked_for(n, 0, 0, 3)
        self.the_bank_is_asked_to_pay(0, False)
        self.tries("bank.import_statement", 0, 0)
        if changes:
            self.tries("bank.open_account", 0, 3 + n)
        self.tries("bank.match", 0)
        self.tries("bank.settle", 0, n)
        if undone and self.tries("bank.undo_match", 0, n):
            self.tries("bank.match", 0)

    @rule(who=SMALL, lifted=st.sampled_from((True, True, True, False)))
    def a_court_stops_it(self, who: int, lifted: bool) -> None:
        self.tries("funds.ask_freeze", 0)
        self.tries("funds.confirm_freeze", who)
        self.tries(PAY[2], 0)
        if lifted:
            self.tries("funds.ask_freeze", 0, how=1)
            self.tries("funds.confirm_freeze", who, how=2)

    @rule(name=st.sampled_from(sorted(ACTS)), login=st.sampled_from(EVERYBODY), n=SMALL, how=SMALL)
    def anybody_tries_anything(self, name: str, login: str, n: int, how: int) -> None:
        self.does(name, login, n, how)

    @rule(days=st.sampled_from((1, 9, 40, 800)))
    def time_passes(self, days: int) -> None:
        self.works.pass_days(days)

    @invariant()
    def the_ledger_says_what_the_papers_say(self) -> None:
        db.session.rollback()
        accounts = self.rows(BALANCES)
        assert all(balance == posted for _, _, balance, posted in accounts)
        assert sum(balance for _, _, balance, _ in accounts) == 0
        assert all(
            balance >= 0
            for kind, _, balance, _ in accounts
            if kind not in ("grant", "brought", "contributed")
        )
        held = {kind: balance for kind, of_cycle, balance, _ in accounts if not of_cycle}
        released = self.rows(RELEASED)
        ((state, approved, cap, supplements, gifts),) = self.rows(BOUND)
        kept_back = sum(-r.amount if r.kind in ("retention", "mending") else r.withheld for r in released)
        gone = sum(r.amount for r in released if r.kind in ("advance", "milestone"))
        gone -= sum(max(fen, 0) for (fen,) in self.rows(RECLAIMED))
        assert held.get("retention", 0) == kept_back
        assert held.get("paid", 0) == gone - kept_back
        assert gone + held.get("contracted", 0) <= approved + gifts + supplements
        assert approved + supplements <= cap
        if state in LIVE:
            ((left,),) = self.rows(CONTRACT)
            assert held["contracted"] >= left >= 0
            assert held["committed"] <= self.rows(ADVANCED_TO_REPLACED)[0][0]  # it may come back later
        assert {r.number: r.amount for r in released} == self.out
        if state in OVER and not self.rows(MISTAKES)[0][0]:
            assert held.get("contracted", 0) == sum(self.still_owed(state, *row) for row in self.rows(OWED))

    @staticmethod
    def still_owed(
        state: str,
        last: bool,
        advance: int,
        done: int,
        worth: int,
        paid: int,
        advanced: int,
        penalty: int,
    ) -> int:
        """What a firm whose project is over can still ask for."""
        share = max(advance * done // 100 - advanced, 0)
        lost = penalty if last and state != "terminated" else 0
        return max(worth - paid + share - lost, 0)

    @invariant()
    def nothing_goes_to_the_bank_twice(self) -> None:
        assert all(times == 1 for _, times in self.rows(ORDERED))

    @invariant()
    def a_line_of_the_bank_is_one_thing_and_what_moved_is_shown_once(self) -> None:
        assert all(lines == 1 for _, lines in self.rows(SHOWN))
        assert all(matched == line for matched, line in self.rows(MATCHED))

    @invariant()
    def progress_is_what_was_verified(self) -> None:
        for contract, weights in self.rows(PROGRESS):
            assert queries.progress(contract) == weights

    @invariant()
    def three_people_carried_each_payment(self) -> None:
        for paid in self.rows(RELEASED):
            assert len({paid.requested_by, paid.verified_by, paid.released_by} - {None}) == 3
            if paid.kind == "milestone":
                assert paid.state == "verified"
                assert len({paid.did, paid.looked, paid.confirmed} - {None}) == 3

    def teardown(self) -> None:
        """What is left satisfies doctor as well."""
        checks = (*funds_integrity.CHECKS, *execution_integrity.CHECKS)
        assert [finding for check in checks for finding in check()] == []


@pytest.fixture
def moment(
    inside: Flask,
    clock: ManualClock,
    founded: Founded,
    databases: Databases,
    database_url: str,
) -> DatabaseSnapshot:
    """A firm was awarded, and nothing signed yet."""
    works = Works(inside, clock, founded)
    works.begin()
    works.oversee()
    works.born().registered().procuring().quoted().awarded()
    ProjectMoneyMachine.works, ProjectMoneyMachine.moment = (
        works,
        DatabaseSnapshot(inside, databases, database_url, clock),
    )
    return ProjectMoneyMachine.moment


@pytest.mark.logs_errors  # the signer remembers what was taken back
def test_random_actions_preserve_money_invariants(moment: DatabaseSnapshot) -> None:
    longer = os.environ.get("MONEY_MACHINE")
    examples, steps = map(int, (longer or "5x10").split("x"))
    run_state_machine_as_test(
        ProjectMoneyMachine,
        settings=settings(
            max_examples=examples,
            stateful_step_count=steps,
            phases=(Phase.explicit, Phase.generate),  # each step is an act in words: read it as it is
            deadline=None,
            database=None,
            derandomize=not longer,  # the suite's lives are the same each time; the longer run looks for new ones
            suppress_health_check=list(HealthCheck),
        ),
    )


def test_state_machine_bank_steps_take_effect(moment: DatabaseSnapshot) -> None:
    """What is always refused would show nothing: ¥3,000 are paid and shown by the bank, then taken for something else."""
    machine = ProjectMoneyMachine()
    machine.is_signed(0, 16_000, 4_000)
    machine.the_bank_says_what_it_paid(0, changes=True, undone=False)
    assert [tuple(row) for row in machine.rows(MATCHED)] == [(3_000_00, 3_000_00)]
    machine.a_line_of_the_bank_is_one_thing_and_what_moved_is_shown_once()
    assert machine.tries("bank.undo_match", 0)
    machine.tries("bank.match", 0)
    assert machine.rows(MATCHED) == []
    assert machine.rows("SELECT COUNT(*) FROM paying_account")[0][0] == 2


@pytest.mark.parametrize("replaced", [True, False])
def test_state_machine_income_reversals_take_effect(moment: DatabaseSnapshot, replaced: bool) -> None:
    machine = ProjectMoneyMachine()
    machine.is_signed(2, 16_000, 4_000, wrong=True)
    machine.an_advance_is_said_to_be_back_and_is_not(0, replaced, 1)
    assert machine.rows("SELECT COUNT(*) FROM strike WHERE confirmed")[0][0] == 2
    machine.the_ledger_says_what_the_papers_say()
    machine.teardown()
