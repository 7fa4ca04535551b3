"""An organisation's proposal does not become a service without the survey that a service needs (P2)."""

from __future__ import annotations

from dataclasses import replace

import pytest

from builders.proposals import TEXT, Story
from micro_projects.deliberation.discussion.amendments import actions as amendment_actions
from micro_projects.kernel.refusal import Refused
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.versions.actions import correct
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.founded
SERVICE = replace(TEXT, kind="service")


def set_organisation(proposal: Proposal, answers: int) -> Proposal:
    with begin_write():
        proposal.organisation, proposal.survey_answers = "老年协会", answers
    return proposal


def test_correcting_organisation_proposal_to_service_requires_survey(story: Story) -> None:
    proposal = set_organisation(story.submitted(), 49)
    with pytest.raises(Refused, match="survey_needed"), begin_write() as now:
        correct(story.as_("resident01"), proposal, SERVICE, now)
    set_organisation(proposal, 50)
    with begin_write() as now:
        correct(story.as_("resident01"), proposal, SERVICE, now)
    assert proposal.kind == "service"


def test_amending_organisation_proposal_to_service_requires_survey(story: Story) -> None:
    proposal = set_organisation(story.deliberating(), 49)
    with pytest.raises(Refused, match="survey_needed"), begin_write() as now:
        amendment_actions.amend(story.as_("resident01"), proposal, SERVICE, now)
    with begin_write() as now:
        amendment_actions.amend(story.as_("resident01"), proposal, replace(TEXT, wish="装两张座椅。"), now)
    assert proposal.version == 2
