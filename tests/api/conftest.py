"""An installation with two registered apps."""

from functools import partial

import pytest

from builders.proposals import Story
from support import voting as voting_support
from support.api import APP, CALLBACK, ApiClient


@pytest.fixture
def environment(environment):
    return environment | {"MICRO_PROJECTS_API_APPS": f"{APP}={CALLBACK}, Other=cn.example.app:/done"}


@pytest.fixture
def connect(app):
    return partial(ApiClient, app)


@pytest.fixture
def story(inside, clock, founded):
    """A batch that accepts proposals."""
    return Story(inside, clock, founded).begin()


@pytest.fixture
def voting(inside, clock, founded, request):
    """An open round of three projects; its parameter changes the cycle rules."""
    story = voting_support.VotingScenario(inside, clock, founded)
    story.open_cycle(receipts=True, min_turnout=0, **getattr(request, "param", {}))
    story.advance({"长者饭堂": 60000, "夜间照明": 45000, "健身角": 30000})
    story.freeze()
    story.to(story.round.opens_at)
    return story
