"""The scheduler ends a cycle once, when everything in it is final."""

from __future__ import annotations

import pytest
from flask import Flask

from builders.proposals import Story
from micro_projects.cycles import jobs
from micro_projects.demo.founding import Founded
from micro_projects.kernel.clock import ManualClock
from micro_projects.kernel.jobs import Due
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.founded


def test_preempted_cycle_end_is_not_marked_done(inside: Flask, clock: ManualClock, founded: Founded) -> None:
    story = Story(inside, clock, founded).begin()
    with pytest.raises(Refused) as refused, begin_write() as now:
        jobs.end(Due(str(story.cycle_id), now), now)
    assert refused.value.refusal.code == "not_finished"
