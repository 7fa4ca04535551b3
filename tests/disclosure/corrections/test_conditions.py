"""A correction that makes a new version of a proposal's text keeps the ballot conditions that still hold."""

from dataclasses import replace

import pytest

from builders.corrections import CorrectionForms
from builders.simplified import TEA, Batch
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.discussion.amendments.actions import amend
from micro_projects.deliberation.discussion.opinions.actions import OpinionInput, give_opinion
from micro_projects.deliberation.discussion.opinions.price_rows import Item
from micro_projects.deliberation.discussion.opinions.review_actions import LUMP_SUM
from micro_projects.proposals.conditions.queries import unmet
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def batch(inside, clock, founded):
    builder = Batch(inside, clock, founded)
    builder.begin(Ruleset(procedure="simplified"))
    return builder


@pytest.fixture
def proposal(batch):
    """It meets every condition while its first notice runs."""
    reviewed = batch.review()
    batch.close_window()
    batch.meet_conditions(reviewed)
    return reviewed


def test_corrected_estimate_keeps_the_conditions(batch, proposal, tmp_path):
    forms = CorrectionForms(batch)
    forms.correct("officer", proposal.code, "price", {"price": "5500", "estimate": "5400"})
    assert "风险评估沿用到新一版文本" in forms.read(f"/corrections/{proposal.code}", "finance").text
    forms.confirm("finance", proposal.code)
    assert (proposal.version, unmet(proposal)) == (2, [])
    forms.assert_sound(tmp_path)


def test_corrected_category_says_which_conditions_lapse(batch, proposal):
    forms = CorrectionForms(batch)
    page = forms.correct("officer", proposal.code, "category", {"kind": "goods"}).text
    assert all(f"原有的{name}不再适用" in page for name in ("风险评估", "场地产权方书面同意", "后续维护承诺"))
    forms.confirm("finance", proposal.code)
    assert unmet(proposal) == ["risk", "consent", "maintainer"]


@pytest.mark.parametrize(("change", "page"), [({"wish": "每周办一次。"}, "keeping"), ({"kind": "goods"}, "")])
def test_task_leads_to_the_carry_over_if_a_condition_can_be_kept(batch, proposal, change, page):
    batch.clear_notice(proposal, "D1")
    with begin_write() as now:
        amend(batch.as_("resident01"), proposal, replace(TEA, **change), now)
        for kind in ("legality", "feasibility", "price"):
            items = [Item(*LUMP_SUM, 1000, TEA.estimate)] * (kind == "price")
            give_opinion(batch.as_("officer"), proposal, OpinionInput(kind, items=items), now)
    batch.carry_all()
    assert proposal.state == "advanced"
    desk = CorrectionForms(batch).read("/desk", "worker1").html
    assert ('href="/bulk/FT-LH-2026/keeping"' in desk) == bool(page)
    assert (f'href="/proposals/{proposal.code}/conditions' in desk) != bool(page)
