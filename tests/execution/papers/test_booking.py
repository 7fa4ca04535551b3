"""What confirmed papers post to the ledger, and under which day."""

import random
from collections import Counter
from datetime import timedelta

import pytest

from builders import papers
from builders.batches import close_year
from builders.money_actions import freeze
from builders.money_checks import assert_records_are_sound
from builders.papers import paper, record, withdraw
from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.cycles.rules import MACHINE as CYCLE
from micro_projects.execution.facts.fact import ProjectFact
from micro_projects.execution.facts.rules import add_up
from micro_projects.execution.money.funds import queries
from micro_projects.execution.money.funds.freezes import actions as freeze_actions
from micro_projects.execution.money.funds.freezes import queries as freeze_queries
from micro_projects.execution.money.funds.pledges import actions as pledge_actions
from micro_projects.execution.money.funds.pledges import queries as pledge_queries
from micro_projects.execution.money.funds.year.queries import list_unspent, load_year_totals
from micro_projects.execution.papers import booking
from micro_projects.execution.project.termination import termination_actions
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.money import Money
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write
from support.integrity_checks import findings

pytestmark = pytest.mark.founded


def ago(works, days):
    return works.today() - timedelta(days=days)


def changes_by_day(works):
    """Return each account's net change in yuan by (account, days ago), from the postings of papers."""
    sums = Counter()
    for line in queries.all_of(works.project.id):
        if line.follows_papers:
            days = (works.today() - line.happened_at.astimezone(ZONE).date()).days
            sums[line.credit, days] -= line.amount.fen / 100
            sums[line.debit, days] += line.amount.fen / 100
    return {key: yuan for key, yuan in sums.items() if yuan and key[0] != "committed"}


@pytest.mark.parametrize("order", [range(9), range(8, -1, -1), (7, 3, 8, 0, 4, 6, 2, 1, 5)])
def test_the_ramp_has_the_same_ledger_in_any_order(approved, order):
    ramp = papers.ramp(approved)
    for index in order:
        record(approved, ramp[index])
    assert changes_by_day(approved) == {
        ("paid", 55): 26_400,
        ("variation_reserve", 40): -4_000,
        ("paid", 8): 64_780,
        ("retention", 8): 2_820,
    }
    assert queries.balance(approved.project.id, "committed") == Money(0)


@pytest.mark.each_database
@pytest.mark.parametrize("seed", range(3))
def test_overspending_and_its_refund_have_their_days_in_any_order(approved, seed, tmp_path):
    works = approved
    wrong = paper(works, "payment", ago(works, 60), 99_000)
    record(works, wrong)
    rest = [
        paper(works, "contract", ago(works, 50), 90_000),
        paper(works, "payment", ago(works, 40), 80_000),
        paper(works, "payment", ago(works, 30), 30_000),
        paper(works, "account", ago(works, 10), 105_000),
    ]
    random.Random(seed).shuffle(rest)
    for each in rest[:2]:
        record(works, each)
    withdraw(works, wrong)
    for each in (*rest[2:], paper(works, "refund", ago(works, 20), 5_000)):
        record(works, each)
    assert changes_by_day(works) == {
        ("paid", 40): 80_000,
        ("paid", 30): 30_000,
        ("variation_reserve", 30): -9_000,
        ("grant", 30): -11_000,
        ("paid", 20): -5_000,
        ("grant", 20): 5_000,
    }
    totals = load_year_totals(works.project.place_id, works.cycle.year)
    assert (
        totals.overspent == queries.sum_overspent([works.project.id])[works.project.id] == Money.yuan(6_000)
    )
    assert totals.total == totals.allocated + totals.unallocated
    assert_records_are_sound(works, tmp_path)


def test_a_project_taken_over_keeps_its_payments_and_retakes_its_savings(works, tmp_path):
    works.to_execution().paid("advance", 4_000)  # ¥16,000 of ¥18,000
    works.pass_days(5)
    record(
        works, paper(works, "change", ago(works, 2), 2_500), paper(works, "payment", ago(works, 1), 14_500)
    )
    changes = changes_by_day(works)
    assert (changes["pool", 2], changes["variation_reserve", 2]) == (-2_000, -500)
    assert queries.balance(works.project.id, "paid") == Money.yuan(18_500)
    assert_records_are_sound(works, tmp_path)


def test_a_payment_after_a_termination_retakes_what_was_returned(works, tmp_path):
    works.born().terminating()
    with begin_write() as now:
        termination_actions.terminate(works.as_("officer"), works.project, now)
    works.pass_days(2)
    record(works, paper(works, "payment", ago(works, 1), 3_000))
    assert changes_by_day(works) == {("paid", 1): 3_000, ("pool", 1): -3_000}
    assert works.project.state == "terminated"
    assert_records_are_sound(works, tmp_path)


def test_retention_kept_on_screen_is_released_on_paper(works, tmp_path):
    works.born().registered(1, 2, 3).to_the_end()
    kept = queries.balance(works.project.id, "retention").fen // 100
    record(works, paper(works, "release", yuan=kept))
    assert changes_by_day(works) == {("paid", 0): kept, ("retention", 0): -kept}
    assert_records_are_sound(works, tmp_path)


def test_a_contributors_unsent_refund_follows_a_corrected_account(approved, tmp_path):
    works = approved
    with begin_write() as now:
        terms = pledge_actions.Terms("organisation", "莲花商会", Money.yuan(10_000), "", "协议 1 号")
        pledge_actions.agree(works.as_("officer"), works.project.subject, terms, now)
        pledge_actions.contribute(works.as_("finance"), works.project.subject, 1, terms.amount, "到账", now)
    (wrong,) = record(works, paper(works, "account", ago(works, 5), 50_000))
    withdraw(works, wrong, paper(works, "account", ago(works, 4), 80_000))
    assert changes_by_day(works) == {("pool", 4): 18_000, ("contributed", 4): 2_000}
    assert pledge_queries.of_project(works.project.id)[0].back == Money.yuan(2_000)
    assert load_year_totals(works.project.place_id, works.cycle.year).refunded == Money.yuan(2_000)
    assert_records_are_sound(works, tmp_path)


def test_a_payment_during_a_freeze_is_recorded_but_the_remainder_waits_for_the_thaw(approved):
    works = approved
    with begin_write() as now:
        freeze(works, works.as_("district"), now, 0)
        row = freeze_queries.of_cycle(works.cycle_id)[0].freeze
        freeze_actions.confirm(works.as_("finance"), works.cycle, row, now)
    record(works, paper(works, "payment", yuan=70_000), paper(works, "account", yuan=70_000))
    assert changes_by_day(works) == {("paid", 0): 70_000}
    with begin_write() as now:
        freeze_actions.ask_thaw(works.as_("district"), works.cycle, row, "裁定 9 号", now)
        freeze_actions.thaw(works.as_("finance"), works.cycle, row, now)
    assert changes_by_day(works) == {("paid", 0): 70_000, ("pool", 0): 20_000}
    assert findings() == []


def test_money_owed_lets_the_year_close_and_later_papers_use_only_what_was_returned(approved, tmp_path):
    works = approved
    record(works, paper(works, "account", ago(works, 9), 80_000))
    assert not queries.is_unfinished(works.cycle_id)
    with begin_write() as now:
        apply_transition(works.cycle, CYCLE, "end", by=CLOCK_ACTOR, at=now)
    close_year(works)
    works.pass_days(1)
    unspent = queries.balance(works.cycle_id, "unspent")
    (payment,) = record(works, paper(works, "payment", ago(works, 5), 93_000))
    assert queries.balance(works.cycle_id, "unspent") == unspent - Money.yuan(10_000)
    assert queries.sum_overspent([works.project.id]) == {works.project.id: Money.yuan(3_000)}
    withdraw(works, payment, paper(works, "payment", ago(works, 5), 80_000))
    record(works, paper(works, "refund", ago(works, 1), 1_000))
    assert queries.balance(works.cycle_id, "unspent") == unspent + Money.yuan(1_000)
    assert not queries.sum_overspent([works.project.id])
    assert not queries.balance(works.cycle_id, "pool")
    assert_records_are_sound(works, tmp_path)


def test_a_closed_year_has_only_its_real_money_left_after_overspending(approved):
    works, place_id = approved, approved.project.place_id
    grant = load_year_totals(place_id, works.cycle.year).total
    record(works, paper(works, "payment", ago(works, 9), 130_000), paper(works, "account", yuan=130_000))
    with begin_write() as now:
        apply_transition(works.cycle, CYCLE, "end", by=CLOCK_ACTOR, at=now)
    close_year(works)
    totals = load_year_totals(place_id, works.cycle.year)
    assert totals.overspent > Money.yuan(30_000)
    assert (totals.total, totals.unspent + totals.carried) == (grant, grant - Money.yuan(130_000))
    assert [amount for _cycle, amount in list_unspent([place_id])] == [totals.unspent]


@pytest.mark.parametrize("seed", range(2))
def test_any_papers_and_withdrawals_are_booked_and_leave_nothing_to_rebalance(approved, seed, tmp_path):
    works, chance, standing = approved, random.Random(seed), []
    for _ in range(30):
        if standing and chance.random() < 0.35:
            wrong = chance.choice(standing)
            left = [each for each in standing if each is not wrong]
            if min(sum_paid_and_retained(left)) >= 0:
                withdraw(works, wrong)
                standing = left
            continue
        kind = chance.choice(["payment", "payment", "contract", "change", "release", "refund", "account"])
        yuan = chance.randint(1, 900) * (1 if kind == "release" else 100)
        new = paper(works, kind, ago(works, chance.randint(0, 80)), yuan, withheld=900 * (kind == "payment"))
        new.deal = 1 if kind != "account" else None
        if kind == "contract" and any(row.kind == "contract" for row in standing):
            continue
        if min(sum_paid_and_retained([*standing, new])) >= 0:
            standing += record(works, new)
    count = len(queries.all_of(works.project.id))
    with begin_write() as now:
        booking.rebalance(CLOCK_ACTOR, works.project.id, now)
    assert len(queries.all_of(works.project.id)) == count
    assert_records_are_sound(works, tmp_path)


def sum_paid_and_retained(rows):
    standing = add_up(
        ProjectFact(row.kind, row.day, amount=row.amount, withheld=row.withheld) for row in rows
    )
    return standing.paid.fen, standing.retention.fen
