"""Two people cut the year's uncommitted money, and every page and check follows."""

import re

import pytest
from sqlalchemy import select
from sqlalchemy.exc import DBAPIError
from verification.verifying.conftest import run_verifier

from builders.batches import open_batch
from builders.projects import Works
from builders.visitors import Visits
from micro_projects.cycles.presets import fit_to_budget
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.redactions import actions as redaction_actions
from micro_projects.disclosure.redactions import queries as redaction_queries
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.execution.money.funds import actions, queries
from micro_projects.execution.money.funds.top_ups import cut_queries
from micro_projects.execution.money.funds.year.queries import load_year_totals
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.money import Money
from micro_projects.verification.evidence import bundle
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write
from support.client import read_refusal
from support.integrity_checks import findings
from support.voting import VotingScenario

pytestmark = [pytest.mark.founded, pytest.mark.integration]
FUNDS = "/c/FT-LH/2026/money"
CUT = f"{FUNDS}/top-ups/1"


@pytest.fixture
def works(inside, clock, founded):
    return Works(inside, clock, founded).begin(fit_to_budget(Ruleset(pool=80_000_00)))


@pytest.fixture
def people(inside, clock):
    return Visits(inside, clock)


def record_cut(people, amount, status=200, funds=FUNDS):
    grounds = {"document": "压减预算的通知", "reason": "财政收入下降"}
    return people.presses("finance", f"{funds}/cuts/new", "/new", status, amount=amount, **grounds)


def test_a_cut_needs_a_second_person_and_lowers_the_public_total(works, people, tmp_path):
    assert "/confirm" not in record_cut(people, "3万").html
    people.sends("finance", f"{CUT}/confirm", 409)
    people.sees("resident01", CUT, 404)
    assert "核对资金调减" in people.sees("district", "/desk")
    people.presses("district", CUT, "/confirm")

    assert "财政收入下降" in people.sees("resident01", CUT)
    for path in ("/c/FT-LH/2026", FUNDS, f"{FUNDS}/statement"):
        assert "50,000" in people.sees("resident01", path), path
    for path in ("/c/FT-LH/2026", "/c/FT-LH/2026/batches", FUNDS):
        assert re.search(r"已扣除调减的 ?¥30,000", people.sees("resident01", path)), path
    db.session.rollback()
    totals = load_year_totals(works.cycle.place_id, 2026)
    assert (totals.total, totals.unallocated, totals.refunded) == tuple(map(Money.yuan, (50_000, 50_000, 0)))
    assert findings() == []
    sign_due(works.app)
    (tmp_path / "bundle.zip").write_bytes(b"".join(bundle.make("FT-LH/2026")))
    assert run_verifier(tmp_path / "bundle.zip")[1]["findings"] == []


def test_a_redacted_reason_leaves_the_cuts_page(works, people):
    record_cut(people, "3万")
    people.presses("district", CUT, "/confirm")
    with begin_write() as now:
        index = db.session.scalar(select(LogEntry.index).filter_by(kind="money.cut"))
        entry, log = redaction_queries.entry("QH", index)
        redaction = redaction_actions.request(
            works.as_("officer"), entry, log, ["said-1"], "personal", "第四十七条", now
        )
        redaction_actions.confirm(works.as_("district"), redaction, log, now)
    page = people.sees("resident01", CUT)
    assert "30,000" in page
    assert "财政收入下降" not in page


def test_money_committed_before_the_confirmation_is_not_cut(works, people):
    record_cut(people, "70000")
    works.born(Money.yuan(18_000))
    page = people.opens("district", CUT)
    assert "62,000" in page.text
    assert "/confirm" not in page.html
    people.sends("district", f"{CUT}/confirm", 409)
    assert "年度资金未变" in people.presses("district", CUT, "/decline").text
    assert read_refusal(record_cut(people, "62000.01", 409)) == "cut_exceeds_free_money"


@pytest.mark.each_database
def test_a_cut_gathers_money_from_all_batches_and_takes_reserves_last(works, people):
    second = open_batch(works)
    with begin_write() as now:
        actions.transfer_between_batches(
            CLOCK_ACTOR, works.cycle, second.cycle, "pool", Money.yuan(9_000), now
        )
    with pytest.raises(DBAPIError, match="posting_top_up"), begin_write() as now:
        actions.post(
            CLOCK_ACTOR, "cut", works.cycle.subject, [("pool", "grant", Money(1))], build_message("批次"), now
        )
    record_cut(people, "77000", funds="/c/FT-LH/2026B2/money")
    people.presses("district", CUT, "/confirm")
    db.session.rollback()
    assert queries.balance(works.cycle_id, "urgent_reserve") == Money.yuan(3_000)
    assert load_year_totals(works.cycle.place_id, 2026).total == Money.yuan(3_000)
    assert findings() == []


def test_the_whole_budget_of_a_frozen_round_is_committed(inside, clock, founded):
    year = VotingScenario(inside, clock, founded)
    year.open_cycle()
    year.advance({"路灯": 10_000, "长椅": 20_000})
    budget = year.freeze().budget
    promised = queries.promised(year.cycle.id)
    assert cut_queries.find_largest_cut(year.cycle) == Money(year.cycle.pack.pool) - budget - promised
