"""Who may confirm papers, and what confirming does to the project."""

import pytest

from builders import papers
from micro_projects.execution.papers.facts import load_standing
from micro_projects.kernel.money import Money

pytestmark = pytest.mark.founded


def test_the_ramp_is_settled_by_its_papers(approved):
    papers.record(approved, *papers.ramp(approved))
    standing = load_standing(approved.project.id)
    assert approved.project.state == "settled"
    assert (standing.paid, standing.retention) == (Money.yuan(91_180), Money.yuan(2_820))


def test_a_withdrawn_acceptance_takes_the_project_back(approved):
    papers.record(approved, papers.paper(approved, "contract", yuan=88_000))
    (acceptance,) = papers.record(approved, papers.paper(approved, "acceptance"))
    assert approved.project.state == "accepted"
    papers.withdraw(approved, acceptance)
    assert (approved.project.state, approved.project.in_use_on) == ("contracted", None)
