"""Merging duplicate people must not lose access to their confidential cases."""

from __future__ import annotations

import pytest

from builders import counter
from builders.visitors import Visits
from micro_projects.community.people import merge_actions
from micro_projects.community.people import queries as people_queries
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write


@pytest.mark.parametrize("what", ["mediation", "legal"])
def test_duplicate_person_with_confidential_case_cannot_be_merged_away(visits: Visits, what: str) -> None:
    at = visits.sends("resident05", f"/c/FT-LH/{what}/new", kind="housing", text="房东不退押金")
    double, kept = people_queries.persons(
        [counter.person_of(login) for login in ("resident05", "resident06")]
    )
    with pytest.raises(Refused, match="double_has_acted"), begin_write() as now:
        merge_actions.join(CLOCK_ACTOR, kept, double, now)
    with begin_write() as now:
        merge_actions.join(CLOCK_ACTOR, double, kept, now)
    assert "房东不退押金" in visits.sees("resident05", at)
