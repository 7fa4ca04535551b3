"""Only neighbouring proposals are flagged as a split project."""

from __future__ import annotations

from dataclasses import replace

import pytest

from builders.oversight import SupervisionScenario
from builders.proposals import TEXT
from micro_projects.kernel.money import Money
from micro_projects.proposals.proposal import actions
from micro_projects.supervision.audits.flags import cap_queries
from micro_projects.web.transactions import begin_write
from support.leads import load_rulesets

pytestmark = pytest.mark.founded


def test_near_cap_flag_ignores_withdrawn_duplicate_proposal(works: SupervisionScenario) -> None:
    text, paths = replace(TEXT, estimate=Money.yuan(197_000)), [works.cycle.path]
    first = works.submitted(text)
    works.submitted(text)
    assert len(cap_queries.near_cap(paths, load_rulesets(paths))) == 2
    with begin_write() as now:
        actions.withdraw(works.as_("resident01"), first, now)
    assert cap_queries.near_cap(paths, load_rulesets(paths)) == []
