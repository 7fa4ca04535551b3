"""The ledger's opening, reservations, releases, returns, totals and triggers."""

from __future__ import annotations

from types import SimpleNamespace
from typing import TYPE_CHECKING

import pytest
import sqlalchemy as sa
from sqlalchemy.exc import DBAPIError

from builders.money_checks import load_balances
from builders.projects import Works
from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.disclosure.notices import actions as notice_actions
from micro_projects.execution.money.funds import actions, jobs, queries, rules
from micro_projects.execution.money.funds.statement import closing_actions
from micro_projects.execution.money.funds.statement.calculation import add_up
from micro_projects.execution.money.funds.statement.closing_queries import flow_totals
from micro_projects.extensions import db
from micro_projects.kernel.jobs import Due
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.server import scheduler
from micro_projects.voting import hookspecs as voting_hookspecs
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write
from support.plain_sql import sql

if TYPE_CHECKING:
    from support.client import Client

pytestmark = pytest.mark.founded
POOL, VARIATION, URGENT = Money.yuan(2_000_000), Money.yuan(100_000), Money.yuan(100_000)


def freeze_round(works: Works) -> SimpleNamespace:
    """A round that froze with the pack's whole budget."""
    with begin_write() as now:
        community = works.founded.place()
        subject = audit_trail.new_subject("round", "R1", community.id, community.path, works.cycle_id)
        budget = works.cycle.pack.round_budget()
        round_ = SimpleNamespace(subject=subject, budget=budget, keepers=False, resolve_by="residents")
        voting_hookspecs.round_frozen.emit(round_, works.as_("moderator"), now)
    return round_


def test_opening_cycle_posts_grant_and_both_reserves(works: Works) -> None:
    held = load_balances(works.cycle_id)
    assert held == {
        "grant": Money(-POOL.fen),
        "pool": POOL - VARIATION - URGENT,
        "variation_reserve": VARIATION,
        "urgent_reserve": URGENT,
    }
    assert add_up(flow_totals(works.cycle_id)).balances == dict.fromkeys(rules.ACCOUNTS, 0) | {
        kind: money.fen for kind, money in held.items()
    }


def test_freezing_round_reserves_budget_and_voiding_releases_it(works: Works) -> None:
    round_ = freeze_round(works)
    assert queries.balance(works.cycle_id, "reserved") == Ruleset().round_budget()
    assert queries.balance(works.cycle_id, "pool") == Money(0)
    with begin_write() as now:
        voting_hookspecs.round_voided.emit(round_, works.as_("moderator"), now)
    assert queries.balance(works.cycle_id, "reserved") == Money(0)
    assert queries.balance(works.cycle_id, "pool") == Ruleset().round_budget()


def test_approval_commits_cost_from_reserved_budget(works: Works) -> None:
    freeze_round(works)
    works.born(Money.yuan(18_000))
    assert queries.balance(works.cycle_id, "reserved") == Ruleset().round_budget() - Money.yuan(18_000)
    assert queries.balance(works.project.id, "committed") == Money.yuan(18_000)


def test_unused_budget_stays_reserved_without_result_notice(works: Works) -> None:
    freeze_round(works)
    assert queries.unclaimed_budgets() == []
    assert "funds.release_rest" not in [job.name for job in scheduler.list_candidate_jobs()]
    works.pass_days(3)
    assert queries.balance(works.cycle_id, "reserved") == Ruleset().round_budget()


def test_unused_budget_is_released_after_result_notice_ends(works: Works) -> None:
    freeze_round(works)
    with begin_write() as now:
        cycle = works.cycle
        notice_actions.post_notice(
            works.as_("officer"), "D3", cycle.subject, [cycle.ref], build_message("决议公开"), now, facts={}
        )
    works.pass_days(3)
    assert queries.balance(works.cycle_id, "reserved") == Ruleset().round_budget()
    works.pass_days(12)
    assert queries.balance(works.cycle_id, "reserved") == Money(0)
    assert queries.balance(works.cycle_id, "pool") == Ruleset().round_budget()


def test_year_end_returns_all_unspent_funds(works: Works) -> None:
    with begin_write() as now:
        closing_actions.end_year(works.cycle, works.as_("officer"), now)
    held = load_balances(works.cycle_id)
    assert held["unspent"] == POOL
    assert sum(money.fen for money in held.values()) == 0


def test_reserving_more_than_available_is_refused(works: Works) -> None:
    with pytest.raises(Refused) as refused, begin_write() as now:
        actions.reserve(works.as_("officer"), works.cycle.subject, POOL, now)
    assert refused.value.refusal.code == "not_enough_money"
    assert queries.balance(works.cycle_id, "reserved") == Money(0)


def test_statement_matches_hand_calculated_balances(works: Works, client: Client) -> None:
    works.born(Money.yuan(18_000)).registered().procuring().quoted(contractor1=16_000).awarded()
    works.contracted().executing().paid("advance", 4_000).verified(1).paid("milestone", 3_000, 1)
    by_hand = {
        "grant": -2_000_000_00,
        "pool": 1_800_000_00 - 18_000_00 + 2_000_00,
        "variation_reserve": 100_000_00,
        "urgent_reserve": 100_000_00,
        "committed": 0,
        "contracted": 16_000_00 - 7_000_00,
        "paid": 4_000_00 + 2_910_00,
        "retention": 90_00,
    }
    assert {k: m.fen for k, m in load_balances(works.cycle_id).items()} == by_hand
    assert sum(by_hand.values()) == 0
    page = client.get("/c/FT-LH/2026/money/statement").get_data(as_text=True)
    for fen in by_hand.values():
        if fen > 0:
            assert str(Money(fen)) in page
    assert "账目平衡" in page
    assert queries.reconcile() == []


def test_every_posting_is_disclosed(works: Works) -> None:
    from micro_projects.disclosure.log.models import ContentPart, LogEntry

    works.born().registered().procuring().quoted().awarded().contracted()
    facts = db.session.scalars(
        sa.select(ContentPart.body)
        .join(LogEntry, (LogEntry.log_id == ContentPart.log_id) & (LogEntry.index == ContentPart.index))
        .where(LogEntry.kind.startswith("money."), ContentPart.name == "facts")
    ).all()
    from micro_projects.kernel import canonical

    disclosed_numbers: set[int] = set()
    for body in facts:
        assert body is not None
        value = canonical.load(body)
        assert isinstance(value, dict)
        disclosed_numbers |= {p["number"] for p in value["postings"]}  # type: ignore[union-attr,index,call-overload]
    assert disclosed_numbers == {line.number for line in queries.postings(works.cycle_id, limit=1000)}


def test_monthly_statement_is_disclosed_once(works: Works) -> None:
    from micro_projects.disclosure.log.models import LogEntry

    works.pass_days(75)
    works.pass_days(1)
    kinds = db.session.scalars(sa.select(LogEntry.kind).where(LogEntry.kind == "money.month")).all()
    assert len(kinds) == 1


# -- round the code, with plain SQL ---------------------------------------------------------------------

POST = (
    "INSERT INTO posting (cycle_id, number, debit_id, credit_id, amount, act, subject_id, voucher_id, at) "
    "VALUES (:cycle, 999, :debit, :credit, :amount, :act, :subject, :voucher, '2026-03-20 01:00:00')"
)


def accounts(works: Works) -> dict[str, int]:
    from micro_projects.execution.money.funds.models import LedgerAccount

    return {a.kind: a.id for a in db.session.scalars(sa.select(LedgerAccount))}


def post(works: Works, act_: str, credit: str, debit: str, amount: int, subject: int | None = None) -> None:
    ids = accounts(works)
    sql(
        POST,
        cycle=works.cycle_id,
        debit=ids[debit],
        credit=ids[credit],
        amount=amount,
        act=act_,
        subject=subject or works.cycle_id,
        voucher=None,
    )


@pytest.mark.each_database
class TestLedgerTriggers:
    """Each guard refuses a writer who goes round the code."""

    def test_takes_a_listed_movement(self, works: Works) -> None:
        before = queries.balance(works.cycle_id, "pool")
        post(works, "open", "pool", "urgent_reserve", 5)
        assert queries.balance(works.cycle_id, "pool") == before - Money(5)
        assert queries.reconcile() == []

    def test_refuses_an_unlisted_one(self, works: Works) -> None:
        with pytest.raises(DBAPIError, match="posting_flow"):
            post(works, "open", "pool", "grant", 5)

    @pytest.mark.parametrize("amount", [0, -5])
    def test_refuses_nothing_and_less(self, works: Works, amount: int) -> None:
        with pytest.raises(DBAPIError, match="amount"):
            post(works, "open", "pool", "urgent_reserve", amount)

    def test_refuses_to_go_below_zero(self, works: Works) -> None:
        with pytest.raises(DBAPIError, match="balance"):
            post(works, "open", "pool", "urgent_reserve", POOL.fen)
        assert queries.reconcile() == []

    def test_refuses_a_balance_that_is_not_the_sum(self, works: Works) -> None:
        with pytest.raises(DBAPIError, match="ledger_account_sum"):
            sql("UPDATE ledger_account SET balance = balance + 1 WHERE kind = 'pool'")

    def test_refuses_an_account_that_begins_with_money(self, works: Works) -> None:
        with pytest.raises(DBAPIError, match="ledger_account_starts"):
            sql(
                "INSERT INTO ledger_account (cycle_id, owner_id, kind, balance) VALUES (:c, :c, 'reserved', 7)",
                c=works.cycle_id,
            )

    def test_refuses_to_change_or_lose_a_posting(self, works: Works) -> None:
        with pytest.raises(DBAPIError, match="posting_no_update"):
            sql("UPDATE posting SET amount = amount + 1")
        with pytest.raises(DBAPIError, match="posting_no_delete"):
            sql("DELETE FROM posting")
        with pytest.raises(DBAPIError, match="ledger_account_no_delete"):
            sql("DELETE FROM ledger_account")

    def test_refuses_another_projects_money(self, works: Works) -> None:
        works.born()
        with pytest.raises(DBAPIError, match="posting_owner"):
            post(works, "settle", "committed", "pool", 5)

    def test_refuses_a_second_commitment_and_another_sum(self, works: Works) -> None:
        works.born()
        for amount in (1_800_000, 5):
            with pytest.raises(DBAPIError, match="posting_commit"):
                post(works, "commit", "pool", "committed", amount, works.project.id)


def test_reconcile_reports_account_with_wrong_balance(works: Works) -> None:
    db.session.rollback()
    db.session.execute(sa.text("DROP TRIGGER ledger_account_sum"))
    db.session.execute(sa.text("UPDATE ledger_account SET balance = balance + 1 WHERE kind = 'pool'"))
    wrong = queries.reconcile()
    assert [(w.kind, w.balance - w.sum) for w in wrong] == [("pool", 1)]
    db.session.rollback()


@pytest.mark.each_database
def test_stale_release_job_keeps_newly_reserved_budget(works: Works) -> None:
    due = Due(f"{works.cycle_id}:0", works.now)
    freeze_round(works)
    with pytest.raises(Refused, match="wrong_state"), begin_write() as now:
        jobs.release_rest(due, now)
    assert queries.balance(works.cycle_id, "reserved") == Ruleset().round_budget()


def test_release_job_is_noop_when_nothing_is_reserved(works: Works) -> None:
    with begin_write() as now:
        jobs.release_rest(Due(f"{works.cycle_id}:0", works.now), now)
    assert queries.balance(works.cycle_id, "reserved") == Money(0)
