"""Overlapping batches share one budget and never commit the same yuan."""

import re
from dataclasses import replace
from functools import partial

import pytest
from sqlalchemy.exc import DBAPIError
from verification.verifying.conftest import run_verifier

from builders import conditions, cycles, resolving
from builders.batches import open_batch, propose
from builders.council import Council
from builders.projects import Works
from builders.proposals import TEXT
from builders.visitors import Visits
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.execution.money.funds import actions, hooks, project_actions
from micro_projects.execution.money.funds.freezes import actions as freeze_actions
from micro_projects.execution.money.funds.year.queries import (
    find_available,
    get_last_posting,
    load_year_totals,
)
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.neighbourhood.indicators import queries as indicator_queries
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.queries import cycle_of, waits_to_be_carried
from micro_projects.proposals.screening import actions as screening_actions
from micro_projects.proposals.screening.decision_actions import Ruling, decide
from micro_projects.verification.evidence import bundle
from micro_projects.voting.freezing.shortfall import find_unfunded_batches
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write
from support.concurrency import run_concurrently
from support.integrity_checks import findings

pytestmark = [pytest.mark.founded, pytest.mark.integration]
RULESET = Ruleset(pool=100_000_00, caps=dict.fromkeys(Ruleset().caps, 90_000_00), resolve_by="council")
"""¥90,000 for projects, and two reserves of ¥5,000."""


@pytest.fixture
def first(inside, clock, founded):
    return Works(inside, clock, founded).begin(RULESET)


def costing(yuan):
    return replace(TEXT, estimate=Money.yuan(yuan))


def post(cycle_id, act, source, target, yuan, voucher_id=None, **facts):
    """Post one side of a transaction, as faulty code might."""
    with begin_write() as now:
        move = actions.Move(source, target, Money.yuan(yuan), voucher_id)
        actions.post(
            CLOCK_ACTOR,
            act,
            cycle_queries.by_id(cycle_id).subject,
            [move],
            build_message("批次"),
            now,
            facts=facts,
        )
    return get_last_posting(cycle_id)


def verify(story, scope, folder):
    db.session.rollback()
    sign_due(story.app)
    (folder / "bundle.zip").write_bytes(b"".join(bundle.make(scope)))
    return run_verifier(folder / "bundle.zip")[1]


@pytest.mark.each_database
def test_concurrent_batch_approvals_cannot_overspend_budget(first):
    first.born(Money.yuan(60_000))
    batches = [first, open_batch(first), open_batch(first)]
    officer, ids = first.as_("officer"), []
    for batch in batches:
        draft = batch.draft(costing(20_000))
        with begin_write():
            draft.subject.code = f"{batch.cycle.code}-001"
        ids.append(draft.id)

    def fund(proposal_id):
        with begin_write() as now:
            proposal_hookspecs.proposal_approved.emit(proposal_queries.by_id(proposal_id), officer, now)

    db.session.rollback()
    results = run_concurrently(first.app, [partial(fund, draft_id) for draft_id in reversed(ids)])
    assert results.count(None) == 1
    assert [result.refusal.code for result in results if isinstance(result, Refused)] == [
        "not_enough_money"
    ] * 2
    totals = load_year_totals(first.cycle.place_id, 2026)
    assert (totals.total, totals.committed) == (Money.yuan(100_000), Money.yuan(80_000))
    assert [finding for finding in findings() if finding.startswith("cycle")] == []


@pytest.mark.each_database
def test_database_rejects_batch_transfer_in_without_matching_transfer_out(first):
    second, third = open_batch(first).cycle_id, open_batch(first).cycle_id
    next_year = cycles.opened(first.founded, first.now, year=2027).id
    sent = post(first.cycle_id, "transfer_out", "pool", "batch_out", 10, other_batch="FT-LH-2026B2").id
    assert any("not matched by one transfer" in finding for finding in findings())
    with pytest.raises(DBAPIError, match="posting_one_grant"):
        post(second, "open", "grant", "pool", 10)
    for cycle_id, *wrong in (
        (second, "pool", 10, None),
        (second, "pool", 11, sent),
        (second, "urgent_reserve", 10, sent),
        (next_year, "pool", 10, sent),
    ):
        with pytest.raises(DBAPIError, match="posting_transfer"):
            post(cycle_id, "transfer_in", "batch_in", *wrong)
    post(second, "transfer_in", "batch_in", "pool", 10, sent, other_batch="FT-LH-2026", other_posting=4)
    with pytest.raises(DBAPIError, match=r"(?i)unique"):
        post(third, "transfer_in", "batch_in", "pool", 10, sent)
    assert findings() == []


@pytest.mark.parametrize(("batch", "number"), [("FT-LH-2026", 1), ("FT-LH-2025", 4)])
def test_verify_finds_a_transfer_that_cites_the_wrong_posting(first, tmp_path, batch, number):
    second = open_batch(first).cycle_id
    sent = post(first.cycle_id, "transfer_out", "pool", "batch_out", 10, other_batch="FT-LH-2026B2").id
    post(second, "transfer_in", "batch_in", "pool", 10, sent, other_batch=batch, other_posting=number)
    assert "the transfer differs" in str(verify(first, "FT-LH/2026B2", tmp_path)["findings"])


def test_reserves_are_shared_by_all_batches_of_year(first):
    second = open_batch(first)
    assert hooks.urgent_available(second.cycle_id) == Money.yuan(5_000)
    project = second.born().project
    with begin_write() as now:
        facts = {"council": False, "days": 0, "fen": 3_000_00, "number": 1, "scope": False}
        project_actions.add(
            CLOCK_ACTOR, project.subject, Money.yuan(3_000), build_message("批次"), facts, now
        )
    assert find_available(first.cycle_id, "variation_reserve") == Money.yuan(2_000)


@pytest.mark.parametrize("frozen", ["giver", "taker"])
def test_freeze_blocks_transfers_between_batches(first, frozen):
    second = open_batch(first)
    cycle = first.cycle if frozen == "giver" else second.cycle
    with begin_write() as now:
        order = freeze_actions.ask(first.as_("district"), cycle, cycle.subject, "court", "裁定1号", now)
        freeze_actions.confirm(first.as_("finance"), cycle, order, now)
    before = get_last_posting(first.cycle_id).id
    for act, account in (("reserve", "pool"), ("overshoot", "urgent_reserve")):
        with pytest.raises(Refused, match="not_enough_money" if frozen == "giver" else "money_frozen"):
            post(second.cycle_id, act, account, "reserved", 10)
    assert get_last_posting(first.cycle_id).id == before


def test_first_batch_freeze_is_labelled_as_batch_not_year(first, client):
    open_batch(first)
    with begin_write() as now:
        order = freeze_actions.ask(
            first.as_("district"), first.cycle, first.cycle.subject, "court", "裁定1号", now
        )
        freeze_actions.confirm(first.as_("finance"), first.cycle, order, now)
    assert "第1批的全部资金（其他批次须分别冻结）" in client.get("/c/FT-LH/2026/money/freezes/1").text
    assert "本批资金已冻结" in client.get("/c/FT-LH/2026/money").text


def pass_all_council_motions(story):
    council = Council(story.app, story.clock, story.founded)
    council.convene()
    council.open()
    for number in range(1, len(council.hall.items) + 1):
        council.open_item(number)
        council.call(number)
        council.vote(motion=number, yes=range(1, 17))
        council.declare(number)
    resolving.close_and_sign_minutes(council)


def bring_to_ballot(first, *costs):
    """Advance one proposal in each of two batches, so that both ballots are due at the same moment."""
    both = []
    for cost in costs:
        if both:
            open_batch(first)
            first.pass_days(15)
        both.append(propose(first, costing(cost), seconds=5))
        with begin_write() as now:
            screening_actions.screen(first.as_("officer"), both[-1], True, None, "要件齐备。", now)
    for _ in range(3):
        first.pass_days(18)
    with begin_write() as now:
        for proposal in both:
            conditions.give_opinions(first.as_("officer"), proposal, proposal.estimate, now)
            conditions.meet(first.as_("officer"), proposal, now)
    pass_all_council_motions(first)
    first.pass_days(18)
    return both


def approve(story, *selected):
    pass_all_council_motions(story)
    story.pass_days(1)
    story.pass_days(18)
    with begin_write() as now:
        for proposal in selected:
            decide(story.as_("officer"), proposal, Ruling(True, "纪要1号", story.today(), "同意。"), now)
    story.pass_days(1)


@pytest.mark.each_database
def test_second_batch_waits_for_first_and_is_deferred_if_budget_runs_out(first):
    winner, loser = bring_to_ballot(first, 60_000, 40_000)
    assert (winner.state, loser.state) == ("on_ballot", "advanced")
    for yuan, unfunded in ((40_000, {loser.cycle_id}), (1_000, set())):
        assert find_unfunded_batches([cycle_of(loser)], {loser: Money.yuan(yuan)}) == unfunded
    approve(first, winner)
    assert (winner.state, loser.state) == ("approved", "deferred")
    assert "年度资金余额不足" in Visits(first.app, first.clock).sees("", f"/proposals/{loser.code}")
    assert findings() == []
    first.clock.move_to(first.now.replace(year=2027, month=1, day=1))
    first.pass_days(1)
    assert (loser.state, waits_to_be_carried(loser)) == ("lapsed", True)


def test_reports_bundles_and_pages_agree_when_two_batches_spend_budget(first, tmp_path):
    both = bring_to_ballot(first, 60_000, 30_000)
    assert [proposal.state for proposal in both] == ["on_ballot"] * 2
    approve(first, *both)
    assert load_year_totals(first.cycle.place_id, 2026).committed == Money.yuan(90_000)
    (year,) = indicator_queries.of_year(2026)
    assert [year.figures.counts[name] for name in ("total", "approved")] == [100_000_00, 2]
    assert [row["code"] for row in resolving.read_open_data_table("projects.csv", "2026B2")] == [
        "FT-LH-2026B2-001"
    ]
    assert findings() == []
    for scope in ("FT-LH/2026", "FT-LH/2026B2", both[1].code):
        report = verify(first, scope, tmp_path)
        assert report["findings"] == [], scope
        assert "cannot be compared" not in str(report), scope

    # Every page of the second batch opens, and links to the first only to switch batches.
    browser = Visits(first.app, first.clock).browser("moderator")
    paths = [f"/{kind}/{both[1].code}" for kind in ("proposals", "projects")] + ["/rounds/FT-LH-2026B2-R1"]
    for rule in first.app.url_map.iter_rules():
        if "<cycle:year>" in rule.rule and "GET" in rule.methods and rule.arguments == {"place", "year"}:
            paths.append(rule.rule.replace("<place>", "FT-LH").replace("<cycle:year>", "2026B2"))
    for path in paths:
        page = browser.get(path)
        assert page.status_code in (200, 303, 403), path
        links = set(
            re.findall(rb'"(/c/FT-LH/2026/(?!batches|indicators|cashbook|instalments|gifts)[^"]*)', page.data)
        )
        assert links <= {path.replace("B2", "").encode()}, path
    assert "（第2批）提议公开" in browser.get("/notices/FT-LH-2026B2-D1").text
    assert browser.get("/open-data/FT-LH/2026B2/ledger.json").json["batch"] == 2
    for path in ("/open-data", "/open-data/catalog.jsonld", "/c/FT-LH", "/c/FT-LH/2026/batches"):
        assert "FT-LH/2026B2" in browser.get(path).text, path
