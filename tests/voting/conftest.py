"""A cycle with advanced proposals whose D2 notice has taken effect."""

from __future__ import annotations

import re
from collections.abc import Callable

import pytest
from flask import Flask

from micro_projects.community.people.actions import hash_password
from micro_projects.demo.founding import Founded, found
from micro_projects.kernel.clock import ManualClock
from micro_projects.web.transactions import begin_write
from support.state_cache import cached_state
from support.voting import VotingScenario

PASSWORD = "a password for tests only"


@pytest.fixture
def story(inside: Flask, clock: ManualClock) -> VotingScenario:
    """The district, founded; nothing else has happened."""
    return VotingScenario(inside, clock, _founded())


@cached_state
def _founded() -> Founded:
    with begin_write() as now:
        return found(now, hash_password(PASSWORD))


@pytest.fixture
def sign_in(client) -> Callable[[str], None]:  # type: ignore[no-untyped-def]
    """Sign the client in as an account."""

    def as_(login: str) -> None:
        client.post("/sign-out")
        answer = client.post("/sign-in", data={"login": login, "password": PASSWORD})
        assert answer.status_code == 303

    return as_


@pytest.fixture
def sees(client, sign_in) -> Callable[[str, str], str]:  # type: ignore[no-untyped-def]
    """The words of a page as an account reads them now."""

    def read(login: str, address: str) -> str:
        sign_in(login)
        answer = client.get(address)
        assert answer.status_code == 200, (address, answer.status_code)
        return re.sub(r"\s+", " ", re.sub(r"<[^>]+>", " ", answer.text))

    return read


@pytest.fixture
@cached_state
def frozen(story: VotingScenario) -> VotingScenario:
    """Three proposals on the ballot of a frozen round."""
    story.open_cycle()
    story.advance({"长者饭堂": 60_000, "夜间照明": 45_000, "健身角": 30_000})
    story.freeze()
    return story


@pytest.fixture
@cached_state
def voting(frozen: VotingScenario) -> VotingScenario:
    """The round is open."""
    frozen.to(frozen.round.opens_at)
    assert frozen.round.state == "open"
    return frozen
