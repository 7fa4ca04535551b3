"""Closing months and years, carrying over the remainder once, and the annual statement's totals."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta
from typing import TYPE_CHECKING, Any

import pytest
import sqlalchemy as sa

from builders import cycles as cycle_makers
from builders.projects import Works
from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.rules import MACHINE
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.disclosure.log import event_listeners
from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.execution.money.funds import integrity, queries
from micro_projects.execution.money.funds.statement import closing_actions, closing_queries
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.money import ZERO, Money
from micro_projects.web.transactions import begin_write
from support.plain_sql import assert_sql_rejected

if TYPE_CHECKING:
    from flask import Flask

    from micro_projects.demo.founding import Founded
    from micro_projects.kernel.clock import ManualClock
    from support.client import Client

pytestmark = pytest.mark.founded
CARRYING = replace(Ruleset(), carry_over=2_500)


@pytest.fixture
def carrying(inside: Flask, clock: ManualClock, founded: Founded) -> int:
    """A cycle of ¥2,000,000 whose rest is carried over by a quarter."""
    return cycle_makers.opened(founded, clock.now(), CARRYING).id


def end_year(founded: Founded, cycle_id: int, clock: ManualClock) -> None:
    with begin_write() as now:
        closing_actions.end_year(cycle_queries.by_id(cycle_id), founded.actor("officer", now), now)


def open_later_cycle(founded: Founded, clock: ManualClock, year: int = 2027) -> int:
    return cycle_makers.opened(founded, clock.now(), year=year).id


def load_latest_facts(kind: str) -> dict[str, Any]:
    """What the newest disclosure of a kind says."""
    query = (
        sa.select(ContentPart.body)
        .join(LogEntry, (LogEntry.log_id == ContentPart.log_id) & (LogEntry.index == ContentPart.index))
        .where(LogEntry.kind == kind, ContentPart.name == "facts")
        .order_by(LogEntry.index.desc())
    )
    body = db.session.scalars(query).first()
    assert body is not None
    parsed = canonical.load(body)
    assert isinstance(parsed, dict)
    return parsed


class TestCarryOver:
    """A quarter of ¥2,000,000."""

    QUARTER = Money.yuan(500_000)

    def test_the_years_end_says_so(self, carrying: int, clock: ManualClock, client: Client) -> None:
        clock.forward(timedelta(days=365))
        with begin_write() as now:
            cycle = cycle_queries.by_id(carrying)
            apply_transition(cycle, MACHINE, "end", by=CLOCK_ACTOR, at=now)
            event_listeners.cycle_ended(cycle, CLOCK_ACTOR, now)
        assert "按实施细则的比例结转下年" in client.get("/log/QH/entries").text

    def test_it_waits_for_the_next_year_to_open(
        self, founded: Founded, carrying: int, clock: ManualClock
    ) -> None:
        end_year(founded, carrying, clock)
        assert queries.balance(carrying, "carried") == self.QUARTER
        assert queries.balance(carrying, "unspent") == Money.yuan(1_500_000)
        after = open_later_cycle(founded, clock)
        assert queries.balance(after, "brought") == -self.QUARTER
        assert queries.balance(after, "pool") == Ruleset().round_budget() + self.QUARTER
        assert closing_queries.pending_carry_overs(cycle_queries.by_id(after).place_id, 2030) == []
        assert load_latest_facts("money.bring")["carried_from"] == "FT-LH-2026"

    def test_it_comes_at_once_when_the_next_year_runs(
        self, founded: Founded, carrying: int, clock: ManualClock
    ) -> None:
        after = open_later_cycle(founded, clock)
        end_year(founded, carrying, clock)
        assert queries.balance(after, "brought") == -self.QUARTER
        later = open_later_cycle(founded, clock, 2028)
        assert queries.balance(later, "brought") == ZERO

    @pytest.mark.each_database
    def test_never_twice_never_more(self, founded: Founded, carrying: int, clock: ManualClock) -> None:
        after, later = open_later_cycle(founded, clock), open_later_cycle(founded, clock, 2028)
        db.session.rollback()
        bring = (
            "INSERT INTO posting (cycle_id, number, debit_id, credit_id, amount, act, subject_id, voucher_id, at) "
            "SELECT d.cycle_id, 99, d.id, c.id, :fen, 'bring', d.cycle_id, :voucher, '2099-01-01 00:00:00' "
            "FROM ledger_account d JOIN ledger_account c ON c.cycle_id = d.cycle_id "
            "WHERE d.kind = 'pool' AND c.kind = 'brought' AND d.cycle_id = :cycle"
        )
        for cycle in (after, later):
            db.session.execute(
                sa.text(
                    "INSERT INTO ledger_account (cycle_id, owner_id, kind, balance) VALUES (:c, :c, 'brought', 0)"
                ),
                {"c": cycle},
            )
        db.session.commit()
        assert_sql_rejected("posting_brought", bring, fen=5, voucher=carrying, cycle=later)
        end_year(founded, carrying, clock)  # comes into the first of the two that run
        assert_sql_rejected("posting_brought", bring, fen=self.QUARTER.fen, voucher=carrying, cycle=later)
        assert_sql_rejected("posting_brought", bring, fen=self.QUARTER.fen, voucher=carrying, cycle=after)
        assert_sql_rejected("posting_brought", bring, fen=5, voucher=after, cycle=later)


class TestClosing:
    """A year with one project, closed."""

    @pytest.fixture
    def year(self, works: Works) -> Works:
        """¥18,000 resolved, ¥16,000 contracted, ¥10,000 paid of which ¥300 kept back, ¥6,000 left over."""
        works.to_execution(advance=0).verified(1, 2)
        works.paid("milestone", 3_000, 1).accepted().paid("milestone", 7_000, 2).settled()
        with begin_write() as now:
            closing_actions.end_year(works.cycle, works.as_("officer"), now)
        return works

    def test_the_years_statement_is_the_sum_by_hand(self, year: Works, client: Client) -> None:
        year_facts = load_latest_facts("money.year")
        paid, retention = 10_000_00 - 300_00, 300_00
        assert year_facts["balances"] == {
            "grant": -2_000_000_00,
            "paid": paid,
            "retention": retention,
            "unspent": 2_000_000_00 - 10_000_00,
        }
        project = {"back": 8_000_00, "others": 0, "paid": paid, "public": 18_000_00, "retention": retention}
        assert year_facts["by_project"] == [{**project, "project": year.code}]
        acts = {(row["act"], row["from"], row["to"]): row["fen"] for row in year_facts["by_act"]}
        assert acts["open", "grant", "pool"] == 2_000_000_00
        assert acts["settle", "contracted", "pool"] == 6_000_00
        assert acts["pay", "contracted", "retention"] == retention
        page = client.get("/c/FT-LH/2026/money/statement").get_data(as_text=True)
        for fen in (paid, retention, 8_000_00, 1_990_000_00):
            assert str(Money(fen)) in page
        assert "本年度已结账" in page
        assert client.get("/c/FT-LH/2026/money/statement.pdf").data.startswith(b"%PDF")

    def test_the_page_of_a_closed_year_stays_as_disclosed(self, year: Works, client: Client) -> None:
        year.pass_days(400)
        year.paid("retention", 300)
        assert queries.balance(year.project.id, "retention") == ZERO
        page = client.get("/c/FT-LH/2026/money/statement").get_data(as_text=True)
        assert str(Money(300_00)) in page
        assert "结账后账目有变动" in page, "also said of money that comes back, so it names no payment"

    def test_postings_by_month_and_project(self, works: Works, client: Client) -> None:
        works.born()
        base = "/c/FT-LH/2026/money/postings"
        everything = client.get(base).get_data(as_text=True)
        assert "立项" in everything
        assert "年度启动" in everything
        of_project = client.get(f"{base}?project={works.code}&month=2026-03").get_data(as_text=True)
        assert "年度启动" not in of_project
        assert "立项" in of_project
        assert "年度启动" not in of_project
        for odd in ("month=2026-13", "month=x", "project=%00", "month=9999-12", "before=9"):
            assert client.get(f"{base}?{odd}").status_code == 200

    @pytest.mark.each_database
    def test_nothing_is_posted_into_a_closed_month(self, works: Works) -> None:
        works.pass_days(45)
        post = (
            "INSERT INTO posting (cycle_id, number, debit_id, credit_id, amount, act, subject_id, at) "
            "SELECT d.cycle_id, 999, d.id, c.id, 5, 'open', d.cycle_id, :at "
            "FROM ledger_account d JOIN ledger_account c ON c.cycle_id = d.cycle_id "
            "WHERE d.kind = 'urgent_reserve' AND c.kind = 'pool'"
        )
        assert_sql_rejected("posting_closed", post, at="2026-03-31 15:59:59.000000")
        assert_sql_rejected("closing_no_update", "UPDATE closing SET ends_at = starts_at")
        assert_sql_rejected("closing_no_delete", "DELETE FROM closing")
        closed = closing_queries.closings(works.cycle_id)
        assert [row.closing.kind for row in closed] == ["month"]


def test_doctor_reports_altered_carry_over_posting(
    founded: Founded, carrying: int, clock: ManualClock
) -> None:
    """What was carried over came in whole: an account that says otherwise is named."""
    end_year(founded, carrying, clock)
    open_later_cycle(founded, clock)
    assert list(integrity.vouchers()) == []
    db.session.rollback()
    for name in ("posting_no_update", "ledger_account_sum"):
        db.session.execute(sa.text(f"DROP TRIGGER {name}"))
    db.session.execute(sa.text("UPDATE posting SET amount = amount + 1 WHERE act = 'bring'"))
    assert ["were brought forward" in finding.what for finding in integrity.vouchers()] == [True]
    db.session.rollback()
