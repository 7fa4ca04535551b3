"""Leads that rest on a proposal's price survive its correction."""

from dataclasses import replace

import pytest

from builders.corrections import CorrectionForms
from builders.simplified import TEA, Batch
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.discussion.opinions.actions import OpinionInput, give_opinion
from micro_projects.deliberation.discussion.opinions.price_rows import Item
from micro_projects.kernel.money import ZERO, Money
from micro_projects.supervision.audits.flags.catalogue import evaluate_flags
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def batch(inside, clock, founded):
    builder = Batch(inside, clock, founded)
    builder.begin(Ruleset(procedure="simplified"))
    builder.review(who="resident02")
    return builder


def correct_and_list_leads(batch, proposal, prices, flag):
    batch.close_window()
    forms = CorrectionForms(batch)
    forms.correct("officer", proposal.code, "price", prices)
    forms.confirm("finance", proposal.code)
    return evaluate_flags([proposal.path], batch.now, only=flag).flags[0].rows


def test_a_staff_estimate_near_the_cap_stays_flagged(batch):
    proposal = batch.review(replace(TEA, estimate=ZERO), price=Money.yuan(199_000))
    (lead,) = correct_and_list_leads(batch, proposal, {"price": "150000"}, "near_cap")
    assert (lead.estimate, lead.is_corrected) == (Money.yuan(199_000), True)


@pytest.mark.each_database
def test_a_split_stays_flagged_after_a_unit_price_is_lowered(batch):
    proposal = batch.review()
    items = [Item("茶点", "份", 100_000, Money.yuan(150)), Item("音响", "天", 2_000, Money.yuan(500))]
    with begin_write() as now:
        give_opinion(batch.as_("officer"), proposal, OpinionInput("price", items=items), now)
    (lead,) = correct_and_list_leads(batch, proposal, {"price-1": "50"}, "limit_split")
    assert (lead.total, lead.is_corrected) == (Money.yuan(22_000), True)
