"""Which of the cycle's seven steps are done, current, still to come or not applicable."""

import pytest

from micro_projects.cycles.diagram_rules import locate_delivery, locate_proposal
from micro_projects.proposals.proposal.machine import STATES


def draw(position):
    return " ".join(map(position.get_state, range(7)))


@pytest.mark.parametrize(
    ("state", "notice", "drawn"),
    [
        ("submitted", "", "now next next next next next next"),
        ("screened_in", "running", "past now next next next next next"),
        ("screened_in", "over", "past past next next next next next"),
        ("screened_out", "", "stopped next skipped skipped skipped skipped skipped"),
        ("not_advanced", "", "past past stopped skipped skipped skipped skipped"),
        ("deferred", "", "past past next next next next next"),
        ("selected", "running", "past past past past past now next"),
        ("not_funded", "", "past past past past stopped next skipped"),
        ("refused", "", "past past past past past past stopped"),
        ("reconsidering", "", "past past past past past past next"),
        ("ratified", "", "skipped skipped skipped skipped skipped skipped next"),
    ],
)
def test_a_proposal_is_drawn_only_as_far_as_it_came(state, notice, drawn):
    assert draw(locate_proposal(state, notice)) == drawn


def test_an_objection_holds_a_proposal_at_its_notice_after_the_period():
    assert draw(locate_proposal("advanced", "over", is_held=True)) == "past past past held next next next"


def test_only_proposals_outside_the_cycle_have_no_position():
    assert {state for state in STATES if not locate_proposal(state)} == {
        "draft",
        "withdrawn",
        "merged",
        "lapsed",
    }


def test_finishing_a_direct_project_ticks_only_its_delivery():
    assert draw(locate_delivery("past", is_direct=True)) == "skipped " * 6 + "past"
