"""Honest projects add up and are never marked. One dishonest change is always noticed."""

from datetime import date, timedelta
from random import Random

import pytest

from builders import stories
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.execution.facts.case import Contents, Setting
from micro_projects.execution.facts.fact import Line, ProjectFact
from micro_projects.execution.facts.rules import add_up, find_outcomes
from micro_projects.kernel.money import Money

APPROVED_ON, SEEDS = date(2026, 3, 16), range(120)


def list_facts(story):
    deals = {owner: deal for deal, owner in enumerate(sorted({step.owner for step in story.steps})) if owner}
    for paper_id, step in enumerate(story.steps, 1):
        bids = [Line(name, Money.yuan(yuan)) for name, yuan in step.bids]
        receipts = [Line(name, Money.yuan(yuan), APPROVED_ON, number) for name, yuan, number in step.receipts]
        until = {"until": APPROVED_ON + timedelta(step.columns["until"])} if "until" in step.columns else {}
        yield ProjectFact(
            step.kind,
            APPROVED_ON + timedelta(step.day),
            Money.yuan(step.yuan),
            Money.yuan(step.withheld),
            party=step.payee or step.owner,
            deal=deals.get(step.owner),
            paper_id=paper_id,
            lines=(*bids, *receipts),
            **step.columns | until,
        )


def match(story, seed):
    facts = list(list_facts(story))
    Random(seed).shuffle(facts)
    is_small = story.approved < 10_000
    setting = Setting(Ruleset(), Money.yuan(story.approved), APPROVED_ON, 1 if is_small else 3, is_small)
    contents = {
        paper_id: Contents(step.signers, has_supervisor=True) for paper_id, step in enumerate(story.steps, 1)
    }
    return add_up(facts), find_outcomes(facts, contents, setting)


def test_honest_projects_add_up_and_show_nothing():
    for seed in SEEDS:
        story = stories.invent(seed)
        standing, outcomes = match(story, seed)
        assert outcomes == {}, seed
        sums = (story.sum_paid(), story.retained, story.owed, story.cost)
        assert (standing.paid, standing.retention, standing.owed, standing.cost) == tuple(
            map(Money.yuan, sums)
        ), seed
        for balance in standing.payees:
            owed = story.owed if balance.party == story.supplier else 0
            assert balance.paid - balance.refunded == Money.yuan(story.sum_paid(balance.party)), seed
            assert balance.owed == Money.yuan(owed), seed


@pytest.mark.parametrize("cheat", stories.CHEATS)
def test_one_dishonest_change_is_noticed(cheat):
    told = {seed: story for seed in SEEDS if (story := stories.corrupt(seed, cheat))}
    assert len(told) >= 10
    assert [seed for seed, story in told.items() if not match(story, seed)[1]] == []
